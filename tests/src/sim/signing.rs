//! Signatures of the simulated validators: the real ones, or hashes in their place, for speed. Both follow from
//! key and payload alone, cover the same bytes, and are verified by the same functions of chain and core.

use super::clients::CHAIN;
use super::roster::public_key;
use quorate_consensus::message::ViewChangeClaims;
use quorate_consensus::{Message, Unsigned};
use quorate_types::crypto::{Domain, SecretKey, SignatureCheck, signed_bytes, strict};
use quorate_types::validator::fixture::consensus_key;
use quorate_types::{PublicKey, Signature, ValidatorIndex};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of verified signatures that each thread caches.
const HELD_MAX: usize = 50_000;

/// Signs one node's messages, with real signatures or with hashes in their place.
pub(super) struct Signer {
    real: bool,
    /// Secret keys by key number, derived on first use.
    keys: BTreeMap<u16, SecretKey>,
}

/// A validator index and public key that "sign" by hashing. Anyone could forge such a signature, but no
/// simulated node does.
struct Stamp(ValidatorIndex, PublicKey);

fn stamp(key: PublicKey, bytes: &[u8]) -> Signature {
    let mut signature = [0; 64];
    blake3::Hasher::new().update(&key.0).update(bytes).finalize_xof().fill(&mut signature);
    Signature(signature)
}

fn is_stamp(key: PublicKey, bytes: &[u8], signature: &Signature) -> bool {
    stamp(key, bytes) == *signature
}

/// Returns the verification function for real signatures or for their hash substitutes.
pub(super) const fn check(real: bool) -> SignatureCheck {
    if real { is_strict } else { is_stamp }
}

thread_local! {
    /// Hashes of the signatures that this thread has verified successfully.
    static HELD: RefCell<BTreeSet<[u8; 32]>> = const { RefCell::new(BTreeSet::new()) };
}

/// Verifies a signature as a node does, with a per-thread cache. The cache helps because a certificate's
/// signatures were verified earlier as votes.
fn is_strict(key: PublicKey, bytes: &[u8], signature: &Signature) -> bool {
    let mut hasher = blake3::Hasher::new();
    let one = *hasher.update(&key.0).update(&signature.0).update(bytes).finalize().as_bytes();
    HELD.with_borrow_mut(|held| {
        if held.contains(&one) {
            return true;
        }
        let holds = strict(key, bytes, signature);
        if held.len() >= HELD_MAX {
            held.clear();
        }
        holds && held.insert(one)
    })
}

impl Signer {
    pub(super) const fn new(real: bool) -> Self {
        Self { real, keys: BTreeMap::new() }
    }

    /// Signs a message as the validator at index `seat`, using the key with number `key`.
    pub(super) fn sign(&mut self, (seat, key): (ValidatorIndex, u16), unsigned: Unsigned) -> Message {
        if self.real {
            let key = self.keys.entry(key).or_insert_with(|| consensus_key(key));
            return unsigned.sign(CHAIN, seat, key);
        }
        Stamp(seat, public_key(key)).message(unsigned)
    }
}

/// Signs a validator's claims of its highest certificates, for the last statement from which disaster
/// recovery starts a new chain (R49).
pub(super) fn sign_claims(real: bool, key: u16, claims: &ViewChangeClaims) -> Signature {
    if real {
        consensus_key(key).sign(Domain::ViewChange, CHAIN, claims)
    } else {
        stamp(public_key(key), &signed_bytes(Domain::ViewChange, CHAIN, claims))
    }
}

impl Stamp {
    fn message(&self, unsigned: Unsigned) -> Message {
        let signature = stamp(self.1, &unsigned.signable().signed_bytes(CHAIN));
        unsigned.with_signature(self.0, signature)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_consensus::EpochContext;
    use quorate_consensus::message::{Signed, verify_by};
    use quorate_types::certificate::PrepareVote;
    use quorate_types::validator::fixture::validator_set;
    use quorate_types::{BlockHash, Epoch, Height, ResultHash, View};
    use std::sync::Arc;

    #[test]
    fn a_hash_holds_for_one_key_and_payload_as_a_signature_does() {
        let context = EpochContext {
            chain: CHAIN,
            epoch: Epoch(0),
            set: Arc::new(validator_set(4)),
            start_height: Height(0),
            start_block: CHAIN.genesis_block(),
            start_result: ResultHash([0; 32]),
        };
        let vote =
            PrepareVote { epoch: Epoch(0), view: View(2), height: Height(3), block: BlockHash([7; 32]) };
        for real in [false, true] {
            let holds = |message| verify_by(message, &context, check(real)).is_ok();
            let Message::Prepare(right) =
                Signer::new(real).sign((ValidatorIndex(1), 1), Unsigned::Prepare(vote))
            else {
                unreachable!("a Prepare becomes one")
            };
            // The second verification uses the cache.
            assert!(holds(Message::Prepare(right.clone())) && holds(Message::Prepare(right.clone())));
            let mut broken = right.clone();
            broken.signature.0[7] ^= 1;
            assert!(!holds(Message::Prepare(broken)));
            assert!(!holds(Message::Prepare(Signed { signer: ValidatorIndex(2), ..right.clone() })));
            let payload = PrepareVote { height: Height(4), ..vote };
            assert!(!holds(Message::Prepare(Signed { payload, ..right })));
        }
    }
}
