//! `eth_call`, `eth_estimateGas`, `eth_createAccessList` and `eth_fillTransaction` (rule C33 in
//! `docs/internals/contracts.md`).
//!
//! They run on low-priority threads. The gas limit bounds the time and memory of one run.

mod overlay;
mod request;
pub(crate) mod revert_reason;
mod simulation;

pub(crate) use overlay::Overlay;
pub(crate) use request::CallRequest;

use crate::accounts;
use crate::chain::objects::access_entries;
use crate::context::Context;
use crate::encoding::{Data, Json, Quantity, json};
use crate::error::{Error, Result};
use crate::params::BlockId;
use quorate_chain::RunResult;
use quorate_types::contracts::INPUT_BYTES_MAX;
use quorate_types::rules::intrinsic_gas;
use serde_json::{Value, json};
use simulation::Simulation;
use std::net::IpAddr;
use std::sync::Arc;

/// The gas that a call with value adds for its callee.
const CALL_STIPEND: u64 = 2_300;
/// The precision of a gas estimate. It exceeds the lowest sufficient gas limit by at most one part in this
/// number.
const ESTIMATE_PRECISION: u64 = 64;
/// The number of runs after which an access list is returned even if it still changes the call's path.
const ACCESS_LIST_RUNS: usize = 8;

/// Runs `method` on the state that the request names.
pub(crate) async fn simulate<T: Send + 'static>(
    context: &Arc<Context>,
    client: IpAddr,
    request: CallRequest,
    method: impl Fn(&mut Simulation<'_>) -> Result<T> + Send + 'static,
) -> Result<T> {
    let shared = Arc::clone(context);
    let job = move |deadline| {
        shared.chain.with_state(request.block, |view| {
            method(&mut Simulation::new(&shared, view, &request, deadline)?)
        })
    };
    context.calls.run(client, job).await
}

/// Returns the output of the call, which is the result of `eth_call`.
pub(crate) fn output(simulation: &mut Simulation<'_>) -> Result<Json> {
    // A *link* ties an Ethereum address to a native asset or account. Indexers call `balanceOf` at the block of each
    // `Transfer` log, which can predate the link, so a call to an asset also sees the links that were made later.
    simulation.show_later_links();
    json(&Data(simulation.outcome(simulation.run(simulation.call.gas)?.result)?.output))
}

/// Returns a gas limit that suffices in this second and in the next. A contract that keys its storage by `block.timestamp`
/// overwrites a slot in the second of its last call, but creates one afterwards, which costs more.
pub(crate) fn estimate_gas(simulation: &mut Simulation<'_>) -> Result<Quantity> {
    let gas = lowest_gas(simulation)?;
    if !simulation.leave_latest_second() {
        return Ok(Quantity(gas));
    }
    // A call that fails a second later, for example at a deadline, can still succeed now.
    Ok(Quantity(lowest_gas(simulation).map_or(gas, |later| later.max(gas))))
}

/// Searches for the lowest sufficient gas limit. That exceeds the gas that is spent, because a call forwards only 63/64
/// of the remaining gas, and because contracts can inspect it.
fn lowest_gas(simulation: &Simulation<'_>) -> Result<u64> {
    let call = &simulation.call;
    if call.input.len() > INPUT_BYTES_MAX {
        return Err(crate::submission::oversized(call.input.len()));
    }
    let first = simulation.run(call.gas)?;
    if matches!(&first.result, RunResult::Halted(reason) if reason.contains("out of gas")) {
        return Err(Error::rejected(format!("gas required exceeds allowance ({})", call.gas)));
    }
    let log_count = simulation.outcome(first.result)?.logs.len();
    // A contract that catches a failed inner call succeeds with too little gas, but then usually lacks its logs.
    let suffices = |gas| -> Result<bool> {
        Ok(
            matches!(simulation.run(gas)?.result, RunResult::Success(effects) if effects.logs.len() >= log_count),
        )
    };
    let intrinsic = intrinsic_gas(call.input, call.to.is_none(), &call.access_list);
    let is_plain = first.gas_spent == intrinsic;
    let mut guess = if is_plain { first.gas_spent } else { (first.gas_spent + CALL_STIPEND) * 64 / 63 };
    let mut too_low = first.gas_spent.saturating_sub(1);
    let mut enough = call.gas;
    while enough.saturating_sub(too_low) > enough / ESTIMATE_PRECISION {
        guess = guess.min(too_low.midpoint(enough));
        if suffices(guess)? {
            enough = guess;
        } else {
            too_low = guess;
        }
        guess = too_low * 2;
    }
    // An operation of the service can use less gas than an Ethereum transaction with its input must have.
    Ok(enough.max(intrinsic))
}

/// Returns the result of `eth_createAccessList`. A list can change the call's path, so the call runs until the list is
/// stable.
pub(crate) fn access_list(simulation: &mut Simulation<'_>) -> Result<Json> {
    let mut list = simulation.call.access_list.clone();
    let (mut run, mut accessed) = simulation.run_with_accesses(list.clone())?;
    for _ in 1..ACCESS_LIST_RUNS {
        if accessed == list {
            break;
        }
        list = accessed;
        (run, accessed) = simulation.run_with_accesses(list.clone())?;
    }
    let mut result = json!({ "accessList": access_entries(list), "gasUsed": Quantity(run.gas_used) });
    let has_started = run.gas_used > 0;
    match simulation.outcome(run.result) {
        Err(error) if has_started => result["error"] = error.message.into(),
        outcome => drop(outcome?),
    }
    json(&result)
}

/// Fills in the missing nonce, gas limit, chain id and fees of an unsigned transaction. Fees that the request
/// offers are kept, and without any they are zero.
pub(crate) async fn fill_transaction(
    context: &Arc<Context>,
    client: IpAddr,
    request: CallRequest,
) -> Result<Value> {
    let given = request.transaction.clone();
    let chain_id = context.chain.chain_id()?;
    // The type is 0 for a legacy transaction, 1 for EIP-2930 and 2 for EIP-1559.
    let kind = match given.r#type {
        Some(Quantity(kind @ 0..=2)) => kind,
        Some(_) => return Err(Error::rejected("transaction type not supported")),
        None if given.gas_price.is_some() => given.access_list.is_some().into(),
        None => 2,
    };
    if let Some(found) = given.chain_id.filter(|found| found.0 != chain_id) {
        return Err(crate::submission::wrong_chain(found.0, chain_id));
    }
    let nonce = match given.nonce {
        Some(nonce) => nonce,
        None => accounts::nonce(context, given.from.unwrap_or_default(), BlockId::Pending).await?,
    };
    let gas = match given.gas {
        Some(gas) => gas,
        None => simulate(context, client, request.for_transaction(), estimate_gas).await?,
    };
    let mut filled = json!({
        "type": Quantity(kind),
        "chainId": Quantity(chain_id),
        "nonce": nonce,
        "gas": gas,
        "to": given.to,
        "value": given.value.unwrap_or_default(),
        "input": Data(given.input()),
        "gasPrice": given.gas_price.unwrap_or_default(),
    });
    if kind == 2 {
        filled["maxFeePerGas"] =
            json!(given.max_fee_per_gas.or(given.max_priority_fee_per_gas).unwrap_or_default());
        filled["maxPriorityFeePerGas"] = json!(given.max_priority_fee_per_gas.unwrap_or_default());
    }
    if kind > 0 {
        filled["accessList"] = json!(given.access_list.unwrap_or_default());
    }
    Ok(json!({ "tx": filled }))
}
