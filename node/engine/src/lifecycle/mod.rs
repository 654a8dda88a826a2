//! Starts, stops and restarts a node. `main_loop.rs` has the sequence, and `wiring.rs` connects the tasks.

pub(crate) mod host;
pub(crate) mod main_loop;
pub(crate) mod restart;
mod shutdown;
mod snapshot_rescue;
pub(crate) mod startup;
pub(crate) mod store_probe;
pub(crate) mod thread;
pub(crate) mod wiring;
