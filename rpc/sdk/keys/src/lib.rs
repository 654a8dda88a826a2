//! Account key files, as the command line and the SDKs read them.
//!
//! This crate is internal to Quorate and has no stable API, except where the manual shows it as `quorate_sdk::keys`.
//!
//! An [`AccountKeyFile`] names an Ed25519, secp256k1 or P-256 key and one [`KeySource`]. The secret key is in the file,
//! either in plain text or encrypted with a passphrase, or it is in an HSM or behind an external command. With the
//! feature `native`, `OpenKey` loads any such file and signs with it.
//! `docs/building/signing-keys.md` describes the formats.

mod algorithms;
#[cfg(feature = "native")]
mod command;
mod encryption;
mod file;
mod import;
#[cfg(feature = "native")]
mod open_key;
#[cfg(feature = "native")]
mod pkcs11;
#[cfg(feature = "native")]
mod pkcs11_session;
mod secret;
#[cfg(feature = "native")]
mod secrets;
mod token_choice;

pub use encryption::{ENCRYPTION_RANDOM_BYTES, EncryptedKey};
pub use file::{AccountKeyFile, KeySource, Pkcs11Key};
pub use import::{decode_binary, decode_signature, import_secret, key_name};
#[cfg(feature = "native")]
pub use open_key::OpenKey;
pub use secret::AccountSecret;
#[cfg(feature = "native")]
pub use secrets::SecretSource;
pub use token_choice::choose_token;

/// The message of a test signature. It starts with no signing tag, so the signature authorises nothing.
pub const TEST_MESSAGE: &[u8] = b"This signature only tests a key of Quorate.";

/// The reason why a key cannot be read or used. The message never contains a secret.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct KeyError(pub String);
