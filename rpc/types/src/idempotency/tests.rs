//! Tests of guards, markers and fingerprints.

use super::*;
use quorate_types::codec::List;
use quorate_types::{ChainId, Nonce};

const SENDER: AccountId = AccountId([1; 32]);

fn body(steps: Vec<Step>) -> TransactionBody {
    let first = vec![steps[0].instruction.clone()];
    let body = TransactionBody::new(ChainId([2; 32]), SENDER, Nonce(0), first).unwrap();
    TransactionBody { instructions: List::new(steps).unwrap(), ..body }
}

#[test]
fn a_key_fills_a_data_key_and_has_no_invisible_part() {
    let longest: IdempotencyKey = "k".repeat(IDEMPOTENCY_KEY_BYTES_MAX).parse().unwrap();
    assert_eq!(longest.entry_key().len(), DATA_KEY_BYTES_MAX);
    for bad in ["", " INV-7", "INV-7\r", "INV\u{200b}7", &"k".repeat(IDEMPOTENCY_KEY_BYTES_MAX + 1)] {
        assert!(bad.parse::<IdempotencyKey>().is_err(), "{bad:?}");
    }
}

#[test]
fn only_an_intact_guard_is_recognised() {
    let key = "INV-7".parse::<IdempotencyKey>().unwrap();
    let own = [unique_marker(5)];
    let guarded = key.guard(SENDER, &own);
    assert_eq!(IdempotencyKey::of(&body(guarded.clone())), Some((key.clone(), &own[..])));
    let mut changed = guarded;
    changed[2] = unique_marker(6);
    for steps in [changed, key.guard(AccountId([3; 32]), &own), own.to_vec()] {
        assert_eq!(IdempotencyKey::of(&body(steps)), None);
    }
}

#[test]
fn a_governance_proposal_stays_alone() {
    let approval = quorate_types::decision::Approval {
        seat: quorate_types::ValidatorIndex(0),
        time_ms: quorate_types::TimestampMs(1),
        signature: quorate_types::Signature([2; 64]),
    };
    let approvals = List::new(vec![approval]).unwrap();
    let proposal = vec![Step::from(Instruction::NameAdmin { account: SENDER, approvals })];
    assert_eq!(protect(SENDER, proposal.clone(), None, Some(1)), Ok(proposal.clone()));
    assert!(protect(SENDER, proposal, Some(&"INV-7".parse().unwrap()), Some(1)).is_err());
    assert_eq!(protect(SENDER, vec![unique_marker(5)], None, Some(1)).unwrap().len(), 2);
}

#[test]
fn equal_bodies_with_other_signatures_are_one_payment_only_if_they_are_unique() {
    use crate::status::{TxState, TxStatusView};
    let plain = Step::from(Instruction::RequireHeightBelow { height: Height(9) });
    for (step, is_same) in [(unique_marker(5), true), (plain, false)] {
        let [one, other] = [1, 2].map(|seed| {
            let key = quorate_types::crypto::SecretKey::from_seed(&[seed; 32]);
            Transaction::sign(body(vec![step.clone()]), ChainId([2; 32]), &[&key]).unwrap()
        });
        assert_eq!(is_same_payment(&one, &other), is_same);
        assert_eq!(TxStatusView::nonce_used(&one, &other, Height(1)).status, TxState::Unknown);
    }
}

/// Payments of different releases must have the same fingerprint, or a retry would be reported as a conflict.
#[test]
fn the_fingerprint_is_the_hash_of_the_encoded_steps() {
    let bytes = [&[1, 0, 0, 0, 0, 66][..], &(MARKER_BASE + 5).to_le_bytes()].concat();
    assert_eq!(fingerprint(SENDER, &[unique_marker(5)]).0, *blake3::hash(&bytes).as_bytes());
    assert_eq!(
        fingerprint(SENDER, &[unique_marker(5).instruction.by(SENDER)]).0,
        *blake3::hash(&bytes).as_bytes()
    );
}

#[test]
fn a_replacement_is_the_same_payment_for_its_idempotency_key() {
    let key: IdempotencyKey = "INV-7".parse().unwrap();
    let own = Step::from(Instruction::RequireHeightBelow { height: Height(9) });
    let marker = quorate_types::transaction::replacement_marker(quorate_types::TimestampMs(5));
    assert!(is_unique_marker(&marker) && !is_unique_marker(&own));
    let replacement = key.guard(SENDER, &[own.clone(), marker]);
    assert_eq!(replacement[..GUARD_STEPS], key.guard(SENDER, &[own])[..GUARD_STEPS]);
    assert!(IdempotencyKey::of(&body(replacement)).is_some());
}

const PAYER: AccountId = AccountId([3; 32]);

fn key(text: &str) -> IdempotencyKey {
    text.parse().unwrap()
}

fn transfer(units: u128) -> Step {
    let amount = quorate_types::Amount(units);
    Instruction::Transfer {
        to: AccountId([4; 32]),
        asset: quorate_types::AssetId::NATIVE,
        amount,
        memo: Bytes::default(),
    }
    .into()
}

fn by_payer(steps: impl IntoIterator<Item = Step>) -> Vec<Step> {
    steps.into_iter().map(|step| step.instruction.by(PAYER)).collect()
}

fn found(steps: Vec<Step>) -> Vec<(AccountId, String, Range<usize>)> {
    keyed_payments(&body(steps)).into_iter().map(|one| (one.payer, one.key.to_string(), one.steps)).collect()
}

#[test]
fn a_transaction_can_hold_several_payments_of_another_payer_with_their_usual_fingerprints() {
    let first = by_payer(key("A").guard(PAYER, &[transfer(1)]));
    let second = by_payer(key("B").guard(PAYER, &[transfer(2), transfer(3)]));
    let steps = [vec![unique_marker(5)], first, second].concat();
    assert_eq!(found(steps.clone()), [(PAYER, "A".into(), 3..4), (PAYER, "B".into(), 6..8)]);
    assert_eq!(keyed_payments(&body(steps))[0].fingerprint, fingerprint(PAYER, &[transfer(1)]));
}

#[test]
fn a_key_of_the_sender_covers_the_whole_transaction() {
    let inner = key("B").guard(SENDER, &[transfer(2)]);
    assert_eq!(found(key("A").guard(SENDER, &inner)), [(SENDER, "A".into(), 2..5)]);
    assert_eq!(found(vec![transfer(1)]), []);
}

#[test]
fn a_changed_payment_or_a_cancellation_is_no_payment_but_ends_the_one_before_it() {
    let good = by_payer(key("A").guard(PAYER, &[transfer(1)]));
    let guarded = by_payer(key("B").guard(PAYER, &[transfer(2)]));
    let replaced = |position: usize, step: Step| {
        let mut steps = guarded.clone();
        steps[position] = step;
        steps
    };
    let other_amount = replaced(2, transfer(3).instruction.by(PAYER));
    let other_actor = replaced(2, transfer(2));
    for rest in [other_amount, other_actor, by_payer(key("B").cancellation(PAYER))] {
        assert_eq!(found([good.clone(), rest].concat()), [(PAYER, "A".into(), 2..3)]);
    }
    let recorded_by_sender = replaced(1, guarded[1].instruction.clone().into());
    assert_eq!(found(recorded_by_sender), []);
    assert_eq!(found(replaced(0, unique_marker(5))), []);
}
