//! The rules of protocol versions 3 and 4, tested on whole blocks with the real EVM.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test program")]

mod accounts;
mod activation;
mod assets;
mod bytecode;
mod differential;
mod encoding;
mod execution;
mod hostile;
mod limits;
mod puppet;
mod resources;
mod token;
mod traces;
mod version4;
mod witnesses;
mod world;
