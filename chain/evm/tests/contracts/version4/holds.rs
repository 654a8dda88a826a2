//! Tests of creating, deciding and forgetting holds (V13, V14).

use super::prelude::*;

const DEADLINE_MS: u64 = TERMS.deadline * 1_000;

#[test]
fn a_claimed_hold_of_any_asset_pays_its_beneficiary_once() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let euro = Token::new(&mut world, "EUR");
    world.check(ALICE, Terms { token: Some(euro.address), ..TERMS }.create(), "ERC20InsufficientAllowance");
    world.ok(ALICE, euro.allow(At(ESCROW), 100));
    for token in [None, Some(euro), Some(bond)] {
        let held = |world: &World| {
            [ALICE, At(ESCROW), BOB]
                .map(Party::id)
                .map(|id| token.map_or(world.balance(id), |token| token.held(world, id)))
        };
        let address = token.map(|token| token.address);
        let id = world.hold(ALICE, Terms { token: address, ..TERMS });
        world.check(BOB, escrow("pay", id), "NotDecided");
        world.check(BOB, claim(id, Word::ZERO), "WrongPreimage");
        let receipt = world.ok(OFFICE, claim(id, PREIMAGE));
        assert_eq!(
            logged(&receipt, ESCROW, "HoldDecided"),
            [
                id,
                ALICE.word(),
                BOB.word(),
                2.into(),
                PREIMAGE,
                address.unwrap_or_default().into(),
                CAROL.word()
            ]
        );
        assert_eq!(Hold::read(&world, id).unwrap().unwrap().preimage, Some(PREIMAGE));
        assert_eq!(held(&world), [900, 100, 1_000]);
        world.ok(OFFICE, escrow("pay", id));
        world.check(OFFICE, escrow("pay", id), "HoldEmpty");
        assert_eq!(held(&world), [900, 0, 1_100]);
    }
}

#[test]
fn a_contract_needs_an_allowance_even_for_a_controlled_asset() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let contract = At(world.deploy(&relay()));
    world.ok(OFFICE, bond.list(contract, true));
    world.ok(OFFICE, bond.transfer(contract, 100));
    let terms = Terms { token: Some(bond.address), ..TERMS };
    world.check(contract, terms.create(), "ERC20InsufficientAllowance");
    world.ok(contract, bond.allow(At(ESCROW), 100));
    world.hold(contract, terms);
    assert_eq!(bond.held(&world, contract.id()), 0);
}

#[test]
fn a_hold_needs_valid_terms_and_a_beneficiary_that_can_receive() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let unlinked = Token::unlinked(&mut world, "EUR");
    let contract = world.deploy(&relay());
    let of_bond = Terms { token: Some(bond.address), ..TERMS };
    for (terms, expected) in [
        (Terms { deadline: world.next_time().0 / 1_000, ..TERMS }, "DeadlinePassed"),
        (Terms { amount: 0, ..TERMS }, "InvalidAmount"),
        (Terms { amount: FUNDS + 1, ..of_bond }, "ERC20InsufficientBalance"),
        (Terms { has_digest: false, arbiter: None, ..TERMS }, "ConditionMissing"),
        (Terms { token: Some(contract), ..TERMS }, "InvalidAsset"),
        (Terms { token: Some(unlinked.address), ..TERMS }, "InvalidAsset"),
        (Terms { beneficiary: CAROL, ..TERMS }, "PaymentRefused"),
        (Terms { beneficiary: Wallet(30), ..of_bond }, "ERC7943CannotReceive"),
    ] {
        world.check(ALICE, terms.create(), expected);
    }
    for beneficiary in [ALICE, At(ESCROW), At(REGISTRY), At(Address::default())] {
        world.check(ALICE, Terms { beneficiary, ..TERMS }.create(), "InvalidBeneficiary");
    }
    for (terms, value) in [(TERMS, 99), (TERMS, 101), (of_bond, 100)] {
        world.check(ALICE, call_step(ESCROW, value, &input_of(&terms.create())), "InvalidAmount");
    }
    world.ok(OFFICE, bond.list(OFFICE, false));
    world.check(OFFICE, of_bond.create(), "ERC7943CannotReceive");
    world.ok(OFFICE, bond.freeze(BOB.id(), true));
    world.check(ALICE, of_bond.create(), "HolderFrozen");
    world.check(BOB, Terms { beneficiary: ALICE, ..of_bond }.create(), "HolderFrozen");
}

#[test]
fn the_caller_and_the_time_decide_a_hold_once() {
    let mut world = World::version_4();
    let id = world.hold(ALICE, TERMS);
    let start = world.entries.clone();
    let everybody = [ALICE, BOB, CAROL, CHAIN_ADMIN];
    for (step, time_ms, permitted, receiver) in [
        (claim(id, PREIMAGE), DEADLINE_MS - 1, &everybody[..], BOB),
        (claim(id, PREIMAGE), DEADLINE_MS, &[], BOB),
        (escrow("release", id), DEADLINE_MS - 1, &[CAROL], BOB),
        (escrow("release", id), DEADLINE_MS, &[], BOB),
        (escrow("refund", id), DEADLINE_MS - 1, &[BOB, CAROL], ALICE),
        (escrow("refund", id), DEADLINE_MS, &everybody, ALICE),
    ] {
        for caller in everybody {
            world.entries = start.clone();
            world.set_next_time_ms(time_ms);
            let decides = outcome(&world.act(caller, step.clone())).is_ok();
            assert_eq!(decides, permitted.contains(&caller), "{caller:?} {time_ms} {step:?}");
            if decides {
                for again in [claim(id, PREIMAGE), escrow("release", id), escrow("refund", id)] {
                    world.check(CAROL, again, "AlreadyDecided");
                }
                let before = world.balance(receiver.id());
                world.ok(caller, escrow("pay", id));
                assert_eq!(world.balance(receiver.id()), before + 100);
            }
        }
    }
}

#[test]
fn an_id_is_used_once_although_the_payer_frees_its_storage() {
    let mut world = World::version_4();
    let ids = [0, 1].map(|salt| world.hold(ALICE, Terms { salt, ..TERMS }));
    world.ok(BOB, escrow("refund", ids[0]));
    world.ok(BOB, escrow("pay", ids[0]));
    world.check(ALICE, TERMS.create(), "HoldExists");
    world.set_next_time_ms(DEADLINE_MS - 1);
    world.check(ALICE, escrow("forget", ids[0]), "DeadlineNotReached");
    world.ok(BOB, escrow("refund", ids[1]));
    world.check(ALICE, escrow("forget", ids[1]), "HoldNotEmpty");
    world.ok(BOB, escrow("pay", ids[1]));
    for id in ids {
        world.check(BOB, escrow("forget", id), "WrongCaller");
        world.ok(ALICE, escrow("forget", id));
        world.check(ALICE, escrow("refund", id), "UnknownHold");
    }
    assert_eq!(world.stored_bytes(ALICE), 0);
    world.check(ALICE, TERMS.create(), "DeadlinePassed");
}

#[test]
fn no_control_and_no_storage_quota_delays_a_decision() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let terms = Terms { token: Some(bond.address), arbiter: Some(OFFICE), ..TERMS };
    let ids = [0, 1, 2].map(|salt| world.hold(OFFICE, Terms { salt, ..terms }));
    for step in
        [bond.pause(true), bond.list(BOB, false), bond.freeze(BOB.id(), true), bond.freeze(OFFICE.id(), true)]
    {
        world.ok(OFFICE, step);
    }
    let used = world.stored_bytes(OFFICE);
    world.change_parameters(|parameters| parameters.account_state_bytes_max = used);
    world.check(OFFICE, link(CAROL), "state_quota");
    for step in [claim(ids[2], PREIMAGE), escrow("release", ids[1]), escrow("refund", ids[0])] {
        world.ok(OFFICE, step);
    }
}

#[test]
fn an_account_with_a_listed_hold_cannot_be_closed() {
    for decision in ["release", "refund"] {
        let mut world = World::version_4();
        let beneficiary = Native(30);
        let close = |party| set_status(party, AccountStatus::Closed);
        world.steps(ADMIN, vec![register(beneficiary, None, Roles::MEMBER), link(beneficiary)]);
        let id = world.hold(ALICE, Terms { amount: FUNDS, beneficiary, ..TERMS });
        world.check(beneficiary, close(beneficiary), "holds_assets");
        world.ok(CAROL, escrow(decision, id));
        world.check(ALICE, close(ALICE), "holds_assets");
        world.check(
            CHAIN_ADMIN,
            close(beneficiary),
            if decision == "refund" { "ok" } else { "holds_assets" },
        );
        world.ok(CAROL, escrow("pay", id));
        if decision == "refund" {
            world.ok(ALICE, pay(BOB.id(), FUNDS));
        }
        world.ok(ALICE, close(ALICE));
    }
}
