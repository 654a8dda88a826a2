//! Converts the SDK's results into replies.

use quorate_sdk::api::movements::Movement;
use quorate_sdk::{Error, Receipt, WholeStatement};
use serde_json::{Value, json};

pub(crate) fn outcome(result: Result<Value, Error>) -> Value {
    match result {
        Ok(value) => json!({ "ok": value }),
        Err(error) => json!({ "error": {
            "kind": error.kind(),
            "message": error.to_string(),
            "reason": error.reason().map_or_else(|| json!(error.receipt())["receipt"]["error"].take(), Value::from),
            "retry_safe": error.is_retry_safe(),
            "temporary": error.is_temporary(),
            "transaction": error.transaction().map(|transaction| hex::encode(transaction.bytes())),
        }}),
    }
}

fn movement(one: &Movement) -> Value {
    json!({
        "from": one.from,
        "to": one.to,
        "asset": one.asset,
        "units": one.amount,
        "memo": String::from_utf8_lossy(&one.memo),
        "reference": one.reference,
        "contract": one.contract,
    })
}

pub(crate) fn receipt(receipt: Receipt) -> Value {
    json!({
        "id": receipt.committed.id,
        "height": receipt.committed.height,
        "nonce": receipt.transaction.nonce,
        "repeated": receipt.repeated,
        "movements": receipt.movements().iter().map(movement).collect::<Value>(),
        "actions": receipt.actions().iter().map(|action| json!(action)["type"].take()).collect::<Value>(),
    })
}

pub(crate) fn statement(whole: WholeStatement) -> Value {
    let lines = whole.statement.movements.iter().map(|line| {
        json!({ "credit": line.credit, "units": line.amount, "memo": String::from_utf8_lossy(&line.memo) })
    });
    json!({
        "opening": whole.statement.opening.balance,
        "closing": whole.statement.closing.balance,
        "verified": whole.verified,
        "lines": lines.collect::<Value>(),
    })
}
