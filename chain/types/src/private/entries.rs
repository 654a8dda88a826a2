//! The values of the state entries for vaults, collections and records (P13).

use super::terms::{Terms, TermsSignatures};
use super::vaults::VaultDescriptor;
use crate::ids::{AccountId, Commitment, OrganisationId, Signature, TimestampMs};
use borsh::{BorshDeserialize, BorshSerialize};

/// An organisation's current vault descriptor.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct VaultsEntry {
    /// The keys and addresses of the organisation's vaults.
    pub descriptor: VaultDescriptor,
    /// The signature of the organisation's identity key.
    pub signature: Signature,
}

/// A collection's current terms.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct CollectionEntry {
    /// The terms.
    pub terms: Terms,
    /// The signatures with which the terms were adopted.
    pub signatures: TermsSignatures,
    /// The account whose storage quota is charged for this entry.
    pub payer: AccountId,
}

/// The end of a collection's list of records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct CollectionHead {
    /// The number of records that the collection has ever contained.
    pub count: u64,
    /// The last record, or [`Commitment::NONE`] if there is none.
    pub last: Commitment,
}

/// The public facts about a private record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct RecordEntry {
    /// The record's position in its collection, starting at 1.
    pub number: u64,
    /// The record with the previous number, or [`Commitment::NONE`] for the first one.
    pub previous: Commitment,
    /// The organisation that wrote the record.
    pub writer: OrganisationId,
    /// The time of the block that committed the record.
    pub time_ms: TimestampMs,
    /// The time from which the record is expired, or 0 if it never expires.
    pub expiry_ms: TimestampMs,
    /// The record that replaced this one, or [`Commitment::NONE`].
    pub replaced_by: Commitment,
    /// Whether the members have erased the record.
    pub erased: bool,
}

/// Returns whether a record with this expiry time is expired in a block with the time `at`. An expiry time of 0 means never.
#[must_use]
pub fn is_expired(expiry_ms: TimestampMs, at: TimestampMs) -> bool {
    expiry_ms != TimestampMs::ZERO && expiry_ms <= at
}

impl RecordEntry {
    /// Returns whether the record is expired in a block with the time `at`.
    #[must_use]
    pub fn is_expired(&self, at: TimestampMs) -> bool {
        is_expired(self.expiry_ms, at)
    }

    /// Returns whether the record is neither replaced, erased nor expired in a block with the time `at`.
    #[must_use]
    pub fn is_current(&self, at: TimestampMs) -> bool {
        self.replaced_by == Commitment::NONE && !self.erased && !self.is_expired(at)
    }
}
