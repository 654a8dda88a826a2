//! Finds a contract's transactions in the index, and reads its creator and its logs from their receipts.

use crate::context::{Explorer, PER_PAGE};
use crate::error::{ExplorerError, Result};
use quorate_ledger::{CommittedBlock, Reader};
use quorate_rpc_types::contract_calls::{contract_address, created_address};
use quorate_rpc_types::lists::{ListTransactions, Order, Page};
use quorate_rpc_types::movements::TransactionRow;
use quorate_rpc_types::search::Cursor;
use quorate_types::contracts::{CREATE2_FACTORY, EthereumTransaction, Log};
use quorate_types::receipt::{Event, Receipt};
use quorate_types::{AccountId, Address, Instruction, Step, Transaction, Word};
use std::sync::Arc;

/// The read budget of one search, in bytes of blocks. The block that exceeds it is still read.
const READ_BYTES_MAX: usize = 32 << 20;
/// The fixed cost that each transaction or log adds to the read budget, in bytes.
const ITEM_BYTES: usize = 128;

/// Returns the search for the transactions that call or create a contract, or in which it emits a log.
pub(crate) fn transactions_of(
    address: Address,
    order: Option<Order>,
    cursor: Option<String>,
) -> ListTransactions {
    let mut call = ListTransactions::default();
    call.contract = Some(address);
    call.order = order;
    call.cursor = cursor;
    call.limit = Some(PER_PAGE);
    call
}

/// Returns the logs of a receipt in order.
pub(crate) fn logs_of(receipt: &Receipt) -> impl Iterator<Item = &Log> {
    receipt.events.iter().flat_map(Event::logs)
}

/// Returns whether a transaction step (instruction) runs the EVM. Each such step of a successful transaction
/// has one `ContractRan` event.
pub(crate) const fn runs_contract(step: &Step) -> bool {
    matches!(step.instruction, Instruction::Ethereum { .. } | Instruction::CallContract { .. })
}

/// Reads the receipts of search results, within [`READ_BYTES_MAX`].
#[derive(Default)]
pub(crate) struct Receipts {
    block: Option<Arc<CommittedBlock>>,
    read_bytes: usize,
}

impl Receipts {
    pub(crate) const fn is_exhausted(&self) -> bool {
        self.read_bytes >= READ_BYTES_MAX
    }

    /// Visits the transactions of a page in order. If the budget ends first, the page is cut and gets a new cursor.
    pub(crate) fn visit(
        &mut self,
        reader: &Reader,
        page: &mut Page<TransactionRow>,
        mut visit: impl FnMut(&TransactionRow, &Transaction, &Receipt),
    ) -> Result<()> {
        for position in 0..page.items.len() {
            let row = &page.items[position];
            if self.block.as_ref().is_none_or(|block| block.block.header.height != row.height) {
                if self.is_exhausted() && position > 0 {
                    let last = &page.items[position - 1];
                    page.next = Some(Cursor { height: last.height, index: Some(last.index) }.to_string());
                    page.items.truncate(position);
                    break;
                }
                self.block = reader.block(row.height)?;
                self.read_bytes += self.block.as_deref().map_or(0, weight);
            }
            let index = row.index as usize;
            let found = self
                .block
                .as_ref()
                .and_then(|block| block.block.transactions.get(index).zip(block.receipts.get(index)));
            let missing =
                || ExplorerError::NotFound { what: format!("block {}", row.height), height: page.height };
            let (transaction, receipt) = found.ok_or_else(missing)?;
            visit(row, transaction, receipt);
        }
        Ok(())
    }
}

fn weight(block: &CommittedBlock) -> usize {
    let transactions = block.block.transactions.iter().map(|transaction| transaction.bytes().len());
    let logs = block.receipts.iter().flat_map(logs_of).map(|log| log.data.len());
    transactions.chain(logs).map(|bytes| bytes + ITEM_BYTES).sum()
}

/// The transaction that created a contract.
#[derive(Clone)]
pub(crate) struct Creation {
    pub(crate) transaction: TransactionRow,
    /// The account on whose behalf the instruction that created the contract ran.
    pub(crate) actor: AccountId,
    pub(crate) origin: Origin,
}

/// The way in which a transaction step (instruction) created a contract.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Origin {
    /// The account for which the instruction ran supplied the init code, directly or to the CREATE2 factory.
    /// Only then is that account the deployer.
    Deployment,
    /// The transaction's instruction called the contract at this address, so other code chose the init code.
    Call(Address),
    /// The transaction's instruction deployed another contract, whose constructor may have called anybody's
    /// factory.
    Constructor,
}

/// Looks for the creation of a contract among its first transactions.
pub(crate) async fn creation(explorer: &Explorer, address: Address) -> Result<Option<Creation>> {
    let mut page = explorer.call(&transactions_of(address, Some(Order::Asc), None)).await?;
    explorer
        .read(move |reader| {
            let mut receipts = Receipts::default();
            let mut found = None;
            // The first transaction is nearly always the creation, so the other blocks are seldom read.
            for row in std::mem::take(&mut page.items) {
                page.items = vec![row];
                receipts.visit(reader, &mut page, |row, transaction, receipt| {
                    found = creation_in(address, row, transaction, receipt);
                })?;
                if found.is_some() || receipts.is_exhausted() {
                    break;
                }
            }
            Ok(found)
        })
        .await
}

fn creation_in(
    address: Address,
    row: &TransactionRow,
    transaction: &Transaction,
    receipt: &Receipt,
) -> Option<Creation> {
    let body = transaction.body();
    let runs = receipt.events.iter().filter(|event| matches!(event, Event::ContractRan { .. }));
    let mut steps = body.instructions.iter().filter(|step| runs_contract(step)).zip(runs);
    let (step, event) = steps.find(|(_, event)| event.new_contracts().contains(&address))?;
    let is_own = matches!(event, Event::ContractRan { created, .. } if *created == Some(address));
    let origin = if is_own || through_create2_factory(step) == Some(address) {
        Origin::Deployment
    } else {
        step.instruction.called_address().map_or(Origin::Constructor, Origin::Call)
    };
    Some(Creation { transaction: row.clone(), actor: body.actor(step), origin })
}

/// Returns the address of the contract whose init code a transaction step (instruction) passes to the CREATE2
/// factory.
fn through_create2_factory(step: &Step) -> Option<Address> {
    let Instruction::Ethereum { raw, .. } = &step.instruction else {
        return created_address(&step.instruction);
    };
    let inner = EthereumTransaction::decode(raw).ok().filter(|inner| inner.to == Some(CREATE2_FACTORY))?;
    inner.input.split_first_chunk().map(|(salt, init_code)| contract_address(init_code, Word(*salt)))
}
