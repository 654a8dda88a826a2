//! The capacity of the node's mempool.

use quorate_mempool::Limits;

/// Returns the limits on the number, size and age of waiting transactions.
pub(crate) fn pool_limits() -> Limits {
    Limits::default()
}
