//! Tests that the ledger checks a call's net effects on an asset without trusting the engine (V12).

use super::prelude::*;
use crate::puppet::{Action, puppet};
use quorate_chain::{AccountChange, Effects, check_effects};
use quorate_types::receipt::ExecutionError;

/// Returns whether the ledger accepts forged values of an asset's slots, which must not depend on their order.
fn accepts(world: &World, token: Token, slots: &[(AssetSlot, Word)]) -> bool {
    let change = AccountChange {
        address: token.address,
        slots: slots.iter().map(|(slot, value)| (slot.word(), *value)).collect(),
        ..AccountChange::default()
    };
    let mut effects = Effects::default();
    effects.accounts.push(change);
    let check =
        |effects: &Effects| check_effects(world, &Parameters::default(), OFFICE.id(), effects).unwrap();
    let error = check(&effects);
    effects.accounts[0].slots.reverse();
    assert_eq!(check(&effects), error);
    assert!(matches!(error, None | Some(ExecutionError::EngineFault)), "{error:?}");
    error.is_none()
}

fn balance(party: Party, amount: u128) -> (AssetSlot, Word) {
    (AssetSlot::Balance(party.address()), amount.into())
}

fn supply(amount: u128) -> (AssetSlot, Word) {
    (AssetSlot::Supply, amount.into())
}

#[test]
fn balances_change_by_as_much_as_the_supply_and_within_its_maximum() {
    let (world, bond) = with_bond(ALL_POWERS);
    let room = CAP - SUPPLY;
    assert!(accepts(&world, bond, &[balance(ALICE, FUNDS + room), supply(CAP)]));
    let too_wide = |(slot, mut value): (AssetSlot, Word)| {
        value.0[15] = 1;
        (slot, value)
    };
    for slots in [
        &[balance(ALICE, FUNDS + room + 1), supply(CAP + 1)][..],
        &[balance(ALICE, FUNDS + 1)],
        &[balance(ALICE, FUNDS - 1)],
        &[supply(SUPPLY + 1)],
        &[supply(SUPPLY - 1)],
        &[balance(ALICE, FUNDS + 2), supply(SUPPLY + 1)],
        &[balance(ALICE, FUNDS + 1), supply(SUPPLY - 1)],
        &[balance(ALICE, u128::MAX), balance(BOB, 2 * FUNDS + 1)],
        &[too_wide(balance(ALICE, FUNDS + 1)), supply(SUPPLY + 1)],
        &[balance(ALICE, FUNDS + 1), too_wide(supply(SUPPLY + 1))],
        &[balance(At(bond.address), 1), supply(SUPPLY + 1)],
        &[(AssetSlot::Roles(ALICE.address()), 1.into())],
        &[(AssetSlot::Status(ALICE.address()), 1.into())],
        &[(AssetSlot::Decimals, 1.into())],
    ] {
        assert!(!accepts(&world, bond, slots), "{slots:?}");
    }
}

#[test]
fn only_the_supply_of_a_controlled_asset_changes_and_only_by_its_rules() {
    for (mint, burn) in [(true, true), (true, false), (false, true), (false, false)] {
        let mut world = World::version_4();
        let bond = world.issue("BOND", AssetRules { mint, burn, freeze: true });
        world.ok(OFFICE, link(OFFICE));
        let changes = |world: &World| {
            [SUPPLY + 1, SUPPLY - 1].map(|to| accepts(world, bond, &[balance(OFFICE, to), supply(to)]))
        };
        assert_eq!(changes(&world), [false, false]);
        world.ok(OFFICE, bond.control(if mint { MINT } else { 0 }));
        assert_eq!(changes(&world), [mint, burn]);
    }
}

#[test]
fn a_frozen_balance_only_falls_and_only_with_the_power_force() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    world.ok(OFFICE, bond.freeze(ALICE.id(), true));
    let changes = |world: &World| {
        [0, FUNDS - 1, FUNDS + 1]
            .map(|to| accepts(world, bond, &[balance(ALICE, to), balance(BOB, 2 * FUNDS - to)]))
    };
    assert_eq!(changes(&world), [true, true, false]);
    world.ok(OFFICE, bond.renounce(FORCE));
    assert_eq!(changes(&world), [false; 3]);
}

#[test]
fn a_call_reports_only_net_changes_and_a_refused_callee_does_not_fail_it() {
    let (mut world, bond) = with_bond(FORCE | MINT | FREEZE);
    let contract = At(world.deploy(&puppet()));
    world.ok(OFFICE, bond.delegate(contract, FORCE | MINT, u128::MAX));
    world.ok(OFFICE, bond.freeze(ALICE.id(), true));
    let calls = [
        bond.mint(contract, 5),
        bond.force(ALICE, contract, 7, "order"),
        bond.burn(5),
        // The token refuses the rest.
        bond.mint(contract, CAP),
        bond.mint(ALICE, 9),
        bond.force(BOB, ALICE, 9, "order"),
    ];
    let script = [
        calls.map(|call| Action::Call.with(bond.address, 0, &input_of(&call))).concat(),
        Action::Stop.alone(),
    ];
    let receipt = world.ok(BOB, call_step(contract.address(), 0, &script.concat()));
    let [Event::ContractRan { balances, .. }] = &*receipt.events else { panic!("{receipt:?}") };
    let change = |party: Party, before, after| BalanceChange {
        account: party.id(),
        asset: bond.id,
        before: Amount(before),
        after: Amount(after),
    };
    let mut expected = [change(ALICE, FUNDS, FUNDS - 7), change(contract, 0, 7)];
    expected.sort_by_key(|change| change.account);
    assert_eq!(**balances, expected);
}

#[test]
fn a_falling_balance_frees_its_storage_before_a_rising_one_needs_it() {
    let (mut world, bond) = with_bond(FORCE);
    world.ok(OFFICE, link(CAROL));
    let used = world.stored_bytes(OFFICE);
    world.change_parameters(|parameters| parameters.account_state_bytes_max = used);
    for (from, to) in [(ALICE, CAROL), (CAROL, ALICE)] {
        world.check(OFFICE, bond.force(from, to, FUNDS - 1, "order"), "state_quota");
        world.ok(OFFICE, bond.force(from, to, FUNDS, "order"));
    }
}
