//! Encodes and decodes the calls of Solidity contracts, and finds their variables in storage.
//!
//! The crate does no I/O and runs in WebAssembly. It treats ABIs, layouts and contract data as untrusted: their size and
//! nesting are bounded, and text for display has its hidden characters escaped.
//!
//! - `Abi` encodes calls, and decodes calls, results, logs and revert data. `Artifact` adds a contract's init code. Both
//!   need the feature `coding`.
//! - `published` stores a contract's ABI and sources in data entries, and checks them against its code. It needs `coding` too.
//! - [`storage::Layout`] resolves a path such as `balances[0x…]` to storage slots, and decodes their values.
//!
//! # Values
//!
//! Values are JSON. Integers are decimal strings, addresses have the EIP-55 checksum, and bytes are `0x` and hexadecimal
//! digits. A tuple is an object, or an array if its fields have no distinct names.
//!
//! An argument may also be a JSON integer, or a string in the form that a command line takes: `0xff`, `25e18`, `true`,
//! `[1,2]` or `(1,"a, b")`. A native account's address stands for its Ethereum address.

#[cfg(feature = "coding")]
mod coding;
mod compiler_output;
mod error;
mod number;
#[cfg(feature = "coding")]
pub mod published;
mod scalar;
pub mod storage;

#[cfg(feature = "coding")]
pub use coding::{Abi, Argument, Artifact, Call, Decoded, ITEMS_MAX, Item, ItemKind, Param, Type};
pub use compiler_output::{ABI_BYTES_MAX, select_contract};
pub use error::AbiError;
pub use scalar::Scalar;
