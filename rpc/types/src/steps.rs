//! Reads the steps (instructions) of a transaction from JSON that a person or a program has written.
//!
//! Steps are written as the API returns them, so byte strings are hexadecimal. Each such field also has a text form, such
//! as `memo_text`. A [`StepInput`] has its amounts in smallest units, and a [`WrittenStep`] may also give them with a unit.
//! Both also accept an [`Operation`](crate::operations::Operation) of protocol version 4, which becomes a `call_contract`
//! step.

mod operation;
mod written;

pub use written::{WrittenStep, amount_fields, read_steps};

use crate::call::custom_schema;
use crate::payees::token_payee;
use crate::time::Time;
use quorate_types::codec::List;
use quorate_types::{AccountId, Instruction, Step};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

/// The fields of instructions that hold bytes.
pub const BYTE_FIELDS: [&str; 4] = ["memo", "key", "value", "metadata"];

/// Returns the fields that hold bytes in an instruction of the given type, if it has them.
pub fn byte_fields(instruction: &str) -> impl Iterator<Item = &'static str> + use<> {
    // The `value` of a contract call is an amount.
    let has_bytes = instruction != "call_contract";
    let operation = (instruction == "call_service").then_some("operation");
    BYTE_FIELDS.into_iter().filter(move |_| has_bytes).chain(operation)
}

/// Returns the fields that a request may leave out of an instruction of the given type, with their values.
#[must_use]
pub fn default_fields(instruction: &str) -> Vec<(&'static str, Value)> {
    match instruction {
        "transfer" => vec![("memo", json!(""))],
        "anchor_document" => vec![("metadata", json!(""))],
        "create_asset" => vec![("rules", json!({}))],
        // A gas limit of 0 makes the command line and the SDKs estimate it.
        "call_contract" => vec![("value", json!("0")), ("gas", json!(0)), ("input", json!(""))],
        "set_delegate" => vec![("mint_limit", json!("0"))],
        _ => Vec::new(),
    }
}

/// Converts a `time_ms` or `deadline_ms` that is a date, and the `id` of a `link_address` instruction if it is
/// given as an address, into the forms that the API returns.
fn convert_readable_fields(fields: &mut Map<String, Value>) -> Result<(), String> {
    for name in ["time_ms", "deadline_ms"] {
        if let Some(value) = fields.get_mut(name)
            && let Some(text) = value.as_str()
        {
            *value = json!(text.parse::<Time>()?.start());
        }
    }
    if fields.get("kind").is_some_and(|kind| kind == "account")
        && let Some(value) = fields.get_mut("id")
        && let Some(text) = value.as_str()
    {
        *value = json!(text.parse::<AccountId>().map_err(|error| error.to_string())?);
    }
    Ok(())
}

/// Replaces the text form of each byte field with the hexadecimal form, and returns the names of these fields. It
/// also converts times and addresses that are written for people.
///
/// # Errors
/// Fails if a field is given in both forms, or if a form has the wrong type or is not hexadecimal.
pub fn encode_text_fields(fields: &mut Map<String, Value>) -> Result<Vec<&'static str>, String> {
    convert_readable_fields(fields)?;
    let mut encoded = Vec::new();
    for name in byte_fields(fields.get("type").and_then(Value::as_str).unwrap_or_default()) {
        match (fields.remove(&format!("{name}_text")), fields.get(name)) {
            (Some(_), Some(_)) => return Err(format!("give either `{name}` or `{name}_text`, not both")),
            (Some(Value::String(text)), None) => {
                fields.insert(name.to_owned(), hex::encode(text).into());
                encoded.push(name);
            }
            (Some(_), None) => return Err(format!("`{name}_text` must be text in quotes")),
            (None, Some(Value::String(digits))) => {
                hex::decode(digits).map_err(|error| {
                    format!("`{name}` must be hex ({error}). To give text, use `{name}_text` instead")
                })?;
            }
            (None, _) => {}
        }
    }
    Ok(encoded)
}

/// A transaction step (an instruction with the account that it acts for) in a request. It accepts the text
/// forms of byte fields, and rejects unknown fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Map<String, Value>")]
pub struct StepInput(pub Step);

impl TryFrom<Map<String, Value>> for StepInput {
    type Error = String;

    fn try_from(mut fields: Map<String, Value>) -> Result<Self, String> {
        // Generated clients send optional fields as null.
        fields.retain(|_, value| !value.is_null());
        // A contract call may have the extra field `payee`, which repeats the recipient of an ERC-20 transfer as the user
        // wrote it. The encoded input does not show whether that address had a checksum.
        let is_call = fields.get("type").is_some_and(|kind| kind == "call_contract");
        let payee = if is_call { fields.remove("payee") } else { None };
        let names: Vec<String> = fields.keys().cloned().collect();
        let as_text = encode_text_fields(&mut fields)?;
        let kind = fields.get("type").and_then(Value::as_str).unwrap_or("a").to_owned();
        for (name, value) in default_fields(&kind) {
            fields.entry(name).or_insert(value);
        }
        let fields = Value::Object(fields);
        let invalid = |cause: String| format!("invalid {kind} step: {cause}");
        let mut step = match crate::json::read::<Step>(&fields) {
            Ok(step) => step,
            Err(error) => return operation::read(&kind, &fields, &error).map(Self).map_err(invalid),
        };
        let known = json!(step);
        let is_known = |name: &str| {
            let encoded = name.strip_suffix("_text").filter(|field| as_text.contains(field));
            known.get(encoded.unwrap_or(name)).is_some()
        };
        if let Some(unknown) = names.iter().find(|name| !is_known(name)) {
            return Err(format!("a {kind} step has no field {unknown:?}"));
        }
        if let Some(payee) = payee
            && payee.as_str().and_then(|text| token_payee(&step.instruction, text)).is_none()
        {
            return Err(invalid(format!("the `payee` {payee} is not that of an ERC-20 transfer in `input`")));
        }
        sort_lists(&mut step.instruction);
        Ok(Self(step))
    }
}

/// Sorts a list by a key, as the chain requires for keys, members and signatures.
pub fn sort_list<T: Clone, K: Ord, const MIN: usize, const MAX: usize>(
    list: &mut List<T, MIN, MAX>,
    key: impl Fn(&T) -> K,
) {
    let mut sorted = list.to_vec();
    sorted.sort_unstable_by_key(key);
    // The length has not changed, so it is still within the bounds.
    *list = List::new(sorted).unwrap_or_else(|_| list.clone());
}

/// Sorts the lists of an instruction that a request may give in any order.
fn sort_lists(instruction: &mut Instruction) {
    match instruction {
        Instruction::SetAccountKeys { keys, .. } => sort_list(keys, |key| key.key),
        Instruction::SetVaults { descriptor, .. } => sort_list(&mut descriptor.vaults, |vault| vault.key),
        Instruction::SetCollection { terms, signatures, .. } => {
            sort_list(&mut terms.members, |member| member.organisation);
            sort_list(signatures, |signed| signed.organisation);
        }
        _ => {}
    }
}

// The OpenAPI and OpenRPC documents derive the referenced schema from that of `Step`.
custom_schema!(StepInput, { "$ref": "#/components/schemas/StepInput" });

#[cfg(test)]
mod tests {
    use super::*;

    fn transfer(more: &Value) -> Result<Step, String> {
        let id = "ab".repeat(32);
        let mut step = json!({ "type": "transfer", "to": id, "asset": id, "amount": "1" });
        step.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        StepInput::deserialize(step).map(|input| input.0).map_err(|error| error.to_string())
    }

    #[test]
    fn a_memo_is_optional_and_has_a_text_form() {
        assert_eq!(transfer(&json!({ "memo_text": "2027" })), transfer(&json!({ "memo": "32303237" })));
        assert_eq!(transfer(&json!({ "memo_text": null, "actor": null })), transfer(&json!({ "memo": "" })));
        assert!(transfer(&json!({})).is_ok());
    }

    #[test]
    fn a_mistyped_field_is_rejected_and_not_ignored() {
        for (more, expected) in [
            (json!({ "actr": "ab".repeat(32) }), "has no field \"actr\""),
            (json!({ "memo": "Invoice 5" }), "use `memo_text`"),
            (json!({ "amount": 5 }), "invalid transfer step"),
        ] {
            assert!(transfer(&more).unwrap_err().contains(expected), "{more}");
        }
    }
}
