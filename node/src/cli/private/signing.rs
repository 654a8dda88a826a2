//! The keys with which `quorate private` signs.

use crate::cli::account_keys::Unlocking;
use crate::cli::terminal::Terminal;
use crate::cli::tx::{account_id, open_keys, sender};
use crate::error::CliError;
use clap::Args;
use quorate_genesis::{GenesisError, KeyFile, KeyFileError, KeyKind};
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_platform::files::{check_out, folder_of, unnamed_in, write_out};
use quorate_platform::output::Output;
use quorate_procedures::{Session, tx};
use quorate_rpc_client::Client;
use quorate_types::crypto::SecretKey;
use quorate_types::{AccountId, Instruction, Step};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// The account that sends a command's transaction.
#[derive(Debug, Args)]
pub(crate) struct SenderArgs {
    /// The key file of the account that sends the transaction. Repeat the option for a multisig account.
    #[arg(long = "key", value_name = "FILE")]
    keys: Vec<PathBuf>,
    /// The address of that account [default: the address of the first --key].
    #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
    account: Option<AccountId>,
    #[command(flatten)]
    pub(super) unlocking: Unlocking,
}

/// An account with its opened keys.
pub(super) struct Sender {
    pub(super) account: AccountId,
    keys: Vec<OpenKey>,
    /// Whether the command has `--yes`, and so must ask no question.
    yes: bool,
}

impl SenderArgs {
    pub(super) fn has_keys(&self) -> bool {
        !self.keys.is_empty()
    }

    /// Opens the keys. A command calls this first, so that a wrong passphrase has no other effect.
    pub(super) fn open(&self) -> Result<Sender, CliError> {
        let keys = open_keys(&self.keys, &self.unlocking)?;
        Ok(Sender { account: sender(self.account, &keys)?, keys, yes: false })
    }
}

impl Sender {
    /// Passes on the command's `--yes`.
    pub(super) fn confirmed(self, yes: bool) -> Self {
        Self { yes, ..self }
    }

    /// Fails unless the account exists and has the keys. A command calls this before it does anything that the transaction must complete.
    pub(super) fn check(&self, client: &Client) -> Result<(), CliError> {
        let address = self.account.bech32m();
        let account = client.account(self.account).map_err(|error| match error.reason() {
            Some("not_found") => {
                CliError::Usage(format!("the chain has no account {address}. Check --key and --account"))
            }
            _ => error.into(),
        })?;
        let is_listed = |key: &OpenKey| match &account.keys[..] {
            [] => AccountId::from(key.public()) == self.account,
            keys => keys.iter().any(|listed| listed.key == key.public()),
        };
        if self.keys.iter().all(is_listed) {
            return Ok(());
        }
        Err(CliError::Usage(format!(
            "a --key does not belong to the account {address}. Check --key and --account"
        )))
    }

    /// Commits one instruction, and adds the transaction's `id` and `height` to the command's JSON result.
    pub(super) fn commit(
        &self,
        client: &Client,
        instruction: &Instruction,
        result: &mut Value,
        output: Output,
    ) -> Result<(), CliError> {
        let session = Session::new(client.clone(), None).reporting(Terminal { output, yes: self.yes });
        let committed = tx::commit(&session, self.account, &self.keys, instruction.clone())?;
        output.progress(&format!("committed at height {} in transaction {}", committed.height, committed.id));
        result["id"] = json!(committed.id);
        result["height"] = json!(committed.height);
        Ok(())
    }
}

/// Fails if [`write_step`] could not create its output file.
pub(super) fn check_step_out(path: &Path) -> Result<(), CliError> {
    check_out(path, |_| false)?;
    if !path.exists() {
        unnamed_in(folder_of(path), 0o600).map_err(CliError::file("write", path))?;
    }
    Ok(())
}

/// Writes a file for `quorate tx steps` that contains one transaction step (an instruction, with the account
/// that it acts for).
pub(super) fn write_step(path: &Path, step: &Step) -> Result<(), CliError> {
    Ok(write_out(path, format!("{:#}\n", json!([step])).as_bytes(), |_| false)?)
}

/// Reads an organisation's identity key. It is a validator's identity key file, or else an Ed25519 key file in the form of
/// an account key, which can be encrypted.
pub(super) fn identity_key(path: &Path, unlocking: &Unlocking) -> Result<SecretKey, CliError> {
    match KeyFile::load(path, KeyKind::Identity) {
        Err(
            GenesisError::Key(KeyFileError::Kind { found: KeyKind::Account, .. })
            | GenesisError::InFile { .. },
        ) => unlocking.secret(path),
        loaded => Ok(loaded?.into_secret()),
    }
}
