//! The benchmarks behind the manual's figures, and the generators of their data. Each module is one command.
//!
//! They share one program, because every further program would be linked again in each build of the tests.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    reason = "a benchmark stops at the first failure"
)]

mod contract_history;
mod floor;
mod gas;
mod gossip;
mod grown;
mod history;
mod latencies;
mod lone;
mod long_chain;
#[allow(dead_code, reason = "it uses only parts of the modules that it shares with the tests")]
mod private_data;
mod reads;
mod service_latency;
mod subscribers;
mod tree;
mod unreplicated;

// `private_data` starts its nodes with these helpers of the tests.
#[path = "../../network/tests/artifacts.rs"]
mod artifacts;
#[allow(dead_code)]
#[path = "../../network/tests/nodes.rs"]
mod nodes;
#[allow(dead_code)]
#[path = "../../network/tests/program.rs"]
mod program;
#[allow(dead_code)]
#[path = "../../network/tests/wallet.rs"]
mod wallet;

use clap::Parser;
use quorate_features as _;

type Outcome<T> = Result<T, Box<dyn std::error::Error>>;

/// The allocator of the node.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Measure parts of Quorate. Build this program with --release.
#[derive(Parser)]
enum Command {
    /// Time log queries and historical calls through the Ethereum API.
    ContractHistory(contract_history::Arguments),
    /// Time commits that do only the unavoidable work.
    Floor(floor::Arguments),
    /// Time the most expensive contract loops per work unit.
    Gas(gas::Arguments),
    /// Time gossip between nodes of which some pairs have no connection.
    Gossip(gossip::Arguments),
    /// Create the directories of four validators with a generated ledger.
    Grown(grown::Arguments),
    /// Time the API for lists and history. Pass the same sizes to every run in a directory.
    History(history::Arguments),
    /// Time one transfer at a time on a running devnet.
    Lone(lone::Arguments),
    /// Create the directory of an observer whose ledger holds many blocks.
    LongChain(long_chain::Arguments),
    /// Compare private records with payments, on four validators of which three run a vault.
    PrivateData(private_data::Options),
    /// Time a node's reads at a fixed request rate.
    Reads(reads::Arguments),
    /// Time single operations and queries on a running devnet of the example `null_service`.
    ServiceLatency(service_latency::Arguments),
    /// Time the delivery of events to many streams of a running devnet.
    Subscribers(subscribers::Arguments),
    /// Time updates and proofs of the state's Merkle tree.
    Tree,
    /// Mount a shared folder without a chain, as a baseline.
    Unreplicated(unreplicated::Arguments),
}

fn main() -> Outcome<()> {
    match Command::parse() {
        Command::ContractHistory(arguments) => contract_history::run(&arguments),
        Command::Floor(arguments) => floor::run(&arguments)?,
        Command::Gas(arguments) => gas::run(&arguments)?,
        Command::Gossip(arguments) => gossip::run(&arguments)?,
        Command::Grown(arguments) => grown::run(&arguments)?,
        Command::History(arguments) => history::run(&arguments),
        Command::Lone(arguments) => lone::run(&arguments)?,
        Command::LongChain(arguments) => long_chain::run(&arguments)?,
        Command::PrivateData(arguments) => private_data::run(&arguments),
        Command::Reads(arguments) => reads::run(&arguments),
        Command::ServiceLatency(arguments) => service_latency::run(&arguments)?,
        Command::Subscribers(arguments) => subscribers::run(&arguments),
        Command::Tree => tree::run()?,
        Command::Unreplicated(arguments) => unreplicated::run(&arguments)?,
    }
    Ok(())
}
