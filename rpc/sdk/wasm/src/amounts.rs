//! The operations that read a written amount and list the amounts that a transaction moved.

use crate::tasks::{Outcome, argument};
use quorate_sdk::api::movements::Movement;
use quorate_sdk::types::Step;
use quorate_sdk::types::receipt::Event;
use quorate_sdk::{Asset, Error};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// Returns the `units` of a written amount, and a `warning` if it is ambiguous.
pub(crate) fn read(arguments: &Value) -> Outcome {
    let (asset, text): (Asset, String) = (argument(arguments, "asset")?, argument(arguments, "text")?);
    Ok(json!(asset.read_amount(&text, argument(arguments, "strict")?)?))
}

/// Returns the movements of a committed transaction with these `instructions` and `events`.
pub(crate) fn movements(arguments: &Value) -> Outcome {
    let steps: Vec<Step> = of_types(&arguments["instructions"], &["transfer"])?;
    let events: Vec<Event> =
        of_types(&arguments["events"], &["transferred", "minted", "burned", "contract_ran"])?;
    Ok(json!(Movement::all_of(&steps, &events)))
}

/// Reads only the items of the given types. Others can hold a number that JavaScript has rounded to an invalid one, such as
/// a document's size, with which any payer could make its payee's event loop fail.
fn of_types<T: DeserializeOwned>(items: &Value, types: &[&str]) -> Result<Vec<T>, Error> {
    let items = items.as_array().into_iter().flatten();
    let wanted = items.filter(|item| types.iter().any(|name| item["type"] == *name));
    wanted.map(|item| T::deserialize(quorate_sdk::api::json::reader(item)).map_err(Error::invalid)).collect()
}
