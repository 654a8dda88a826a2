//! The error type of this crate.

use quorate_genesis::GenesisError;
use quorate_platform::PlatformError;
use quorate_rpc_client::ClientError;
use std::net::SocketAddr;

/// A failure to create, start or control a devnet.
#[derive(Debug, thiserror::Error)]
pub enum DevnetError {
    /// A file or another operating system resource could not be used.
    #[error(transparent)]
    Platform(#[from] PlatformError),
    /// The genesis document or a key file could not be used.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// A request to a node failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// An option is invalid.
    #[error("{0}")]
    Invalid(String),
    /// The devnet or one of its validators is not in the required state.
    #[error("{0}")]
    State(String),
    /// A port is in use.
    #[error(
        "{address} is in use by another program or another devnet. Stop that program, or choose other ports \
         with --base-port. An existing devnet cannot change its ports, so other ports also need a new --dir"
    )]
    PortBusy {
        /// The address that could not be bound.
        address: SocketAddr,
    },
}
