//! The terms (members and rules) of a private data collection, and the members' signatures on them (rules P2, P3 in
//! `docs/internals/private-data.md`).

use super::{MEMBERS_MAX, PRIVATE_NAME_BYTES_MAX};
use crate::codec::{List, Text};
use crate::crypto::{Domain, SecretKey, hash, verify_strict};
use crate::ids::{ChainId, CollectionId, OrganisationId, PublicKey, Signature, TimestampMs};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// An organisation's membership of a collection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "CollectionMember"))]
#[serde(deny_unknown_fields)]
pub struct Member {
    /// The member's id, which is its identity key.
    pub organisation: OrganisationId,
    /// Whether the member may write records. Every member may read.
    pub writes: bool,
    /// The time of the oldest records that the member may read, in Unix milliseconds. With 0, it reads all records.
    pub since_ms: TimestampMs,
}

/// The terms under which the members of a collection share its records.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "CollectionTerms"))]
#[serde(deny_unknown_fields)]
pub struct Terms {
    /// The collection's public name. The chain does not make names unique.
    pub name: Text<PRIVATE_NAME_BYTES_MAX>,
    /// The version of the terms, starting at 1.
    pub version: u32,
    /// The members, in strictly ascending order of organisation.
    pub members: List<Member, 1, MEMBERS_MAX>,
    /// The number of members that must store a record before it can be committed.
    pub copies: u8,
    /// The number of members that must agree to erase a record.
    pub erasers: u8,
    /// The time after which a new record expires, in milliseconds. With 0, records never expire.
    pub lifetime_ms: u64,
    /// The latest block time at which these terms can be adopted, in Unix milliseconds.
    pub until_ms: TimestampMs,
}

/// The reason why the terms (members and rules) of a private data collection are invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TermsError {
    /// The version number of the collection's terms is 0, although versions start at 1.
    #[error("the version of the terms must be at least 1")]
    Version,
    /// The collection's member organisations are unsorted or repeated.
    #[error("the members must be distinct and in ascending order of organisation")]
    Order,
    /// The named number of members that must store a record (`copies`) or agree to erase one (`erasers`) is 0
    /// or exceeds the collection's members.
    #[error("`{0}` must be between 1 and the number of members")]
    Count(&'static str),
    /// The time from which this member organisation may read the collection's records (`since_ms`) is in the
    /// future.
    #[error("`since_ms` of the member {0} is later than the block time")]
    Since(OrganisationId),
}

/// An organisation's signature on the terms of a collection, made with its identity key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct TermsSignature {
    /// The organisation that signed.
    pub organisation: OrganisationId,
    /// The signature on the collection's id and the terms.
    pub signature: Signature,
}

/// The signatures on a private data collection's new terms, by its new and previous member organisations, in
/// strictly ascending order of organisation.
pub type TermsSignatures = List<TermsSignature, 1, { 2 * MEMBERS_MAX }>;

impl Terms {
    /// Returns the hash of the private data collection's terms (its members and rules). The hash of a
    /// collection's first terms is also its id.
    #[must_use]
    pub fn id(&self) -> CollectionId {
        CollectionId(hash(Domain::Collection, self))
    }

    /// Returns an organisation's membership of the private data collection, or `None` if it is not a member.
    #[must_use]
    pub fn member(&self, organisation: OrganisationId) -> Option<&Member> {
        self.members.iter().find(|member| member.organisation == organisation)
    }

    /// Returns whether an organisation may read a private record that was committed at `time_ms`.
    #[must_use]
    pub fn may_read(&self, organisation: OrganisationId, time_ms: TimestampMs) -> bool {
        self.member(organisation).is_some_and(|member| member.since_ms <= time_ms)
    }

    /// Checks a private data collection's terms (members and rules) as far as is possible without the
    /// ledger's state, for a block with the time `at`.
    ///
    /// # Errors
    /// Returns the first rule that the terms violate.
    pub fn check(&self, at: TimestampMs) -> Result<(), TermsError> {
        let is_count = |count: u8| (1..=self.members.len()).contains(&usize::from(count));
        Err(match self.members.iter().find(|member| member.since_ms > at) {
            _ if self.version == 0 => TermsError::Version,
            _ if !self.members.is_sorted_by(|a, b| a.organisation < b.organisation) => TermsError::Order,
            _ if !is_count(self.copies) => TermsError::Count("copies"),
            _ if !is_count(self.erasers) => TermsError::Count("erasers"),
            Some(member) => TermsError::Since(member.organisation),
            None => return Ok(()),
        })
    }

    /// Signs the terms (members and rules) of a private data collection with an organisation's identity key.
    #[must_use]
    pub fn sign(&self, chain: ChainId, collection: CollectionId, identity: &SecretKey) -> TermsSignature {
        let signature = identity.sign(Domain::Terms, chain, &(collection, self));
        TermsSignature { organisation: OrganisationId(identity.public().0), signature }
    }

    /// Returns whether an organisation's signature on the terms (members and rules) of a private data
    /// collection is valid for this chain and collection.
    #[must_use]
    pub fn verify(&self, chain: ChainId, collection: CollectionId, signed: &TermsSignature) -> bool {
        let key = PublicKey(signed.organisation.0);
        verify_strict(key, Domain::Terms, chain, &(collection, self), &signed.signature)
    }
}
