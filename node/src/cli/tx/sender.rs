//! Opens a command's keys, finds its sending account, and supplies the randomness that makes its transaction unique.

use crate::cli::account_keys::Unlocking;
use crate::cli::links::name;
use crate::error::CliError;
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_rpc_client::{Client, ClientError};
use quorate_types::{AccountId, Nonce};
use std::path::PathBuf;

pub(crate) fn open_keys(files: &[PathBuf], unlocking: &Unlocking) -> Result<Vec<OpenKey>, CliError> {
    files.iter().map(|path| unlocking.open(path)).collect()
}

pub(crate) fn sender(account: Option<AccountId>, keys: &[OpenKey]) -> Result<AccountId, CliError> {
    let first = keys.first().map(|key| AccountId::from(key.public()));
    account.or(first).ok_or_else(|| CliError::Usage("no signing key was given. Pass --key FILE".to_owned()))
}

/// Returns the sender's next nonce. If it has no account, the node's error gets a next step.
pub(super) fn next_nonce(node: &Client, sender: AccountId) -> Result<Nonce, ClientError> {
    node.account(sender).map(|account| account.nonce).map_err(|error| match error {
        ClientError::Rpc(mut error) if error.reason() == "not_found" => {
            error.message = format!(
                "{}. Check --key and --rpc, or ask an admin to register {} with `quorate tx register-account`",
                error.message,
                name(sender)
            );
            ClientError::Rpc(error)
        }
        error => error,
    })
}

pub(super) fn random() -> Result<u64, CliError> {
    getrandom::u64().map_err(|error| CliError::system("cannot get random numbers")(error.into()))
}
