//! An account's secret key of any kind, in memory.

use crate::KeyError;
use quorate_rpc_types::key_signature::kind_label;
use quorate_types::PublicKey;
use quorate_types::crypto::ecdsa::{P256Key, Secp256k1Key};
use quorate_types::crypto::{KeyKind, SecretKey};
use quorate_types::transaction::KeyWitness;
use zeroize::Zeroizing;

/// The secret key of an account. It is erased from memory when it is dropped.
#[derive(Clone, Debug)]
pub enum AccountSecret {
    /// An Ed25519 key.
    Ed25519(Box<SecretKey>),
    /// A secp256k1 key, as Ethereum wallets use. It needs protocol version 3.
    Secp256k1(Box<Secp256k1Key>),
    /// A P-256 key. It needs protocol version 3.
    P256(Box<P256Key>),
}

impl From<SecretKey> for AccountSecret {
    fn from(key: SecretKey) -> Self {
        Self::Ed25519(Box::new(key))
    }
}

impl AccountSecret {
    /// Creates a key from an Ed25519 seed or from a big-endian ECDSA scalar.
    ///
    /// # Errors
    /// Fails if the scalar is 0 or too large for the curve, and for a passkey, whose secret stays in its authenticator.
    pub fn from_bytes(kind: KeyKind, secret: &[u8; 32]) -> Result<Self, KeyError> {
        let key = match kind {
            KeyKind::Ed25519 => Some(SecretKey::from_seed(secret).into()),
            KeyKind::Secp256k1 => Secp256k1Key::from_bytes(secret).map(Box::new).map(Self::Secp256k1),
            KeyKind::P256 => P256Key::from_bytes(secret).map(Box::new).map(Self::P256),
            _ => {
                return Err(KeyError(
                    "a passkey has no key file, because it stays in its authenticator".to_owned(),
                ));
            }
        };
        key.ok_or_else(|| KeyError(format!("the secret key is 0 or too large for {}", kind_label(kind))))
    }

    /// Returns the secret key with these bytes if its public identifier is `name`.
    pub(crate) fn named(name: PublicKey, secret: &[u8]) -> Option<Self> {
        Self::from_bytes(KeyKind::of(name), secret.try_into().ok()?).ok().filter(|key| key.public() == name)
    }

    /// Returns the Ed25519 seed or the ECDSA scalar.
    #[must_use]
    pub fn to_bytes(&self) -> Zeroizing<[u8; 32]> {
        match self {
            Self::Ed25519(key) => key.seed(),
            Self::Secp256k1(key) => key.to_bytes(),
            Self::P256(key) => key.to_bytes(),
        }
    }

    /// Returns the key's name, which is the address of the account that is created with it.
    #[must_use]
    pub fn public(&self) -> PublicKey {
        match self {
            Self::Ed25519(key) => key.public(),
            Self::Secp256k1(key) => PublicKey(key.address().account().0),
            Self::P256(key) => PublicKey::of_p256(&key.public()),
        }
    }

    /// Signs the bytes that a transaction's signatures cover. The same bytes always give the same signature.
    #[must_use]
    pub fn witness(&self, message: &[u8]) -> KeyWitness {
        match self {
            Self::Ed25519(key) => {
                KeyWitness::Ed25519 { key: key.public(), signature: key.sign_bytes(message) }
            }
            Self::Secp256k1(key) => KeyWitness::sign_secp256k1(key, message),
            Self::P256(key) => KeyWitness::sign_p256(key, message),
        }
    }
}
