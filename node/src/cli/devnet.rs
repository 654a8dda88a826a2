//! `quorate devnet`.

use super::parsing::mode_parser;
use crate::error::CliError;
use clap::Args;
use quorate_devnet::{DevnetError, Options, parse_bandwidth, parse_delay};
use quorate_platform::output::Output;
use quorate_types::contracts::ContractMode;
use std::path::PathBuf;

/// Run a local test network of several validators.
///
/// All files are kept in one directory, and the nodes listen only on 127.0.0.1. Validator I serves the API on
/// the base port plus 2*I, accepts peers on the next port, and logs to DIR/validator-I/node.log. Scripts can
/// read the addresses and accounts from DIR/devnet.json.
///
/// A new devnet runs contracts with the EVM chain id 1337, and funds the 20 well-known accounts of Hardhat and anvil.
///
/// Ctrl-C stops all validators. Run the command again with the same directory to continue the chain.
#[derive(Debug, Args)]
pub(crate) struct DevnetArgs {
    /// The number of validators [default: 4, or the number in the existing devnet].
    #[arg(long, value_name = "N")]
    validators: Option<u16>,
    /// The directory for the devnet's keys, ledgers and logs.
    #[arg(long, value_name = "DIR", default_value = ".quorate/devnet")]
    dir: PathBuf,
    /// The first port to use. Each validator takes two consecutive ports [default: 26600, or the existing
    /// devnet's].
    #[arg(long, value_name = "PORT")]
    base_port: Option<u16>,
    /// The first port of the Ethereum API. Validator I serves it on this port plus I, and 0 disables it [default: the existing
    /// devnet's. For a new one, 8545 with the default base port and otherwise 0].
    #[arg(long, value_name = "PORT", conflicts_with_all = ["restart", "join"])]
    ethereum_port: Option<u16>,
    /// The contract mode of a new chain. In the mode deployers, demo-1 and the first Ethereum account have that role [default: open].
    #[arg(long, value_name = "MODE", conflicts_with_all = ["restart", "join"], value_parser = mode_parser())]
    contracts: Option<ContractMode>,
    /// The protocol version of a new chain. Versions before 3 have no contracts and no Ethereum accounts [default: the latest].
    #[arg(long, value_name = "VERSION", conflicts_with_all = ["restart", "join"])]
    protocol_version: Option<u16>,
    /// The idle time in milliseconds after which a new chain produces an empty block, or 0 for no empty blocks [default: 1000 with
    /// --private or the Ethereum API, whose clients wait for confirmations, and otherwise 0].
    #[arg(long, value_name = "MS", conflicts_with_all = ["restart", "join"])]
    max_idle_ms: Option<u32>,
    /// Set up private data in a new devnet. The first three validators become a seller, a buyer and an outsider, each with a
    /// vault, a funded account and a token. The first two share a collection. The vaults take four more ports.
    #[arg(long, conflicts_with_all = ["restart", "join"])]
    private: bool,
    /// Delete the existing devnet in the directory, including its chain and keys, and start a new one.
    #[arg(long)]
    fresh: bool,
    /// Delay the links between up to 12 validators by 0 to 500 milliseconds one way. Give one value, or one per validator, in
    /// which case a link has the larger value of its two ends. N validators then use N*(N-1) more ports.
    #[arg(long, value_name = "MS", value_delimiter = ',', conflicts_with_all = ["restart", "join"], value_parser = parse_delay)]
    delay: Vec<u32>,
    /// Limit what a validator sends to its peers, and what it receives from them, to this many Mbit/s, at least 0.1. Give one
    /// value, or one per validator.
    #[arg(long, value_name = "MBIT", value_delimiter = ',', conflicts_with_all = ["restart", "join"], value_parser = parse_bandwidth)]
    bandwidth: Vec<f64>,
    /// Restart a stopped validator of the running devnet. If the validator's data was deleted, it gets new
    /// keys.
    #[arg(long, value_name = "INDEX", conflicts_with_all = ["validators", "base_port", "fresh"])]
    restart: Option<u16>,
    /// Add a validator to the running devnet. This runs and prints the same commands that real members use.
    #[arg(long, conflicts_with_all = ["validators", "base_port", "fresh", "restart"])]
    join: bool,
}

pub(crate) fn run(args: &DevnetArgs, output: Output) -> Result<(), CliError> {
    if let Some(index) = args.restart {
        return quorate_devnet::restart(&args.dir, index, output).map_err(failure);
    }
    if args.join {
        return quorate_devnet::join(&args.dir, output).map_err(failure);
    }
    let mut options = Options::default();
    options.dir = args.dir.clone();
    options.validators = args.validators;
    options.base_port = args.base_port;
    options.fresh = args.fresh;
    options.private = args.private;
    options.ethereum_port = args.ethereum_port;
    options.contracts = args.contracts;
    options.protocol_version = args.protocol_version;
    options.max_idle_ms = args.max_idle_ms;
    (options.delay_ms, options.megabits_per_second) = (args.delay.clone(), args.bandwidth.clone());
    quorate_devnet::run(&options, output).map_err(failure)
}

fn failure(error: DevnetError) -> CliError {
    match error {
        DevnetError::Client(error) => error.into(),
        error => CliError::other(error),
    }
}
