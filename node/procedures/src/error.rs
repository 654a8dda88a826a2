//! The error type of all procedures.

use quorate_abi::AbiError;
use quorate_config::ConfigError;
use quorate_genesis::GenesisError;
use quorate_governance::GovernanceError;
use quorate_ledger::LedgerError;
use quorate_ledger::tools::ToolError;
use quorate_platform::PlatformError;
use quorate_rpc_client::{ClientError, RpcError, Unproven};
use quorate_signer::SignerError;
use quorate_supervisor::SupervisorError;
use quorate_types::TransactionId;
use quorate_types::codec::DecodeError;
use serde_json::{Value, json};
use std::path::PathBuf;

/// The reason why a procedure failed. Its text gives the cause and the next step.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A file or another operating system resource could not be used.
    #[error(transparent)]
    Platform(#[from] PlatformError),
    /// A failure that the command describes in its own message, such as an invalid argument or a precondition
    /// that does not hold on the chain.
    #[error("{0}")]
    Usage(String),
    /// No asset of the chain has the symbol.
    #[error("no asset has the symbol {0:?}. List the assets with: quorate query assets")]
    UnusedSymbol(String),
    /// A genesis document, key file or vote log could not be used.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// An account key could not be read or used.
    #[error(transparent)]
    Key(#[from] quorate_keys::KeyError),
    /// A request to a node failed or got no response.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The SDK has reported an error that did not come from the node or the connection.
    #[error(transparent)]
    Sdk(#[from] quorate_sdk::Error),
    /// An operation on a shared folder (a directory tree stored on the ledger) failed.
    #[error(transparent)]
    Folder(#[from] quorate_files::FileError),
    /// A node returned an error instead of the requested proof.
    #[error("the node returned an error instead of a proof, so nothing is verified: {0}. Try another node")]
    Refused(RpcError),
    /// A response has a valid certificate but contradicts another certified block, so the chain has forked.
    #[error(
        "the response cannot be trusted, because there is a fork: validators have signed conflicting \
         blocks. {message}"
    )]
    Fork {
        /// A description of the conflicting signatures, and the next step.
        message: String,
        /// The file with the evidence of the fork, if it could be written.
        evidence: Option<PathBuf>,
    },
    /// A transaction was sent, but its outcome could not be determined.
    #[error(
        "cannot tell whether transaction {id} with nonce {nonce} will be committed: {cause}. Repeating the command can \
         send a second transaction, such as a second payment. To see what became of this one, run: quorate tx status {id}",
        cause = .source.to_string().trim_end_matches('.')
    )]
    Unknown {
        /// The transaction's id.
        id: TransactionId,
        /// The transaction's nonce.
        nonce: quorate_types::Nonce,
        /// The error that prevented the command from learning the outcome.
        source: Box<Self>,
    },
    /// The data directory could not be opened or used.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// A ledger command, such as an export or import, did not complete.
    #[error(transparent)]
    LedgerTool(Box<ToolError>),
    /// A command found damage in the ledger or in a shared folder.
    #[error("{0}")]
    LedgerDamaged(String),
    /// A transaction was committed, but failed.
    #[error("the transaction was committed at height {height}, but failed: {reason}")]
    ReceiptFailed {
        /// The height of the block that contains the transaction.
        height: u64,
        /// The reason why the transaction failed.
        reason: String,
    },
    /// The node's configuration is invalid or could not be read.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// A signer failed.
    #[error(transparent)]
    Signer(#[from] SignerError),
    /// A library failed for a reason that callers only display.
    #[error(transparent)]
    Other(Box<dyn std::error::Error + Send + Sync>),
}

/// Converts a library's error. A failed request becomes [`Error::Client`], because retries and the JSON output depend on
/// the node's error code.
macro_rules! from_library {
    ($($library:ident),*) => {$(
        impl From<$library> for Error {
            fn from(error: $library) -> Self {
                match error {
                    $library::Client(error) => Self::Client(error),
                    error => Self::Other(Box::new(error)),
                }
            }
        }
    )*};
}

from_library!(GovernanceError, SupervisorError);

impl From<AbiError> for Error {
    fn from(error: AbiError) -> Self {
        Self::Usage(error.to_string())
    }
}

impl From<Unproven> for Error {
    fn from(error: Unproven) -> Self {
        Self::Client(error.into())
    }
}

impl Error {
    /// Returns the object that a command prints with `--json`.
    pub fn to_json(&self) -> Value {
        let said = |rpc: &RpcError| json!({ "message": rpc.message, "code": rpc.code, "reason": rpc.reason(), "data": rpc.data });
        let more = match self {
            Self::Client(ClientError::Rpc(rpc)) => said(rpc),
            // This error already says that the outcome is unknown, and names the transaction.
            Self::Unknown { source, .. }
                if let Self::Client(ClientError::Rpc(rpc)) = &**source
                    && rpc.reason() == "commit_timeout" =>
            {
                said(rpc)
            }
            Self::Unknown { id, .. } => {
                json!({ "message": self.to_string(), "reason": "outcome_unknown", "id": id })
            }
            Self::Fork { evidence, .. } => {
                json!({ "message": self.to_string(), "reason": "fork", "evidence": evidence.as_ref().map(|path| path.to_string_lossy()) })
            }
            Self::Refused(said) => {
                json!({ "message": self.to_string(), "reason": "proves_nothing", "said": said })
            }
            _ => json!({ "message": self.to_string() }),
        };
        json!({ "error": more })
    }

    /// Checks whether the error is temporary, or leaves open that a transaction may still be committed.
    pub fn may_pass(&self) -> bool {
        match self {
            Self::Client(error) => {
                error.is_transient()
                    || error.known() == Some("never")
                    || matches!(error.reason(), Some("nonce_taken" | "wrong_nonce"))
            }
            Self::Sdk(error) => error.is_temporary(),
            error => matches!(error, Self::Unknown { .. }),
        }
    }

    /// Wraps the error of another library.
    pub fn other(error: impl std::error::Error + Send + Sync + 'static) -> Self {
        Self::Other(Box::new(error))
    }
}

/// Returns a function for `map_err` that reports which argument was too long or had too many items.
pub fn bad(what: &'static str) -> impl FnOnce(DecodeError) -> Error {
    move |error| Error::Usage(format!("invalid value for {what}: {}", error.0))
}

/// Fails with an [`Error::Usage`].
pub fn reject<T>(why: impl Into<String>) -> Result<T, Error> {
    Err(Error::Usage(why.into()))
}
