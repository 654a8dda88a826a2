//! The options of a benchmark run. Their comments are the help of `quorate bench`.

use clap::builder::TypedValueParser;
use clap::{Args, ValueEnum};
use std::path::PathBuf;
use std::time::Duration;

/// The maximum number of connections that send invalid transactions during a benchmark.
pub const HOSTILE_MAX: u32 = 64;

/// Measure a network's throughput and commit latency.
///
/// The command sends transactions at a fixed rate, even if earlier ones are still pending. Latency is
/// measured from each transaction's scheduled send time until its commit is seen, so it includes any backlog.
/// All transactions are signed before the run. The sender accounts are derived from the funding account's
/// key, and are funded by that account. Ctrl-C ends the run early and prints the results so far.
#[derive(Clone, Debug, Default, Args)]
pub struct Options {
    /// The devnet to test: its devnet.json or its directory [default: .quorate/devnet].
    #[arg(long, value_name = "FILE", conflicts_with_all = ["rpc", "key"])]
    pub network: Option<PathBuf>,
    /// The API address of a node to send transactions to, instead of a devnet. Repeat the option for several
    /// nodes.
    #[arg(long, value_name = "URL", requires = "key")]
    pub rpc: Vec<String>,
    /// The key file of the account that funds the sender accounts. Required with --rpc.
    #[arg(long, value_name = "FILE", requires = "rpc")]
    pub key: Option<PathBuf>,
    /// Send transactions only to the chain of this genesis document. The measurements have no proof.
    #[arg(long, env = "QUORATE_GENESIS", value_name = "FILE")]
    pub genesis: Option<PathBuf>,
    /// The number of transactions to send per second. With --find-peak, this is the first rate to try.
    #[arg(long, value_name = "TX/S", default_value_t = 500, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    pub rate: u32,
    /// The length of the run in seconds. With --find-peak, each rate is tried for this long.
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = seconds(86_400))]
    pub duration: Duration,
    /// The number of sender accounts.
    #[arg(long, value_name = "N", default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=20_000_000))]
    pub accounts: u32,
    /// The size in bytes of each transfer's memo (at most 256) or each data entry's value (at most 16384). Spaces pad a
    /// service's operation to this size.
    #[arg(long, value_name = "BYTES", default_value_t = 0)]
    pub payload: usize,
    /// The kinds of transactions to send, separated by commas. Several kinds are sent in turn.
    #[arg(long, value_enum, value_delimiter = ',', default_value = "transfer")]
    pub mix: Vec<Kind>,
    /// The operation for --mix service, as text. `{account}` stands for the number of the sending account [default: empty].
    #[arg(long, value_name = "TEXT")]
    pub operation: Option<String>,
    /// The gas limit of each operation for --mix service. A lower one lets more of them into a block [default: that of `quorate
    /// service call`].
    #[arg(long, value_name = "GAS")]
    pub gas: Option<u64>,
    /// The number of client connections, spread over the nodes. Each account always uses the same connection
    /// [default: 2 per node].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_024))]
    pub clients: Option<u32>,
    /// Keep at most this many transactions submitted and not yet committed. With a high --rate, this keeps
    /// the network busy without overloading it, if they fit into the mempool. The run then lasts until all scheduled transactions are
    /// committed, and the latencies include the time for which they were held back [default: no limit].
    #[arg(long, value_name = "N", conflicts_with = "find_peak", value_parser = clap::value_parser!(u32).range(1..))]
    pub in_flight: Option<u32>,
    /// Count a temporary rejection as final, and do not wait for the time that the node names. Use this to offer more than the
    /// network can commit. The latencies are then those of the accepted transactions.
    #[arg(long, conflicts_with_all = ["find_peak", "in_flight"])]
    pub no_retry: bool,
    /// The number of additional connections that send invalid transactions as fast as the nodes respond:
    /// wrong signatures, nonce gaps and duplicates. These transactions are reported separately.
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u32).range(0..=i64::from(HOSTILE_MAX)))]
    pub hostile: u32,
    /// Count all pending transactions as lost after this many seconds without a commit.
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = seconds(3_600))]
    pub settle: Duration,
    /// Raise the rate until the network no longer keeps up, and report the highest rate that it sustained.
    #[arg(long)]
    pub find_peak: bool,
    /// Write a self-contained HTML report with charts to this file.
    #[arg(long, value_name = "FILE")]
    pub report: Option<PathBuf>,
}

fn seconds(most: i64) -> impl TypedValueParser<Value = Duration> {
    clap::value_parser!(u32).range(1..=most).map(|seconds| Duration::from_secs(seconds.into()))
}

/// A kind of benchmark transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Kind {
    /// Transfer one unit of the native asset to another sending account.
    Transfer,
    /// Write a data entry in the sending account's own namespace.
    Data,
    /// Exchange payments between two accounts in one transaction that both sign.
    Atomic,
    /// Transfer one unit of an OpenZeppelin ERC-20 token in an Ethereum transaction. It cannot be mixed with other kinds.
    Erc20,
    /// Transfer one unit of a new asset without controls. The funding account needs the role issuer.
    Asset,
    /// Transfer one unit of a new controlled asset with all powers between approved holders. The chain needs protocol
    /// version 4, and the funding account needs the role issuer.
    Controlled,
    /// Send --operation to the chain's service.
    Service,
}

impl Kind {
    /// Returns the name that the command line uses.
    pub(crate) fn name(self) -> String {
        self.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;

    #[derive(Parser)]
    struct Program {
        #[command(flatten)]
        args: Options,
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
