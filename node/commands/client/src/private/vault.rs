//! Reads the status of a node's *vault* (its store of private records), finds its *collections* (the sets of records that
//! organisations share), and writes the files of `--step-out`.

use crate::error::{Error, reject};
use crate::reads::{ask, bad_response};
use quorate_platform::ErrorContext;
use quorate_platform::files::{check_output_path, parent_directory, temporary_file_in, write_output};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::private::{CollectionStatus, PrivateStatus, PrivateStatusView};
use quorate_types::{CollectionId, Step};
use serde_json::json;
use std::path::Path;
use std::time::Duration;

/// The number of times that a lookup of collections waits half a second for a vault that is catching up.
const LOOKUP_PAUSES: usize = 10;

/// Fails if [`write_step`] could not create its output file.
pub(super) fn check_step_out(path: &Path) -> Result<(), Error> {
    // The closure accepts no content as replaceable, so an existing file must be empty.
    check_output_path(path, |_| false)?;
    if !path.exists() {
        temporary_file_in(parent_directory(path), 0o600).map_err(Error::file("write", path))?;
    }
    Ok(())
}

/// Writes a file for `quorate tx steps` that contains one transaction step (an instruction, with the account
/// that it acts for).
pub(super) fn write_step(path: &Path, step: &Step) -> Result<(), Error> {
    Ok(write_output(path, format!("{:#}\n", json!([step])).as_bytes(), |_| false)?)
}

/// Returns the vault's status with all its collections, or with only the given one. A `local` status does not wait for
/// reports from the other members' vaults.
pub(super) fn vault_status(
    vault: &Client,
    collection: Option<CollectionId>,
    local: bool,
) -> Result<PrivateStatusView, Error> {
    let mut call = PrivateStatus::default();
    (call.collection, call.local) = (collection, local);
    let mut all = ask(vault, &call)?;
    while all.next.is_some() {
        call.after = advance(call.after, all.next)?;
        let page = ask(vault, &call)?;
        all.collections.extend(page.collections);
        all.next = page.next;
    }
    Ok(all)
}

/// Returns the cursor of the next page. It must be higher than the current one, or the paging would never end.
pub(super) fn advance<T: Ord>(current: T, next: T) -> Result<T, Error> {
    if next > current { Ok(next) } else { Err(bad_response("its pages do not advance")) }
}

/// Parses a private data collection's id, or looks up a name among the vault's own collections. The chain's
/// list is never used for names, because anybody can create a collection with any name.
pub(super) fn find_collection(vault: &Client, text: &str) -> Result<CollectionId, Error> {
    if let Ok(id) = text.parse() {
        return Ok(id);
    }
    // If the user has omitted the collection, this argument is a field such as `NAME=VALUE`, which no error may repeat.
    let name = if text.contains('=') {
        "like the first argument, which seems to be a field".to_owned()
    } else {
        format!("{text:?}")
    };
    let status = current_status(vault).map_err(|error| match error {
        Error::Client(cause) if cause.reason() == Some("forbidden") => Error::Usage(
            "cannot look up a name, because the token lacks the private right `read`. Give the collection's id".to_owned(),
        ),
        error => error,
    })?;
    let mut named = status.collections;
    named.retain(|one| one.name == text);

    match &named[..] {
        [one] => Ok(one.collection),
        [] => reject(format!(
            "this vault has no collection named {name}, or the token does not name it. Run `quorate private status` to see \
             its collections, or give the collection's id"
        )),
        _ => reject(format!(
            "several collections of this vault are named {name}. Give one of their ids instead: {}",
            named.iter().map(|one| one.collection.to_string()).collect::<Vec<_>>().join(", ")
        )),
    }
}

/// Returns the status of a private data vault once it has caught up with the chain. Before that, it may know
/// only some of its collections.
pub(super) fn current_status(vault: &Client) -> Result<PrivateStatusView, Error> {
    for _ in 0..LOOKUP_PAUSES {
        let status = vault_status(vault, None, true)?;
        if !status.catching_up {
            return Ok(status);
        }
        std::thread::sleep(Duration::from_millis(500));
    }
    reject(
        "cannot look up collections while the vault is catching up with the chain (vault_catching_up). Try again shortly",
    )
}

/// Returns the local state of one collection of private records in the node's vault, or `None` if the vault
/// lacks the collection, the API token may not read it, or the request fails.
pub(super) fn collection_status(vault: &Client, collection: CollectionId) -> Option<CollectionStatus> {
    vault_status(vault, Some(collection), true).ok()?.collections.pop()
}
