//! Verifies the validators' signatures with tables of multiples of their keys, which takes less than half the time (R74).
//!
//! A signature (R, s) by the key A is valid if s·B − k·A is encoded as R. With a table for B and one for A, that needs 86
//! additions of points and no doubling. All inputs are public, so the time may depend on them.

#[cfg(test)]
use crate::injected_bugs::{Mistake, makes};
use curve25519_dalek::constants::ED25519_BASEPOINT_POINT;
use curve25519_dalek::edwards::CompressedEdwardsY;
use curve25519_dalek::{EdwardsPoint, Scalar};
use quorate_types::validator::VALIDATORS_MAX;
use quorate_types::{PublicKey, Signature};
use sha2::{Digest, Sha512};
use std::collections::VecDeque;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

/// The bits of a scalar that one addition covers. A table takes 220 KB.
const DIGIT_BITS: usize = 6;
const RADIX: usize = 1 << DIGIT_BITS;
/// The digits of a scalar. It has 253 bits, so the last digit causes no carry.
const DIGITS: usize = 256_usize.div_ceil(DIGIT_BITS);

/// For each digit's position, the multiples of a point by 1 to half the radix.
struct Table(Vec<[EdwardsPoint; RADIX / 2]>);

static BASE: LazyLock<Table> = LazyLock::new(|| Table::of(ED25519_BASEPOINT_POINT));
/// The tables of the negated keys in the order of their creation.
static KEYS: Mutex<VecDeque<(PublicKey, Arc<Table>)>> = Mutex::new(VecDeque::new());

impl Table {
    fn of(mut unit: EdwardsPoint) -> Self {
        let row = |_| {
            let mut row = [unit; RADIX / 2];
            (1..row.len()).for_each(|at| row[at] = row[at - 1] + unit);
            unit = row[RADIX / 2 - 1] + row[RADIX / 2 - 1];
            row
        };
        Self((0..DIGITS).map(row).collect())
    }

    /// Returns points whose sum is the table's point times `scalar`. A digit above half the radix counts as negative.
    fn terms(&self, scalar: Scalar) -> impl Iterator<Item = EdwardsPoint> {
        let byte = move |at: usize| usize::from(scalar.as_bytes().get(at).copied().unwrap_or(0));
        let mut carry = 0;
        self.0.iter().zip((0..).step_by(DIGIT_BITS)).filter_map(move |(row, bit)| {
            let digit = ((byte(bit / 8) | byte(bit / 8 + 1) << 8) >> (bit % 8)) % RADIX + carry;
            carry = usize::from(digit > RADIX / 2);
            match digit {
                0 | RADIX => None,
                _ if carry == 0 => Some(row[digit - 1]),
                _ => Some(-row[RADIX - digit - 1]),
            }
        })
    }
}

/// Returns the table of a negated key, or `None` if the key is no point or has small order.
fn table_of(key: PublicKey) -> Option<Arc<Table>> {
    let mut keys = KEYS.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((_, table)) = keys.iter().find(|(other, _)| *other == key) {
        return Some(Arc::clone(table));
    }
    let point = CompressedEdwardsY(key.0).decompress().filter(|point| !point.is_small_order())?;
    if keys.len() == VALIDATORS_MAX {
        keys.pop_front();
    }
    let table = Arc::new(Table::of(-point));
    keys.push_back((key, Arc::clone(&table)));
    Some(table)
}

/// Returns the same verdict as [`quorate_types::crypto::strict`]. Pass only validators' keys, because a new key costs as
/// much as ten signatures.
pub(crate) fn strict(key: PublicKey, message: &[u8], signature: &Signature) -> bool {
    let ([r, s], _) = signature.0.as_chunks::<32>() else { return false };
    let (Some(s), Some(table)) = (Scalar::from_canonical_bytes(*s).into_option(), table_of(key)) else {
        return false;
    };
    let k = Scalar::from_hash(Sha512::new_with_prefix(r).chain_update(key.0).chain_update(message));
    // Collecting the terms first lets the processor overlap their cache misses.
    let terms: Vec<_> = BASE.terms(s).chain(table.terms(k)).collect();
    let expected: EdwardsPoint = terms.iter().sum();
    #[cfg(test)]
    if makes(Mistake::SmallOrderVotes) {
        return expected.compress().0 == *r;
    }
    expected.compress().0 == *r && !expected.is_small_order()
}

#[cfg(test)]
mod tests {
    use super::*;
    use curve25519_dalek::constants::EIGHT_TORSION;
    use quorate_types::crypto::strict as by_library;

    fn scalar(seed: impl AsRef<[u8]>) -> Scalar {
        Scalar::from_hash(Sha512::new_with_prefix(seed))
    }

    /// Signs with a secret scalar and a nonce, and adds a point of small order to the key and to R.
    fn signed(secret: Scalar, nonce: Scalar, torsion: [usize; 2], message: &[u8]) -> (PublicKey, Signature) {
        let encoded =
            |scalar, torsion: usize| (EdwardsPoint::mul_base(&scalar) + EIGHT_TORSION[torsion]).compress().0;
        let (key, r) = (encoded(secret, torsion[0]), encoded(nonce, torsion[1]));
        let s = nonce + scalar([&r[..], &key, message].concat()) * secret;
        (PublicKey(key), Signature([r, s.to_bytes()].concat().try_into().unwrap()))
    }

    #[test]
    fn a_table_multiplies_by_every_digit_at_every_position() {
        let repeated = (0..=u8::MAX).map(|byte| Scalar::from_bytes_mod_order([byte; 32]));
        for factor in repeated.chain([-Scalar::ONE]).chain((0..100).map(|seed| scalar([seed]))) {
            assert_eq!(
                BASE.terms(factor).sum::<EdwardsPoint>(),
                EdwardsPoint::mul_base(&factor),
                "{factor:?}"
            );
        }
    }

    #[test]
    fn r74_points_of_small_and_mixed_order_get_the_verdict_of_the_library() {
        let mut valid = 0;
        for (secret, nonce) in
            [(scalar("a"), scalar("r")), (scalar("a"), Scalar::ZERO), (Scalar::ZERO, scalar("r"))]
        {
            for case in 0..=u8::MAX {
                let torsion = [case % 8, case / 8 % 8].map(usize::from);
                let (key, signature) = signed(secret, nonce, torsion, &[case]);
                let verdict = by_library(key, &[case], &signature);
                assert_eq!(strict(key, &[case], &signature), verdict, "{secret:?}, {nonce:?}, {torsion:?}");
                valid += usize::from(verdict);
            }
        }
        assert!((16..64).contains(&valid), "{valid}");
    }

    #[test]
    fn r74_every_changed_bit_and_an_unreduced_s_are_rejected() {
        let (key, signature) = signed(scalar("b"), scalar("n"), [0, 0], b"vote");
        assert!(strict(key, b"vote", &signature) && !strict(key, b"veto", &signature));
        for bit in 0..512 {
            let mut changed = signature;
            changed.0[bit / 8] ^= 1 << (bit % 8);
            assert!(!strict(key, b"vote", &changed), "{bit}");
        }
        // The order of the group is one more than the largest scalar.
        let (mut unreduced, mut sum) = (signature, 1);
        for (byte, added) in unreduced.0[32..].iter_mut().zip((-Scalar::ONE).to_bytes()) {
            sum += u16::from(*byte) + u16::from(added);
            (*byte, sum) = (sum as u8, sum >> 8);
        }
        assert!(!strict(key, b"vote", &unreduced));
    }

    #[test]
    fn the_oldest_tables_make_room() {
        for seed in 0..=VALIDATORS_MAX {
            let (key, signature) = signed(scalar(seed.to_le_bytes()), scalar("n"), [0, 0], b"vote");
            assert!(strict(key, b"vote", &signature));
        }
        assert_eq!(KEYS.lock().unwrap().len(), VALIDATORS_MAX);
    }
}
