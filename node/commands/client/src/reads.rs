//! Reads the latest or an earlier state from a node, with proofs if the session has a genesis document, and explains why a
//! read has failed.

use crate::error::Error;
use crate::sdk::explain_stale;
use crate::session::Session;
use quorate_platform::clock::now;
use quorate_rpc_client::types::block::HeaderAt;
use quorate_rpc_client::types::contracts::{AnyAddress, EthereumAddress};
use quorate_rpc_client::types::node::HealthStatus;
use quorate_rpc_client::types::recovery::span;
use quorate_rpc_client::types::state::{StateAnswer, StateCall};
use quorate_rpc_client::types::statement::StatementOf;
use quorate_rpc_client::types::sync::SyncOf;
use quorate_rpc_client::types::{At, Call, RpcError, Time};
use quorate_rpc_client::{Client, ClientError, Verified};
use quorate_types::{Address, Height, TimestampMs};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::time::Duration;

/// The maximum number of attempts at one request while the node is busy, limits the client's rate, or has a
/// private data vault that is catching up.
const ATTEMPTS: usize = 5;

const LONGEST_PAUSE: Duration = Duration::from_secs(5);

/// Requests one page of many. It waits and retries if the node asks for that, so that a long download survives a rate limit.
pub(crate) fn fetch<T: DeserializeOwned>(client: &Client, method: &str, params: &Value) -> Result<T, Error> {
    retry(|| client.call(method, params))
}

fn retry<T>(request: impl Fn() -> Result<T, ClientError>) -> Result<T, Error> {
    for _ in 1..ATTEMPTS {
        match request() {
            Err(ClientError::Rpc(error))
                if matches!(error.reason(), "busy" | "rate_limited" | "vault_catching_up") =>
            {
                std::thread::sleep(error.retry_after().unwrap_or_default().min(LONGEST_PAUSE));
            }
            answer => return Ok(answer?),
        }
    }
    Ok(request()?)
}

/// Makes a typed call as [`fetch`] does.
pub(crate) fn ask<C: Call>(client: &Client, call: &C) -> Result<C::Answer, Error> {
    retry(|| client.ask(call))
}

/// Returns the error for a response that no correct node sends.
pub(crate) fn bad_response(cause: impl std::fmt::Display) -> Error {
    Error::Other(format!("the node's response is invalid: {cause}. Try another node").into())
}

/// Formats the time since a block was created.
pub fn age(at: TimestampMs) -> String {
    span(now().0.saturating_sub(at.0))
}

/// The result of a state query.
pub(crate) struct Read<T> {
    /// The item, with the block that was read. The item is `None` if it is proven not to exist.
    pub found: Verified<Option<T>>,
    /// The words that name the item after "there is no".
    pub name: String,
    /// The result in the form of the API's response, with the field `verified`.
    pub json: Value,
    /// A sentence that explains how the block relates to the requested time, or that the state may be out of date.
    pub note: Option<String>,
}

/// Runs a state query. Unlike [`Session::find`], it fails if a trusted node does not have the item, and if a verified state is
/// stale and the user has not accepted that.
/// A node is *trusted* if the session has no genesis document with which to verify its responses.
pub(crate) fn read<C: StateCall + Clone>(session: &Session, call: C) -> Result<Read<C::Value>, Error> {
    if let Some(found) =
        session.verified(async |node| node.state(call.clone()).await).map_err(explain_stale)?
    {
        let mut json = verified_json(&found);
        json["age_ms"] = json!(now().0.saturating_sub(found.timestamp_ms.0));
        return Ok(Read { found, name: call.name(), json, note: None });
    }
    let mut json: Value = session.node.call(C::METHOD, &json!(call))?;
    let StateAnswer { value, height, timestamp_ms, stale, .. } =
        C::Answer::deserialize(&json).map_err(|error| {
            Error::Usage(format!(
                "cannot parse the node's response: {error}. The node may run an incompatible release"
            ))
        })?;
    json["verified"] = false.into();
    let note = stale.map(stale_note);
    Ok(Read { found: Verified { value: Some(value), height, timestamp_ms }, name: call.name(), json, note })
}

/// Returns the sentence that goes with an unverified response which its node has marked as stale.
pub(crate) fn stale_note(health: HealthStatus) -> String {
    format!("This state may be out of date, because the node's health is {}.", health.name())
}

/// Returns a verified value in the form of the API's response, so that a genesis document does not change the form.
pub(crate) fn verified_json<T: Serialize>(found: &Verified<T>) -> Value {
    let mut json = json!(found.value);
    json["height"] = json!(found.height);
    json["timestamp_ms"] = json!(found.timestamp_ms);
    json["verified"] = true.into();
    json
}

/// Passes on the refusal of a state that its node has marked as stale, unless the user has accepted that.
pub(crate) fn check_current(session: &Session, checked: Result<(), RpcError>) -> Result<(), Error> {
    let refusal = checked.err().filter(|_| !session.risks.stale);
    refusal.map_or(Ok(()), |refusal| Err(explain_stale(Error::Refused(refusal))))
}

/// Returns the request for an Ethereum address and its owner at a height.
pub(crate) fn address_at(address: AnyAddress, height: At) -> EthereumAddress {
    let mut call = EthereumAddress::new(address);
    call.height = height;
    call
}

/// Returns whether an address has code, or `None` if the request fails. The response is not verified.
pub(crate) fn has_code(node: &Client, address: Address, height: At) -> Option<bool> {
    Some(node.ask(&address_at(AnyAddress::Ethereum(address), height)).ok()?.value.code_hash.is_some())
}

/// Adds the earliest time that the node can serve to an error with the reason `pruned`. Other errors are unchanged.
pub(crate) fn explain_pruned(mut error: Error, node: &Client) -> Error {
    if let Error::Client(ClientError::Rpc(rpc)) | Error::Refused(rpc) = &mut error
        && rpc.reason() == "pruned"
    {
        let time_of = |height| {
            let call = HeaderAt { height: At::Height(Height(height)), prove: false };
            let header = node.ask(&call).ok()?.value.header;
            // The proof of a statement needs a block before its period.
            Some(Time::from(TimestampMs(header.timestamp_ms.0.saturating_add(1))))
        };
        let advice = match rpc.data["first"].as_u64().and_then(time_of) {
            Some(time) => format!("Its history starts at {time}. For earlier times, use"),
            None => "For earlier data, use".to_owned(),
        };
        rpc.message = format!("{}. {advice} an archive node with `history` turned on", rpc.message);
    }
    error
}

/// Explains an error from reading the state at `at`. A node without `history` reports an older state as `pruned`, even
/// if it still has the blocks from which to rebuild it.
pub(crate) fn explain_missing_state(mut error: Error, node: &Client, at: At) -> Error {
    if let Error::Client(ClientError::Rpc(rpc)) | Error::Refused(rpc) = &mut error
        && rpc.reason() == "pruned"
        && let Some(height) = at.height().filter(|height| lacks_only_history(node, *height))
    {
        rpc.message = format!(
            "this node does not index history, so it cannot read the state at height {height}, although it still has \
             the blocks. Use another node, or ask its operator to set history = true"
        );
        return error;
    }
    explain_pruned(error, node)
}

/// Returns whether the node has the block at `height` and has `history` turned off.
fn lacks_only_history(node: &Client, height: Height) -> bool {
    // No method reports the setting, but a request for a statement checks it before anything else.
    node.ask(&SyncOf {}).is_ok_and(|sync| sync.first_block <= height.max(Height(1)))
        && node.ask(&StatementOf::default()).is_err_and(|error| error.reason() == Some("not_indexed"))
}
