//! The messages between private data vaults, in the canonical binary encoding.
//!
//! The discriminants never change meaning. A vault ignores a message that it cannot decode. Rules such as P15 are in
//! `docs/internals/private-data.md`.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{Bytes, List};
use quorate_types::crypto::{Domain, hash};
use quorate_types::private::{
    ErasureConsent, MEMBERS_MAX, StorageClaim, Terms, VaultDescriptor, VaultSignature,
};
use quorate_types::{ChainId, CollectionId, Commitment, Digest, Height, OrganisationId, TimestampMs};

/// Maximum size of a record's contents that are sent inline with the request to store it (an offer). The
/// receiver fetches larger contents.
pub const INLINE_BYTES_MAX: usize = 48 * 1024;
/// Maximum size of the contents in one response. A slow link still delivers this much before the request times out.
pub const PART_BYTES_MAX: usize = 512 * 1024;
/// Maximum number of records in one fetch.
pub const FETCH_RECORDS_MAX: usize = 256;
/// Maximum number of records that a vault's status report lists as ones whose erasure it has consented to.
pub const REPORTED_ERASURES_MAX: usize = 100;

/// A private record's encoded contents, or a part of them. `Debug` output omits the bytes.
#[derive(Clone, derive_more::Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[debug("Payload(..)")]
pub struct Payload<const MAX: usize>(pub Bytes<MAX>);

impl<const MAX: usize> Payload<MAX> {
    /// Copies bytes into a payload. Returns `None` if there are more than `MAX`.
    #[must_use]
    pub fn of(bytes: &[u8]) -> Option<Self> {
        (bytes.len() <= MAX).then(|| Bytes::new(bytes.to_vec()).ok().map(Self))?
    }
}

/// The versions of a collection's terms (members and rules) and of the members' vault descriptors (keys) by
/// which a vault decides who may read that collection's private records.
///
/// Contents travel with their sender's view, and a vault stores them only if its own is at least as new. A vault to which
/// the validators show an old state therefore gets nothing that it could pass to a removed member or a revoked key (P15).
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct View {
    /// The chain for which the collection's terms and the members' vault descriptors are signed.
    pub chain: ChainId,
    /// The version of the collection's terms (members and rules).
    pub version: u32,
    /// The hash of the collection's terms (members and rules).
    pub terms: CollectionId,
    /// The identifiers of the vault descriptors (key lists) of those collection members that have published
    /// one.
    pub descriptors: List<DescriptorId, 0, MEMBERS_MAX>,
}

impl View {
    /// Creates the summary of a vault's access rules for a collection with these terms, and finds the
    /// members' descriptors with `descriptor`.
    pub fn new(
        chain: ChainId,
        terms: &Terms,
        descriptor: impl Fn(OrganisationId) -> Option<DescriptorId>,
    ) -> Self {
        let descriptors = terms.members.iter().filter_map(|member| descriptor(member.organisation));
        let descriptors = List::new(descriptors.collect()).unwrap_or_default();
        Self { chain, version: terms.version, terms: terms.id(), descriptors }
    }
}

/// The identity of a vault descriptor, which lists an organisation's vault keys and addresses. An
/// organisation can sign two with the same serial number, of which the chain adopts only one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct DescriptorId {
    /// The descriptor's organisation.
    pub organisation: OrganisationId,
    /// The vault descriptor's serial number, which rises with each replacement.
    pub serial: u64,
    /// The hash of the descriptor.
    pub hash: Digest,
}

impl From<&VaultDescriptor> for DescriptorId {
    fn from(descriptor: &VaultDescriptor) -> Self {
        let hash = Digest(hash(Domain::Vaults, descriptor));
        Self { organisation: descriptor.organisation, serial: descriptor.serial, hash }
    }
}

/// A writing vault's request that another vault store a private record that is not committed yet, and sign a
/// storage receipt for it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Offer {
    /// The statement that the receiving vault signs to confirm that it has stored the record.
    pub claim: StorageClaim,
    /// The writing organisation, to which the sender's key must belong.
    pub writer: OrganisationId,
    /// The versions of the collection's terms and of the vault descriptors by which the sender decides who
    /// may read.
    pub view: View,
    /// The size of the encoded contents.
    pub bytes: u32,
    /// The encoded contents, if they are small.
    pub contents: Option<Payload<INLINE_BYTES_MAX>>,
}

/// A request from one vault to another.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum Request {
    /// Asks the vault to store a private record that is not committed yet. The response is
    /// [`Response::Receipt`].
    Offer(Box<Offer>) = 1,
    /// Requests the contents of the private records with the listed commitments (record ids) from the given
    /// collection. The response is [`Response::Records`].
    Fetch(CollectionId, List<Commitment, 1, FETCH_RECORDS_MAX>) = 2,
    /// Requests part of the large private record with the given collection and commitment (record id). The
    /// part starts at the given byte offset, which is a multiple of [`PART_BYTES_MAX`]. The response is
    /// [`Response::Part`].
    FetchPart(CollectionId, Commitment, u32) = 3,
    /// Passes on the sender's consent to erasing a private record. The response is [`Response::Consent`].
    Erase(ErasureConsent, VaultSignature) = 4,
    /// Requests the state of a collection. The response is [`Response::Report`].
    Status(CollectionId) = 5,
}

/// A vault's response.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum Response {
    /// The request was refused.
    Refused(Refusal) = 0,
    /// The storage receipt (a signature) with which the vault confirms that it has stored an offered record.
    Receipt(VaultSignature) = 1,
    /// The responder's versions of the collection's terms and vault descriptors, and a prefix of the
    /// requested records in order. The list ends when the response is full, or after a large record.
    Records(View, List<Fetched, 0, FETCH_RECORDS_MAX>) = 2,
    /// The next [`PART_BYTES_MAX`] bytes of a record's contents, or the rest of them.
    Part(Payload<PART_BYTES_MAX>) = 3,
    /// The responder's own consent to the erasure, if its operator has given it.
    Consent(Option<VaultSignature>) = 4,
    /// The state of a collection in the responding vault.
    Report(Report) = 5,
}

/// The answer for one of the private records that a [`Request::Fetch`] lists.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum Fetched {
    /// The vault does not have the record, or may not send it.
    Absent = 0,
    /// The record's commit time, or its deadline for being committed if the sender knows it only as pending,
    /// and the encoded contents.
    Contents(Option<TimestampMs>, Payload<PART_BYTES_MAX>) = 1,
    /// The record's time, and the size of contents that must be fetched in parts.
    Large(Option<TimestampMs>, u32) = 2,
}

/// The state of a collection in one vault.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Report {
    /// The organisation to which the vault belongs. The key alone does not identify it, because another
    /// organisation can list the same key.
    pub organisation: OrganisationId,
    /// The height of the last block that the vault has applied.
    pub height: Height,
    /// Whether the vault is catching up with the chain.
    pub catching_up: bool,
    /// The number of committed private records that the vault is entitled to read but has not received.
    pub missing: u64,
    /// The number of erased or expired records that the vault has yet to delete.
    pub to_delete: u64,
    /// Records that are not erased yet, and whose erasure the vault has consented to with a signature.
    pub erasures_signed: List<Commitment, 0, REPORTED_ERASURES_MAX>,
}

/// The reason why a vault refused a request. The text completes a sentence about that vault's organisation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, thiserror::Error)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum Refusal {
    /// The vault has not applied the blocks that the request depends on.
    #[error("its vault is catching up with the chain")]
    CatchingUp = 1,
    /// The sender has too many requests under way.
    #[error("its vault is busy")]
    Busy = 2,
    /// In the responder's view of the chain, the sender is not entitled to make the request.
    #[error("its vault does not share the collection with this vault")]
    NotShared = 3,
    /// The request is for an earlier version of the collection's terms (members and rules).
    #[error("its vault already has later terms")]
    TermsChanged = 4,
    /// The offered record is already committed, or the record to erase is already erased.
    #[error("its vault has already seen this on the chain")]
    Committed = 5,
    /// The deadline for committing the offered record has passed or is too far ahead.
    #[error("its vault does not accept the deadline")]
    Deadline = 6,
    /// The writer has reached a storage limit, or the disk is nearly full.
    #[error("its vault has no more space for this organisation's records")]
    NoSpace = 7,
    /// The contents or the signature in the request are invalid, or the contents could not be fetched.
    #[error("its vault could not fetch or verify the data")]
    Invalid = 8,
    /// The vault's storage has failed, or the vault is stopping.
    #[error("its vault has a storage failure, or is stopping")]
    Failure = 9,
}

impl Refusal {
    /// Returns whether the same request may succeed in a moment. A vault that is a block behind may not know the sender yet.
    #[must_use]
    pub const fn is_transient(self) -> bool {
        matches!(self, Self::CatchingUp | Self::Busy | Self::NotShared)
    }
}
