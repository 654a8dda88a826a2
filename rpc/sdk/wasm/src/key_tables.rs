//! Checks the signatures of frequently seen validators with precomputed multiples of their keys.
//!
//! WebAssembly has no 128-bit product, so a signature takes four times as long as in native code, and a commit certificate
//! is most of the cost of a verified read. Tables remove more than half of that cost.

use curve25519_dalek::constants::ED25519_BASEPOINT_POINT;
use curve25519_dalek::edwards::CompressedEdwardsY;
use curve25519_dalek::traits::Identity;
use curve25519_dalek::{EdwardsPoint, Scalar};
use quorate_sdk::types::{PublicKey, Signature, crypto};
use sha2::{Digest, Sha512};
use std::cell::RefCell;
use std::collections::BTreeMap;

/// The number of valid signatures after which a key gets a table. Building the first tables takes about as long as these did.
const USES_BEFORE_TABLE: u32 = 32;
/// The number of tracked keys at which the cache is cleared. A key's table takes 160 KiB.
const KEYS: usize = 128;

/// The multiples of a point for each digit of a scalar in each position. A digit has `BITS` bits, which must divide 8.
///
/// The tables of `curve25519-dalek` take constant time, which public values do not need, and are a third slower.
struct Table<const BITS: usize>(Vec<EdwardsPoint>);

impl<const BITS: usize> Table<BITS> {
    fn new(mut point: EdwardsPoint) -> Self {
        let mut multiples = Vec::with_capacity((256 / BITS) << BITS);
        for _ in 0..256 / BITS {
            let mut multiple = EdwardsPoint::identity();
            for _ in 0..1 << BITS {
                multiples.push(multiple);
                multiple += point;
            }
            point = multiple;
        }
        Self(multiples)
    }

    fn times(&self, scalar: &Scalar) -> EdwardsPoint {
        let digit = |bit: usize| usize::from(scalar[bit / 8] >> (bit % 8)) % (1 << BITS);
        self.0.chunks(1 << BITS).enumerate().map(|(position, row)| &row[digit(position * BITS)]).sum()
    }
}

enum Key {
    Used(u32),
    Tabled(Table<4>),
}

thread_local! {
    static KNOWN: RefCell<BTreeMap<PublicKey, Key>> = const { RefCell::new(BTreeMap::new()) };
    static BASE: Table<8> = Table::new(ED25519_BASEPOINT_POINT);
}

/// Verifies an Ed25519 signature, using a precomputed table for a frequently seen key. Gives the same result
/// as [`crypto::strict`].
pub(crate) fn strict(key: PublicKey, message: &[u8], signature: &Signature) -> bool {
    KNOWN.with_borrow_mut(|known| {
        let uses = match known.get(&key) {
            Some(Key::Tabled(table)) => return holds(table, key, message, signature).unwrap_or(false),
            Some(Key::Used(uses)) => *uses,
            None => 0,
        };
        if !crypto::strict(key, message, signature) {
            return false;
        }
        // Only a key that the strict rules accept gets here, so it is a point and its order is not small.
        if uses == 0 && known.len() == KEYS {
            known.clear();
        }
        let point = (uses == USES_BEFORE_TABLE).then(|| CompressedEdwardsY(key.0).decompress()).flatten();
        known.insert(key, point.map_or(Key::Used(uses + 1), |point| Key::Tabled(Table::new(point))));
        true
    })
}

/// Checks that S is canonical, and that R is the canonical encoding of `[S]B - [k]A` and not of small order.
fn holds(table: &Table<4>, key: PublicKey, message: &[u8], signature: &Signature) -> Option<bool> {
    let (r, s) = (signature.0.first_chunk::<32>()?, signature.0.last_chunk()?);
    let s = Scalar::from_canonical_bytes(*s).into_option()?;
    let k = Scalar::from_hash(Sha512::new_with_prefix(r).chain_update(key.0).chain_update(message));
    let expected = BASE.with(|base| base.times(&s)) - table.times(&k);
    Some(expected.compress().as_bytes() == r && !expected.is_small_order())
}

#[cfg(test)]
mod tests {
    use super::*;
    use curve25519_dalek::constants::EIGHT_TORSION;

    /// Signs with the given secret scalars, and adds a point of small order to R.
    fn sign(
        secret: Scalar,
        key: PublicKey,
        nonce: Scalar,
        torsion: EdwardsPoint,
        message: &[u8],
    ) -> Signature {
        let r = (EdwardsPoint::mul_base(&nonce) + torsion).compress().to_bytes();
        let k = Scalar::from_hash(Sha512::new_with_prefix(r).chain_update(key.0).chain_update(message));
        Signature([r, (nonce + k * secret).to_bytes()].as_flattened().try_into().unwrap())
    }

    fn has_table(key: PublicKey) -> bool {
        KNOWN.with_borrow(|known| matches!(known.get(&key), Some(Key::Tabled(_))))
    }

    #[test]
    fn tables_agree_with_the_strict_rules_on_points_of_small_and_mixed_order() {
        for secret in [Scalar::ZERO, Scalar::from(77_u8)] {
            for of_key in [0, 1, 4].map(|index| EIGHT_TORSION[index]) {
                let key = PublicKey((EdwardsPoint::mul_base(&secret) + of_key).compress().to_bytes());
                for round in 0..100_u8 {
                    // Every other nonce is zero, which gives R a small order.
                    let nonce = Scalar::from(round % 2 * round);
                    for torsion in EIGHT_TORSION {
                        let signature = sign(secret, key, nonce, torsion, &[round]);
                        assert_eq!(
                            strict(key, &[round], &signature),
                            crypto::strict(key, &[round], &signature)
                        );
                    }
                }
                assert_eq!(has_table(key), secret != Scalar::ZERO);
            }
        }
    }

    #[test]
    fn a_table_rejects_every_changed_bit_and_an_unreduced_scalar() {
        let secret = crypto::SecretKey::from_seed(&[1; 32]);
        let (key, valid) = (secret.public(), secret.sign_bytes(b"vote"));
        assert!((0..USES_BEFORE_TABLE + 2).all(|_| strict(key, b"vote", &valid)) && has_table(key));
        assert!(!strict(key, b"veto", &valid));
        for bit in 0..512 {
            let mut changed = valid;
            changed.0[bit / 8] ^= 1 << (bit % 8);
            assert!(!strict(key, b"vote", &changed), "bit {bit}");
        }
        // This adds the group's order to S.
        let (mut unreduced, mut carry) = (valid, 1);
        for (byte, addend) in unreduced.0[32..].iter_mut().zip((-Scalar::ONE).to_bytes()) {
            carry += u16::from(*byte) + u16::from(addend);
            (*byte, carry) = (carry as u8, carry >> 8);
        }
        assert!(!strict(key, b"vote", &unreduced));
    }
}
