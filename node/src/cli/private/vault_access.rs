//! Connects to a node's private data vault without exposing the API token, and finds the collection of
//! records that a command names.

use crate::cli::node_address::NodeAddress;
use crate::cli::query::{bad_response, fetch};
use crate::error::CliError;
use clap::Args;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::private::{CollectionStatus, PrivateStatus, PrivateStatusView};
use quorate_types::CollectionId;
use serde_json::json;
use std::time::Duration;

/// The number of times that a lookup of collections waits for a private data vault that is
/// catching up, for half a second each.
const LOOKUP_PAUSES: usize = 10;

/// The token for a vault. It is separate from `--token`, which other commands send to any node.
#[derive(Debug, Args)]
pub(crate) struct VaultToken {
    /// The token for your own node's vault. It is sent only over TLS or loopback.
    #[arg(long, env = "QUORATE_VAULT_TOKEN", value_name = "TOKEN", hide_env_values = true)]
    vault_token: Option<String>,
}

impl VaultToken {
    fn get(&self) -> Option<&str> {
        self.vault_token.as_deref().map(str::trim).filter(|token| !token.is_empty())
    }

    /// Returns a client for the API calls of the node's private data vault.
    pub(super) fn client(&self, node: &NodeAddress) -> Result<Client, CliError> {
        let token = self.get().ok_or_else(|| {
            CliError::Usage(
                "a vault needs a token. Set QUORATE_VAULT_TOKEN or pass --vault-token, because --token is never used for \
                 private data. The node's operator creates one with `quorate token add NAME --collection ID --private \
                 read,write`"
                    .to_owned(),
            )
        })?;
        let client = node.with_token(token).client()?;
        if !node.is_confidential() {
            return Err(CliError::Usage(
                "nothing was sent, because plain HTTP would expose the token and the private data to the network. Give --rpc an \
                 https:// URL, or a loopback address such as that of an SSH tunnel"
                    .to_owned(),
            ));
        }
        Ok(client)
    }
}

/// The collection that a command works on, and the node whose vault has it.
#[derive(Debug, Args)]
pub(crate) struct CollectionArgs {
    /// The collection's id, or its name if no other collection of your vault has that name. Scripts should use the id.
    #[arg(value_name = "COLLECTION")]
    collection: String,
    #[command(flatten)]
    node: NodeAddress,
    #[command(flatten)]
    token: VaultToken,
}

impl CollectionArgs {
    /// Returns a client for the API calls of the node's private data vault, and the id of the selected
    /// collection of records.
    pub(super) fn open(&self) -> Result<(Client, CollectionId), CliError> {
        Ok((self.token.client(&self.node)?, find_collection(&self.node, &self.token, &self.collection)?))
    }

    /// Returns the address of the private data vault's node, for API calls that involve no private data. They
    /// use `--token`, or else the vault's token.
    pub(super) fn public(&self) -> NodeAddress {
        let token = self.token.get().filter(|_| !self.node.has_token() && self.node.is_confidential());
        token.map_or_else(|| self.node.clone(), |token| self.node.with_token(token))
    }
}

/// Makes a call, and repeats it a few times while the node is busy or its private data vault is catching up.
pub(super) fn ask<C: Call>(client: &Client, call: &C) -> Result<C::Answer, CliError> {
    fetch(client, C::METHOD, &json!(call))
}

/// Returns the private data vault's status with all its collections of records, fetched page by page, or with
/// only the given collection.
pub(super) fn vault_status(
    client: &Client,
    collection: Option<CollectionId>,
) -> Result<PrivateStatusView, CliError> {
    let mut call = PrivateStatus::default();
    call.collection = collection;
    all_pages(client, call)
}

/// Returns the private data vault's status as [`vault_status`] does, but without waiting for reports from the
/// other members' vaults.
fn local_status(client: &Client, collection: Option<CollectionId>) -> Result<PrivateStatusView, CliError> {
    let mut call = PrivateStatus::default();
    (call.collection, call.local) = (collection, true);
    all_pages(client, call)
}

fn all_pages(client: &Client, mut call: PrivateStatus) -> Result<PrivateStatusView, CliError> {
    let mut all = ask(client, &call)?;
    while all.next.is_some() {
        call.after = advance(call.after, all.next)?;
        let page = ask(client, &call)?;
        all.collections.extend(page.collections);
        all.next = page.next;
    }
    Ok(all)
}

/// Returns the cursor of the next page. It must be higher than the current one, or the paging would never end.
pub(super) fn advance<T: Ord>(current: T, next: T) -> Result<T, CliError> {
    if next > current { Ok(next) } else { Err(bad_response("its pages do not advance")) }
}

/// Parses a private data collection's id, or looks up a name among the vault's own collections. The chain's
/// list is never used for names, because anybody can create a collection with any name.
pub(super) fn find_collection(
    node: &NodeAddress,
    token: &VaultToken,
    text: &str,
) -> Result<CollectionId, CliError> {
    if let Ok(id) = text.parse() {
        return Ok(id);
    }
    // If the user has forgotten the collection, the argument is a field.
    let name = if text.contains('=') {
        "like the first argument, which seems to be a field".to_owned()
    } else {
        format!("{text:?}")
    };
    if token.get().is_none() {
        return Err(CliError::Usage(format!(
            "cannot look up the collection named {name}. Give its id of 64 hexadecimal digits, or set QUORATE_VAULT_TOKEN"
        )));
    }
    let status = current_status(&token.client(node)?).map_err(|error| match error {
        CliError::Client(cause) if cause.reason() == Some("forbidden") => CliError::Usage(
            "cannot look up a name, because the token lacks the private right `read`. Give the collection's id".to_owned(),
        ),
        error => error,
    })?;
    let mut named = status.collections;
    named.retain(|one| one.name == text);

    match &named[..] {
        [one] => Ok(one.collection),
        [] => Err(CliError::Usage(format!(
            "this vault has no collection named {name}, or the token does not name it. Run `quorate private status` to see \
             its collections, or give the collection's id"
        ))),
        _ => Err(CliError::Usage(format!(
            "several collections of this vault are named {name}. Give one of their ids instead: {}",
            named.iter().map(|one| one.collection.to_string()).collect::<Vec<_>>().join(", ")
        ))),
    }
}

/// Returns the status of a private data vault once it has caught up with the chain. Before that, it may know
/// only some of its collections.
pub(super) fn current_status(client: &Client) -> Result<PrivateStatusView, CliError> {
    for _ in 0..LOOKUP_PAUSES {
        let status = local_status(client, None)?;
        if !status.catching_up {
            return Ok(status);
        }
        std::thread::sleep(Duration::from_millis(500));
    }
    Err(CliError::Usage(
        "cannot look up collections while the vault is catching up with the chain (vault_catching_up). Try again shortly".to_owned(),
    ))
}

/// Returns the local state of one collection of private records in the node's vault, or `None` if the vault
/// lacks the collection, the API token may not read it, or the request fails.
pub(super) fn collection_status(client: &Client, collection: CollectionId) -> Option<CollectionStatus> {
    local_status(client, Some(collection)).ok()?.collections.pop()
}
