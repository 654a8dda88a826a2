//! Tests of a chain's replicated service (S1 to S7).

use super::prelude::*;
use quorate_chain::{Call, ContractEngine, RunResult, check_operations};
use quorate_evm::{register_services, registered_services};
use quorate_ledger::{BlockExecutor, NativeExecutor, ParentState};
use quorate_types::codec::Bytes;
use quorate_types::execution::{BlockError, InvalidTransaction};
use quorate_types::receipt::Receipt;
use quorate_types::registry::{RegistryCall, Setting};
use quorate_types::rules::ProtocolVersion;
use quorate_types::service::{self, Error, Operation, Service, ServiceId, Services, Store};
use quorate_types::validator::fixture::identity_key;
use std::sync::Once;

/// A service whose operation is a list of actions, separated by commas. It replies with their results.
struct Script(u32);

impl Script {
    fn act(&self, action: &str, operation: &Operation<'_>, store: &mut Store<'_>) -> Result<String, Error> {
        match action.split(' ').collect::<Vec<_>>()[..] {
            ["put", key, value] => store.put(key, value)?,
            ["fill", key, bytes] => store.put(key, vec![b'x'; bytes.parse().unwrap()])?,
            ["delete", key] => store.delete(key)?,
            ["get", key] => return Ok(String::from_utf8(store.get(key)?.unwrap_or("none".into())).unwrap()),
            ["try-get", key] => drop(store.get(key)),
            ["try-charge", gas] => drop(store.charge(gas.parse().unwrap())),
            ["context"] => return Ok(format!("{} {} {}", self.0, operation.caller, store.time_ms().0)),
            ["paid"] => {
                return Ok(operation.payment.map_or("nothing".into(), |paid| paid.amount.to_string()));
            }
            ["refuse"] => return Err("refused".into()),
            ["panic"] => panic!("at {:p}", &action),
            _ => {}
        }
        Ok(String::new())
    }
}

impl Service for Script {
    fn name(&self) -> &str {
        "script"
    }

    fn version(&self) -> u32 {
        self.0
    }

    fn check(&self, operation: &Operation<'_>) -> Result<(), &'static str> {
        assert_ne!(operation.bytes, b"panic in check");
        if operation.bytes == b"invalid" { Err("invalid") } else { Ok(()) }
    }

    fn execute(&self, operation: &Operation<'_>, store: &mut Store<'_>) -> Result<Vec<u8>, Error> {
        let actions = str::from_utf8(operation.bytes).unwrap().split(',');
        Ok(actions.map(|action| self.act(action, operation, store)).collect::<Result<String, _>>()?.into())
    }

    fn query(&self, query: &[u8], store: &Store<'_>) -> Result<Vec<u8>, Error> {
        (0..query.len()).try_for_each(|_| store.get("a").map(drop))?;
        Ok(store.get("a")?.unwrap_or_default())
    }
}

fn vote(world: &World, id: &str) -> Instruction {
    let setting = Setting::Service(id.parse().unwrap());
    let approve = |validator| {
        setting.approve(CHAIN, ValidatorIndex(validator), world.next_time(), &identity_key(validator))
    };
    RegistryCall::SetSetting(setting, codec::List::new((0..3).map(approve).collect()).unwrap()).instruction()
}

fn with_service() -> World {
    static REGISTERED: Once = Once::new();
    REGISTERED.call_once(|| register_services(Services::from(Script(1)).and(Script(2))));
    let mut world = World::version_4();
    world.ok(ALICE, vote(&world, "script:1"));
    world
}

fn call(script: &str) -> Instruction {
    with_gas(call_step(SERVICE, 0, script.as_bytes()), 500_000)
}

fn replies(receipt: &Receipt) -> Vec<String> {
    assert_eq!(verdict(receipt), "ok");
    logs(receipt).iter().map(|log| String::from_utf8(log.data.to_vec()).unwrap()).collect()
}

fn reply(world: &mut World, script: &str) -> String {
    replies(&world.steps(1, vec![call(script)])).remove(0)
}

fn key(text: &str) -> Bytes<128> {
    Bytes::new(text.into()).unwrap()
}

fn mempool_check(
    services: &Services,
    world: &World,
    transaction: &quorate_types::Transaction,
) -> Result<(), InvalidTransaction> {
    check_operations(services, world, ProtocolVersion::after(world).unwrap(), transaction)
}

#[test]
fn golden_bytes_of_the_setting_an_entry_and_a_reply() {
    let mut world = with_service();
    let mut value = padded("script");
    value.0[31] = 1;
    assert_eq!(world.storage(REGISTRY, padded("service")), Ok(value));
    assert_eq!(SERVICE.to_string(), "0x51756f7261746500000000000000000000000003");
    let receipt = world.steps(1, vec![call("put a bc,get a")]);
    assert_eq!(
        logs(&receipt),
        [Log::new(SERVICE, codec::List::default(), Bytes::new(b"bc".into()).unwrap())]
    );
    assert_eq!(gas_used(&receipt), 21_000 + (10_000 + 16 * 3) + (2_000 + 2) + 8 * 2);
    let value = Bytes::new(b"bc".into()).unwrap();
    let entry = DataEntry { owner: SERVICE.account(), payer: id(1), value, height: world.parent.height };
    assert_eq!(world.data_entry(SERVICE.account(), &key("a")), Ok(Some(entry)));
}

#[test]
fn s1_an_upgrade_applies_from_the_next_block_and_keeps_the_data() {
    let mut world = with_service();
    reply(&mut world, "put a 1");
    let time = world.next_time().0;
    let receipts = world.commit(vec![
        world.native(2, vec![vote(&world, "script:2")]),
        world.native(1, vec![call("context")]),
    ]);
    assert_eq!(replies(&receipts[1]), [format!("1 {} {time}", id(1))]);
    assert!(reply(&mut world, "context").starts_with("2 "));
    assert_eq!(reply(&mut world, "get a"), "1");
}

#[test]
fn s2_a_program_without_the_service_refuses_even_an_empty_block() {
    let mut world = with_service();
    let parameters = world.parameters().unwrap();
    let refusal = |executor: &dyn BlockExecutor, world: &World| {
        let state = ParentState::new(world, &parameters, CHAIN);
        let block = world.block(Vec::new());
        let error = executor.execute(&state, &block).unwrap_err();
        assert_eq!(
            executor.validate(&state, &world.parent, &block, &|_| true),
            Err(BlockError::State(error.clone()))
        );
        error.to_string()
    };
    assert!(
        refusal(&NativeExecutor, &world)
            .contains("runs the service script:1, but this program has no service")
    );
    world.ok(ALICE, vote(&world, "script:3"));
    assert!(
        refusal(&world.executor, &world).contains("script:3, but this program has only script:1, script:2")
    );
}

#[test]
fn s3_without_a_service_an_operation_fails_and_undoes_its_payment() {
    let mut world = World::version_4();
    let steps = vec![pay(id(2), 5), call("")];
    let before = world.balance(id(2));
    let rejected = mempool_check(Services::none(), &world, &world.native(1, steps.clone()));
    assert_eq!(rejected, Err(ContractRejection::NoService.into()));
    assert_eq!(verdict(&world.steps(1, steps)), "not_permitted");
    assert_eq!(world.balance(id(2)), before);
}

#[test]
fn s3_operations_run_in_every_contract_mode_and_from_wallets() {
    let mut world = with_service();
    let from_wallet = replies(&world.act(ALICE, call("context")));
    assert!(from_wallet[0].contains(&ALICE.id().to_string()), "{from_wallet:?}");
    world.set_mode(ContractMode::Off);
    assert_eq!(reply(&mut world, "put a 1,get a"), "1");
}

#[test]
fn s3_a_contract_cannot_call_the_service() {
    let mut world = with_service();
    // Stores 1 plus the result of CALL(gas, SERVICE, CALLVALUE, 0, 0, 0, 0) in slot 0.
    let code = hex::decode(format!("5f5f5f5f3473{}5af16001015f55", hex::encode(SERVICE.0))).unwrap();
    let caller = world.deploy(&code);
    assert_eq!(world.step(1, call_step(caller, 5, b"")), Ok(()));
    assert_eq!((world.slot(caller, 0), world.balance(SERVICE.account())), (word(1u8), 0));
}

#[test]
fn s7_before_version_4_mempools_treat_the_address_as_earlier_releases_do() {
    let world = World::new();
    let check =
        |gas| mempool_check(Services::none(), &world, &world.native(1, vec![with_gas(call("a"), gas)]));
    assert_eq!(check(21_040), Ok(()));
    assert_eq!(check(21_039), Err(ContractRejection::IntrinsicGas { gas: 21_039, needed: 21_040 }.into()));
}

#[test]
fn s3_a_payment_belongs_only_to_its_payers_next_step() {
    let mut world = with_service();
    let steps =
        vec![call("paid"), pay(id(2), 5), call("paid"), call("paid"), pay(id(2), 7), idle(), call("paid")];
    assert_eq!(replies(&world.steps(1, steps)), ["nothing", "5", "nothing", "nothing"]);
    let mut body = world.body(id(1), vec![idle()]);
    body.instructions = codec::List::new(vec![pay(id(1), 5).by(id(2)), call("paid").into()]).unwrap();
    let shared = Transaction::sign(body, CHAIN, &[&crate::world::key(1), &crate::world::key(2)]).unwrap();
    assert_eq!(replies(&world.commit(vec![shared])[0]), ["nothing"]);
}

#[test]
fn s4_the_last_writer_pays_for_an_entry_within_its_quota() {
    let mut world = with_service();
    let stored = |world: &World| [1, 2].map(|seed| world.account(id(seed)).quota.state_bytes);
    let before = stored(&world);
    reply(&mut world, "fill a 16384");
    assert!(stored(&world)[0] > before[0] + 16_384);
    replies(&world.steps(2, vec![call("fill a 2000")]));
    assert!(stored(&world)[0] == before[0] && stored(&world)[1] > before[1] + 2_000);

    let limit = stored(&world)[1];
    world.change_parameters(|parameters| parameters.account_state_bytes_max = limit);
    assert_eq!(verdict(&world.steps(2, vec![call("put b 1")])), "state_quota");
    assert_eq!(replies(&world.steps(2, vec![call("fill 0 2000,delete a,delete missing,get a")])), ["none"]);
    reply(&mut world, "delete 0");
    assert_eq!(stored(&world), before);
    assert!(!world.entries.keys().any(|key| matches!(key, StateKey::Data(..) | StateKey::DataValue(..))));
}

#[test]
fn s4_no_instruction_changes_the_services_entries_or_pays_its_address() {
    let mut world = with_service();
    reply(&mut world, "put a 1");
    let namespace = SERVICE.account();
    // Before version 3, an account could own an entry in any namespace that an admin had taken over.
    let planted = DataEntry { owner: id(1), payer: id(1), value: Bytes::default(), height: Height(1) };
    world.entries.insert(StateKey::Data(namespace, key("old")), StateValue::Data(planted));
    for key in ["a", "old", "new"].map(key) {
        let put = Instruction::PutData { namespace, key: key.clone(), value: Bytes::default() };
        assert_eq!(verdict(&world.steps(1, vec![put])), "not_data_owner");
        assert_ne!(verdict(&world.steps(1, vec![Instruction::DeleteData { namespace, key }])), "ok");
    }
    assert_eq!(verdict(&world.steps(1, vec![pay(namespace, 5)])), "not_permitted");
    assert_eq!(verdict(&world.steps(1, vec![call_step(SERVICE, 5, b"")])), "reverted");
}

#[test]
fn s6_every_failure_undoes_the_writes_and_the_payment() {
    let mut world = with_service();
    let before = world.balance(id(2));
    let long_key = format!("put {} 1", "k".repeat(129));
    for (script, expected, uses_all_gas) in [
        ("refuse", "reverted", false),
        (&long_key, "reverted", false),
        ("fill b 16385", "reverted", false),
        ("panic", "engine_fault", true),
        ("try-charge 500000", "halted", true),
        ("try-charge 500000,refuse", "halted", true),
        ("try-charge 500000,panic", "halted", true),
        ("fill b 16384,get b,get b", "halted", true),
    ] {
        let receipt = world.steps(1, vec![pay(id(2), 5), call(&format!("put a 1,{script}"))]);
        assert_eq!(
            (verdict(&receipt), gas_used(&receipt) == 500_000),
            (expected.into(), uses_all_gas),
            "{script}"
        );
    }
    assert_eq!(verdict(&world.steps(1, vec![call("put a 1"), failing()])), "condition_height");
    assert_eq!((reply(&mut world, "get a"), world.balance(id(2))), ("none".into(), before));
}

#[test]
fn s6_a_panic_gives_the_same_receipt_on_every_thread() {
    let run = || with_service().steps(1, vec![call("put a 1,panic")]);
    assert_eq!(std::thread::spawn(run).join().unwrap(), run());
}

/// A state whose data entries cannot be read.
struct Damaged<'a> {
    world: &'a World,
    panics: bool,
}

impl StateReader for Damaged<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        match key {
            StateKey::Data(..) if self.panics => panic!("a bug in the store"),
            StateKey::Data(..) => Err(StateError::Store("a bad sector".into())),
            _ => self.world.get(key),
        }
    }
}

#[test]
fn s6_a_failed_read_is_never_a_receipt_even_if_the_service_ignores_it() {
    let world = with_service();
    let parameters = world.parameters().unwrap();
    let block = world.block(vec![world.native(1, vec![call("try-get a")])]);
    for panics in [false, true] {
        let state = Damaged { world: &world, panics };
        assert!(world.executor.execute(&ParentState::new(&state, &parameters, CHAIN), &block).is_err());
    }
}

#[test]
fn s7_the_check_rejects_in_the_mempool_and_again_in_a_block() {
    let mut world = with_service();
    for (script, message, expected) in
        [("invalid", "invalid", "reverted"), ("panic in check", "its check panicked", "engine_fault")]
    {
        let transaction = world.native(1, vec![call(""), call(script)]);
        let rejection = InvalidTransaction::Contract(ContractRejection::Operation(message));
        assert_eq!(mempool_check(registered_services(), &world, &transaction), Err(rejection));
        assert_eq!(verdict(&world.commit(vec![transaction])[0]), expected);
    }
    assert_eq!(mempool_check(registered_services(), &world, &world.native(1, vec![call("refuse")])), Ok(()));
}

#[test]
fn a_query_is_metered_and_an_ethereum_call_simulates_an_operation() {
    let mut world = with_service();
    reply(&mut world, "put a 1");
    assert_eq!(ServiceId::of_chain(&world).unwrap().unwrap().to_string(), "script:1");
    let query = |reads| service::query(&Script(1), &world, TimestampMs::ZERO, &vec![0; reads]).unwrap();
    assert_eq!([query(1_000), query(1_100)], [Ok(b"1".to_vec()), Err(Error::OutOfGas)]);
    let call = Call::new(ALICE.address(), Some(SERVICE), Word::ZERO, 100_000, b"put b 2,get a,get b");
    let run = world.executor.run(&world, &world.environment(), &call).unwrap();
    assert!(matches!(&run.result, RunResult::Success(effects) if effects.output == b"12"), "{run:?}");
}
