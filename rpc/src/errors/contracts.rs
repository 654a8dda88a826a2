//! The API errors for contract calls that are rejected before they run.

use super::kinds::ErrorKind;
use quorate_types::contracts::ContractRejection;
use serde_json::{Value, json};

pub(super) const fn kind(reason: &ContractRejection) -> ErrorKind {
    match reason {
        ContractRejection::Disabled | ContractRejection::NoService => ErrorKind::ContractsDisabled,
        ContractRejection::Operation(_) => ErrorKind::Undecodable,
        ContractRejection::ChainId { .. } => ErrorKind::WrongEvmChain,
        ContractRejection::InitCode { .. } => ErrorKind::TransactionTooLarge,
        _ => ErrorKind::BadGasLimit,
    }
}

pub(super) fn data(reason: &ContractRejection) -> Value {
    match reason {
        ContractRejection::ChainId { expected, found } => json!({ "expected": expected, "found": found }),
        ContractRejection::InitCode { bytes, max } => json!({ "bytes": bytes, "max_bytes": max }),
        ContractRejection::IntrinsicGas { needed, .. } => json!({ "min_gas": needed }),
        ContractRejection::Work { work, max } => json!({ "work": work, "max_work": max }),
        ContractRejection::Operation(message) => json!({ "service_error": message }),
        _ => Value::Null,
    }
}
