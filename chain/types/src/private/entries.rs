//! The values of the state entries for private data: organisations' vaults (stores), shared collections and their
//! records (rule P13 in `docs/internals/private-data.md`).

use super::terms::{Terms, TermsSignatures};
use super::vaults::VaultDescriptor;
use crate::ids::{AccountId, Commitment, OrganisationId, Signature, TimestampMs};
use borsh::{BorshDeserialize, BorshSerialize};

/// An organisation's current vault descriptor, which lists the servers (vaults) that store its private data.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct VaultsEntry {
    /// The keys and addresses of the organisation's private data stores (vaults).
    pub descriptor: VaultDescriptor,
    /// The signature of the organisation's identity key on the list of its private data vaults.
    pub signature: Signature,
}

/// The state entry with a private data collection's current terms (its members and rules).
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct CollectionEntry {
    /// The private data collection's terms (its members and rules).
    pub terms: Terms,
    /// The signatures with which the member organisations adopted the collection's terms (its members and
    /// rules).
    pub signatures: TermsSignatures,
    /// The account whose storage quota is charged for this entry.
    pub payer: AccountId,
}

/// The end of a private data collection's linked list of records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct CollectionHead {
    /// The number of private records that the collection has ever contained.
    pub count: u64,
    /// The commitment (identifying hash) of the collection's last private record, or [`Commitment::NONE`] if
    /// there is none.
    pub last: Commitment,
}

/// The public facts that the chain stores about a private record, whose contents stay off the chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct RecordEntry {
    /// The private record's position in its collection, starting at 1.
    pub number: u64,
    /// The commitment (identifying hash) of the collection's previous private record, or [`Commitment::NONE`]
    /// for the first one.
    pub previous: Commitment,
    /// The organisation that wrote the private record.
    pub writer: OrganisationId,
    /// The time of the block that committed the private record.
    pub time_ms: TimestampMs,
    /// The time from which the private record is expired, or 0 if it never expires.
    pub expiry_ms: TimestampMs,
    /// The commitment (identifying hash) of the private record that replaced this one, or
    /// [`Commitment::NONE`].
    pub replaced_by: Commitment,
    /// Whether the collection's member organisations have erased the private record.
    pub erased: bool,
}

/// Returns whether a private record with this expiry time is expired in a block with the time `at`. An expiry
/// time of 0 means never.
#[must_use]
pub fn is_expired(expiry_ms: TimestampMs, at: TimestampMs) -> bool {
    expiry_ms != TimestampMs::ZERO && expiry_ms <= at
}

impl RecordEntry {
    /// Returns whether the private record is expired in a block with the time `at`.
    #[must_use]
    pub fn is_expired(&self, at: TimestampMs) -> bool {
        is_expired(self.expiry_ms, at)
    }

    /// Returns whether the private record is neither replaced, erased nor expired in a block with the time
    /// `at`.
    #[must_use]
    pub fn is_current(&self, at: TimestampMs) -> bool {
        self.replaced_by == Commitment::NONE && !self.erased && !self.is_expired(at)
    }
}
