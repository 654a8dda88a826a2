//! Compares the index with a model, on a real ledger with a random workload.

// Functions beside the tests may fail like them.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]

mod chain;
mod damaged;
mod formats;
mod lifecycle;
mod limits;
mod logs;
mod model;
mod pruning;
mod statements;
