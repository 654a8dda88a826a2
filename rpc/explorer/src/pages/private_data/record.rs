//! The page of a private record, `/explorer/collections/{id}/records/{commitment}`.
//!
//! It shows the record's state entry and the transactions that committed and erased it. A record that is not
//! committed yet has no entry, so its page is the same as that of an unknown one.

use crate::components::error_page::section;
use crate::components::formatting::{as_of, full, time};
use crate::components::labels::Labels;
use crate::components::layout;
use crate::components::private_data::{self, member, record_link, record_path, record_state};
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::extractors::{Segment, parse_id};
use crate::filters::Filters;
use crate::pages::{transaction_list, verify};
use maud::{Html, html};
use quorate_ledger::{Reader, StateAt};
use quorate_types::private::RecordEntry;
use quorate_types::state::PrivateReader;
use quorate_types::{CollectionId, Commitment, Height, TimestampMs};

/// The public facts about a private record as of one block.
struct Record {
    collection: CollectionId,
    commitment: Commitment,
    entry: RecordEntry,
    height: Height,
    time_ms: TimestampMs,
}

pub(crate) async fn page(
    explorer: Explorer,
    Segment((id, commitment)): Segment<(String, String)>,
    filters: Filters,
) -> Result<Html> {
    let collection: CollectionId = parse_id("id", &id)?;
    let commitment: Commitment = parse_id("commitment", &commitment)?;
    let record = explorer.read(move |reader| read(reader, collection, commitment)).await?;

    let filters = filters.only(&["before"]);
    let found = transaction_list::search(&explorer, &filters.clone().with("commitment", commitment)).await;
    let path = record_path(collection, commitment);
    let transactions = match found {
        Ok(page) => Ok(transaction_list::results(&explorer, &path, &filters, page, None).await),
        Err(error) => Err(error),
    };
    let json = format!("/v1/collections/{collection}/records/{commitment}");
    let body = html! {
        h1 { "Private record" }
        (facts(&explorer.labels(), &record))
        (verify::json_and_proof(&json, "collection_record", &format!("collection={collection}&commitment={commitment}")))
        p.note {
            "The contents are not on the chain, and the explorer never shows them. "
            @if record.entry.erased || record.entry.is_expired(record.time_ms) { "The members' vaults no longer serve them." }
            @else { "Members can read them with " code { "quorate private get" } "." }
        }
        h2 { "Transactions that committed or erased this record" }
        (section("Cannot load the transactions", transactions))
    };
    Ok(layout::page("Private record", &body))
}

fn read(reader: &Reader, collection: CollectionId, commitment: Commitment) -> Result<Record> {
    let at_tip = |state: &StateAt| {
        let height = state.height();
        let time_ms = state.tip().timestamp_ms;
        let entry = state.convert_read(state.record_entry(collection, commitment))?;
        Ok(entry.map(|entry| Record { collection, commitment, entry, height, time_ms }))
    };
    reader.at_tip(at_tip)?.ok_or_else(|| ExplorerError::NotFound {
        what: format!("committed record {commitment} in the collection {collection}"),
        height: reader.tip().height,
    })
}

fn facts(labels: &Labels<'_>, record: &Record) -> Html {
    let Record { collection, commitment, ref entry, height, time_ms } = *record;
    let previous = entry.previous.some().map(|previous| record_link(collection, previous));
    // The script adds an age to each `time` element, which would be wrong for a time in the future.
    let expiry =
        if entry.expiry_ms == TimestampMs::ZERO { "never".to_owned() } else { entry.expiry_ms.utc() };
    layout::facts(&[
        ("Commitment", full(&commitment.to_string())),
        ("Collection", private_data::collection(labels, collection)),
        ("Number", html! { (entry.number) }),
        ("State", record_state(collection, entry, time_ms)),
        ("Writer", member(labels, entry.writer)),
        ("Committed", time(entry.time_ms)),
        ("Expiry", html! { (expiry) }),
        ("Previous in the list", previous.unwrap_or_else(|| html! { "none" })),
        ("As of", as_of(height)),
    ])
}
