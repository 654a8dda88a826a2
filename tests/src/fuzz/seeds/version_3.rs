//! Fuzz seeds with the kinds of transaction and signature (witness) that protocol version 3 adds, for
//! Ethereum contracts and private data.

use crate::fuzz::decoders::rlp_list;
use crate::fuzz::genuine::CHAIN;
use crate::fuzz::private_data::seed_instructions;
use quorate_types::codec::Bytes;
use quorate_types::contracts::{LinkKind, sign_ethereum_transaction};
use quorate_types::crypto::ecdsa::{P256Key, Secp256k1Key};
use quorate_types::crypto::{Domain, SecretKey, signed_bytes};
use quorate_types::transaction::{KeyWitness, passkey_challenge, signing_digest};
use quorate_types::{Address, Amount, Digest, Instruction, Nonce, TimestampMs, Transaction, TransactionBody};

fn wallet() -> Secp256k1Key {
    Secp256k1Key::from_bytes(&[0x73; 32]).unwrap()
}

/// Returns raw Ethereum transactions: two signed EIP-1559 ones, and one each of the EIP-2930, EIP-155 and
/// unprotected legacy forms with a made-up signature.
pub(super) fn raw_transactions() -> Vec<Vec<u8>> {
    let list = |items: &[&[u8]]| rlp_list(&items.concat());
    let address = alloy_rlp::encode([7u8; 20]);
    let slot = alloy_rlp::encode([8u8; 32]);
    let accesses = list(&[&list(&[&address, &list(&[&slot, &slot])])]);
    let start = [0x80, 1, 0x83, 1, 0, 0];
    let value_and_input = [0x80, 0x82, 1, 2];
    vec![
        sign_ethereum_transaction(&wallet(), 1337, 3, 50_000, Some(Address([7; 20])), 5, &[1; 68]),
        sign_ethereum_transaction(&wallet(), 1337, 0, 90_000, None, 0, &[0x5f]),
        [vec![1], list(&[&[5], &start, &address, &value_and_input, &accesses, &[1, 1, 1]])].concat(),
        list(&[&start, &address, &value_and_input, &[37, 1, 1]]),
        list(&[&start, &[0x80], &value_and_input, &[27, 1, 1]]),
    ]
}

/// Returns a wrapped Ethereum transaction, a native transaction with the contract instructions and a
/// signature (witness) of each kind that protocol version 3 adds, and one with the private data instructions.
pub(super) fn transactions() -> Vec<Transaction> {
    let input = Bytes::new(vec![1; 4]).unwrap();
    let steps = vec![
        Instruction::RequireTimeFrom { time_ms: TimestampMs(5) },
        Instruction::LinkAddress { kind: LinkKind::Account, id: Digest([2; 32]) },
        Instruction::CallContract { address: Address([7; 20]), value: Amount(1), gas: 30_000, input },
    ];
    let body = TransactionBody::new(CHAIN, wallet().address().account(), Nonce(1), steps).unwrap();
    let message = signed_bytes(Domain::Transaction, CHAIN, &body);
    let p256 = P256Key::from_bytes(&[0x74; 32]).unwrap();
    let client_data = format!(r#"{{"type":"webauthn.get","challenge":"{}"}}"#, passkey_challenge(&message));
    let (r, s) =
        p256.sign(signing_digest(&[&[5; 37][..], &signing_digest(client_data.as_bytes()).0].concat()));
    let authenticator_data = Bytes::new(vec![5; 37]).unwrap();
    let client_data = Bytes::new(client_data.into()).unwrap();
    let witnesses = vec![
        KeyWitness::sign_secp256k1(&wallet(), &message),
        KeyWitness::sign_p256(&p256, &message),
        KeyWitness::Passkey { key: p256.public(), r, s, authenticator_data, client_data },
    ];
    let wrapper = Transaction::wrap_ethereum(CHAIN, wallet().address(), &raw_transactions()[0]);
    let key = SecretKey::from_seed(&[0x75; 32]);
    let private = TransactionBody::new(CHAIN, key.public().into(), Nonce(1), seed_instructions()).unwrap();
    let private = Transaction::sign(private, CHAIN, &[&key]).unwrap();
    vec![wrapper.unwrap(), Transaction::with_witnesses(body, witnesses).unwrap(), private]
}
