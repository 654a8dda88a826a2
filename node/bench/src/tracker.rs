//! Tracks the state of every transaction of a run, so that each is counted exactly once.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU8, AtomicU64, AtomicUsize, Ordering};

// The states of a transaction. A failed one is committed, but its execution has failed.
const WAITING: u8 = 0;
const SENT: u8 = 1;
const REFUSED: u8 = 2;
const COMMITTED: u8 = 3;
const FAILED: u8 = 4;

/// The state of all transactions, by number.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    states: Vec<AtomicU8>,
    /// The number in the schedule of each signed transaction. It changes only with `--no-retry`, which sends a rejected
    /// transaction again in place of a later one.
    scheduled_as: Vec<AtomicUsize>,
    submitted: AtomicU64,
    committed: AtomicU64,
    pending: AtomicU64,
    retried: AtomicU64,
    moved: AtomicU64,
}

/// The number of a run's transactions with each outcome. `submitted = committed + rejected + lost`, and
/// `submitted + unsent` is the total.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Outcomes {
    /// The number of transactions that were sent to a node at least once.
    pub(crate) submitted: u64,
    /// The number of transactions that were seen in a block.
    pub(crate) committed: u64,
    /// The number of committed transactions whose execution failed, as their receipts show.
    pub(crate) failed: u64,
    /// The number of rejected transactions, by reason. It includes those that still waited for a retry after
    /// a temporary rejection or a failed request when their connection stopped sending.
    pub(crate) rejected: BTreeMap<String, u64>,
    /// The number of transactions that a node accepted, but that were never seen in a block.
    pub(crate) lost: u64,
    /// The number of transactions that were never sent.
    pub(crate) unsent: u64,
    /// The number of resubmissions after a temporary rejection or a failed request.
    pub(crate) retried: u64,
    /// The number of times that a connection switched to another node.
    pub(crate) moved: u64,
}

impl Outcomes {
    /// Returns the number of rejected transactions over all reasons.
    pub(crate) fn rejected(&self) -> u64 {
        self.rejected.values().sum()
    }
}

impl Tally {
    /// Creates a tally for `count` transactions, all unsent.
    pub(crate) fn new(count: usize) -> Self {
        Self {
            states: (0..count).map(|_| AtomicU8::new(WAITING)).collect(),
            scheduled_as: (0..count).map(AtomicUsize::new).collect(),
            ..Self::default()
        }
    }

    /// Gives a signed transaction another number in the schedule.
    pub(crate) fn reschedule(&self, signed: usize, number: usize) {
        self.scheduled_as[signed].store(number, Ordering::Relaxed);
    }

    /// Returns the number in the schedule under which a signed transaction was last sent.
    pub(crate) fn scheduled_as(&self, signed: usize) -> usize {
        self.scheduled_as[signed].load(Ordering::Relaxed)
    }

    /// Records that a transaction is being submitted, for the first time or as a retry.
    pub(crate) fn send(&self, number: usize) {
        // It is counted first, because another thread may see its commit at once.
        self.pending.fetch_add(1, Ordering::Relaxed);
        if self.advance(number, WAITING, SENT) {
            self.submitted.fetch_add(1, Ordering::Relaxed);
        } else {
            self.pending.fetch_sub(1, Ordering::Relaxed);
            self.retried.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Records that a transaction was rejected and will not be sent again.
    pub(crate) fn refuse(&self, number: usize) {
        if self.advance(number, SENT, REFUSED) {
            self.pending.fetch_sub(1, Ordering::Relaxed);
        }
    }

    /// Records that a transaction is in a block, and returns whether this is the first time that it is seen
    /// there.
    pub(crate) fn commit(&self, number: usize, succeeded: bool) -> bool {
        let Some(state) = self.states.get(number) else { return false };
        let state = state.swap(if succeeded { COMMITTED } else { FAILED }, Ordering::Relaxed);
        if state == SENT {
            self.pending.fetch_sub(1, Ordering::Relaxed);
        }
        let first = !matches!(state, COMMITTED | FAILED);
        if first {
            self.committed.fetch_add(1, Ordering::Relaxed);
        }
        first
    }

    /// Records that a connection has switched to another node.
    pub(crate) fn fail_over(&self) {
        self.moved.fetch_add(1, Ordering::Relaxed);
    }

    /// Checks whether a transaction was submitted and has no final outcome yet.
    pub(crate) fn is_open(&self, number: usize) -> bool {
        self.states.get(number).is_some_and(|state| state.load(Ordering::Relaxed) == SENT)
    }

    /// Returns the number of transactions that have been submitted so far.
    pub(crate) fn submitted(&self) -> u64 {
        self.submitted.load(Ordering::Relaxed)
    }

    /// Returns the number of transactions that have been seen in blocks so far.
    pub(crate) fn committed(&self) -> u64 {
        self.committed.load(Ordering::Relaxed)
    }

    /// Returns the number of submitted transactions that have no final outcome yet.
    pub(crate) fn pending(&self) -> u64 {
        self.pending.load(Ordering::Relaxed)
    }

    fn advance(&self, number: usize, from: u8, to: u8) -> bool {
        let Some(state) = self.states.get(number) else { return false };
        state.compare_exchange(from, to, Ordering::Relaxed, Ordering::Relaxed).is_ok()
    }

    /// Returns the final counts. `reasons` has the reason for each rejection, by transaction number.
    pub(crate) fn close(&self, reasons: &BTreeMap<usize, String>) -> Outcomes {
        let mut outcomes = Outcomes {
            retried: self.retried.load(Ordering::Relaxed),
            moved: self.moved.load(Ordering::Relaxed),
            ..Outcomes::default()
        };
        for (number, state) in self.states.iter().enumerate() {
            let state = state.load(Ordering::Relaxed);
            outcomes.submitted += u64::from(state != WAITING);
            match state {
                WAITING => outcomes.unsent += 1,
                COMMITTED => outcomes.committed += 1,
                FAILED => {
                    outcomes.committed += 1;
                    outcomes.failed += 1;
                }
                REFUSED => {
                    let reason = reasons.get(&number).map_or("unknown", String::as_str);
                    *outcomes.rejected.entry(reason.to_owned()).or_default() += 1;
                }
                _ => outcomes.lost += 1,
            }
        }
        outcomes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_transaction_is_accounted_for_once() {
        let tally = Tally::new(7);
        (0..6).for_each(|number| tally.send(number));
        tally.send(1);
        assert!(tally.commit(0, true) && tally.commit(1, false));
        assert!(!tally.commit(0, true), "seen before");
        assert!(!tally.commit(99, true), "another's");
        tally.refuse(2);
        tally.refuse(3);
        tally.refuse(0);
        assert!(tally.commit(3, true), "refused once, and committed all the same");
        assert_eq!(tally.pending(), 2);
        let reasons = BTreeMap::from([(2, "expired".to_owned()), (3, "busy".to_owned())]);
        let outcomes = tally.close(&reasons);
        let expected = Outcomes {
            submitted: 6,
            committed: 3,
            failed: 1,
            rejected: BTreeMap::from([("expired".to_owned(), 1)]),
            lost: 2,
            unsent: 1,
            retried: 1,
            moved: 0,
        };
        assert_eq!(outcomes, expected);
        assert_eq!(outcomes.submitted, outcomes.committed + outcomes.rejected() + outcomes.lost);
        assert_eq!((tally.submitted(), tally.committed()), (6, 3));
        (4..6).for_each(|number| assert!(tally.commit(number, true)));
        assert_eq!(tally.pending(), 0);
    }

    /// A transaction that an earlier run left in a mempool may be committed before this run submits it.
    #[test]
    fn what_is_seen_in_a_block_counts_as_submitted() {
        let tally = Tally::new(1);
        assert!(tally.commit(0, true));
        let outcomes = tally.close(&BTreeMap::new());
        assert_eq!((outcomes.submitted, outcomes.committed, outcomes.unsent), (1, 1, 0));
    }
}
