//! The error type of the operator's commands. It adds the errors of the node's libraries to those of the client's commands.

use quorate_bench::BenchError;
use quorate_client_commands::Error as ClientCommandError;
use quorate_config::ConfigError;
use quorate_devnet::DevnetError;
use quorate_genesis::GenesisError;
use quorate_governance::GovernanceError;
use quorate_keys::KeyError;
use quorate_ledger::LedgerError;
use quorate_ledger::tools::ToolError;
use quorate_platform::PlatformError;
use quorate_rpc_client::ClientError;
use quorate_signer::SignerError;
use quorate_supervisor::SupervisorError;

/// The reason why an operator's command failed. Its text gives the cause and the next step.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A failure that the command describes in its own message, such as an invalid argument.
    #[error("{0}")]
    Usage(String),
    /// A request to a node failed or got no response.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// A file or another operating system resource could not be used.
    #[error(transparent)]
    Platform(#[from] PlatformError),
    /// A genesis document, key file or vote log could not be used.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// An account key could not be read or used.
    #[error(transparent)]
    Key(#[from] KeyError),
    /// The node's configuration is invalid or could not be read.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// A signer failed.
    #[error(transparent)]
    Signer(#[from] SignerError),
    /// The data directory could not be opened or used.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// A ledger command, such as an export or import, did not complete.
    #[error(transparent)]
    LedgerTool(Box<ToolError>),
    /// Any other failure, which the operator's commands only pass on.
    #[error(transparent)]
    Other(ClientCommandError),
}

/// Converts a library's error. A failed request becomes [`Error::Client`], because retries and the JSON output depend on
/// the node's error code.
macro_rules! from_library {
    ($($library:ident),*) => {$(
        impl From<$library> for Error {
            fn from(error: $library) -> Self {
                match error {
                    $library::Client(error) => Self::Client(error),
                    error => Self::other(error),
                }
            }
        }
    )*};
}

from_library!(BenchError, DevnetError, GovernanceError, SupervisorError);

/// Adds advice if a running node holds the ledger.
impl From<ToolError> for Error {
    fn from(error: ToolError) -> Self {
        match error {
            ToolError::Ledger(LedgerError::Locked(path)) => Self::Usage(format!(
                "{} is in use by another process: stop the node first, and start it again afterwards",
                path.display()
            )),
            ToolError::Ledger(error) => error.into(),
            other => Self::LedgerTool(Box::new(other)),
        }
    }
}

impl From<ClientCommandError> for Error {
    fn from(error: ClientCommandError) -> Self {
        match error {
            ClientCommandError::Usage(message) => Self::Usage(message),
            ClientCommandError::Client(error) => Self::Client(error),
            error => Self::Other(error),
        }
    }
}

/// Converts the error to the type that the program prints.
impl From<Error> for ClientCommandError {
    fn from(error: Error) -> Self {
        match error {
            Error::Client(error) => Self::Client(error),
            Error::Other(error) => error,
            error => Self::other(error),
        }
    }
}

impl Error {
    /// Wraps the error of another library.
    pub(crate) fn other(error: impl std::error::Error + Send + Sync + 'static) -> Self {
        Self::Other(ClientCommandError::other(error))
    }
}

/// Fails with an [`Error::Usage`].
pub(crate) fn reject<T>(why: impl Into<String>) -> Result<T, Error> {
    Err(Error::Usage(why.into()))
}
