//! Protocol version 3 in the native API, the explorer and statements, over a real socket and with a real EVM.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test program")]

mod chain;
mod explorer;
mod file_evidence;
mod movements;
mod reads;
mod simulation;
mod statements;
