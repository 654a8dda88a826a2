//! The path of a transaction from a client or peer into the mempool, and from there to the other nodes.
//!
//! The mempool's data structure and eviction policy are in `quorate-mempool`. The executor's thread owns the instance.

pub(crate) mod announcements;
pub(crate) mod forwarding;
mod held_submissions;
pub(crate) mod intake;
pub(crate) mod limits;
pub(crate) mod mempool_store;
pub(crate) mod regossip;
pub(crate) mod transaction_cache;
