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
    /// An argument, environment variable or combination of them makes no sense.
    #[error("{0}")]
    Usage(String),
    /// Genesis document, key file or vote record.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// An account key could not be read or used.
    #[error(transparent)]
    Key(#[from] quorate_keys::KeyError),
    /// A node's answer, or none.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// A shared folder.
    #[error(transparent)]
    Folder(#[from] quorate_files::FileError),
    /// A node that was asked for proven answers gave none.
    #[error("the node returned an error instead of a proof, so nothing is verified: {0}. Try another node")]
    Refused(RpcError),
    /// An answer is certified, and contradicts another block that is.
    #[error(
        "the response cannot be trusted, because there is a fork: validators have signed conflicting \
         blocks. {message}"
    )]
    Fork {
        /// Who signed what, and what to do.
        message: String,
        /// The file that shows it, if it could be written.
        evidence: Option<PathBuf>,
    },
    /// A transaction was sent, and nobody could say what became of it.
    #[error(
        "cannot tell whether transaction {id} with nonce {nonce} will be committed: {source}. Repeating the command can \
         pay twice, unless it has an --idempotency-key. To see what became of it, run: quorate tx status {id}"
    )]
    Unknown {
        /// Which.
        id: TransactionId,
        /// The transaction's nonce.
        nonce: quorate_types::Nonce,
        /// What happened.
        source: Box<ClientError>,
    },
    /// The data folder could not be opened or used.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// A tool for the ledger ended early.
    #[error(transparent)]
    LedgerTool(Box<ToolError>),
    /// A tool did its work and found damage.
    #[error("{0}")]
    LedgerDamaged(String),
    /// The node stopped itself.
    #[error("the node stopped: {0}")]
    Stopped(String),
    /// A transaction was committed, but failed.
    #[error("the transaction was committed at height {height}, but failed: {reason}")]
    ReceiptFailed {
        /// Where it was committed.
        height: u64,
        /// Why it failed.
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
        CliError::Client(ClientError::Rpc(rpc)) => said(rpc),
        // This one says itself that nothing is known, and names the transaction.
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
