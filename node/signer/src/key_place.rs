//! The choice of where a new identity or consensus key is kept.

use quorate_genesis::{KeyReference, StoredKey};
use std::path::PathBuf;

/// The place of a new identity or consensus key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum KeyPlace {
    /// The key file holds the secret key.
    #[default]
    File,
    /// A PKCS#11 token generates a key pair that cannot be exported.
    Token {
        /// The absolute path of the token's PKCS#11 library.
        module: String,
        /// The label of the token.
        token: String,
        /// The absolute path of a file with the token's PIN, which is recorded in the key file.
        pin_file: Option<PathBuf>,
    },
    /// The key already exists, and this file from `quorate keys pkcs11` or `quorate keys external` names it.
    Existing(PathBuf),
}

impl KeyPlace {
    /// Returns the place for the key that replaces `key`. There is none for an external command, which cannot generate keys.
    #[must_use]
    pub fn like(key: &StoredKey) -> Option<Self> {
        match key.reference() {
            None => Some(Self::File),
            Some(KeyReference::Pkcs11(location)) => Some(Self::Token {
                module: location.module.clone(),
                token: location.token.clone(),
                pin_file: location.pin_file.as_ref().map(PathBuf::from),
            }),
            Some(_) => None,
        }
    }
}
