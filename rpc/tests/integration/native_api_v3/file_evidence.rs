//! Tests that the proof of a file in a shared folder names its writers if their keys are not Ed25519 keys.

use crate::native_api_v3::chain::{CHAIN, Chain, pay, verify_saved};
use quorate_rpc_types::SavedProof;
use quorate_rpc_types::folder::{Inode, InodeNumber, Key, Kind, MARK};
use quorate_types::codec::{Bytes, encode};
use quorate_types::crypto::ecdsa::{P256Key, Secp256k1Key};
use quorate_types::crypto::{Domain, signed_bytes};
use quorate_types::transaction::KeyWitness;
use quorate_types::{AccountId, Instruction, Nonce, TimestampMs, Transaction, TransactionBody};
use serde_json::json;

#[test]
fn a_writer_can_have_a_wallet_or_a_p256_key() {
    let mut chain = Chain::old();
    chain.upgrade();
    let signers: [fn(&[u8]) -> KeyWitness; 2] = [
        |message| KeyWitness::sign_secp256k1(&Secp256k1Key::from_bytes(&[1; 32]).unwrap(), message),
        |message| KeyWitness::sign_p256(&P256Key::from_bytes(&[1; 32]).unwrap(), message),
    ];
    for sign in signers {
        let folder = AccountId::from(sign(b"").name());
        chain.send(0, pay(folder, 1));
        let put = |key: Key, value| Instruction::PutData {
            namespace: folder,
            key: key.bytes(),
            value: Bytes::new(value).unwrap(),
        };
        let root = encode(&Inode::new(Kind::Directory, 0o755, TimestampMs(1)));
        let steps = vec![put(Key::Inode(InodeNumber::ROOT), root), put(Key::Mark, MARK.to_vec())];
        let body = TransactionBody::new(CHAIN, folder, Nonce(0), steps).unwrap();
        let witness = sign(&signed_bytes(Domain::Transaction, CHAIN, &body));
        chain.commit(Transaction::with_witnesses(body, vec![witness]).unwrap());
        let saved = SavedProof::from_json(&chain.page(&format!("/explorer/proofs/file?folder={folder}")));
        assert_eq!(verify_saved(&saved.unwrap()).unwrap()["signers"], json!([folder]));
    }
}
