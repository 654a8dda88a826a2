//! The capacity of the node's mempool, and the margin with which it applies work quotas.

use crate::runtime::clock::now;
use quorate_mempool::Limits;
use quorate_types::TimestampMs;
use quorate_types::execution::InvalidTransaction;

/// The mempool judges quotas as of this many milliseconds ago, to allow for a primary whose clock is behind.
pub(crate) const QUOTA_MARGIN_MS: u64 = 1_000;

/// Returns the limits on the number, size and age of waiting transactions.
pub(crate) fn pool_limits() -> Limits {
    Limits::default()
}

/// Corrects the retry time of a quota error that was found for the time `judged_at`, so that it counts from now until
/// the mempool accepts the transaction.
pub(crate) fn with_true_retry_time(error: InvalidTransaction, judged_at: TimestampMs) -> InvalidTransaction {
    let InvalidTransaction::Quota { payer, retry_ms: Some(ms) } = error else { return error };
    let accepted_at = judged_at.0.saturating_add(ms).saturating_add(QUOTA_MARGIN_MS);
    InvalidTransaction::Quota { payer, retry_ms: Some(accepted_at.saturating_sub(now().0).max(1)) }
}
