//! Tests of the file format and of the states, which need no node.

use super::authoring::checked_lifetime_ms;
use super::carriers::Carriers;
use super::standing::{Progress, fewest_keys};
use super::terms::{PART_PAYMENTS, Terms};
use super::*;
use crate::block_on;
use quorate_rpc_types::idempotency::{IDEMPOTENCY_KEY_BYTES_MAX, fingerprint, keyed_payments};
use quorate_types::codec::{Bytes, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::MEMO_BYTES_MAX;
use quorate_types::state::AccountKey;
use quorate_types::transaction::{
    AUTHENTICATOR_DATA_BYTES_MAX, CLIENT_DATA_BYTES_MAX, TRANSACTION_BYTES_MAX, WITNESSES_MAX,
};
use quorate_types::{AccountId, Amount, AssetId, ChainId, Height, Nonce, TimestampMs};
use serde_json::{Value, json};
use std::time::Duration;

const PAYER: AccountId = AccountId([9; 32]);
const AUTHOR: u8 = 100;
const CARRIER: u8 = 101;

fn key(seed: u8) -> SecretKey {
    SecretKey::from_seed(&[seed; 32])
}

fn payment(number: usize) -> Payment {
    let reference = format!("INV-{number}").parse().unwrap();
    Payment::new(reference, AccountId([8; 32]), AssetId::NATIVE, Amount(5), Bytes::default())
}

fn terms(payments: usize) -> Terms {
    Terms {
        chain_id: ChainId([1; 32]),
        payer: PAYER,
        author: key(AUTHOR).public(),
        expires_ms: TimestampMs(1_000),
        carrier: key(CARRIER).public().into(),
        nonce: Nonce(4),
        payments: (0..payments).map(payment).collect(),
        cancels: Vec::new(),
    }
}

fn approved_by(payments: usize, seeds: impl IntoIterator<Item = u8>) -> PaymentRequest {
    let mut request = block_on(PaymentRequest::sign(terms(payments), &key(AUTHOR), &key(CARRIER))).unwrap();
    for seed in seeds {
        block_on(request.sign_parts(0, &key(seed))).unwrap();
    }
    request
}

#[test]
fn parts_have_consecutive_nonces_and_the_fingerprints_of_single_transfers() {
    let bodies = terms(PART_PAYMENTS + 1).bodies().unwrap();
    assert_eq!(bodies.iter().map(|body| body.nonce).collect::<Vec<_>>(), [Nonce(4), Nonce(5)]);
    assert!(bodies.iter().all(|body| body.sponsor == Some(PAYER) && body.parties() == [PAYER]));
    let payments: Vec<_> = bodies.iter().flat_map(keyed_payments).collect();
    assert_eq!(payments.len(), PART_PAYMENTS + 1);
    assert!(payments.iter().all(|one| one.fingerprint == fingerprint(PAYER, &[payment(0).step()])));
}

/// A change would make open requests unreadable, or their authors unable to withdraw them.
#[test]
fn the_id_and_the_carrier_keys_are_pinned() {
    assert_eq!(
        approved_by(2, []).id().to_string(),
        "b684d6e4a2da9686985b29738129978f1dfebf4e19b83b207d26ce016f3a1d8b"
    );
    let carriers = block_on(Carriers::of(&key(AUTHOR), ChainId([1; 32]))).unwrap();
    assert_eq!(
        carriers.key(1).public().to_string(),
        "b8922e15e50784fd196068c97c550163158dcb5143750ab4ed5522eeb769552f"
    );
}

#[test]
fn the_largest_part_has_room_for_the_largest_signatures() {
    let mut largest = terms(PART_PAYMENTS);
    for (number, payment) in largest.payments.iter_mut().enumerate() {
        payment.reference = format!("{number:0IDEMPOTENCY_KEY_BYTES_MAX$}").parse().unwrap();
        payment.memo = Bytes::new(vec![1; MEMO_BYTES_MAX]).unwrap();
    }
    let passkey_bytes = 128 + AUTHENTICATOR_DATA_BYTES_MAX + CLIENT_DATA_BYTES_MAX;
    assert!(
        encode(&largest.bodies().unwrap()[0]).len() + WITNESSES_MAX * passkey_bytes < TRANSACTION_BYTES_MAX
    );
}

#[test]
fn every_change_of_a_file_is_rejected() {
    let mut request = approved_by(PART_PAYMENTS + 1, [1]);
    block_on(request.sign_decline(&key(2), "too much")).unwrap();
    assert_eq!(PaymentRequest::from_json(request.to_json().as_bytes()).unwrap(), request);
    let original = json!(request);
    // An impostor can sign the same transactions as their author, but lacks the carrier's signature on that id.
    let claimed = Terms { author: key(7).public(), ..terms(PART_PAYMENTS + 1) };
    let impostor = json!(block_on(PaymentRequest::sign(claimed, &key(7), &key(CARRIER))).unwrap());
    let changes: [(&str, Value); 11] = [
        ("/payment_request", json!(2)),
        ("/terms/payments/21/amount", json!(Amount(6))),
        ("/terms/payments/0/memo", json!("00")),
        ("/terms/payer", json!(AccountId([7; 32]))),
        ("/terms/expires_ms", json!(TimestampMs(2_000))),
        ("/terms/nonce", json!(Nonce(5))),
        ("/terms/author", json!(key(7).public())),
        ("/author_signature", impostor["author_signature"].clone()),
        ("/signatures/1", original["signatures"][0].clone()),
        ("/signatures/1", json!([])),
        ("/declines/0/reason", json!("fine")),
    ];
    for (path, value) in changes {
        let mut changed = original.clone();
        *changed.pointer_mut(path).unwrap() = value;
        assert!(PaymentRequest::from_json(changed.to_string().as_bytes()).is_err(), "{path}");
    }
    let mut claimed = original;
    claimed["declines"] = json!([]);
    claimed["terms"] = impostor["terms"].clone();
    claimed["author_signature"] = impostor["author_signature"].clone();
    assert!(PaymentRequest::from_json(claimed.to_string().as_bytes()).is_err());
}

#[test]
fn terms_and_files_beyond_their_limits_are_rejected() {
    assert!(terms(REQUEST_PAYMENTS_MAX).check_content().is_ok());
    let with = |second: Payment| Terms { payments: vec![payment(0), second], ..terms(0) };
    let amounts = [0, u128::MAX].map(|units| with(Payment { amount: Amount(units), ..payment(1) }));
    let sent_by_payer = Terms { carrier: PAYER, ..terms(1) };
    let others = [terms(0), terms(REQUEST_PAYMENTS_MAX + 1), with(payment(0)), sent_by_payer];
    assert!(amounts.iter().chain(&others).all(|terms| terms.bodies().is_err()));
    let in_assets = |count: u8| {
        let payments =
            (0..count).map(|id| Payment { asset: AssetId([id; 32]), ..payment(id.into()) }).collect();
        Terms { payments, ..terms(0) }.check_content().is_ok()
    };
    assert_eq!([64, 65].map(in_assets), [true, false]);
    let days = |count: u64| checked_lifetime_ms(Duration::from_secs(count * 86_400)).is_ok();
    assert_eq!([0, 366, 367].map(days), [false, true, false]);
    let mut request = approved_by(1, []);
    let padded = request.to_json() + &" ".repeat(REQUEST_BYTES_MAX);
    assert!(PaymentRequest::from_json(padded.as_bytes()).is_err());
    for reason in ["two\nlines", &"x".repeat(DECLINE_REASON_BYTES_MAX + 1)] {
        assert!(block_on(request.sign_decline(&key(1), reason)).is_err());
    }
}

#[test]
fn a_merge_loses_no_signature_and_strangers_can_be_dropped() {
    let mut request = approved_by(1, [1]);
    request.merge(&approved_by(1, [2])).unwrap();
    let mut stuffed = approved_by(1, 3..=33);
    for copy in [&approved_by(2, [3]), &stuffed] {
        assert!(request.merge(copy).is_err());
        assert_eq!(request, approved_by(1, [1, 2]));
    }
    stuffed.retain_signers(&[1, 2, 3].map(|seed| key(seed).public()));
    request.merge(&stuffed).unwrap();
    assert_eq!(request, approved_by(1, [1, 2, 3]));
}

#[test]
fn the_heaviest_keys_are_chosen_and_one_place_is_left_for_the_carrier() {
    let keys = |heavy| -> Vec<_> {
        let weight = |seed| if seed == 5 { heavy } else { 1 };
        (0..16).map(|seed| AccountKey { key: key(seed).public(), weight: weight(seed) }).collect()
    };
    assert_eq!(fewest_keys(keys(3), 3), Some(vec![key(5).public()]));
    assert_eq!(fewest_keys(keys(1), 15).map(|chosen| chosen.len()), Some(15));
    assert_eq!(fewest_keys(keys(1), 16), None);
}

#[test]
fn a_request_counts_as_cancelled_only_when_no_part_can_pay() {
    use RequestState as S;
    let of = |letter| match letter {
        'p' => ReferenceState::Paid { height: Height(1) },
        'c' => ReferenceState::Cancelled,
        _ => ReferenceState::Unused,
    };
    // Each word is a part. The last two columns are the states of a payment request and of a cancellation.
    let cases = [
        (".. ..", 0, false, S::Waiting, S::Waiting),
        ("pp ..", 1, false, S::Waiting, S::Waiting),
        ("pp pp", 2, true, S::Paid, S::Conflict),
        ("pp ..", 2, false, S::PartlyPaid, S::Conflict),
        ("pp cc", 1, false, S::PartlyPaid, S::Conflict),
        ("cc ..", 0, false, S::Conflict, S::Waiting),
        ("c. c.", 0, false, S::Cancelled, S::Failed),
        ("cc cc", 0, true, S::Cancelled, S::Cancelled),
        (".. ..", 0, true, S::Expired, S::Expired),
        (".. ..", 2, false, S::Failed, S::Failed),
    ];
    for (parts, used_parts, is_expired, paying, cancelling) in cases {
        let references = parts.split(' ').map(|part| part.chars().map(of).collect()).collect();
        let progress = Progress { references, used_parts, is_expired };
        assert_eq!(progress.state(false, false), paying, "{parts}");
        assert_eq!(progress.state(true, false), cancelling, "{parts}");
    }
}
