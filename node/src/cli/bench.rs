//! `quorate bench`.

use crate::error::CliError;
use clap::Args;
use quorate_bench::{BenchError, HOSTILE_MAX, Kind, Options};
use quorate_platform::output::Output;
use quorate_types::instruction::{DATA_VALUE_BYTES_MAX, MEMO_BYTES_MAX};
use std::path::PathBuf;
use std::time::Duration;

/// Measure a network's throughput and commit latency.
///
/// The command sends transactions at a fixed rate, even if earlier ones are still pending. Latency is
/// measured from each transaction's scheduled send time until its commit is seen, so it includes any backlog.
/// All transactions are signed before the run. The sender accounts are derived from the funding account's
/// key, and are funded by that account. Ctrl-C ends the run early and prints the results so far.
#[derive(Debug, Args)]
pub(crate) struct BenchArgs {
    /// The devnet to test: its devnet.json or its directory [default: .quorate/devnet].
    #[arg(long, value_name = "FILE", conflicts_with_all = ["rpc", "key"])]
    network: Option<PathBuf>,
    /// The API address of a node to send transactions to, instead of a devnet. Repeat the option for several
    /// nodes.
    #[arg(long, value_name = "URL", requires = "key")]
    rpc: Vec<String>,
    /// The key file of the account that funds the sender accounts. Required with --rpc.
    #[arg(long, value_name = "FILE", requires = "rpc")]
    key: Option<PathBuf>,
    /// The number of transactions to send per second. With --find-peak, this is the first rate to try.
    #[arg(long, value_name = "TX/S", default_value_t = 500, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    rate: u32,
    /// The length of the run in seconds. With --find-peak, each rate is tried for this long.
    #[arg(long, value_name = "SECONDS", default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=86_400))]
    duration: u32,
    /// The number of sender accounts.
    #[arg(long, value_name = "N", default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    accounts: u32,
    /// The size in bytes of each transfer's memo (at most 256) or each data entry's value (at most 16384).
    #[arg(long, value_name = "BYTES", default_value_t = 0)]
    payload: usize,
    /// The kinds of transactions to send, separated by commas. Several kinds are sent in turn.
    #[arg(long, value_enum, value_delimiter = ',', default_value = "transfer")]
    mix: Vec<Kind>,
    /// The number of client connections, spread over the nodes. Each account always uses the same connection
    /// [default: 2 per node].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_024))]
    clients: Option<u32>,
    /// Keep at most this many transactions submitted and not yet committed. With a high --rate, this keeps
    /// the network busy without overloading it, if they fit into the mempool. The run then lasts until all scheduled transactions are
    /// committed, and the latencies include the time for which they were held back [default: no limit].
    #[arg(long, value_name = "N", conflicts_with = "find_peak", value_parser = clap::value_parser!(u32).range(1..))]
    in_flight: Option<u32>,
    /// The number of additional connections that send invalid transactions as fast as the nodes respond:
    /// wrong signatures, nonce gaps and duplicates. These transactions are reported separately.
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u32).range(0..=i64::from(HOSTILE_MAX)))]
    hostile: u32,
    /// Count all pending transactions as lost after this many seconds without a commit.
    #[arg(long, value_name = "SECONDS", default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=3_600))]
    settle: u32,
    /// Raise the rate until the network no longer keeps up, and report the highest rate that it sustained.
    #[arg(long)]
    find_peak: bool,
    /// Write a self-contained HTML report with charts to this file.
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
}

pub(crate) fn run(args: BenchArgs, output: Output) -> Result<(), CliError> {
    for kind in &args.mix {
        let most = if *kind == Kind::Data { DATA_VALUE_BYTES_MAX } else { MEMO_BYTES_MAX };
        if args.payload > most {
            let (asked, kind) = (args.payload, kind.name());
            return Err(CliError::Usage(format!(
                "--payload {asked} is too large. A {kind} transaction can carry at most {most} bytes"
            )));
        }
    }
    let seconds = |seconds: u32| Duration::from_secs(seconds.into());
    let mut options = Options::default();
    options.network = args.network;
    options.rpc = args.rpc;
    options.key = args.key;
    options.rate = args.rate;
    options.duration = seconds(args.duration);
    options.accounts = args.accounts;
    options.payload = args.payload;
    options.mix = args.mix;
    options.clients = args.clients;
    options.in_flight = args.in_flight;
    options.hostile = args.hostile;
    options.settle = seconds(args.settle);
    options.find_peak = args.find_peak;
    options.report = args.report;
    quorate_bench::run(&options, output).map_err(|error| match error {
        BenchError::Client(error) => error.into(),
        error => CliError::other(error),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;

    #[derive(Parser)]
    struct Program {
        #[command(flatten)]
        args: BenchArgs,
    }

    #[test]
    fn the_options_have_their_bounds() {
        let taken = |option: &str, value: u64| {
            Program::try_parse_from(["bench", option, &value.to_string()]).map(|program| program.args.hostile)
        };
        assert_eq!(taken("--hostile", HOSTILE_MAX.into()).ok(), Some(HOSTILE_MAX));
        assert!(taken("--hostile", u64::from(HOSTILE_MAX) + 1).is_err());
        assert!(taken("--clients", 1_024).is_ok() && taken("--clients", 1_025).is_err());
        assert!(taken("--clients", 0).is_err());
    }
}
