//! The mempool of pending operations. Each host has its own queue, ordered by nonce, so that no host can displace
//! another's operations. Rules such as R40 are in `docs/internals/protocol.md`.

use super::{Error, WAITING_MAX};
use crate::time::Time;
use quorate_types::{Nonce, Transaction, TransactionId, ValidatorIndex};
use std::collections::BTreeMap;

/// Maximum total size of one host's pending operations, in bytes.
const LANE_BYTES_MAX: usize = 1024 * 1024;

#[derive(Clone, Debug)]
struct Waiting {
    transaction: Transaction,
    /// The operation's position in the order of arrival at this mempool.
    arrival: u64,
    arrived_at: Time,
    /// Whether the operation is excused: so many primaries have left it out that doing so no longer counts as
    /// censorship (R40).
    excused: bool,
}

/// The queue of one host's pending operations, with their total size.
#[derive(Clone, Debug, Default)]
struct Lane {
    waiting: BTreeMap<Nonce, Waiting>,
    bytes: usize,
}

/// The maximum number and total size of the operations to take from the mempool at once.
#[derive(Clone, Copy, Debug)]
pub(super) struct Limits {
    pub(super) operations_max: usize,
    pub(super) bytes_max: usize,
}

#[derive(Debug)]
pub(super) struct Pool {
    /// The queue of each host's pending operations, by validator index.
    lanes: Vec<Lane>,
    arrivals: u64,
}

impl Pool {
    /// Creates an empty mempool for `n` hosts.
    pub(super) fn new(n: usize) -> Self {
        Self { lanes: vec![Lane::default(); n], arrivals: 0 }
    }

    /// Returns whether exactly this transaction is pending in the host's queue.
    pub(super) fn contains(&self, host: ValidatorIndex, transaction: &Transaction) -> bool {
        let lane = self.lanes.get(usize::from(host.0));
        let known = lane.and_then(|lane| lane.waiting.get(&transaction.body().nonce));
        known.is_some_and(|waiting| waiting.transaction == *transaction)
    }

    /// Returns the host's lowest nonce at or above `next` that no pending operation uses.
    pub(super) fn free_nonce(&self, host: ValidatorIndex, next: Nonce) -> Nonce {
        let lane = self.lanes.get(usize::from(host.0));
        let taken = |nonce: &Nonce| lane.is_some_and(|lane| lane.waiting.contains_key(nonce));
        let mut nonce = next;
        while taken(&nonce) {
            nonce = nonce.next();
        }
        nonce
    }

    /// Returns whether a transaction can be added, given its host's next nonce. Its nonce must be
    /// unused, free and not too far ahead, and the host's queue must not be full.
    pub(super) fn has_room(&self, host: ValidatorIndex, next: Nonce, transaction: &Transaction) -> bool {
        let nonce = transaction.body().nonce;
        let Some(lane) = self.lanes.get(usize::from(host.0)) else { return false };
        nonce >= next
            && nonce.0 - next.0 < WAITING_MAX as u64
            && !lane.waiting.contains_key(&nonce)
            && lane.bytes + transaction.bytes().len() <= LANE_BYTES_MAX
    }

    /// Adds an operation to its host's queue.
    ///
    /// # Errors
    /// Returns [`Error::Full`] if there is no room for it.
    pub(super) fn insert(
        &mut self,
        host: ValidatorIndex,
        next: Nonce,
        transaction: Transaction,
        now: Time,
    ) -> Result<(), Error> {
        if !self.has_room(host, next, &transaction) {
            return Err(Error::Full);
        }
        let Some(lane) = self.lanes.get_mut(usize::from(host.0)) else { return Err(Error::Full) };
        lane.bytes += transaction.bytes().len();
        let arrival = self.arrivals;
        self.arrivals += 1;
        let waiting = Waiting { transaction, arrival, arrived_at: now, excused: false };
        lane.waiting.insert(waiting.transaction.body().nonce, waiting);
        Ok(())
    }

    /// Removes the operations whose nonces are used up, given each host's next nonce.
    pub(super) fn settle(&mut self, next: &[Nonce]) {
        for (lane, next) in self.lanes.iter_mut().zip(next) {
            while let Some(first) = lane.waiting.first_entry().filter(|first| first.key() < next) {
                lane.bytes -= first.remove().transaction.bytes().len();
            }
        }
    }

    fn ready<'a>(&'a self, next: &'a [Nonce]) -> impl Iterator<Item = &'a Waiting> {
        self.lanes.iter().zip(next).filter_map(|(lane, next)| lane.waiting.get(next))
    }

    /// Returns whether any host has a pending operation with its next nonce.
    pub(super) fn has_ready(&self, next: &[Nonce]) -> bool {
        self.ready(next).next().is_some()
    }

    /// Returns the oldest operation that has its host's next nonce and whose omission from blocks still
    /// counts as censorship.
    pub(super) fn oldest(&self, next: &[Nonce]) -> Option<TransactionId> {
        let counted = self.ready(next).filter(|waiting| !waiting.excused);
        counted.min_by_key(|waiting| waiting.arrival).map(|waiting| waiting.transaction.id())
    }

    /// Returns an operation like those of `oldest` that has waited for at least `ms` (R41).
    pub(super) fn overdue(&self, next: &[Nonce], now: Time, ms: u64) -> Option<TransactionId> {
        let overdue = self.ready(next).find(|waiting| !waiting.excused && waiting.arrived_at + ms <= now);
        overdue.map(|waiting| waiting.transaction.id())
    }

    /// Marks an operation so that a primary which leaves it out is no longer suspected of censorship (R40).
    pub(super) fn excuse(&mut self, id: TransactionId) {
        let mut waiting = self.lanes.iter_mut().flat_map(|lane| lane.waiting.values_mut());
        if let Some(waiting) = waiting.find(|waiting| waiting.transaction.id() == id) {
            waiting.excused = true;
        }
    }

    /// Returns whether the executable operations, which have no gaps in their nonces, reach a block's limit
    /// on their number or total size.
    pub(super) fn fills(&self, next: &[Nonce], limits: Limits) -> bool {
        let mut operations = 0;
        let mut bytes = 0;
        for (lane, next) in self.lanes.iter().zip(next) {
            let mut nonce = *next;
            while let Some(waiting) = lane.waiting.get(&nonce) {
                (operations, bytes) = (operations + 1, bytes + waiting.transaction.bytes().len());
                if operations >= limits.operations_max || bytes >= limits.bytes_max {
                    return true;
                }
                nonce = nonce.next();
            }
        }
        false
    }

    /// Returns the pending transaction with this id, if any.
    pub(super) fn get(&self, id: TransactionId) -> Option<&Transaction> {
        let mut waiting = self.lanes.iter().flat_map(|lane| lane.waiting.values());
        waiting.find(|waiting| waiting.transaction.id() == id).map(|waiting| &waiting.transaction)
    }

    /// Selects the operations for a block, given each host's next nonce. It takes one from each
    /// host in turn, starting at the index `first`, until a limit is reached or none is executable.
    pub(super) fn take(&self, next: &[Nonce], first: usize, limits: Limits) -> Vec<Transaction> {
        let mut next = next.to_vec();
        let mut taken = Vec::new();
        let mut bytes = 0;
        let n = self.lanes.len();
        loop {
            let before = taken.len();
            for index in (0..n).map(|turn| (first + turn) % n) {
                let (Some(lane), Some(nonce)) = (self.lanes.get(index), next.get_mut(index)) else {
                    continue;
                };
                let Some(waiting) = lane.waiting.get(nonce) else { continue };
                let length = waiting.transaction.bytes().len();
                if taken.len() >= limits.operations_max || bytes + length > limits.bytes_max {
                    return taken;
                }
                bytes += length;
                *nonce = nonce.next();
                taken.push(waiting.transaction.clone());
            }
            if taken.len() == before {
                return taken;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::operation::{OPERATION_BYTES_MAX, sign};
    use super::*;
    use quorate_types::ChainId;
    use quorate_types::validator::fixture::consensus_key;

    const CHAIN: ChainId = ChainId([1; 32]);
    const NEXT: [Nonce; 2] = [Nonce(0); 2];

    fn operation(host: u16, nonce: u64, length: usize) -> Transaction {
        sign(&vec![7; length], Nonce(nonce), CHAIN, &consensus_key(host)).unwrap()
    }

    fn insert(mempool: &mut Pool, host: u16, nonce: u64, length: usize) -> bool {
        mempool.insert(ValidatorIndex(host), NEXT[0], operation(host, nonce, length), Time(0)).is_ok()
    }

    fn places(taken: &[Transaction]) -> Vec<(bool, u64)> {
        let first = consensus_key(0).public().0;
        taken.iter().map(|t| (t.body().account.0 == first, t.body().nonce.0)).collect()
    }

    #[test]
    fn operations_come_out_in_turn_and_in_order() {
        let mut mempool = Pool::new(2);
        for (host, nonce) in [(0, 1), (0, 0), (1, 0), (0, 3)] {
            assert!(insert(&mut mempool, host, nonce, 1));
        }
        assert!(!insert(&mut mempool, 0, 1, 2), "the place is taken");
        let all = Limits { operations_max: 9, bytes_max: 9_999 };
        let taken = mempool.take(&NEXT, 1, all);
        assert_eq!(places(&taken), [(false, 0), (true, 0), (true, 1)], "3 waits for 2");
        assert_eq!(mempool.take(&NEXT, 1, Limits { operations_max: 2, ..all }).len(), 2);
        let bytes_max = 2 * operation(0, 0, 1).bytes().len();
        assert_eq!(mempool.take(&NEXT, 1, Limits { bytes_max, ..all }).len(), 2);
        assert_eq!(mempool.oldest(&NEXT), Some(operation(0, 0, 1).id()), "of those that come next");
        assert_eq!(mempool.free_nonce(ValidatorIndex(0), Nonce(0)), Nonce(2));
        let limits = |operations_max| Limits { operations_max, bytes_max: usize::MAX };
        assert!(mempool.fills(&NEXT, limits(3)) && !mempool.fills(&NEXT, limits(4)), "3 waits for 2");
        assert_eq!(mempool.get(operation(0, 3, 1).id()), Some(&operation(0, 3, 1)));
        mempool.excuse(operation(0, 0, 1).id());
        assert_eq!(mempool.oldest(&NEXT), Some(operation(1, 0, 1).id()), "R40");
        let overdue = [9, 10].map(|now| mempool.overdue(&NEXT, Time(now), 10));
        assert_eq!(overdue, [None, Some(operation(1, 0, 1).id())], "R41");
        mempool.excuse(operation(1, 0, 1).id());
        assert!(mempool.oldest(&NEXT).is_none() && mempool.has_ready(&NEXT));
        mempool.settle(&[Nonce(4), Nonce(1)]);
        assert!(!mempool.has_ready(&[Nonce(4), Nonce(1)]));
        assert_eq!(mempool.oldest(&[Nonce(4), Nonce(1)]), None);
        assert!(mempool.lanes.iter().all(|lane| lane.bytes == 0 && lane.waiting.is_empty()));
    }

    #[test]
    fn a_lane_is_filled_and_takes_no_more_nor_another_s_place() {
        let mut mempool = Pool::new(2);
        for nonce in 0..WAITING_MAX as u64 {
            assert!(insert(&mut mempool, 0, nonce, 1));
        }
        assert!(!insert(&mut mempool, 0, WAITING_MAX as u64, 1), "count");
        let mut longest = 0;
        while insert(&mut mempool, 1, longest, OPERATION_BYTES_MAX) {
            longest += 1;
        }
        assert!(longest < WAITING_MAX as u64, "bytes");
        assert!(mempool.lanes[1].bytes <= LANE_BYTES_MAX);
    }
}
