//! The operations (calls from the SDKs of other languages) that read a written amount, and that list a transaction's moved
//! amounts and its actions, such as forced transfers.

use crate::tasks::{Outcome, argument};
use quorate_sdk::Asset;
use quorate_sdk::api::block::ReceiptView;
use quorate_sdk::api::movements::Action;
use quorate_sdk::types::receipt::Event;
use serde_json::{Value, json};

/// Returns a written amount in smallest units.
pub(crate) fn read(arguments: &Value) -> Outcome {
    let asset: Asset = argument(arguments, "asset")?;
    let text: String = argument(arguments, "text")?;
    Ok(json!(asset.amount(&text)?.units))
}

/// Returns the movements of a committed `transaction` with this `receipt`.
pub(crate) fn movements(arguments: &Value) -> Outcome {
    let receipt: ReceiptView = argument(arguments, "receipt")?;
    Ok(json!(receipt.movements_of(&argument(arguments, "transaction")?)))
}

/// Returns the actions of a committed transaction with this `sender` and these `events`.
pub(crate) fn actions(arguments: &Value) -> Outcome {
    let events: Vec<Event> = argument(arguments, "events")?;
    Ok(json!(Action::all_of(argument(arguments, "sender")?, &events)))
}
