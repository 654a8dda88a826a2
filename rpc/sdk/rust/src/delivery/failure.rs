//! Classifies the errors that decide whether a request is repeated.

use quorate_rpc_types::RpcError;
use quorate_types::proof::ProofError;

/// The reasons of API errors that describe one node's condition.
const NODE_REASONS: [&str; 21] = [
    "behind",
    "busy",
    "commit_timeout",
    "disk_low",
    "forbidden",
    "fork",
    "host_refused",
    "internal",
    "not_found",
    "not_indexed",
    "not_provable",
    "origin_refused",
    "pool_full",
    "pruned",
    "rate_limited",
    "response_too_large",
    "stale",
    "stopping",
    "timeout",
    "unauthenticated",
    "unknown_method",
];

/// The JSON-RPC code for a method that the server lacks.
const METHOD_NOT_FOUND: i32 = -32601;

/// The error type of a client.
pub trait Failure: From<ProofError> + Send {
    /// Creates the temporary error for a transaction that a node does not report as committed.
    fn not_committed(message: String) -> Self;

    /// Returns the error that the node sent, or `None` if it sent no valid response.
    fn rpc(&self) -> Option<&RpcError>;

    /// Checks whether the cause may pass by itself.
    fn is_temporary(&self) -> bool;

    /// Checks whether the node may have accepted a submitted transaction in spite of this error.
    fn may_have_arrived(&self) -> bool;
}

/// Checks whether another node might give a different result.
#[must_use]
pub(crate) fn is_node_specific(error: &RpcError) -> bool {
    NODE_REASONS.contains(&error.reason()) || is_wrong_url(error)
}

/// Checks whether the URL leads to something other than the native API of the client's chain.
#[must_use]
pub(crate) fn is_wrong_url(error: &RpcError) -> bool {
    match error.reason() {
        "wrong_chain" | "method_not_allowed" => true,
        // A node gives the same reason for a method that it lacks.
        "unknown_method" => error.message.contains("API path"),
        // Other JSON-RPC servers, such as a node's Ethereum API, give no reason.
        "unknown" => error.code == METHOD_NOT_FOUND,
        _ => false,
    }
}

/// Checks whether a submission failed for a cause that an earlier copy of the same transaction would explain.
#[must_use]
pub fn is_nonce_conflict(error: &RpcError) -> bool {
    match error.reason() {
        "duplicate" | "already_committed" | "nonce_taken" | "wrong_nonce" | "expired" => true,
        // The field `known` has the transaction's status at the moment when the node stopped waiting.
        "commit_timeout" => error.data["known"] != "pending",
        _ => false,
    }
}

/// Checks whether the error leaves open that the request has taken effect, or still will.
#[must_use]
pub fn may_be_done(error: &RpcError) -> bool {
    match error.reason() {
        // The node can fail while it waits for the commit of a transaction that it has accepted.
        "busy" | "timeout" | "stopping" | "response_too_large" | "internal" => true,
        "duplicate" | "already_committed" => true,
        "commit_timeout" => error.data["known"] != "never",
        _ => false,
    }
}

pub(crate) fn has_reason(error: &impl Failure, reason: &str) -> bool {
    error.rpc().is_some_and(|rpc| rpc.reason() == reason)
}
