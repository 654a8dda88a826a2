//! Measures lists, searches, historical balances and statements through the HTTP API of a large chain.
//!
//! ```console
//! $ measure history --directory /tmp/large
//! $ measure history --directory /tmp/small --transactions 1000000 --accounts 100000
//! ```
//!
//! The first run in a directory generates the chain and its index, and the second one measures it. This way the memory
//! that is measured is only that of a node which serves requests.

mod chain;
mod requests;

use quorate_access::ServerConfig;
use quorate_history::{Follower, History, Options};
use quorate_ledger::{LedgerOptions, Reader};
use quorate_rpc::{MoreMetrics, NodeStatus, NodeView, Server, Sources};
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, watch};

#[derive(Clone, Debug, clap::Args)]
pub(crate) struct Arguments {
    /// The directory of the ledger and the index.
    #[arg(long)]
    directory: PathBuf,
    /// The number of transactions.
    #[arg(long, default_value_t = 10_000_000)]
    transactions: u64,
    /// The number of accounts.
    #[arg(long, default_value_t = 1_000_000)]
    accounts: u64,
    /// The number of transactions in a block.
    #[arg(long, default_value_t = 1_000)]
    block: u64,
    /// The number of requests of each kind in each of the five rounds.
    #[arg(long, default_value_t = 200)]
    requests: usize,
    /// Measures only the requests whose name contains one of these texts.
    #[arg(long, value_delimiter = ',', default_value = "")]
    only: Vec<String>,
    /// The ledger's `cache_bytes` during the measurement.
    #[arg(long, default_value_t = LedgerOptions::default().cache_bytes)]
    cache_bytes: u64,
}

/// Starts the index for lists and history, and waits until it has all blocks.
fn index(arguments: &Arguments, reader: &Reader, history: bool) -> Follower {
    let name = if history { "history" } else { "lists" };
    let accounts = arguments.accounts;
    let mut options = Options::new(arguments.directory.join(name), move || Ok(chain::genesis(accounts)));
    options.history = history;
    let started = Instant::now();
    let follower = Follower::start(reader.clone(), options).unwrap();
    while follower.history().height() != Some(reader.tip().height) {
        std::thread::sleep(Duration::from_millis(50));
    }
    let seconds = started.elapsed().as_secs_f64();
    let bytes = follower.history().disk_bytes();
    println!("The index of {name} was ready after {seconds:.1} s, and takes {} MB.", bytes / 1_000_000);
    follower
}

/// Waits until the merges of index files that an earlier run has left are done, which shows in the CPU time
/// of the process.
fn wait_until_idle() {
    let ticks = || {
        let stat = std::fs::read_to_string("/proc/self/stat").unwrap();
        stat.rsplit(')').next().unwrap().split_whitespace().nth(11).unwrap().parse::<u64>().unwrap()
    };
    loop {
        let before = ticks();
        std::thread::sleep(Duration::from_secs(3));
        if ticks() - before < 15 {
            return;
        }
    }
}

fn measure(arguments: &Arguments, reader: Reader, history: History) {
    let committed = watch::Sender::new(reader.tip().height);
    let status = watch::Sender::new(NodeStatus::default());
    let view = NodeView {
        reader,
        committed: committed.subscribe(),
        status: status.subscribe(),
        submit: mpsc::channel(1).0,
        ask: mpsc::channel(1).0,
        genesis_json: format!("{{\"timestamp_ms\": {}}}", chain::START_MS).into(),
        name: "benchmark".into(),
        version: env!("CARGO_PKG_VERSION"),
        build: "benchmark",
        metrics: MoreMetrics::default(),
    };
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let mut config = ServerConfig::new((Ipv4Addr::LOCALHOST, 0).into());
    config.requests_per_second = u32::MAX;
    let sources = Sources { history: Some(history), ..Sources::default() };
    let server = runtime
        .block_on(Server::bind(
            config,
            view,
            sources,
            std::sync::Arc::new(quorate_explorer::Pages::default()),
        ))
        .unwrap();
    let client = requests::Client::new(server.local_addr(), arguments);
    runtime.spawn(server.run(std::future::pending()));
    client.stream_statements();
    client.time_requests();
}

pub(crate) fn run(arguments: &Arguments) {
    std::fs::create_dir_all(&arguments.directory).unwrap();
    let is_new = !arguments.directory.join("journal").exists();
    // A large cache makes the generation faster.
    let cache_bytes = if is_new { 8 << 30 } else { arguments.cache_bytes };
    let options = LedgerOptions { cache_bytes, ..LedgerOptions::default() };
    let mut opened = options.open(&arguments.directory, &chain::genesis(arguments.accounts)).unwrap();
    if is_new {
        chain::generate(&mut opened.ledger, arguments);
        drop(index(arguments, &opened.reader, false));
        drop(index(arguments, &opened.reader, true));
        println!("The chain is generated. Run the same command again to measure it.");
    } else {
        let follower = index(arguments, &opened.reader, true);
        wait_until_idle();
        measure(arguments, opened.reader, follower.history());
    }
}
