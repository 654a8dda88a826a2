//! The error type of this crate.

use quorate_genesis::GenesisError;
use quorate_ledger::LedgerError;
use quorate_platform::PlatformError;
use quorate_types::ChainId;

/// A failure of a signer, or of the connection to it.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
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
        "this consensus key has voted on the chain {found}; on {expected} it can't. Put the right genesis.json back; \
         or, if the members begin a new chain, make new keys and a new card (quorate keys new, in another folder)"
    )]
    VotedElsewhere {
        /// The chain on which the key has voted.
        found: String,
        /// The chain of the genesis document.
        expected: ChainId,
    },
    /// The remote signer does not respond, or serves another node.
    #[error("the signer at {address} is not to be had: {why}")]
    Unavailable {
        /// The signer's address.
        address: String,
        /// The cause.
        why: String,
    },
}
