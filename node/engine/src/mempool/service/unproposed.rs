//! Estimates whether the transactions that no block has taken yet would fill one (rule R76 in `docs/internals/protocol.md`).
//!
//! A full block is proposed without waiting for the chain's minimum block interval. A trial selection after every
//! arrival would cost too much, so arrivals are added up and blocks are subtracted. The sum also counts transactions
//! that were evicted or cannot be included. It therefore restarts after a block that is less than half full.

use super::block_space::BlockSpace;
use crate::mempool::limits::mempool_limits;
use quorate_types::parameters::Parameters;

#[derive(Debug, Default)]
pub(super) struct Unproposed {
    space: BlockSpace,
    /// Whether an account is about to run out of room in the mempool, which can hold less than a block of its transactions.
    is_any_queue_long: bool,
    /// The block size in bytes to which the network links limited this node's last proposal.
    pub(super) link_bytes: Option<usize>,
}

impl Unproposed {
    /// Adds a transaction, with which its account has `queued` transactions without a nonce gap.
    pub(super) fn add(&mut self, transaction: BlockSpace, queued: u64) {
        self.space = self.space.plus(transaction);
        // An account's queue includes its proposed transactions until they are committed. If any length above half counted,
        // those would cause a block at every arrival, so only reaching half of the limit and the limit itself count.
        let limit = mempool_limits().per_account_max as u64;
        self.is_any_queue_long |= queued == limit / 2 || queued >= limit;
    }

    /// Subtracts the transactions of a block.
    pub(super) fn take(&mut self, block: BlockSpace, parameters: &Parameters) {
        let is_half_full = 2 * block.transactions >= self.capacity(block, parameters);
        self.space = if is_half_full { self.space.minus(block) } else { BlockSpace::default() };
        self.is_any_queue_long = false;
    }

    /// Checks whether a block is less than an eighth full. A larger one may have been too full for a call with a high gas limit.
    pub(super) fn is_nearly_empty(&self, block: BlockSpace, parameters: &Parameters) -> bool {
        8 * block.transactions < self.capacity(block, parameters)
    }

    /// Checks whether a longer wait could not make the next block much larger.
    pub(super) fn fills_block(&self, parameters: &Parameters) -> bool {
        self.is_any_queue_long || self.space.transactions >= self.capacity(self.space, parameters)
    }

    fn capacity(&self, space: BlockSpace, parameters: &Parameters) -> usize {
        space.capacity(parameters, self.link_bytes.unwrap_or(usize::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::{ethereum, transactions};
    use quorate_types::Transaction;
    use quorate_types::rules::ProtocolVersion;

    fn space(transaction: &Transaction, count: usize) -> BlockSpace {
        BlockSpace::of(ProtocolVersion::known(3).unwrap(), std::iter::repeat_n(transaction, count))
    }

    /// Returns the number of further arrivals after which a block is full.
    fn missing(unproposed: &mut Unproposed, transaction: &Transaction, parameters: &Parameters) -> usize {
        let mut count = 0;
        while !unproposed.fills_block(parameters) {
            unproposed.add(space(transaction, 1), 1);
            count += 1;
        }
        count
    }

    #[test]
    fn r76_a_block_is_full_by_count_bytes_work_gas_or_links() {
        let usual = Parameters::default;
        let long = &transactions(0..1, 10_000)[0];
        for (parameters, transaction, expected) in [
            (Parameters { block_transactions_max: 5, ..usual() }, long, 5),
            (Parameters { block_bytes_max: 65_536, ..usual() }, long, 6),
            (usual(), &ethereum(0, 6_000_000), 3),
            (Parameters { block_work_max: 10_000_000, ..usual() }, &ethereum(0, 9_000_000), 3),
        ] {
            assert_eq!(missing(&mut Unproposed::default(), transaction, &parameters), expected);
        }
        let mut distant = Unproposed { link_bytes: Some(45_000), ..Unproposed::default() };
        assert_eq!(missing(&mut distant, long, &usual()), 4);
    }

    #[test]
    fn r76_a_backlog_outlasts_a_full_block_but_not_a_short_one() {
        let parameters = Parameters { block_transactions_max: 10, ..Parameters::default() };
        let transaction = &transactions(0..1, 200)[0];
        let missing_after = |(arrived, taken)| {
            let mut unproposed = Unproposed::default();
            unproposed.add(space(transaction, arrived), 1);
            unproposed.take(space(transaction, taken), &parameters);
            missing(&mut unproposed, transaction, &parameters)
        };
        assert_eq!([(20, 10), (13, 10), (13, 4)].map(missing_after), [0, 7, 10]);
    }

    #[test]
    fn r76_an_account_does_not_run_out_of_room_while_the_primary_waits() {
        let transaction = &transactions(0..1, 200)[0];
        let limit = mempool_limits().per_account_max as u64;
        let is_full = |queued| {
            let mut unproposed = Unproposed::default();
            unproposed.add(space(transaction, 1), queued);
            unproposed.fills_block(&Parameters::default())
        };
        assert_eq!([limit / 2 - 1, limit / 2, limit / 2 + 1, limit].map(is_full), [false, true, false, true]);
    }
}
