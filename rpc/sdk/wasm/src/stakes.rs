//! Decides what is at stake if the SDK that runs this module (the host) abandons an operation, for example because its
//! caller was interrupted. The host must then report that the outcome is unknown, and whether a retry is safe.

use serde_json::{Value, json};

/// Describes an operation that can submit a transaction, or an organisation's consent to erase a private record.
#[derive(Clone, Copy)]
pub(crate) struct Stake {
    /// Whether the operation can submit nothing until a signer has signed.
    pub(crate) awaits_signature: bool,
    retry_safe: bool,
    is_erasure: bool,
}

impl Stake {
    /// The stake of an operation that submits what is already signed.
    pub(crate) const PRESIGNED: Self = Self { awaits_signature: false, retry_safe: true, is_erasure: false };

    /// Returns `None` for an operation that submits nothing.
    pub(crate) fn of(operation: &str, arguments: &Value) -> Option<Self> {
        let has_key = |transaction: &Value| !transaction["idempotency_key"].is_null();
        let unsigned = |retry_safe| Some(Self { awaits_signature: true, retry_safe, is_erasure: false });
        match operation {
            "send" | "send_call" => unsigned(has_key(arguments)),
            "send_many" => unsigned(arguments["transactions"].as_array()?.iter().all(has_key)),
            "replace" => unsigned(has_key(arguments) || arguments["steps"] == json!([])),
            // These pay nothing.
            "skip_nonce"
            | "request_payments"
            | "request_cancellation"
            | "request_withdraw"
            | "request_withdraw_all" => unsigned(true),
            "submit" | "request_submit" => Some(Self::PRESIGNED),
            "private_erase" => Some(Self { is_erasure: true, ..Self::PRESIGNED }),
            "ethereum_request" => unsigned(false),
            _ => None,
        }
    }

    /// Returns the stake after a request for a signature.
    pub(crate) const fn signed(self) -> Self {
        Self { awaits_signature: false, ..self }
    }

    /// Returns the field `stake` of an output frame.
    pub(crate) fn to_json(self) -> Value {
        let message = match (self.is_erasure, self.retry_safe) {
            (true, _) => "The vault may have recorded the consent",
            (false, true) => "Its transaction may have been committed, or may still be",
            (false, false) => {
                "Its transaction may have been committed, or may still be. Do not repeat the call, because that could \
                 pay twice"
            }
        };
        json!({ "retry_safe": self.retry_safe, "message": message })
    }
}
