//! The vault descriptor, in which an organisation names the keys and addresses of its vaults (private data stores)
//! (rule P1 in `docs/internals/private-data.md`).

use super::{VAULT_ADDRESS_BYTES_MAX, VAULT_KEYS_MAX};
use crate::codec::{List, Text};
use crate::crypto::{Domain, SecretKey, verify_strict};
use crate::ids::{ChainId, OrganisationId, PublicKey, Signature};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// The key and the network address of one vault.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct VaultAddress {
    /// The vault's public Ed25519 key.
    pub key: PublicKey,
    /// The address at which the vault accepts other vaults, as `host:port`.
    pub address: Text<VAULT_ADDRESS_BYTES_MAX>,
}

/// The complete list of an organisation's vaults. A key that is left out is revoked.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct VaultDescriptor {
    /// The organisation, whose identity key signs the descriptor.
    pub organisation: OrganisationId,
    /// A number that must be higher than that of the organisation's previous descriptor.
    pub serial: u64,
    /// Up to four vaults, in strictly ascending order of key.
    pub vaults: List<VaultAddress, 0, VAULT_KEYS_MAX>,
}

impl VaultDescriptor {
    /// Signs this list of private data vaults with the organisation's identity key.
    #[must_use]
    pub fn sign(&self, chain: ChainId, identity: &SecretKey) -> Signature {
        identity.sign(Domain::Vaults, chain, self)
    }

    /// Returns whether the organisation's identity key has signed this list of private data vaults for this
    /// chain.
    #[must_use]
    pub fn verify(&self, chain: ChainId, signature: &Signature) -> bool {
        verify_strict(PublicKey(self.organisation.0), Domain::Vaults, chain, self, signature)
    }

    /// Returns whether this is the list of private data vaults of `organisation`, signed by its identity key
    /// for this chain. Use it for a descriptor that was requested by organisation, because [`Self::verify`]
    /// accepts that of any organisation.
    #[must_use]
    pub fn verify_for(&self, organisation: OrganisationId, chain: ChainId, signature: &Signature) -> bool {
        self.organisation == organisation && self.verify(chain, signature)
    }

    /// Returns the position of a private data vault's key in the organisation's list of vaults, or `None` if
    /// the key is not listed.
    #[must_use]
    pub fn index_of(&self, key: PublicKey) -> Option<u8> {
        self.vaults.iter().position(|vault| vault.key == key).and_then(|index| u8::try_from(index).ok())
    }

    /// Returns the key of the private data vault at a position in the organisation's list of vaults.
    #[must_use]
    pub fn key_at(&self, index: u8) -> Option<PublicKey> {
        self.vaults.get(usize::from(index)).map(|vault| vault.key)
    }
}
