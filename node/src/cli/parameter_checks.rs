//! Checks of a chain's parameters that go beyond their ranges.

use crate::error::CliError;
use quorate_genesis::Genesis;
use quorate_types::parameters::{ParameterError, Parameters};
use std::net::SocketAddr;

/// Rejects a new chain whose parameters could prevent a vote to change them. `previous` are the parameters of the chain that it
/// succeeds, or else its own.
///
/// A test network on one machine has no network delay, so it may have any time-outs.
pub(super) fn check_new_chain(
    genesis: &Genesis,
    previous: &Parameters,
    advice: &str,
) -> Result<(), CliError> {
    let is_loopback = |address: &str| {
        address.starts_with("localhost:")
            || address.parse().is_ok_and(|address: SocketAddr| address.ip().is_loopback())
    };
    let is_local = genesis.members().iter().all(|card| is_loopback(&card.address));
    let timing =
        genesis.parameters().check_timing().or_else(|error| if is_local { Ok(()) } else { Err(error) });
    let rejected = |error: ParameterError| CliError::Usage(format!("{error}. {advice}"));
    timing.and(genesis.parameters().check_refill(previous)).map_err(rejected)
}

/// Returns the warnings about a genesis document's parameters.
pub(super) fn warnings(parameters: &Parameters) -> Vec<String> {
    let unsafe_value = parameters.check_timing().and(parameters.check_refill(parameters)).err();
    let unsafe_value = unsafe_value.map(|error| format!("these parameters are safe only for tests: {error}"));
    slow_blocks(parameters).into_iter().chain(unsafe_value).collect()
}

/// Returns a warning if executing a full block may take a large part of the time-out.
pub(super) fn slow_blocks(parameters: &Parameters) -> Option<String> {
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
