//! Tests of the settings `code_bytes_max` and `block_interval_ms`, and of code that is stored in parts (V15).

use super::prelude::*;
use crate::bytecode::*;
use quorate_chain::{check_policy, execute_block_with};
use quorate_evm::EvmExecutor;
use quorate_types::installation::system_entries;
use quorate_types::registry::{RegistryCall, Setting};
use quorate_types::state::code_entries;
use quorate_types::validator::fixture::identity_key;

/// The limit on code that these tests vote for.
pub(super) const LIMIT: usize = 50_000;
/// A gas limit that pays for code of that size.
const DEPLOYMENT_GAS: u64 = 12_000_000;

impl World {
    /// Returns a chain on which code may have [`LIMIT`] bytes.
    pub(super) fn with_large_code() -> Self {
        let mut world = Self::version_4();
        world.ok(BOB, world.setting_step(Setting::CodeBytesMax(LIMIT as u32)));
        world
    }

    /// Returns a step that changes a setting, with approvals that have the next block's time.
    fn setting_step(&self, setting: Setting) -> Instruction {
        let approve = |validator| {
            setting.approve(CHAIN, ValidatorIndex(validator), self.next_time(), &identity_key(validator))
        };
        RegistryCall::SetSetting(setting, codec::List::new((0..3).map(approve).collect()).unwrap())
            .instruction()
    }

    fn creation(&self, init: &[u8]) -> Transaction {
        self.ethereum(1, None, 0, DEPLOYMENT_GAS, init)
    }

    pub(super) fn deploy_large(&mut self, code: &[u8]) -> Address {
        self.commit(vec![self.creation(&deploying(code))])[0].events[0].new_contracts()[0]
    }
}

/// Returns code that stops at once, and whose parts all differ.
fn code_of(bytes: usize) -> Vec<u8> {
    (0..bytes).map(|at| (at % 251) as u8).collect()
}

fn through_factory(world: &World, init: &[u8]) -> Transaction {
    world.ethereum(1, Some(CREATE2_FACTORY), 0, DEPLOYMENT_GAS, &[&Word::ZERO.0[..], init].concat())
}

#[test]
fn a_transaction_or_a_factory_deploys_code_up_to_the_setting() {
    type Deployment = fn(&World, &[u8]) -> Transaction;
    let ways: [(Deployment, &str); 2] = [(World::creation, "halted"), (through_factory, "reverted")];
    for (deployment, failure) in ways {
        let mut world = World::with_large_code();
        for bytes in [CODE_BYTES_MAX + 1, 2 * CODE_BYTES_MAX, LIMIT] {
            let code = code_of(bytes);
            let stored_before = world.stored_bytes(ALICE);
            let receipt = world.commit(vec![deployment(&world, &deploying(&code))]).remove(0);
            let address = receipt.events[0].new_contracts()[0];
            assert!(world.stored_bytes(ALICE) > stored_before + bytes as u64);
            assert_eq!(world.code_hash(address), Ok(Some(Word::keccak(&code))));
            assert_eq!(world.code(Word::keccak(&code)), Ok(code));
            let reader = world.deploy(&[push(address), vec![EXTCODESIZE], store(0)].concat());
            world.ok(BOB, call_step(reader, 0, &[]));
            assert_eq!(world.slot(reader, 0), Word::from(bytes as u128));
        }
        let too_large = deployment(&world, &deploying(&code_of(LIMIT + 1)));
        assert_eq!(verdicts(&world.commit(vec![too_large])), [failure]);
    }
}

#[test]
fn ethereums_limit_holds_until_the_block_after_the_vote() {
    let init = deploying(&code_of(CODE_BYTES_MAX + 1));
    let raise = Setting::CodeBytesMax(LIMIT as u32);
    let mut world = World::new();
    world.ok(BOB, world.setting_step(raise));
    assert_eq!(verdicts(&world.commit(vec![world.creation(&init)])), ["halted"], "version 3 has no registry");
    world.activate();
    assert_eq!((code_bytes_max(&world), block_interval_ms(&world)), (Ok(CODE_BYTES_MAX), Ok(0)));
    let block = vec![world.transaction(BOB, world.setting_step(raise)), world.creation(&init)];
    assert_eq!(verdicts(&world.commit(block)), ["ok", "halted"]);
    assert_eq!(verdicts(&world.commit(vec![world.creation(&init)])), ["ok"]);
}

#[test]
fn the_mempool_and_the_evm_agree_on_the_largest_init_code() {
    let create = |world: &mut World, bytes: usize| {
        let transaction = world.creation(&vec![STOP; bytes]);
        let checked = check_policy(&*world, &transaction, &Parameters::default());
        (checked, verdicts(&world.commit(vec![transaction])).concat())
    };
    let mut world = World::version_4();
    let bytes = 52_001;
    let max = 52_000;
    let rejection = ContractRejection::InitCode { bytes: max, max: 49_152 };
    assert_eq!(create(&mut world, max), (Err(rejection.into()), "halted".to_owned()));
    world.ok(BOB, world.setting_step(Setting::CodeBytesMax(26_000)));
    assert_eq!(create(&mut world, max), (Ok(()), "ok".to_owned()));
    let rejection = ContractRejection::InitCode { bytes, max };
    assert_eq!(create(&mut world, bytes), (Err(rejection.into()), "halted".to_owned()));
}

#[test]
fn a_setting_stays_in_its_range_and_the_limit_on_code_never_falls() {
    let largest = CODE_SETTING_BYTES_MAX as u32;
    let mut world = World::version_4();
    for (setting, expected) in [
        (Setting::CodeBytesMax(24_575), "InvalidCall"),
        (Setting::CodeBytesMax(largest + 1), "InvalidCall"),
        (Setting::CodeBytesMax(largest), "ok"),
        (Setting::CodeBytesMax(largest - 1), "InvalidCall"),
        (Setting::BlockIntervalMs(BLOCK_INTERVAL_MS_MAX + 1), "InvalidCall"),
        (Setting::BlockIntervalMs(BLOCK_INTERVAL_MS_MAX), "ok"),
        (Setting::BlockIntervalMs(7), "ok"),
    ] {
        let receipt = world.check(BOB, world.setting_step(setting), expected);
        if expected == "ok" {
            let [name, value] = [padded(setting.name()), word(setting.value().parse::<u32>().unwrap())];
            assert_eq!(logged(&receipt, REGISTRY, "SettingChanged"), [name, value]);
            assert_eq!(world.storage(REGISTRY, name), Ok(value));
        }
    }
    assert_eq!((code_bytes_max(&world), block_interval_ms(&world)), (Ok(131_072), Ok(7)));
}

#[test]
fn golden_keys_and_sizes_of_the_parts() {
    let hash = Word([7; 32]);
    let [first, second, third] = [
        "0x4cc95942dad43fcc9f70661a89a23a8956b22bfa7cd8a2a37cd14aaeb07cfd36",
        "0xf6369f14471f4cf408c3dc4676bd9c84c16ab0197edc70072cb7c8d03a4e4567",
        "0xfafcfc2361ad74b7cbb3086c3d2760d2242a227ed19517b5d656c99bc671308c",
    ]
    .map(|key| key.parse::<Word>().unwrap());
    let sizes = |bytes| -> Vec<_> {
        let size = |entry| match entry {
            (StateKey::Code(key), StateValue::Code(part)) => (key, part.len()),
            other => panic!("{other:?} is no code"),
        };
        code_entries(hash, &code_of(bytes)).into_iter().map(size).collect()
    };
    assert_eq!(sizes(0), [(hash, 0)]);
    assert_eq!(sizes(24_576), [(hash, 24_576)]);
    assert_eq!(sizes(24_577), [(first, 24_576), (second, 1)]);
    assert_eq!(sizes(49_152), [(first, 24_576), (second, 24_576), (third, 0)]);
}

#[test]
fn the_largest_code_is_read_whole_or_not_at_all() {
    for bytes in [5 * CODE_BYTES_MAX, CODE_SETTING_BYTES_MAX] {
        let mut world = World::version_4();
        world.ok(BOB, world.setting_step(Setting::CodeBytesMax(CODE_SETTING_BYTES_MAX as u32)));
        // No transaction has the gas for such code, so it replaces that of a small contract.
        let address = world.deploy(&[STOP]);
        let code = code_of(bytes);
        let hash = Word::keccak(&code);
        world.entries.insert(StateKey::Contract(address), StateValue::Contract(hash));
        world.entries.extend(code_entries(hash, &code));
        world.ok(BOB, call_step(address, 0, &[]));

        let block = world.block(vec![world.transaction(BOB, call_step(address, 0, &[]))]);
        for (key, part) in code_entries(hash, &code) {
            world.entries.remove(&key);
            let executed =
                execute_block_with(&EvmExecutor::default(), &world, &Parameters::default(), &block);
            assert!(matches!(executed, Err(StateError::Missing(_))), "{key:?} is missing");
            world.entries.insert(key, part);
        }
        assert_eq!(world.code(hash), Ok(code));
    }
}

#[test]
fn the_system_entries_are_those_that_the_votes_add() {
    let settings =
        [Setting::CodeBytesMax(30_000), Setting::BlockIntervalMs(1_000), Setting::ExplicitConsent(false)];
    let mut world = World::new();
    let before = world.entries.clone();
    world.activate();
    for setting in settings {
        world.ok(BOB, world.setting_step(setting));
    }
    world.entries.retain(|key, _| !before.contains_key(key) && !matches!(key, StateKey::RecentBlock(_)));
    assert_eq!(Vec::from_iter(world.entries), system_entries(&settings));
}
