//! The error type of this crate. Rules such as R50 are in `docs/internals/protocol.md`.

use quorate_config::ConfigError;
use quorate_genesis::GenesisError;
use quorate_ledger::LedgerError;
use quorate_ledger::tools::ToolError;
use quorate_platform::PlatformError;
use quorate_rpc_client::ClientError;
use quorate_signer::SignerError;
use quorate_types::proof::TrustedCheckpoint;

/// A failure to check a validator set change, a trusted checkpoint or a disaster recovery.
#[derive(Debug, thiserror::Error)]
pub enum GovernanceError {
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
    /// Executing or exporting blocks failed.
    #[error(transparent)]
    LedgerTool(Box<ToolError>),
    /// The ledger is damaged.
    #[error("{0}")]
    LedgerDamaged(String),
    /// The requested change or its inputs are invalid.
    #[error("{0}")]
    Invalid(String),
    /// The chain contradicts the trusted checkpoint, which is an epoch and its validator set hash from
    /// outside the chain (R50).
    #[error(
        "the chain does not match the trusted checkpoint: --trust is {trusted}, but the chain that this \
         node fetched has {found}. Ask other members for the checkpoint that `quorate validator status` \
         shows them. If they confirm your --trust value, this chain was forged with stolen old keys. In \
         that case, replace the ledger (docs/operating/ledger-tools.md) and connect to a member's node with \
         --peer"
    )]
    Untrusted {
        /// The trusted checkpoint: the epoch and validator set hash that the operator has configured.
        trusted: TrustedCheckpoint,
        /// The validator set hash that the ledger has for the same epoch.
        found: TrustedCheckpoint,
    },
}
