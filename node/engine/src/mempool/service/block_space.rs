//! How much of a block's limits its transactions take (rule C31 in `docs/internals/contracts.md`).
//!
//! Blocks have limits on their transaction count, bytes, gas and work, which is the cost measure for all kinds of
//! transactions. A contract call counts with its whole gas limit, however little it uses. Two transactions can
//! therefore fill a block, and the checks for a censoring or slow primary (rules R38, R60 in
//! `docs/internals/protocol.md`) must not mistake such a block for an empty one.

use quorate_chain::EXCESS_MAX;
use quorate_ledger::BlockState;
use quorate_mempool::Claim;
use quorate_types::Transaction;
use quorate_types::contracts::{BLOCK_GAS_MAX, GAS_PER_BYTE};
use quorate_types::execution::InvalidTransaction;
use quorate_types::parameters::Parameters;
use quorate_types::rules::{ProtocolVersion, gas_work};
use quorate_types::state::{Roles, StateReader, is_independent};

/// The sum of gas limits at which an honest primary may end a block, because the calls could write [`EXCESS_MAX`] bytes.
const GAS_PROPOSED: u64 = EXCESS_MAX * GAS_PER_BYTE;
const _: () = assert!(GAS_PROPOSED <= BLOCK_GAS_MAX);

/// The block space that some transactions take: their number, bytes, work units and gas.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct BlockSpace {
    pub(super) transactions: usize,
    pub(super) bytes: usize,
    work: u64,
    gas: u64,
}

impl BlockSpace {
    pub(super) fn of<'a>(
        rules: &ProtocolVersion,
        transactions: impl IntoIterator<Item = &'a Transaction>,
    ) -> Self {
        transactions.into_iter().fold(Self::default(), |sum, transaction| Self {
            transactions: sum.transactions + 1,
            bytes: sum.bytes + transaction.bytes().len(),
            work: sum.work + rules.work(transaction),
            gas: sum.gas + transaction.gas_limit(),
        })
    }

    pub(super) const fn plus(self, other: Self) -> Self {
        Self {
            transactions: self.transactions.saturating_add(other.transactions),
            bytes: self.bytes.saturating_add(other.bytes),
            work: self.work.saturating_add(other.work),
            gas: self.gas.saturating_add(other.gas),
        }
    }

    pub(super) const fn minus(self, other: Self) -> Self {
        Self {
            transactions: self.transactions.saturating_sub(other.transactions),
            bytes: self.bytes.saturating_sub(other.bytes),
            work: self.work.saturating_sub(other.work),
            gas: self.gas.saturating_sub(other.gas),
        }
    }

    /// Returns how many transactions of this average size fit into a block of at most `link_bytes`. It is at least 1.
    pub(super) fn capacity(&self, parameters: &Parameters, link_bytes: usize) -> usize {
        let bytes_max = link_bytes.min(parameters.block_bytes_max as usize) as u64;
        let limits = [
            (self.bytes as u64, bytes_max),
            (self.work, parameters.block_work_max),
            (self.gas, GAS_PROPOSED),
        ];
        let count = self.transactions as u64;
        let fitting =
            limits.into_iter().filter_map(|(used, max)| max.saturating_mul(count).checked_div(used));
        fitting.fold(u64::from(parameters.block_transactions_max), u64::min).max(1) as usize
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

/// Returns how much a transaction counts against the fair share of block space that its payer and the payer's organisation get.
pub(super) fn claim(state: &BlockState, transaction: &Transaction) -> Result<Claim, InvalidTransaction> {
    claim_in(state, state.chain_parameters(), state.rules()?, transaction)
}

/// Returns a transaction's [`claim`] in any state, which must have these parameters and rules.
pub(crate) fn claim_in(
    state: &impl StateReader,
    parameters: &Parameters,
    rules: &ProtocolVersion,
    transaction: &Transaction,
) -> Result<Claim, InvalidTransaction> {
    let body = transaction.body();
    let id = body.sponsor.unwrap_or(body.account);
    let mut payer = state.account_entry(id)?.ok_or(InvalidTransaction::UnknownAccount(id))?;
    if payer.organisation.is_some() && rules.version >= 4 && is_independent(state, id, &payer)? {
        // An account that has not consented to its organisation counts as having none. It also loses its roles here,
        // because an admin without an organisation would get a chain admin's priority for freezing accounts.
        payer.roles = Roles::MEMBER;
        payer.organisation = None;
    }
    // With a high `block_work_max`, gas limits fill a block before work does.
    let by_gas = transaction.gas_limit().saturating_mul(parameters.block_work_max) / GAS_PROPOSED;
    Ok(Claim::new(transaction, &payer, rules.work(transaction).max(by_gas), parameters))
}

/// Checks whether gas limits take so much of a block that it may be full although it is short.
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
            let space = |count: usize| BlockSpace::of(ProtocolVersion::known(3).unwrap(), &calls[..count]);
            assert_eq!([3, 4].map(|count| space(count).fits(parameters)), [true, false]);
            assert_eq!([1, 2].map(|count| space(count).is_half_reserved(parameters)), [false, true]);
            assert!(is_limited_by_gas(&calls[..1], parameters));
            assert!(!is_limited_by_gas(&[ethereum(0, 100_000), transaction(0, 1)], parameters));
        }
    }
}
