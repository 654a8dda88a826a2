//! Links to private data collections and their records, and describes their terms (members and rules),
//! instructions, events and errors.
//!
//! Everything here is a public fact on the chain. Names are not unique, so each is followed by both ends of its id.

use crate::components::formatting::{count, full, short, time};
use crate::components::labels::Labels;
use crate::components::layout::{table, text};
use maud::{Html, html};
use quorate_types::private::{Member, RecordEntry, Terms, VaultDescriptor, commitment};
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::state::{StateKey, StateValue};
use quorate_types::text::shown;
use quorate_types::{CollectionId, Commitment, Instruction, OrganisationId, TimestampMs};

pub(crate) fn collection_path(id: CollectionId) -> String {
    format!("/explorer/collections/{id}")
}

pub(crate) fn record_path(collection: CollectionId, commitment: Commitment) -> String {
    format!("/explorer/collections/{collection}/records/{commitment}")
}

/// Links to a private data collection under the given name.
pub(crate) fn named_collection(id: CollectionId, name: &str) -> Html {
    html! { a href=(collection_path(id)) { bdi.name { (shown(name)) } " " (short(&id.to_string())) } }
}

/// Links to a private data collection under its current name. A collection that does not exist appears only
/// as its id.
pub(crate) fn collection(labels: &Labels<'_>, id: CollectionId) -> Html {
    match labels.entry(StateKey::Collection(id)) {
        Some(StateValue::Collection(entry)) => named_collection(id, &entry.terms.name),
        _ => short(&id.to_string()),
    }
}

/// Links to a private record that is known to be committed.
pub(crate) fn record_link(collection: CollectionId, commitment: Commitment) -> Html {
    html! { a href=(record_path(collection, commitment)) { (short(&commitment.to_string())) } }
}

/// Names a private record and its collection in a sentence. A record that is not committed has no page, so it
/// gets no link.
fn record_in(labels: &Labels<'_>, id: CollectionId, commitment: Commitment) -> Html {
    html! { (record(labels, id, commitment)) " in the collection " (collection(labels, id)) }
}

fn record(labels: &Labels<'_>, collection: CollectionId, commitment: Commitment) -> Html {
    match labels.entry(StateKey::PrivateRecord(collection, commitment)) {
        Some(_) => record_link(collection, commitment),
        None => short(&commitment.to_string()),
    }
}

/// Links to an organisation, and adds both ends of its id.
pub(crate) fn member(labels: &Labels<'_>, id: OrganisationId) -> Html {
    html! {
        (labels.organisation(id))
        @if labels.entry(StateKey::Organisation(id)).is_some() { " " (short(&id.to_string())) }
    }
}

/// Shows the state of a private record at the block time `now`. A replaced record can also be erased or
/// expired.
pub(crate) fn record_state(collection: CollectionId, record: &RecordEntry, now: TimestampMs) -> Html {
    html! {
        @if record.is_current(now) { span.tag.ok { "current" } }
        @else if record.erased { span.tag.bad { "erased" } " " }
        @else if record.is_expired(now) { span.tag.warn { "expired" } " " }
        @if let Some(successor) = record.replaced_by.some() {
            span.tag.faint { "replaced" } " by " (record_link(collection, successor))
        }
    }
}

/// Describes how many member organisations of a private data collection must store a record before it is
/// committed.
pub(crate) fn copies(terms: &Terms) -> String {
    format!("{} must store a record before it is committed", of_members(terms.copies, terms))
}

/// Describes how many member organisations of a private data collection must agree to erase a record.
pub(crate) fn erasers(terms: &Terms) -> String {
    format!("{} must agree to erase a record", of_members(terms.erasers, terms))
}

fn of_members(number: u8, terms: &Terms) -> String {
    format!("{number} of {}", count(terms.members.len(), "member"))
}

/// States when new records of a private data collection expire, in the largest unit that is exact.
pub(crate) fn lifetime(terms: &Terms) -> String {
    let units = [(86_400_000, "day"), (3_600_000, "hour"), (60_000, "minute"), (1_000, "second")];
    let exact = units.into_iter().find(|(ms, _)| terms.lifetime_ms.is_multiple_of(*ms));
    let (ms, unit) = exact.unwrap_or((1, "millisecond"));
    match terms.lifetime_ms / ms {
        0 => "New records never expire".to_owned(),
        1 => format!("A new record expires 1 {unit} after it is committed"),
        number => format!("A new record expires {number} {unit}s after it is committed"),
    }
}

/// Describes which records of a private data collection a member organisation may read, and whether it may
/// write.
pub(crate) fn rights(member: &Member) -> Html {
    html! {
        @if member.writes { "writes, and reads " } @else { "only reads " }
        @match member.since_ms {
            TimestampMs::ZERO => "all records",
            since => { "the records committed since " (time(since)) }
        }
    }
}

/// Lists the keys and addresses of an organisation's vaults (its stores of private records).
pub(crate) fn vault_table(descriptor: &VaultDescriptor) -> Html {
    let rows = descriptor.vaults.iter();
    table(
        &format!("Vault descriptor with the serial {}", descriptor.serial),
        [text("Vault key"), text("Network address")],
        rows.map(|vault| [long_id(&vault.key.to_string()), html! { bdi { (shown(&vault.address)) } }]),
    )
}

/// Shows a whole id in a table cell. Unlike a hash, it wraps on a narrow screen.
pub(crate) fn long_id(id: &str) -> Html {
    html! { span.bytes { (id) } }
}

fn signers(labels: &Labels<'_>, all: impl Iterator<Item = OrganisationId>) -> Html {
    html! { @for (place, id) in all.enumerate() { @if place > 0 { ", " } (member(labels, id)) } }
}

/// Describes an instruction for private data. For any other instruction, the result is empty.
pub(crate) fn instruction(labels: &Labels<'_>, instruction: &Instruction) -> Html {
    match instruction {
        Instruction::RequirePrivate { collection, commitment } => html! {
            "Require that the private record " (record_in(labels, *collection, *commitment))
            " is not replaced, erased or expired"
        },
        Instruction::SetVaults { descriptor, .. } => html! {
            @if descriptor.vaults.is_empty() { "Revoke all vault keys of " } @else { "Set the vaults of " }
            (member(labels, descriptor.organisation)) ", with the serial " (descriptor.serial)
            @if !descriptor.vaults.is_empty() {
                ul { @for vault in descriptor.vaults.iter() {
                    li { "Vault key " (full(&vault.key.to_string())) " at " bdi { (shown(&vault.address)) } }
                } }
            }
        },
        Instruction::SetCollection { collection: id, terms, signatures } => html! {
            @if terms.version == 1 { "Create" } @else { "Set version " (terms.version) " of the terms of" }
            " the collection " (collection(labels, *id))
            ul {
                li { "Name: " strong { (shown(&terms.name)) } }
                @for one in terms.members.iter() { li { (member(labels, one.organisation)) " " (rights(one)) } }
                li { (copies(terms)) }
                li { (erasers(terms)) }
                li { (lifetime(terms)) }
                li { "Signers: " (signers(labels, signatures.iter().map(|signed| signed.organisation))) }
                li { "The signatures are valid until " (terms.until_ms.utc()) }
            }
        },
        Instruction::PutPrivate { collection, written_by, digest, replaces, until_ms, receipts } => html! {
            "Commit the private record " (record_in(labels, *collection, commitment(*collection, *written_by, *digest)))
            ul {
                li { "Writer: " (member(labels, *written_by)) }
                @if let Some(replaced) = replaces { li { "It replaces the record " (record(labels, *collection, *replaced)) } }
                li { "Storage receipts: " (signers(labels, receipts.iter().map(|signed| signed.organisation))) }
                li { "The receipts are valid until " (until_ms.utc()) }
            }
        },
        Instruction::ErasePrivate { collection, commitment, signatures } => html! {
            "Permanently erase the private record " (record_in(labels, *collection, *commitment))
            ul { li { "Signers: " (signers(labels, signatures.iter().map(|signed| signed.organisation))) } }
        },
        _ => html! {},
    }
}

/// Describes an event about private data. For any other event, the result is empty.
pub(crate) fn event(labels: &Labels<'_>, event: &Event) -> Html {
    match *event {
        Event::VaultsSet { organisation } => {
            html! { (member(labels, organisation)) " published a new vault descriptor" }
        }
        Event::CollectionSet { collection: id, version } => html! {
            "The collection " (collection(labels, id))
            @if version == 1 { " was created" } @else { " now has version " (version) " of its terms" }
        },
        Event::PrivatePut { collection, commitment } => {
            html! { "The private record " (record_in(labels, collection, commitment)) " was committed" }
        }
        Event::PrivateErased { collection, commitment } => {
            html! { "The private record " (record_in(labels, collection, commitment)) " was erased" }
        }
        _ => html! {},
    }
}

/// Returns advice for the user after an instruction for private data has failed. Commands in it are enclosed
/// in backticks.
pub(crate) const fn advice(error: ExecutionError) -> Option<&'static str> {
    Some(match error {
        ExecutionError::UnknownCollection => {
            "Check the collection's id, and that version 1 of its terms has been committed."
        }
        ExecutionError::BadTerms => {
            "Propose the terms again with `quorate private collection propose`, which checks them."
        }
        ExecutionError::StaleVersion => {
            "Start from the current vault descriptor or terms, because another change may have been committed first."
        }
        ExecutionError::SignaturesExpired => {
            "Propose the terms or write the record again with a later deadline."
        }
        ExecutionError::BadSignature => {
            "Collect the signatures again. A storage receipt is valid only for the account that it names, the current \
             terms and a current vault key."
        }
        ExecutionError::TooFewSignatures => {
            "Compare the signers below with the collection's terms, and check that none of them is frozen."
        }
        ExecutionError::RecordExists => "An earlier step has committed this record, so do not send it again.",
        ExecutionError::UnknownRecord => {
            "Check the commitment and the collection, and that the record has been committed."
        }
        ExecutionError::RecordNotCurrent => {
            "Open the record below to see its state. If it was replaced, use the record that replaced it."
        }
        _ => return None,
    })
}
