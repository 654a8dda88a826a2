//! Measures log queries and historical calls on a long chain, through the Ethereum API's HTTP port.
//!
//! ```text
//! measure contract-history [BLOCKS [DIRECTORY]]
//! ```
//!
//! Each block has one call, which updates a counter and emits ten logs. A thousand contracts share the calls, and one rare
//! contract gets twenty. The chain is kept in `DIRECTORY` for further runs, if you name one. Each figure is the median of five
//! rounds.

use quorate_access::ServerConfig;
use quorate_ethereum_api::{EthereumApi, Metrics, Tracer};
use quorate_evm::EvmExecutor;
use quorate_history::{Follower, History, Options};
use quorate_ledger::fixture::{commit_vote, next_block};
use quorate_ledger::{GenesisState, Ledger, LedgerOptions, Reader};
use quorate_rpc::{AccountQueue, MempoolAccess, MempoolAnswer, NodeView, Server};
use quorate_types::Rejection;
use quorate_types::certificate::fixture::commit_certificate;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{ContractMode, ContractSettings, ContractsEntry};
use quorate_types::crypto::SecretKey;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, Roles, RulesEntry, StateKey, StateValue};
use quorate_types::validator::fixture::validator_set;
use quorate_types::*;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, watch};

const CHAIN: ChainId = ChainId([7; 32]);
const GENESIS_TIME: TimestampMs = TimestampMs(1);
/// The number of ordinary contracts. The rare contract has this number.
const CONTRACTS: u64 = 1_000;
const RARE_CALLS: u64 = 20;
const CALLS_PER_ROUND: u64 = 1_000;

fn contract(number: u64) -> Address {
    Address::from_word(((1 << 40) + u128::from(number)).into())
}

/// Returns the contract that the block at `height` calls. Apart from the few calls of the rare contract, the
/// ordinary contracts take turns.
fn called_at(height: u64, blocks: u64) -> u64 {
    if height.is_multiple_of(blocks / RARE_CALLS) { CONTRACTS } else { height % CONTRACTS }
}

/// Returns code that returns slot 0 if it has input. Otherwise it stores the block's number there, and emits ten logs with the
/// topics 1 to 10.
fn code() -> Vec<u8> {
    let logs = (1..=10).flat_map(|topic| [0x60, topic, 0x5f, 0x5f, 0xa1]);
    let write: Vec<u8> = [0x43, 0x5f, 0x55].into_iter().chain(logs).chain([0x00]).collect();
    let read = [0x5b, 0x5f, 0x54, 0x5f, 0x52, 0x60, 0x20, 0x5f, 0xf3];
    [&[0x36, 0x60, 4 + write.len() as u8, 0x57][..], &write, &read].concat()
}

fn sender() -> PublicKey {
    SecretKey::from_seed(&[1; 32]).public()
}

fn genesis() -> GenesisState {
    let mut state = BTreeMap::new();
    let hash = Word::keccak(&code());
    state.insert(StateKey::Code(hash), StateValue::Code(Bytes::new(code()).unwrap()));
    for address in (0..=CONTRACTS).map(contract) {
        let account = Account { nonce: Nonce(1), ..Account::new(None, Roles::NONE) };
        state.insert(StateKey::Account(address.account()), StateValue::Account(account));
        state.insert(StateKey::Contract(address), StateValue::Contract(hash));
    }
    state.insert(StateKey::Account(sender().into()), StateValue::Account(Account::default()));
    state.insert(StateKey::Rules, StateValue::Rules(RulesEntry { version: 3, decided: GENESIS_TIME }));
    let settings = ContractSettings::new(ContractMode::Open, 1);
    state.insert(StateKey::Contracts, StateValue::Contracts(ContractsEntry::new(settings, 0)));
    let parameters = Parameters { account_work_per_second: u64::MAX, ..Parameters::default() };
    GenesisState::new(CHAIN, GENESIS_TIME, validator_set(1), parameters, state)
}

/// Commits the benchmark's blocks. Their signatures are placeholders, because the ledger does not verify any.
fn generate(ledger: &mut Ledger, blocks: u64) {
    let sender = sender();
    let mut certificate = None;
    for height in ledger.tip().height.0 + 1..=blocks {
        let address = contract(called_at(height, blocks));
        let step =
            Instruction::CallContract { address, value: Amount(0), gas: 60_000, input: Bytes::default() };
        let body = TransactionBody::new(CHAIN, sender.into(), Nonce(height - 1), vec![step]).unwrap();
        let transaction = Transaction::with_signatures(body, vec![(sender, Signature([0; 64]))]).unwrap();
        let block = next_block(ledger, vec![transaction]);
        let vote = commit_vote(&block.header, ledger.execute(&block).unwrap().hash());
        let signed = certificate.get_or_insert_with(|| commit_certificate(CHAIN, vote, &[0]));
        let certificate = certificate::CommitCertificate::new(vote, signed.signatures.clone());
        ledger.settle_fetched(block.hash(), List::default(), certificate).unwrap();
    }
    ledger.sync().unwrap();
}

#[derive(Debug)]
struct NoMempool;

impl MempoolAccess for NoMempool {
    fn find(&self, _: TransactionId) -> MempoolAnswer<Option<Transaction>> {
        Box::pin(async { None })
    }

    fn account(&self, _: AccountId) -> MempoolAnswer<AccountQueue> {
        Box::pin(async { None })
    }

    fn check(&self, _: Transaction) -> MempoolAnswer<Result<(), Rejection>> {
        Box::pin(async { None })
    }
}

async fn serve(reader: Reader, history: History) -> SocketAddr {
    let view = NodeView {
        committed: watch::channel(reader.tip().height).1,
        reader: reader.clone(),
        status: watch::channel(Default::default()).1,
        submit: mpsc::channel(1).0,
        ask: mpsc::channel(1).0,
        genesis_json: "{}".into(),
        name: "bench".into(),
        version: "0.0.0",
        build: "bench",
        metrics: Default::default(),
    };
    let metrics = Metrics::default();
    let tracer = Tracer::start(reader, Some(history.clone()), GENESIS_TIME, &metrics).unwrap();
    let api = EthereumApi::start(view.clone(), NoMempool, Some(history), GENESIS_TIME, None, tracer, metrics)
        .unwrap();
    let mut config = ServerConfig::new((Ipv4Addr::LOCALHOST, 0).into());
    config.requests_per_second = 0;
    let tokens = Server::bind_probes(ServerConfig::new(config.listen), view.clone()).await.unwrap().tokens();
    let server = Server::bind_service(config, view, Arc::new(api), tokens).await.unwrap();
    let address = server.local_addr();
    tokio::spawn(server.run(std::future::pending()));
    address
}

/// A client on one connection that adds almost nothing to the time of a request.
struct Client(BufReader<TcpStream>);

impl Client {
    fn call(&mut self, method: &str, params: &Value) -> Value {
        let body = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params }).to_string();
        let head = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length";
        self.0.get_mut().write_all(format!("{head}: {}\r\n\r\n{body}", body.len()).as_bytes()).unwrap();
        let headers = (&mut self.0).lines().map(Result::unwrap).take_while(|line| !line.is_empty());
        let length = headers.filter_map(|line| line.strip_prefix("content-length: ")?.parse().ok()).last();
        let mut response = vec![0; length.unwrap()];
        self.0.read_exact(&mut response).unwrap();
        let mut response: Value = serde_json::from_slice(&response).unwrap();
        assert!(response["error"].is_null(), "{response}");
        response["result"].take()
    }

    /// Returns the milliseconds that a log query over the whole chain takes.
    fn logs(&mut self, address: Address, topics: &[Word], count: u64) -> f64 {
        let start = Instant::now();
        let logs =
            self.call("eth_getLogs", &json!([{ "fromBlock": "0x0", "address": address, "topics": topics }]));
        assert_eq!(logs.as_array().unwrap().len() as u64, count);
        start.elapsed().as_secs_f64() * 1e3
    }

    /// Returns the mean milliseconds of calls to all contracts, each at the tip or at another height. It checks the results.
    fn calls(&mut self, blocks: u64, round: u64, is_past: bool) -> f64 {
        let mut total = Duration::ZERO;
        for call in round * CALLS_PER_ROUND..(round + 1) * CALLS_PER_ROUND {
            let random = u64::from_le_bytes(*Word::keccak(&call.to_le_bytes()).0.first_chunk().unwrap());
            let number = call % CONTRACTS;
            let height = if is_past { 1 + random % (blocks - 1_024) } else { blocks };
            let block = if is_past { format!("{height:#x}") } else { "latest".to_owned() };
            let params = json!([{ "to": contract(number), "input": "0x01" }, block]);
            let start = Instant::now();
            let result = self.call("eth_call", &params);
            total += start.elapsed();
            let written = (1..=height).rfind(|height| called_at(*height, blocks) == number).unwrap_or(0);
            assert_eq!(result, json!(Word::from(u128::from(written))));
        }
        total.as_secs_f64() * 1e3 / CALLS_PER_ROUND as f64
    }
}

fn report(name: &str, measure: impl FnMut(u64) -> f64) -> f64 {
    let mut times: Vec<f64> = (0..5).map(measure).collect();
    let first = times[0];
    times.sort_by(f64::total_cmp);
    println!("{:>9.3} ms  {name} (first round {first:.3})", times[2]);
    times[2]
}

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// Number of blocks, at least 2,000.
    #[arg(default_value_t = 1_000_000, value_parser = clap::value_parser!(u64).range(2_000..))]
    blocks: u64,
    /// Directory that keeps the chain for further runs.
    directory: Option<PathBuf>,
}

pub(crate) fn run(arguments: &Arguments) {
    let blocks = arguments.blocks;
    let temporary = tempfile::tempdir().unwrap();
    let start = Instant::now();
    let directory = arguments.directory.as_deref().unwrap_or(temporary.path());
    let options = LedgerOptions { retain_states: 1_024, ..LedgerOptions::default() };
    let opened = options.with_executor(Arc::new(EvmExecutor::default())).open(directory, &genesis());
    let mut ledger = opened.unwrap().ledger;
    generate(&mut ledger, blocks);
    println!("{blocks} blocks with {} logs were generated in {:.0?}", 10 * blocks, start.elapsed());

    let mut options = Options::new(directory.join("history"), || Ok(genesis()));
    let start = Instant::now();
    options.history = true;
    let follower = Follower::start(ledger.reader(), options).unwrap();
    while follower.history().height() != Some(Height(blocks)) {
        std::thread::sleep(Duration::from_millis(100));
    }
    println!(
        "the index was built in {:.0?}, and has {} MB",
        start.elapsed(),
        follower.history().disk_bytes() / 1_000_000
    );

    let runtime = tokio::runtime::Runtime::new().unwrap();
    let address = runtime.block_on(serve(ledger.reader(), follower.history()));
    let mut client = Client(BufReader::new(TcpStream::connect(address).unwrap()));
    let rare = contract(CONTRACTS);
    let common = (1..=blocks).filter(|height| called_at(*height, blocks) == 1).count();
    report("eth_getLogs, one address, 200 logs", |_| client.logs(rare, &[], 10 * RARE_CALLS));
    report("eth_getLogs, one address without logs", |_| client.logs(contract(CONTRACTS + 1), &[], 0));
    let name = format!("eth_getLogs, one address and topic, {common} logs in as many blocks");
    report(&name, |_| client.logs(contract(1), &[3.into()], common as u64));
    // The rounds alternate, so that a change in the machine's load affects both alike.
    let rounds: Vec<_> =
        (0..5).map(|round| [false, true].map(|is_past| client.calls(blocks, round, is_past))).collect();
    let tip = report("eth_call at the tip", |round| rounds[round as usize][0]);
    let past = report("eth_call at random heights", |round| rounds[round as usize][1]);
    println!("a historical call takes {:.2} times as long", past / tip);
}
