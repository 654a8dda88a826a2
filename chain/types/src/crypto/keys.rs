//! Ed25519 secret keys, and the check that a public key is safe to register.

use super::domain::{Domain, signed_bytes};
use crate::ids::{ChainId, PublicKey, Signature};
use borsh::BorshSerialize;
use ed25519_dalek::{Signer, SigningKey, VerifyingKey};
use serde::{Deserialize, Serialize};
use zeroize::{Zeroize, Zeroizing};

/// The reason why a public key cannot be registered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum KeyError {
    /// The bytes are not the canonical encoding of a point on the curve.
    #[error("the key is not a canonically encoded Ed25519 public key")]
    NotCanonical,
    /// The key is a point of small order, so anyone can forge its signatures. `check_key_name` also returns
    /// this error for the name of a reserved Ethereum address.
    #[error("the Ed25519 public key is weak (small order), so anyone could sign for it")]
    Weak,
}

/// An Ed25519 secret key. It is erased from memory when it is dropped.
#[derive(Clone)]
pub struct SecretKey(SigningKey);

impl SecretKey {
    /// Creates a key from its 32-byte seed.
    #[must_use]
    pub fn from_seed(seed: &[u8; 32]) -> Self {
        Self(SigningKey::from_bytes(seed))
    }

    /// Generates a key from a cryptographic random number generator that the operating system seeds.
    #[cfg(feature = "random")]
    #[must_use]
    pub fn generate() -> Self {
        Self(SigningKey::generate(&mut rand::rng()))
    }

    /// Returns the key's seed, as a key file stores it. The returned copy is erased when it is dropped.
    #[must_use]
    pub fn seed(&self) -> Zeroizing<[u8; 32]> {
        Zeroizing::new(self.0.to_bytes())
    }

    /// Returns the corresponding public key.
    #[must_use]
    pub fn public(&self) -> PublicKey {
        PublicKey(self.0.verifying_key().to_bytes())
    }

    /// Signs `payload` for the given domain and chain. The same input always gives the same signature. See
    /// [`signed_bytes`] for the bytes that are signed.
    pub fn sign<T: BorshSerialize + ?Sized>(&self, domain: Domain, chain: ChainId, payload: &T) -> Signature {
        Signature(self.0.sign(&signed_bytes(domain, chain, payload)).to_bytes())
    }

    /// Signs a message that already contains its domain and chain, such as the result of [`signed_bytes`].
    #[must_use]
    pub fn sign_bytes(&self, message: &[u8]) -> Signature {
        Signature(self.0.sign(message).to_bytes())
    }

    /// Signs as [`Self::sign`] does, but adds randomness, so that each call returns a different valid
    /// signature. Use it to give two otherwise identical transactions different ids.
    #[cfg(feature = "random")]
    pub fn sign_randomized<T: BorshSerialize + ?Sized>(
        &self,
        domain: Domain,
        chain: ChainId,
        payload: &T,
    ) -> Signature {
        use ed25519_dalek::hazmat::{ExpandedSecretKey, raw_sign};
        let mut expanded = ExpandedSecretKey::from(&self.0.to_bytes());
        // The signature's nonce is a hash of the key's secret prefix and the message. A prefix
        // derived from the secret one and random bytes stays secret even if the random numbers are
        // weak.
        let random: [u8; 32] = rand::random();
        expanded.hash_prefix = *blake3::keyed_hash(&expanded.hash_prefix, &random).as_bytes();
        let message = signed_bytes(domain, chain, payload);
        Signature(raw_sign::<sha2::Sha512>(&expanded, &message, &self.0.verifying_key()).to_bytes())
    }
}

impl std::fmt::Debug for SecretKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "SecretKey(for {})", self.public())
    }
}

/// Checks that a public key can be registered for an account or a validator.
///
/// # Errors
/// Fails if the key is not canonically encoded or has small order.
pub fn check_registrable(key: PublicKey) -> Result<(), KeyError> {
    let parsed = VerifyingKey::from_bytes(&key.0).map_err(|_| KeyError::NotCanonical)?;
    // Encoding a point costs as much as decoding it. A second encoding exists only if x is 0, which makes the key
    // weak, or if y is at least 2^255 − 19.
    let is_weak = parsed.is_weak();
    let may_be_unreduced = key.0[1..31] == [0xff; 30];
    if (is_weak || may_be_unreduced) && parsed.to_edwards().compress().to_bytes() != key.0 {
        return Err(KeyError::NotCanonical);
    }
    if is_weak { Err(KeyError::Weak) } else { Ok(()) }
}

/// A secret as text in a key file. It is erased from memory when it is dropped.
#[derive(Serialize, Deserialize)]
#[serde(transparent)]
pub struct SecretText(pub String);

impl Drop for SecretText {
    fn drop(&mut self) {
        self.0.zeroize();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The keys have every y below 256 or above 2^255 − 257, with both signs.
    #[test]
    fn exactly_the_keys_that_encode_differently_are_not_canonical() {
        for (filler, first, sign) in
            (0..1_024_u16).map(|case| ([0, 0xff][usize::from(case >> 9)], case as u8, case >> 8 & 1))
        {
            let mut key = [filler; 32];
            (key[0], key[31]) = (first, filler >> 1 | (sign as u8) << 7);
            let encoded = VerifyingKey::from_bytes(&key).ok().map(|parsed| parsed.to_edwards().compress().0);
            assert_eq!(
                check_registrable(PublicKey(key)) == Err(KeyError::NotCanonical),
                encoded != Some(key)
            );
        }
    }

    #[cfg(feature = "random")]
    #[test]
    fn a_signature_that_is_made_anew_is_another_one_and_holds() {
        use crate::crypto::{SignedMessage, verify_strict, verify_zip215};
        let key = SecretKey::from_seed(&[1; 32]);
        let chain = ChainId([7; 32]);
        let signatures = [0; 3].map(|_| key.sign_randomized(Domain::Transaction, chain, "rent"));
        let message = signed_bytes(Domain::Transaction, chain, "rent");
        for signature in signatures {
            assert!(verify_strict(key.public(), Domain::Transaction, chain, "rent", &signature));
            assert!(verify_zip215(SignedMessage { key: key.public(), message: &message, signature }));
        }
        let plain = key.sign(Domain::Transaction, chain, "rent");
        assert_eq!(signatures.into_iter().chain([plain]).collect::<std::collections::BTreeSet<_>>().len(), 4);
    }

    #[test]
    fn weak_and_non_canonical_keys_are_refused() {
        assert_eq!(check_registrable(SecretKey::from_seed(&[1; 32]).public()), Ok(()));
        let mut identity = [0; 32];
        identity[0] = 1;
        assert_eq!(check_registrable(PublicKey(identity)), Err(KeyError::Weak));
        // y = p + 1: the identity again, encoded above the field's modulus.
        let mut above = [0xff; 32];
        above[0] = 0xee;
        above[31] = 0x7f;
        assert_eq!(check_registrable(PublicKey(above)), Err(KeyError::NotCanonical));
        assert_eq!(check_registrable(PublicKey([2; 32])), Err(KeyError::NotCanonical));
    }
}
