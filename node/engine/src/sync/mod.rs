//! Catches up with the other nodes by block sync or state transfer, and maintains the state snapshots.

pub(crate) mod block_sync;
pub(crate) mod retention_guard;
pub(crate) mod snapshot_thread;
pub(crate) mod startup_check;
pub(crate) mod state_transfer;
