//! Tests of the limits on contract transactions: work units, gas, sizes and an account's quota of state bytes
//! (C6, C23, C26, C27, C31).

use crate::bytecode::*;
use crate::world::*;
use quorate_chain::*;
use quorate_types::codec::Bytes;
use quorate_types::contracts::*;
use quorate_types::execution::*;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::Event;
use quorate_types::receipt::ExecutionError::*;
use quorate_types::rules::*;
use quorate_types::state::*;
use quorate_types::transaction::TRANSACTION_BYTES_MAX;
use quorate_types::*;

/// Returns the work units (the measure of transaction cost) that test wallet 1 spent in the last block. Its
/// quota refills between blocks.
fn spent(world: &World) -> u64 {
    world.account(wallet(1).account()).quota.spent / 1_000
}

#[test]
fn the_gas_limit_is_reserved_and_the_spent_gas_is_charged() {
    let mut world = World::new();
    let burner = world.deploy(&[INVALID]);
    let setter = world.deploy(&SETTER);
    let charged = |world: &mut World, to, gas, input: &[u8]| {
        world.commit(vec![world.ethereum(1, Some(to), 0, gas, input)]);
        spent(world) - 65
    };
    assert_eq!(charged(&mut world, wallet(2), 21_000, &[]), 80);
    assert_eq!(
        charged(&mut world, wallet(2), 5_781_000, &[]),
        72_080u64.div_ceil(16),
        "reserving is not free"
    );
    assert_eq!(charged(&mut world, burner, 101_001, &[]), 80 + 1_001, "a failure is charged too");
    charged(&mut world, setter, 50_000, &set(1, 1));
    let before_refund = 21_000 + 62 * 4 + 4 + 16 + 11 + 5_000;
    assert_eq!(charged(&mut world, setter, 50_000, &set(1, 0)), gas_work(before_refund));
    let small =
        World::with(ContractMode::Open, Parameters { account_work_max: 16_000, ..Parameters::default() });
    let error = small.rejection(vec![small.ethereum(1, Some(wallet(2)), 0, 9_000_000, &[])]);
    assert!(matches!(error, InvalidTransaction::Quota { retry_ms: None, .. }), "{error}");
}

#[test]
fn gas_is_limited_per_transaction_and_per_block() {
    let world =
        World::with(ContractMode::Open, Parameters { block_work_max: 1_000_000, ..Parameters::default() });
    let call = |gas| Instruction::CallContract {
        address: wallet(1),
        value: Amount(0),
        gas,
        input: Bytes::default(),
    };
    let signed = |nonce, steps| {
        Transaction::sign(TransactionBody::new(CHAIN, id(2), Nonce(nonce), steps)?, CHAIN, &[&key(2)])
    };
    assert!(signed(0, vec![call(TRANSACTION_GAS_MAX), call(1)]).is_err());
    assert!(signed(0, vec![call(u64::MAX), call(2)]).is_err());
    let count = BLOCK_GAS_MAX / TRANSACTION_GAS_MAX;
    let mut full: Vec<_> =
        (0..count).map(|nonce| signed(nonce, vec![call(TRANSACTION_GAS_MAX)]).unwrap()).collect();
    assert_eq!(world.validate(&world.block(full.clone())), Ok(()));
    full.push(signed(count, vec![call(1)]).unwrap());
    assert_eq!(world.rejection(full.clone()), ContractRejection::BlockGas.into());
    let small =
        World::with(ContractMode::Open, Parameters { block_work_max: 16_000, ..Parameters::default() });
    assert!(matches!(small.rejection(full), InvalidTransaction::Contract(ContractRejection::Work { .. })));
}

#[test]
fn a_call_outside_a_block_can_get_more_gas_than_a_transaction() {
    let mut world = World::new();
    let returns_gas = world.deploy(&[GAS, PUSH0, MSTORE, PUSH1, 32, PUSH0, RETURN]);
    let call = Call::new(wallet(1), Some(returns_gas), Word::ZERO, 50_000_000, &[]);
    let run = |environment: &Environment| world.executor.run(&world, environment, &call).unwrap().result;
    let mut environment = world.environment();
    assert!(matches!(run(&environment), RunResult::Halted(_)));
    environment.call_gas_limit = call.gas;
    let RunResult::Success(effects) = run(&environment) else { panic!("the call failed") };
    assert_eq!(effects.output, Word::from(u128::from(call.gas - BASE_GAS - 2)).0);
}

#[test]
fn the_largest_contract_is_deployed_and_no_larger_one() {
    let mut world = World::new();
    let mut deploy = |code: usize, init: usize| {
        let mut input = deploying(&vec![STOP; code]);
        input.resize(init, 0);
        let transaction = world.ethereum(1, None, 0, 6_000_000, &input);
        let checked = check_policy(&world, &transaction, &Parameters::default());
        (checked, outcome(&world.commit(vec![transaction])[0]))
    };
    assert_eq!(deploy(CODE_BYTES_MAX, INIT_CODE_BYTES_MAX), (Ok(()), Ok(())));
    assert_eq!(deploy(CODE_BYTES_MAX + 1, INIT_CODE_BYTES_MAX), (Ok(()), Err(Halted)));
    let bytes = INIT_CODE_BYTES_MAX + 1;
    assert_eq!(
        deploy(1, bytes),
        (Err(ContractRejection::InitCode { bytes, max: INIT_CODE_BYTES_MAX }.into()), Err(Halted))
    );
    let empty = world.native(1, vec![call_step(wallet(1), 0, &[])]).bytes().len();
    let sized = |size: usize| {
        Transaction::sign(
            world.body(id(1), vec![call_step(wallet(1), 0, &vec![0; size - empty])]),
            CHAIN,
            &[&key(1)],
        )
    };
    assert_eq!(world.validate(&world.block(vec![sized(TRANSACTION_BYTES_MAX).unwrap()])), Ok(()));
    assert!(sized(TRANSACTION_BYTES_MAX + 1).is_err());
    assert!(Bytes::<INPUT_BYTES_MAX>::new(vec![0; INPUT_BYTES_MAX + 1]).is_err());
}

#[test]
fn a_call_may_load_one_byte_of_distinct_code_per_gas_and_one_largest_contract() {
    let mut world = World::new();
    let large = [1, 2, 3, 3].map(|byte| {
        let init = deploying(&vec![byte; CODE_BYTES_MAX]);
        let receipt = world.commit(vec![world.ethereum(1, None, 0, 6_000_000, &init)]).remove(0);
        let [Event::ContractRan { created: Some(address), .. }] = *receipt.events else {
            panic!("{receipt:?}")
        };
        address
    });
    let code = large.map(|address| [&[PUSH20][..], &address.0, &[EXTCODESIZE, POP]].concat()).concat();
    let loader = world.deploy(&code);
    let needed = (2 * CODE_BYTES_MAX + code.len()) as u64;
    let mut run = |gas| world.commit(vec![world.ethereum(1, Some(loader), 0, gas, &[])]).remove(0);
    assert!(matches!(*run(needed).events, [Event::ContractRan { gas_used: ..32_000, .. }]));
    let receipt = run(needed - 1);
    assert_eq!(outcome(&receipt), Err(Halted));
    assert!(matches!(*receipt.events, [Event::ContractFailed { gas_used, .. }] if gas_used == needed - 1));
}

#[test]
fn a_call_reads_each_code_once_although_the_cache_cannot_hold_it_all() {
    struct Counting<'a>(&'a World, std::cell::Cell<u128>);
    impl StateReader for Counting<'_> {
        fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
            self.1.set(self.1.get() + u128::from(matches!(key, StateKey::Code(_))));
            self.0.get(key)
        }
    }
    let mut world = World::new();
    let codes = 600;
    let first = 1 << 16;
    let sizes =
        [push(first + 2 * codes), vec![JUMPDEST, PUSH1, 1, SWAP1, SUB, DUP1, EXTCODESIZE, PUSH1, 33, JUMPI]];
    let loader = world.deploy(&sizes.concat());
    for number in first..first + 2 * codes {
        let address = Address::from_word(number.into());
        let code = (number % codes).to_be_bytes().to_vec();
        let hash = Word::keccak(&code);
        let account = Account::new(None, Roles::NONE);
        world.entries.insert(StateKey::Account(address.account()), StateValue::Account(account));
        world.entries.insert(StateKey::Contract(address), StateValue::Contract(hash));
        world.entries.insert(StateKey::Code(hash), StateValue::Code(Bytes::new(code).unwrap()));
    }
    let block = world.block(vec![world.ethereum(1, Some(loader), 0, 5_000_000, &[])]);
    let state = Counting(&world, 0.into());
    execute_block_with(&world.executor, &state, &Parameters::default(), &block).unwrap();
    assert_eq!(state.1.get(), 1 + codes);
}

#[test]
fn the_mempool_requires_exactly_the_gas_with_which_the_evm_starts() {
    let mut world = World::new();
    for (to, input) in [(None, vec![0; 70]), (None, [0, 1].repeat(5_000)), (Some(wallet(2)), vec![0, 1, 2])] {
        let needed = intrinsic_gas(&input, to.is_none(), &[]);
        for gas in [needed - 1, needed] {
            let transaction = world.ethereum(1, to, 0, gas, &input);
            assert_eq!(check_policy(&world, &transaction, &Parameters::default()).is_ok(), gas == needed);
            assert_eq!(outcome(&world.commit(vec![transaction])[0]).is_ok(), gas == needed);
        }
    }
}

#[test]
fn a_slot_keeps_its_payer_and_refunds_count_before_charges() {
    let mut world = World::new();
    let setter = world.deploy(&SETTER);
    let stored = |world: &World, seed| world.account(wallet(seed).account()).quota.state_bytes;
    let deployed = stored(&world, 1);
    world.send(2, Some(setter), 0, &set(1, 1));
    let slot_bytes = stored(&world, 2);
    world.send(1, Some(setter), 0, &set(1, 2));
    assert_eq!((slot_bytes, stored(&world, 1), stored(&world, 2)), (53 + 65, deployed, slot_bytes));
    world.send(1, Some(setter), 0, &set(1, 0));
    assert_eq!((stored(&world, 1), stored(&world, 2)), (deployed, 0));
    world.deploy(&SETTER);
    assert_eq!(2 * deployed - stored(&world, 1), 33 + 5 + SETTER.len() as u64, "the code is stored once");
    // Sets the slot that its input names, and clears the next one.
    let mover = world.deploy(&[
        PUSH1,
        1,
        PUSH0,
        CALLDATALOAD,
        SSTORE,
        PUSH0,
        PUSH0,
        CALLDATALOAD,
        PUSH1,
        1,
        ADD,
        SSTORE,
    ]);
    let limit = stored(&world, 1) + slot_bytes;
    let parameters = Parameters { account_state_bytes_max: limit, ..Parameters::default() };
    world.entries.insert(StateKey::Parameters, StateValue::Parameters(parameters));
    assert_eq!(outcome(&world.send(1, Some(mover), 0, &set(5, 0))), Ok(()));
    assert_eq!(outcome(&world.send(1, Some(mover), 0, &set(4, 0))), Ok(()));
    let receipt = world.send(1, Some(mover), 0, &set(9, 0));
    assert_eq!(outcome(&receipt), Err(StateQuota));
    assert!(matches!(*receipt.events, [Event::ContractFailed { gas_used: 40_000.., .. }]));
}

#[test]
fn the_largest_log_fits_into_a_receipt_and_is_within_the_write_estimate() {
    let mut world = World::new();
    let logger = world.deploy(&[push(1_300_000), vec![PUSH0, LOG0]].concat());
    let transaction = world.ethereum(1, Some(logger), 0, TRANSACTION_GAS_MAX, &[]);
    let estimate = excess(&world, &transaction, u64::MAX).unwrap();
    let receipt = world.commit(vec![transaction]).remove(0);
    let bytes = codec::encode(&receipt);
    assert!((1_300_000..estimate).contains(&(bytes.len() as u64)) && estimate <= EXCESS_MAX);
    assert_eq!(codec::decode(&bytes), Ok(receipt));
}
