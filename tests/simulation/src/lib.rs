//! Tests networks of unmodified `quorate` processes under the simulated kernel, with random workloads and faults.
//!
//! A seed gives a [`Plan`](plan::Plan), which holds the network's setup and timed steps. The [`command`] starts
//! `quorate-kernel` with this same program inside, where [`run`] carries the plan out:
//!
//! 1. It creates the [`world`] with the real commands, starts the nodes, and waits until they are healthy.
//! 2. It runs each step on its own thread. A step is one of the [`workloads`], [`operators`] or [`faults`].
//! 3. When all steps have ended, the network must recover. The [`checks`] then compare everything that the
//!    clients have seen with the final chain and a reference model.
//!
//! The first check that [fails](world::timeline::fail) ends the run.
//!
//! # Add a workload, an operator or a fault
//!
//! 1. Write one file with a struct of parameters that implements [`Activity`](activity::Activity). For examples,
//!    see `workloads/saved_mempool.rs` and `operators/restart.rs`.
//! 2. Name its module and its type in the `mod.rs` of that directory.
//! 3. Run it with `simulate PROGRAM --seed 1 --with NAME`.
//!
//! Give each workload its own accounts, and report what its clients see to [`checks::observations`]. Call
//! [`count`](world::timeline::count) when something has really taken effect. Record whatever you do to a node with
//! [`Node::suffer`](world::node::Node::suffer), and ask [`Node::has_suffered`](world::node::Node::has_suffered)
//! before you blame one, because a check may fail only if the product breaks a promise of its manual.
//!
//! Inside the kernel, threads, clocks, sockets and hash maps are deterministic, so write ordinary blocking code.
//! Waiting is free, but every request costs processor time.

pub mod activity;
pub mod checks;
pub mod command;
pub mod faults;
pub mod operators;
pub mod plan;
pub mod run;
pub mod workloads;
pub mod world;

use quorate_features as _;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The result of the simulator's own work. An error that ends a step fails the check `simulator`.
pub type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// Locks a mutex. Poisoning does not matter, because a panic ends the run.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
