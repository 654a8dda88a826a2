//! Calls, traces and proves Solidity contracts, and publishes and verifies their sources.

pub mod build_output;
pub mod function;
pub mod prove;
pub mod publications;
pub mod trace;
pub mod verify_source;
