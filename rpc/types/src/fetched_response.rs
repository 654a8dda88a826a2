//! Turns a response that was fetched with `prove=true` into a saved proof, which is a file that can be
//! verified offline.
//!
//! A response does not repeat its request, so the method and the parameters are derived from its fields. The verifier then
//! checks the response against them, and `quorate proof verify` prints them, so a wrong guess cannot mislead.

use crate::{RpcError, SavedProof};
use quorate_types::proof::Content;
use quorate_types::state::StateKey;
use serde::Deserialize;
use serde_json::{Value, json};

/// The rules for recognising a response. Each has a field that identifies the method, the method's name, and
/// the response fields that hold its parameters.
const METHODS: [(&str, &str, &[&str]); 24] = [
    ("display_name", "account_name", &["address"]),
    ("installed", "registry_settings", &[]),
    ("consented", "membership", &["address"]),
    ("office", "asset_controls", &["id", "holder"]),
    ("beneficiary", "hold", &["id"]),
    ("holds", "holds", &["address", "offset"]),
    ("terms", "collection", &["collection"]),
    ("commitment", "collection_record", &["collection", "commitment"]),
    ("code", "contract_code", &["address"]),
    ("ethereum_address", "ethereum_address", &["address"]),
    ("evm_chain_id", "contract_settings", &[]),
    ("balances", "account", &["address"]),
    ("symbol", "asset", &["id"]),
    ("state_bytes", "organisation", &["id"]),
    ("namespace", "data", &["namespace", "key"]),
    ("anchored", "document", &["account", "digest"]),
    ("key", "query_state", &["key"]),
    ("receipt", "tx", &["id"]),
    ("receipts", "block_results", &["height"]),
    ("transactions", "block", &[]),
    ("header", "header", &[]),
    ("taken_ms", "seat", &["identity"]),
    ("decided_ms", "rules", &[]),
    ("timeout_base_ms", "consensus_params", &[]),
];

/// Returns the body of a REST or JSON-RPC response without any envelope.
#[must_use]
pub fn body(response: &Value) -> &Value {
    response.get("result").filter(|_| response.get("jsonrpc").is_some()).unwrap_or(response)
}

/// Converts a REST or JSON-RPC response into a proof file. The result has no validator set changes yet.
///
/// # Errors
/// Fails if the response has no proof, or if its request cannot be derived from it.
pub fn to_saved(response: &Value) -> Result<SavedProof, String> {
    if let Some(error) = response.get("error") {
        return absence(RpcError::deserialize(error).map_err(|error| error.to_string())?);
    }
    let result = body(response);
    if result.get("proof").is_none() {
        return Err("it is neither a saved proof nor a response with a proof. Add prove=true to the request"
            .to_owned());
    }
    let (method, mut params) = request(result)
        .ok_or("the request cannot be derived from this response. Use `quorate proof save`")?;
    // A response about a contract repeats this request flag, which derives an asset's code and slots as protocol version 4 does.
    if result["version_4"] == true {
        params["version_4"] = true.into();
    }
    Ok(SavedProof::new(method, params, Ok(result.clone())))
}

fn request(result: &Value) -> Option<(&'static str, Value)> {
    // These responses do not contain their parameters as plain fields, so `METHODS` cannot describe them.
    if let Some(validators) = result["validators"].as_array() {
        // Find a page size, of at most 100, with which a page starts at the first index. The last page may be shorter than
        // that size.
        let first = validators.first()?["index"].as_u64()?;
        let per_page = (validators.len() as u64..=100).find(|size| first.is_multiple_of(*size))?;
        return Some(("validators", json!({ "page": first / per_page + 1, "per_page": per_page })));
    }
    if let Some(slots) = result["slots"].as_array() {
        let slots: Vec<_> = slots.iter().map(|entry| &entry["slot"]).collect();
        return Some(("contract_storage", json!({ "address": result["address"], "slots": slots })));
    }
    if let Some(records) = result["records"].as_array() {
        let from = records.first().map(|record| &record["commitment"]);
        let params =
            json!({ "collection": result["collection"], "from": from, "limit": records.len().max(1) });
        return Some(("collection_records", params));
    }
    if let Some(organisation) = result["descriptor"].get("organisation") {
        return Some(("vaults", json!({ "organisation": organisation })));
    }
    let (_, method, fields) = METHODS.iter().find(|(sign, ..)| result.get(sign).is_some())?;
    let mut params: Value = fields.iter().map(|name| (*name, result[name].clone())).collect();
    if let Some(height) = result["header"].get("height") {
        params["height"] = height.clone();
    }
    Some((method, params))
}

/// Converts a `not_found` error with a proof of absence. The request is derived from the state key that has no value.
fn absence(error: RpcError) -> Result<SavedProof, String> {
    let proof = error.proof().ok_or_else(|| format!("it is an error without a proof: {error}"))?;
    let Content::State(entries) = &proof.content else {
        return Err("its proof is not about the state".to_owned());
    };
    let (method, params) = match entries.iter().find(|entry| entry.value.is_none()).map(|entry| &entry.key.0)
    {
        Some(StateKey::Account(address)) => ("account", json!({ "address": address })),
        Some(StateKey::Asset(id)) => ("asset", json!({ "id": id })),
        Some(StateKey::Organisation(id)) => ("organisation", json!({ "id": id })),
        Some(StateKey::Data(namespace, key)) => ("data", json!({ "namespace": namespace, "key": key })),
        Some(StateKey::Document(account, digest)) => {
            ("document", json!({ "account": account, "digest": digest }))
        }
        _ => return Err("the request cannot be derived from this error. Use `quorate proof save`".to_owned()),
    };
    Ok(SavedProof::new(method, params, Err(error)))
}
