//! The methods that read the public state of private data collections, their records and the vaults that
//! store them. They need no token, and support proofs.

use crate::state::{After, state_call};
use quorate_types::private::{RecordEntry, Terms, TermsSignatures, VaultDescriptor};
use quorate_types::state::{PrivateReader, StateError, StateKey, StateReader, StateValue};
use quorate_types::{AccountId, CollectionId, Commitment, OrganisationId, Signature, TimestampMs};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};

/// The maximum number of private records in one response of `collection_records`.
pub const COLLECTION_PAGE_MAX: u32 = 1_000;
const DEFAULT_LIMIT: u32 = 100;

// The proof of a page also covers the collection's head.
const _: () = assert!((COLLECTION_PAGE_MAX as usize) < quorate_types::proof::ENTRIES_MAX);

state_call! {
    /// Returns the keys and addresses of an organisation's vaults, with the signature of its identity key.
    #[non_exhaustive]
    VaultsOf = "vaults" -> VaultsView {
        /// The organisation's id.
        organisation: OrganisationId,
    }
    named |this| format!("vault descriptor of organisation {}", this.organisation);
    read |call, state, _| vaults(call, state)
}

state_call! {
    /// Returns the current terms of a collection of private records, their signatures, and the number of records.
    #[non_exhaustive]
    CollectionOf = "collection" -> CollectionView {
        /// The collection's id.
        collection: CollectionId,
    }
    named |this| format!("collection {}", this.collection);
    read |call, state, _| collection(call, state)
}

state_call! {
    /// Returns the public facts about a private record, such as its writer and whether it is current.
    #[non_exhaustive]
    CollectionRecord = "collection_record" -> RecordView {
        /// The collection's id.
        collection: CollectionId,
        /// The record's commitment.
        commitment: Commitment,
    }
    named |this| record_name(this.collection, Some(this.commitment));
    read |call, state, after| record(call, state, after)
}

state_call! {
    /// Lists the public facts about a collection's records, newest first. A proof shows that none is left out.
    #[non_exhaustive]
    CollectionRecords = "collection_records" -> RecordsView {
        /// The collection's id.
        collection: CollectionId,
        /// The commitment of the page's first record. The default is the newest record. Pass `next` of the previous page.
        from: Option<Commitment> = None,
        /// The maximum number of records, from 1 to 1,000. The default is 100.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "page_size")]
        #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 1000)))]
        limit: Option<u32>,
    }
    named |this| record_name(this.collection, this.from);
    read |call, state, after| records(call, state, after)
}

/// An organisation's vaults (its stores of private records), as returned by `vaults`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct VaultsView {
    /// The organisation's current vault descriptor, which lists the keys and addresses of its vaults.
    pub descriptor: VaultDescriptor,
    /// The signature of the organisation's identity key on the descriptor.
    pub signature: Signature,
}

/// A collection of private records, as returned by `collection`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CollectionView {
    /// The collection's id.
    pub collection: CollectionId,
    /// The current terms of the collection, which are its members and rules.
    pub terms: Terms,
    /// The members' identity key signatures with which the collection's current terms (members and rules)
    /// were adopted.
    pub signatures: TermsSignatures,
    /// The account whose state quota pays for the collection's terms (its members and rules).
    pub payer: AccountId,
    /// The number of records that the collection has ever contained.
    pub count: u64,
    /// The commitment of the newest record, or `null` if there is none.
    pub last: Option<Commitment>,
}

/// The public facts about a private record, as returned by `collection_record`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RecordView {
    /// The record's collection.
    pub collection: CollectionId,
    /// The record's commitment.
    pub commitment: Commitment,
    /// The record's position in its collection, starting at 1.
    pub number: u64,
    /// The record with the previous number, or `null` for the first record.
    pub previous: Option<Commitment>,
    /// The organisation that wrote the record.
    pub writer: OrganisationId,
    /// The time of the block that committed the record, in Unix milliseconds.
    pub time_ms: TimestampMs,
    /// The block time from which the record is expired in Unix milliseconds, or `null` if it never expires.
    pub expiry_ms: Option<TimestampMs>,
    /// The record that replaced this one, or `null`.
    pub replaced_by: Option<Commitment>,
    /// Whether the members have erased the record.
    pub erased: bool,
    /// Whether the record is expired at the height that was read.
    pub expired: bool,
    /// Whether the record is neither replaced, erased nor expired at the height that was read.
    pub current: bool,
}

impl RecordView {
    /// Describes a private record's state entry in the state after a block with the time `at`.
    #[must_use]
    pub fn new(
        collection: CollectionId,
        commitment: Commitment,
        entry: &RecordEntry,
        at: TimestampMs,
    ) -> Self {
        Self {
            collection,
            commitment,
            number: entry.number,
            previous: entry.previous.some(),
            writer: entry.writer,
            time_ms: entry.time_ms,
            expiry_ms: (entry.expiry_ms != TimestampMs::ZERO).then_some(entry.expiry_ms),
            replaced_by: entry.replaced_by.some(),
            erased: entry.erased,
            expired: entry.is_expired(at),
            current: entry.is_current(at),
        }
    }
}

/// A page of a collection's records, as returned by `collection_records`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RecordsView {
    /// The collection's id.
    pub collection: CollectionId,
    /// The number of records that the collection has ever contained.
    pub count: u64,
    /// Consecutive records, newest first.
    pub records: Vec<RecordView>,
    /// The value of `from` for the next page, or `null` if this page reaches the collection's first record.
    pub next: Option<Commitment>,
}

fn page_size<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<u32>, D::Error> {
    match Option::<u32>::deserialize(deserializer)? {
        Some(limit) if !(1..=COLLECTION_PAGE_MAX).contains(&limit) => {
            Err(D::Error::custom(format_args!("`limit` must be between 1 and {COLLECTION_PAGE_MAX}")))
        }
        limit => Ok(limit),
    }
}

fn record_name(collection: CollectionId, commitment: Option<Commitment>) -> String {
    match commitment {
        Some(commitment) => format!("record {commitment} in collection {collection}"),
        None => format!("collection {collection}"),
    }
}

fn vaults(call: &VaultsOf, state: &impl StateReader) -> Result<Option<VaultsView>, StateError> {
    let entry = state.vaults_entry(call.organisation)?;
    Ok(entry.map(|entry| VaultsView { descriptor: entry.descriptor, signature: entry.signature }))
}

fn collection(call: &CollectionOf, state: &impl StateReader) -> Result<Option<CollectionView>, StateError> {
    let Some(entry) = state.collection_entry(call.collection)? else { return Ok(None) };
    let head = state.collection_head(call.collection)?;
    Ok(Some(CollectionView {
        collection: call.collection,
        terms: entry.terms,
        signatures: entry.signatures,
        payer: entry.payer,
        count: head.count,
        last: head.last.some(),
    }))
}

fn record(
    call: &CollectionRecord,
    state: &impl StateReader,
    after: After,
) -> Result<Option<RecordView>, StateError> {
    let entry = state.record_entry(call.collection, call.commitment)?;
    Ok(entry.map(|entry| RecordView::new(call.collection, call.commitment, &entry, after.timestamp_ms)))
}

fn records(
    call: &CollectionRecords,
    state: &impl StateReader,
    after: After,
) -> Result<Option<RecordsView>, StateError> {
    let collection = call.collection;
    let Some(StateValue::CollectionHead(head)) = state.get(&StateKey::CollectionHead(collection))? else {
        return Ok(None);
    };
    let mut records = Vec::new();
    let mut next = call.from.or(head.last.some());
    for _ in 0..call.limit.unwrap_or(DEFAULT_LIMIT).min(COLLECTION_PAGE_MAX) {
        let Some(commitment) = next else { break };
        let Some(view) = record(&CollectionRecord::new(collection, commitment), state, after)? else {
            return Ok(None);
        };
        next = view.previous;
        records.push(view);
    }
    Ok(Some(RecordsView { collection, count: head.count, records, next }))
}
