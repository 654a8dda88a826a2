//! Tests of the gas for code that a step loads beyond its allowance (V17).

use super::limit_settings::LIMIT;
use super::prelude::*;
use crate::bytecode::*;
use quorate_types::state::code_entries;

/// The instructions that load code, each with the number of its operands.
const LOADS: [(u8, usize); 6] =
    [(CALL, 7), (CALLCODE, 7), (DELEGATECALL, 6), (STATICCALL, 6), (EXTCODESIZE, 1), (EXTCODECOPY, 4)];
/// A gas limit whose allowance covers a small contract and five of the largest, but not six.
const TIGHT_GAS: u64 = 110_000;

/// Returns code that loads an address's code. Each operand costs 3 gas, and all but the address are 0.
fn load((opcode, operands): (u8, usize), address: Address) -> Vec<u8> {
    let above = usize::from(!matches!(opcode, EXTCODESIZE | EXTCODECOPY));
    [push(0).repeat(operands - 1 - above), push(address), push(0).repeat(above), vec![opcode]].concat()
}

fn size_of_code(address: Address) -> Vec<u8> {
    load((EXTCODESIZE, 1), address)
}

/// Deploys six of the largest contracts, and returns code whose last load exceeds the allowance of [`TIGHT_GAS`].
fn exhausting(world: &mut World) -> Vec<u8> {
    let deploy = |byte| {
        let transaction = world.ethereum(1, None, 0, 6_000_000, &deploying(&[byte; CODE_BYTES_MAX]));
        world.commit(vec![transaction])[0].events[0].new_contracts()[0]
    };
    (1..=6).map(deploy).flat_map(size_of_code).collect()
}

fn tight_call(contract: Address) -> Instruction {
    with_gas(call_step(contract, 0, &[]), TIGHT_GAS)
}

/// Returns the gas that a program uses with a tight allowance, less the gas that it uses with an ample one.
#[track_caller]
fn surcharge(world: &mut World, parts: &[&[u8]]) -> usize {
    let contract = world.deploy(&parts.concat());
    let tight = gas_used(&world.ok(BOB, tight_call(contract)));
    (tight - gas_used(&world.ok(BOB, call_step(contract, 0, &[])))) as usize
}

#[test]
fn the_load_that_halted_version_3_is_free() {
    let mut world = World::new();
    let exhaust = exhausting(&mut world);
    let contract = world.deploy(&exhaust);
    world.check(BOB, tight_call(contract), "halted");
    let gas = gas_used(&world.ok(BOB, call_step(contract, 0, &[])));
    world.activate();
    assert_eq!(gas_used(&world.ok(BOB, tight_call(contract))), gas);
}

#[test]
fn each_instruction_pays_once_for_each_byte_of_new_code() {
    let mut world = World::version_4();
    let exhaust = exhausting(&mut world);
    let [target, twin] = [(); 2].map(|()| world.deploy(&[STOP; 1_000]));
    let without_code = [world.deploy(&[]), wallet(1), wallet(30), Address::from_word(4.into())];
    for instruction in LOADS {
        let once = load(instruction, target);
        assert_eq!(surcharge(&mut world, &[&exhaust, &once]), 1_000);
        assert_eq!(surcharge(&mut world, &[&exhaust, &once, &once, &load(instruction, twin)]), 1_000);
        assert_eq!(surcharge(&mut world, &[&once, &exhaust, &load(instruction, twin)]), 0);
        assert_eq!(
            surcharge(
                &mut world,
                &[&exhaust, &without_code.map(|address| load(instruction, address)).concat()]
            ),
            0
        );
        let reverting = [once.clone(), vec![PUSH0, PUSH0, REVERT]].concat();
        let callee = call(CALL, world.deploy(&reverting), 0);
        assert_eq!(surcharge(&mut world, &[&exhaust, &callee, &once]), reverting.len() + 1_000);
    }
    let warm = [push(target), vec![DUP1, BALANCE, POP, EXTCODEHASH]].concat();
    assert_eq!(surcharge(&mut world, &[&exhaust, &warm]), 0);
    assert_eq!(surcharge(&mut world, &[&exhaust, &warm, &size_of_code(target)]), 1_000);
    assert_eq!(surcharge(&mut world, &[&exhaust, &create(&deploying(&[STOP; 9]), 0), &[EXTCODESIZE]]), 0);
}

#[test]
fn a_frame_that_could_not_pay_for_the_largest_code_fails_without_its_caller() {
    let mut world = World::version_4();
    let exhaust = exhausting(&mut world);
    let target = world.deploy(&[STOP]);
    for instruction @ (opcode, operands) in LOADS {
        let callee = world.deploy(&load(instruction, target));
        let needed = 3 * operands as u128 + 100 + 24_576;
        for gas in [500, needed - 1, needed] {
            let log_success = vec![CALL, PUSH0, PUSH0, LOG1];
            let caller = world
                .deploy(&[exhaust.clone(), vec![PUSH0; 5], push(callee), push(gas), log_success].concat());
            let receipt = world.ok(BOB, tight_call(caller));
            assert_eq!(logs(&receipt)[0].topics[0], word(gas == needed), "opcode {opcode:#x} with {gas} gas");
        }
    }
}

#[test]
fn a_callee_that_exhausts_the_allowance_only_raises_its_callers_costs() {
    let mut world = World::version_4();
    let exhaust = exhausting(&mut world);
    let callee = world.deploy(&[exhaust, vec![PUSH0, PUSH0, REVERT]].concat());
    let bond = world.issue_controlled("BOND", ALL_RULES, 0);
    let hash = state::evm_account(&world, bond.address).unwrap().code_hash.unwrap();
    let bytes = world.code(hash).unwrap().len();
    assert_eq!(surcharge(&mut world, &[&call(CALL, callee, 0), &call(CALL, bond.address, 0)]), bytes);
}

#[test]
fn the_allowance_must_cover_the_code_that_a_step_calls() {
    let mut world = World::with_large_code();
    for bytes in [46_000, 2 * CODE_BYTES_MAX, LIMIT] {
        let step = call_step(world.deploy_large(&vec![STOP; bytes]), 0, &[]);
        let needed = (bytes - CODE_BYTES_MAX) as u64;
        assert_eq!(gas_used(&world.ok(BOB, with_gas(step.clone(), needed))), BASE_GAS);
        assert_eq!(gas_used(&world.check(BOB, with_gas(step, needed - 1), "halted")), needed - 1);
    }
    let of_40_kib = world.deploy_large(&vec![STOP; 40 << 10]);
    world.ok(BOB, with_gas(call_step(of_40_kib, 0, &[]), BASE_GAS));
}

#[test]
fn large_code_that_nobody_pays_for_is_not_loaded() {
    let mut world = World::with_large_code();
    let code = vec![STOP; LIMIT];
    let target = world.deploy_large(&code);
    let reader = world.deploy(&[size_of_code(target), vec![STOP; 2_000]].concat());
    // Loading the code would now fail the block.
    world.entries.remove(&code_entries(Word::keccak(&code), &code)[0].0);
    for contract in [target, reader] {
        world.check(BOB, with_gas(call_step(contract, 0, &[]), 23_700), "halted");
    }
}

#[test]
fn large_code_pays_for_the_bytes_that_are_not_free() {
    let mut world = World::with_large_code();
    let [first, second, third] = [1, 2, 3].map(|byte| size_of_code(world.deploy_large(&vec![byte; LIMIT])));
    let medium = size_of_code(world.deploy_large(&vec![STOP; 30_000]));
    let allowance = TIGHT_GAS as usize + CODE_BYTES_MAX;
    let beyond = 3 * LIMIT + 4 * first.len() - allowance;
    assert_eq!(surcharge(&mut world, &[&first, &second, &medium]), 0);
    assert_eq!(surcharge(&mut world, &[&first, &second, &third, &medium]), beyond + 30_000);
    assert_eq!(surcharge(&mut world, &[&first, &second, &medium, &third]), LIMIT - CODE_BYTES_MAX);
}

#[test]
fn a_raised_limit_does_not_raise_the_margin_for_small_code() {
    let mut world = World::with_large_code();
    let exhaust = exhausting(&mut world);
    let small = world.deploy(&[STOP]);
    let large = world.deploy_large(&vec![STOP; 30_000]);
    for (target, needed) in [(small, 3 + 100 + 24_576_u128), (large, 3 + 2_600 + 30_000)] {
        let callee = world.deploy(&size_of_code(target));
        for gas in [needed - 1, needed] {
            let log_success = vec![CALL, PUSH0, PUSH0, LOG1];
            let caller = world
                .deploy(&[exhaust.clone(), vec![PUSH0; 5], push(callee), push(gas), log_success].concat());
            assert_eq!(
                logs(&world.ok(BOB, tight_call(caller)))[0].topics[0],
                word(gas == needed),
                "{gas} gas"
            );
        }
    }
}
