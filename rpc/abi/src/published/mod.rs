//! The ABIs and sources that accounts publish for contracts.
//!
//! A publication is a set of data entries in the publisher's own namespace, so any account can publish for any contract.
//! It belongs to a code hash, and therefore covers every contract with that code. It holds either a bare ABI, or solc's
//! [`Metadata`] and the source files that the metadata names.
//!
//! - `entries.rs` converts a [`Publication`] to data entries and back.
//! - `trailer.rs` compares metadata with the hash that solc appends to a contract's code. This needs no compiler.
//! - `metadata.rs` checks source files against the metadata, and builds the compiler's input from both.
//! - `compiled.rs` compares the compiler's output with the code on the chain.
//!
//! Everything in a publication is untrusted, so escape its text before you display it.

mod compiled;
mod entries;
mod metadata;
mod trailer;

pub use compiled::{Comparison, Compiled};
pub use entries::{Blob, Head, Key, Kind, Publication, Sources, Value, head_key};
pub use metadata::Metadata;
pub use trailer::{HashCheck, check_hash, ipfs_hash};

/// The reason why a contract's published ABI or sources cannot be written, read or compiled. The message is
/// safe to print.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct PublicationError(String);

impl PublicationError {
    /// The number of characters that an error message keeps, because it can quote untrusted published text.
    const CHARACTERS: usize = 600;

    fn new(message: impl std::fmt::Display) -> Self {
        let start: String = message.to_string().chars().take(Self::CHARACTERS).collect();
        Self(quorate_types::text::shown(&start).into_owned())
    }
}
