//! Ends the term of a primary that keeps transactions waiting (R41) or dates its blocks far in the past (R72). The
//! *term* is the time for which a validator stays primary. These rules apply whatever its blocks contain. They use the
//! wall clock, because the driver (the code that performs the replica's I/O) may pause the monotonic clock while it
//! executes those blocks. A jump of the wall clock can cause a needless complaint (`Suspect`), which is safe. Rules
//! such as R41 are in `docs/internals/protocol.md`.

use super::Replica;
use super::hand_over::NO_TRANSACTION;
use quorate_types::{TimestampMs, TransactionId};

/// The number of base view timeouts after which a pending transaction is overdue. See [`Hint::Overdue`](super::Hint::Overdue).
pub const OVERDUE_TIMEOUTS: u64 = 3;
/// A primary is suspected once some transaction has been overdue throughout this many base view timeouts. The term grows
/// while views fail without a commit, so even the slowest network makes progress.
pub(super) const TERM_TIMEOUTS: u64 = 8;
/// A primary is suspected if its block is dated more than this many milliseconds before its commit.
pub(super) const LAG_MS: u64 = 30_000;

/// The driver's latest report of an overdue transaction.
#[derive(Clone, Copy, Debug)]
pub(super) enum Overdue {
    /// The driver makes no reports, so a full block of pending transactions counts as overdue.
    Unreported,
    Reported(Option<TransactionId>),
}

/// The wall clock times by which a view's primary is judged.
#[derive(Clone, Copy, Debug)]
pub(super) struct Term {
    /// When this replica entered the view, or restarted in it.
    began: TimestampMs,
    /// The start of the current period in this view throughout which some transaction has been overdue.
    overdue_since: Option<TimestampMs>,
}

impl Term {
    pub(super) const fn new(began: TimestampMs) -> Self {
        Self { began, overdue_since: None }
    }
}

impl Replica {
    /// Suspects the primary if transactions have been overdue for too long (R41).
    pub(super) fn limit_term(&mut self) {
        let overdue = match self.overdue {
            Overdue::Unreported => self.pending.oldest().filter(|_| self.pending.is_full()),
            Overdue::Reported(transaction) => transaction,
        };
        let clock = self.now.clock;
        let term = &mut self.view.term;
        // A clock that is set back must not extend the term.
        term.began = term.began.min(clock);
        term.overdue_since = overdue.map(|_| term.overdue_since.map_or(clock, |since| since.min(clock)));
        if let Some((transaction, since)) = overdue.zip(term.overdue_since)
            && clock.0 - since.0 >= TERM_TIMEOUTS * self.epoch.timeout.backoff_ms()
            && !has_bug!(self, SlownessUnnoticed)
        {
            self.end_term(transaction);
        }
    }

    /// Suspects the primary if its block that has just been committed is dated far in the past (R72).
    ///
    /// The time before the replica entered the view does not count. Even if every primary's clock seems slow to the others,
    /// each therefore remains primary for at least [`LAG_MS`].
    pub(super) fn check_tip_time(&mut self) {
        let tip = &self.epoch.tip;
        let view = &self.view;
        let lag_ms = self.now.clock.0.saturating_sub(tip.timestamp_ms.max(view.term.began).0);
        // The anchor is the block from which the view started, so only higher blocks come from this view's primary.
        if lag_ms > LAG_MS && tip.height > view.anchor.height {
            self.end_term(NO_TRANSACTION);
        }
    }

    fn end_term(&mut self, transaction: TransactionId) {
        if self.votes_now() && !self.is_primary() {
            let _ = self.suspect_naming(transaction);
        }
    }
}
