//! Finds the Solidity tokens that an address has sent or received, and asks each for the address's balance.

use super::history::{Receipts, logs_of};
use super::tokens::{balance_of, describe};
use crate::context::{Explorer, PER_PAGE};
use crate::decoder::Token;
use crate::error::Result;
use crate::filters::Filters;
use crate::token_transfers::Transfer;
use quorate_ledger::Reader;
use quorate_rpc_types::lists::ListTransactions;
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_types::contracts::Log;
use quorate_types::{Address, Word};

/// The maximum number of tokens that one page asks for a balance.
const TOKENS_MAX: usize = 20;
/// The maximum number of pages of 100 transactions in which one page looks for tokens.
const SEARCH_PAGES_MAX: usize = 10;

/// A token that has reported a transfer from or to an address.
pub(crate) struct Holding {
    pub(crate) address: Address,
    /// Whether the token is an ERC-721 token, whose balances count tokens.
    pub(crate) is_unique: bool,
    pub(crate) token: Token,
    /// The result of `balanceOf`, if the token returned one.
    pub(crate) balance: Option<Word>,
}

/// The tokens of an address, in the order in which the search found them.
pub(crate) struct Holdings {
    pub(crate) found: Vec<Holding>,
    /// Whether the address may have further tokens, which the search did not reach.
    pub(crate) is_cut: bool,
}

/// Returns the search for the transactions with an address's token transfers, at the page that `filters` select.
pub(crate) fn transfers_of(holder: Address, filters: &Filters) -> Result<ListTransactions> {
    let mut call = ListTransactions::default();
    call.token_holder = Some(holder);
    call.order = filters.order()?;
    call.cursor = filters.cursor();
    call.limit = Some(PER_PAGE);
    Ok(call)
}

/// Returns the transfer in a log if it is from or to `holder`. Ledger assets are left out, because they have real balances.
pub(crate) fn transfer_with(holder: Address, log: &Log) -> Option<Transfer> {
    Transfer::of(log).filter(|one| !one.token.is_asset() && [one.from, one.to].contains(&holder))
}

/// Finds an address's tokens in its transfers from the page that `filters` select onwards, within the work limit of one request.
pub(crate) async fn holdings(explorer: &Explorer, holder: Address, filters: &Filters) -> Result<Holdings> {
    let mut call = transfers_of(holder, filters)?;
    call.limit = Some(PER_PAGE_MAX);
    // The first transfer of each token. One more than `TOKENS_MAX` shows that the list is incomplete.
    let mut firsts: Vec<Transfer> = Vec::new();
    let mut receipts = Receipts::default();
    for _ in 0..SEARCH_PAGES_MAX {
        let mut page = explorer.call(&call).await?;
        // A short page means that the search ran out of time, as it does on a node without an index.
        let is_slow = page.items.len() < PER_PAGE_MAX as usize;
        let add_page = move |reader: &Reader| {
            receipts.visit(reader, &mut page, |_, _, receipt| {
                for transfer in logs_of(receipt).filter_map(|log| transfer_with(holder, log)) {
                    if firsts.len() <= TOKENS_MAX && firsts.iter().all(|first| first.token != transfer.token)
                    {
                        firsts.push(transfer);
                    }
                }
            })?;
            Ok((firsts, receipts, page.next))
        };
        (firsts, receipts, call.cursor) = explorer.read(add_page).await?;
        if call.cursor.is_none() || is_slow || receipts.is_exhausted() || firsts.len() > TOKENS_MAX {
            break;
        }
    }
    let is_cut = call.cursor.is_some() || firsts.len() > TOKENS_MAX;
    let mut found = Vec::new();
    for Transfer { token: address, is_unique, .. } in firsts.into_iter().take(TOKENS_MAX) {
        let token = describe(explorer, address).await;
        found.push(Holding {
            address,
            is_unique,
            token,
            balance: balance_of(explorer, address, holder).await,
        });
    }
    Ok(Holdings { found, is_cut })
}
