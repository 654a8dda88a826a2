//! The statements that vaults sign: storage receipts and consent to an erasure (P5, P6, P10).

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

/// The signatures of 1 to 16 members' vaults, in strictly ascending order of organisation.
pub type VaultSignatures = List<VaultSignature, 1, MEMBERS_MAX>;

/// A statement that a vault signs on behalf of its organisation.
pub trait VaultStatement: BorshSerialize {
    /// The domain of the signature.
    const DOMAIN: Domain;

    /// Signs the statement. Returns `None` if `key` is not in the organisation's descriptor.
    fn sign(&self, chain: ChainId, descriptor: &VaultDescriptor, key: &SecretKey) -> Option<VaultSignature> {
        let (organisation, key_index) = (descriptor.organisation, descriptor.index_of(key.public())?);
        let signature = key.sign(Self::DOMAIN, chain, &(organisation, self));
        Some(VaultSignature { organisation, key_index, signature })
    }

    /// Returns whether a vault of the descriptor's organisation has signed the statement.
    fn verify(&self, chain: ChainId, descriptor: &VaultDescriptor, signed: &VaultSignature) -> bool {
        let payload = (signed.organisation, self);
        signed.organisation == descriptor.organisation
            && descriptor
                .key_at(signed.key_index)
                .is_some_and(|key| verify_strict(key, Self::DOMAIN, chain, &payload, &signed.signature))
    }
}

/// The statement of a storage receipt. It confirms that the vault has checked a record's contents and synced them to disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct StorageClaim {
    /// The record's collection.
    pub collection: CollectionId,
    /// The version of the collection's terms.
    pub version: u32,
    /// The record's commitment.
    pub commitment: Commitment,
    /// The only account that can commit the record with this receipt.
    pub actor: AccountId,
    /// The record that this one replaces, if any.
    pub replaces: Option<Commitment>,
    /// The latest block time at which the receipt can be used.
    pub until_ms: TimestampMs,
}

impl VaultStatement for StorageClaim {
    const DOMAIN: Domain = Domain::PrivateHeld;
}

/// The statement with which a member agrees to erase a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ErasureConsent {
    /// The record's collection.
    pub collection: CollectionId,
    /// The version of the collection's terms.
    pub version: u32,
    /// The record's commitment.
    pub commitment: Commitment,
}

impl VaultStatement for ErasureConsent {
    const DOMAIN: Domain = Domain::PrivateErase;
}
