//! The methods with which a vault (an organisation's record store) reveals chosen fields of its private records to someone
//! outside their collection. Rule P26 in `docs/internals/private-data.md` specifies such a disclosure.

use super::disclosure::OpenedRecord;
use super::fields::hidden_debug;
use super::records::RecordState;
use crate::call::{call, custom_schema};
use quorate_types::codec::List;
use quorate_types::private::FIELDS_MAX;
use quorate_types::{CollectionId, Commitment, Height};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Map, Value};

/// The maximum number of private records in one request of `private_open`.
pub const OPEN_RECORDS_MAX: usize = 100;

call! {
    /// Returns a disclosure file, which proves chosen fields of a committed record to an outsider.
    #[non_exhaustive]
    PrivateDisclose = "private_disclose" -> PrivateDiscloseView {
        /// The collection's id.
        collection: CollectionId,
        /// The record's commitment.
        commitment: Commitment,
        /// The names of the fields to disclose, or the string `"all"`. The record must have each named field.
        fields: ChosenFields,
        /// Whether to add the proof of the committing transaction, which shows who signed storage receipts. It also
        /// reveals the transaction's other steps.
        receipts: bool = false,
        /// Whether to disclose a record that was erased after this organisation had been removed from the collection.
        retained: bool = false,
        /// The height that the node must have committed before it responds.
        min_height: Option<Height> = None,
    }
}

call! {
    /// Opens chosen fields of up to 100 records, for the disclosure of a whole collection. The response has no state proof.
    #[non_exhaustive]
    PrivateOpen = "private_open" -> PrivateOpenView {
        /// The collection's id.
        collection: CollectionId,
        /// The records' commitments.
        commitments: List<Commitment, 1, OPEN_RECORDS_MAX>,
        /// The names of the fields to open, or the string `"all"`. A record need not have each named field.
        fields: ChosenFields,
        /// Whether to open records that were erased after this organisation had been removed from the collection.
        retained: bool = false,
        /// The height that the node must have committed before it responds.
        min_height: Option<Height> = None,
    }
}

impl PrivateDisclose {
    /// Creates a request to disclose fields of a private record, without the receipts that show which members
    /// stored it.
    #[must_use]
    pub const fn new(collection: CollectionId, commitment: Commitment, fields: ChosenFields) -> Self {
        Self { collection, commitment, fields, receipts: false, retained: false, min_height: None }
    }
}

impl PrivateOpen {
    /// Creates a request to reveal chosen fields of private records.
    #[must_use]
    pub const fn new(
        collection: CollectionId,
        commitments: List<Commitment, 1, OPEN_RECORDS_MAX>,
        fields: ChosenFields,
    ) -> Self {
        Self { collection, commitments, fields, retained: false, min_height: None }
    }
}

/// The fields of a private record that a disclosure reveals. In JSON, this is an array of names or the string
/// `"all"`.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum ChosenFields {
    /// Every field of the private record.
    All,
    /// The fields with these 1 to 256 names.
    Named(Vec<String>),
}

impl ChosenFields {
    /// Returns whether the field with this name is chosen.
    #[must_use]
    pub fn contains(&self, name: &str) -> bool {
        match self {
            Self::All => true,
            Self::Named(names) => names.iter().any(|chosen| chosen == name),
        }
    }

    /// Returns the position of the first chosen field name for which `exists` is false, starting at 1. An
    /// error message can show that number without revealing the name.
    #[must_use]
    pub fn first_missing(&self, exists: impl Fn(&str) -> bool) -> Option<usize> {
        let Self::Named(names) = self else { return None };
        names.iter().position(|name| !exists(name)).map(|index| index + 1)
    }
}

impl Serialize for ChosenFields {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::All => serializer.serialize_str("all"),
            Self::Named(names) => names.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for ChosenFields {
    // Serde's own messages would repeat a name.
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let chosen = match Value::deserialize(deserializer)? {
            Value::String(word) if word == "all" => Some(Self::All),
            Value::Array(names) if (1..=FIELDS_MAX).contains(&names.len()) => names
                .iter()
                .map(|name| name.as_str().map(str::to_owned))
                .collect::<Option<_>>()
                .map(Self::Named),
            _ => None,
        };
        chosen.ok_or_else(|| {
            D::Error::custom(format_args!("`fields` must be an array of 1 to {FIELDS_MAX} names, or \"all\""))
        })
    }
}

custom_schema!(ChosenFields, {
    "description": "The names of fields, or \"all\" for every field.",
    "anyOf": [
        { "type": "array", "items": { "type": "string" }, "minItems": 1, "maxItems": FIELDS_MAX },
        { "const": "all" }
    ]
});

/// The response of `private_disclose`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PrivateDiscloseView {
    /// The disclosure file, which is a saved proof. Save it as JSON, and check it with `quorate proof verify`.
    pub file: Map<String, Value>,
}

/// The response of `private_open`. It covers the first records of the request, and at least one. It ends early once
/// the vault has read 1 MiB, so request the remaining records again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PrivateOpenView {
    /// The opened records, in the order of the request.
    pub records: Vec<OpenedRecord>,
    /// The requested records for which the vault revealed no field.
    pub unopened: Vec<UnopenedRecord>,
}

/// A record for which `private_open` revealed no field.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct UnopenedRecord {
    /// The record's commitment.
    pub commitment: Commitment,
    /// The record's state in this vault. With `available`, the record has none of the chosen fields.
    pub state: RecordState,
}

hidden_debug!(ChosenFields, PrivateDiscloseView);
