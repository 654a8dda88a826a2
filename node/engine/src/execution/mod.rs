//! Executes and commits blocks on the ledger, on the same thread that owns the mempool.
//!
//! The rules of execution are in `quorate-types`, and storage is in `quorate-ledger`.

pub(crate) mod executor;
mod probe_offers;
