//! Finds a transaction that has waited too long, by which the consensus core limits the primary's term (R41).

use super::{MempoolService, OverdueSearch};
use crate::mempool::limits::check_contents;
use quorate_consensus::OVERDUE_TIMEOUTS;
use quorate_types::{TimestampMs, Transaction, TransactionId};

impl MempoolService {
    /// Returns a transaction that is valid for the next block and has waited too long. `now` is the mempool's time.
    ///
    /// The write throttle is ignored, because a primary can keep its bucket empty with transactions of its own.
    pub(super) fn overdue(&mut self, now: TimestampMs) -> Option<TransactionId> {
        if now >= self.overdue.again_at {
            let (parameters, rules) = (self.tip.chain_parameters(), self.tip.rules().ok()?);
            let timeout_ms = u64::from(parameters.timeout_base_ms);
            let since = TimestampMs(now.0.checked_sub(OVERDUE_TIMEOUTS * timeout_ms)?);
            let is_valid = |transaction: &Transaction| {
                (!transaction.is_decision() || self.is_readable(transaction))
                    && check_contents(transaction, &self.tip, rules).is_ok()
                    && self.admission().check(transaction).is_ok()
            };
            let found = self.pool.overdue(since, is_valid).map(Transaction::id);
            self.overdue = OverdueSearch { found, again_at: TimestampMs(now.0 + timeout_ms / 2) };
        }
        self.overdue.found
    }
}
