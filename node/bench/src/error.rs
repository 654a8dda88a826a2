//! The error type of this crate.

use quorate_devnet::DevnetError;
use quorate_genesis::GenesisError;
use quorate_platform::PlatformError;
use quorate_rpc_client::ClientError;

/// A failure of the load generator.
#[derive(Debug, thiserror::Error)]
pub enum BenchError {
    /// A file or another operating system resource could not be used.
    #[error(transparent)]
    Platform(#[from] PlatformError),
    /// The genesis document or a key file could not be used.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// A request to a node failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The devnet's description could not be read.
    #[error(transparent)]
    Devnet(#[from] DevnetError),
    /// The options are invalid, or the network cannot take the load.
    #[error("{0}")]
    Invalid(String),
}
