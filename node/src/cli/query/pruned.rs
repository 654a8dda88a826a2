//! Adds the next step to a node's error about pruned history.

use crate::cli::node_address::NodeAddress;
use crate::error::CliError;
use quorate_rpc_client::ClientError;
use quorate_rpc_client::types::block::HeaderAt;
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
