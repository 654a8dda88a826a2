//! Adds the next step to a node's error about pruned history.

use crate::cli::node_address::NodeAddress;
use crate::error::CliError;
use quorate_rpc_client::ClientError;
use quorate_rpc_client::types::block::HeaderAt;
use quorate_rpc_client::types::statement::StatementOf;
use quorate_rpc_client::types::sync::SyncOf;
use quorate_rpc_client::types::{At, Time};
use quorate_types::{Height, TimestampMs};

/// Adds the earliest time that the node can serve to an error with the reason `pruned`. Other errors are unchanged.
pub(crate) fn explain_pruned(mut error: CliError, node: &NodeAddress) -> CliError {
    if let CliError::Client(ClientError::Rpc(rpc)) | CliError::Refused(rpc) = &mut error
        && rpc.reason() == "pruned"
    {
        let time_of = |height| {
            let call = HeaderAt { height: At::Height(Height(height)), prove: false };
            let header = node.client().ok()?.ask(&call).ok()?.value.header;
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
pub(crate) fn explain_missing_state(mut error: CliError, node: &NodeAddress, at: At) -> CliError {
    if let CliError::Client(ClientError::Rpc(rpc)) | CliError::Refused(rpc) = &mut error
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
fn lacks_only_history(node: &NodeAddress, height: Height) -> bool {
    let Ok(client) = node.client() else { return false };
    // No method reports the setting, but a request for a statement checks it before anything else.
    client.ask(&SyncOf {}).is_ok_and(|sync| sync.first_block <= height.max(Height(1)))
        && client.ask(&StatementOf::default()).is_err_and(|error| error.reason() == Some("not_indexed"))
}
