//! Fetches the proof of an account statement in several parts, if it is too large for one.

use crate::client::Client;
use crate::error::ClientError;
use quorate_rpc_types::{SavedProof, Time, statement};
use serde::Deserialize;
use serde_json::{Value, json};

impl Client {
    /// Fetches a proof as [`Self::save_proof`] does. If the node rejects a statement as too large for one proof, it
    /// fetches proofs for consecutive periods that together make up the requested one, oldest first.
    ///
    /// The proofs are not verified yet. Check each with [`SavedProof::verify`], and check that its opening block is the
    /// closing block of the previous one.
    ///
    /// An item is an error in the same cases as [`Self::save_proof`], if the account's transactions in a single block
    /// are too large for a proof, or if a part before the last is provisional. An error ends the iteration.
    pub fn save_proof_parts<'a>(
        &'a self,
        method: &'a str,
        params: Value,
    ) -> impl Iterator<Item = Result<SavedProof, ClientError>> + 'a {
        let mut remaining = Some(params);
        std::iter::from_fn(move || {
            let whole = remaining.take()?;
            let mut part = whole.clone();
            loop {
                let result = self.save_proof(method, part.clone()).and_then(|saved| {
                    if remaining.is_some() && json!(saved)["result"]["period_ended"] != true {
                        return Err(ClientError::Saved(
                            "a part of the statement ends before its period does".into(),
                        ));
                    }
                    Ok(saved)
                });
                let Some(time) = result.as_ref().err().and_then(|error| split_time(error, &part)) else {
                    remaining.take_if(|_| result.is_err());
                    return Some(result);
                };
                part["to"] = json!(time);
                remaining.insert(whole.clone())["from"] = json!(time);
            }
        })
    }
}

/// Returns the time at which an error says to split the period in `params`, if that makes both parts shorter.
fn split_time(error: &ClientError, params: &Value) -> Option<Time> {
    let ClientError::Rpc(error) = error else { return None };
    let bound = |name| Time::deserialize(&params[name]).ok();
    statement::split_time(error, bound("from"), bound("to")).filter(|_| params.is_object())
}
