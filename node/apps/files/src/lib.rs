//! A shared folder on a Quorate chain, modelled on Castro and Liskov's Byzantine-fault-tolerant file system (BFS). A
//! *relay* on the user's machine verifies all data against proofs, and presents it as files to file managers and other
//! programs.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! ```text
//!  dav ──┐
//!  fuse ─┼─► Relay ────────► Folder ──────────────► Store: Chain ──► nodes
//!  nfs ──┘   open files,     names and contents;    proven entries, cached;
//!            writes gathered each change is whole   signed transactions
//! ```
//!
//! | File | Contents |
//! | --- | --- |
//! | `dav/`, `fuse/`, `nfs/` | the WebDAV, FUSE and NFS front ends |
//! | `relay/` | [`Relay`]: open files and their unpublished writes |
//! | `folder/` | [`Folder`]: directories and files on top of entries, and `fsck` |
//! | `store.rs` | [`Store`]: the interface to entries and atomic changes |
//! | `chain/` | [`Chain`]: the store on a chain |
//! | `plain.rs` | [`Plain`]: a store on one disk, as a baseline for benchmarks |
//! | `age.rs` | [`Age`]: encrypted contents |
//! | `faults.rs` | bugs that the model test injects |
//! | `threads.rs` | a thread pool for blocking work |
//! | `error.rs` | the error type and its POSIX error numbers |
//!
//! The layout of the entries is in [`quorate_rpc_types::folder`]. The modules `dav` and `nfs` are async, and
//! all others block.

mod age;
mod chain;
pub mod dav;
mod error;
mod faults;
mod folder;
#[cfg_attr(not(target_os = "linux"), path = "fuse/unsupported.rs")]
pub mod fuse;
pub mod nfs;
mod plain;
mod relay;
mod store;
#[cfg(test)]
mod tests;
mod threads;

pub use age::{Age, AgeProcess};
pub use chain::{Chain, Node, Settings, Writers};
pub use error::FileError;
pub use folder::{Attributes, Folder, Report};
pub use plain::Plain;
pub use relay::{Access, Amendment, Handle, Relay, Upload};
pub use store::{Change, Space, Step, Store};
pub use threads::reserve_threads;

use quorate_system::now;
use quorate_types::TimestampMs;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// Converts a timestamp, capped at the end of the year 9999. A writer can set any time, but HTTP cannot
/// express later ones.
fn system_time(time: TimestampMs) -> SystemTime {
    UNIX_EPOCH + Duration::from_millis(time.0.min(253_402_300_799_000))
}
