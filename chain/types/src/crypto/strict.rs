//! Strict Ed25519 verification, which is used for votes, certificates and validator descriptors.

use super::domain::{Domain, signed_bytes};
use crate::ids::{ChainId, PublicKey, Signature};
use borsh::BorshSerialize;
use ed25519_dalek::VerifyingKey;

/// A function that returns whether a signature on the given bytes is valid for a key. Nodes always use
/// [`strict`]. The simulator substitutes a faster function.
pub type SignatureCheck = fn(PublicKey, &[u8], &Signature) -> bool;

/// Returns whether `key` signed `bytes`, under the strict Ed25519 rules. These require a canonically encoded
/// signature, reject points of small order and use the cofactorless equation. They do not require a
/// canonically encoded key, which `check_registrable` checks.
#[must_use]
pub fn strict(key: PublicKey, bytes: &[u8], signature: &Signature) -> bool {
    let Ok(key) = VerifyingKey::from_bytes(&key.0) else { return false };
    let signature = ed25519_dalek::Signature::from_bytes(&signature.0);
    key.verify_strict(bytes, &signature).is_ok()
}

/// Returns whether `key` signed `payload` for the given domain and chain, under the rules of [`strict`].
pub fn verify_strict<T: BorshSerialize + ?Sized>(
    key: PublicKey,
    domain: Domain,
    chain: ChainId,
    payload: &T,
    signature: &Signature,
) -> bool {
    strict(key, &signed_bytes(domain, chain, payload), signature)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::crypto::SecretKey;

    #[test]
    fn a_signature_holds_for_one_domain_chain_and_payload() {
        let key = SecretKey::from_seed(&[3; 32]);
        let chain = ChainId([1; 32]);
        let signature = key.sign(Domain::Prepare, chain, &5u64);
        let check =
            |domain, chain, payload: u64| verify_strict(key.public(), domain, chain, &payload, &signature);
        assert!(check(Domain::Prepare, chain, 5));
        assert!(!check(Domain::Commit, chain, 5));
        assert!(!check(Domain::Prepare, ChainId([2; 32]), 5));
        assert!(!check(Domain::Prepare, chain, 6));
        assert!(!verify_strict(PublicKey([2; 32]), Domain::Prepare, chain, &5u64, &signature));
    }
}
