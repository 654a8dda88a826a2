//! `quorate devnet`, which runs a local test network.

use crate::error::{Error, reject};
use clap::Args;
use quorate_devnet::Options;
use quorate_platform::output::Output;

/// The options that do not apply to a running devnet.
const START_OPTIONS: [&str; 12] = [
    "validators",
    "base_port",
    "fresh",
    "ethereum_port",
    "contracts",
    "protocol_version",
    "max_idle_ms",
    "code_bytes",
    "block_interval_ms",
    "private",
    "delay_ms",
    "megabits_per_second",
];

/// Run a local test network of several validators.
///
/// All files are kept in one directory, and the nodes listen only on 127.0.0.1. Validator I serves the API on
/// the base port plus 2*I, accepts peers on the next port, and logs to DIR/validator-I/node.log. Scripts can
/// read the addresses and accounts from DIR/devnet.json.
///
/// A new devnet runs contracts with the EVM chain id 1337, and funds the 20 well-known accounts of Hardhat and anvil.
///
/// If the program has a service, the validators vote for that service.
///
/// Ctrl-C stops all validators. Run the command again with the same directory to continue the chain.
#[derive(Debug, Args)]
pub struct DevnetArgs {
    #[command(flatten)]
    options: Options,
    /// Restart a stopped validator of the running devnet. If the validator's data was deleted, it gets new
    /// keys.
    #[arg(long, value_name = "INDEX", conflicts_with_all = START_OPTIONS)]
    restart: Option<u16>,
    /// Add a validator to the running devnet. This runs and prints the same commands that real members use.
    #[arg(long, conflicts_with_all = START_OPTIONS, conflicts_with = "restart")]
    join: bool,
}

pub(crate) fn run(args: &DevnetArgs, output: Output) -> Result<(), Error> {
    if let Some(index) = args.restart {
        return quorate_devnet::restart(&args.options.dir, index, output).map_err(Error::from);
    }
    if args.join {
        return quorate_devnet::join(&args.options.dir, output).map_err(Error::from);
    }
    let mut options = args.options.clone();
    // A program can include a replicated state machine (a service), which the devnet then runs.
    if let Some(service) = quorate_evm::registered_services().ids().last()
        && *options.protocol_version.get_or_insert(4) != 4
    {
        return reject(format!("the service {service} needs protocol version 4. Omit --protocol-version"));
    }
    quorate_devnet::run(&options, output).map_err(Error::from)
}
