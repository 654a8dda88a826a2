//! Transaction signatures in batches: the verdict of a batch is the verdict of its members.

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
    // All but this stretch is known to hold.
    let (mut from, mut to) = (0, signed.len());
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

/// Below this a batch is no faster than its members.
const SINGLY_MAX: usize = 3;

/// Whether all are valid.
fn holds(signed: &[SignedMessage<'_>]) -> bool {
    if signed.len() <= SINGLY_MAX {
        return signed.iter().all(|one| verify_zip215(*one));
    }
    weighted_sum(signed).is_some_and(|sum| sum.mul_by_cofactor().is_identity())
}

/// The sum of z·(R + k·A − S·B) over all, each with a secret z of 128 random bits: eight times that is zero if each holds by
/// ZIP-215, and else once in 2^128 tries. `None` if some key or signature is none. ed25519-zebra, which judges single ones, has
/// this sum too, but takes no keys that are points already.
fn weighted_sum(signed: &[SignedMessage<'_>]) -> Option<EdwardsPoint> {
    let (mut terms, mut of_base) = (Vec::with_capacity(2 * signed.len() + 1), Scalar::ZERO);
    let mut of_keys = HashMap::with_capacity(signed.len());
    for SignedMessage { key, message, signature } in signed {
        let (r, s) = (signature.0.first_chunk()?, signature.0.last_chunk()?);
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
    let (factors, points) = (terms.iter().map(|term| &term.0), terms.iter().map(|term| &term.1));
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
        // A few are verified one by one.
        for count in 0..6 {
            assert_eq!(verify_batch(&signed[..count]), singly[..count]);
        }
        assert_eq!(singly.iter().filter(|ok| !**ok).count(), 3);
        // One bad one at every place, then every stretch of them.
        for (from, to) in (0..20).flat_map(|from| (from..20).map(move |to| (from, to))) {
            let mut some = [signed[0]; 20];
            some[from..=to].fill(signed[3]);
            assert_eq!(verify_batch(&some), some.map(verify_zip215), "{from} to {to}");
        }
    }

    /// A batch that wrongly fails is verified one by one, so no verdict would show it.
    #[test]
    fn valid_ones_hold_together_and_two_mistakes_do_not_make_up_for_each_other() {
        let (chain, keys) = (ChainId([1; 32]), [1, 2, 3].map(|seed| SecretKey::from_seed(&[seed; 32])));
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

    /// A small-order key and R with S = 0: valid by ZIP-215, alone and in a batch; never by the strict
    /// predicate. (One of the vectors of "Taming the many EdDSAs".)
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
