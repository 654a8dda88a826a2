//! The 32-byte names by which accounts refer to keys of every kind (rule C4 in `docs/internals/contracts.md`).

use super::keys::{KeyError, check_registrable};
use crate::ids::ethereum::WALLET_PREFIX;
use crate::ids::{AccountId, PublicKey};
use serde::{Deserialize, Serialize};

const P256_PREFIX: &[u8; 12] = b"quorate/p256";
/// Passkeys have their own prefix, so that a plain P-256 signature can never pass as a WebAuthn assertion.
const PASSKEY_PREFIX: &[u8; 12] = b"quorate/pkey";

/// The kind of a key that signs transactions.
///
/// Every key has a 32-byte *name*, which is stored in a [`PublicKey`] and serves as an account id or an account
/// key. The name of an Ed25519 key is the key itself. Other names start with a prefix that identifies the kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum KeyKind {
    /// An Ed25519 key.
    Ed25519,
    /// An ECDSA key on secp256k1, as Ethereum wallets use.
    Secp256k1,
    /// An ECDSA key on NIST P-256.
    P256,
    /// A WebAuthn credential with a P-256 key.
    Passkey,
}

impl KeyKind {
    /// Returns the kind of the key that has this name (its 32-byte identifier).
    #[must_use]
    pub const fn of(name: PublicKey) -> Self {
        match name.0.first_chunk() {
            Some(WALLET_PREFIX) => Self::Secp256k1,
            Some(P256_PREFIX) => Self::P256,
            Some(PASSKEY_PREFIX) => Self::Passkey,
            _ => Self::Ed25519,
        }
    }
}

impl PublicKey {
    /// Returns the 32-byte identifier (key name) of a P-256 key that is given in compressed SEC1 form.
    #[must_use]
    pub fn of_p256(compressed: &[u8; 33]) -> Self {
        hashed_name(P256_PREFIX, compressed)
    }

    /// Returns the 32-byte identifier (key name) of a passkey whose P-256 key is given in compressed SEC1
    /// form.
    #[must_use]
    pub fn of_passkey(compressed: &[u8; 33]) -> Self {
        hashed_name(PASSKEY_PREFIX, compressed)
    }
}

fn hashed_name(prefix: &[u8; 12], compressed: &[u8; 33]) -> PublicKey {
    let mut name = [0; 32];
    name[..12].copy_from_slice(prefix);
    name[12..].copy_from_slice(&blake3::hash(compressed).as_bytes()[..20]);
    PublicKey(name)
}

/// Checks that a key's 32-byte identifier (its name) can be an account id or an account key from protocol
/// version 3 on.
///
/// # Errors
/// Fails for an Ed25519 key that [`check_registrable`] rejects, and for the name of a reserved Ethereum address.
pub fn check_key_name(name: PublicKey) -> Result<(), KeyError> {
    match AccountId(name.0).wallet_address() {
        Some(address) if address.is_reserved() => Err(KeyError::Weak),
        _ if KeyKind::of(name) == KeyKind::Ed25519 => check_registrable(name),
        _ => Ok(()),
    }
}
