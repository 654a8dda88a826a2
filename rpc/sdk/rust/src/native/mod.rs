//! The parts of the SDK that need an operating system: HTTP on Tokio, key files and other files.

mod builder;
mod files;
mod http;

pub use builder::ClientBuilder;
pub use files::{FileCheckpoint, identity_from_file, save_proof, signer_from_file, signer_from_key};
