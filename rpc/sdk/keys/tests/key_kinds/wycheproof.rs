//! Runs the ECDSA vectors of Project Wycheproof, which are not part of this repository.

use quorate_types::Word;
use quorate_types::crypto::ecdsa::{
    compress_p256, normalise_p256, normalise_secp256k1, recover, secp256k1_address, verify_p256,
};
use quorate_types::transaction::signing_digest;
use serde_json::Value;
use std::collections::BTreeMap;

const FILES: [&str; 5] = [
    "secp256k1_sha256",
    "secp256k1_sha256_p1363",
    "secp256k1_sha256_bitcoin",
    "secp256r1_sha256",
    "secp256r1_sha256_p1363",
];
const SECP256K1_ORDER: &str = "fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141";
const P256_ORDER: &str = "ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551";

fn bytes(value: &Value) -> Vec<u8> {
    hex::decode(value.as_str().unwrap()).unwrap()
}

/// Returns whether `s` exceeds half of the curve's order, without using the code under test.
fn is_high(s: Word, order: &str) -> bool {
    let order: [u8; 32] = hex::decode_to_array(order).unwrap();
    s.0 > std::array::from_fn(|at| order[at] >> 1 | at.checked_sub(1).map_or(0, |before| order[before] << 7))
}

fn scalars(file: &str, signature: &[u8]) -> Option<(Word, Word)> {
    let plain = match (file.ends_with("p1363"), file.starts_with("secp256k1")) {
        (true, _) => signature.to_vec(),
        (false, true) => k256::ecdsa::Signature::from_der(signature).ok()?.to_bytes().to_vec(),
        (false, false) => p256::ecdsa::Signature::from_der(signature).ok()?.to_bytes().to_vec(),
    };
    if let ([r, s], []) = plain.as_chunks() { Some((Word(*r), Word(*s))) } else { None }
}

/// Checks one vector, and returns the name of its outcome.
fn check(file: &str, key: &[u8], test: &Value) -> &'static str {
    let is_valid = test["result"] == "valid";
    let hash = signing_digest(&bytes(&test["msg"]));
    let place = format!("{file}, vector {}", test["tcId"]);
    let Some((r, s)) = scalars(file, &bytes(&test["sig"])) else {
        assert!(!is_valid, "{place}");
        return "invalid, rejected when decoded";
    };
    let (is_accepted, is_normalised, order) = if file.starts_with("secp256k1") {
        let address = secp256k1_address(key).unwrap();
        let is_accepted =
            [false, true].into_iter().any(|parity| recover(hash, r, s, parity) == Some(address));
        (is_accepted, normalise_secp256k1(address, hash, r, s).is_some(), SECP256K1_ORDER)
    } else {
        let key = compress_p256(key).unwrap();
        let is_normalised = normalise_p256(r, s).is_some_and(|(r, s)| verify_p256(&key, hash, r, s));
        (verify_p256(&key, hash, r, s), is_normalised, P256_ORDER)
    };
    assert!(!is_accepted || (is_valid && !is_high(s, order)), "{place}");
    if !is_valid {
        // The Bitcoin vectors count a high s as invalid.
        assert!(!is_normalised || (file.ends_with("bitcoin") && is_high(s, order)), "{place}");
        return "invalid, rejected";
    }
    if order == SECP256K1_ORDER && has_large_x(key, hash, r, s) {
        assert!(!is_accepted, "{place}");
        return "valid, rejected as in Ethereum because the point's x exceeds the order";
    }
    assert!(is_normalised && is_accepted != is_high(s, order), "{place}");
    if is_accepted { "valid, accepted" } else { "valid with a high s, rejected until normalised" }
}

/// Returns whether recovering the key needs more than the parity that a transaction's signature has.
fn has_large_x(key: &[u8], hash: Word, r: Word, s: Word) -> bool {
    use k256::ecdsa::{RecoveryId, Signature, VerifyingKey};
    let signature = Signature::from_scalars(r.0, s.0).unwrap();
    let signature = signature.normalize_s().unwrap_or(signature);
    let key = VerifyingKey::from_sec1_bytes(key).unwrap();
    let recovered =
        |parity| VerifyingKey::recover_from_prehash(&hash.0, &signature, RecoveryId::new(parity, true));
    [false, true].into_iter().any(|parity| recovered(parity).is_ok_and(|found| found == key))
}

#[test]
#[ignore = "manual: it needs QUORATE_WYCHEPROOF, the directory testvectors_v1 of github.com/C2SP/wycheproof"]
fn the_wycheproof_vectors_pass_and_a_high_s_is_rejected() {
    let directory =
        std::env::var("QUORATE_WYCHEPROOF").expect("QUORATE_WYCHEPROOF names Wycheproof's testvectors_v1");
    for file in FILES {
        let text = std::fs::read_to_string(format!("{directory}/ecdsa_{file}_test.json")).unwrap();
        let document: Value = serde_json::from_str(&text).unwrap();
        let mut counts = BTreeMap::<_, u64>::new();
        for group in document["testGroups"].as_array().unwrap() {
            for test in group["tests"].as_array().unwrap() {
                *counts.entry(check(file, &bytes(&group["publicKey"]["uncompressed"]), test)).or_default() +=
                    1;
            }
        }
        println!("{file}: {counts:#?}");
        assert_eq!(document["numberOfTests"], counts.values().sum::<u64>());
        assert!(counts["valid, accepted"] > 0);
    }
}
