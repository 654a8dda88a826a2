//! Reads an item of the state, with a proof if the command has `--genesis`, and prints it with its height.

use super::moment::{Moment, Selected};
use super::pruned::{explain_missing_state, explain_pruned};
use super::text_output;
use crate::cli::amounts::Units;
use crate::cli::node_address::NodeAddress;
use crate::cli::trust::Trust;
use crate::error::CliError;
use quorate_platform::output::Output;
use quorate_rpc_client::Verified;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::recovery::span;
use quorate_rpc_client::types::state::{StateAnswer, StateCall, Validators};
use quorate_types::validator::VALIDATORS_MAX;
use quorate_types::{Height, TimestampMs};
use serde::Deserialize;
use serde_json::{Value, json};

/// Formats the time since a block was created.
pub(crate) fn age(at: TimestampMs) -> String {
    span(quorate_platform::clock::now().0.saturating_sub(at.0))
}

/// The result of a state query.
pub(crate) struct Read<T> {
    pub(crate) value: Option<T>,
    height: Height,
    pub(crate) timestamp_ms: TimestampMs,
    is_proven: bool,
    /// The JSON output, which is the node's response or the verified value.
    json: Value,
}

pub(crate) fn read<C: StateCall + Clone>(
    node: &NodeAddress,
    trust: &Trust,
    call: C,
) -> Result<Read<C::Value>, CliError> {
    if let Some(mut client) = trust.client(node)? {
        let Verified { value, height, timestamp_ms } = trust.ask(&mut client, |client| client.state(call))?;
        let json = json!({ "height": height, "timestamp_ms": timestamp_ms, "value": value });
        return Ok(Read { value, height, timestamp_ms, is_proven: true, json });
    }
    let json: Value = node.client()?.call(C::METHOD, &json!(call))?;
    let answer = C::Answer::deserialize(&json);
    let answer = answer.map_err(|error| {
        CliError::Usage(format!(
            "cannot parse the node's response: {error}. The node may run an incompatible release"
        ))
    })?;
    let StateAnswer { value, height, timestamp_ms, .. } = answer;
    Ok(Read { value: Some(value), height, timestamp_ms, is_proven: false, json })
}

/// Runs a state query and prints its result. `call` creates the request for the height that `moment` selects.
pub(super) fn state<C: StateCall + Clone>(
    node: &NodeAddress,
    trust: &Trust,
    moment: Option<&Moment>,
    call: impl FnOnce(At) -> C,
    text: fn(&C::Value, &Units) -> String,
    output: Output,
) -> Result<(), CliError> {
    let text = |value: &C::Value, _| Ok(text(value, &Units::of(&trust.session(node)?)?));
    state_with_height(node, trust, moment, call, text, output)
}

/// Runs a state query as [`state`] does, and gives `text` the height of the result.
pub(super) fn state_with_height<C: StateCall + Clone>(
    node: &NodeAddress,
    trust: &Trust,
    moment: Option<&Moment>,
    call: impl FnOnce(At) -> C,
    text: impl FnOnce(&C::Value, Height) -> Result<String, CliError>,
    output: Output,
) -> Result<(), CliError> {
    let selected = moment.map_or_else(|| Ok(Selected::default()), |moment| moment.select(node, trust));
    let selected = selected.map_err(|error| explain_pruned(error, node))?;
    let call = call(selected.height);
    let mut read = read(node, trust, call.clone())
        .map_err(|error| explain_missing_state(error, node, selected.height))?;
    if read.is_proven && selected.note.is_some() {
        read.json["time_proven"] = json!(selected.is_proven);
    }
    show(&read, &call.name(), |value| text(value, read.height), output)?;
    Ok(selected.note.map_or(Ok(()), |note| output.text(&note))?)
}

/// Runs a query of the latest state, and prints its result only if `check` accepts it.
pub(crate) fn checked_state<C: StateCall + Clone>(
    node: &NodeAddress,
    trust: &Trust,
    call: &C,
    check: impl FnOnce(&C::Value) -> Result<(), CliError>,
    text: impl FnOnce(&C::Value) -> String,
    output: Output,
) -> Result<(), CliError> {
    let read = read(node, trust, call.clone())?;
    read.value.as_ref().map_or(Ok(()), check)?;
    show(&read, &call.name(), |value| Ok(text(value)), output)
}

fn show<T>(
    read: &Read<T>,
    name: &str,
    text: impl FnOnce(&T) -> Result<String, CliError>,
    output: Output,
) -> Result<(), CliError> {
    if output.is_json() {
        return Ok(output.answer("", &read.json)?);
    }
    let (height, age) = (read.height, age(read.timestamp_ms));
    let when =
        if read.is_proven { format!("proven for height {height}") } else { format!("at height {height}") };
    match &read.value {
        Some(value) => Ok(output.text(&format!("{}{when}, {age} ago", text(value)?))?),
        None => Ok(output.text(&format!("there is no {name}: {when}, {age} ago"))?),
    }
}

/// Prints all validators, fetching as many API pages of 100 as needed.
pub(super) fn validators(node: &NodeAddress, trust: &Trust, output: Output) -> Result<(), CliError> {
    let mut all = read(node, trust, Validators::default())?;
    let mut page = 2;
    while let Some(set) = &mut all.value
        && set.validators.len() < (set.total as usize).min(VALIDATORS_MAX)
    {
        let call = Validators { page, height: At::Height(all.height), ..Validators::default() };
        let more = read(node, trust, call)?;
        let Some(seats) = more.value.map(|set| set.validators).filter(|seats| !seats.is_empty()) else {
            break;
        };
        set.validators.extend(seats);
        // In a verified response, the value is nested under `value`.
        let place = if all.is_proven { "/value/validators" } else { "/validators" };
        if let Some(shown) = all.json.pointer_mut(place) {
            *shown = json!(set.validators);
        }
        page += 1;
    }
    show(&all, "validator set", |set| Ok(text_output::validators(set)), output)
}
