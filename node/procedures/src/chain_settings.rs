//! Checks of a chain's parameters and contract settings that go beyond their ranges.

use crate::error::Error;
use quorate_genesis::{Genesis, evm_chain_id_for};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_types::ChainId;
use quorate_types::contracts::ContractSettings;
use quorate_types::parameters::{ParameterError, Parameters};
use serde_json::{Map, Value, json};
use std::net::SocketAddr;
use std::path::Path;

/// Chain ids of Ethereum's public networks and of development tools. Wallets already have them, and a transaction that is signed
/// for one chain with such an id is valid on the others.
const WELL_KNOWN_IDS: [u64; 12] =
    [1, 10, 56, 100, 137, 1_337, 8_453, 17_000, 31_337, 42_161, 560_048, 11_155_111];

/// Returns the current parameters with the changes that a JSON file names.
pub fn changed_parameters(now: &Parameters, path: &Path) -> Result<Parameters, Error> {
    let (kind, invalid) = (FileKind::PARAMETERS, |error| Error::in_file(path, error));
    let text = read_as(path, kind)?;
    // Only the typed form gives errors with a field and a line, and only the map shows which fields the file sets.
    quorate_input::json::parse::<Parameters>(&text, kind).map_err(invalid)?;
    let changes: Map<String, Value> = quorate_input::json::parse(&text, kind).map_err(invalid)?;
    let mut all = json!(now);
    if let Some(all) = all.as_object_mut() {
        all.extend(changes);
    }
    serde_json::from_value(all).map_err(|error| Error::in_file(path, error))
}

/// Rejects a new chain whose parameters could prevent a vote to change them. `previous` are the parameters of the chain that it
/// succeeds, or else its own.
///
/// A test network on one machine has no network delay, so it may have any time-outs.
pub(crate) fn check_new_chain(genesis: &Genesis, previous: &Parameters, advice: &str) -> Result<(), Error> {
    let is_loopback = |address: &str| {
        address.starts_with("localhost:")
            || address.parse().is_ok_and(|address: SocketAddr| address.ip().is_loopback())
    };
    let is_local = genesis.members().iter().all(|card| is_loopback(&card.address));
    let timing =
        genesis.parameters().check_timing().or_else(|error| if is_local { Ok(()) } else { Err(error) });
    let rejected = |error: ParameterError| Error::Usage(format!("{error}. {advice}"));
    timing.and(genesis.parameters().check_refill(previous)).map_err(rejected)
}

/// Returns a warning if executing a full block may take a large part of the time-out.
pub(crate) fn slow_blocks(parameters: &Parameters) -> Option<String> {
    let (work, advised) = (parameters.block_work_max, parameters.block_work_advised());
    (work > advised).then(|| {
        format!(
            "a full block (block_work_max = {work}) may not execute within the timeout of {} ms \
             (timeout_base_ms), so slow validators may cause view changes. Keep block_work_max at or below \
             250 times timeout_base_ms, which is {advised}",
            parameters.timeout_base_ms,
        )
    })
}

/// Returns the error for a missing EVM chain id, which suggests the one that `quorate validator upgrade` would propose.
pub(crate) fn missing_chain_id(chain: ChainId) -> Error {
    let suggestion = evm_chain_id_for(chain);
    Error::Usage(format!(
        "contracts need an EVM chain id that no other chain uses, and this chain has none yet. To use one that is derived from the chain id, add \
         --evm-chain-id {suggestion}"
    ))
}

/// Returns the warnings about a change of the contract settings. `waiting` has the chain's parameters if Ethereum tools will
/// wait for its blocks.
pub(crate) fn contract_warnings(
    old: ContractSettings,
    new: ContractSettings,
    waiting: Option<&Parameters>,
) -> Vec<String> {
    let id = new.evm_chain_id;
    let mut warnings = Vec::new();
    if id != old.evm_chain_id && WELL_KNOWN_IDS.contains(&id) {
        warnings.push(format!(
            "other chains use the EVM chain id {id} too, so their Ethereum transactions can be replayed here. Use this id only \
             for tests"
        ));
    }
    if id != old.evm_chain_id && old.evm_chain_id != 0 {
        warnings.push(
            "with a new EVM chain id, wallets must be reconfigured, and waiting Ethereum transactions and EIP-712 signatures \
             become invalid"
                .to_owned(),
        );
    }
    if old.is_enabled() && !new.is_enabled() {
        warnings.push("all contracts keep their state and balances, but nobody can call them until contracts are enabled again".to_owned());
    }
    let has_rare_blocks = waiting.is_some_and(|parameters| !(1..60_000).contains(&parameters.max_idle_ms));
    if !old.is_enabled() && new.is_enabled() && has_rare_blocks {
        warnings.push(
            "the idle chain produces at most one block a minute, so Ethereum tools that wait for several confirmations will \
             hang. Set the parameter max_idle_ms to 1000"
                .to_owned(),
        );
    }
    warnings
}
