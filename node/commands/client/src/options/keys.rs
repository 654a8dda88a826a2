//! The options that unlock account keys.

use crate::error::Error;
use clap::Args;
use quorate_keys::{AccountSecret, OpenKey, SecretSource};
use quorate_platform::ErrorContext;
use quorate_types::AccountId;
use quorate_types::crypto::SecretKey;
use std::path::{Path, PathBuf};

pub(crate) const NEEDS_ED25519: &str =
    "this command needs an Ed25519 key. Create one with `quorate keys account`";

/// The sources of the secrets that unlock keys.
#[derive(Debug, Default, Args)]
pub struct UnlockArgs {
    /// A file whose first line is the passphrase of an encrypted key [default: the file named by
    /// QUORATE_PASSPHRASE_FILE, the value of QUORATE_PASSPHRASE, or a prompt].
    #[arg(long, value_name = "FILE")]
    passphrase_file: Option<PathBuf>,
    /// A file whose first line is the PIN of a PKCS#11 token [default: the file named by QUORATE_PIN_FILE, the
    /// value of QUORATE_PIN, or a prompt].
    #[arg(long, value_name = "FILE")]
    pin_file: Option<PathBuf>,
}

impl UnlockArgs {
    /// Opens the key in a key file.
    pub fn open(&self, path: &Path) -> Result<OpenKey, Error> {
        Ok(OpenKey::load(path, &self.passphrase(), &self.pin())?)
    }

    pub(crate) fn passphrase(&self) -> SecretSource {
        secret_source(self.passphrase_file.as_ref())
    }

    /// Returns the source of a PKCS#11 token's PIN.
    pub fn pin(&self) -> SecretSource {
        secret_source(self.pin_file.as_ref())
    }

    /// Opens a key for a command that signs only with an Ed25519 key in memory.
    pub(crate) fn secret(&self, path: &Path) -> Result<SecretKey, Error> {
        match secret_of(&self.open(path)?, path)? {
            AccountSecret::Ed25519(key) => Ok(*key),
            _ => Err(Error::in_file(path, NEEDS_ED25519)),
        }
    }
}

/// Returns the file as the source of a passphrase or PIN, or else the default sources.
pub fn secret_source(file: Option<&PathBuf>) -> SecretSource {
    file.cloned().map(SecretSource::File).unwrap_or_default()
}

/// Returns an absolute path, with which a key file works from any directory.
pub fn absolute(path: &Path) -> Result<PathBuf, Error> {
    std::path::absolute(path).map_err(Error::file("find", path))
}

/// Returns the secret of the key in the file `path`, unless it is in a hardware token or behind an external command.
pub(crate) fn secret_of(key: &OpenKey, path: &Path) -> Result<AccountSecret, Error> {
    let outside = "this command needs a key file that contains its secret key, which may be encrypted";
    key.account_secret().cloned().ok_or_else(|| Error::in_file(path, outside))
}

pub(crate) fn open_keys(files: &[PathBuf], unlocking: &UnlockArgs) -> Result<Vec<OpenKey>, Error> {
    files.iter().map(|path| unlocking.open(path)).collect()
}

/// Returns the account that sends a transaction, which is `account` or else that of the first key.
pub(crate) fn sender(account: Option<AccountId>, keys: &[OpenKey]) -> Result<AccountId, Error> {
    let first = keys.first().map(|key| AccountId::from(key.public()));
    account.or(first).ok_or_else(|| Error::Usage("no signing key was given. Pass --key FILE".to_owned()))
}
