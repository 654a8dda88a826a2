//! Random contracts give the same results on the ledger as on revm's in-memory database.
//!
//! The programs avoid the listed differences from Ethereum, except that burned value must lower the supply. Set
//! `QUORATE_EVM_CASES` for a longer run.

use crate::bytecode::*;
use crate::world::*;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use quorate_types::contracts::{PREINSTALLED, sign_ethereum_transaction};
use quorate_types::receipt::{Event, ExecutionError, Receipt};
use quorate_types::state::{ContractReader, StateKey, StateValue, evm_account};
use quorate_types::{Address, Transaction, Word};
use revm::context::result::{EVMError, ExecutionResult};
use revm::context::{Context, TxEnv};
use revm::database::InMemoryDB;
use revm::primitives::hardfork::SpecId;
use revm::primitives::{self as evm, KECCAK_EMPTY, TxKind, U256};
use revm::state::AccountInfo;
use revm::{Database, ExecuteCommitEvm, MainBuilder, MainContext};
use std::collections::{BTreeMap, BTreeSet};

/// The number of contracts that test wallet 1 deploys before the random transactions.
const CONTRACTS: u64 = 3;

fn created(by: Address, nonce: u64) -> Address {
    Address(evm::Address::from(by.0).create(nonce).0.0)
}

/// Generates a call target: one of the contracts or their first children, a wallet, an unknown address or one
/// of two precompiles.
fn target() -> impl Strategy<Value = Address> {
    let contracts = (0..CONTRACTS).map(|nonce| created(wallet(1), nonce));
    let children = contracts.clone().map(|contract| created(contract, 1));
    let others = [wallet(2), Address([7; 20]), Address::from_word(2.into()), Address::from_word(4.into())];
    prop::sample::select(contracts.clone().chain(contracts).chain(children).chain(others).collect::<Vec<_>>())
}

fn ending() -> impl Strategy<Value = Vec<u8>> {
    prop_oneof![
        8 => Just(vec![STOP]),
        2 => Just(vec![PUSH1, 40, PUSH0, REVERT]),
        1 => Just(vec![INVALID]),
        1 => Just(vec![ADDRESS, SELFDESTRUCT]),
        2 => target().prop_map(|to| [push(to), vec![SELFDESTRUCT]].concat()),
        1 => prop::collection::vec(any::<u8>().prop_filter("differs", |op| !(BLOCKHASH..=BLOBBASEFEE).contains(op)), 0..8),
    ]
}

/// Generates a piece of EVM bytecode that leaves the stack empty, and makes its result visible in storage or
/// in a log.
fn statement() -> impl Strategy<Value = Vec<u8>> {
    let slot = || 0..4u128;
    let value = || prop_oneof![Just(0), 0..4u128, Just(5_000)];
    let calls = prop::sample::select(vec![CALL, CALL, CALLCODE, DELEGATECALL, STATICCALL]);
    let queries = prop::sample::select(vec![BALANCE, EXTCODESIZE, EXTCODEHASH]);
    prop_oneof![
        (slot(), value()).prop_map(|(slot, value)| [push(value), store(slot)].concat()),
        (slot(), slot()).prop_map(|(from, to)| [push(from), vec![SLOAD, CALLVALUE, ADD], store(to)].concat()),
        slot().prop_map(|slot| [vec![PUSH0, TLOAD], store(slot), vec![CALLER, PUSH0, TSTORE]].concat()),
        Just(vec![GAS, SELFBALANCE, PUSH1, 33, PUSH0, LOG2]),
        (queries, target(), slot())
            .prop_map(|(query, of, slot)| [push(of), vec![query], store(slot)].concat()),
        (calls, target(), value(), slot()).prop_map(|(kind, to, value, slot)| {
            // A fixed amount of gas ends recursion early, and lets the caller survive a halt.
            let mut code = call(kind, to, value);
            code.splice(code.len() - 2..code.len() - 1, [PUSH3, 1, 0x80, 0]);
            [code, store(slot)].concat()
        }),
    ]
}

fn program(statement: impl Strategy<Value = Vec<u8>>) -> impl Strategy<Value = Vec<u8>> {
    (prop::collection::vec(statement, 0..6), ending()).prop_map(|(body, end)| [body.concat(), end].concat())
}

/// Init code that ends by itself, or writes a slot and deploys a program.
fn init_code() -> impl Strategy<Value = Vec<u8>> {
    let deploys = |runtime: Vec<u8>| {
        [push(1), store(0), into_memory(&runtime), push(runtime.len() as u128), vec![PUSH0, RETURN]].concat()
    };
    prop_oneof![program(statement()), program(statement()).prop_map(deploys)]
}

fn contract() -> impl Strategy<Value = Vec<u8>> {
    let creation =
        (init_code(), 0..3u128, any::<bool>(), any::<bool>()).prop_map(|(init, value, salted, calls)| {
            let mut code = create(&init, value);
            if salted {
                code.splice(code.len() - 1.., [CREATE2]);
                code.insert(0, PUSH0);
            }
            let call = if calls {
                vec![PUSH0, PUSH0, PUSH0, PUSH0, CALLVALUE, DUP6, GAS, CALL, POP]
            } else {
                Vec::new()
            };
            [code, call, store(3)].concat()
        });
    program(prop_oneof![4 => statement(), 1 => creation])
}

#[derive(Clone, Debug)]
struct Sent {
    seed: u8,
    to: Option<Address>,
    value: u128,
    gas: u64,
    input: Vec<u8>,
}

fn sent() -> impl Strategy<Value = Sent> {
    let action = prop_oneof![5 => target().prop_map(|to| (Some(to), Vec::new())), 1 => init_code().prop_map(|init| (None, init))];
    let value = prop_oneof![9 => 0..20u128, 1 => Just(5_000)];
    let gas = prop_oneof![3 => Just(GAS_LIMIT), 1 => 20_000..120_000u64];
    (1..=2u8, action, value, gas).prop_map(|(seed, (to, input), value, gas)| Sent {
        seed,
        to,
        value,
        gas,
        input,
    })
}

/// Runs a transaction on plain revm, and compares its result with the receipt.
fn compare_receipt(reference: &mut InMemoryDB, sent: &Sent, nonce: u64, receipt: &Receipt) {
    let caller = evm::Address::from(wallet(sent.seed).0);
    let kind = sent.to.map_or(TxKind::Create, |to| TxKind::Call(to.0.into()));
    let transaction = TxEnv::builder().caller(caller).kind(kind).nonce(nonce).gas_limit(sent.gas);
    let transaction = transaction.value(U256::from(sent.value)).data(sent.input.clone().into()).build_fill();
    let context =
        Context::mainnet().modify_cfg_chained(|cfg| cfg.set_spec_and_mainnet_gas_params(SpecId::OSAKA));
    let expected = context.with_db(&mut *reference).build_mainnet().transact_commit(transaction);
    match (&expected, outcome(receipt), &*receipt.events) {
        (
            Ok(result @ ExecutionResult::Success { .. }),
            Ok(()),
            [Event::ContractRan { gas_used, created, logs, .. }],
        ) => {
            assert_eq!(
                (*gas_used, created.map(|address| address.0.into())),
                (result.tx_gas_used(), result.created_address())
            );
            let logs = logs.iter().map(|log| {
                let topics = log.topics.iter().map(|topic| topic.0.into()).collect();
                evm::Log::new_unchecked(log.address.0.into(), topics, log.data.to_vec().into())
            });
            assert_eq!(logs.collect::<Vec<_>>(), result.logs());
        }
        (
            Ok(result @ ExecutionResult::Revert { .. }),
            Err(ExecutionError::Reverted),
            [Event::ContractFailed { gas_used, revert_data }],
        )
        | (
            Ok(result @ ExecutionResult::Halt { .. }),
            Err(ExecutionError::Halted),
            [Event::ContractFailed { gas_used, revert_data }],
        ) => {
            assert_eq!(
                (*gas_used, &**revert_data),
                (result.tx_gas_used(), result.output().map_or(&[][..], |data| data))
            );
        }
        // Ethereum does not include such a transaction, but here it uses up its nonce.
        (Err(EVMError::Transaction(_)), Err(_), [Event::ContractFailed { gas_used: 0, .. }]) => {
            reference.load_account(caller).unwrap().info.nonce += 1;
        }
        other => panic!("the results differ: {other:?}"),
    }
}

fn compare_state(reference: &mut InMemoryDB, world: &World) {
    let preinstalled = |address: &Address| PREINSTALLED.iter().any(|(installed, _)| installed == address);
    let ours = world
        .entries
        .keys()
        .filter_map(|key| if let StateKey::Account(id) = key { id.wallet_address() } else { None });
    let addresses: BTreeSet<_> =
        reference.cache.accounts.keys().map(|address| Address(address.0.0)).chain(ours).collect();
    let mut held = 0;
    let mut slots = BTreeMap::new();
    for address in addresses.into_iter().filter(|address| !preinstalled(address) && !address.is_reserved()) {
        let found = evm_account(world, address).unwrap();
        let info = reference.basic(address.0.into()).unwrap().unwrap_or_default();
        let code_hash = found.code_hash.map_or(KECCAK_EMPTY, |hash| hash.0.into());
        assert_eq!(
            (U256::from(found.balance.0), found.nonce, code_hash),
            (info.balance, info.nonce, info.code_hash),
            "{address}"
        );
        assert!(found.code_hash.is_none_or(|hash| Word::keccak(&world.code(hash).unwrap()) == hash));
        held += found.balance.0;
        let storage = reference.cache.accounts[&evm::Address::from(address.0)]
            .storage
            .iter()
            .filter(|(_, value)| !value.is_zero());
        slots.extend(storage.map(|(slot, value)| {
            (StateKey::Slot(address, Word(slot.to_be_bytes())), Word(value.to_be_bytes()))
        }));
    }
    let stored = world.entries.iter().filter_map(|(key, value)| {
        if let StateValue::Slot(word, _) = value { Some((key.clone(), *word)) } else { None }
    });
    assert_eq!(stored.collect::<BTreeMap<_, _>>(), slots);
    assert_eq!(world.supply(), held + 3 * FUNDS, "the three native accounts hold the rest");
}

fn config() -> Config {
    let cases = std::env::var("QUORATE_EVM_CASES").map_or(150, |cases| cases.parse().unwrap());
    Config {
        cases,
        rng_seed: RngSeed::Fixed(47),
        failure_persistence: None,
        max_shrink_iters: 200,
        ..Config::default()
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn the_ledger_agrees_with_plain_revm(
        contracts in prop::collection::vec(contract(), CONTRACTS as usize),
        blocks in prop::collection::vec(prop::collection::vec(sent(), 1..6), 3),
    ) {
        let mut world = World::new();
        let mut reference = InMemoryDB::default();
        for seed in [1, 2] {
            reference.insert_account_info(wallet(seed).0.into(), AccountInfo::from_balance(U256::from(FUNDS)));
        }
        let deploy = |code: &Vec<u8>| Sent { seed: 1, to: None, value: 5, gas: 5_000_000, input: deploying(code) };
        let mut nonces = [0; 3];
        for block in [contracts.iter().map(deploy).collect()].into_iter().chain(blocks) {
            let sign = |Sent { seed, to, value, gas, input }: &Sent| {
                let next = &mut nonces[usize::from(*seed)];
                let raw = sign_ethereum_transaction(&wallet_key(*seed), EVM_CHAIN, *next, *gas, *to, *value, input);
                *next += 1;
                Transaction::wrap_ethereum(CHAIN, wallet(*seed), &raw).unwrap()
            };
            let transactions: Vec<_> = block.iter().map(sign).collect();
            for ((sent, signed), receipt) in block.iter().zip(&transactions).zip(world.commit(transactions.clone())) {
                compare_receipt(&mut reference, sent, signed.body().nonce.0, &receipt);
            }
            compare_state(&mut reference, &world);
        }
    }
}
