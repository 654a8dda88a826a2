//! Key files and imports of ECDSA keys.

use quorate_keys::{AccountKeyFile, AccountSecret, KeySource, import_secret, key_name};
use quorate_types::crypto::KeyKind;

/// The first of Hardhat's well-known accounts.
const SECRET: &str = "ac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80";
const ADDRESS: &str = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266";

#[test]
fn an_ethereum_key_gets_its_address_and_bare_digits_need_a_kind() {
    let name = key_name(ADDRESS.as_bytes(), None).unwrap();
    let sec1 = hex::decode(format!("302e0201010420{SECRET}a00706052b8104000a")).unwrap();
    for (file, kind) in [
        (format!("0x{SECRET}\r\n").into(), None),
        (SECRET.into(), Some(KeyKind::Secp256k1)),
        (sec1.clone(), None),
    ] {
        assert_eq!(import_secret(&file, kind).unwrap().public(), name);
    }
    assert!((0..sec1.len()).all(|length| import_secret(&sec1[..length], None).is_err()));
    for (file, kind, expected) in [
        (SECRET.into(), None, "Name its kind"),
        (format!("0x{}", "f".repeat(64)).into(), None, "too large"),
        (SECRET.into(), Some(KeyKind::Passkey), "no key file"),
        (sec1, Some(KeyKind::P256), "is secp256k1, not P-256"),
    ] {
        let error = import_secret(&file, kind).unwrap_err().0;
        assert!(error.contains(expected) && !error.contains(&SECRET[..8]), "{error}");
    }
    assert!(key_name(ADDRESS.replace("266", "267").as_bytes(), None).unwrap_err().0.contains("checksum"));
}

#[test]
fn only_an_ecdsa_key_file_has_an_algorithm_and_it_must_match() {
    for kind in [KeyKind::Ed25519, KeyKind::Secp256k1, KeyKind::P256] {
        let key = AccountSecret::from_bytes(kind, &[0xab; 32]).unwrap();
        let text = AccountKeyFile::new(key.public(), KeySource::Plain(key.clone())).to_json();
        assert_eq!(text.contains("algorithm"), kind != KeyKind::Ed25519);
        assert_eq!(AccountKeyFile::from_json(&text).unwrap().public, key.public());
        let mut form: serde_json::Value = serde_json::from_str(&text).unwrap();
        form["algorithm"] = if kind == KeyKind::P256 { "secp256k1" } else { "p256" }.into();
        for changed in [form.to_string(), text.replace("abab\"", "abac\"")] {
            assert!(AccountKeyFile::from_json(&changed).unwrap_err().0.contains("damaged"));
        }
    }
}
