//! The options of a devnet.

use quorate_types::contracts::ContractMode;
use std::path::PathBuf;

/// The options of `quorate devnet`.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Options {
    /// The directory for keys, ledgers and logs.
    pub dir: PathBuf,
    /// The number of validators. The default is 4, or the number that the directory has.
    pub validators: Option<u16>,
    /// The first port. The default is 26600, or the port that the directory was created with.
    pub base_port: Option<u16>,
    /// Whether to delete an earlier devnet in the directory.
    pub fresh: bool,
    /// The one-way delay in milliseconds, for all validators or for each. A link has the larger delay of its two ends.
    pub delay_ms: Vec<u32>,
    /// The bandwidth in each direction, for all validators or for each. A validator's links share it.
    pub megabits_per_second: Vec<f64>,
    /// The first port of the Ethereum API, or 0 to disable it. The default is the port that the directory was
    /// last started with. For a new devnet it is 8545 if the base port is the default one and the protocol
    /// version is at least 3, and 0 otherwise.
    pub ethereum_port: Option<u16>,
    /// The protocol version with which a new chain starts. The default is the latest.
    pub protocol_version: Option<u16>,
    /// The contract mode (whether the EVM is enabled, and who may deploy contracts) with which a new chain
    /// starts. The default is `open`.
    pub contracts: Option<ContractMode>,
    /// The chain parameter `max_idle_ms` of a new chain. The default is 1000 if the Ethereum API is served or `private`
    /// is set, and 0 otherwise.
    pub max_idle_ms: Option<u32>,
    /// Whether a new devnet gets three organisations with private data vaults, and a collection of private
    /// records. An existing devnet keeps its vaults without this option.
    pub private: bool,
}
