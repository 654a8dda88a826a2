//! Loads an account key file of any kind, and signs with its key.

use crate::command::{self, COMMAND_TIMEOUT};
use crate::file::{AccountKeyFile, KeySource, Pkcs11Key};
use crate::pkcs11::Token;
use crate::secret::AccountSecret;
use crate::secrets::SecretSource;
use crate::{KeyError, TEST_MESSAGE};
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
    Token(Box<Token>),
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
    /// Logs in to the token and returns the name of its Ed25519, secp256k1 or P-256 key. The public key is found by the
    /// private key's `CKA_ID` or label, and is checked with a test signature.
    ///
    /// # Errors
    /// Fails if the library, the token or the key cannot be found, if the PIN is wrong, or if the key cannot sign. A key
    /// that needs a login for each signature (`CKA_ALWAYS_AUTHENTICATE`) is refused.
    pub fn public_key(&self, pin: &SecretSource) -> Result<PublicKey, KeyError> {
        Token::open(self, None, pin)?.public_key()
    }

    /// Generates an Ed25519 key pair at this location. The private key is sensitive and cannot be exported.
    ///
    /// # Errors
    /// Fails if the token cannot be used, already has such a key, or does not support Ed25519.
    pub fn generate(&self, pin: &SecretSource) -> Result<OpenKey, KeyError> {
        let token = Token::generate(self, pin)?;
        Ok(OpenKey { public: token.public_key()?, backend: Backend::Token(Box::new(token)) })
    }

    /// Irreversibly destroys the key pair at this location, after checking that it is the key `public`. A pair that is
    /// already gone is no error.
    ///
    /// # Errors
    /// Fails if the token cannot be used, has another key at this location, or refuses to destroy it.
    pub fn destroy(&self, public: PublicKey, pin: &SecretSource) -> Result<(), KeyError> {
        Token::destroy(self, public, pin)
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

    /// Opens the key of a file that has already been parsed, as [`Self::load`] does.
    ///
    /// # Errors
    /// Fails if the passphrase or PIN is missing or wrong, or if the token does not have the key.
    pub fn from_file(
        file: AccountKeyFile,
        passphrase: &SecretSource,
        pin: &SecretSource,
    ) -> Result<Self, KeyError> {
        Self::unlock(file, "Passphrase", passphrase, pin)
    }

    fn open(
        file: AccountKeyFile,
        path: &Path,
        passphrase: &SecretSource,
        pin: &SecretSource,
    ) -> Result<Self, KeyError> {
        let path = path.display();
        Self::unlock(file, &format!("Passphrase of {path}"), passphrase, pin)
            .map_err(|error| KeyError(format!("{path}: {error}")))
    }

    fn unlock(
        file: AccountKeyFile,
        question: &str,
        passphrase: &SecretSource,
        pin: &SecretSource,
    ) -> Result<Self, KeyError> {
        let AccountKeyFile { public, source } = file;
        let backend = match source {
            KeySource::Plain(key) => Backend::Memory(key),
            KeySource::Encrypted(key) => {
                Backend::Memory(key.decrypt(&passphrase.get(question, "QUORATE_PASSPHRASE")?, public)?)
            }
            KeySource::Pkcs11(location) => {
                Backend::Token(Box::new(Token::open(&location, Some(KeyKind::of(public)), pin)?))
            }
            KeySource::Command(command) => Backend::Command(command),
        };
        Ok(Self { public, backend })
    }

    /// Makes and verifies a signature that authorises nothing.
    ///
    /// # Errors
    /// Fails as [`Self::witness`] does.
    pub fn test(&self) -> Result<(), KeyError> {
        self.witness(TEST_MESSAGE).map(drop)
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
    /// works. If a token's session has expired, it logs in again. After a token has been away, a later call succeeds.
    ///
    /// # Errors
    /// Fails if the token or the command fails, or if it signs with another key than the file names.
    pub fn witness(&self, message: &[u8]) -> Result<KeyWitness, KeyError> {
        let input = || signing_input(KeyKind::of(self.public), message);
        match &self.backend {
            Backend::Memory(key) => Ok(key.witness(message)),
            Backend::Token(token) => token.sign(&input(), |signature| self.verify(signature, message)),
            Backend::Command(command) => {
                self.verify(&command::sign(command, &input(), COMMAND_TIMEOUT)?, message)
            }
        }
    }

    fn verify(&self, signature: &[u8], message: &[u8]) -> Result<KeyWitness, KeyError> {
        witness_of(self.public, signature, message).map_err(|_| {
            KeyError(match KeyKind::of(self.public) {
                KeyKind::Ed25519 => format!(
                    "the signer did not return an Ed25519 signature of the message by the key {}",
                    self.public
                ),
                kind => format!(
                    "the signer did not return a {} signature by the key {}. Check that it uses this key, and that it \
                     signs the 32-byte digest without hashing it again",
                    kind_label(kind),
                    self.public
                ),
            })
        })
    }
}
