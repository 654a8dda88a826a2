//! The operations that read, prove and verify a contract's variables, code and logs.
//!
//! A verifier names the contract and the variable itself. The path that a proof file carries is never used.

use crate::contracts::{contract, logs, values};
use crate::marked;
use crate::tasks::{Outcome, argument};
use crate::trust::{proof_file, unverified};
use quorate_sdk::abi::storage::{Layout, Variable, known_slots};
use quorate_sdk::api::block::Tx;
use quorate_sdk::api::contracts::{ContractStorage, FullContractCode};
use quorate_sdk::api::{At, Call, SavedProof};
use quorate_sdk::types::Address;
use quorate_sdk::types::receipt::Event;
use quorate_sdk::{Client, Error, Verified};
use serde_json::{Value, json};

/// A variable of a contract, as the arguments `contract`, `layout`, `name` and `keys` describe it.
struct Selection {
    address: Address,
    layout: Layout,
    path: String,
}

impl Selection {
    fn new(arguments: &Value) -> Result<Self, Error> {
        let address: Address = argument(arguments, "contract")?;
        let text = argument::<Option<String>>(arguments, "layout")?;
        let layout = Layout::of(address, text.as_deref().map(Layout::parse).transpose()?.as_ref())?;
        let mut path: String = argument(arguments, "name")?;
        for key in values(arguments, "keys")? {
            if key.is_array() || key.is_object() || key.is_null() {
                return Err(Error::invalid("a key must be an integer, an address, text, bytes or a Boolean"));
            }
            path = format!("{path}[{key}]");
        }
        // This reports a wrong name or key as the caller's mistake, and not as a fault of the proof.
        layout.slots(&path, &[])?;
        Ok(Self { address, layout, path })
    }

    fn json(&self, found: &Verified<Variable>) -> Value {
        let variable = &found.value;
        json!({
            "address": self.address.checksummed(),
            "path": variable.path,
            "type": variable.kind,
            "slot": variable.slot,
            "value": marked::stored(&variable.value_types, &variable.value),
            "height": found.height,
            "timestamp_ms": found.timestamp_ms,
        })
    }
}

fn height(arguments: &Value) -> Result<At, Error> {
    Ok(argument::<Option<At>>(arguments, "height")?.unwrap_or_default())
}

pub(crate) fn file_text(saved: &SavedProof) -> Value {
    format!("{:#}\n", json!(saved)).into()
}

pub(crate) async fn variable(client: &Client, arguments: &Value) -> Outcome {
    let one = Selection::new(arguments)?;
    Ok(one.json(
        &client.contract_variable(one.address, Some(&one.layout), &one.path, height(arguments)?).await?,
    ))
}

pub(crate) async fn prove_variable(client: &Client, arguments: &Value) -> Outcome {
    let one = Selection::new(arguments)?;
    Ok(file_text(
        &client.prove_variable(one.address, Some(&one.layout), &one.path, height(arguments)?).await?,
    ))
}

pub(crate) async fn prove_code(client: &Client, arguments: &Value) -> Outcome {
    Ok(file_text(&client.prove_code(argument(arguments, "contract")?, height(arguments)?).await?))
}

/// Verifies a proof file, and checks that it answers the method and is about the address, if one is given.
fn verified(arguments: &Value, method: &str, address: Option<Address>) -> Result<Verified<Value>, Error> {
    let (saved, trusted) = proof_file(arguments)?;
    let verified = saved.verify(trusted).map_err(unverified)?;
    if saved.method != method {
        return Err(unverified(format_args!("the file is a proof of {}, not of {method}", saved.method)));
    }
    if let Some(expected) = address {
        let actual: Address = argument(&verified.value, "address")?;
        if actual != expected {
            let actual = actual.checksummed();
            let expected = expected.checksummed();
            return Err(unverified(format_args!("the proof is about the address {actual}, not {expected}")));
        }
    }
    Ok(verified)
}

pub(crate) fn verify_variable(arguments: &Value) -> Outcome {
    let one = Selection::new(arguments)?;
    let Verified { value, height, timestamp_ms } =
        verified(arguments, ContractStorage::METHOD, Some(one.address))?;
    let value =
        known_slots(&value).and_then(|known| one.layout.read(&one.path, &known)).map_err(unverified)?;
    Ok(one.json(&Verified { value, height, timestamp_ms }))
}

pub(crate) fn verify_code(arguments: &Value) -> Outcome {
    let address: Address = argument(arguments, "contract")?;
    let Verified { value, height, timestamp_ms } =
        verified(arguments, FullContractCode::METHOD, Some(address))?;
    Ok(json!({
        "address": address.checksummed(),
        "code": { "#bytes": hex::encode_prefixed(crate::tasks::bytes(&value, "code")?) },
        "code_hash": value["code_hash"],
        "height": height,
        "timestamp_ms": timestamp_ms,
    }))
}

pub(crate) fn verify_logs(arguments: &Value) -> Outcome {
    let contract = contract(arguments)?;
    let Verified { value, height, timestamp_ms } = verified(arguments, Tx::METHOD, None)?;
    let logs = logs(&contract, &argument::<Vec<Event>>(&value["receipt"], "events")?);
    Ok(json!({ "transaction_id": value["id"], "logs": logs, "height": height, "timestamp_ms": timestamp_ms }))
}
