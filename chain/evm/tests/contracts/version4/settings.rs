//! Tests of changing a setting with the validators' approvals (V6).

use super::organisations::*;
use super::prelude::*;
use crate::activation::upgrade;
use quorate_types::codec::encode;
use quorate_types::decision::Approval;
use quorate_types::execution::InvalidTransaction;
use quorate_types::registry::Setting;
use quorate_types::validator::fixture::identity_key;

const QUORUM: &[u16] = &[0, 1, 2];
const THIRTY_DAYS_MS: u64 = 30 * 24 * 3_600_000;

fn turn_on(approvals: &[Approval]) -> Instruction {
    set_setting("explicit_consent", 1, approvals)
}

#[test]
fn golden_bytes_of_an_approval_and_of_the_stored_setting() {
    let time = [8, 7, 6, 5, 4, 3, 2, 1];
    let message =
        [&b"quorate/setting/1\0"[..], &[3; 32], b"explicit_consent", &[0; 16], &[0; 31], &[1], &time]
            .concat();
    let expected = [&[1, 0, 0, 0, 2, 0][..], &time, &identity_key(2).sign_bytes(&message).0].concat();
    assert_eq!(encode(&approvals_of(true, &[2], TimestampMs(0x0102_0304_0506_0708))), expected);

    let mut world = World::version_4();
    let name = padded("explicit_consent");
    for (is_on, stored) in [(true, Some(StateValue::Slot(1.into(), REGISTRY.account()))), (false, None)] {
        let receipt = world.ok(ALICE, world.consent_setting(is_on));
        assert_eq!(logged(&receipt, REGISTRY, "SettingChanged"), [name, word(is_on)]);
        assert_eq!(world.get(&StateKey::Slot(REGISTRY, name)), Ok(stored));
        assert_eq!([ALICE, At(REGISTRY)].map(|party| world.stored_bytes(party)), [0, 0]);
    }
}

#[test]
fn a_quorum_must_sign_this_value_for_this_chain() {
    let mut world = World::version_4();
    let now = world.next_time();
    let with_third = |chain, signer| {
        let third =
            Setting::ExplicitConsent(true).approve(chain, ValidatorIndex(2), now, &identity_key(signer));
        [approvals_of(true, &[0, 1], now), vec![third]].concat()
    };
    for approvals in [
        approvals_of(true, &[0, 1], now),
        approvals_of(true, &[0, 1, 1], now),
        approvals_of(true, &[1, 0, 2], now),
        approvals_of(true, &[0, 1, 4], now),
        approvals_of(false, QUORUM, now),
        with_third(ChainId([4; 32]), 2),
        with_third(CHAIN, 3),
    ] {
        world.check(CHAIN_ADMIN, turn_on(&approvals), "InvalidApprovals");
    }
    let valid = with_third(CHAIN, 2);
    for step in [turn_on(&[]), set_setting("explicit_consent", 2, &valid), set_setting("other", 1, &valid)] {
        world.check(CHAIN_ADMIN, step, "InvalidCall");
    }
    assert_eq!(explicit_consent(&world), Ok(false));
    world.ok(CAROL, turn_on(&valid));
}

#[test]
fn an_approval_counts_from_its_date_for_thirty_days() {
    let date = 5_000_000;
    let expiry = date + THIRTY_DAYS_MS;
    for (time, expected) in
        [(date - 1, "InvalidApprovals"), (date, "ok"), (expiry - 1, "ok"), (expiry, "InvalidApprovals")]
    {
        let mut world = World::version_4();
        world.set_next_time_ms(time);
        world.check(ALICE, turn_on(&approvals_of(true, QUORUM, TimestampMs(date))), expected);
    }
}

#[test]
fn a_change_invalidates_all_older_approvals_at_once() {
    let mut world = World::version_4();
    let [on, off] = [true, false].map(|is_on| world.consent_setting(is_on));
    let proposal = upgrade(&world, Parameters::default(), 4, 0);
    let block = vec![world.transaction(ALICE, on.clone()), world.transaction(BOB, off)];
    assert_eq!(verdicts(&world.commit(block)), ["ok", "InvalidApprovals"]);
    assert_eq!(explicit_consent(&world), Ok(true));
    assert!(matches!(world.rejection(vec![proposal]), InvalidTransaction::Undecided(_)));
    world.require_consent(false);
    world.check(ALICE, on, "InvalidApprovals");
    let superseded = world.consent_setting(true);
    world.set_mode(ContractMode::Deployers);
    world.check(ALICE, superseded, "InvalidApprovals");
}

#[test]
fn a_failed_transaction_changes_no_setting_and_uses_up_no_approval() {
    let mut world = World::version_4();
    let [on, off] = [true, false].map(|is_on| world.consent_setting(is_on));
    assert_eq!(verdict(&world.steps(1, vec![on.clone(), failing()])), "condition_height");
    assert_eq!(verdict(&world.steps(1, vec![on.clone(), off.clone()])), "InvalidApprovals");
    assert_eq!(explicit_consent(&world), Ok(false));
    let block = vec![
        world.native(1, vec![off, failing()]),
        world.native(2, vec![idle(), on]),
        world.transaction(BOB, failing()),
    ];
    assert_eq!(verdicts(&world.commit(block)), ["condition_height", "ok", "condition_height"]);
    assert_eq!(explicit_consent(&world), Ok(true));
}

#[test]
fn a_setting_applies_from_the_next_block() {
    for is_on in [true, false] {
        let mut world = consortium(true);
        world.require_consent(!is_on);
        world.ok(BANK_ADMIN, admit(Wallet(30)));
        world.commit(vec![
            world.transaction(ALICE, world.consent_setting(is_on)),
            world.transaction(CLIENT, idle()),
        ]);
        world.ok(Wallet(30), idle());
        assert_eq!([CLIENT, Wallet(30)].map(|party| world.has_consented(party)), [is_on, !is_on]);
    }
}
