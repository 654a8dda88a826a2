//! Reads an [`Operation`] that is written as a step, and converts it to its `call_contract` step.

use crate::json;
use crate::operations::Operation;
use quorate_types::{AccountId, Step};
use serde::Deserialize;
use serde_json::{Error, Value};

#[derive(Deserialize)]
struct OperationStep {
    actor: Option<AccountId>,
    gas: Option<u64>,
    #[serde(flatten)]
    operation: Operation,
}

/// Reads a step of the type `kind` as an operation, after reading it as an instruction has failed with `first`.
pub(super) fn read(kind: &str, fields: &Value, first: &Error) -> Result<Step, String> {
    // Serde reports an unknown `type` only by this text, which is followed by the valid names. If the type is neither an
    // instruction nor an operation, both lists are joined.
    let unknown_type = format!("unknown variant `{kind}`, expected one of ");
    if !first.to_string().starts_with(&unknown_type) {
        return Err(first.to_string());
    }
    let written: OperationStep =
        json::read(fields).map_err(|error| match error.to_string().strip_prefix(&unknown_type) {
            Some(operations) => format!("{first}, {operations}"),
            None => error.to_string(),
        })?;
    Ok(Step { actor: written.actor, instruction: written.operation.instruction_with_gas(written.gas) })
}
