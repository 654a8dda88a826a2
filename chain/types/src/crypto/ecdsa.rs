//! ECDSA on secp256k1 and P-256. Every function takes a hash, and every signature must have a low `s`.

use crate::ids::{Address, Word};
use p256::ecdsa::signature::hazmat::{PrehashSigner, PrehashVerifier};
use zeroize::Zeroizing;

/// Half of the order of secp256k1, rounded down.
const SECP256K1_HALF_ORDER: Word = Word([
    0x7f, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x5d,
    0x57, 0x6e, 0x73, 0x57, 0xa4, 0x50, 0x1d, 0xdf, 0xe9, 0x2f, 0x46, 0x68, 0x1b, 0x20, 0xa0,
]);

/// Returns the address whose secp256k1 key signed `hash`, or `None` if the signature is invalid or `s` is high.
/// `parity` is whether the y coordinate of the signature's point is odd.
#[must_use]
pub fn recover(hash: Word, r: Word, s: Word, parity: bool) -> Option<Address> {
    if s > SECP256K1_HALF_ORDER {
        return None;
    }
    #[cfg(feature = "libsecp256k1")]
    return recover_in_c(hash, r, s, parity);
    #[cfg(not(feature = "libsecp256k1"))]
    recover_in_rust(hash, r, s, parity)
}

#[cfg(feature = "libsecp256k1")]
fn recover_in_c(hash: Word, r: Word, s: Word, parity: bool) -> Option<Address> {
    use secp256k1::ecdsa::{RecoverableSignature, RecoveryId};
    let id = if parity { RecoveryId::One } else { RecoveryId::Zero };
    let signature = RecoverableSignature::from_compact([r.0, s.0].as_flattened(), id).ok()?;
    let key = secp256k1::SECP256K1.recover_ecdsa(secp256k1::Message::from_digest(hash.0), &signature).ok()?;
    Some(address_of(&key.serialize_uncompressed()))
}

#[cfg(any(test, not(feature = "libsecp256k1")))]
fn recover_in_rust(hash: Word, r: Word, s: Word, parity: bool) -> Option<Address> {
    use k256::ecdsa::{RecoveryId, Signature, VerifyingKey};
    let signature = Signature::from_scalars(r.0, s.0).ok()?;
    let key = VerifyingKey::recover_from_prehash(&hash.0, &signature, RecoveryId::new(parity, false)).ok()?;
    Some(address_of(key.to_encoded_point(false).as_bytes()))
}

fn address_of(uncompressed: &[u8]) -> Address {
    Address::from_word(Word::keccak(&uncompressed[1..]))
}

/// Returns the address of a secp256k1 public key in either SEC1 form, or `None` if the bytes are not such a key.
#[must_use]
pub fn secp256k1_address(sec1: &[u8]) -> Option<Address> {
    let key = k256::ecdsa::VerifyingKey::from_sec1_bytes(sec1).ok()?;
    Some(address_of(key.to_encoded_point(false).as_bytes()))
}

/// Converts a secp256k1 signature from a device such as an HSM into `r`, a low `s` and the parity. Returns `None`
/// unless `signer` signed `hash`.
#[must_use]
pub fn normalise_secp256k1(signer: Address, hash: Word, r: Word, s: Word) -> Option<(Word, Word, bool)> {
    let signature = k256::ecdsa::Signature::from_scalars(r.0, s.0).ok()?;
    let s = Word(signature.normalize_s().unwrap_or(signature).split_bytes().1.into());
    let parity = [false, true].into_iter().find(|parity| recover(hash, r, s, *parity) == Some(signer))?;
    Some((r, s, parity))
}

/// Returns the compressed form of a P-256 public key in either SEC1 form, or `None` if the bytes are not such a key.
#[must_use]
pub fn compress_p256(sec1: &[u8]) -> Option<[u8; 33]> {
    let key = p256::ecdsa::VerifyingKey::from_sec1_bytes(sec1).ok()?;
    key.to_encoded_point(true).as_bytes().try_into().ok()
}

/// Converts a P-256 signature from a device such as an HSM or a passkey into `r` and a low `s`. Returns `None` if a
/// value is out of range.
#[must_use]
pub fn normalise_p256(r: Word, s: Word) -> Option<(Word, Word)> {
    let signature = p256::ecdsa::Signature::from_scalars(r.0, s.0).ok()?;
    Some((r, Word(signature.normalize_s().unwrap_or(signature).split_bytes().1.into())))
}

/// Returns whether the compressed P-256 key signed `hash` with a low `s`.
#[must_use]
pub fn verify_p256(key: &[u8; 33], hash: Word, r: Word, s: Word) -> bool {
    // The library also accepts the compact form with the tag 5, which would give one key a second name.
    let key = p256::ecdsa::VerifyingKey::from_sec1_bytes(key).ok().filter(|_| matches!(key[0], 2 | 3));
    let signature = p256::ecdsa::Signature::from_scalars(r.0, s.0).ok();
    key.zip(signature).is_some_and(|(key, signature)| {
        signature.normalize_s().is_none() && key.verify_prehash(&hash.0, &signature).is_ok()
    })
}

/// A secp256k1 secret key. It is erased from memory when it is dropped.
#[derive(Clone, Debug)]
pub struct Secp256k1Key(k256::ecdsa::SigningKey);

impl Secp256k1Key {
    /// Creates a key from its big-endian scalar. Returns `None` if the scalar is 0 or too large.
    #[must_use]
    pub fn from_bytes(secret: &[u8; 32]) -> Option<Self> {
        k256::ecdsa::SigningKey::from_slice(secret).ok().map(Self)
    }

    /// Returns the key's big-endian scalar.
    #[must_use]
    pub fn to_bytes(&self) -> Zeroizing<[u8; 32]> {
        Zeroizing::new(self.0.to_bytes().into())
    }

    /// Returns the key's Ethereum address.
    #[must_use]
    pub fn address(&self) -> Address {
        address_of(self.0.verifying_key().to_encoded_point(false).as_bytes())
    }

    /// Signs a hash deterministically (RFC 6979), and returns `r`, a low `s` and the parity.
    ///
    /// # Panics
    /// Panics only if `r` or `s` is 0, which has a probability of about 2^-256.
    #[must_use]
    #[allow(clippy::expect_used)]
    pub fn sign(&self, hash: Word) -> (Word, Word, bool) {
        let (signature, id) = self.0.sign_prehash_recoverable(&hash.0).expect("r and s are not zero");
        let (r, s) = signature.split_bytes();
        (Word(r.into()), Word(s.into()), id.is_y_odd())
    }
}

/// A P-256 secret key. It is erased from memory when it is dropped.
#[derive(Clone, Debug)]
pub struct P256Key(p256::ecdsa::SigningKey);

impl P256Key {
    /// Creates a key from its big-endian scalar. Returns `None` if the scalar is 0 or too large.
    #[must_use]
    pub fn from_bytes(secret: &[u8; 32]) -> Option<Self> {
        p256::ecdsa::SigningKey::from_slice(secret).ok().map(Self)
    }

    /// Returns the key's big-endian scalar.
    #[must_use]
    pub fn to_bytes(&self) -> Zeroizing<[u8; 32]> {
        Zeroizing::new(self.0.to_bytes().into())
    }

    /// Returns the public key in compressed SEC1 form.
    #[must_use]
    pub fn public(&self) -> [u8; 33] {
        let point = self.0.verifying_key().to_encoded_point(true);
        std::array::from_fn(|at| point.as_bytes()[at])
    }

    /// Signs a hash deterministically (RFC 6979), and returns `r` and a low `s`.
    ///
    /// # Panics
    /// Panics only if `r` or `s` is 0, which has a probability of about 2^-256.
    #[must_use]
    #[allow(clippy::expect_used)]
    pub fn sign(&self, hash: Word) -> (Word, Word) {
        let signature: p256::ecdsa::Signature = self.0.sign_prehash(&hash.0).expect("r and s are not zero");
        let (r, s) = signature.normalize_s().unwrap_or(signature).split_bytes();
        (Word(r.into()), Word(s.into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_secp256k1_libraries_agree_and_reject_a_high_s() {
        for seed in 1..=20u8 {
            let key = Secp256k1Key::from_bytes(&[seed; 32]).unwrap();
            let hash = Word::keccak(&[seed]);
            let (r, s, parity) = key.sign(hash);
            assert_eq!(recover(hash, r, s, parity), Some(key.address()));
            let high = Word((-*k256::NonZeroScalar::try_from(&s.0[..]).unwrap()).to_bytes().into());
            assert_eq!(recover(hash, r, high, !parity), None);
            assert_eq!(normalise_secp256k1(key.address(), hash, r, high), Some((r, s, parity)));
            for r in [r, Word::ZERO, Word([0xff; 32]), Word::from(u128::from(seed)), hash] {
                for s in [s, Word::ZERO, SECP256K1_HALF_ORDER] {
                    assert_eq!(recover(hash, r, s, parity), recover_in_rust(hash, r, s, parity));
                }
            }
        }
    }

    #[test]
    fn a_p256_signature_has_one_valid_form() {
        let key = P256Key::from_bytes(&[7; 32]).unwrap();
        let hash = Word([9; 32]);
        let (r, s) = key.sign(hash);
        assert!(verify_p256(&key.public(), hash, r, s));
        assert!(!verify_p256(&key.public(), Word([8; 32]), r, s));
        let high = Word((-*p256::NonZeroScalar::try_from(&s.0[..]).unwrap()).to_bytes().into());
        assert!(!verify_p256(&key.public(), hash, r, high));
        assert_eq!(normalise_p256(r, high), Some((r, s)));
    }
}
