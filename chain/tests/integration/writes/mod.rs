//! Tests that blocks which change far more state than their own size can be committed, and read
//! back by every reader of the journal.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test program")]

mod chain;
mod long;
