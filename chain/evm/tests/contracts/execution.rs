//! Tests of the EVM's environment, receipts and failures (C15 to C18, C24, C25, C29).

use crate::bytecode::*;
use crate::world::*;
use quorate_chain::*;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::*;
use quorate_types::receipt::ExecutionError::*;
use quorate_types::receipt::{Event, ReceiptStatus};
use quorate_types::state::*;
use quorate_types::*;

#[test]
fn contracts_see_the_block_without_fees() {
    let mut world = World::new();
    let entry = ContractsEntry::new(world.contracts_entry().unwrap().settings, 1_000);
    world.entries.insert(StateKey::Contracts, StateValue::Contracts(entry));
    let block_hash = |back: u128| [push(back), vec![NUMBER, SUB, BLOCKHASH]].concat();
    let simple = [
        NUMBER,
        TIMESTAMP,
        CHAINID,
        GASLIMIT,
        DIFFICULTY,
        BLOBBASEFEE,
        GASPRICE,
        BASEFEE,
        COINBASE,
        CALLER,
        ORIGIN,
    ];
    let reads = simple.map(|opcode| vec![opcode]).into_iter().chain([1, 2, 3, 257].map(block_hash));
    let older = Word(world.parent.block.0);
    let probe = world
        .deploy(&reads.zip(0..).flat_map(|(read, slot)| [read, store(slot)].concat()).collect::<Vec<_>>());
    let parent = world.parent;
    let seconds = u128::from(world.next_time().0 / 1_000);
    assert_eq!(world.step(2, call_step(probe, 0, &[])), Ok(()));
    let sender = account_address(id(2)).into();
    let zero = Word::ZERO;
    let expected = [
        1_003.into(),
        seconds.into(),
        u128::from(EVM_CHAIN).into(),
        20_000_000.into(),
        Word(parent.result.0),
        1.into(),
        zero,
        zero,
        zero,
        sender,
        sender,
        Word(parent.block.0),
        older,
        zero,
        zero,
    ];
    assert_eq!(std::array::from_fn(|slot| world.slot(probe, slot as u128)), expected);
}

#[test]
fn a_receipt_has_the_logs_and_the_changed_balances() {
    let mut world = World::new();
    let code = [into_memory(&[1, 2]), push(9), push(2), vec![PUSH0, LOG1], call(CALL, wallet(2), 3)].concat();
    let contract = world.deploy(&code);
    let receipt = world.send(1, Some(contract), 10, &[]);
    let [Event::ContractRan { logs, balances, created: None, .. }] = &*receipt.events else {
        panic!("{receipt:?}")
    };
    assert_eq!(
        **logs,
        [Log::new(contract, List::new(vec![9.into()]).unwrap(), Bytes::new(vec![1, 2]).unwrap())]
    );
    let mut expected = [(wallet(1), FUNDS, FUNDS - 10), (contract, 0, 7), (wallet(2), FUNDS, FUNDS + 3)];
    expected.sort();
    let change = |(address, before, after): (Address, _, _)| BalanceChange {
        account: address.account(),
        asset: AssetId::NATIVE,
        before: Amount(before),
        after: Amount(after),
    };
    assert_eq!(**balances, expected.map(change));
    world.send(1, Some(contract), 0, &[]);
    assert_eq!(
        [contract, wallet(1)].map(|address| world.debits_by_others(address.account())),
        [Ok(1), Ok(0)]
    );
}

#[test]
fn a_cosigned_debit_is_counted_once_from_version_3() {
    for (version, expected) in [(2, 0), (3, 1)] {
        let mut world = World::at_version(version, parameters::Parameters::default());
        for amount in [FUNDS, 1] {
            let instructions = List::new(vec![pay(id(1), amount).by(id(2)); 2]).unwrap();
            let body = TransactionBody { instructions, ..world.body(id(1), vec![pay(id(1), 1)]) };
            world.commit(vec![Transaction::sign(body, CHAIN, &[&key(1), &key(2)]).unwrap()]);
        }
        assert_eq!((world.debits_by_others(id(2)), world.debits_by_others(id(1))), (Ok(expected), Ok(0)));
    }
}

#[test]
fn a_failed_call_undoes_all_steps_and_leaves_one_event() {
    let mut world = World::new();
    let setter = world.deploy(&SETTER);
    let reverter =
        world.deploy(&[into_memory(&[7]), push(REVERT_BYTES_MAX as u128 + 1), vec![PUSH0, REVERT]].concat());
    let receipt =
        world.steps(1, vec![pay(id(2), 1), call_step(setter, 0, &set(1, 1)), call_step(reverter, 0, &[])]);
    assert_eq!(receipt.status, ReceiptStatus::Failed { instruction: 2, error: Reverted });
    let [Event::ContractFailed { revert_data, gas_used: 21_000..22_000 }] = &*receipt.events else {
        panic!("{receipt:?}")
    };
    assert_eq!((revert_data.len(), revert_data[0]), (REVERT_BYTES_MAX, 7));
    let late = Instruction::RequireTimeBefore { time_ms: world.next_time() };
    let receipt = world.steps(1, vec![call_step(setter, 0, &set(1, 1)), late]);
    assert_eq!((outcome(&receipt), receipt.events.len()), (Err(ConditionTime), 0));
    assert_eq!((world.slot(setter, 1), world.balance(id(2))), (Word::ZERO, FUNDS));
    assert_eq!(world.step(1, Instruction::RequireTimeFrom { time_ms: world.next_time() }), Ok(()));
    assert_eq!(
        world.step(1, Instruction::RequireTimeFrom { time_ms: world.next_time().next() }),
        Err(ConditionTime)
    );
}

#[test]
fn a_call_that_cannot_start_uses_no_gas() {
    let mut world = World::new();
    let cases =
        [(FUNDS + 1, 21_000, InsufficientBalance), (0, 20_999, Halted), (FUNDS + 1, 0, InsufficientBalance)];
    for (value, gas, error) in cases {
        let receipt = world.commit(vec![world.ethereum(1, Some(wallet(2)), value, gas, &[])]).remove(0);
        let unused = Event::ContractFailed { gas_used: 0, revert_data: Bytes::default() };
        assert_eq!((outcome(&receipt), &*receipt.events), (Err(error), &[unused][..]));
    }
    assert_eq!(world.account(wallet(1).account()).nonce, Nonce(3));
}

/// A state whose storage slots cannot be read.
struct Broken<'a>(&'a World, fn() -> StateError);

impl StateReader for Broken<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        if matches!(key, StateKey::Slot(..)) { Err(self.1()) } else { self.0.get(key) }
    }
}

#[test]
fn a_read_that_fails_or_panics_never_becomes_a_receipt() {
    let mut world = World::new();
    let reader = world.deploy(&[PUSH0, SLOAD]);
    let caller = world.deploy(&call(CALL, reader, 0));
    let block = world.block(vec![world.ethereum(1, Some(caller), 0, GAS_LIMIT, &[])]);
    for failure in [|| StateError::Store("disk".into()), || panic!("the store crashed")] as [fn() -> _; 2] {
        let executed = execute_block_with(
            &world.executor,
            &Broken(&world, failure),
            &world.parameters().unwrap(),
            &block,
        );
        assert!(matches!(executed, Err(StateError::Store(_))), "{executed:?}");
    }
}

/// A faulty contract engine that credits the callee with more value than the sender has lost.
struct Inflating;

impl ContractEngine for Inflating {
    fn run(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        call: &Call<'_>,
    ) -> Result<Run, StateError> {
        let mut run = quorate_evm::EvmExecutor::default().run(state, environment, call)?;
        let RunResult::Success(effects) = &mut run.result else { panic!("{run:?}") };
        effects.accounts[0].balance.0 += 1;
        Ok(run)
    }
}

#[test]
fn an_engine_cannot_create_money() {
    let world = World::new();
    let block = world.block(vec![world.ethereum(1, Some(wallet(2)), 1, GAS_LIMIT, &[])]);
    let executed = execute_block_with(&Inflating, &world, &world.parameters().unwrap(), &block).unwrap();
    assert_eq!(outcome(&executed.receipts[0]), Err(EngineFault));
    assert_eq!(executed.changes.entry(&StateKey::Account(wallet(2).account())), None);
}
