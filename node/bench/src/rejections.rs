//! Classifies a node's rejection of a transaction as final or temporary.

use quorate_rpc_client::RpcError;
use serde_json::Value;
use std::time::Duration;

/// The retry delay after a rejection that does not specify one.
const PAUSE: Duration = Duration::from_millis(200);

/// What to do with a refused transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// The node already has the transaction.
    Taken,
    /// The rejection is temporary, so submit the same transaction again after this time.
    Again(Duration),
    /// The rejection is permanent.
    Final,
}

impl Verdict {
    /// Classifies a node's error response.
    pub(crate) fn of(error: &RpcError) -> Self {
        let number = |name: &str| error.data.get(name).and_then(Value::as_u64);
        match error.reason() {
            "duplicate" | "already_committed" => Self::Taken,
            // The nonce is too far ahead for the mempool, so the account's earlier transactions must be committed first.
            "wrong_nonce" if number("found") > number("expected") => Self::Again(PAUSE),
            "internal" => Self::Again(PAUSE),
            _ => error.retry_after().map_or(Self::Final, Self::Again),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_refusal_is_final_only_where_the_same_bytes_can_never_be_taken() {
        let of = |reason: &str, mut data: Value| {
            data["reason"] = json!(reason);
            Verdict::of(&RpcError { code: 0, message: String::new(), data })
        };
        assert_eq!(of("duplicate", json!({})), Verdict::Taken);
        assert_eq!(of("already_committed", json!({ "height": 3 })), Verdict::Taken);
        assert_eq!(of("pool_full", json!({ "retry_after": 1 })), Verdict::Again(Duration::from_secs(1)));
        assert_eq!(of("rate_limited", json!({ "retry_after": 1 })), Verdict::Again(Duration::from_secs(1)));
        assert_eq!(
            of("quota_spent", json!({ "retry_after_ms": 70 })),
            Verdict::Again(Duration::from_millis(70))
        );
        assert_eq!(of("quota_spent", json!({ "retry_after_ms": null })), Verdict::Final);
        assert_eq!(of("wrong_nonce", json!({ "expected": 1, "found": 9000 })), Verdict::Again(PAUSE));
        assert_eq!(of("wrong_nonce", json!({ "expected": 9, "found": 1 })), Verdict::Final);
        assert_eq!(of("invalid_signature", json!({})), Verdict::Final);
    }
}
