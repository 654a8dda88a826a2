//! Stores, executes and commits blocks on the ledger.
//!
//! The rules of execution are in `quorate-types`, and storage is in `quorate-ledger`.

pub(crate) mod executor;
pub(crate) mod journal_syncer;
