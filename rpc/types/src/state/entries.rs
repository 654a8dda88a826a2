//! Data, documents, and any entry by its key.

use super::read::{After, state_call};
use quorate_types::codec::{Bytes, List};
use quorate_types::instruction::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, METADATA_BYTES_MAX};
use quorate_types::proof::Hexed;
use quorate_types::state::{StateError, StateKey, StateReader, StateValue};
use quorate_types::{AccountId, Digest, Height, TimestampMs};
use serde::{Deserialize, Serialize};

/// Most keys of `data_many`.
pub const DATA_KEYS_MAX: usize = 32;

state_call! {
    /// A data entry.
    Data = "data" -> DataView {
        /// The account whose namespace the key is in.
        namespace: AccountId,
        /// The key within the namespace, hex.
        key: Bytes<DATA_KEY_BYTES_MAX>,
    }
    named |this| format!("such data entry in the namespace of {}", this.namespace);
    read data
}

state_call! {
    /// Up to 32 data entries of one namespace, at one height and with one proof.
    DataMany = "data_many" -> DataManyView {
        /// The account whose namespace the keys are in.
        namespace: AccountId,
        /// The keys within the namespace, hex.
        keys: List<Bytes<DATA_KEY_BYTES_MAX>, 1, DATA_KEYS_MAX>,
    }
    named |this| format!("namespace {}", this.namespace);
    read data_many
}

state_call! {
    /// That an account has anchored a document, and when.
    Document = "document" -> DocumentView {
        /// Who anchored it.
        account: AccountId,
        /// Its hash.
        digest: Digest,
    }
    named |this| format!("document {} of {}", this.digest, this.account);
    read document
}

state_call! {
    /// Any entry of the state by its key. An entry that is not there has the value `null`.
    QueryState = "query_state" -> EntryView {
        /// Canonical bytes of the key, hex.
        key: Hexed<StateKey>,
    }
    named |this| format!("entry {:?}", this.key.0);
    read entry
}

/// Of `data`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DataView {
    /// In whose namespace.
    pub namespace: AccountId,
    /// Its key.
    pub key: Bytes<DATA_KEY_BYTES_MAX>,
    /// Its bytes.
    pub value: Bytes<DATA_VALUE_BYTES_MAX>,
    /// Who may change it.
    pub owner: AccountId,
    /// The height at which it was last written.
    pub written: Height,
}

/// Of `data_many`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DataManyView {
    /// One for each key, in their order; `null`: there is none.
    pub entries: Vec<Option<Written>>,
}

/// A data entry's value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Written {
    /// Its bytes.
    pub value: Bytes<DATA_VALUE_BYTES_MAX>,
    /// The height at which it was last written.
    pub written: Height,
}

/// Of `document`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DocumentView {
    /// Who anchored it.
    pub account: AccountId,
    /// Its hash.
    pub digest: Digest,
    /// Its length, bytes, as they said.
    pub size: u64,
    /// What they said of it.
    pub metadata: Bytes<METADATA_BYTES_MAX>,
    /// The height at which it was anchored.
    pub anchored: Height,
    /// The time of that block.
    pub anchored_ms: TimestampMs,
}

/// Of `query_state`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EntryView {
    /// Canonical bytes of the key.
    pub key: Hexed<StateKey>,
    /// Canonical bytes of the value; `null`: there is none.
    pub value: Option<Hexed<StateValue>>,
}

fn data<S: StateReader>(call: &Data, state: &S, _: After) -> Result<Option<DataView>, StateError> {
    let Some(entry) = state.data_entry(call.namespace, &call.key)? else { return Ok(None) };
    let (namespace, key) = (call.namespace, call.key.clone());
    Ok(Some(DataView { namespace, key, value: entry.value, owner: entry.owner, written: entry.height }))
}

fn data_many<S: StateReader>(
    call: &DataMany,
    state: &S,
    _: After,
) -> Result<Option<DataManyView>, StateError> {
    let mut entries = Vec::new();
    for key in call.keys.iter() {
        let entry = state.data_entry(call.namespace, key)?;
        entries.push(entry.map(|entry| Written { value: entry.value, written: entry.height }));
    }
    Ok(Some(DataManyView { entries }))
}

fn document<S: StateReader>(
    call: &Document,
    state: &S,
    _: After,
) -> Result<Option<DocumentView>, StateError> {
    let (account, digest) = (call.account, call.digest);
    let Some(StateValue::Document(document)) = state.get(&StateKey::Document(account, digest))? else {
        return Ok(None);
    };
    Ok(Some(DocumentView {
        account,
        digest,
        size: document.size,
        metadata: document.metadata,
        anchored: document.height,
        anchored_ms: document.timestamp_ms,
    }))
}

fn entry<S: StateReader>(call: &QueryState, state: &S, _: After) -> Result<Option<EntryView>, StateError> {
    Ok(Some(EntryView { key: call.key.clone(), value: state.get(&call.key.0)?.map(Hexed) }))
}
