//! Measures the time per work unit of the most expensive contract loops, on a large state in a real ledger.
//!
//! ```text
//! measure gas [ENTRIES [NAME]]
//! ```
//!
//! The timeout rule assumes at most 4 µs per unit (C26). Each figure is the median of five blocks with one transaction
//! of the highest gas limit, and includes execution, the state root and the receipts root.

mod loops;

use crate::Outcome;
use loops::{ASSET, CONTROLLED_ASSET, Counter, LOADED, Loop};
use quorate_evm::EvmExecutor;
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::{GenesisState, Ledger, LedgerOptions};
use quorate_types::codec::{Bytes, Text};
use quorate_types::contracts::*;
use quorate_types::crypto::SecretKey;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::Event;
use quorate_types::rules::gas_work;
use quorate_types::state::*;
use quorate_types::validator::fixture::validator_set;
use quorate_types::*;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

const CHAIN: ChainId = ChainId([7; 32]);
const BUDGET_US: f64 = 4.0;
/// The distance between the state entries at which two benchmark runs start. It exceeds the number that one
/// transaction can read.
const STRIDE: u128 = 8_000;
const ACCOUNTS_FROM: u128 = 1 << 40;
const LARGE_FROM: u128 = 2 << 40;
const UNUSED_FROM: u128 = 3 << 40;
const LOOPS_FROM: u128 = 4 << 40;
/// The address of the contract that owns all storage slots. It delegates to the benchmark loop that its call
/// value selects.
const OWNER: u128 = 5 << 40;
const CONTRACTS_FROM: u128 = 6 << 40;
/// The number of contracts in the state, which is enough for the five runs of one benchmark loop.
const CONTRACTS: u128 = 5 * STRIDE;
/// The number of linked native accounts, which is enough for the runs of the four loops that call an asset.
const LINKED: u128 = 4 * CONTRACTS;

fn address(number: u128) -> Address {
    Address::from_word(number.into())
}

fn key() -> SecretKey {
    SecretKey::from_seed(&[1; 32])
}

fn owner_code() -> Vec<u8> {
    use revm::bytecode::opcode::*;
    let arguments =
        [CALLDATASIZE, PUSH0, PUSH0, CALLDATACOPY, PUSH0, PUSH0, CALLDATASIZE, PUSH0, CALLVALUE, PUSH16];
    // Jumps to the last byte if the loop succeeded, and halts otherwise.
    [
        &arguments[..],
        &LOOPS_FROM.to_be_bytes(),
        &[ADD, GAS, DELEGATECALL, PUSH1, 33, JUMPI, INVALID, JUMPDEST],
    ]
    .concat()
}

/// Returns an EVM address from the range that the benchmark links to native (non-Ethereum) accounts.
fn linked(number: u128) -> Address {
    let mut address = address(number);
    address.0[..4].copy_from_slice(&[0xff, 0xff, 0xff, 0xfe]);
    address
}

/// Adds two linked assets, of which one is controlled, and the linked native accounts.
fn add_assets(state: &mut BTreeMap<StateKey, StateValue>) {
    let issuer = Some(key().public().into());
    let symbol = Text::new("EUR").unwrap();
    let asset = Asset {
        issuer,
        symbol,
        decimals: 2,
        rules: AssetRules::default(),
        supply_max: None,
        supply: Amount(0),
    };
    for id in [ASSET, CONTROLLED_ASSET] {
        state.insert(StateKey::Asset(id), StateValue::Asset(asset.clone()));
        state.insert(StateKey::Link(asset_address(id)), StateValue::Link(ids::Digest(id.0)));
    }
    // An office in slot 1 makes the asset's address run `ControlledToken.sol`.
    let office = StateValue::Slot(address(OWNER).into(), address(OWNER).account());
    state.insert(StateKey::Slot(asset_address(CONTROLLED_ASSET), 1.into()), office);
    for number in 0..LINKED {
        let id = Word::keccak(&number.to_be_bytes()).0;
        state.insert(StateKey::Link(linked(number)), StateValue::Link(ids::Digest(id)));
        state.insert(StateKey::Account(AccountId(id)), StateValue::Account(Account::default()));
    }
}

/// Creates a state that is half storage slots and half accounts, with the loops and many large contracts.
fn genesis(entries: u128, loops: &[Loop]) -> GenesisState {
    let mut state = BTreeMap::new();
    let funded = |roles| Account { balance: Amount(1 << 60), nonce: Nonce(1), ..Account::new(None, roles) };
    let large = (0..STRIDE)
        .map(|n| (LARGE_FROM + n, [&[0][..], &n.to_be_bytes(), &[0x5b; CODE_BYTES_MAX - 17]].concat()));
    let small = (CONTRACTS_FROM..CONTRACTS_FROM + CONTRACTS).map(|number| (number, vec![0]));
    let loops = (LOOPS_FROM..).zip(loops.iter().map(Loop::code));
    for (number, code) in loops.chain([(OWNER, owner_code())]).chain(large).chain(small) {
        let hash = Word::keccak(&code);
        state.insert(StateKey::Account(address(number).account()), StateValue::Account(funded(Roles::NONE)));
        state.insert(StateKey::Contract(address(number)), StateValue::Contract(hash));
        state.insert(StateKey::Code(hash), StateValue::Code(Bytes::new(code).unwrap()));
    }
    for n in 0..entries / 2 {
        let account = address(ACCOUNTS_FROM + n).account();
        state.insert(StateKey::Account(account), StateValue::Account(Account::default()));
        state.insert(StateKey::Slot(address(OWNER), n.into()), StateValue::Slot(1.into(), account));
    }
    add_assets(&mut state);
    state.insert(StateKey::Account(key().public().into()), StateValue::Account(funded(Roles::MEMBER)));
    state.insert(StateKey::Rules, StateValue::Rules(RulesEntry { version: 4, decided: TimestampMs(1) }));
    let settings = ContractSettings::new(ContractMode::Open, 1);
    state.insert(StateKey::Contracts, StateValue::Contracts(ContractsEntry::new(settings, 0)));
    let parameters = Parameters { account_work_per_second: u64::MAX, ..Parameters::default() };
    GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), parameters, state)
}

/// Runs a benchmark loop once, and returns the microseconds per work unit (the measure of transaction cost).
/// `unread` is the first state entry that no run has used.
fn time_block(ledger: &mut Ledger, number: u128, one: &Loop, unread: u128) -> f64 {
    // A call can pay for almost as much code again as its allowance covers (V17).
    let loadable = 2 * LOADED;
    let large = LARGE_FROM + unread / STRIDE % (STRIDE / loadable) * loadable;
    let first = match one.counter {
        Counter::Slot => address(unread),
        Counter::Account => address(ACCOUNTS_FROM + unread),
        Counter::Contract => address(CONTRACTS_FROM + unread % CONTRACTS),
        Counter::Linked => linked(unread % LINKED),
        Counter::Large => address(large + LOADED),
        Counter::Unused => address(UNUSED_FROM + unread),
    };
    let input = Bytes::new([&Word::from(first).0[..], &Word::from(large).0, &one.input].concat()).unwrap();
    let step = Instruction::CallContract {
        address: address(OWNER),
        value: Amount(number),
        gas: TRANSACTION_GAS_MAX,
        input,
    };
    let block = quorate_ledger::fixture::block_by(ledger, &key(), step);
    let start = Instant::now();
    ledger.execute(&block).unwrap();
    let elapsed = start.elapsed();
    let committed = commit(ledger, &block, &[0, 1, 2]).unwrap();
    while ledger.write_behind(4_096).unwrap() {}
    let events = committed.transaction(0).unwrap().receipt.events;
    assert!(matches!(events.last(), Some(Event::ContractRan { .. })), "{} failed: {events:?}", one.name);
    // Every loop spends all gas but its reserve.
    elapsed.as_secs_f64() * 1e6 / gas_work(TRANSACTION_GAS_MAX - 1_000_000) as f64
}

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// Number of entries in the state.
    #[arg(default_value_t = 10_000_000)]
    entries: u128,
    /// Measure only the loops whose name contains this text.
    #[arg(default_value = "")]
    name: String,
}

pub(crate) fn run(arguments: &Arguments) -> Outcome<()> {
    let entries = arguments.entries;
    let loops = loops::all();
    let directory = tempfile::tempdir()?;
    let options = LedgerOptions { background: false, ..LedgerOptions::default() };
    let options = options.with_executor(Arc::new(EvmExecutor::default()));
    let mut ledger = options.open(directory.path(), &genesis(entries, &loops)).unwrap().ledger;
    for _ in 0..256 {
        let block = next_block(&ledger, Vec::new());
        commit(&mut ledger, &block, &[0, 1, 2]).unwrap();
    }
    let mut unread = (0..entries / 2 - STRIDE).step_by(STRIDE as usize).cycle();
    let mut slowest = 0f64;
    println!("µs per work unit on {entries} entries");
    for (number, one) in (0..).zip(&loops).filter(|(_, one)| one.name.contains(&arguments.name)) {
        let mut times = [(); 5].map(|()| time_block(&mut ledger, number, one, unread.next().unwrap()));
        times.sort_by(f64::total_cmp);
        println!("{:>6.2}  {}", times[2], one.name);
        slowest = slowest.max(times[2]);
    }
    println!("{slowest:>6.2}  is the slowest, and the budget is {BUDGET_US}");
    if slowest > BUDGET_US { Err("a loop exceeds the budget".into()) } else { Ok(()) }
}
