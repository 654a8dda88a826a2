//! The error type of this crate.

use quorate_genesis::GenesisError;
use quorate_platform::PlatformError;
use quorate_signer::SignerError;

/// A failure to load or validate the configuration of a node.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ConfigError {
    /// A file or another operating system resource could not be used.
    #[error(transparent)]
    Platform(#[from] PlatformError),
    /// The genesis document or a key file could not be used.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// The remote signer's address is invalid.
    #[error(transparent)]
    Signer(#[from] SignerError),
    /// A setting, or a combination of settings, is invalid.
    #[error("{0}")]
    Invalid(String),
    /// The genesis document lists another validator under this node's name.
    #[error(
        "this node's consensus key has no seat in the genesis document, and another member is called {name:?} there: it was \
         made of another card. Compare them (quorate genesis check genesis.json CARD...). If this node is to take that \
         member's place, start it with --trust EPOCH:HASH, which `quorate validator status` prints"
    )]
    NoSeat {
        /// The name that both validator descriptors have.
        name: String,
    },
    /// The network key differs from the one in the validator's descriptor.
    #[error(
        "the consensus key has seat {seat:?} of the genesis document, but the network key is another than on \
         its card; a node needs the keys that were made together"
    )]
    NetworkKey {
        /// The validator's name.
        seat: String,
    },
}
