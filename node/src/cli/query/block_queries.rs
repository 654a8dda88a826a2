//! Reads a block or a transaction, with a proof if the command has `--genesis`, and prints it.

use super::state_queries::age;
use crate::cli::amounts::Units;
use crate::cli::node_address::NodeAddress;
use crate::cli::trust::Trust;
use crate::error::CliError;
use quorate_platform::output::Output;
use quorate_rpc_client::types::block::BlockCall;
use quorate_rpc_client::types::call::Provable;
use quorate_rpc_client::types::epochs::Epochs;
use quorate_types::proof::LightClient;
use quorate_types::{Epoch, TimestampMs};
use serde_json::json;

/// Queries a block or a part of one, verifies it if a genesis document is given, and prints it. `text`
/// returns the block's time and the formatted result.
pub(super) fn block<C: BlockCall>(
    node: &NodeAddress,
    trust: &Trust,
    call: C,
    text: impl FnOnce(&C::Value, &Units, Option<&LightClient>) -> (TimestampMs, String),
    output: Output,
) -> Result<(), CliError> {
    let Some(mut client) = trust.client(node)? else {
        if output.is_json() {
            return Ok(output.answer("", &node.client()?.call(C::METHOD, &json!(call))?)?);
        }
        let (value, _) = node.client()?.ask(&call)?.split();
        let (at, text) = text(&value, &Units::of(&trust.session(node)?)?, None);
        return Ok(output.text(&format!("{text}created {} ago", age(at)))?);
    };
    if !output.is_json() {
        client = client.reporting(headers_left);
    }
    let found = trust.ask(&mut client, |client| client.block(call))?;
    let json = json!({ "height": found.height, "timestamp_ms": found.timestamp_ms, "value": found.value });
    if output.is_json() {
        return Ok(output.answer("", &json)?);
    }
    let (_, text) = text(&found.value, &Units::of(&trust.session(node)?)?, Some(client.trusted()));
    Ok(output.text(&format!(
        "{text}proven for height {}, created {} ago",
        found.height,
        age(found.timestamp_ms)
    ))?)
}

/// Prints a progress line for every 10,000 headers that remain to be verified. It is called once per page of
/// 100.
fn headers_left(left: u64) {
    if left >= 10_000 && left % 10_000 < 100 {
        Output::new(false).progress(&format!(
            "verifying the headers from this block to the end of its epoch: {left} remaining"
        ));
    }
}

/// Returns the names of an epoch's validators by index, from the light client if there is one and otherwise
/// from the node. Older nodes do not provide them.
pub(super) fn names(node: &NodeAddress, trusted: Option<&LightClient>, epoch: Epoch) -> Option<Vec<String>> {
    if let Some(trusted) = trusted {
        return Some(
            trusted.validators(epoch).ok()?.validators().iter().map(|seat| seat.name.to_string()).collect(),
        );
    }
    let found = node.client().ok()?.ask(&Epochs { before: Some(epoch.next()), per_page: 1 }).ok()?;
    Some(found.epochs.into_iter().find(|one| one.epoch == epoch)?.names)
}
