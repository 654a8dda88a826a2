//! Finds a transaction that has waited too long. The consensus core uses it as a reason to replace the primary (rule
//! R41 in `docs/internals/protocol.md`).

use super::{MempoolService, OverdueSearch};
use crate::mempool::limits::check_contents;
use quorate_consensus::OVERDUE_TIMEOUTS;
use quorate_types::{TimestampMs, Transaction, TransactionId};

impl MempoolService {
    /// Returns a transaction that is valid for the next block and has waited too long. `now` is the mempool's time.
    ///
    /// The write throttle, a token bucket for disk writes that all senders share, delays write-heavy transactions. Such
    /// a delay is accepted only if the sender has itself just written much, because a primary can keep the bucket empty
    /// with transactions of its own.
    pub(super) fn overdue(&mut self, now: TimestampMs) -> Option<TransactionId> {
        if now >= self.overdue.again_at {
            let timeout_ms = u64::from(self.tip.chain_parameters().timeout_base_ms);
            let since = now.0.checked_sub(OVERDUE_TIMEOUTS * timeout_ms + self.pacing.interval_ms)?;
            let found =
                self.find_valid(TimestampMs(since), |transaction| !self.pace.paces(&self.tip, transaction));
            self.overdue = OverdueSearch { found, again_at: TimestampMs(now.0 + timeout_ms / 2) };
        }
        self.overdue.found
    }

    /// Finds a transaction that is valid for the next block, arrived no later than `since`, and that `is_wanted` accepts.
    pub(super) fn find_valid(
        &self,
        since: TimestampMs,
        mut is_wanted: impl FnMut(&Transaction) -> bool,
    ) -> Option<TransactionId> {
        let rules = self.tip.rules().ok()?;
        let is_valid = |transaction: &Transaction| {
            (!transaction.is_decision() || self.is_readable(transaction))
                && check_contents(transaction, &self.tip, rules).is_ok()
                && self.admission().check(transaction).is_ok()
                && is_wanted(transaction)
        };
        self.pool.overdue(since, is_valid).map(Transaction::id)
    }
}
