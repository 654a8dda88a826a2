//! The options that the commands of `quorate private` share. A *vault* is the part of a node that stores an organisation's private
//! records, and a *collection* is a set of such records that organisations share.

use super::vault::find_collection;
use crate::error::{Error, reject};
use crate::options::keys::{NEEDS_ED25519, UnlockArgs, open_keys, sender};
use crate::options::node::NodeAddress;
use crate::options::values::account_id;
use crate::session::Session;
use crate::terminal::Terminal;
use crate::tx::report::unless_verified;
use crate::tx::sender;
use clap::Args;
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_rpc_client::Client;
use quorate_types::crypto::KeyKind;
use quorate_types::{AccountId, CollectionId, Instruction};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// A vault's node and token. That token is separate from `--token`, which other commands send to any node.
#[derive(Debug, Args)]
pub(super) struct VaultArgs {
    #[command(flatten)]
    node: NodeAddress,
    /// The token for your own node's vault. It is sent only over TLS or loopback.
    #[arg(long, env = "QUORATE_VAULT_TOKEN", value_name = "TOKEN", hide_env_values = true)]
    vault_token: Option<String>,
}

impl VaultArgs {
    fn token(&self) -> Option<&str> {
        self.vault_token.as_deref().map(str::trim).filter(|token| !token.is_empty())
    }

    /// Returns a client for the vault's API calls.
    pub(super) fn client(&self) -> Result<Client, Error> {
        let token = self.token().ok_or_else(|| {
            Error::Usage(
                "a vault needs a token. Set QUORATE_VAULT_TOKEN or pass --vault-token, because --token is never used for \
                 private data. The node's operator creates one with `quorate token add NAME --collection ID --private \
                 read,write`"
                    .to_owned(),
            )
        })?;
        if !self.node.is_confidential() {
            return reject(
                "nothing was sent, because plain HTTP would expose the token and the private data to the network. Give --rpc an \
                 https:// URL, or a loopback address such as that of an SSH tunnel",
            );
        }
        self.node.with_token(token).client()
    }
}

/// The collection that a command works on, and the node whose vault has it.
#[derive(Debug, Args)]
pub(super) struct CollectionArgs {
    /// The collection's id, or its name if no other collection of your vault has that name. Scripts should use the id.
    #[arg(value_name = "COLLECTION")]
    collection: String,
    #[command(flatten)]
    vault: VaultArgs,
}

impl CollectionArgs {
    /// Returns a client for the vault's API calls, and the id of the selected collection.
    pub(super) fn open(&self) -> Result<(Client, CollectionId), Error> {
        let vault = self.vault.client()?;
        find_collection(&vault, &self.collection).map(|id| (vault, id))
    }

    /// Returns a session for the API calls that involve no private data. They use `--token`, or else the vault's token.
    pub(super) fn public(&self) -> Result<Session, Error> {
        let node = &self.vault.node;
        let token = self.vault.token().filter(|_| !node.has_token() && node.is_confidential());
        token.map_or_else(|| node.checked_session(), |token| node.with_token(token).checked_session())
    }
}

/// The account that sends a command's transaction.
#[derive(Debug, Args)]
pub struct SenderArgs {
    /// The key file of the account that sends the transaction. Repeat the option for a multisig account.
    #[arg(long = "key", value_name = "FILE")]
    pub(super) keys: Vec<PathBuf>,
    /// The address of that account [default: the address of the first --key].
    #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
    account: Option<AccountId>,
    #[command(flatten)]
    pub(super) unlocking: UnlockArgs,
}

/// An account with its opened keys.
pub(super) struct Sender {
    pub(super) account: AccountId,
    pub(super) keys: Vec<OpenKey>,
}

impl SenderArgs {
    /// Opens the keys. A command calls this first, so that a wrong passphrase has no other effect.
    pub(super) fn open(&self) -> Result<Sender, Error> {
        let keys = open_keys(&self.keys, &self.unlocking)?;
        Ok(Sender { account: sender(self.account, &keys)?, keys })
    }
}

impl Sender {
    /// Commits one instruction, and adds the transaction's `id`, `height` and `verified` to the command's JSON result.
    pub(super) fn commit(
        &self,
        session: Session,
        instruction: Instruction,
        result: &mut Value,
        terminal: Terminal,
    ) -> Result<(), Error> {
        let session = session.reporting(terminal);
        let committed = sender::commit(&session, self.account, &self.keys, instruction)?;
        let id = committed.id;
        let height = committed.height;
        let is_verified = session.trust.is_some();
        terminal.output.progress(&format!(
            "committed at height {height} in transaction {id}{}",
            unless_verified(is_verified)
        ));
        result["id"] = json!(id);
        result["height"] = json!(height);
        result["verified"] = json!(is_verified);
        Ok(())
    }
}

/// Opens an organisation's identity key. It is a validator's identity key file, or else an Ed25519 key file in the form of
/// an account key, which can be encrypted. The key of either can be in a PKCS#11 token or behind a command.
pub(super) fn identity_key(path: &Path, unlocking: &UnlockArgs) -> Result<OpenKey, Error> {
    let key = OpenKey::load_identity(path, &unlocking.passphrase(), &unlocking.pin())?;
    if KeyKind::of(key.public()) != KeyKind::Ed25519 {
        return Err(Error::in_file(path, NEEDS_ED25519));
    }
    Ok(key)
}
