//! Connects to a node's vault without exposing the token, and finds the collection that a command names.

use crate::cli::node_address::NodeAddress;
use crate::cli::query::{bad_response, fetch};
use crate::error::CliError;
use clap::Args;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::private::{PrivateStatus, PrivateStatusView};
use quorate_types::CollectionId;
use serde_json::json;

/// The collection that a command works on, and the node whose vault has it.
#[derive(Debug, Args)]
pub(crate) struct CollectionArgs {
    /// The collection's id, or its name if no other collection of your vault has that name. Scripts should use the id.
    #[arg(value_name = "COLLECTION")]
    collection: String,
    #[command(flatten)]
    pub(super) node: NodeAddress,
}

impl CollectionArgs {
    /// Returns a client for the vault's calls, and the collection's id.
    pub(super) fn open(&self) -> Result<(Client, CollectionId), CliError> {
        Ok((vault_client(&self.node)?, find_collection(&self.node, &self.collection)?))
    }
}

/// Returns a client for the public calls. It refuses to expose a token, because that token may also open a vault.
pub(super) fn public_client(node: &NodeAddress) -> Result<Client, CliError> {
    let client = node.client()?;
    if node.has_token() && !node.is_confidential() {
        return Err(CliError::Usage(
            "nothing was sent, because plain HTTP would expose the token and the private data to the network. Give --rpc an \
             https:// URL, or a loopback address such as that of an SSH tunnel"
                .to_owned(),
        ));
    }
    Ok(client)
}

/// Returns a client for the vault's calls, which always need a token.
pub(super) fn vault_client(node: &NodeAddress) -> Result<Client, CliError> {
    if !node.has_token() {
        return Err(CliError::Usage(
            "a vault needs a token. Set QUORATE_TOKEN or pass --token. The node's operator creates one with `quorate token \
             add NAME --collection ID --private read,write`"
                .to_owned(),
        ));
    }
    public_client(node)
}

/// Makes a call, and repeats it a few times while the node is busy or its vault is catching up.
pub(super) fn ask<C: Call>(client: &Client, call: &C) -> Result<C::Answer, CliError> {
    fetch(client, C::METHOD, &json!(call))
}

/// Returns the vault's status with all pages of its collections, or with the given one.
pub(super) fn vault_status(
    client: &Client,
    collection: Option<CollectionId>,
) -> Result<PrivateStatusView, CliError> {
    let mut call = PrivateStatus::default();
    call.collection = collection;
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

/// Parses a collection's id, or looks up a name among the vault's own collections. The chain's list is never used for names,
/// because anybody can create a collection with any name.
pub(super) fn find_collection(node: &NodeAddress, text: &str) -> Result<CollectionId, CliError> {
    if let Ok(id) = text.parse() {
        return Ok(id);
    }
    if !node.has_token() {
        return Err(CliError::Usage(format!(
            "{text:?} is not a collection id of 64 hexadecimal digits. To use a name, pass a token of your vault"
        )));
    }
    let status = vault_status(&vault_client(node)?, None)?;
    let named: Vec<_> =
        status.collections.iter().filter(|one| one.name == text).map(|one| one.collection).collect();
    match named[..] {
        [id] => Ok(id),
        [] => Err(CliError::Usage(format!(
            "this vault has no collection named {text:?} that the token may use. Run `quorate private status` to see its \
             collections, or give the collection's id"
        ))),
        _ => Err(CliError::Usage(format!(
            "several collections of this vault are named {text:?}. Give one of their ids instead: {}",
            named.iter().map(CollectionId::to_string).collect::<Vec<_>>().join(", ")
        ))),
    }
}
