//! Tests of `quorate-genesis` through its public API.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test program")]

mod successor;
mod vectors;
