//! The rows of private records and their collections. A collection's terms name the organisations that store its
//! records off the chain. The chain has only each record's hash, its commitment, so the rows hold only public facts.
//!
//! A record's number and expiry time depend on its collection's stored row, so its row is built when the batch is written.

use crate::tables::Row;
use crate::tables::Value::{self, Bool, Id, Null, Text};
use quorate_types::private::{RecordEntry, Terms};
use quorate_types::receipt::Event;
use quorate_types::{CollectionId, Commitment, Header, Height, Instruction, OrganisationId, TimestampMs};

/// A change to a private data collection or one of its records.
#[derive(Debug)]
pub(crate) struct PrivateChange {
    pub(crate) collection: CollectionId,
    pub(crate) height: Height,
    pub(crate) kind: PrivateChangeKind,
}

#[derive(Debug)]
pub(crate) enum PrivateChangeKind {
    Terms(Terms),
    Put { commitment: Commitment, writer: OrganisationId, time_ms: TimestampMs, replaces: Option<Commitment> },
    Erased(Commitment),
}

impl PrivateChange {
    /// Returns the change to a private data collection or record that an event reports, if any. `instruction`
    /// is the one that emitted the event.
    pub(crate) fn from_event(
        header: &Header,
        event: &Event,
        instruction: Option<&Instruction>,
    ) -> Option<Self> {
        let kind = match (event, instruction) {
            (Event::CollectionSet { .. }, Some(Instruction::SetCollection { terms, .. })) => {
                PrivateChangeKind::Terms(terms.clone())
            }
            (
                &Event::PrivatePut { commitment, .. },
                Some(&Instruction::PutPrivate { written_by: writer, replaces, .. }),
            ) => PrivateChangeKind::Put { commitment, writer, time_ms: header.timestamp_ms, replaces },
            (&Event::PrivateErased { commitment, .. }, _) => PrivateChangeKind::Erased(commitment),
            _ => return None,
        };
        Some(Self { collection: event.collection()?, height: header.height, kind })
    }
}

pub(crate) fn collection_row(id: CollectionId, terms: &Terms, records: u64, height: Height) -> Row {
    vec![
        Id(id.0),
        Text(terms.name.to_string()),
        Value::integer(terms.version),
        Value::json(&terms.members),
        Value::integer(terms.copies),
        Value::integer(terms.erasers),
        Value::integer(terms.lifetime_ms),
        Value::integer(records),
        Value::height(height),
    ]
}

pub(crate) fn record_row(
    collection: CollectionId,
    commitment: Commitment,
    record: &RecordEntry,
    height: Height,
) -> Row {
    vec![
        Id(collection.0),
        Id(commitment.0),
        Value::integer(record.number),
        Id(record.writer.0),
        Value::integer(record.time_ms.0),
        if record.expiry_ms == TimestampMs::ZERO { Null } else { Value::integer(record.expiry_ms.0) },
        Value::optional_id(record.replaced_by.some().map(|successor| successor.0)),
        Bool(record.erased),
        Value::height(height),
    ]
}
