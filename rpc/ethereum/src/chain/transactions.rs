//! Selects the transactions and logs that the Ethereum API shows (rule C34 in `docs/internals/contracts.md`).

use quorate_history::logs;
use quorate_ledger::CommittedBlock;
use quorate_types::contracts::Log;
use quorate_types::receipt::{Event, Receipt};
use quorate_types::{Transaction, Word};
use std::borrow::Cow;

/// A committed transaction that the Ethereum API shows. Its indexes count only the shown transactions and
/// their logs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct VisibleTransaction<'a> {
    pub(crate) transaction: &'a Transaction,
    pub(crate) receipt: &'a Receipt,
    /// The transaction's position among all transactions of the block, including those that the Ethereum API
    /// does not show.
    pub(crate) position: usize,
    pub(crate) index: usize,
    pub(crate) first_log_index: usize,
    pub(crate) log_count: usize,
    pub(crate) gas_used: u64,
    pub(crate) cumulative_gas_used: u64,
}

/// The sums over the shown transactions that precede one in its block.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct PrecedingTotals {
    transactions: usize,
    logs: usize,
    gas_used: u64,
}

impl<'a> VisibleTransaction<'a> {
    /// Returns `None` unless the transaction is an Ethereum transaction, or has a contract call or a log.
    pub(crate) fn new(
        transaction: &'a Transaction,
        receipt: &'a Receipt,
        position: usize,
        preceding: PrecedingTotals,
    ) -> Option<Self> {
        if !logs::is_shown(transaction, receipt) {
            return None;
        }
        let log_count = receipt.events.iter().map(logs::count).sum();
        let gas_used = receipt.events.iter().map(gas_used).sum();
        Some(Self {
            transaction,
            receipt,
            position,
            index: preceding.transactions,
            first_log_index: preceding.logs,
            log_count,
            gas_used,
            cumulative_gas_used: preceding.gas_used + gas_used,
        })
    }

    pub(crate) const fn preceding(&self) -> PrecedingTotals {
        PrecedingTotals {
            transactions: self.index,
            logs: self.first_log_index,
            gas_used: self.cumulative_gas_used - self.gas_used,
        }
    }

    pub(crate) fn logs(&self) -> impl Iterator<Item = Cow<'a, Log>> + use<'a> {
        logs::of_receipt(self.receipt)
    }
}

/// Returns the Keccak-256 hash of an Ethereum transaction, or the id of a native one.
pub(crate) fn hash_of(transaction: &Transaction) -> Word {
    transaction.ethereum_raw().map_or_else(|| Word(transaction.id().0), Word::keccak)
}

/// Returns the Ethereum transactions of a block, and the native ones that have a contract call or a log.
pub(crate) fn shown(block: &CommittedBlock) -> impl Iterator<Item = VisibleTransaction<'_>> {
    let mut preceding = PrecedingTotals::default();
    let all = block.block.transactions.iter().zip(&block.receipts).enumerate();
    all.filter_map(move |(position, (transaction, receipt))| {
        let one = VisibleTransaction::new(transaction, receipt, position, preceding)?;
        preceding.transactions += 1;
        preceding.logs += one.log_count;
        preceding.gas_used += one.gas_used;
        Some(one)
    })
}

const fn gas_used(event: &Event) -> u64 {
    match event {
        Event::ContractRan { gas_used, .. } | Event::ContractFailed { gas_used, .. } => *gas_used,
        _ => 0,
    }
}
