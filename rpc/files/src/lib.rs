//! A shared folder on a Quorate chain, after Castro and Liskov's BFS: a relay beside the user believes only what is proven,
//! and gives it to file managers and programs.
//!
//! ```text
//!  dav ──┐
//!  fuse ─┼─► Relay ────────► Folder ──────────────► Store: Chain ──► nodes
//!  nfs ──┘   open files,     names and contents;    proven entries, cached;
//!            writes gathered each change is whole   signed transactions
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `dav/`, `fuse/`, `nfs/` | the ways in |
//! | `relay/` | [`Relay`]: open files, and what is written but not published |
//! | `folder/` | [`Folder`]: directories and files as changes of entries; `fsck` |
//! | `store.rs` | [`Store`]: entries, and changes that take effect whole or not at all |
//! | `chain/` | [`Chain`]: the store on a chain |
//! | `plain.rs` | [`Plain`]: the store on one disk, to measure the other against |
//! | `age.rs` | [`Age`]: encrypted contents |
//! | `faults.rs` | faults that the model test puts back |
//! | `threads.rs` | threads for what waits |
//! | `error.rs` | how all of it fails, and how file systems name that |
//!
//! The layout of the entries is in [`quorate_rpc_types::folder`]. All but `dav` and `nfs` blocks.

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

pub use age::Age;
pub use chain::{Chain, Node, Settings, Writers};
pub use error::FileError;
pub use folder::{Attributes, Folder, Report};
pub use plain::Plain;
pub use relay::{Access, Amendment, Handle, Relay, Upload};
pub use store::{Change, Space, Step, Store};

use quorate_types::TimestampMs;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// One request's panic must not take the mount with it.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn timestamp(time: SystemTime) -> TimestampMs {
    TimestampMs(
        u64::try_from(time.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis()).unwrap_or(u64::MAX),
    )
}

/// A writer can set any time; HTTP has none after the year 9999.
fn system_time(time: TimestampMs) -> SystemTime {
    UNIX_EPOCH + Duration::from_millis(time.0.min(253_402_300_799_000))
}

fn now() -> TimestampMs {
    timestamp(SystemTime::now())
}
