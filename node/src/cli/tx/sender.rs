//! Opens a command's keys, finds its sending account, and supplies the randomness that makes its transaction unique.

use crate::cli::account_keys::Unlocking;
use crate::error::CliError;
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_types::AccountId;
use std::path::PathBuf;

pub(super) fn open_keys(files: &[PathBuf], unlocking: &Unlocking) -> Result<Vec<OpenKey>, CliError> {
    files.iter().map(|path| unlocking.open(path)).collect()
}

pub(super) fn sender(account: Option<AccountId>, keys: &[OpenKey]) -> Result<AccountId, CliError> {
    let first = keys.first().map(|key| AccountId::from(key.public()));
    account.or(first).ok_or_else(|| CliError::Usage("no signing key was given. Pass --key FILE".to_owned()))
}

pub(super) fn random() -> Result<u64, CliError> {
    getrandom::u64().map_err(|error| CliError::system("cannot get random numbers")(error.into()))
}
