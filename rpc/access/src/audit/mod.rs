//! The audit log, which records who used private records, administrative actions and refused credentials.
//!
//! ```text
//!  Event ─► AuditLog ─► queue (bounded) ─► writer thread ─► chain ─► events-N.jsonl, ...
//!                                               └─► the newest hash, in the file `heads` and the ordinary log
//! ```
//!
//! Each entry is a line of JSON with the hash of the one before it. Downloads by other vaults, logins and refusals
//! have their own files and hash chains, so that outsiders cannot displace other entries. [`verify`] checks all chains.
//! `docs/operating/audit-log.md` describes the format, and what an intruder can and cannot hide.
//!
//! Every log line of this module has a target below `quorate_rpc::audit`, which `docs/operating/logs.md` tells operators to keep.

mod chain;
mod event;
mod format;
mod heads;
mod log;
mod queue;
mod space;
#[cfg(test)]
mod tests;
mod verification;
mod writer;

pub use event::{Actor, Event};
pub use format::Head;
pub use log::{AuditError, AuditLog, AuditThread};
pub use space::Space;
pub use verification::{Finding, Report, verify};

/// The name of the audit log's directory in a node directory.
pub const DIRECTORY: &str = "audit";
