//! Measures the CPU time that the index takes per transfer, while it follows a ledger with blocks of 1,000 transfers.
//!
//! ```console
//! $ cargo bench -p quorate-history --bench indexing
//! $ BLOCKS=5000 ACCOUNTS=100000 HISTORY=0 MEMORY_MIB=32 cargo bench -p quorate-history --bench indexing
//! ```
//!
//! It needs Linux, which reports the CPU time of each thread.

#![allow(clippy::unwrap_used, reason = "a benchmark stops at the first failure")]

use quorate_history::{Follower, Options};
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::{GenesisState, LedgerOptions};
use quorate_types::codec::Bytes;
use quorate_types::ids::Signature;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::ReceiptStatus;
use quorate_types::state::{Account, Roles, StateKey, StateValue};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{
    AccountId, Amount, AssetId, ChainId, Instruction, Nonce, PublicKey, TimestampMs, Transaction,
    TransactionBody,
};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::fs;
use std::time::Duration;

/// The allocator of the node.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const CHAIN: ChainId = ChainId([7; 32]);
const BLOCK_TRANSFERS: usize = 1_000;

fn setting(name: &str, default: usize) -> usize {
    std::env::var(name).map_or(default, |value| value.parse().unwrap())
}

fn account(number: usize) -> AccountId {
    AccountId(*blake3::hash(&number.to_le_bytes()).as_bytes())
}

fn genesis(accounts: usize) -> GenesisState {
    let funded = Account { balance: Amount(1_000_000_000), ..Account::new(None, Roles::MEMBER) };
    let entry = |number| (StateKey::Account(account(number)), StateValue::Account(funded.clone()));
    let entries = (0..accounts).map(entry).collect();
    GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), Parameters::default(), entries)
}

/// Returns a transfer between random accounts. The ledger does not verify its signature.
fn transfer(nonces: &mut [u64], random: &mut StdRng) -> Transaction {
    let [from, to] = [(); 2].map(|()| random.random_range(0..nonces.len()));
    let (to, sender) = (account(to), account(from));
    let pay = Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(1), memo: Bytes::default() };
    let body = TransactionBody::new(CHAIN, sender, Nonce(nonces[from]), vec![pay]).unwrap();
    nonces[from] += 1;
    Transaction::with_signatures(body, vec![(PublicKey(sender.0), Signature([0; 64]))]).unwrap()
}

/// Returns the CPU time of the thread with this name, in microseconds.
fn cpu_micros(name: &str) -> f64 {
    let mut threads = fs::read_dir("/proc/self/task").unwrap().map(|entry| entry.unwrap().path());
    let thread = threads.find(|path| fs::read_to_string(path.join("comm")).is_ok_and(|it| it.trim() == name));
    let statistics = fs::read_to_string(thread.unwrap().join("schedstat")).unwrap();
    statistics.split(' ').next().unwrap().parse::<f64>().unwrap() / 1e3
}

fn main() {
    let (blocks, accounts) = (setting("BLOCKS", 1_000), setting("ACCOUNTS", 2_000));
    let directory = tempfile::tempdir().unwrap();
    let mut opened = LedgerOptions::default().open(directory.path(), &genesis(accounts)).unwrap();
    let mut options = Options::new(directory.path().join("history"), move || Ok(genesis(accounts)));
    options.history = setting("HISTORY", 1) != 0;
    options.memory_bytes = setting("MEMORY_MIB", options.memory_bytes >> 20) << 20;
    let follower = Follower::start(opened.reader.clone(), options).unwrap();
    let history = follower.history();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
    let catch_up = || {
        while history.height() != Some(opened.reader.tip().height) {
            runtime.block_on(history.wait_for(opened.reader.tip().height, Duration::from_secs(1)));
        }
    };
    catch_up();
    let import_micros = cpu_micros("index");

    let (mut nonces, mut random) = (vec![0; accounts], StdRng::seed_from_u64(1));
    let mut memory_bytes = 0;
    for _ in 0..blocks {
        let transfers = (0..BLOCK_TRANSFERS).map(|_| transfer(&mut nonces, &mut random)).collect();
        let block = next_block(&opened.ledger, transfers);
        let committed = commit(&mut opened.ledger, &block, &[0, 1, 2]).unwrap();
        assert!(committed.receipts.iter().all(|receipt| receipt.status == ReceiptStatus::Success));
        opened.ledger.sync().unwrap();
        catch_up();
        memory_bytes = history.memory_bytes().max(memory_bytes);
    }
    let mut merge_micros = 0.0;
    while cpu_micros("index-merge") > merge_micros + 5_000.0 {
        merge_micros = cpu_micros("index-merge");
        std::thread::sleep(Duration::from_secs(1));
    }
    let transfers = (blocks * BLOCK_TRANSFERS) as f64;
    println!(
        "Per transfer: {:.2} µs to index, {:.2} µs to merge, {:.0} bytes on disk. Peak memory: {} MiB.",
        (cpu_micros("index") - import_micros) / transfers,
        merge_micros / transfers,
        history.disk_bytes() as f64 / transfers,
        memory_bytes >> 20
    );
}
