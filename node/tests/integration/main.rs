//! Tests that run the `quorate` binary. Those with a network of nodes are in `tests/network/tests/`.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test program")]

mod cli;
mod client_logic;
mod config_check;
mod input;
mod interruption;
mod manual;
mod notify;
mod ownership;
