//! Simulates a call of the registry (memberships and chain settings) or of the service (an application that is compiled
//! into the node) outside a block. Both are native code, which the EVM cannot reach.

use super::{registry_calls, service_calls};
use crate::engine::{Call, ContractEngine, Environment, Run};
use crate::pending_state::Draft;
use quorate_types::contracts::{REGISTRY, SERVICE};
use quorate_types::ids::{Height, TimestampMs};
use quorate_types::rules::ProtocolVersion;
use quorate_types::state::{ContractReader, StateError, StateReader};

/// Returns the outcome that a call of the registry or the service would have as the only step of a transaction, as `eth_call`
/// needs it. Returns `None` if the call is one for the EVM. The state does not change.
///
/// # Errors
/// Fails if the state cannot be read, or if the engine lacks the chain's service.
#[doc(hidden)]
pub fn simulate_native_call(
    engine: &dyn ContractEngine,
    state: &dyn StateReader,
    environment: &Environment,
    call: &Call<'_>,
) -> Result<Option<Run>, StateError> {
    if !matches!(call.to, Some(REGISTRY | SERVICE)) || !ProtocolVersion::after(state)?.system_contracts {
        return Ok(None);
    }
    let parameters = state.parameters()?;
    // The environment has only whole seconds, so the time is rounded up.
    let time = TimestampMs(environment.timestamp.saturating_add(1).saturating_mul(1_000));
    let mut draft = Draft::new(state, ProtocolVersion::after(state)?, &parameters, Height::ZERO, time, 1)?;
    let actor = state.address_owner(call.sender)?.unwrap_or_else(|| call.sender.account());
    if call.to == Some(REGISTRY) {
        return registry_calls::run(&mut draft, actor, call, &[actor]).map(Some);
    }
    draft.contracts.service = engine.services().of_chain(state)?;
    service_calls::run(&mut draft, actor, call, None).map(Some)
}
