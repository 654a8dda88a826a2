//! Loads an account key file of any kind, and signs with its key.

use crate::KeyError;
use crate::command::{self, COMMAND_TIMEOUT};
use crate::file::{AccountKeyFile, KeySource, Pkcs11Key};
use crate::pkcs11::Token;
use crate::secret::AccountSecret;
use crate::secrets::SecretSource;
use quorate_input::FileKind;
use quorate_rpc_types::key_signature::{kind_label, plain_signature, signing_input, witness_of};
use quorate_types::crypto::{KeyKind, SecretKey};
use quorate_types::transaction::KeyWitness;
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
    Memory(AccountSecret),
    Token(Token),
    Command(Vec<String>),
}

impl AccountKeyFile {
    /// Reads a key file. Only its owner may have access to it, because it holds a secret or names code to run.
    ///
    /// # Errors
    /// Fails if the file cannot be read, is open to others, or is not an account key file.
    pub fn load(path: &Path) -> Result<Self, KeyError> {
        Self::read(path, Self::from_json)
    }

    fn read(path: &Path, parse: fn(&str) -> Result<Self, KeyError>) -> Result<Self, KeyError> {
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
        parse(&text).map_err(|error| KeyError(format!("{shown}: {error}")))
    }
}

impl Pkcs11Key {
    /// Logs in to the token and returns the name of its Ed25519, secp256k1 or P-256 key.
    ///
    /// # Errors
    /// Fails if the library, the token or the key cannot be found, or if the PIN is wrong.
    pub fn public_key(&self, pin: &SecretSource) -> Result<PublicKey, KeyError> {
        self.open(None, pin)?.public_key()
    }

    fn open(&self, kind: Option<KeyKind>, pin: &SecretSource) -> Result<Token, KeyError> {
        Token::open(self, kind, || pin.get(&format!("PIN of the token {:?}", self.token), "QUORATE_PIN"))
    }
}

impl From<SecretKey> for OpenKey {
    fn from(key: SecretKey) -> Self {
        AccountSecret::from(key).into()
    }
}

impl From<AccountSecret> for OpenKey {
    fn from(key: AccountSecret) -> Self {
        Self { public: key.public(), backend: Backend::Memory(key) }
    }
}

impl OpenKey {
    /// Reads a key file, and decrypts its key or logs in to its token if necessary. This blocks while it prompts.
    ///
    /// # Errors
    /// Fails as [`AccountKeyFile::load`] does, and if the passphrase or PIN is missing or wrong.
    pub fn load(path: &Path, passphrase: &SecretSource, pin: &SecretSource) -> Result<Self, KeyError> {
        Self::open(AccountKeyFile::load(path)?, path, passphrase, pin)
    }

    /// Opens an organisation's identity key, as [`Self::load`] does. It also accepts a validator's identity key file.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::load`].
    pub fn load_identity(
        path: &Path,
        passphrase: &SecretSource,
        pin: &SecretSource,
    ) -> Result<Self, KeyError> {
        Self::open(AccountKeyFile::read(path, AccountKeyFile::identity_from_json)?, path, passphrase, pin)
    }

    fn open(
        file: AccountKeyFile,
        path: &Path,
        passphrase: &SecretSource,
        pin: &SecretSource,
    ) -> Result<Self, KeyError> {
        let AccountKeyFile { public, source } = file;
        let backend = match source {
            KeySource::Plain(key) => Ok(Backend::Memory(key)),
            KeySource::Encrypted(key) => passphrase
                .get(&format!("Passphrase of {}", path.display()), "QUORATE_PASSPHRASE")
                .and_then(|passphrase| key.decrypt(&passphrase, public))
                .map(Backend::Memory),
            KeySource::Pkcs11(location) => location.open(Some(KeyKind::of(public)), pin).map(Backend::Token),
            KeySource::Command(command) => Ok(Backend::Command(command)),
        };
        Ok(Self {
            public,
            backend: backend.map_err(|error| KeyError(format!("{}: {error}", path.display())))?,
        })
    }

    /// Returns the key's name (its 32-byte identifier on the chain), which is the public key for Ed25519.
    #[must_use]
    pub const fn public(&self) -> PublicKey {
        self.public
    }

    /// Returns the secret key of any kind, unless it is in a token or behind a command.
    #[must_use]
    pub const fn account_secret(&self) -> Option<&AccountSecret> {
        match &self.backend {
            Backend::Memory(key) => Some(key),
            Backend::Token(_) | Backend::Command(_) => None,
        }
    }

    /// Returns the secret key if it is an Ed25519 key in memory.
    #[must_use]
    pub fn secret(&self) -> Option<&SecretKey> {
        if let Some(AccountSecret::Ed25519(key)) = self.account_secret() { Some(key) } else { None }
    }

    /// Signs as [`Self::witness`] does, and returns only the signature. For an ECDSA key, it consists of `r` and `s`.
    ///
    /// # Errors
    /// Fails as [`Self::witness`] does.
    pub fn sign(&self, message: &[u8]) -> Result<Signature, KeyError> {
        self.witness(message).map(|witness| plain_signature(&witness))
    }

    /// Signs the bytes that a transaction's signatures cover. This blocks while a PKCS#11 token or a command
    /// works.
    ///
    /// # Errors
    /// Fails if the token or the command fails, or if it signs with another key than the file names.
    pub fn witness(&self, message: &[u8]) -> Result<KeyWitness, KeyError> {
        let kind = KeyKind::of(self.public);
        let signature = match &self.backend {
            Backend::Memory(key) => return Ok(key.witness(message)),
            Backend::Token(token) => token.sign(&signing_input(kind, message))?,
            Backend::Command(command) => {
                command::sign(command, &signing_input(kind, message), COMMAND_TIMEOUT)?
            }
        };
        witness_of(self.public, &signature, message).map_err(|_| {
            KeyError(match kind {
                KeyKind::Ed25519 => format!(
                    "the signer did not return an Ed25519 signature of the message by the key {}",
                    self.public
                ),
                _ => format!(
                    "the signer did not return a {} signature by the key {}. Check that it uses this key, and that it \
                     signs the 32-byte digest without hashing it again",
                    kind_label(kind),
                    self.public
                ),
            })
        })
    }
}
