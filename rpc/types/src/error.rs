//! The errors that a node returns, and the errors of verifying a response.

use crate::health_status::HealthStatus;
use crate::json;
use quorate_types::proof::{Proof, ProofError};
use quorate_types::text::shown;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::time::Duration;

/// An error response from a node. The manual lists all codes and reasons in `docs/reference/errors.md`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{} ({}, code {code})", shown(.message), shown(self.reason()))]
pub struct RpcError {
    /// The numeric error code. A code never changes its meaning.
    pub code: i32,
    /// A description for people. Do not match on it, because it may change between releases.
    pub message: String,
    /// An object with the field `reason` and any further details of the error.
    #[serde(default)]
    pub data: Value,
}

impl RpcError {
    /// Returns the error's stable name, such as `wrong_nonce`, or `unknown` if the node sent none.
    #[must_use]
    pub fn reason(&self) -> &str {
        self.data.get("reason").and_then(Value::as_str).unwrap_or("unknown")
    }

    /// Returns how long to wait before retrying the same request, or `None` if waiting is not known to help.
    #[must_use]
    pub fn retry_after(&self) -> Option<Duration> {
        let number = |name: &str| self.data.get(name).and_then(Value::as_u64);
        let delay = number("retry_after").map(Duration::from_secs);
        let delay = delay.or_else(|| number("retry_after_ms").map(Duration::from_millis));
        // Some temporary errors carry no retry delay, so use a default.
        delay.or_else(|| match self.reason() {
            // The node has found that the transaction can never be committed.
            "commit_timeout" if self.data["known"] == "never" => None,
            "stopping" | "timeout" | "commit_timeout" | "disk_low" => Some(Duration::from_secs(1)),
            _ => None,
        })
    }

    /// Returns the node's health if a `not_found` error is about a latest state that may be out of date.
    #[must_use]
    pub fn stale(&self) -> Option<HealthStatus> {
        HealthStatus::deserialize(self.data.get("stale")?).ok()
    }

    /// Returns the unverified proof of absence in a `not_found` error. It is present only if the request set `prove`.
    #[must_use]
    pub fn proof(&self) -> Option<Box<Proof>> {
        let proof = self.data.get("proof").filter(|_| self.reason() == "not_found")?;
        json::read(proof).ok().map(Box::new)
    }
}

/// The reason why a response or a proof file could not be verified.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unproven {
    /// The node returned an error that contains no proof.
    #[error("the node returned an error without a proof: {0}")]
    Rpc(#[from] RpcError),
    /// The proof is missing, is invalid or does not match the response. Do not trust the response, and query another
    /// node.
    #[error("cannot verify the response: {0}")]
    Proof(#[from] ProofError),
    /// The file is not a well-formed proof file or fork evidence file. The text gives the cause.
    #[error("invalid proof file: {0}")]
    Saved(String),
}
