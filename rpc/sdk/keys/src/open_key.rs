//! Loads an account key file of any kind, and signs with its key.

use crate::KeyError;
use crate::command::{self, COMMAND_TIMEOUT};
use crate::file::{AccountKeyFile, KeySource, Pkcs11Key};
use crate::pkcs11::Token;
use crate::secrets::SecretSource;
use quorate_input::FileKind;
use quorate_types::crypto::{SecretKey, SignedMessage, verify_zip215};
use quorate_types::{PublicKey, Signature};
use std::fs::File;
use std::path::Path;
use zeroize::Zeroizing;

/// An account key that is ready to sign.
#[derive(Debug)]
pub struct OpenKey {
    public: PublicKey,
    backend: Backend,
}

#[derive(Debug)]
enum Backend {
    Memory(Box<SecretKey>),
    Token(Token),
    Command(Vec<String>),
}

impl AccountKeyFile {
    /// Reads a key file. Only its owner may have access to it, because it holds a secret or names code to run.
    ///
    /// # Errors
    /// Fails if the file cannot be read, is open to others, or is not an account key file.
    pub fn load(path: &Path) -> Result<Self, KeyError> {
        let shown = path.display();
        let unreadable = |error| KeyError(format!("cannot read {shown}: {error}"));
        let file = File::open(path).map_err(unreadable)?;
        #[cfg(unix)]
        {
            let mode = std::os::unix::fs::MetadataExt::mode(&file.metadata().map_err(unreadable)?) & 0o777;
            if mode & 0o077 != 0 {
                return Err(KeyError(format!(
                    "the key file {shown} can be read by others (mode {mode:03o}). If someone else may have read it, \
                     replace the key. Otherwise run: chmod 600 {shown}"
                )));
            }
        }
        let text = Zeroizing::new(FileKind::KEY.read_text(&file).map_err(unreadable)?);
        Self::from_json(&text).map_err(|error| KeyError(format!("{shown}: {error}")))
    }
}

impl Pkcs11Key {
    /// Logs in to the token and reads the public key.
    ///
    /// # Errors
    /// Fails if the library, the token or the key cannot be found, or if the PIN is wrong.
    pub fn public_key(&self, pin: &SecretSource) -> Result<PublicKey, KeyError> {
        self.open(pin)?.public_key()
    }

    fn open(&self, pin: &SecretSource) -> Result<Token, KeyError> {
        Token::open(self, || pin.get(&format!("PIN of the token {:?}", self.token), "QUORATE_PIN"))
    }
}

impl From<SecretKey> for OpenKey {
    fn from(key: SecretKey) -> Self {
        Self { public: key.public(), backend: Backend::Memory(Box::new(key)) }
    }
}

impl OpenKey {
    /// Reads a key file, and decrypts its key or logs in to its token if necessary. This blocks while it prompts.
    ///
    /// # Errors
    /// Fails as [`AccountKeyFile::load`] does, and if the passphrase or PIN is missing or wrong.
    pub fn load(path: &Path, passphrase: &SecretSource, pin: &SecretSource) -> Result<Self, KeyError> {
        let AccountKeyFile { public, source } = AccountKeyFile::load(path)?;
        let backend = match source {
            KeySource::Plain(key) => Ok(Backend::Memory(key)),
            KeySource::Encrypted(key) => passphrase
                .get(&format!("Passphrase of {}", path.display()), "QUORATE_PASSPHRASE")
                .and_then(|passphrase| key.decrypt(&passphrase, public))
                .map(|key| Backend::Memory(Box::new(key))),
            KeySource::Pkcs11(location) => location.open(pin).map(Backend::Token),
            KeySource::Command(command) => Ok(Backend::Command(command)),
        };
        Ok(Self {
            public,
            backend: backend.map_err(|error| KeyError(format!("{}: {error}", path.display())))?,
        })
    }

    /// Returns the public key.
    #[must_use]
    pub const fn public(&self) -> PublicKey {
        self.public
    }

    /// Returns the secret key, unless it is in a token or behind a command.
    #[must_use]
    pub fn secret(&self) -> Option<&SecretKey> {
        match &self.backend {
            Backend::Memory(key) => Some(key),
            Backend::Token(_) | Backend::Command(_) => None,
        }
    }

    /// Signs a message with Ed25519. This blocks while a token or a command works.
    ///
    /// # Errors
    /// Fails if the token or the command fails, or if it signs with another key than the file names.
    pub fn sign(&self, message: &[u8]) -> Result<Signature, KeyError> {
        let signature = match &self.backend {
            Backend::Memory(key) => return Ok(key.sign_bytes(message)),
            Backend::Token(token) => token.sign(message)?,
            Backend::Command(command) => command::sign(command, message, COMMAND_TIMEOUT)?,
        };
        if !verify_zip215(SignedMessage { key: self.public, message, signature }) {
            return Err(KeyError(format!(
                "the signer did not return an Ed25519 signature of the message by the key {}",
                self.public
            )));
        }
        Ok(signature)
    }
}
