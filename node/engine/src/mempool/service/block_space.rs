//! How much of a block's limits its transactions take (C31).
//!
//! A contract call takes the work and the gas of its gas limit, however little it uses. Two transactions can therefore fill a
//! block, and the checks for a censoring or slow primary must not mistake such a block for an empty one. A faulty
//! primary can fill blocks that way at little cost, so it loses that excuse if it does not serve waiting transactions.

use quorate_ledger::BlockState;
use quorate_mempool::Claim;
use quorate_types::contracts::{BLOCK_GAS_MAX, GAS_PER_BYTE};
use quorate_types::execution::{EXCESS_MAX, InvalidTransaction, Rules, gas_work};
use quorate_types::parameters::Parameters;
use quorate_types::state::StateReader;
use quorate_types::{Transaction, TransactionId};

/// The sum of gas limits at which an honest primary may end a block, because the calls could write [`EXCESS_MAX`] bytes.
const GAS_PROPOSED: u64 = EXCESS_MAX * GAS_PER_BYTE;
const _: () = assert!(GAS_PROPOSED <= BLOCK_GAS_MAX);

/// The number of blocks for which gas limits excuse a primary that omits the longest-waiting transaction. An honest primary
/// puts its own longest-waiting one first in every 16th block, so it needs as many blocks only if many calls reached it in a
/// different order.
const EXCUSED_BLOCKS: u32 = 256;

/// Decides whether gas limits excuse the primary from the checks for censorship and slowness (R38, R41, R60).
///
/// The excuse is withdrawn if the longest-waiting transaction is omitted for [`EXCUSED_BLOCKS`], or until it expires. It returns
/// after as many blocks without either.
#[derive(Debug, Default)]
pub(super) struct GasExcuse {
    oldest: Option<TransactionId>,
    /// The number of blocks committed since the mempool's longest-waiting transaction became the oldest one.
    omitted_by: u32,
    /// The number of blocks after which filling a block with gas limits again excuses the primary from the
    /// checks for censorship and slowness.
    withdrawn_for: u32,
}

impl GasExcuse {
    pub(super) const fn holds(&self) -> bool {
        self.withdrawn_for == 0
    }

    /// Records a committed block, after which `oldest` has waited longest.
    pub(super) fn committed(&mut self, oldest: Option<TransactionId>) {
        let is_same = std::mem::replace(&mut self.oldest, oldest) == oldest && oldest.is_some();
        self.omitted_by = if is_same { self.omitted_by.saturating_add(1) } else { 1 };
        let is_overdue = self.omitted_by > EXCUSED_BLOCKS;
        self.withdrawn_for = if is_overdue { EXCUSED_BLOCKS } else { self.withdrawn_for.saturating_sub(1) };
    }

    /// Records that the mempool gave up a transaction because of its age.
    pub(super) fn expired(&mut self, id: TransactionId) {
        if self.oldest == Some(id) {
            self.withdrawn_for = EXCUSED_BLOCKS;
        }
    }

    /// Returns the transactions of a block that count towards its fullness. Those with a gas limit count only
    /// while gas limits excuse the primary for omitting others.
    pub(super) fn counted<'a>(
        &self,
        block: &'a [Transaction],
    ) -> impl Iterator<Item = &'a Transaction> + use<'a> {
        let holds = self.holds();
        block.iter().filter(move |transaction| holds || transaction.gas_limit() == 0)
    }
}

/// The block space that some transactions take: their number, bytes, work units and gas.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct BlockSpace {
    pub(super) transactions: usize,
    pub(super) bytes: usize,
    work: u64,
    gas: u64,
}

impl BlockSpace {
    pub(super) fn of<'a>(rules: &Rules, transactions: impl IntoIterator<Item = &'a Transaction>) -> Self {
        transactions.into_iter().fold(Self::default(), |sum, transaction| Self {
            transactions: sum.transactions + 1,
            bytes: sum.bytes + transaction.bytes().len(),
            work: sum.work + rules.work(transaction),
            gas: sum.gas + transaction.gas_limit(),
        })
    }

    /// Checks whether an honest primary would put all these transactions into one block.
    pub(super) const fn fits(&self, parameters: &Parameters) -> bool {
        self.transactions <= parameters.block_transactions_max as usize
            && self.bytes <= parameters.block_bytes_max as usize
            && self.work <= parameters.block_work_max
            && self.gas <= GAS_PROPOSED
    }

    /// Checks whether the transactions reserve at least half of a block's work or gas.
    pub(super) const fn is_half_reserved(&self, parameters: &Parameters) -> bool {
        2 * self.work >= parameters.block_work_max || 2 * self.gas >= GAS_PROPOSED
    }
}

/// Returns a transaction's claim on the block space of its payer and of the payer's organisation.
pub(super) fn claim(state: &BlockState, transaction: &Transaction) -> Result<Claim, InvalidTransaction> {
    let (body, parameters) = (transaction.body(), state.chain_parameters());
    let payer = body.sponsor.unwrap_or(body.account);
    let payer = state.account_entry(payer)?.ok_or(InvalidTransaction::UnknownAccount(payer))?;
    // With a high `block_work_max`, gas limits fill a block before work does.
    let by_gas = transaction.gas_limit().saturating_mul(parameters.block_work_max) / GAS_PROPOSED;
    Ok(Claim::new(transaction, &payer, state.rules()?.work(transaction).max(by_gas), parameters))
}

/// Checks whether gas limits take so much of a block that its size in bytes does not show how fast its primary is (R41).
///
/// A full block can be less than half reserved, if the next transaction in line is large. The threshold is therefore a quarter.
pub(super) fn is_limited_by_gas(transactions: &[Transaction], parameters: &Parameters) -> bool {
    let limits = || transactions.iter().map(Transaction::gas_limit).filter(|gas| *gas > 0);
    4 * limits().map(gas_work).sum::<u64>() >= parameters.block_work_max
        || 4 * limits().sum::<u64>() >= GAS_PROPOSED
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::{ethereum, transaction};

    #[test]
    fn c31_gas_limits_fill_a_block_whatever_its_bytes() {
        let usual = Parameters::default();
        let unlimited_work = Parameters { block_work_max: 10_000_000, ..Parameters::default() };
        for (parameters, gas) in [(&usual, 6_000_000), (&unlimited_work, 9_000_000)] {
            let calls: Vec<_> = (0..4).map(|nonce| ethereum(nonce, gas)).collect();
            let space = |count: usize| BlockSpace::of(Rules::known(3).unwrap(), &calls[..count]);
            assert_eq!([3, 4].map(|count| space(count).fits(parameters)), [true, false]);
            assert_eq!([1, 2].map(|count| space(count).is_half_reserved(parameters)), [false, true]);
            assert!(is_limited_by_gas(&calls[..1], parameters));
            assert!(!is_limited_by_gas(&[ethereum(0, 100_000), transaction(0, 1)], parameters));
        }
    }

    #[test]
    fn r38_gas_limits_excuse_the_omission_of_one_transaction_only_for_a_while() {
        let (mut excuse, block) = (GasExcuse::default(), [ethereum(0, 9_000_000), transaction(0, 1)]);
        let mut counted = |oldest: u8| {
            excuse.committed(Some(TransactionId([oldest; 32])));
            excuse.counted(&block).count()
        };
        assert!((0..EXCUSED_BLOCKS).all(|_| counted(1) == 2));
        assert_eq!(counted(1), 1);
        assert!(
            (1..EXCUSED_BLOCKS).all(|_| counted(2) == 1),
            "serving one transaction does not restore the excuse"
        );
        assert_eq!(counted(3), 2);
    }

    #[test]
    fn r41_gas_limits_do_not_excuse_a_primary_that_lets_the_oldest_transaction_expire() {
        let (mut excuse, [oldest, stuck]) =
            (GasExcuse::default(), [1, 2].map(|byte| TransactionId([byte; 32])));
        excuse.committed(Some(oldest));
        excuse.expired(stuck);
        assert!(excuse.holds());
        excuse.expired(oldest);
        assert!(!excuse.holds());
    }
}
