//! The error type of this crate.

use quorate_config::ConfigError;
use quorate_governance::GovernanceError;
use quorate_ledger::{LedgerError, StreamError};
use quorate_platform::PlatformError;
use quorate_rpc::ServeError;
use quorate_signer::SignerError;
use quorate_types::Rejection;

/// A failure to start a node, the reason why it stopped, or a failed call on its handle.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum EngineError {
    /// A file or another operating system resource could not be used.
    #[error(transparent)]
    Platform(#[from] PlatformError),
    /// The node's configuration is invalid or could not be read.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The ledger or the vote log could not be opened, read or written.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// The signer failed.
    #[error(transparent)]
    Signer(SignerError),
    /// The chain contradicts the trusted checkpoint (the configured validator set hash of an epoch), or an
    /// epoch is missing from the ledger.
    #[error(transparent)]
    Governance(GovernanceError),
    /// The API server could not start.
    #[error(transparent)]
    Serve(#[from] ServeError),
    /// The peer-to-peer network could not start.
    #[error(transparent)]
    Network(#[from] quorate_p2p::Error),
    /// The vault for private data could not start.
    #[error(transparent)]
    Vault(#[from] quorate_vault::VaultError),
    /// The node's keys are incomplete.
    #[error("{0}")]
    Invalid(String),
    /// The node did not accept a submitted transaction.
    #[error(transparent)]
    Rejected(#[from] Rejection),
    /// A block stream could not be read, or the registration of its reader (consumer) could not be changed.
    #[error(transparent)]
    Stream(#[from] StreamError),
    /// The node stopped because one of its tasks failed.
    #[error("the node stopped: {0}")]
    Stopped(String),
    /// An embedded node stopped in order to reopen its ledger, for example after state transfer. Start it again.
    #[error("the node must be restarted by the program that embeds it: {0}")]
    RestartRequired(String),
    /// The node is no longer running. [`Node::stop`](crate::Node::stop) returns the reason.
    #[error("the node is not running")]
    NotRunning,
}

/// Unwraps storage errors, because the engine handles a full or damaged disk in the same way for all files.
impl From<SignerError> for EngineError {
    fn from(error: SignerError) -> Self {
        match error {
            SignerError::VoteLog(error) => Self::Ledger(error),
            error => Self::Signer(error),
        }
    }
}

/// Unwraps storage errors, as the conversion from [`SignerError`] does.
impl From<GovernanceError> for EngineError {
    fn from(error: GovernanceError) -> Self {
        match error {
            GovernanceError::Ledger(error) => Self::Ledger(error),
            error => Self::Governance(error),
        }
    }
}
