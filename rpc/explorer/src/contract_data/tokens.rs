//! Asks Solidity tokens for their symbol, decimals and balances, and computes their holders from their logs.

use super::history::{Receipts, logs_of, transactions_of};
use crate::context::Explorer;
use crate::decoder::Token;
use crate::error::Result;
use crate::token_transfers::{Balances, Transfer};
use quorate_abi::Abi;
use quorate_ledger::Reader;
use quorate_rpc_types::contracts::ContractRead;
use quorate_rpc_types::lists::Order;
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_types::codec::Bytes;
use quorate_types::contracts::{TRANSFER_TOPIC, encode_call};
use quorate_types::{Address, Height, Word};

/// The maximum number of pages of 100 transactions from which a list of holders is computed.
const HOLDER_PAGES_MAX: usize = 20;
/// The gas that a token gets to return its symbol, its decimals or a balance.
const READ_GAS: u64 = 100_000;
/// The number of digits of the largest 256-bit number.
const DIGITS: u8 = 78;

/// Calls a token contract for its symbol and decimals. A value is absent if the token lacks it or the node
/// cannot run the call now.
pub(crate) async fn describe(explorer: &Explorer, address: Address) -> Token {
    let decimals = read(explorer, address, "decimals()").await.and_then(|text| text.parse().ok());
    let symbol = read(explorer, address, "symbol()").await.filter(|symbol| !symbol.is_empty());
    Token { symbol, decimals: decimals.filter(|decimals| *decimals <= DIGITS) }
}

/// Calls a token contract for the balance of `holder`. Returns `None` if the token returns no number.
pub(crate) async fn balance_of(explorer: &Explorer, token: Address, holder: Address) -> Option<Word> {
    let output = run(explorer, token, encode_call("balanceOf(address)", &[holder.into()], None)).await?;
    output.first_chunk().copied().map(Word)
}

async fn read(explorer: &Explorer, address: Address, signature: &str) -> Option<String> {
    let input = encode_call(signature, &[], None);
    let output = run(explorer, address, input.clone()).await?;
    Abi::asset().decode_output(&input, &output)?.value().as_str().map(str::to_owned)
}

async fn run(explorer: &Explorer, address: Address, input: Vec<u8>) -> Option<Vec<u8>> {
    let mut call = ContractRead::new(address, Bytes::new(input).ok()?);
    call.gas = Some(READ_GAS);
    Some(explorer.call(&call).await.ok().filter(|answer| answer.success)?.output.to_vec())
}

/// The balances that follow from a token's `Transfer` logs.
#[derive(Default)]
pub(crate) struct Holders {
    pub(crate) balances: Balances,
    /// The number of `Transfer` logs that were added up.
    pub(crate) transfers: usize,
    /// The block up to which the logs were read.
    pub(crate) height: Height,
    /// Whether later logs may exist, which were not read.
    pub(crate) is_cut: bool,
    /// The first block that the node could search, if earlier ones are missing.
    pub(crate) first_block: Option<Height>,
}

/// Computes a token's balances from its transfers, oldest first, until the work limit of one request is
/// reached.
pub(crate) async fn holders(explorer: &Explorer, address: Address) -> Result<Holders> {
    let mut call = transactions_of(address, Some(Order::Asc), None);
    call.topic = Some(TRANSFER_TOPIC);
    call.limit = Some(PER_PAGE_MAX);
    let mut holders = Holders::default();
    let mut receipts = Receipts::default();
    for _ in 0..HOLDER_PAGES_MAX {
        let mut page = explorer.call(&call).await?;
        // A short page means that the search ran out of time, as it does on a node without an index.
        let is_slow = page.items.len() < PER_PAGE_MAX as usize;
        let add_page = move |reader: &Reader| {
            receipts.visit(reader, &mut page, |row, _, receipt| {
                holders.height = row.height;
                for transfer in logs_of(receipt).filter(|log| log.address == address).filter_map(Transfer::of)
                {
                    holders.balances.apply(&transfer);
                    holders.transfers += 1;
                }
            })?;
            holders.first_block = holders.first_block.or(page.first_block);
            holders.is_cut = page.next.is_some();
            if !holders.is_cut {
                holders.height = page.height;
            }
            Ok((holders, receipts, page.next))
        };
        (holders, receipts, call.cursor) = explorer.read(add_page).await?;
        if call.cursor.is_none() || is_slow || receipts.is_exhausted() {
            break;
        }
    }
    Ok(holders)
}
