//! How much of a block's limits its transactions take (C31).
//!
//! A contract call takes the work and the gas of its gas limit, however little it uses. Two transactions can therefore fill a
//! block, and the checks for a censoring or slow primary must not mistake such a block for an empty one. A faulty
//! primary can fill blocks that way at little cost, so the excuse ends after a number of blocks.

use quorate_types::contracts::{BLOCK_GAS_MAX, GAS_PER_BYTE};
use quorate_types::execution::{EXCESS_MAX, Rules, gas_work};
use quorate_types::parameters::Parameters;
use quorate_types::{Transaction, TransactionId};

/// The sum of gas limits at which an honest primary may end a block, because the calls could write [`EXCESS_MAX`] bytes.
const GAS_PROPOSED: u64 = EXCESS_MAX * GAS_PER_BYTE;
const _: () = assert!(GAS_PROPOSED <= BLOCK_GAS_MAX);

/// The number of blocks for which gas limits excuse a primary that omits the longest-waiting transaction. An honest primary
/// serves accounts in turn, so it needs as many blocks only if hundreds of calls reached it in a different order.
const EXCUSED_BLOCKS: u32 = 256;

/// Decides whether committed blocks had room for the transaction that has waited longest (R38).
#[derive(Debug, Default)]
pub(super) struct RoomCheck {
    oldest: Option<TransactionId>,
    /// The blocks that were committed since it became the oldest.
    blocks: u32,
}

impl RoomCheck {
    /// Checks whether a committed block could also have held `oldest`. Call it once for each block.
    pub(super) fn had_room(
        &mut self,
        rules: &Rules,
        parameters: &Parameters,
        block: &[Transaction],
        oldest: &Transaction,
    ) -> bool {
        let is_same = self.oldest.replace(oldest.id()) == Some(oldest.id());
        self.blocks = if is_same { self.blocks.saturating_add(1) } else { 1 };
        let counts = |other: &&Transaction| self.blocks <= EXCUSED_BLOCKS || other.gas_limit() == 0;
        BlockSpace::of(rules, block.iter().filter(counts).chain([oldest])).fits(parameters)
    }
}

/// The totals of some transactions.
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
    const fn fits(&self, parameters: &Parameters) -> bool {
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
        let (mut check, block) = (RoomCheck::default(), [ethereum(0, 9_000_000), ethereum(1, 9_000_000)]);
        let mut had_room = |oldest: &Transaction| {
            check.had_room(Rules::known(3).unwrap(), &Parameters::default(), &block, oldest)
        };
        for omitted in [ethereum(2, 3_000_000), ethereum(3, 3_000_000)] {
            assert!((0..EXCUSED_BLOCKS).all(|_| !had_room(&omitted)));
            assert!(had_room(&omitted) && had_room(&omitted));
        }
    }
}
