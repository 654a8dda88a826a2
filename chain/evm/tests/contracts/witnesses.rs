//! Tests of every kind of transaction signature, and of the native transaction that wraps an Ethereum one
//! (C4, C5, C7, C8).

use crate::world::*;
use quorate_types::codec::{Bytes, List, encode};
use quorate_types::contracts::*;
use quorate_types::crypto::ecdsa::P256Key;
use quorate_types::crypto::{Domain, signed_bytes, verify_zip215};
use quorate_types::execution::InvalidTransaction;
use quorate_types::rules::ProtocolVersion;
use quorate_types::state::AccountKey;
use quorate_types::transaction::*;
use quorate_types::*;

fn p256() -> P256Key {
    P256Key::from_bytes(&[8; 32]).unwrap()
}

fn passkey(flags: u8, data_bytes: usize, client_data: &str) -> KeyWitness {
    let data = vec![flags; data_bytes];
    let (r, s) =
        p256().sign(signing_digest(&[&data[..], &signing_digest(client_data.as_bytes()).0].concat()));
    let authenticator_data = Bytes::new(data).unwrap();
    let client_data = Bytes::new(client_data.into()).unwrap();
    KeyWitness::Passkey { key: p256().public(), r, s, authenticator_data, client_data }
}

fn client_data(message: &[u8]) -> String {
    format!(
        r#"{{"type":"webauthn.get","challenge":"{}","origin":"https://bank.example"}}"#,
        passkey_challenge(message)
    )
}

fn one_of_each(message: &[u8]) -> Vec<KeyWitness> {
    vec![
        KeyWitness::Ed25519 { key: key(4).public(), signature: key(4).sign_bytes(message) },
        KeyWitness::sign_secp256k1(&wallet_key(4), message),
        KeyWitness::sign_p256(&p256(), message),
        passkey(5, 37, &client_data(message)),
    ]
}

#[test]
fn keys_of_all_kinds_sign_for_one_account() {
    let mut world = World::new();
    let mut keys: Vec<_> =
        one_of_each(&[]).iter().map(|witness| AccountKey { key: witness.name(), weight: 1 }).collect();
    keys.sort_by_key(|key| key.key);
    let set_keys =
        Instruction::SetAccountKeys { account: id(1), keys: List::new(keys).unwrap(), threshold: 4 };
    assert_eq!(world.step(1, set_keys), Ok(()));
    let body = world.body(id(1), vec![pay(id(2), 1)]);
    let witnesses = one_of_each(&signed_bytes(Domain::Transaction, CHAIN, &body));
    let honest = Transaction::with_witnesses(body.clone(), witnesses.clone()).unwrap();
    for (at, other) in one_of_each(b"another message").into_iter().enumerate() {
        let mut forged = witnesses.clone();
        forged[at] = other;
        let forged = Transaction::with_witnesses(body.clone(), forged).unwrap();
        let plain = world.native(2, vec![pay(id(1), 1)]);
        assert_eq!(
            verify_transactions(CHAIN, &[&plain, &forged, &honest, &plain]),
            [true, false, true, true]
        );
        assert_eq!(world.rejection(vec![forged]), InvalidTransaction::Signature);
    }
    assert_eq!(ProtocolVersion::of(3).unwrap().work(&honest), 5 + 15 + 60 + 100 + 100 + 16);
    let message = honest.signed_bytes(CHAIN);
    assert_eq!(honest.signed_messages(&message).filter(|one| verify_zip215(*one)).count(), 1);
    assert_eq!(Transaction::with_witnesses(body, honest.witnesses().collect()), Ok(honest.clone()));
    assert_eq!(outcome(&world.commit(vec![honest])[0]), Ok(()));
}

#[test]
fn a_passkey_needs_user_verification_its_challenge_and_bounded_data() {
    let message = b"message";
    let data = client_data(b"message");
    assert!(
        passkey(5, AUTHENTICATOR_DATA_BYTES_MAX, &format!("{data:CLIENT_DATA_BYTES_MAX$}")).verify(message)
    );
    assert!(Bytes::<AUTHENTICATOR_DATA_BYTES_MAX>::new(vec![5; AUTHENTICATOR_DATA_BYTES_MAX + 1]).is_err());
    assert!(Bytes::<CLIENT_DATA_BYTES_MAX>::new(vec![5; CLIENT_DATA_BYTES_MAX + 1]).is_err());
    for wrong in [
        passkey(1, 37, &data),
        passkey(4, 37, &data),
        passkey(5, 36, &data),
        passkey(5, 37, &data.replace("get", "create")),
        passkey(5, 37, &data.replace("\",\"origin", "A\",\"origin")),
    ] {
        assert!(!wrong.verify(message), "{wrong:?}");
    }
    assert_ne!(PublicKey::of_passkey(&p256().public()), PublicKey::of_p256(&p256().public()));
}

#[test]
fn an_ethereum_transaction_has_one_wrapper() {
    let world = World::new();
    let wrapper = world.ethereum(1, Some(wallet(2)), 1, 21_000, &[]);
    let with = |change: &dyn Fn(&mut TransactionBody), witnesses: &[u8]| {
        let mut body = wrapper.body().clone();
        change(&mut body);
        Transaction::from_bytes(&[&encode(&body), witnesses].concat())
            .map(|found| found.verify_signatures(CHAIN))
    };
    let kind_5 = [1, 0, 0, 0, 5];
    let step = wrapper.body().instructions[0].instruction.clone();
    let steps = |steps: Vec<Step>| {
        move |body: &mut TransactionBody| body.instructions = List::new(steps.clone()).unwrap()
    };
    assert_eq!(with(&|_| {}, &kind_5), Ok(true));
    assert!(with(&|body| body.valid_until = Height(9), &kind_5).is_err());
    assert!(with(&|body| body.sponsor = Some(id(1)), &kind_5).is_err());
    assert!(with(&steps(vec![step.clone().by(wallet(1).account())]), &kind_5).is_err());
    assert!(with(&steps(vec![step.into(), pay(id(1), 1).into()]), &kind_5).is_err());
    assert!(with(&steps(vec![pay(id(1), 1).into()]), &kind_5).is_err());
    assert!(with(&|_| {}, &[&[1, 0, 0, 0, 0][..], &[0; 64]].concat()).is_err());
    assert!(with(&|_| {}, &[1, 0, 0, 0, 6]).is_err(), "an unknown kind is not skipped");
    assert_eq!(with(&|body| body.nonce = Nonce(1), &kind_5), Ok(false));
    assert_eq!(with(&|body| body.account = wallet(2).account(), &kind_5), Ok(false));
    let raw = Bytes::new(wrapper.ethereum_raw().unwrap().to_vec()).unwrap();
    assert_eq!(with(&steps(vec![Instruction::Ethereum { gas: 21_001, raw }.into()]), &kind_5), Ok(false));
}

#[test]
fn only_a_keyless_deployment_needs_no_chain_id() {
    let valid = |nonce: u8, to: &[u8], value: u8| {
        let fields =
            [&[nonce, 0x80, 0x83, 1, 0, 0, 0x80 + to.len() as u8], to, &[value, 0x80, 27, 0x01, 0x01]]
                .concat();
        let raw = [&[0xc0 + fields.len() as u8], &fields[..]].concat();
        let sender = EthereumTransaction::decode(&raw).unwrap().sender().unwrap();
        let wrapper = Transaction::wrap_ethereum(CHAIN, sender, &raw).unwrap();
        let is_valid = wrapper.verify_signatures(CHAIN);
        assert_eq!(Transaction::recover_ethereum(CHAIN, &raw), Ok(is_valid.then_some(wrapper)));
        is_valid
    };
    assert_eq!(
        [valid(0x80, &[], 0x80), valid(1, &[], 0x80), valid(0x80, &[1; 20], 0x80), valid(0x80, &[], 1)],
        [true, false, false, false]
    );
}
