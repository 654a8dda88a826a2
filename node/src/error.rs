//! The errors of the `quorate` program. Their text is printed after `error:`, or as JSON with `--json`.

use quorate_bench::BenchError;
use quorate_config::ConfigError;
use quorate_devnet::DevnetError;
use quorate_engine::EngineError;
use quorate_genesis::GenesisError;
use quorate_governance::GovernanceError;
use quorate_ledger::LedgerError;
use quorate_ledger::tools::ToolError;
use quorate_platform::PlatformError;
use quorate_platform::output::Output;
use quorate_rpc_client::{ClientError, RpcError};
use quorate_signer::SignerError;
use quorate_supervisor::SupervisorError;
use quorate_types::TransactionId;
use serde_json::{Value, json};
use std::path::PathBuf;

/// The reason why a command failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CliError {
    /// A file or another operating system resource could not be used.
    #[error(transparent)]
    Platform(#[from] PlatformError),
    /// A failure that the command describes in its own message, such as an invalid argument or a precondition
    /// that does not hold on the chain.
    #[error("{0}")]
    Usage(String),
    /// A genesis document, key file or vote log could not be used.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// An account key could not be read or used.
    #[error(transparent)]
    Key(#[from] quorate_keys::KeyError),
    /// A request to a node failed or got no response.
    #[error(transparent)]
    Client(#[from] ClientError),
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
        "cannot tell whether transaction {id} with nonce {nonce} will be committed: {source}. Repeating the command can \
         send a second transaction, such as a second payment. To see what became of this one, run: quorate tx status {id}"
    )]
    Unknown {
        /// The transaction's id.
        id: TransactionId,
        /// The transaction's nonce.
        nonce: quorate_types::Nonce,
        /// The error that prevented the command from learning the outcome.
        source: Box<ClientError>,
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
    /// The probe of a state store failed, or a proof could not be serialised. Errors of a running node are
    /// `Engine` errors.
    #[error("the node stopped: {0}")]
    Stopped(String),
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
    /// The log could not be set up.
    #[error(transparent)]
    Log(#[from] quorate_logging::LogError),
    /// A signer failed.
    #[error(transparent)]
    Signer(#[from] SignerError),
    /// The node could not start, or stopped.
    #[error(transparent)]
    Engine(#[from] EngineError),
    /// A library failed for a reason that the command line only prints.
    #[error(transparent)]
    Other(Box<dyn std::error::Error + Send + Sync>),
    /// A command with `--json` has failed after warnings, which the JSON error includes.
    #[error("{source}")]
    Warned { source: Box<Self>, warnings: Vec<String> },
}

/// Converts a library's error. A failed request becomes [`CliError::Client`], because retries and the JSON output depend on
/// the node's error code.
macro_rules! from_library {
    ($($library:ident),*) => {$(
        impl From<$library> for CliError {
            fn from(error: $library) -> Self {
                match error {
                    $library::Client(error) => Self::Client(error),
                    error => Self::Other(Box::new(error)),
                }
            }
        }
    )*};
}

from_library!(BenchError, DevnetError, GovernanceError, SupervisorError);

impl CliError {
    /// Converts the error of a request whose response had to be proven.
    pub(crate) fn unproven(error: ClientError) -> Self {
        match error {
            ClientError::Rpc(said) => Self::Refused(said),
            error => error.into(),
        }
    }

    /// Prints the error on standard error.
    pub(crate) fn print(&self, output: Output) {
        output.error(&self.to_string(), &error_json(self));
    }
}

fn error_json(error: &CliError) -> Value {
    let said = |rpc: &RpcError| json!({ "message": rpc.message, "code": rpc.code, "reason": rpc.reason(), "data": rpc.data });
    let more = match error {
        CliError::Warned { source, warnings } => {
            let mut json = error_json(source);
            json["warnings"] = json!(warnings);
            return json;
        }
        CliError::Client(ClientError::Rpc(rpc)) => said(rpc),
        // This error already says that the outcome is unknown, and names the transaction.
        CliError::Unknown { source, .. }
            if let ClientError::Rpc(rpc) = &**source
                && rpc.reason() == "commit_timeout" =>
        {
            said(rpc)
        }
        CliError::Unknown { id, .. } => {
            json!({ "message": error.to_string(), "reason": "outcome_unknown", "id": id })
        }
        CliError::Fork { evidence, .. } => {
            json!({ "message": error.to_string(), "reason": "fork", "evidence": evidence.as_ref().map(|path| path.to_string_lossy()) })
        }
        CliError::Refused(said) => {
            json!({ "message": error.to_string(), "reason": "proves_nothing", "said": said })
        }
        _ => json!({ "message": error.to_string() }),
    };
    json!({ "error": more })
}
