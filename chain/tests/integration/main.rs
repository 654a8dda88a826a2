//! Tests of `quorate-chain` through its public API.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test program")]

mod private_rules;
mod proofs;
mod signatures;
mod vectors;
mod writes;
