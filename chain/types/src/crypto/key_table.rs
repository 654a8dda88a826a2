//! Verifies signatures with a table of multiples of their key, which takes less than half the time (rule R74 in
//! `docs/internals/protocol.md`).
//!
//! A signature (R, s) by the key A is valid if s·B − k·A is encoded as R. With a table for B and one for A, that needs 86
//! additions of points and no doubling. All inputs are public, so the time may depend on them.
//!
//! The node and the SDKs' WebAssembly module each decide which keys get a table. This module is not part of the public
//! API.

use crate::ids::{PublicKey, Signature};
use curve25519_dalek::constants::ED25519_BASEPOINT_POINT;
use curve25519_dalek::edwards::CompressedEdwardsY;
use curve25519_dalek::{EdwardsPoint, Scalar};
use sha2::{Digest, Sha512};
use std::sync::LazyLock;

/// The bits of a scalar that one addition covers. A table takes 220 KB.
const DIGIT_BITS: usize = 6;
const RADIX: usize = 1 << DIGIT_BITS;
/// The digits of a scalar. It has 253 bits, so the last digit causes no carry.
const DIGITS: usize = 256_usize.div_ceil(DIGIT_BITS);

/// For each digit's position, the multiples of a point by 1 to half the radix.
///
/// The tables of `curve25519-dalek` take constant time, and are slower.
struct Table(Vec<[EdwardsPoint; RADIX / 2]>);

static BASE: LazyLock<Table> = LazyLock::new(|| Table::of(ED25519_BASEPOINT_POINT));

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
            // A digit can span two bytes. It is counted as `digit - RADIX` if it is large, which carries 1 into the next.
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

/// A public key with its precomputed multiples. Creating it costs as much as verifying ten signatures.
pub struct KeyTable {
    key: PublicKey,
    negated: Table,
}

impl KeyTable {
    /// Returns the table of a key, or `None` if the key is no point or has small order.
    #[must_use]
    pub fn new(key: PublicKey) -> Option<Self> {
        let point = CompressedEdwardsY(key.0).decompress().filter(|point| !point.is_small_order())?;
        Some(Self { key, negated: Table::of(-point) })
    }

    /// Returns the same verdict as [`strict`](super::strict()) for the table's key.
    #[must_use]
    pub fn verify(&self, message: &[u8], signature: &Signature) -> bool {
        self.matching_r(message, signature).is_some_and(|r| !r.is_small_order())
    }

    /// Returns the signature's point R if s is reduced and the equation holds. R may still have small order.
    #[must_use]
    pub fn matching_r(&self, message: &[u8], signature: &Signature) -> Option<EdwardsPoint> {
        let ([r, s], _) = signature.0.as_chunks::<32>() else { return None };
        let s = Scalar::from_canonical_bytes(*s).into_option()?;
        let k = Scalar::from_hash(Sha512::new_with_prefix(r).chain_update(self.key.0).chain_update(message));
        // Collecting the terms first lets the processor overlap their cache misses.
        let terms: Vec<_> = BASE.terms(s).chain(self.negated.terms(k)).collect();
        let expected: EdwardsPoint = terms.iter().sum();
        (expected.compress().0 == *r).then_some(expected)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_multiplies_by_every_digit_at_every_position() {
        let hashed = |seed: u8| Scalar::from_hash(Sha512::new_with_prefix([seed]));
        let repeated = (0..=u8::MAX).map(|byte| Scalar::from_bytes_mod_order([byte; 32]));
        for factor in repeated.chain([-Scalar::ONE]).chain((0..100).map(hashed)) {
            assert_eq!(
                BASE.terms(factor).sum::<EdwardsPoint>(),
                EdwardsPoint::mul_base(&factor),
                "{factor:?}"
            );
        }
    }
}
