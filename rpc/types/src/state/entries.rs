//! Methods that read data entries, recorded document hashes and raw state entries.

use super::read::state_call;
use crate::address::visible;
use quorate_types::codec::{Bytes, List};
use quorate_types::instruction::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, METADATA_BYTES_MAX};
use quorate_types::proof::HexEncoded;
use quorate_types::state::{StateError, StateKey, StateReader, StateValue};
use quorate_types::{AccountId, Digest, Height, TimestampMs};
use serde::{Deserialize, Serialize};

/// The maximum number of keys in one `data_many` request.
pub const DATA_KEYS_MAX: usize = 32;

state_call! {
    /// Returns a data entry, which is a value stored under a key in an account's namespace.
    Data = "data" -> DataView {
        /// The address of the account whose namespace contains the entry.
        namespace: AccountId,
        /// The entry's key within the namespace, in hexadecimal.
        key: Bytes<DATA_KEY_BYTES_MAX>,
    }
    named |this| format!("data entry with this key in the namespace of account {}", visible(this.namespace));
    read |call, state, _| data(call, state)
}

state_call! {
    /// Returns up to 32 data entries of one namespace, read at the same height and covered by one proof.
    DataMany = "data_many" -> DataManyView {
        /// The address of the account whose namespace contains the entries.
        namespace: AccountId,
        /// The entries' keys within the namespace, in hexadecimal.
        keys: List<Bytes<DATA_KEY_BYTES_MAX>, 1, DATA_KEYS_MAX>,
    }
    named |this| format!("namespace {}", visible(this.namespace));
    read |call, state, _| data_many(call, state).map(Some)
}

state_call! {
    /// Returns the record of a document hash that an account has anchored on the chain, including its time.
    Document = "document" -> DocumentView {
        /// The address of the account that anchored the document.
        account: AccountId,
        /// The hash of the document.
        digest: Digest,
    }
    named |this| format!("document {} anchored by account {}", this.digest, visible(this.account));
    read |call, state, _| document(call, state)
}

state_call! {
    /// Returns any raw state entry by its encoded key, with the value `null` if the entry does not exist.
    QueryState = "query_state" -> EntryView {
        /// The binary encoding of the state key, in hexadecimal.
        key: HexEncoded<StateKey>,
    }
    named |this| format!("state entry {:?}", this.key.0);
    read |call, state, _| entry(call, state).map(Some)
}

/// A data entry, as returned by `data`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DataView {
    /// The account whose namespace contains the entry.
    pub namespace: AccountId,
    /// The entry's key within the namespace.
    pub key: Bytes<DATA_KEY_BYTES_MAX>,
    /// The value of the entry.
    pub value: Bytes<DATA_VALUE_BYTES_MAX>,
    /// The account that owns the entry and may change it.
    pub owner: AccountId,
    /// The height of the block that last wrote the entry.
    pub written: Height,
}

/// Several data entries, as returned by `data_many`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DataManyView {
    /// One item for each requested key, in the order of the request. An item is `null` if its entry does not exist.
    pub entries: Vec<Option<Written>>,
}

/// The value of a data entry, with the height at which it was written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Written {
    /// The value of the entry.
    pub value: Bytes<DATA_VALUE_BYTES_MAX>,
    /// The height of the block that last wrote the entry.
    pub written: Height,
}

/// The record of an anchored document, as returned by `document`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DocumentView {
    /// The account that anchored the document.
    pub account: AccountId,
    /// The hash of the document.
    pub digest: Digest,
    /// The size of the document in bytes, as declared by the account.
    pub size: u64,
    /// The metadata that the account attached to the document.
    pub metadata: Bytes<METADATA_BYTES_MAX>,
    /// The height of the block in which the document was anchored.
    pub anchored: Height,
    /// The timestamp of the block in which the document was anchored, in Unix milliseconds.
    pub anchored_ms: TimestampMs,
}

/// A raw state entry, as returned by `query_state`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EntryView {
    /// The binary encoding of the state key, in hexadecimal.
    pub key: HexEncoded<StateKey>,
    /// The binary encoding of the value in hexadecimal, or `null` if the entry does not exist.
    pub value: Option<HexEncoded<StateValue>>,
}

fn data(call: &Data, state: &impl StateReader) -> Result<Option<DataView>, StateError> {
    let Some(entry) = state.data_entry(call.namespace, &call.key)? else { return Ok(None) };
    let namespace = call.namespace;
    let key = call.key.clone();
    Ok(Some(DataView { namespace, key, value: entry.value, owner: entry.owner, written: entry.height }))
}

fn data_many(call: &DataMany, state: &impl StateReader) -> Result<DataManyView, StateError> {
    let mut entries = Vec::new();
    for key in call.keys.iter() {
        let entry = state.data_entry(call.namespace, key)?;
        entries.push(entry.map(|entry| Written { value: entry.value, written: entry.height }));
    }
    Ok(DataManyView { entries })
}

fn document(call: &Document, state: &impl StateReader) -> Result<Option<DocumentView>, StateError> {
    let account = call.account;
    let digest = call.digest;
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

fn entry(call: &QueryState, state: &impl StateReader) -> Result<EntryView, StateError> {
    Ok(EntryView { key: call.key.clone(), value: state.get(&call.key.0)?.map(HexEncoded) })
}
