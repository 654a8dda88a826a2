//! The options of a devnet. Their comments are the help of `quorate devnet`.

use clap::Args;
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use quorate_types::contracts::{BLOCK_INTERVAL_MS_MAX, CODE_BYTES_MAX, CODE_SETTING_BYTES_MAX, ContractMode};
use std::path::PathBuf;

/// The longest one-way delay in milliseconds. A connection's handshake takes about four round trips and must end within 5 s.
pub(crate) const DELAY_MS_MAX: u32 = 500;

/// The options with which `quorate devnet` starts a devnet.
#[derive(Clone, Debug, Default, Args)]
pub struct Options {
    /// The number of validators [default: 4, or the number in the existing devnet].
    #[arg(long, value_name = "N")]
    pub validators: Option<u16>,
    /// The directory for the devnet's keys, ledgers and logs.
    #[arg(long, value_name = "DIR", default_value = ".quorate/devnet")]
    pub dir: PathBuf,
    /// The first port to use. Each validator takes two consecutive ports [default: 26600, or the existing
    /// devnet's].
    #[arg(long, value_name = "PORT")]
    pub base_port: Option<u16>,
    /// The first port of the Ethereum API. Validator I serves it on this port plus I, and 0 disables it [default: the existing
    /// devnet's. For a new one, 8545 with the default base port and otherwise 0].
    #[arg(long, value_name = "PORT")]
    pub ethereum_port: Option<u16>,
    /// The contract mode of a new chain. In the mode deployers, demo-1 and the first Ethereum account have that role [default: open].
    #[arg(long, value_name = "MODE", value_parser = mode_parser())]
    pub contracts: Option<ContractMode>,
    /// The protocol version of a new chain. Versions before 3 have no contracts and no Ethereum accounts. With 4, the
    /// validators of an older devnet vote once for that version and its recommended settings [default: the latest].
    #[arg(long, value_name = "VERSION")]
    pub protocol_version: Option<u16>,
    /// The idle time in milliseconds after which a new chain produces an empty block, or 0 for no empty blocks [default: 1000 with
    /// --private or the Ethereum API, whose clients wait for confirmations, and otherwise 0].
    #[arg(long, value_name = "MS")]
    pub max_idle_ms: Option<u32>,
    /// The limit on the size of a contract's code, from 24576 to 131072 bytes. The validators of a new or existing devnet vote
    /// for it. It can never be lowered [default: 24576, or the existing devnet's].
    #[arg(long = "code-bytes-max", value_name = "BYTES", value_parser = code_bytes_parser())]
    pub code_bytes: Option<u32>,
    /// The minimum time between two blocks that are not full, from 0 to 10000 milliseconds. The validators of a new or existing
    /// devnet vote for it [default: 0, or the existing devnet's].
    #[arg(long, value_name = "MS", value_parser = block_interval_parser())]
    pub block_interval_ms: Option<u32>,
    /// Set up private data in a new devnet. The first three validators become a seller, a buyer and an outsider, each with a
    /// vault, a funded account and a token. The first two share a collection. The vaults take four more ports.
    #[arg(long)]
    pub private: bool,
    /// Delete the existing devnet in the directory, including its chain and keys, and start a new one.
    #[arg(long)]
    pub fresh: bool,
    /// Delay the links between up to 12 validators by 0 to 500 milliseconds one way. Give one value, or one per validator, in
    /// which case a link has the larger value of its two ends. N validators then use N*(N-1) more ports.
    #[arg(long = "delay", value_name = "MS", value_delimiter = ',', value_parser = parse_delay)]
    pub delay_ms: Vec<u32>,
    /// Limit what a validator sends to its peers, and what it receives from them, to this many Mbit/s, at least 0.1. Give one
    /// value, or one per validator.
    #[arg(long = "bandwidth", value_name = "MBIT", value_delimiter = ',', value_parser = parse_bandwidth)]
    pub megabits_per_second: Vec<f64>,
}

/// Returns the parser of the option `--contracts`, which other commands have too.
pub fn mode_parser() -> impl TypedValueParser<Value = ContractMode> {
    let modes = [
        PossibleValue::new("open").help("Every account can call and create contracts"),
        PossibleValue::new("deployers").help("Only accounts with the role deployer can create contracts"),
        PossibleValue::new("off").help("Contracts can be neither called nor created"),
    ];
    PossibleValuesParser::new(modes).map(|mode| match mode.as_str() {
        "open" => ContractMode::Open,
        "deployers" => ContractMode::Deployers,
        _ => ContractMode::Off,
    })
}

/// Returns the parser of the option `--code-bytes-max`, which other commands have too.
pub fn code_bytes_parser() -> impl TypedValueParser<Value = u32> {
    clap::value_parser!(u32).range(CODE_BYTES_MAX as i64..=CODE_SETTING_BYTES_MAX as i64)
}

/// Returns the parser of the option `--block-interval-ms`, which other commands have too.
pub fn block_interval_parser() -> impl TypedValueParser<Value = u32> {
    clap::value_parser!(u32).range(0..=i64::from(BLOCK_INTERVAL_MS_MAX))
}

/// Parses one value of `--delay`.
///
/// # Errors
/// Fails with advice unless the text is a whole number.
pub fn parse_delay(text: &str) -> Result<u32, String> {
    let advice = |_| format!("give whole milliseconds from 0 to {DELAY_MS_MAX} without a unit, such as 75");
    text.parse().map_err(advice)
}

/// Parses one value of `--bandwidth`.
///
/// # Errors
/// Fails with advice unless the text is a finite number.
pub fn parse_bandwidth(text: &str) -> Result<f64, String> {
    let rate = text.parse().ok().filter(|rate: &f64| rate.is_finite());
    rate.ok_or_else(|| "give the Mbit/s as a number without a unit, such as 20 or 0.5".to_owned())
}
