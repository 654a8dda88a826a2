//! An `LD_PRELOAD` library that records what a process has made durable, so that a test can discard the rest.
//!
//! It tracks regular files and directories below `QUORATE_SHIM_ROOT`. Written ranges are recorded in memory.
//! A successful sync copies them into `QUORATE_SHIM_SHADOW`, which always holds what a power loss would
//! leave:
//!
//! - `fsync`, `fdatasync` of a file make its content and length durable, but not its name.
//! - `fsync` of a directory makes its entries durable, including all earlier creations, renames and removals.
//!   This is strict: some file systems keep more without that sync, but none promises to.
//! - writes through an `O_SYNC` or `O_DSYNC` descriptor are durable at once.
//! - `sync_file_range` and `close` make nothing durable. They, and `rename`, `unlink` and `mkdir`, need no hook:
//!   a directory is compared as a whole when it is synced.
//! - `sync` and `syncfs` are not intercepted and so make nothing durable.
//!
//! An existing file counts as unsynced until the current process syncs it, and whatever an earlier process
//! synced stays in the shadow. A node can therefore be killed and restarted many times before the power
//! fails.
//!
//! The shim intercepts the C library's functions. It does not see writes by direct system calls or through
//! `mmap`, so a power loss discards those even if they were synced. The Rust standard library and sled use
//! the C library. `rustix` does not, unless it is built with its `use-libc` feature, and must not be used to
//! write file content.
//!
//! With `QUORATE_SHIM_KILL_AT_SYNC=N`, the process is killed just before its N-th sync of a tracked file or
//! directory.
//!
//! The shim ends the process if it cannot keep the shadow correct.

#[cfg(not(all(target_os = "linux", target_pointer_width = "64")))]
compile_error!("the shim passes 64-bit Linux system calls on");

mod descriptors;
mod hooks;
mod kernel;
mod layout;
mod tracked;
