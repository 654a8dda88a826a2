//! Writes, lists, erases and describes private records through a node's vault, and reads that vault's status.

use super::organisation::{label, labelled, quote};
use crate::account_keys::is_key_of;
use crate::error::{Error, reject};
use crate::query::{ask, bad_response};
use crate::session::User;
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_platform::files::{check_out, folder_of, unnamed_in, write_out};
use quorate_platform::output::table;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::private::{
    CollectionStatus, FieldValue, Fields, MemberVault, PRIVATE_PAGE_MAX, PrivateErase, PrivateEraseView,
    PrivateList, PrivateListView, PrivatePut, PrivatePutView, PrivateRecord, PrivateStatus,
    PrivateStatusView, RecordState,
};
use quorate_types::text::shown;
use quorate_types::{AccountId, CollectionId, Step};
use serde_json::json;
use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

/// The number of times that a lookup of collections waits for a private data vault that is
/// catching up, for half a second each.
const LOOKUP_PAUSES: usize = 10;

/// Stores a record in enough members' vaults, and returns the transaction step that commits it.
pub fn put(vault: &Client, call: &PrivatePut) -> Result<PrivatePutView, Error> {
    let stored = ask(vault, call)?;
    if !call.is_answered_by(&stored) {
        return Err(bad_response("its step does not commit the requested record"));
    }
    Ok(stored)
}

/// Passes the pages of a list or a search to `each`, until they have had `limit` records.
pub fn list(
    vault: &Client,
    mut call: PrivateList,
    mut limit: u64,
    mut each: impl FnMut(PrivateListView) -> Result<(), Error>,
) -> Result<(), Error> {
    while limit > 0 {
        call.limit = Some(u32::try_from(limit).unwrap_or(u32::MAX).min(PRIVATE_PAGE_MAX));
        let page = ask(vault, &call)?;
        limit = limit.saturating_sub(page.records.len() as u64);
        let next = page.next;
        each(page)?;
        let Some(next) = next else { break };
        call.after = advance(call.after, next)?;
    }
    Ok(())
}

/// Gives your organisation's consent to erase a record, or deletes your vault's copy, once the user has confirmed that.
pub fn erase(vault: &Client, call: &PrivateErase, user: &dyn User) -> Result<PrivateEraseView, Error> {
    let commitment = call.commitment;
    let consent =
        format!("Erasing the record {commitment} is permanent, and your consent cannot be withdrawn.");
    let own_copy = "this destroys your vault's own copy at once, and no member will send it again.";
    let is_member = collection_status(vault, call.collection).map(|status| status.member);
    let details = match is_member {
        _ if call.own_copy => format!("For the record {commitment}, {own_copy}"),
        Some(true) => consent,
        Some(false) => format!(
            "Your organisation is not a member of the collection of the record {commitment}. If the members have erased it, \
             {own_copy} Otherwise, you need --own-copy."
        ),
        None => format!("{consent}\nIf your vault has retained the erased record, {own_copy}"),
    };
    user.confirm(&details, "Erase it?")?;
    let view = ask(vault, call)?;
    if !call.is_answered_by(&view) {
        return Err(bad_response("its step does not erase the requested record"));
    }
    Ok(view)
}

/// Fails unless the account exists and has the keys. Call it before [`put`], whose record the account must commit.
pub fn check_keys(node: &Client, id: AccountId, keys: &[OpenKey]) -> Result<(), Error> {
    let address = visible(id);
    let account = node.account(id).map_err(|error| match error.reason() {
        Some("not_found") => {
            Error::Usage(format!("the chain has no account {address}. Check --key and --account"))
        }
        _ => error.into(),
    })?;
    if keys.iter().all(|key| is_key_of(&account, id, key.public())) {
        return Ok(());
    }
    reject(format!("a --key does not belong to the account {address}. Check --key and --account"))
}

/// Fails if [`write_step`] could not create its output file.
pub fn check_step_out(path: &Path) -> Result<(), Error> {
    check_out(path, |_| false)?;
    if !path.exists() {
        unnamed_in(folder_of(path), 0o600).map_err(Error::file("write", path))?;
    }
    Ok(())
}

/// Writes a file for `quorate tx steps` that contains one transaction step (an instruction, with the account
/// that it acts for).
pub fn write_step(path: &Path, step: &Step) -> Result<(), Error> {
    Ok(write_out(path, format!("{:#}\n", json!([step])).as_bytes(), |_| false)?)
}

/// Returns the vault's status with all its collections, or with only the given one. A `local` status does not wait for
/// reports from the other members' vaults.
pub fn vault_status(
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
pub fn find_collection(vault: &Client, text: &str) -> Result<CollectionId, Error> {
    if let Ok(id) = text.parse() {
        return Ok(id);
    }
    // If the user has forgotten the collection, the argument is a field.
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

/// Returns one line for each problem in the status of a private data vault. Collections of records that the
/// organisation has left are skipped.
pub fn problems(view: &PrivateStatusView) -> BTreeSet<String> {
    let mut problems =
        BTreeSet::from_iter(view.problem.as_deref().map(|problem| shown(problem).into_owned()));
    for status in view.collections.iter().filter(|status| status.member) {
        problems.extend(status.problem.as_deref().map(|problem| shown(problem).into_owned()));
        for vault in &status.vaults {
            let member = labelled(vault.organisation, &vault.name);
            problems.extend(problem(vault).map(|problem| format!("{member}: {problem}")));
        }
    }
    problems
}

/// Describes why a member's vault is not up to date, or returns `None` if it is.
pub fn problem(vault: &MemberVault) -> Option<String> {
    let Some(report) = &vault.report else {
        return Some(format!(
            "no report, because {}",
            shown(vault.problem.as_deref().unwrap_or("it did not respond"))
        ));
    };
    let findings = [
        report.catching_up.then(|| "catching up with the chain".to_owned()),
        (report.missing > 0).then(|| format!("missing records: {}", report.missing)),
        (report.to_delete > 0).then(|| format!("records to delete: {}", report.to_delete)),
    ];
    findings.into_iter().flatten().reduce(|all, one| format!("{all}, {one}"))
}

/// Explains why the node's vault has returned a private record without its fields.
pub fn obstacle(record: &PrivateRecord) -> &'static str {
    match record.state {
        RecordState::NotFetched => {
            "it is committed, but your vault has not fetched it yet. Try again shortly, or check `quorate private status`. If \
             no member has it any more, restore it with `quorate private import`"
        }
        RecordState::NotReadable => {
            "it is committed, but the collection's terms do not let your organisation read it"
        }
        RecordState::Erased if record.retained => {
            "it was erased after your organisation had left the collection. To read your vault's copy, pass --retained"
        }
        RecordState::Erased => "the members have erased it",
        RecordState::Expired => "it has expired",
        _ => {
            "it is not committed, and not pending in your vault. Check the collection and the commitment. A pending \
              record is deleted after its deadline"
        }
    }
}

/// Describes a private record's state in a few words.
pub fn state(record: &PrivateRecord) -> String {
    let name = match record.state {
        RecordState::Pending => "pending, not committed".to_owned(),
        RecordState::Available if record.current => "committed and current".to_owned(),
        RecordState::Available => "committed".to_owned(),
        other => other.name().replace('_', " "),
    };
    record.replaced_by.map_or_else(|| name.clone(), |successor| format!("{name}, replaced by {successor}"))
}

/// Describes a record without its fields. `node` supplies the organisations' names.
pub fn facts(record: &PrivateRecord, node: &Client) -> String {
    let mut rows = vec![("commitment", record.commitment.to_string()), ("state", state(record))];
    rows.extend(record.writer.map(|writer| ("writer", label(node, writer))));
    rows.extend(record.number.map(|number| ("number", number.to_string())));
    rows.extend(record.time_ms.map(|time| ("committed", time.utc())));
    rows.extend(record.expiry_ms.map(|time| ("expires", time.utc())));
    if let Some(pending) = &record.pending {
        rows.push(("actor", visible(pending.actor)));
        rows.extend(pending.replaces.map(|old| ("replaces", old.to_string())));
        rows.push(("deadline", pending.until_ms.utc()));
    }
    rows.extend(record.erasure_signers.iter().map(|id| ("erasure signed by", label(node, *id))));
    table(&rows)
}

/// Formats each field of a private record on one line. Quotes and escapes keep a name or a value from
/// imitating another field.
pub fn field_lines(fields: &Fields, indent: &str) -> String {
    let line = |(name, value): (&String, &FieldValue)| {
        let is_plain = name.chars().all(|c| c.is_alphanumeric() || "_-./".contains(c));
        let name = if is_plain { shown(name).into_owned() } else { quote(name) };
        let value = value.text().map_or_else(|| format!("({} bytes of binary data)", value.0.len()), quote);
        format!("{indent}{name} = {value}\n")
    };
    fields.0.iter().map(line).collect()
}
