//! Tests of the registry's encodings, gas, traces and simulated calls (V5).

use super::organisations::*;
use super::prelude::*;
use quorate_chain::{Call, ContractEngine, RunResult};
use quorate_types::codec::List;
use quorate_types::receipt::ExecutionError;
use quorate_types::registry::{RegistryCall, Setting};
use quorate_types::rules::intrinsic_gas;
use std::collections::BTreeSet;

/// Returns calls of every function with their input.
fn golden_calls() -> Vec<(RegistryCall, Vec<u8>)> {
    let address = Address([0xaa; 20]);
    let account = AccountId([0xbb; 32]);
    let organisation = OrganisationId([0xcc; 32]);
    let [a, b, c] = ["aa".repeat(20), "bb".repeat(32), "cc".repeat(32)];
    let approval = decision::Approval {
        seat: ValidatorIndex(2),
        time_ms: TimestampMs(5),
        signature: Signature([0xdd; 64]),
    };
    let approvals = format!("0100000002000500000000000000{}", "dd".repeat(64));
    let name = hex::encode("explicit_consent");
    let calls = [
        (
            RegistryCall::SetSetting(Setting::ExplicitConsent(true), List::new(vec![approval]).unwrap()),
            format!("d38ad82f{name:0<64}{:064x}{:064x}{:064x}{approvals:0<192}", 1, 96, 78),
        ),
        (RegistryCall::Admit(address), format!("7bbca57f{a:0>64}")),
        (RegistryCall::Consent(organisation), format!("9671ca32{c}")),
        (RegistryCall::Move(account, Some(organisation)), format!("a361b184{b}{c}")),
        (RegistryCall::Move(account, None), format!("a361b184{b}{:064x}", 0)),
        (RegistryCall::Dismiss(account), format!("869e0037{b}")),
        (
            RegistryCall::ControlAsset(address, vec![Power::Pause, Power::Freeze].into()),
            format!("b37a3977{a:0>64}{:064x}", 18),
        ),
    ];
    calls.into_iter().map(|(call, digits)| (call, hex::decode(digits).unwrap())).collect()
}

#[test]
fn golden_bytes_of_every_function_in_the_abi() {
    let mut world = World::version_4();
    let mut selectors = BTreeSet::new();
    for (call, input) in golden_calls() {
        assert_eq!(call.encode(), input);
        assert_eq!(RegistryCall::of(&call.instruction()).as_ref(), Some(&call));
        assert_ne!(verdict(&world.act(CAROL, call.instruction())), "halted", "{call:?} has enough gas");
        selectors.insert(input[..4].to_vec());
    }
    assert_eq!(
        selectors,
        declared(REGISTRY, "function").iter().map(|(signature, _)| abi(signature, &[])).collect()
    );
}

#[test]
fn golden_slots_of_the_mark_and_the_offices() {
    let (mut world, bond) = with_bond(0);
    add_organisations(&mut world);
    world.require_consent(true);
    world.ok(CHAIN_ADMIN, Instruction::SetAccountOrganisation { account: ALICE.id(), organisation: bank() });
    world.ok(CHAIN_ADMIN, set_roles(ALICE, Roles::ISSUER));
    world.ok(OFFICE, bond.offer(ALICE));
    world.ok(ALICE, bond.accept());
    assert_eq!(hex::encode(ALICE.address().0), "1a642f0e3c3af545e7acbd38b07251b3990914f1");
    for slot in [
        "0x4f190b08a2d2a42986e0d619676a254ddd89a8fe58cc209048847c25c1efddac",
        "0xc93346ee9ad0692d377afd8959efde6c74ab6fb45de479815f16df73406799f9",
    ] {
        let key = StateKey::Slot(REGISTRY, slot.parse().unwrap());
        assert_eq!(world.entries[&key], StateValue::Slot(1.into(), REGISTRY.account()));
    }
    assert_eq!(world.entries.keys().filter(|key| matches!(key, StateKey::Slot(REGISTRY, _))).count(), 3);
    assert_eq!(world.stored_bytes(ALICE), 0);
}

/// Returns whether an input is a canonical call with at most one approval. `setting` is the golden input of `setSetting`.
fn is_canonical(input: &[u8], setting: &[u8]) -> bool {
    let is_zero = |range: std::ops::Range<usize>| input[range].iter().all(|byte| *byte == 0);
    match (input.first_chunk().copied().map(u32::from_be_bytes), input.len()) {
        (Some(0x9671_ca32 | 0x869e_0037), 36) | (Some(0xa361_b184), 68) => true,
        (Some(0x7bbc_a57f), 36) => is_zero(4..16),
        (Some(0xb37a_3977), 68) => is_zero(4..16) && is_zero(36..67) && input[67] <= ALL_POWERS,
        // Only the value and the approval may differ.
        (_, 228) => {
            input[..67] == setting[..67]
                && input[67] <= 1
                && input[68..136] == setting[68..136]
                && is_zero(210..228)
        }
        _ => false,
    }
}

#[test]
fn exactly_the_canonical_mutations_of_a_call_decode() {
    let calls = golden_calls();
    let mut random = Random::new(0);
    let mut counts = [0; 2];
    for _ in 0..4_000 {
        let mut input = calls[random.below(calls.len())].1.clone();
        for _ in 0..=random.below(3) {
            let at = random.below(input.len());
            match random.below(6) {
                0 => input.truncate(at + 1),
                1 => input.extend(vec![0; random.pick(&[1, 32])]),
                2 => input.insert(at, 0),
                3 => input[at..].iter_mut().take(16).for_each(|byte| *byte = 0xff),
                _ => input[at] ^= 1 << random.below(8),
            }
        }
        let expected = is_canonical(&input, &calls[0].1).then_some(&input);
        assert_eq!(RegistryCall::decode(&input).map(|call| call.encode()).as_ref(), expected);
        counts[usize::from(expected.is_some())] += 1;
    }
    assert!(counts.iter().all(|count| *count > 200), "{counts:?}");
}

#[test]
fn only_a_canonical_step_without_value_reaches_the_registry() {
    let mut world = World::version_4();
    let input = input_of(&admit(Wallet(30)));
    for (value, input) in
        [(1, &input[..]), (0, &input[..35]), (0, &[&input[..], &[0]].concat()), (0, &[]), (1, &[])]
    {
        for party in [ALICE, CAROL] {
            world.check(party, call_step(REGISTRY, value, input), "InvalidCall");
        }
    }
    let contract = At(world.deploy(&relay()));
    world.check(contract, admit(Wallet(30)), "reverted");
    world.ok(ALICE, admit(Wallet(30)));
}

#[test]
fn a_call_uses_fixed_gas_even_if_it_fails() {
    for party in [ALICE, CAROL] {
        let mut world = World::version_4();
        let too_few = set_setting("explicit_consent", 1, &approvals_of(true, &[0], world.next_time()));
        for (step, fixed, expected) in [
            (admit(Wallet(30)), 30_000, "ok"),
            (admit(Wallet(30)), 30_000, "account_exists"),
            (call_step(REGISTRY, 0, &[1]), 30_000, "InvalidCall"),
            (too_few, 35_000, "InvalidApprovals"),
            (world.consent_setting(true), 45_000, "ok"),
        ] {
            let gas = intrinsic_gas(&input_of(&step), false, &[]) + fixed;
            let nonce = world.account(party.id()).nonce.0;
            assert_eq!(gas_used(&world.check(party, with_gas(step.clone(), gas - 1), "halted")), gas - 1);
            assert_eq!(gas_used(&world.check(party, with_gas(step.clone(), gas), expected)), gas);
            assert_eq!(gas_used(&world.act(party, step)), gas);
            assert_eq!(world.account(party.id()).nonce.0, nonce + 3);
        }
    }
}

#[test]
fn a_simulated_call_and_its_trace_agree_with_the_block() {
    let mut world = consortium(true);
    let bond = world.issue("BOND", ALL_RULES);
    world.ok(OFFICE, link(OFFICE));
    for (party, step, failure) in [
        (ALICE, world.consent_setting(true), None),
        (BANK_ADMIN, admit(Wallet(30)), None),
        (BANK_ADMIN, admit(Wallet(30)), Some(RunResult::Refused(ExecutionError::AccountExists))),
        (Wallet(30), consent(fund()), Some(RunResult::Reverted(abi("WrongOrganisation()", &[])))),
        (Wallet(30), move_to(Wallet(30), None), None),
        (BANK_ADMIN, dismiss(CLIENT), None),
        (OFFICE, bond.control(ALL_POWERS), None),
    ] {
        let input = input_of(&step);
        let call = Call::new(party.address(), Some(REGISTRY), Word::ZERO, GAS_LIMIT, &input);
        let environment = world.environment();
        let (run, frames, _) = world.executor.trace_call(&world, &environment, &call, None).unwrap();
        assert_eq!(world.executor.run(&world, &environment, &call).unwrap(), run);
        assert_eq!(
            world.executor.run_with_accesses(&world, &environment, &call).unwrap(),
            (run.clone(), Vec::new())
        );
        let block = world.block(vec![world.transaction(party, step.clone())]);
        let trace = world.executor.trace_block(&world, &block, 0..1, None).unwrap().remove(0);
        let receipt = world.act(party, step);
        assert_eq!(trace.receipt, receipt);
        assert_eq!(trace.steps.concat(), frames);
        let [frame] = &frames[..] else { panic!("{frames:?}") };
        assert_eq!((frame.from, frame.to, &frame.input), (party.address(), Some(REGISTRY), &input));
        assert_eq!([run.gas_used, frame.gas_used], [gas_used(&receipt); 2]);
        assert_eq!([frame.error.is_some(), outcome(&receipt).is_err()], [failure.is_some(); 2]);
        assert_eq!(frame.logs.iter().map(|(_, log)| log.clone()).collect::<Vec<_>>(), logs(&receipt));
        match run.result {
            RunResult::Success(effects) => assert_eq!(effects.logs, logs(&receipt)),
            other => assert_eq!(Some(other), failure),
        }
    }
}

#[test]
fn a_trace_keeps_the_order_of_registry_and_evm_steps() {
    let mut world = World::version_4();
    let bond = world.issue("BOND", ALL_RULES);
    let steps = vec![bond.allow(BOB, 1), bond.control(PAUSE), idle(), bond.pause(true)];
    let block = world.block(vec![world.transaction(ALICE, admit(Wallet(30))), world.native(ISSUER, steps)]);
    let trace = world.executor.trace_block(&world, &block, 1..2, None).unwrap().remove(0);
    assert_eq!(verdict(&trace.receipt), "ok");
    let callees: Vec<_> = trace.steps.iter().map(|frames| frames[0].to.unwrap()).collect();
    assert_eq!(callees, [bond.address, REGISTRY, bond.address]);
}
