//! The default parameters of a new chain, and the checks of parameters and contract settings that go beyond their ranges.

use crate::error::Error;
use quorate_genesis::{Genesis, evm_chain_id_for};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_types::ChainId;
use quorate_types::parameters::{ParameterError, Parameters};
use serde_json::{Map, Value, json};
use std::net::SocketAddr;
use std::path::Path;

/// Returns the current parameters with the changes that a JSON file names.
pub(crate) fn changed_parameters(now: &Parameters, path: &Path) -> Result<Parameters, Error> {
    let kind = FileKind::PARAMETERS;
    let invalid = |error| Error::in_file(path, error);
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

/// Rejects a new chain whose parameters could stall it, so that no governance vote could correct them. `previous` are the
/// parameters of the chain that it succeeds, or else its own. `advice` ends the error.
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

/// Returns the error for a missing EVM chain id, which suggests the one that `quorate validator upgrade` would propose.
pub(crate) fn missing_chain_id(chain: ChainId) -> Error {
    let suggestion = evm_chain_id_for(chain);
    Error::Usage(format!(
        "contracts need an EVM chain id that no other chain uses, and this chain has none yet. To use one that is derived from the chain id, add \
         --evm-chain-id {suggestion}"
    ))
}

/// Returns the default parameters of a new chain. An empty block every five minutes lets vaults delete expired records, and
/// closes the period of a statement.
///
/// [`Parameters::default`] has no such blocks and cannot change, because it also fills the gaps of existing genesis documents.
#[must_use]
pub(crate) fn default_parameters() -> Parameters {
    Parameters { max_idle_ms: 300_000, ..Parameters::default() }
}
