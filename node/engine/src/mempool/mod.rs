//! The path of a transaction from a client or peer into the mempool, and from there to the other nodes.
//!
//! The mempool's data structure and eviction policy are in `quorate-mempool`. The thread in `service.rs` owns the instance.

pub(crate) mod announcements;
pub(crate) mod forwarding;
mod held_submissions;
pub(crate) mod intake;
pub(crate) mod limits;
pub(crate) mod mempool_store;
pub(crate) mod overload;
mod prefetch;
mod probe_offers;
pub(crate) mod regossip;
pub(crate) mod service;
mod token_bucket;
pub(crate) mod transaction_cache;
mod verification;
