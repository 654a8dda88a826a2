//! Tests of delegates, and of an office that changes hands or is suspended (V11).

use super::organisations::*;
use super::prelude::*;
use crate::puppet::{Action, constructor, puppet};
use AccountStatus::{Active, Closed, Frozen};

#[test]
fn each_mint_lowers_the_limit_of_a_linked_account_or_a_contract() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let contract = At(world.deploy(&relay()));
    world.check(OFFICE, bond.delegate(CAROL, MINT, 10), "InvalidDelegate");
    world.ok(OFFICE, link(CAROL));
    for (minter, first) in [(contract, bond.mint(BOB, 4)), (CAROL, bond.mint_natively(BOB.id(), 4))] {
        world.ok(OFFICE, bond.delegate(minter, MINT, 10));
        world.ok(minter, first);
        world.check(minter, bond.mint(BOB, 7), "MintLimitExceeded");
        world.ok(minter, bond.mint(BOB, 6));
    }
    world.check(CAROL, bond.mint_natively(BOB.id(), 1), "not_permitted");
    assert_eq!(bond.view(&world, "totalSupply()", &[]), word(SUPPLY + 20));
}

#[test]
fn a_delegate_does_not_hold_the_office() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    world.ok(CHAIN_ADMIN, set_roles(BOB, Roles::ISSUER));
    world.ok(OFFICE, bond.delegate(BOB, ALL_POWERS, 1));
    for step in [bond.delegate(BOB, MINT, 2), bond.renounce(PAUSE), bond.offer(BOB), bond.accept()] {
        world.check(BOB, step, "PowerMissing");
    }
}

#[test]
fn an_asset_has_at_most_32_delegates_and_a_new_office_cancels_them_all() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let numbered = |number| At(Address([number; 20]));
    for number in 1..=32 {
        world.ok(OFFICE, bond.delegate(numbered(number), PAUSE, 0));
    }
    world.check(OFFICE, bond.delegate(BOB, PAUSE, 0), "TooManyDelegates");
    world.ok(OFFICE, bond.delegate(numbered(5), MINT, 1));
    world.ok(OFFICE, bond.delegate(numbered(5), 0, 0));
    world.ok(OFFICE, bond.delegate(BOB, PAUSE, 0));
    assert_eq!(world.controls(bond).delegates(&world).unwrap().len(), 32);
    world.ok(CHAIN_ADMIN, set_roles(ALICE, Roles::ISSUER));
    world.ok(OFFICE, bond.offer(ALICE));
    world.ok(ALICE, bond.accept());
    assert_eq!(world.controls(bond).delegates(&world), Ok(Vec::new()));
    world.check(BOB, bond.pause(true), "PowerMissing");
}

#[test]
fn the_first_issuer_keeps_its_name_on_the_asset_and_no_power() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    world.ok(OFFICE, bond.offer(CAROL));
    world.check(CAROL, bond.accept(), "NotAnActiveIssuer");
    world.ok(CHAIN_ADMIN, set_roles(CAROL, Roles::ISSUER));
    world.ok(OFFICE, bond.offer(At(Address::default())));
    world.check(CAROL, bond.accept(), "PowerMissing");
    world.ok(OFFICE, bond.offer(CAROL));
    let asset = world.get(&StateKey::Asset(bond.id));
    let receipt = world.ok(CAROL, bond.accept());
    assert_eq!(logged(&receipt, bond.address, "OfficeChanged"), [OFFICE.word(), CAROL.word()]);
    assert_eq!(world.get(&StateKey::Asset(bond.id)), asset);
    for (step, refusal) in [
        (bond.mint_natively(BOB.id(), 1), "not_permitted"),
        (bond.freeze(BOB.id(), true), "not_permitted"),
        (bond.freeze(BOB.id(), false), "not_permitted"),
        (bond.offer(OFFICE), "PowerMissing"),
    ] {
        world.check(OFFICE, step.clone(), refusal);
        world.ok(CAROL, step);
    }
}

#[test]
fn a_constructor_cannot_accept_with_the_role_that_its_address_had() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let helper = world.deploy(&puppet());
    let future = At(Address(revm::primitives::Address::from(wallet(2).0).create(0).0.0));
    world.ok(CHAIN_ADMIN, register(future, None, Roles::ISSUER));
    world.ok(OFFICE, bond.offer(future));
    let script = [Action::Call.with(bond.address, 0, &input_of(&bond.accept())), Action::Stop.alone()];
    let receipt = world.send(2, None, 0, &constructor(helper, &script.concat()));
    assert_eq!(receipt.events[0].new_contracts(), [future.address()]);
    assert_eq!(world.controls(bond).office, OFFICE.address());
}

#[test]
fn an_account_cannot_be_closed_until_it_has_passed_on_every_office() {
    let mut world = World::version_4();
    let bonds = ["A", "B"].map(|symbol| world.issue_controlled(symbol, ALL_RULES, 0));
    let successor = Wallet(30);
    world.ok(CHAIN_ADMIN, register(successor, None, Roles::ISSUER));
    world.ok(OFFICE, pay(BOB.id(), FUNDS));
    world.steps(ISSUER, bonds.map(|bond| bond.burn(SUPPLY - 2 * FUNDS)).into());
    for bond in bonds {
        world.check(OFFICE, set_status(OFFICE, Closed), "holds_assets");
        for to in [OFFICE, successor] {
            world.ok(OFFICE, bond.offer(to));
            world.ok(to, bond.accept());
        }
        world.check(CHAIN_ADMIN, set_status(successor, Closed), "holds_assets");
    }
    world.ok(OFFICE, set_status(OFFICE, Closed));
}

#[test]
fn an_organisation_cannot_replace_the_keys_of_a_suspended_office() {
    let (mut world, _) = with_bond(ALL_POWERS);
    add_organisations(&mut world);
    let assignment = Instruction::SetAccountOrganisation { account: OFFICE.id(), organisation: bank() };
    assert_eq!(verdict(&world.jointly(&[CHAIN_ADMIN, OFFICE], vec![assignment.into()])), "ok");
    world.ok(CHAIN_ADMIN, set_roles(OFFICE, Roles::MEMBER));
    world.check(BANK_ADMIN, replace_keys(OFFICE), "not_permitted");
    world.ok(CHAIN_ADMIN, replace_keys(OFFICE));
}

#[test]
fn a_suspension_stops_every_power_and_lets_a_chain_admin_end_the_pause() {
    let mut world = consortium(true);
    let bond = world.issue_controlled("BOND", ALL_RULES, ALL_POWERS);
    let assignment = Instruction::SetAccountOrganisation { account: OFFICE.id(), organisation: bank() };
    world.jointly(&[CHAIN_ADMIN, OFFICE], vec![assignment.into()]);
    world.ok(CHAIN_ADMIN, set_roles(BOB, Roles::ISSUER));
    world.ok(OFFICE, bond.delegate(BOB, ALL_POWERS, 10));
    world.ok(OFFICE, bond.offer(BOB));
    for (suspend, restore) in [
        (set_roles(OFFICE, Roles::MEMBER), set_roles(OFFICE, Roles::ISSUER)),
        (set_status(OFFICE, Frozen), set_status(OFFICE, Active)),
        (set_bank_status(Frozen), set_bank_status(Active)),
    ] {
        world.ok(BOB, bond.pause(true));
        world.check(CHAIN_ADMIN, bond.pause(false), "PowerMissing");
        world.ok(CHAIN_ADMIN, suspend);
        assert_eq!(world.controls(bond).is_suspended(&world), Ok(true));
        world.check(FUND_ADMIN, bond.pause(false), "PowerMissing");
        world.ok(CHAIN_ADMIN, bond.pause(false));
        world.check(CHAIN_ADMIN, bond.pause(true), "PowerMissing");
        for step in [
            bond.pause(true),
            bond.list(BOB, true),
            bond.mint(BOB, 1),
            bond.force(ALICE, BOB, 1, "order"),
            bond.accept(),
        ] {
            world.check(BOB, step, "NotAnActiveIssuer");
        }
        for step in
            [bond.mint_natively(BOB.id(), 1), bond.freeze(ALICE.id(), true), bond.freeze(ALICE.id(), false)]
        {
            world.check(BOB, step, "not_permitted");
        }
        world.ok(ALICE, bond.transfer(BOB, 1));
        world.ok(CHAIN_ADMIN, restore);
    }
    for (party, bits) in [(ALICE, 0), (BANK_ADMIN, 0), (OFFICE, 1), (CHAIN_ADMIN, 2)] {
        let slot = Word([&b"quorate/rol/"[..], &party.address().0].concat().try_into().unwrap());
        assert_eq!(world.storage(bond.address, slot), Ok(bits.into()));
    }
}
