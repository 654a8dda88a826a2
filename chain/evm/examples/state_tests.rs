//! Runs the Osaka state tests of ethereum/execution-spec-tests through Quorate's decoder, state adapter and write-back.
//!
//! ```text
//! cargo run --release -p quorate-evm --example state_tests -- FIXTURES/state_tests
//! ```
//!
//! The tests expect fees and choose their own block, so they use [`EvmExecutor::run_in`]. A case is excused only if a
//! rule of protocol version 3 excludes its transaction or its initial state.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test program")]

use alloy_rlp::Encodable;
use quorate_chain::*;
use quorate_evm::EvmExecutor;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::*;
use quorate_types::parameters::Parameters;
use quorate_types::state::*;
use quorate_types::*;
use revm::context::transaction::AccessListItem;
use revm::context::{BlockEnv, TxEnv};
use revm::primitives::eip4844::BLOB_BASE_FEE_UPDATE_FRACTION_PRAGUE;
use revm::primitives::{TxKind, U256};
use serde_json::Value;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// The balance, nonce, code and non-zero slots of each address that is not empty.
type Accounts = BTreeMap<Address, (U256, u64, Vec<u8>, BTreeMap<Word, Word>)>;

struct Memory(BTreeMap<StateKey, StateValue>);

impl StateReader for Memory {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(self.0.get(key).cloned())
    }
}

fn number(json: &Value) -> U256 {
    json.as_str().unwrap().parse().unwrap()
}

fn bytes(json: &Value) -> Vec<u8> {
    hex::decode(json.as_str().unwrap()).unwrap()
}

fn accounts(json: &Value) -> Accounts {
    let word = |text: &str| Word(text.parse::<U256>().unwrap().to_be_bytes());
    let account = |(address, account): (&String, &Value)| {
        let slots = account["storage"].as_object().unwrap().iter();
        let slots = slots.map(|(slot, value)| (word(slot), word(value.as_str().unwrap())));
        let slots = slots.filter(|(_, value)| *value != Word::ZERO).collect();
        (
            address.parse().unwrap(),
            (number(&account["balance"]), number(&account["nonce"]).to(), bytes(&account["code"]), slots),
        )
    };
    json.as_object()
        .unwrap()
        .iter()
        .map(account)
        .filter(|(_, account)| *account != Default::default())
        .collect()
}

/// Returns the Quorate protocol rule that excludes an Ethereum state test case, if there is one.
fn excuse(
    pre: &Accounts,
    post: &Accounts,
    raw: &[u8],
    case: &Value,
    sender: Address,
) -> Option<&'static str> {
    let supply = pre.values().fold(U256::ZERO, |sum, account| sum.saturating_add(account.0));
    let has_code = |prefix: &[u8]| pre.values().any(|account| account.2.starts_with(prefix));
    let exception = case["expectException"].as_str().unwrap_or_default();
    let rules = [
        (matches!(raw.first(), Some(3 | 4)), "C8: blob and set-code transactions are not supported"),
        (has_code(&[0xef, 0x01]), "C8: EIP-7702 delegations do not exist"),
        (supply > U256::from(u128::MAX), "C16: the native supply has at most 128 bits"),
        (pre.keys().chain(post.keys()).any(|address| address.is_reserved()), "C10: the address is reserved"),
        (pre.values().any(|account| account.2.len() > CODE_BYTES_MAX), "C28: code has at most 24,576 bytes"),
        (
            pre.get(&sender).is_some_and(|account| !account.2.is_empty()),
            "C13: admission rejects a sender with code",
        ),
        (
            pre.values().any(|account| account.1 == 0 && account.2.is_empty() && !account.3.is_empty()),
            "C13: only a contract has storage",
        ),
        (exception.contains("GAS_ALLOWANCE_EXCEEDED"), "C26: block validation limits the gas of a block"),
        (exception.contains("NONCE_MISMATCH"), "C15: block validation checks the nonce"),
    ];
    rules.into_iter().find(|(applies, _)| *applies).map(|(_, rule)| rule)
}

fn initial_state(pre: &Accounts, sender: Address, height: u64) -> Memory {
    let settings = ContractsEntry::new(ContractSettings::new(ContractMode::Open, 1), 0);
    let mut entries = BTreeMap::from([
        (StateKey::Contracts, StateValue::Contracts(settings)),
        (StateKey::Account(sender.account()), StateValue::Account(Account::default())),
    ]);
    for number in height.saturating_sub(256)..height {
        entries
            .insert(StateKey::RecentBlock(number as u8), StateValue::RecentBlock(number, block_hash(number)));
    }
    for (address, (balance, nonce, code, slots)) in pre {
        let is_contract = !code.is_empty() || !slots.is_empty();
        let roles = if is_contract { Roles::NONE } else { Roles::MEMBER };
        let account =
            Account { balance: Amount(balance.to()), nonce: Nonce(*nonce), ..Account::new(None, roles) };
        entries.insert(StateKey::Account(address.account()), StateValue::Account(account));
        if is_contract {
            entries.insert(StateKey::Contract(*address), StateValue::Contract(Word::keccak(code)));
            entries.insert(
                StateKey::Code(Word::keccak(code)),
                StateValue::Code(Bytes::new(code.clone()).unwrap()),
            );
        }
        entries.extend(slots.iter().map(|(slot, value)| {
            (StateKey::Slot(*address, *slot), StateValue::Slot(*value, sender.account()))
        }));
    }
    Memory(entries)
}

/// The hash that state tests assume for an earlier block.
fn block_hash(number: u64) -> BlockHash {
    BlockHash(Word::keccak(number.to_string().as_bytes()).0)
}

fn final_accounts(state: &Memory) -> Accounts {
    let mut accounts = Accounts::new();
    for entry in &state.0 {
        match entry {
            (StateKey::Account(id), StateValue::Account(account)) => {
                let found = accounts.entry(id.wallet_address().unwrap()).or_default();
                (found.0, found.1) = (U256::from(account.balance.0), account.nonce.0);
            }
            (StateKey::Contract(address), StateValue::Contract(hash)) => {
                accounts.entry(*address).or_default().2 = state.code(*hash).unwrap()
            }
            (StateKey::Slot(address, slot), StateValue::Slot(value, _)) => {
                accounts.entry(*address).or_default().3.insert(*slot, *value);
            }
            _ => {}
        }
    }
    accounts.retain(|_, account| *account != Default::default());
    accounts
}

fn block_environment(env: &Value) -> BlockEnv {
    let mut block = BlockEnv {
        number: number(&env["currentNumber"]),
        beneficiary: env["currentCoinbase"].as_str().unwrap().parse().unwrap(),
        timestamp: number(&env["currentTimestamp"]),
        gas_limit: number(&env["currentGasLimit"]).saturating_to(),
        basefee: number(&env["currentBaseFee"]).to(),
        prevrandao: Some(number(&env["currentRandom"]).into()),
        ..BlockEnv::default()
    };
    block.set_blob_excess_gas_and_price(
        number(&env["currentExcessBlobGas"]).to(),
        BLOB_BASE_FEE_UPDATE_FRACTION_PRAGUE,
    );
    block
}

/// Decodes a transaction with Quorate's decoder. Returns `None` if it is invalid.
fn transaction_environment(raw: &[u8]) -> Option<TxEnv> {
    let decoded = EthereumTransaction::decode(raw).ok()?;
    let access_list = decoded.access_list.iter().map(|(address, slots)| AccessListItem {
        address: address.0.into(),
        storage_keys: slots.iter().map(|slot| slot.0.into()).collect(),
    });
    Some(TxEnv {
        tx_type: decoded.kind,
        caller: decoded.sender()?.0.into(),
        gas_limit: decoded.gas,
        gas_price: decoded.gas_price.to_u128()?,
        gas_priority_fee: decoded.priority_fee.map(|fee| fee.to_u128().unwrap_or(u128::MAX)),
        kind: decoded.to.map_or(TxKind::Create, |to| TxKind::Call(to.0.into())),
        value: U256::from_be_bytes(decoded.value.0),
        data: decoded.input.to_vec().into(),
        nonce: decoded.nonce,
        chain_id: decoded.chain_id,
        access_list: access_list.collect::<Vec<_>>().into(),
        ..TxEnv::default()
    })
}

/// An engine that runs an Ethereum state test's transaction in place of the block's contract call. It reports
/// every transaction that started as a success, because even a failed one pays its fee.
struct WithFees<'a> {
    executor: &'a EvmExecutor,
    block: BlockEnv,
    transaction: TxEnv,
    /// The logs, or `None` if the transaction did not start.
    logs: RefCell<Option<Vec<Log>>>,
}

impl ContractEngine for WithFees<'_> {
    fn run(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        _: &Call<'_>,
    ) -> Result<Run, StateError> {
        let (run, changes) =
            self.executor.run_in(state, environment, self.block.clone(), self.transaction.clone())?;
        assert_ne!(run.result, RunResult::Fault);
        let logs = if let RunResult::Success(effects) = run.result { effects.logs } else { Vec::new() };
        self.logs.replace((run.gas_used > 0).then_some(logs));
        let effects = Effects { accounts: changes, ..Effects::default() };
        Ok(Run::new(0, 0, RunResult::Success(effects)))
    }
}

fn logs_hash(logs: &[Log]) -> Word {
    let list = |payload: Vec<u8>| {
        let mut bytes = Vec::new();
        alloy_rlp::Header { list: true, payload_length: payload.len() }.encode(&mut bytes);
        [bytes, payload].concat()
    };
    let log = |log: &Log| {
        let mut fields = alloy_rlp::encode(log.address.0);
        log.topics.iter().map(|topic| topic.0).collect::<Vec<_>>().encode(&mut fields);
        (*log.data).encode(&mut fields);
        list(fields)
    };
    Word::keccak(&list(logs.iter().flat_map(log).collect()))
}

/// Executes a block whose only instruction stands for the Ethereum state test's transaction.
fn execute(state: &mut Memory, engine: &WithFees<'_>, sender: Address) {
    let step =
        Instruction::CallContract { address: sender, value: Amount(0), gas: 0, input: Bytes::default() };
    let body = TransactionBody::new(
        ChainId::default(),
        sender.account(),
        Nonce(engine.transaction.nonce),
        vec![step],
    )
    .unwrap();
    let transaction =
        Transaction::with_signatures(body, vec![(PublicKey::default(), Signature([0; 64]))]).unwrap();
    let height = Height(engine.block.number.to());
    let header = Header {
        version: 3,
        height,
        epoch: Epoch(0),
        parent: block_hash(height.previous().0),
        timestamp_ms: TimestampMs(0),
        transactions_root: Default::default(),
        transaction_count: 1,
        parent_result: ResultHash::default(),
        proposer: ValidatorIndex(0),
    };
    let block = Block { header, transactions: List::new(vec![transaction]).unwrap() };
    for (key, value) in execute_block_with(engine, state, &Parameters::default(), &block).unwrap().changes {
        match value {
            Some(value) => state.0.insert(key, value),
            None => state.0.remove(&key),
        };
    }
}

/// Runs one Ethereum state test case, and returns `passed`, `FAILED` or the Quorate rule that excludes the
/// case.
fn verdict(executor: &EvmExecutor, test: &Value, case: &Value) -> &'static str {
    let pre = accounts(&test["pre"]);
    let post = accounts(&case["state"]);
    let raw = bytes(&case["txbytes"]);
    let sender =
        test["transaction"]["sender"].as_str().map_or_else(Address::default, |text| text.parse().unwrap());
    if let Some(rule) = excuse(&pre, &post, &raw, case, sender) {
        return rule;
    }
    let block = block_environment(&test["env"]);
    let mut state = initial_state(&pre, sender, block.number.to());
    let logs = transaction_environment(&raw).and_then(|transaction| {
        let engine = WithFees { executor, block, transaction, logs: RefCell::default() };
        execute(&mut state, &engine, sender);
        engine.logs.into_inner()
    });
    let passed = match (logs, case.get("expectException")) {
        (Some(logs), None) => {
            logs_hash(&logs).0[..] == bytes(&case["logs"]) && final_accounts(&state) == post
        }
        (logs, exception) => logs.is_none() && exception.is_some(),
    };
    if passed { "passed" } else { "FAILED" }
}

fn files(path: &Path) -> Vec<PathBuf> {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.flat_map(|entry| files(&entry.unwrap().path())).collect(),
        Err(_) => {
            Vec::from_iter(path.extension().is_some_and(|ending| ending == "json").then(|| path.to_owned()))
        }
    }
}

fn main() -> ExitCode {
    let executor = EvmExecutor::default();
    let mut counts = BTreeMap::<_, u64>::new();
    for file in std::env::args().skip(1).flat_map(|path| files(path.as_ref())) {
        let tests: BTreeMap<String, Value> = serde_json::from_slice(&std::fs::read(&file).unwrap()).unwrap();
        for (name, test) in &tests {
            for case in test["post"]["Osaka"].as_array().into_iter().flatten() {
                let verdict = verdict(&executor, test, case);
                if verdict == "FAILED" {
                    println!("FAILED {name} {}", case["expectException"]);
                }
                *counts.entry(verdict).or_default() += 1;
            }
        }
    }
    counts.iter().for_each(|(verdict, count)| println!("{count:>7}  {verdict}"));
    if counts.is_empty() {
        eprintln!("no Osaka state tests were found. Pass the directory state_tests of a fixture release");
    }
    ExitCode::from(u8::from(!counts.contains_key("passed") || counts.contains_key("FAILED")))
}
