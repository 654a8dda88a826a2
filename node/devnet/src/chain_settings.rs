//! The protocol version, contract settings and parameters with which a devnet's chain starts.

use crate::error::DevnetError;
use crate::options::Options;
use quorate_genesis::Genesis;
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::parameters::Parameters;
use quorate_types::registry::Setting;
use quorate_types::rules::RULES_LATEST;

/// The EVM chain id that development networks conventionally use.
const EVM_CHAIN_ID: u64 = 1337;
/// The interval of empty blocks in milliseconds, which gives Ethereum tools their confirmations (rule C39 in
/// `docs/internals/contracts.md`).
const IDLE_MS: u32 = 1_000;

/// The choices that go into a new devnet's genesis document.
#[derive(Clone, Debug)]
pub(crate) struct ChainSettings {
    pub(crate) protocol_version: u16,
    /// The EVM's settings, or `None` if the chain starts before protocol version 3.
    pub(crate) contracts: Option<ContractSettings>,
    pub(crate) parameters: Parameters,
}

impl ChainSettings {
    /// Checks the options, and fills in the defaults.
    ///
    /// Only a devnet with the Ethereum API or with private data vaults produces empty blocks by default.
    /// Other devnets keep a constant height while they are idle, which scripts and benchmarks rely on.
    pub(crate) fn new(options: &Options, serves_ethereum: bool) -> Result<Self, DevnetError> {
        let protocol_version = options.protocol_version.unwrap_or(RULES_LATEST);
        if !(1..=RULES_LATEST).contains(&protocol_version) {
            return Err(DevnetError::Invalid(format!(
                "--protocol-version must be between 1 and {RULES_LATEST}"
            )));
        }
        for (option, is_given) in
            [("--contracts", options.contracts.is_some()), ("--private", options.private)]
        {
            if protocol_version < 3 && is_given {
                let why = format!("{option} needs protocol version 3. Omit --protocol-version or {option}");
                return Err(DevnetError::Invalid(why));
            }
        }
        let mode = options.contracts.unwrap_or(ContractMode::Open);
        let contracts = (protocol_version >= 3).then(|| ContractSettings::new(mode, EVM_CHAIN_ID));
        let max_idle_ms =
            options.max_idle_ms.unwrap_or(if serves_ethereum || options.private { IDLE_MS } else { 0 });
        Ok(Self {
            protocol_version,
            contracts,
            parameters: Parameters { max_idle_ms, ..Parameters::default() },
        })
    }
}

/// Returns the settings for which the validators vote once the chain has the latest protocol version, or `None` if they do not
/// vote at all.
pub(crate) fn settings_to_vote(options: &Options) -> Result<Option<Vec<Setting>>, DevnetError> {
    let given = [
        options.code_bytes.map(Setting::CodeBytesMax),
        options.block_interval_ms.map(Setting::BlockIntervalMs),
    ];
    let settings: Vec<_> = given.into_iter().flatten().collect();
    match options.protocol_version {
        Some(RULES_LATEST) => Ok(Some(settings)),
        _ if settings.is_empty() => Ok(None),
        None => Ok(Some(settings)),
        Some(_) => {
            let why =
                "--code-bytes-max and --block-interval-ms need protocol version 4. Omit --protocol-version";
            Err(DevnetError::Invalid(why.to_owned()))
        }
    }
}

/// Rejects options that contradict the genesis document of an existing devnet.
pub(crate) fn check_unchanged(options: &Options, genesis: &Genesis) -> Result<(), DevnetError> {
    let mode = genesis.contracts().unwrap_or_default().mode;
    let version = genesis.rules();
    let idle_ms = genesis.parameters().max_idle_ms;
    let (option, value) =
        if options.protocol_version.is_some_and(|wanted| wanted != version && wanted != RULES_LATEST) {
            ("--protocol-version", version.to_string())
        } else if options.contracts.is_some_and(|wanted| wanted != mode) {
            ("--contracts", mode.to_string())
        } else if options.max_idle_ms.is_some_and(|wanted| wanted != idle_ms) {
            ("--max-idle-ms", idle_ms.to_string())
        } else {
            return Ok(());
        };
    Err(DevnetError::State(format!(
        "the existing devnet in {} was created with {option} {value}. Omit {option} to resume it, or pass --fresh to delete it \
         and start over. To change the running chain, use `quorate validator approve`",
        options.dir.display()
    )))
}
