//! The error type of this crate.

use quorate_genesis::GenesisError;
use quorate_ledger::LedgerError;
use quorate_platform::PlatformError;
use quorate_types::{ChainId, PublicKey};
use std::path::Path;

/// A failure of a signer, or of the connection to it.
#[derive(Debug, thiserror::Error)]
pub enum SignerError {
    /// A file or another operating system resource could not be used.
    #[error(transparent)]
    Platform(#[from] PlatformError),
    /// A key file could not be used.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// The vote log could not be read or written.
    #[error(transparent)]
    VoteLog(#[from] LedgerError),
    /// The signer's address or a request to it is invalid.
    #[error("{0}")]
    Invalid(String),
    /// The consensus key has voted on another chain.
    #[error(
        "this consensus key has voted on the chain {found}, so it cannot vote on the chain {expected}. \
         Restore the correct genesis.json. If the members are starting a new chain, create new keys and a \
         new validator descriptor in another directory with `quorate keys new`. If the first id is only a damaged \
         copy of the second, write the second into {}",
        marker.display()
    )]
    VotedElsewhere {
        /// The file that names the key's chain.
        marker: std::path::PathBuf,
        /// The chain on which the key has voted.
        found: String,
        /// The chain of the genesis document.
        expected: ChainId,
    },
    /// The remote signer does not respond, or serves another node.
    #[error("cannot use the remote signer at {address}: {why}")]
    Unavailable {
        /// The signer's address.
        address: String,
        /// The cause.
        why: String,
    },
    /// A key in a PKCS#11 token or behind an external command could not be used.
    #[error(transparent)]
    Key(#[from] quorate_keys::KeyError),
}

impl SignerError {
    pub(crate) fn key_not_found(key: PublicKey, home: &Path) -> Self {
        Self::Invalid(format!("the consensus key {key} was not found in the directory {}", home.display()))
    }

    pub(crate) fn no_key_selected() -> Self {
        Self::Invalid("cannot sign because no consensus key is selected for voting".to_owned())
    }
}
