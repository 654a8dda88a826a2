//! Builds, signs and sends transactions.
//!
//! A [`Sender`] turns steps into a body, and sends it or prepares a [`file`](mod@file) for other signers. Anybody can then
//! [`submit`] that file. The SDK chooses nonces, retries and decides the outcome.

pub mod attach;
pub mod bytecode;
mod checks;
mod consent;
pub mod file;
mod report;
pub mod review;
mod sender;
pub mod steps;

pub use consent::{awaiting_consent, check_consent};
pub use quorate_sdk::{Sent, signer_name};
pub use report::{describe, status};
pub use sender::{Sender, commit, submit};
