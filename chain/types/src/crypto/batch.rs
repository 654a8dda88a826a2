//! Batch verification of transaction signatures, with the same results as verifying them individually.

use super::points::point_of;
use super::transactions::{SignedMessage, verify_zip215};
use curve25519_dalek::constants::ED25519_BASEPOINT_POINT;
use curve25519_dalek::edwards::CompressedEdwardsY;
use curve25519_dalek::traits::{IsIdentity, VartimeMultiscalarMul};
use curve25519_dalek::{EdwardsPoint, Scalar};
use hashbrown::HashMap;
use sha2::{Digest, Sha512};

/// Verifies transaction signatures in a batch, and returns whether each one is valid, in input order.
///
/// The results equal those of [`verify_zip215`]. If all signatures are valid, a batch of 64 or more takes
/// less than half the time of verifying them individually. Otherwise the function bisects the batch, so one
/// invalid signature costs about two more batches. If both halves of a range contain invalid signatures, it
/// verifies that range individually.
#[must_use]
pub fn verify_batch(signed: &[SignedMessage<'_>]) -> Vec<bool> {
    let mut verdicts = vec![true; signed.len()];
    if holds(signed) {
        return verdicts;
    }
    // All signatures outside `from..to` are known to be valid.
    let mut from = 0;
    let mut to = signed.len();
    while to - from > SINGLY_MAX {
        let middle = from + (to - from) / 2;
        if holds(&signed[from..middle]) {
            from = middle;
        } else if holds(&signed[middle..to]) {
            to = middle;
        } else {
            break;
        }
    }
    for (verdict, one) in verdicts[from..to].iter_mut().zip(&signed[from..to]) {
        *verdict = verify_zip215(*one);
    }
    verdicts
}

/// Maximum number of signatures, of which one is invalid, that are verified individually instead of being bisected.
const SINGLY_MAX: usize = 3;

/// Returns whether all the signatures are valid.
fn holds(signed: &[SignedMessage<'_>]) -> bool {
    if signed.len() <= 1 {
        return signed.iter().all(|one| verify_zip215(*one));
    }
    weighted_sum(signed).is_some_and(|sum| sum.mul_by_cofactor().is_identity())
}

/// Computes the batch equation's sum of z·(R + k·A − S·B) over all signatures, each with its own
/// secret random 128-bit z. Returns `None` if a key or signature is malformed.
///
/// Eight times the sum is zero if every signature is valid under ZIP-215, and otherwise only with a
/// probability of 2^-128. `ed25519-zebra`, which verifies single signatures, also implements this
/// sum, but does not accept keys that are already decompressed.
fn weighted_sum(signed: &[SignedMessage<'_>]) -> Option<EdwardsPoint> {
    let mut terms = Vec::with_capacity(2 * signed.len() + 1);
    let mut of_base = Scalar::ZERO;
    let mut of_keys = HashMap::with_capacity(signed.len());
    for SignedMessage { key, message, signature } in signed {
        let r = signature.0.first_chunk()?;
        let s = signature.0.last_chunk()?;
        let k = Scalar::from_hash(Sha512::new_with_prefix(r).chain_update(key.0).chain_update(message));
        let z = Scalar::from(rand::random::<u128>());
        terms.push((z, CompressedEdwardsY(*r).decompress()?));
        *of_keys.entry(key).or_insert(Scalar::ZERO) += z * k;
        of_base -= z * Scalar::from_canonical_bytes(*s).into_option()?;
    }
    for (key, factor) in of_keys {
        terms.push((factor, point_of(key)?));
    }
    terms.push((of_base, ED25519_BASEPOINT_POINT));
    let factors = terms.iter().map(|term| &term.0);
    let points = terms.iter().map(|term| &term.1);
    Some(EdwardsPoint::vartime_multiscalar_mul(factors, points))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::crypto::{Domain, SecretKey, signed_bytes};
    use crate::ids::{ChainId, PublicKey, Signature};

    #[test]
    fn a_batch_agrees_with_its_members() {
        let chain = ChainId([1; 32]);
        let keys: Vec<_> = (1..=20).map(|i| SecretKey::from_seed(&[i; 32])).collect();
        let messages: Vec<_> = (0..20u64).map(|i| signed_bytes(Domain::Transaction, chain, &i)).collect();
        let signed: Vec<_> = (0..20)
            .map(|i| {
                let mut signature = keys[i].sign(Domain::Transaction, chain, &(i as u64));
                if i % 7 == 3 {
                    signature.0[40] ^= 1;
                }
                SignedMessage { key: keys[i].public(), message: &messages[i], signature }
            })
            .collect();
        let singly: Vec<_> = signed.iter().map(|one| verify_zip215(*one)).collect();
        assert_eq!(verify_batch(&signed), singly);
        for count in 0..6 {
            assert_eq!(verify_batch(&signed[..count]), singly[..count]);
        }
        assert_eq!(singly.iter().filter(|ok| !**ok).count(), 3);
        // Try one invalid signature at every position, and every range of invalid signatures.
        for (from, to) in (0..20).flat_map(|from| (from..20).map(move |to| (from, to))) {
            let mut some = [signed[0]; 20];
            some[from..=to].fill(signed[3]);
            assert_eq!(verify_batch(&some), some.map(verify_zip215), "{from} to {to}");
        }
    }

    /// Tests the batch equation directly. If it wrongly rejected a batch, the fallback to
    /// individual verification would hide the bug.
    #[test]
    fn valid_ones_hold_together_and_two_mistakes_do_not_make_up_for_each_other() {
        let chain = ChainId([1; 32]);
        let keys = [1, 2, 3].map(|seed| SecretKey::from_seed(&[seed; 32]));
        let message = signed_bytes(Domain::Transaction, chain, &7u64);
        let mut signed = [0, 1, 2, 0, 1, 0].map(|at| SignedMessage {
            key: keys[at].public(),
            message: &message,
            signature: keys[at].sign(Domain::Transaction, chain, &7u64),
        });
        assert!(holds(&signed), "with keys that are new");
        assert!(holds(&signed), "with keys that are remembered");
        for (one, more) in signed.iter_mut().zip([Scalar::ONE, -Scalar::ONE]) {
            let s = one.signature.0.last_chunk_mut().unwrap();
            *s = (Scalar::from_bytes_mod_order(*s) + more).to_bytes();
        }
        assert_eq!(verify_batch(&signed), [false, false, true, true, true, true]);
    }

    /// A small-order key and R with S = 0 are valid under ZIP-215, both alone and in a batch, but
    /// never under the strict rules. This is a test vector from "Taming the many EdDSAs".
    #[test]
    fn small_order_points_get_one_verdict() {
        let mut identity = [0; 32];
        identity[0] = 1;
        let mut signature = [0; 64];
        signature[0] = 1;
        let one =
            SignedMessage { key: PublicKey(identity), message: b"any", signature: Signature(signature) };
        assert!(verify_zip215(one));
        assert_eq!(verify_batch(&[one; 8]), vec![true; 8]);
    }
}
