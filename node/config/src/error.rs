//! The error type of this crate.

use quorate_genesis::GenesisError;
use quorate_platform::PlatformError;
use quorate_signer::SignerError;

/// A failure to load or validate the configuration of a node.
#[derive(Debug, thiserror::Error)]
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
        "this node's consensus key is not in the genesis document, which lists a different validator named \
         {name:?}. The document was probably built from the wrong validator descriptor, so check it with \
         `quorate genesis check genesis.json *.card.json`. If this node replaces that validator on a \
         running chain, start it with the --trust EPOCH:HASH that `quorate validator status` prints"
    )]
    NoSeat {
        /// The name that both validator descriptors have.
        name: String,
    },
    /// The network key differs from the one in the validator's descriptor.
    #[error(
        "this node has the consensus key of validator {seat:?}, but not the network key that the genesis \
         document lists for it. Restore the keys/network.json that was created together with the consensus \
         key"
    )]
    NetworkKey {
        /// The validator's name.
        seat: String,
    },
}
