//! Detects a primary that censors a transaction by leaving it out of blocks that have room for it (R38, R40). Rules
//! such as R38 are in `docs/internals/protocol.md`.

use super::effect::Effect;
use super::{Pending, Replica};
use crate::time::Time;
use quorate_types::{Height, TransactionId, ValidatorIndex};
use std::collections::{BTreeSet, VecDeque};

/// The number of non-full blocks that must omit a transaction before it counts as censored, as a multiple of
/// the window, which is the number of blocks that may be in flight (N in R38). One window may already be in
/// flight when the transaction is sent, and another may be proposed before it arrives.
const BLOCKS_WINDOWS: u64 = 2;
/// Maximum number of transactions that are watched for censorship at once. With several, an attacker cannot
/// reset the count of blocks that omit a transaction by repeatedly changing which transaction is the oldest.
const WATCHED_MAX: usize = 8;
/// Maximum number of remembered transactions for which this replica has accused a primary of censorship
/// (`Suspect`), and which too few primaries have left out for it to stop doing so.
const SUSPECTED_MAX: usize = 64;

/// A point in a view, measured both in time and in committed non-full blocks.
#[derive(Clone, Copy, Debug)]
struct Moment {
    /// The number of blocks committed in this view that had room for more transactions.
    non_full_blocks: u64,
    time: Time,
}

/// A transaction that is watched for censorship, because it has been the oldest in the mempool.
#[derive(Clone, Copy, Debug)]
struct WatchedTransaction {
    transaction: TransactionId,
    since: Moment,
    /// When the transaction was sent directly to the primary, or `None` if it has not been sent yet.
    sent: Option<Moment>,
}

/// The transactions that a view's primary may be censoring (R38).
#[derive(Clone, Debug, Default)]
pub(super) struct CensorshipWatch {
    /// The number of blocks committed in this view that had room for more transactions.
    non_full_blocks: u64,
    watched: VecDeque<WatchedTransaction>,
}

impl CensorshipWatch {
    /// Returns the entry of a watched transaction, and starts watching it if it is new.
    fn watch(&mut self, transaction: TransactionId, now: Moment) -> &mut WatchedTransaction {
        let place = self.watched.iter().position(|watched| watched.transaction == transaction);
        let place = place.unwrap_or_else(|| {
            if self.watched.len() == WATCHED_MAX {
                self.watched.pop_front();
            }
            self.watched.push_back(WatchedTransaction { transaction, since: now, sent: None });
            self.watched.len() - 1
        });
        &mut self.watched[place]
    }
}

/// The transactions that primaries have left out, each with the primaries that were suspected for it (R40).
#[derive(Clone, Debug, Default)]
pub(super) struct OmittedTransactions(VecDeque<(TransactionId, BTreeSet<ValidatorIndex>)>);

impl OmittedTransactions {
    /// Records that a primary left out a transaction. Returns how many different primaries have done so.
    fn record(&mut self, primary: ValidatorIndex, transaction: TransactionId) -> usize {
        let place = self.0.iter().position(|(other, _)| *other == transaction);
        let (_, mut primaries) = place.and_then(|place| self.0.remove(place)).unwrap_or_default();
        primaries.insert(primary);
        let count = primaries.len();
        self.0.push_back((transaction, primaries));
        if self.0.len() > SUSPECTED_MAX {
            self.0.pop_front();
        }
        count
    }

    fn forget(&mut self, transaction: TransactionId) {
        self.0.retain(|(other, _)| *other != transaction);
    }
}

impl Replica {
    /// Processes a new summary of the mempool, which the driver sends after a change or a commit.
    pub(super) fn on_pending(&mut self, pending: Pending) {
        // `exhausted_parent` is the block on top of which the mempool had nothing to propose, which may no longer be true.
        (self.pending, self.exhausted_parent) = (pending, None);
        self.watch();
    }

    /// Counts a block committed in this view that had room for more transactions (R38). Blocks up to the anchor, from which
    /// the view started, do not count.
    pub(super) fn on_room(&mut self, height: Height) {
        self.view.watching.non_full_blocks += u64::from(height > self.view.anchor.height);
    }

    /// Checks the oldest pending transaction for censorship. If it has been left out for too long,
    /// relays it to all validators, and if that does not help, suspects the primary (R38).
    fn watch(&mut self) {
        let watches = self.votes_now() && !self.is_primary() && !has_bug!(self, PassedOverUnnoticed);
        let Some(transaction) = self.pending.oldest().filter(|_| watches) else { return };
        let now = Moment { non_full_blocks: self.view.watching.non_full_blocks, time: self.now.time };
        let blocks = BLOCKS_WINDOWS * self.settings.window;
        // Require elapsed time too, because nearly empty blocks can be committed very quickly.
        let passed = |since: Moment, ms: u64| {
            now.non_full_blocks >= since.non_full_blocks + blocks && now.time >= since.time + ms
        };
        let timeout_ms = self.epoch.timeout.ms();
        let watched = self.view.watching.watch(transaction, now);
        match watched.sent {
            None if passed(watched.since, timeout_ms / 2) => {
                watched.sent = Some(now);
                self.out.push(Effect::RelayTransactions { first: Some(transaction) });
            }
            Some(sent) if passed(sent, timeout_ms) => self.suspect_for(transaction),
            _ => {}
        }
    }

    /// Suspects the primary of censoring a transaction. Stops blaming primaries for the transaction (excuses
    /// it) once f + 1 primaries have left it out, because one of them is honest (R40).
    fn suspect_for(&mut self, transaction: TransactionId) {
        if !self.suspect() {
            return;
        }
        let primary = self.primary();
        let count = self.epoch.omitted.record(primary, transaction);
        if count >= self.epoch.quorum().one_honest() && !has_bug!(self, ExcusesNothing) {
            self.epoch.omitted.forget(transaction);
            self.out.push(Effect::Excuse(transaction));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r38_the_last_ones_are_watched_whichever_is_the_oldest() {
        let mut watching = CensorshipWatch::default();
        let id = |i: usize| TransactionId([u8::try_from(i).unwrap(); 32]);
        let moment = |non_full_blocks| Moment { non_full_blocks, time: Time(0) };
        for i in 0..WATCHED_MAX {
            assert_eq!(watching.watch(id(i), moment(i as u64)).since.non_full_blocks, i as u64);
        }
        assert_eq!(watching.watch(id(0), moment(100)).since.non_full_blocks, 0, "it is known");
        assert_eq!(watching.watch(id(99), moment(101)).since.non_full_blocks, 101);
        assert_eq!(watching.watched.len(), WATCHED_MAX);
        assert_eq!(watching.watch(id(0), moment(102)).since.non_full_blocks, 102, "the first went");
    }

    #[test]
    fn r40_what_was_passed_over_is_remembered_for_so_many() {
        let mut omitted = OmittedTransactions::default();
        let id = |i: usize| TransactionId([u8::try_from(i).unwrap(); 32]);
        for i in 0..=SUSPECTED_MAX {
            assert_eq!(omitted.record(ValidatorIndex(0), id(i)), 1);
        }
        assert_eq!(omitted.0.len(), SUSPECTED_MAX);
        assert_eq!(omitted.record(ValidatorIndex(0), id(1)), 1, "the same primary");
        assert_eq!(omitted.record(ValidatorIndex(2), id(1)), 2);
        assert_eq!(omitted.record(ValidatorIndex(2), id(0)), 1, "the oldest went");
    }
}
