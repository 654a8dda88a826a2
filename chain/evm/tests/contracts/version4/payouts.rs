//! Tests of the two ways out of the escrow, which are `pay` and a forced transfer (V14).

use super::prelude::*;
use crate::bytecode::*;
use quorate_chain::{Call, ContractEngine, RunResult};

#[test]
fn controls_delay_a_payment_but_the_payers_account_does_not() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let id = world.hold(ALICE, Terms { token: Some(bond.address), ..TERMS });
    world.ok(BOB, claim(id, PREIMAGE));
    world.ok(OFFICE, bond.list(ALICE, false));
    world.ok(CHAIN_ADMIN, set_status(ALICE, AccountStatus::Frozen));
    for (block, unblock, expected) in [
        (bond.pause(true), bond.pause(false), "EnforcedPause"),
        (bond.list(BOB, false), bond.list(BOB, true), "ERC7943CannotReceive"),
        (bond.freeze(BOB.id(), true), bond.freeze(BOB.id(), false), "HolderFrozen"),
        (bond.freeze(ALICE.id(), true), bond.freeze(ALICE.id(), false), "HolderFrozen"),
    ] {
        world.ok(OFFICE, block);
        world.check(BOB, escrow("pay", id), expected);
        world.ok(OFFICE, unblock);
    }
    world.ok(BOB, escrow("pay", id));
}

/// Set `QUORATE_V4_GAS_STEP` to 1 to try every limit.
#[test]
fn no_gas_limit_pays_the_hold_of_a_frozen_payer() {
    const AMPLE_GAS: u64 = 120_000;
    let (mut world, bond) = with_bond(ALL_POWERS);
    let euro = Token::new(&mut world, "EUR");
    world.ok(ALICE, euro.allow(At(ESCROW), 100));
    for token in [euro, bond] {
        let id = world.hold(ALICE, Terms { token: Some(token.address), ..TERMS });
        world.ok(BOB, claim(id, PREIMAGE));
        world.ok(OFFICE, token.freeze(ALICE.id(), true));
        let step = with_gas(escrow("pay", id), AMPLE_GAS);
        let input = input_of(&step);
        let environment = world.environment();
        let mut call = Call::new(BOB.address(), Some(ESCROW), Word::ZERO, 0, &input);
        for gas in (BASE_GAS..AMPLE_GAS).step_by(configured("QUORATE_V4_GAS_STEP", 199) as usize) {
            call.gas = gas;
            let result = world.executor.run(&world, &environment, &call).unwrap().result;
            assert!(matches!(result, RunResult::Reverted(_) | RunResult::Halted(_)), "{gas}: {result:?}");
        }
        world.check(BOB, step.clone(), "HolderFrozen");
        world.ok(OFFICE, token.freeze(ALICE.id(), false));
        world.ok(BOB, step);
    }
}

/// Returns the code of a contract that runs `on_payment` for a call without input. Any other call stores its first word in
/// slot 0.
fn receiver(on_payment: &[u8]) -> Vec<u8> {
    [
        &[CALLDATASIZE, ISZERO, PUSH1, 10, JUMPI, PUSH0, CALLDATALOAD, PUSH0, SSTORE, STOP, JUMPDEST],
        on_payment,
    ]
    .concat()
}

#[test]
fn a_refusing_contract_delays_only_its_own_payment() {
    let mut world = World::version_4();
    // Halts unless slot 0 is empty, by copying more return data than there is.
    let contract = world.deploy(&receiver(&[PUSH0, SLOAD, PUSH0, PUSH0, RETURNDATACOPY]));
    let refuse = |refuses: bool| call_step(contract, 0, &word(refuses).0);
    let terms = Terms { beneficiary: At(contract), ..TERMS };
    let [claimed, refunded] = [1, 2].map(|salt| world.hold(ALICE, Terms { salt, ..terms }));
    world.ok(BOB, refuse(true));
    world.check(ALICE, terms.create(), "PaymentRefused");
    world.ok(BOB, claim(claimed, PREIMAGE));
    world.check(BOB, escrow("pay", claimed), "PaymentRefused");
    world.ok(CAROL, escrow("refund", refunded));
    world.ok(BOB, escrow("pay", refunded));
    world.ok(BOB, refuse(false));
    world.ok(BOB, escrow("pay", claimed));
    assert_eq!([contract, ESCROW].map(|address| world.balance(address.account())), [100, 0]);
}

#[test]
fn a_contract_that_would_refuse_its_refund_cannot_create_a_hold() {
    let mut world = World::version_4();
    // This relay halts where the other accepts a payment.
    let mut code = relay();
    code[4] = INVALID;
    let [refusing, accepting] = [code, relay()].map(|code| world.deploy(&code));
    for (contract, expected) in [(refusing, "PaymentRefused"), (accepting, "ok")] {
        let input = input_of(&relayed(contract, &TERMS.create()));
        world.check(ALICE, call_step(contract, TERMS.amount, &input), expected);
    }
}

#[test]
fn a_reentrant_beneficiary_is_paid_once_and_changes_nothing_during_the_creation() {
    // Calls the escrow about the hold in slot 0, and counts the successes in slot 1.
    let reenter = |function| {
        let arguments = vec![PUSH0, SLOAD, PUSH1, 4, MSTORE, PUSH0, PUSH0, PUSH1, 36, PUSH0, PUSH0];
        let count = vec![GAS, CALL, PUSH1, 1, SLOAD, ADD];
        [into_memory(&input_of(&escrow(function, Word::ZERO))), arguments, push(ESCROW), count, store(1)]
            .concat()
    };
    let mut world = World::version_4();
    let contract = world.deploy(&receiver(&["release", "refund", "pay"].map(reenter).concat()));
    let other = world.hold(ALICE, Terms { amount: 500, ..TERMS });
    let terms = Terms { beneficiary: At(contract), arbiter: Some(At(contract)), ..TERMS };
    let balances = |world: &World| [contract, ESCROW].map(|address| world.balance(address.account()));
    world.ok(BOB, call_step(contract, 0, &terms.id(ALICE).0));
    let id = world.hold(ALICE, terms);
    assert_eq!(balances(&world), [0, 600]);
    world.ok(BOB, claim(id, PREIMAGE));
    world.ok(BOB, escrow("pay", id));
    assert_eq!((balances(&world), world.slot(contract, 1)), ([100, 500], Word::ZERO));

    // Paying another decided hold from within a payment is legitimate, and keeps the lists intact.
    let id = world.hold(ALICE, Terms { salt: 1, ..terms });
    for step in
        [call_step(contract, 0, &other.0), claim(id, PREIMAGE), claim(other, PREIMAGE), escrow("pay", id)]
    {
        world.ok(BOB, step);
    }
    assert_eq!((balances(&world), world.slot(contract, 1)), ([200, 0], 1.into()));
    assert_eq!(Hold::count(&world, ALICE.address()), Ok(0));
}

#[test]
fn a_forced_transfer_lowers_only_the_hold_that_it_names() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let other = world.issue_controlled("OTHER", ALL_RULES, FORCE);
    world.hold(ALICE, Terms { token: Some(other.address), ..TERMS });
    let [emptied, lowered] =
        [0, 1].map(|salt| world.hold(ALICE, Terms { token: Some(bond.address), salt, ..TERMS }));
    let trial = abi("trial(address,address,uint256)", &[bond.address.into(), OFFICE.word(), 1.into()]);
    for (step, expected) in [
        (bond.force(At(ESCROW), OFFICE, 1, "order"), "HoldNotNamed"),
        (bond.seize(Word::ZERO, OFFICE, 1), "UnknownHold"),
        (bond.seize(emptied, OFFICE, 101), "InvalidAmount"),
        (bond.seize(emptied, At(ESCROW), 1), "ERC20InvalidReceiver"),
        (other.seize(emptied, OFFICE, 1), "InvalidAsset"),
        (call_step(ESCROW, 0, &abi("seize(bytes32,uint256)", &[emptied, 1.into()])), "InvalidAsset"),
        (call_step(ESCROW, 0, &trial), "WrongCaller"),
    ] {
        world.check(OFFICE, step, expected);
    }
    world.check(BOB, bond.seize(emptied, BOB, 1), "PowerMissing");
    let receipt = world.ok(OFFICE, bond.seize(emptied, OFFICE, 100));
    assert_eq!(logged(&receipt, ESCROW, "HoldSeized"), [emptied, ALICE.word(), BOB.word(), 100.into()]);
    for step in [claim(emptied, PREIMAGE), escrow("release", emptied), escrow("refund", emptied)] {
        world.check(CAROL, step, "HoldEmpty");
    }
    world.ok(BOB, claim(lowered, PREIMAGE));
    world.ok(OFFICE, bond.seize(lowered, OFFICE, 30));
    world.ok(BOB, escrow("pay", lowered));
    assert_eq!([BOB, At(ESCROW)].map(|party| bond.held(&world, party.id())), [FUNDS + 70, 0]);
}
