//! The options of a benchmark run.

use clap::ValueEnum;
use std::path::PathBuf;
use std::time::Duration;

/// The options of `quorate bench`.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Options {
    /// The devnet's `devnet.json`, or its directory.
    pub network: Option<PathBuf>,
    /// The URLs of the nodes, for a network that is not a devnet.
    pub rpc: Vec<String>,
    /// The key of the account that funds the senders.
    pub key: Option<PathBuf>,
    /// The number of transactions per second.
    pub rate: u32,
    /// The time for which transactions are sent.
    pub duration: Duration,
    /// The number of sending accounts. It is rounded up to a multiple of the number of connections.
    pub accounts: u32,
    /// The size of a memo or of a data entry's value, in bytes.
    pub payload: usize,
    /// The kinds of transaction, which are sent in rotation.
    pub mix: Vec<Kind>,
    /// The number of connections. The default is two per node.
    pub clients: Option<u32>,
    /// The maximum number of transactions that are submitted and not yet committed. The default is no limit.
    pub in_flight: Option<u32>,
    /// The number of additional connections that send invalid transactions.
    pub hostile: u32,
    /// The time without any commit after which the remaining transactions count as lost.
    pub settle: Duration,
    /// Whether to search for the highest transaction rate that the network sustains.
    pub find_peak: bool,
    /// The file for the HTML report.
    pub report: Option<PathBuf>,
}

/// A kind of benchmark transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
#[non_exhaustive]
pub enum Kind {
    /// Transfer one unit of the native asset to another sending account.
    Transfer,
    /// Write a data entry in the sending account's own namespace.
    Data,
    /// Exchange payments between two accounts in one transaction that both sign.
    Atomic,
    /// Transfer one unit of an OpenZeppelin ERC-20 token in an Ethereum transaction. It cannot be mixed with other kinds.
    Erc20,
}

impl Kind {
    /// Returns the name that the command line uses.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Transfer => "transfer",
            Self::Data => "data",
            Self::Atomic => "atomic",
            Self::Erc20 => "erc20",
        }
    }
}
