//! Builds, signs and sends transactions.
//!
//! A [`Sender`] turns steps into a body, and sends it or prepares a [`file`](mod@file) for other signers. Anybody can then
//! [`submit`] that file. The SDK chooses nonces, retries and decides the outcome. A [`StepBuilder`] supplies the steps of
//! the operations of protocol version 4.

pub mod attach;
mod builder;
pub mod bytecode;
mod checks;
mod consent;
mod control_failures;
mod display_names;
pub mod file;
pub mod holds;
mod repetition;
mod report;
pub mod review;
mod sender;
mod status;
pub mod steps;

pub use builder::StepBuilder;
pub use consent::awaiting_consent;
pub use quorate_sdk::{Sent, signer_name};
pub use report::{describe, unless_verified};
pub use sender::{Sender, commit, submit};
pub use status::{Subject, status};
