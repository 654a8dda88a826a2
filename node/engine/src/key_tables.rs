//! Verifies validators' signatures, with a table of precomputed curve points for each key, which halves the time, and
//! with a cache of valid signatures. The verdicts must equal those of strict Ed25519 verification (rule R74 in
//! `docs/internals/protocol.md`).
//!
//! Every ViewChange repeats the votes of two certificates, and all messages are resent while nothing commits. Verifying each copy
//! would take the most time just when the validators are already too slow, and so keep a large network from recovering.

#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use parking_lot::Mutex;
use quorate_types::crypto::key_table::KeyTable;
use quorate_types::validator::VALIDATORS_MAX;
use quorate_types::{PublicKey, Signature};
use std::collections::VecDeque;
use std::sync::Arc;

/// The number of valid signatures that are remembered for each key.
const REMEMBERED_SIGNATURES_MAX: usize = 64;

/// The keys in the order of their first use.
static KEYS: Mutex<VecDeque<(PublicKey, Arc<KnownKey>)>> = Mutex::new(VecDeque::new());

struct KnownKey {
    table: KeyTable,
    /// The hashes of the latest valid signatures with their messages, the oldest first.
    valid: Mutex<VecDeque<[u8; 32]>>,
}

impl KnownKey {
    /// Returns `None` if the key is not a curve point or has small order.
    fn of(key: PublicKey) -> Option<Arc<Self>> {
        let mut keys = KEYS.lock();
        if let Some((_, known)) = keys.iter().find(|(other, _)| *other == key) {
            return Some(Arc::clone(known));
        }
        let known = Arc::new(Self { table: KeyTable::new(key)?, valid: Mutex::default() });
        if keys.len() == VALIDATORS_MAX {
            keys.pop_front();
        }
        keys.push_back((key, Arc::clone(&known)));
        Some(known)
    }

    fn verify(&self, message: &[u8], signature: &Signature) -> bool {
        let hash = blake3::Hasher::new().update(&signature.0).update(message).finalize().into();
        if self.valid.lock().contains(&hash) {
            return true;
        }
        if !self.table.verify(message, signature) {
            return false;
        }
        let mut valid = self.valid.lock();
        if valid.len() == REMEMBERED_SIGNATURES_MAX {
            valid.pop_front();
        }
        valid.push_back(hash);
        true
    }
}

/// Returns the same verdict as [`quorate_types::crypto::strict`]. Pass only validators' keys, because a new key costs as
/// much as ten signatures.
pub(crate) fn strict(key: PublicKey, message: &[u8], signature: &Signature) -> bool {
    let Some(known) = KnownKey::of(key) else { return false };
    #[cfg(test)]
    if is_injected(InjectedBug::SmallOrderVotes) {
        return known.table.matching_r(message, signature).is_some();
    }
    known.verify(message, signature)
}

#[cfg(test)]
mod tests {
    use super::*;
    use curve25519_dalek::constants::EIGHT_TORSION;
    use curve25519_dalek::{EdwardsPoint, Scalar};
    use quorate_types::crypto::strict as by_library;
    use sha2::{Digest, Sha512};

    fn scalar(seed: impl AsRef<[u8]>) -> Scalar {
        Scalar::from_hash(Sha512::new_with_prefix(seed))
    }

    /// Signs with a secret scalar and a nonce, and adds a point of small order to the key and to R.
    fn signed(secret: Scalar, nonce: Scalar, torsion: [usize; 2], message: &[u8]) -> (PublicKey, Signature) {
        let encoded =
            |scalar, torsion: usize| (EdwardsPoint::mul_base(&scalar) + EIGHT_TORSION[torsion]).compress().0;
        let key = encoded(secret, torsion[0]);
        let r = encoded(nonce, torsion[1]);
        let s = nonce + scalar([&r[..], &key, message].concat()) * secret;
        (PublicKey(key), Signature([r, s.to_bytes()].concat().try_into().unwrap()))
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
        let mut unreduced = signature;
        let mut sum = 1;
        for (byte, added) in unreduced.0[32..].iter_mut().zip((-Scalar::ONE).to_bytes()) {
            sum += u16::from(*byte) + u16::from(added);
            (*byte, sum) = (sum as u8, sum >> 8);
        }
        assert!(!strict(key, b"vote", &unreduced));
    }

    #[test]
    fn r74_only_the_latest_valid_signatures_are_remembered() {
        let vote = |number: usize| signed(scalar("c"), scalar("n"), [0, 0], &number.to_le_bytes());
        let mut known = KnownKey { table: KeyTable::new(vote(0).0).unwrap(), valid: Mutex::default() };
        for number in 0..=REMEMBERED_SIGNATURES_MAX {
            assert!(known.verify(&number.to_le_bytes(), &vote(number).1));
            assert!(!known.verify(b"another vote", &vote(number).1));
        }
        // With the table of another key, only a remembered signature still passes.
        known.table = KeyTable::new(signed(scalar("d"), scalar("n"), [0, 0], b"").0).unwrap();
        for number in 0..=REMEMBERED_SIGNATURES_MAX {
            assert_eq!(known.verify(&number.to_le_bytes(), &vote(number).1), number > 0, "{number}");
            assert!(!known.verify(b"another vote", &vote(number).1));
        }
    }

    #[test]
    fn the_oldest_tables_make_room() {
        for seed in 0..=VALIDATORS_MAX {
            let (key, signature) = signed(scalar(seed.to_le_bytes()), scalar("n"), [0, 0], b"vote");
            assert!(strict(key, b"vote", &signature));
        }
        assert_eq!(KEYS.lock().len(), VALIDATORS_MAX);
    }
}
