//! The statements that private data vaults sign: receipts for storing a record, and consent to erasing one (rules P5,
//! P6, P10 in `docs/internals/private-data.md`).

use super::MEMBERS_MAX;
use super::vaults::VaultDescriptor;
use crate::codec::List;
use crate::crypto::{Domain, SecretKey, verify_strict};
use crate::ids::{AccountId, ChainId, CollectionId, Commitment, OrganisationId, Signature, TimestampMs};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// A signature by one of an organisation's vaults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct VaultSignature {
    /// The organisation whose vault signed.
    pub organisation: OrganisationId,
    /// The position of the vault's key in the organisation's vault descriptor, starting at 0.
    pub key_index: u8,
    /// The signature on the organisation and the statement.
    pub signature: Signature,
}

/// The signatures of the private data vaults of 1 to 16 member organisations of a collection, in strictly
/// ascending order of organisation.
pub type VaultSignatures = List<VaultSignature, 1, MEMBERS_MAX>;

/// A statement that a vault (private data store) signs on behalf of its organisation.
pub trait VaultStatement: BorshSerialize {
    /// The domain of the signature.
    const DOMAIN: Domain;

    /// Signs the statement with the key of a private data vault. Returns `None` if `key` is not in the
    /// organisation's list of vaults, `descriptor`.
    fn sign(&self, chain: ChainId, descriptor: &VaultDescriptor, key: &SecretKey) -> Option<VaultSignature> {
        let organisation = descriptor.organisation;
        let key_index = descriptor.index_of(key.public())?;
        let signature = key.sign(Self::DOMAIN, chain, &(organisation, self));
        Some(VaultSignature { organisation, key_index, signature })
    }

    /// Returns whether one of the private data vaults that `descriptor` lists has signed the statement.
    fn verify(&self, chain: ChainId, descriptor: &VaultDescriptor, signed: &VaultSignature) -> bool {
        let payload = (signed.organisation, self);
        signed.organisation == descriptor.organisation
            && descriptor
                .key_at(signed.key_index)
                .is_some_and(|key| verify_strict(key, Self::DOMAIN, chain, &payload, &signed.signature))
    }
}

/// The statement of a storage receipt. It confirms that a private data vault has checked a record's contents
/// and synced them to disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct StorageClaim {
    /// The private data collection to which the stored record belongs.
    pub collection: CollectionId,
    /// The version of the collection's terms (its members and rules) under which the record is stored.
    pub version: u32,
    /// The salted hash that identifies the stored private record on the chain.
    pub commitment: Commitment,
    /// The only account that can use this storage receipt to register the private record on the chain.
    pub actor: AccountId,
    /// The commitment (identifying hash) of the private record that this one replaces, if any.
    pub replaces: Option<Commitment>,
    /// The latest block time at which the storage receipt can be used to register the private record on the
    /// chain.
    pub until_ms: TimestampMs,
}

impl VaultStatement for StorageClaim {
    const DOMAIN: Domain = Domain::PrivateHeld;
}

/// The statement with which a member organisation of a private data collection agrees to erase one of its
/// records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ErasureConsent {
    /// The private data collection that contains the record to erase.
    pub collection: CollectionId,
    /// The version of the collection's terms (its members and rules) under which the erasure is agreed.
    pub version: u32,
    /// The salted hash that identifies the private record to erase.
    pub commitment: Commitment,
}

impl VaultStatement for ErasureConsent {
    const DOMAIN: Domain = Domain::PrivateErase;
}
