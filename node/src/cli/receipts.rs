//! Formats the outcome of a failed transaction.

use quorate_types::receipt::ExecutionError;
use serde_json::json;

/// Why a transaction failed: the name that programs know, and what it means.
pub(crate) fn failure(error: ExecutionError) -> String {
    format!("{}: {error}", json!(error).as_str().unwrap_or_default())
}
