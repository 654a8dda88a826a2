//! The forms in which devices return signatures, and transaction files with mixed kinds.

use quorate_keys::{AccountSecret, decode_signature};
use quorate_rpc_types::building::KeySignature;
use quorate_rpc_types::key_signature::{plain_signature, witness_of};
use quorate_rpc_types::transaction_file::TransactionFile;
use quorate_types::codec::Bytes;
use quorate_types::crypto::KeyKind;
use quorate_types::crypto::ecdsa::P256Key;
use quorate_types::transaction::{passkey_challenge, signing_digest};
use quorate_types::{AccountId, ChainId, Height, Instruction, Nonce, PublicKey, TransactionBody};

fn key(kind: KeyKind, seed: u8) -> AccountSecret {
    AccountSecret::from_bytes(kind, &[seed; 32]).unwrap()
}

/// Returns the DER form of the same signature with a high `s`.
fn high_der(kind: KeyKind, plain: &[u8]) -> Vec<u8> {
    if kind == KeyKind::Secp256k1 {
        let (r, s) = k256::ecdsa::Signature::from_slice(plain).unwrap().split_scalars();
        k256::ecdsa::Signature::from_scalars(r, -s).unwrap().to_der().as_bytes().to_vec()
    } else {
        let (r, s) = p256::ecdsa::Signature::from_slice(plain).unwrap().split_scalars();
        p256::ecdsa::Signature::from_scalars(r, -s).unwrap().to_der().as_bytes().to_vec()
    }
}

#[test]
fn every_form_of_an_ecdsa_signature_gives_the_same_witness() {
    for (kind, seed) in
        [KeyKind::Secp256k1, KeyKind::P256].into_iter().flat_map(|kind| (1..=6).map(move |seed| (kind, seed)))
    {
        let other = key(kind, 99);
        let key = key(kind, seed);
        let witness = key.witness(b"pay");
        let plain = plain_signature(&witness).0.to_vec();
        for form in [high_der(kind, &plain), [&plain[..], &[27]].concat(), plain] {
            assert_eq!(witness_of(key.public(), &form, b"pay").as_ref(), Ok(&witness));
            assert_eq!(decode_signature(format!("0x{}\r\n", hex::encode(&form)).as_bytes()), form);
            assert_eq!(decode_signature(&form), form);
            assert!(witness_of(key.public(), &form, b"pax").unwrap_err().contains("not valid"));
            assert!(witness_of(other.public(), &form, b"pay").unwrap_err().contains("not valid"));
            assert!(witness_of(key.public(), &form[..40], b"pay").unwrap_err().contains("40 bytes"));
        }
    }
}

fn assertion(message: &[u8], flags: u8) -> KeySignature {
    let key = P256Key::from_bytes(&[5; 32]).unwrap();
    let client_data = format!(r#"{{"type":"webauthn.get","challenge":"{}"}}"#, passkey_challenge(message));
    let authenticator_data = [flags; 37];
    let (r, s) = key
        .sign(signing_digest(&[&authenticator_data[..], &signing_digest(client_data.as_bytes()).0].concat()));
    let der = high_der(KeyKind::Passkey, [r.0, s.0].as_flattened());
    let mut signature = KeySignature::new(PublicKey::of_passkey(&key.public()), Bytes::new(der).unwrap());
    signature.authenticator_data = Bytes::new(authenticator_data.to_vec()).ok();
    signature.client_data = Bytes::new(client_data.into_bytes()).ok();
    signature
}

#[test]
fn an_assertion_must_be_for_the_transaction_and_verify_the_user() {
    assert!(assertion(b"pay", 5).to_witness(b"pay").unwrap().verify(b"pay"));
    assert!(assertion(b"pax", 5).to_witness(b"pay").unwrap_err().contains("not for this transaction"));
    assert!(assertion(b"pay", 1).to_witness(b"pay").unwrap_err().contains("did not verify the user"));
    let mut renamed = assertion(b"pay", 5);
    renamed.key = key(KeyKind::P256, 5).public();
    assert!(renamed.to_witness(b"pay").unwrap_err().contains("is not a passkey"));
}

#[test]
fn a_transaction_file_keeps_signatures_of_all_kinds() {
    let chain = ChainId([1; 32]);
    let steps = vec![Instruction::RequireHeightBelow { height: Height(9) }];
    let body = TransactionBody::new(chain, AccountId([2; 32]), Nonce(0), steps).unwrap();
    let mut file = TransactionFile::new(chain, body);
    let message = file.signing_bytes();
    file.add(key(KeyKind::Ed25519, 1).witness(&message));
    assert!(!file.to_json().contains("ecdsa_signatures"), "earlier releases must still read this file");
    for kind in [KeyKind::Secp256k1, KeyKind::P256, KeyKind::P256] {
        file.add(key(kind, 1).witness(&message));
    }
    file.add(assertion(&message, 5).to_witness(&message).unwrap());
    assert_eq!(TransactionFile::from_json(&file.to_json()).as_ref(), Ok(&file));
    let transaction = file.transaction().unwrap();
    assert!(transaction.verify_signatures(chain) && transaction.signers().count() == 4);
    file.body.nonce = Nonce(1);
    assert_eq!(file.signers(), (Vec::new(), transaction.signers().collect()));
}
