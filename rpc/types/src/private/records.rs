//! The methods that write, read, search and erase private records.

use super::fields::Fields;
use crate::call::call;
use quorate_types::{AccountId, CollectionId, Commitment, Height, OrganisationId, Step, TimestampMs};
use serde::{Deserialize, Serialize};

/// The maximum number of private records in one response of `private_list`.
pub const PRIVATE_PAGE_MAX: u32 = 1_000;

call! {
    /// Stores a record in enough members' vaults, and returns the step that commits it. Nothing reaches the chain until
    /// the actor sends a transaction with that step.
    #[non_exhaustive]
    PrivatePut = "private_put" -> PrivatePutView {
        /// The collection's id.
        collection: CollectionId,
        /// The record's 1 to 256 fields, of at most 4 MiB in total.
        fields: Fields,
        /// The only account that can commit the record.
        actor: AccountId,
        /// The commitment of the current record that this one replaces.
        replaces: Option<Commitment> = None,
        /// The latest block time at which the record can be committed, in Unix milliseconds. The default is an hour
        /// from now.
        until_ms: Option<TimestampMs> = None,
        /// The height that the node must have committed before it responds.
        min_height: Option<Height> = None,
    }
}

call! {
    /// Returns the state of a private record, and its fields if this vault may serve them.
    #[non_exhaustive]
    PrivateGet = "private_get" -> PrivateRecord {
        /// The collection's id.
        collection: CollectionId,
        /// The record's commitment.
        commitment: Commitment,
        /// Whether to return the fields of a record that was erased after this organisation had been removed from the
        /// collection.
        retained: bool = false,
        /// The height that the node must have committed before it responds.
        min_height: Option<Height> = None,
    }
}

call! {
    /// Lists or searches the committed records of a collection in order. A page can be empty and still have a `next`.
    #[non_exhaustive]
    PrivateList = "private_list" -> PrivateListView {
        /// The collection's id.
        collection: CollectionId,
        /// The values that a record's fields must equal. Records that cannot be examined are reported separately.
        matching: Option<Fields> = None,
        /// Whether to leave out replaced, erased and expired records.
        current: bool = false,
        /// The number of the record after which the page starts. Pass `next` of the previous page.
        #[serde(default)]
        after: u64,
        /// The maximum number of records, from 1 to 1,000. The default is 100.
        #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 1000)))]
        limit: Option<u32> = None,
        /// The height that the node must have committed before it responds.
        min_height: Option<Height> = None,
    }
}

call! {
    /// Signs this organisation's consent to erase a record, and exchanges signatures with the other members. Once enough
    /// members have agreed, it returns the step that erases the record. Consent cannot be withdrawn.
    #[non_exhaustive]
    PrivateErase = "private_erase" -> PrivateEraseView {
        /// The collection's id.
        collection: CollectionId,
        /// The record's commitment.
        commitment: Commitment,
        /// Whether to delete only this vault's copy of a record that is not erased. Only a removed member can do that.
        own_copy: bool = false,
        /// The height that the node must have committed before it responds.
        min_height: Option<Height> = None,
    }
}

impl PrivatePut {
    /// Creates a request to store a private record that replaces none, with the default deadline.
    #[must_use]
    pub const fn new(collection: CollectionId, fields: Fields, actor: AccountId) -> Self {
        Self { collection, fields, actor, replaces: None, until_ms: None, min_height: None }
    }
}

impl PrivateGet {
    /// Creates a request to read the private record with this commitment.
    #[must_use]
    pub const fn new(collection: CollectionId, commitment: Commitment) -> Self {
        Self { collection, commitment, retained: false, min_height: None }
    }
}

impl PrivateList {
    /// Creates a request for the first page of all private records of a collection.
    #[must_use]
    pub const fn new(collection: CollectionId) -> Self {
        Self { collection, matching: None, current: false, after: 0, limit: None, min_height: None }
    }
}

impl PrivateErase {
    /// Creates a request to erase a private record.
    #[must_use]
    pub const fn new(collection: CollectionId, commitment: Commitment) -> Self {
        Self { collection, commitment, own_copy: false, min_height: None }
    }
}

/// The response of `private_put`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PrivatePutView {
    /// The commitment that identifies the record.
    pub commitment: Commitment,
    /// The `put_private` step that commits the record when it is sent in a transaction. It contains the
    /// storage receipts, which are the signatures by which the members' vaults confirm that they have stored
    /// the record. The step acts for the account that the request named as `actor`.
    pub step: Step,
}

impl PrivatePutView {
    /// Creates the response for a stored private record and the transaction step (instruction) that commits
    /// it.
    #[must_use]
    pub const fn new(commitment: Commitment, step: Step) -> Self {
        Self { commitment, step }
    }
}

/// The state of a private record in one organisation's vault (record store).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum RecordState {
    /// Neither the chain nor this vault knows the record.
    #[default]
    Unknown,
    /// The vault has the record, but it is not committed.
    Pending,
    /// The record is committed, and the vault has it.
    Available,
    /// The record is committed and readable, but the vault has not fetched it yet.
    NotFetched,
    /// The record is committed, but this organisation may not read it.
    NotReadable,
    /// The members have erased the record.
    Erased,
    /// The record has reached its expiry time.
    Expired,
}

impl RecordState {
    /// Returns the state's name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::Pending => "pending",
            Self::Available => "available",
            Self::NotFetched => "not_fetched",
            Self::NotReadable => "not_readable",
            Self::Erased => "erased",
            Self::Expired => "expired",
        }
    }
}

/// A private record as one vault knows it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PrivateRecord {
    /// The record's commitment.
    pub commitment: Commitment,
    /// The record's state in this vault.
    pub state: RecordState,
    /// Whether the record is committed, and neither replaced, erased nor expired.
    pub current: bool,
    /// The record's fields. They are present if the state is `pending` or `available`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fields: Option<Fields>,
    /// The organisation that wrote the record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub writer: Option<OrganisationId>,
    /// The position of a committed record in its collection, starting at 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub number: Option<u64>,
    /// The time of the block that committed the record, in Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_ms: Option<TimestampMs>,
    /// The block time from which a committed record is expired, in Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expiry_ms: Option<TimestampMs>,
    /// The record that replaced this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaced_by: Option<Commitment>,
    /// The conditions under which a pending record can be committed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pending: Option<PendingRecord>,
    /// The members whose consent to erase the record this vault has received.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub erasure_signers: Vec<OrganisationId>,
    /// Whether this vault keeps the erased record, because its organisation had been removed from the collection.
    #[serde(default, skip_serializing_if = "crate::call::is_default")]
    pub retained: bool,
}

/// The conditions under which a private record that is not committed yet was last offered to the other
/// members.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PendingRecord {
    /// The only account that can commit the record.
    pub actor: AccountId,
    /// The record that this one would replace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces: Option<Commitment>,
    /// The latest block time at which the record can be committed, in Unix milliseconds.
    pub until_ms: TimestampMs,
}

/// A page of `private_list`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PrivateListView {
    /// The records, in ascending order of number.
    pub records: Vec<PrivateRecord>,
    /// The records of this page that a search could not examine, and that may therefore match.
    pub unexamined: Vec<UnexaminedRecord>,
    /// The value of `after` for the next page, or `null` if this page reaches the end of the collection.
    pub next: Option<u64>,
    /// The height of the last block that the vault has applied.
    pub height: Height,
}

/// A committed private record whose fields a vault (record store) cannot read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct UnexaminedRecord {
    /// The record's position in its collection.
    pub number: u64,
    /// The record's commitment.
    pub commitment: Commitment,
    /// The reason why the vault cannot read the fields.
    pub state: RecordState,
}

/// The response of `private_erase`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PrivateEraseView {
    /// Whether the chain has already erased the record, or no longer lists it after disaster recovery.
    pub erased: bool,
    /// Whether this call has deleted the vault's own copy. It does so in place of giving consent if the organisation was
    /// removed from the collection, or if the chain no longer lists the record.
    pub deleted: bool,
    /// The members that have agreed so far.
    pub signers: Vec<OrganisationId>,
    /// The number of members that must agree.
    pub needed: u8,
    /// The `erase_private` step, once enough members have agreed. Any account can send it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub step: Option<Step>,
    /// The members whose vaults could not be sent this consent, each with the reason.
    pub silent: Vec<SilentMember>,
}

/// A member organisation of a private data collection whose vaults (record stores) did not respond, or
/// refused a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct SilentMember {
    /// The member's id.
    pub organisation: OrganisationId,
    /// The member's display name, which a chain admin has chosen.
    pub name: String,
    /// A description of the failure.
    pub reason: String,
}
