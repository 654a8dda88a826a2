//! Reads the statement in a verified proof, together with the limits of that proof.

use crate::cli::query::bad_response;
use crate::cli::statement::Assurance;
use crate::error::CliError;
use quorate_rpc_client::SavedProof;
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::statement::{Boundary, Statement, StatementOf};
use quorate_types::Epoch;
use quorate_types::proof::LightClient;
use serde::Deserialize;
use serde_json::{Value, json};

/// Returns the earliest epoch whose signatures a verified proof relies on, if that epoch has ended. A statement starts
/// with its opening balance, which can be much older than its latest block.
pub(crate) fn ended_epoch(saved: &SavedProof, trusted: &LightClient) -> Option<Epoch> {
    let earliest = if saved.method == StatementOf::METHOD {
        let opening = Boundary::deserialize(&json!(saved)["result"]["evidence"]["opening"]).ok()?;
        opening.block.or(opening.next)?
    } else {
        saved.proof().ok()?.block
    };
    Some(earliest.header.epoch).filter(|epoch| *epoch < trusted.epoch())
}

/// Converts the value of a verified proof.
pub(crate) fn verified_statement(value: &Value) -> Result<(Statement, Assurance), CliError> {
    let statement = Statement::deserialize(value).map_err(bad_response)?;
    let unproven = Vec::deserialize(&value["unproven"]).map_err(bad_response)?;
    Ok((statement, Assurance::Verified(unproven)))
}
