//! Errors from the state's Merkle tree, its store and its proofs.

use super::hashes::KeyHash;
use super::prefix::Prefix;

/// An error from the state's Merkle tree or from one of its proofs.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A stored leaf does not match its digest. The store is damaged, or holds a different version of the
    /// state than the tree.
    #[error("the stored leaf {prefix} of the state's Merkle tree does not match its hash")]
    Corrupt {
        /// The position of the leaf. Keys outside this prefix are unaffected.
        prefix: Prefix,
    },
    /// The store could not be read.
    #[error("cannot read a stored leaf of the state's Merkle tree: {0}")]
    Source(#[source] Box<dyn std::error::Error + Send + Sync>),
    /// The keys that were passed to a full build are not in strictly ascending order.
    #[error("cannot build the state's Merkle tree: the key {key:?} is out of order")]
    Unsorted {
        /// The first key that is out of order.
        key: KeyHash,
    },
    /// The leaf in the proof contains keys that do not belong at the position of the requested key.
    #[error("the Merkle proof is for another key")]
    ForeignLeaf,
    /// The proof leads to a different root.
    #[error("the Merkle proof does not lead to the state root")]
    WrongRoot,
}

impl Error {
    /// Wraps an error from the store in [`Error::Source`].
    pub fn source(error: impl std::error::Error + Send + Sync + 'static) -> Self {
        Self::Source(Box::new(error))
    }
}
