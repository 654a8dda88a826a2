//! The page of a private data collection, `/explorer/collections/{id}?before=`.
//!
//! It shows the collection's terms (its rules and member organisations), the state of the members' vaults
//! (record stores) and a page of the records. Each record names the one before it, so the list needs neither
//! an index nor old blocks. The cursor is the commitment (identifying hash) of the page's first record.

use super::vault_reports::reports;
use crate::components::formatting::{as_of, full, moment};
use crate::components::labels::Labels;
use crate::components::layout::{self, number, table, text};
use crate::components::pager::Pager;
use crate::components::private_data::{
    collection_path, copies, erasers, lifetime, long_id, member, record_link, record_state, rights,
};
use crate::context::{Explorer, PER_PAGE};
use crate::error::{ExplorerError, Result};
use crate::extractors::{Segment, parse_id};
use crate::filters::{Filters, PAGE, TRAIL};
use crate::pages::verify;
use maud::{Html, html};
use quorate_ledger::{Reader, StateAt};
use quorate_types::private::{Member, RecordEntry, Terms};
use quorate_types::state::{PrivateReader, StateError};
use quorate_types::text::shown;
use quorate_types::{CollectionId, Commitment, Height, TimestampMs};

/// A private data collection and one page of its records, as of one block.
struct Collection {
    id: CollectionId,
    terms: Terms,
    count: u64,
    records: Vec<(Commitment, RecordEntry)>,
    height: Height,
    time_ms: TimestampMs,
}

pub(crate) async fn page(explorer: Explorer, Segment(id): Segment, filters: Filters) -> Result<Html> {
    let id: CollectionId = parse_id("id", &id)?;
    let filters = filters.only(&["before", PAGE, TRAIL]);
    let first: Option<Commitment> = filters.parse("before")?;
    let find = move |reader: &Reader| {
        let found = reader.at_tip(|state| state.convert_read(read(state, id, first)))?;
        found.ok_or_else(|| ExplorerError::NotFound {
            what: format!("collection {id}"),
            height: reader.tip().height,
        })
    };
    let found = explorer.read(find).await?;
    if first.is_some() && found.records.is_empty() {
        let problem =
            "before: this collection has no such record. Remove the parameter to see the newest records";
        return Err(ExplorerError::BadParameters(problem.to_owned()));
    }
    let api = explorer.api.clone();
    let render = move |labels: &Labels<'_>| {
        html! {
            h1 { "Collection · " bdi { (shown(&found.terms.name)) } }
            (facts(&found))
            h2 { "Members" }
            (members(labels, &found.terms))
            h2 { "Vaults" }
            (reports(api.sources.vault.as_deref(), labels, id, &found.terms))
            h2 { "Records" }
            (records(labels, &found, &filters))
        }
    };
    Ok(layout::page("Collection", &explorer.render(render).await?))
}

/// Reads a private data collection with its records from `first` backwards. The default is the newest record.
fn read(
    state: &StateAt,
    id: CollectionId,
    first: Option<Commitment>,
) -> Result<Option<Collection>, StateError> {
    let Some(entry) = state.collection_entry(id)? else { return Ok(None) };
    let head = state.collection_head(id)?;
    let mut records = Vec::new();
    let mut next = first.unwrap_or(head.last);
    while records.len() < PER_PAGE as usize
        && let Some(record) = state.record_entry(id, next)?
    {
        records.push((next, record));
        next = record.previous;
    }
    let height = state.height();
    let time_ms = state.tip().timestamp_ms;
    Ok(Some(Collection { id, terms: entry.terms, count: head.count, records, height, time_ms }))
}

fn facts(found: &Collection) -> Html {
    let Collection { id, terms, count, height, .. } = found;
    let rows = [
        ("Collection id", full(&id.to_string())),
        ("Version of the terms", html! { (terms.version) }),
        ("Copies", html! { (copies(terms)) }),
        ("Erasers", html! { (erasers(terms)) }),
        ("Lifetime", html! { (lifetime(terms)) }),
        ("Records", html! { (count) " committed, including any that are replaced, erased or expired" }),
        ("As of", as_of(*height)),
    ];
    html! {
        p.note { "Names of collections and organisations are not unique, so compare their ids." }
        (layout::facts(&rows))
        p.neighbours {
            a href={ "/v1/collections/" (id) } { "JSON" }
            (verify::links("collection", &format!("collection={id}")))
            a href={ "/explorer/transactions?collection=" (id) } { "Transactions" }
        }
    }
}

fn members(labels: &Labels<'_>, terms: &Terms) -> Html {
    let row = |member: &Member| {
        [labels.organisation(member.organisation), long_id(&member.organisation.to_string()), rights(member)]
    };
    let columns = [text("Organisation"), text("Organisation id"), text("Rights")];
    table("Every member has signed these terms with its identity key", columns, terms.members.iter().map(row))
}

fn records(labels: &Labels<'_>, found: &Collection, filters: &Filters) -> Html {
    let Some((_, oldest)) = found.records.last() else {
        return html! { p { "No record has been committed yet." } };
    };
    let row = |(commitment, record): &(Commitment, RecordEntry)| {
        [
            html! { (record.number) },
            record_link(found.id, *commitment),
            member(labels, record.writer),
            moment(record.time_ms),
            record_state(found.id, record, found.time_ms),
        ]
    };
    let columns = [number("Number"), text("Commitment"), text("Writer"), text("Committed"), text("State")];
    let next = oldest.previous.some().map(|commitment| commitment.to_string());
    html! {
        (table("Committed records, newest first. The explorer never shows their contents.", columns, found.records.iter().map(row)))
        (Pager::by_time(&collection_path(found.id), filters, next.as_deref(), true).total(found.count as usize, "record"))
    }
}
