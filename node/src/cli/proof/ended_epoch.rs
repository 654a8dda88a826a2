//! Finds out whether a proof relies on the signatures of former validators.

use quorate_rpc_client::SavedProof;
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::statement::{Boundary, StatementOf};
use quorate_types::Epoch;
use quorate_types::proof::LightClient;
use serde::Deserialize;
use serde_json::json;

/// Returns the earliest epoch whose signatures a verified proof relies on, if that epoch has ended. An
/// account statement starts with its opening balance, which can be much older than its latest block.
pub(super) fn ended_epoch(saved: &SavedProof, trusted: &LightClient) -> Option<Epoch> {
    let earliest = if saved.method == StatementOf::METHOD {
        let opening = Boundary::deserialize(&json!(saved)["result"]["evidence"]["opening"]).ok()?;
        opening.block.or(opening.next)?
    } else {
        saved.proof().ok()?.block
    };
    Some(earliest.header.epoch).filter(|epoch| *epoch < trusted.epoch())
}
