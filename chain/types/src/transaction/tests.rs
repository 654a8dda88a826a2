//! The encoding and the limits of transactions.

use super::*;
use crate::codec::Bytes;
use crate::ids::{Amount, AssetId, Digest};
use crate::instruction::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, MEMO_BYTES_MAX, METADATA_BYTES_MAX};

fn body(account: AccountId) -> TransactionBody {
    let transfer = Instruction::Transfer {
        to: AccountId([9; 32]),
        asset: AssetId::NATIVE,
        amount: Amount(5),
        memo: Bytes::default(),
    };
    TransactionBody {
        chain: ChainTag([1; 4]),
        account,
        nonce: Nonce(7),
        valid_until: Height(100),
        sponsor: None,
        instructions: List::new(vec![transfer.into()]).unwrap(),
    }
}

const CHAIN: ChainId = ChainId([1; 32]);

#[test]
fn golden_bytes() {
    let key = SecretKey::from_seed(&[5; 32]);
    let transaction = Transaction::sign(body(key.public().into()), CHAIN, &[&key]).unwrap();
    let expected = [
        &[1; 4][..],
        &key.public().0,
        &7u64.to_le_bytes(),
        &100u64.to_le_bytes(),
        &[0],
        &[1, 0, 0, 0, 0, 32],
        &[9; 32],
        &[0; 32],
        &5u128.to_le_bytes(),
        &[0; 4],
        &[1, 0, 0, 0, 0],
    ]
    .concat();
    assert_eq!(&transaction.bytes()[..expected.len()], expected);
    assert_eq!(transaction.bytes().len(), expected.len() + 64);
    assert_eq!(transaction.id().0, *blake3::hash(transaction.bytes()).as_bytes());
    assert!(transaction.verify_signatures(CHAIN));
    assert!(!transaction.verify_signatures(ChainId([2; 32])));
}

#[test]
fn one_body_and_signature_have_one_id() {
    let first = SecretKey::from_seed(&[5; 32]);
    let second = SecretKey::from_seed(&[6; 32]);
    let body = body(first.public().into());
    let signed = Transaction::sign(body.clone(), CHAIN, &[&second, &first]).unwrap();
    assert!(signed.verify_signatures(CHAIN));
    let witness =
        |key, secret: &SecretKey| Witness { key, signature: secret.sign(Domain::Transaction, CHAIN, &body) };
    let form = |witnesses: Vec<Witness>| Transaction::from_bytes(&encode(&(&body, witnesses)));
    assert!(form(vec![witness(None, &first)]).is_ok());
    assert!(form(vec![witness(Some(first.public()), &first)]).is_err(), "named though left out");
    assert!(form(vec![witness(None, &first), witness(None, &first)]).is_err(), "twice");
    let other = witness(Some(second.public()), &second);
    let orders = [vec![witness(None, &first), other.clone()], vec![other, witness(None, &first)]];
    assert_eq!(orders.into_iter().filter(|w| form(w.clone()).is_ok()).count(), 1, "one order");
}

#[test]
fn parties_are_whoever_acts_beside_the_account() {
    let own = AccountId([5; 32]);
    let pay = body(own).instructions[0].instruction.clone();
    let steps = vec![
        pay.clone().by(AccountId([7; 32])),
        pay.clone().into(),
        pay.clone().by(own),
        pay.clone().by(AccountId([6; 32])),
        pay.by(AccountId([7; 32])),
    ];
    let body = TransactionBody { instructions: List::new(steps).unwrap(), ..body(own) };
    assert_eq!(body.parties(), [AccountId([6; 32]), AccountId([7; 32])]);
    assert_eq!(body.actor(&body.instructions[1]), own);
    assert_eq!(body.actor(&body.instructions[3]), AccountId([6; 32]));
    let json = serde_json::to_value(&body.instructions[1]).unwrap();
    assert_eq!(json["type"], "transfer");
    assert!(json.get("actor").is_none());
    let json = serde_json::to_value(&body.instructions[0]).unwrap();
    assert_eq!(serde_json::from_value::<Step>(json).unwrap(), body.instructions[0]);
}

#[test]
fn limits_hold_when_decoding() {
    let key = SecretKey::from_seed(&[5; 32]);
    let bytes = Transaction::sign(body(key.public().into()), CHAIN, &[&key]).unwrap().bytes().to_vec();
    for cut in 0..bytes.len() {
        assert!(Transaction::from_bytes(&bytes[..cut]).is_err());
    }
    assert!(Transaction::from_bytes(&[&bytes[..], &[0]].concat()).is_err());
    assert!(Transaction::from_bytes(&vec![0; TRANSACTION_BYTES_MAX + 1]).is_err());
}

#[test]
fn everything_that_a_transaction_lists_is_filled_and_takes_no_more() {
    let keys: Vec<_> = (1..=17).map(|i| SecretKey::from_seed(&[i; 32])).collect();
    let plain = body(keys[0].public().into());
    let round_trip = |instructions, signers: &[&SecretKey]| {
        let body = TransactionBody::new(CHAIN, plain.account, plain.nonce, instructions)?;
        let signed = Transaction::sign(body, CHAIN, signers)?;
        assert_eq!(Transaction::from_bytes(signed.bytes())?, signed);
        Ok::<_, DecodeError>(())
    };
    let pay = plain.instructions[0].instruction.clone();
    assert_eq!(round_trip(vec![pay.clone(); INSTRUCTIONS_MAX], &[&keys[0]]), Ok(()));
    assert!(round_trip(vec![pay.clone(); INSTRUCTIONS_MAX + 1], &[&keys[0]]).is_err());
    let signers: Vec<_> = keys.iter().collect();
    assert_eq!(round_trip(vec![pay.clone()], &signers[..WITNESSES_MAX]), Ok(()));
    assert!(round_trip(vec![pay], &signers).is_err());
    let memo = Bytes::new(vec![1; MEMO_BYTES_MAX]).unwrap();
    let to = AccountId([9; 32]);
    let asset = AssetId::NATIVE;
    let amount = Amount(5);
    assert_eq!(round_trip(vec![Instruction::Transfer { to, asset, amount, memo }], &[&keys[0]]), Ok(()));
    assert!(Bytes::<MEMO_BYTES_MAX>::new(vec![1; MEMO_BYTES_MAX + 1]).is_err());
    let key = Bytes::new(vec![1; DATA_KEY_BYTES_MAX]).unwrap();
    let value = Bytes::new(vec![1; DATA_VALUE_BYTES_MAX]).unwrap();
    let put = Instruction::PutData { namespace: plain.account, key, value };
    assert_eq!(round_trip(vec![put], &[&keys[0]]), Ok(()));
    let metadata = Bytes::new(vec![1; METADATA_BYTES_MAX]).unwrap();
    let anchor = Instruction::AnchorDocument { digest: Digest([1; 32]), size: u64::MAX, metadata };
    assert_eq!(round_trip(vec![anchor], &[&keys[0]]), Ok(()));
    assert!(Bytes::<METADATA_BYTES_MAX>::new(vec![1; METADATA_BYTES_MAX + 1]).is_err());
    assert!(Bytes::<DATA_KEY_BYTES_MAX>::new(vec![1; DATA_KEY_BYTES_MAX + 1]).is_err());
    assert!(Bytes::<DATA_VALUE_BYTES_MAX>::new(vec![1; DATA_VALUE_BYTES_MAX + 1]).is_err());
}
