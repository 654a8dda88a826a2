//! The error type of this crate.

use quorate_config::ConfigError;
use quorate_genesis::GenesisError;
use quorate_governance::GovernanceError;
use quorate_ledger::LedgerError;
use quorate_platform::PlatformError;
use quorate_rpc_client::ClientError;
use quorate_signer::SignerError;

/// A failure of the supervisor or of a recovery.
#[derive(Debug, thiserror::Error)]
pub enum SupervisorError {
    /// A file or another operating system resource could not be used.
    #[error(transparent)]
    Platform(#[from] PlatformError),
    /// The genesis document or a key file could not be used.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// The node's configuration is invalid or could not be read.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// A request to a node failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The ledger could not be opened, read or written.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// A vote log could not be used.
    #[error(transparent)]
    Signer(#[from] SignerError),
    /// The chain contradicts the trusted checkpoint, or a key rotation is impossible.
    #[error(transparent)]
    Governance(GovernanceError),
    /// The ledger is damaged.
    #[error("{0}")]
    LedgerDamaged(String),
    /// An option or the supervisor's directory is invalid.
    #[error("{0}")]
    Invalid(String),
    /// The supervised node stopped and cannot be restarted.
    #[error("the node stopped: {0}")]
    Stopped(String),
}

/// Unwraps the causes that callers match on, so that each has one representation.
impl From<GovernanceError> for SupervisorError {
    fn from(error: GovernanceError) -> Self {
        match error {
            GovernanceError::Client(error) => Self::Client(error),
            GovernanceError::Ledger(error) => Self::Ledger(error),
            error => Self::Governance(error),
        }
    }
}
