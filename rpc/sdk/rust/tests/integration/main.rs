//! Tests of the Rust SDK through its public API.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test program")]

mod amounts;
mod client_logic;
mod operations;
mod private_guards;
mod sdk;
