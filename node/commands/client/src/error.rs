//! The error type of the commands.

use quorate_abi::AbiError;
use quorate_genesis::GenesisError;
use quorate_platform::{ErrorContext, PlatformError};
use quorate_rpc_client::{ClientError, RpcError, Unproven};
use quorate_types::TransactionId;
use quorate_types::codec::DecodeError;
use serde_json::{Value, json};
use std::path::PathBuf;

/// The reason why a command failed. Its text gives the cause and the next step.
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
        cause = .source.as_clause()
    )]
    Unknown {
        /// The transaction's id.
        id: TransactionId,
        /// The transaction's nonce.
        nonce: quorate_types::Nonce,
        /// The error that prevented the command from learning the outcome.
        source: Box<Self>,
    },

    /// A transaction was committed, but failed.
    #[error("the transaction was committed at height {height}, but failed: {reason}")]
    ReceiptFailed {
        /// The height of the block that contains the transaction.
        height: u64,
        /// The reason why the transaction failed.
        reason: String,
    },

    /// A library failed for a reason that callers only display.
    #[error(transparent)]
    Other(Box<dyn std::error::Error + Send + Sync>),
}

impl From<AbiError> for Error {
    fn from(error: AbiError) -> Self {
        Self::Usage(error.to_string())
    }
}

impl From<getrandom::Error> for Error {
    fn from(error: getrandom::Error) -> Self {
        Self::system("cannot get random numbers")(error.into())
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
        let rpc_json = |rpc: &RpcError| json!({ "message": rpc.message, "code": rpc.code, "reason": rpc.reason(), "data": rpc.data });
        let more = match self {
            Self::Client(ClientError::Rpc(rpc)) => rpc_json(rpc),
            // The node's own `commit_timeout` error already says that the outcome is unknown, and names the transaction.
            Self::Unknown { source, .. }
                if let Self::Client(ClientError::Rpc(rpc)) = &**source
                    && rpc.reason() == "commit_timeout" =>
            {
                rpc_json(rpc)
            }
            Self::Unknown { id, .. } => {
                json!({ "message": self.to_string(), "reason": "outcome_unknown", "id": id })
            }
            Self::Fork { evidence, .. } => {
                json!({ "message": self.to_string(), "reason": "fork", "evidence": evidence.as_ref().map(|path| path.to_string_lossy()) })
            }
            Self::Refused(refusal) => {
                json!({ "message": self.to_string(), "reason": "proves_nothing", "said": refusal })
            }
            _ => json!({ "message": self.to_string() }),
        };
        json!({ "error": more })
    }

    /// Checks whether the error is temporary, or leaves open that a transaction may still be committed.
    pub fn is_temporary(&self) -> bool {
        match self {
            Self::Client(error) => {
                error.is_transient()
                    // The node knows that this transaction will never be committed, or its nonce is unusable. A new one may
                    // succeed.
                    || error.known() == Some("never")
                    || matches!(error.reason(), Some("nonce_taken" | "wrong_nonce"))
            }
            Self::Sdk(error) => error.is_temporary(),
            error => matches!(error, Self::Unknown { .. }),
        }
    }

    /// Returns the message for use inside another sentence. Only the SDK's messages end with a full stop.
    pub(crate) fn as_clause(&self) -> String {
        self.to_string().trim_end_matches('.').to_owned()
    }

    /// Wraps the error of another library.
    pub fn other(error: impl std::error::Error + Send + Sync + 'static) -> Self {
        Self::Other(Box::new(error))
    }
}

/// Returns a function for `map_err` that reports which argument was too long or had too many items.
pub fn invalid_value(what: &'static str) -> impl FnOnce(DecodeError) -> Error {
    move |error| Error::Usage(format!("invalid value for {what}: {}", error.0))
}

/// Fails with an [`Error::Usage`].
pub(crate) fn reject<T>(why: impl Into<String>) -> Result<T, Error> {
    Err(Error::Usage(why.into()))
}
