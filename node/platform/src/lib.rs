//! Operating system services that the `quorate` program and its libraries share.
//!
//! This crate supports the other node crates. A program that embeds a node needs it only to match on [`PlatformError`].

pub mod certificate_expiry;
pub mod clock;
pub mod core_dumps;
pub mod data_permissions;
mod error;
pub mod files;
pub mod interruption;
pub mod leftovers;
pub mod memory;
pub mod output;
pub mod ownership;
pub mod signals;

pub use error::{ErrorContext, PlatformError};
