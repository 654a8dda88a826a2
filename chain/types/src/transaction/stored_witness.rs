//! A transaction signature (witness) by any kind of key, as a transaction encodes it (rule C5 in
//! `docs/internals/contracts.md`).

use super::{KeyWitness, Transaction, TransactionBody, Witness};
use crate::codec::invalid;
use crate::ids::{PublicKey, Signature};
use crate::{codec::DecodeError, crypto::KeyKind};
use borsh::io::{Read, Result as IoResult, Write};
use borsh::{BorshDeserialize, BorshSerialize};

/// The kind byte that takes the place of a signature in a transaction that wraps an Ethereum transaction.
const ETHEREUM_KIND: u8 = 5;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum StoredWitness {
    /// An Ed25519 signature. Its encoding omits the key if it is the sender's address (kind byte 0), and
    /// otherwise includes it (kind byte 1).
    Ed25519(Witness),
    /// A secp256k1, P-256 or passkey signature (kinds 2 to 4), with the key's 32-byte identifier.
    Ecdsa(PublicKey, Box<KeyWitness>),
    /// The marker of a wrapped Ethereum transaction (kind 5), whose signature is inside the `ethereum` step.
    Ethereum,
}

impl StoredWitness {
    pub(super) const fn ed25519(&self) -> Option<&Witness> {
        match self {
            Self::Ed25519(witness) => Some(witness),
            Self::Ecdsa(..) | Self::Ethereum => None,
        }
    }

    /// Returns the 32-byte identifier (name) of the signing key. `account` is the id of the transaction's
    /// sender.
    pub(super) fn name(&self, account: PublicKey) -> PublicKey {
        match self {
            Self::Ed25519(witness) => witness.key.unwrap_or(account),
            Self::Ecdsa(name, _) => *name,
            Self::Ethereum => account,
        }
    }

    /// Returns the cost of verifying this signature in work units, if an Ed25519 signature costs `ed25519`. P-256 and
    /// passkey signatures cost 100, and secp256k1 signatures 60 (C26).
    pub(super) fn work(&self, ed25519: u64) -> u64 {
        match self {
            Self::Ed25519(_) => ed25519,
            Self::Ecdsa(_, witness) if !matches!(**witness, KeyWitness::Secp256k1 { .. }) => 100,
            Self::Ecdsa(..) | Self::Ethereum => 60,
        }
    }
}

impl BorshSerialize for StoredWitness {
    fn serialize<W: Write>(&self, writer: &mut W) -> IoResult<()> {
        match self {
            Self::Ed25519(witness) => witness.serialize(writer),
            Self::Ecdsa(_, witness) => witness.serialize(writer),
            Self::Ethereum => ETHEREUM_KIND.serialize(writer),
        }
    }
}

impl BorshDeserialize for StoredWitness {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        match u8::deserialize_reader(reader)? {
            kind @ (0 | 1) => {
                let key = (kind == 1).then(|| PublicKey::deserialize_reader(reader)).transpose()?;
                Ok(Self::Ed25519(Witness { key, signature: Signature::deserialize_reader(reader)? }))
            }
            kind @ 2..ETHEREUM_KIND => {
                let witness: KeyWitness = borsh::de::EnumExt::deserialize_variant(reader, kind)?;
                witness.check_form().map_err(invalid)?;
                Ok(Self::Ecdsa(witness.name(), Box::new(witness)))
            }
            ETHEREUM_KIND => Ok(Self::Ethereum),
            kind => {
                Err(invalid(&format!("a signature has the kind {kind}, which this program does not support")))
            }
        }
    }
}

impl Transaction {
    /// Combines a body with 1 to 16 signatures from distinct keys of any kind, without verifying them.
    ///
    /// # Errors
    /// Fails if there are no signatures or too many, if a key is repeated, or if the transaction is too large.
    pub fn with_witnesses(
        body: TransactionBody,
        mut witnesses: Vec<KeyWitness>,
    ) -> Result<Self, DecodeError> {
        let account = PublicKey(body.account.0);
        witnesses.sort_by_cached_key(KeyWitness::name);
        let stored = |witness| match witness {
            KeyWitness::Ed25519 { key, signature } => {
                StoredWitness::Ed25519(Witness { key: Some(key).filter(|key| *key != account), signature })
            }
            other => StoredWitness::Ecdsa(other.name(), Box::new(other)),
        };
        Self::assemble(body, witnesses.into_iter().map(stored).collect())
    }

    /// Returns the signatures in ascending order of key identifier. The wrapper of an Ethereum transaction
    /// has none, because its signature is part of the `ethereum` step.
    pub fn witnesses(&self) -> impl Iterator<Item = KeyWitness> + '_ {
        self.signers().zip(self.0.parts.witnesses.iter()).filter_map(|(key, witness)| match witness {
            StoredWitness::Ed25519(witness) => {
                Some(KeyWitness::Ed25519 { key, signature: witness.signature })
            }
            StoredWitness::Ecdsa(_, witness) => Some((**witness).clone()),
            StoredWitness::Ethereum => None,
        })
    }

    /// Returns whether an Ed25519 signature claims a public key that is the identifier of an ECDSA key or
    /// passkey, which protocol version 3 forbids (C4).
    pub fn has_misnamed_witness(&self) -> bool {
        let mut witnesses = self.signers().zip(self.0.parts.witnesses.iter());
        witnesses.any(|(name, witness)| witness.ed25519().is_some() && KeyKind::of(name) != KeyKind::Ed25519)
    }
}
