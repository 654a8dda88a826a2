//! Formats the errors and events in a transaction's receipt.

use quorate_types::receipt::{Event, ExecutionError};
use serde_json::json;

/// Describes an execution error by its machine-readable name and its meaning.
pub(crate) fn failure(error: ExecutionError) -> String {
    format!("{}: {error}", json!(error).as_str().unwrap_or_default())
}

/// Describes an error as [`failure`] does, and adds the sender's next step for the errors of private data.
pub(crate) fn failure_with_advice(error: ExecutionError) -> String {
    let advice = match error {
        ExecutionError::UnknownCollection => "Check the id with `quorate private collection list`",
        ExecutionError::BadTerms => {
            "Check that no member's --since is in the future, and write new terms with `quorate private collection propose`"
        }
        ExecutionError::StaleVersion => {
            "Another change was committed first. Review it with `quorate private collection show` or `quorate private vaults \
             show`, and sign again"
        }
        ExecutionError::SignaturesExpired => {
            "Repeat `quorate private put` or `quorate private collection propose` with a later --until"
        }
        ExecutionError::BadSignature => {
            "Only the step's actor can commit a record. If the terms or a vault descriptor have changed, repeat the \
             `quorate private` command that created the step"
        }
        ExecutionError::TooFewSignatures => {
            "Check the members with `quorate private collection show`, and collect the missing signatures"
        }
        ExecutionError::RecordExists => {
            "An earlier transaction has committed it. Check that one before you repeat any payment"
        }
        ExecutionError::UnknownRecord => {
            "Check the collection and the commitment, and that the record is not still pending"
        }
        ExecutionError::RecordNotCurrent => {
            "`quorate private get` shows the record's state and any record that replaced it"
        }
        _ => return failure(error),
    };
    format!("{}. {advice}", failure(error))
}

/// Returns the table row for an event of private data.
pub(crate) fn private_event_row(event: &Event) -> Option<(&'static str, String)> {
    Some(match event {
        Event::VaultsSet { organisation } => ("vaults", format!("set for organisation {organisation}")),
        Event::CollectionSet { collection, version } => {
            ("collection", format!("{collection}, version {version}"))
        }
        Event::PrivatePut { collection, commitment } => {
            ("record", format!("{commitment} in collection {collection}"))
        }
        Event::PrivateErased { collection, commitment } => {
            ("erased", format!("{commitment} in collection {collection}"))
        }
        _ => return None,
    })
}
