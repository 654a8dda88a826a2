//! Builds the proof files that the explorer offers for download.
//!
//! A proof file holds the answer to one call and everything that a verifier needs except the genesis document.

use crate::errors::ApiError;
use crate::handlers::Api;
use crate::rest_transport::named;
use crate::route_table::{Calls, Params};
use quorate_rpc_types::block::{HeaderAt, Tx};
use quorate_rpc_types::{At, RpcError, SavedProof};
use serde_json::{Value, json};

/// Runs the call `method` with the parameters in the URL query string `query`, and collects the proof of its answer.
///
/// # Errors
/// Fails if the method or its parameters are invalid, or if the node cannot prove the answer.
pub async fn build_saved_proof(
    api: &Api,
    calls: &Calls,
    method: &str,
    query: &str,
) -> Result<SavedProof, ApiError> {
    let entry =
        calls.entries.get(method).ok_or_else(|| ApiError::UnknownMethod(format!("method {method:?}")))?;
    let mut params = named(entry, std::iter::empty(), query)?;
    params.insert("prove".to_owned(), Value::Bool(true));
    let answer = match entry.run(api.clone(), Params::Named(params.clone())).await {
        Ok(answer) => Ok(json!(answer)),
        Err(error) => Err(proven_absence(error)?),
    };
    let mut saved = SavedProof::new(method, Value::Object(params), answer);
    // The proof of a file in a shared folder also needs the transaction that wrote the file.
    if let Some((folder, file)) = saved.file() {
        // This fails with `pruned` if the block is gone, whereas the search would just find nothing.
        api.clone().header(HeaderAt { height: At::Height(file.written), prove: false }).await?;
        let found = api.clone().tx_search(file.search()).await?;
        let missing = || ApiError::NotFound {
            what: "transaction that wrote the file".to_owned(),
            height: file.written,
            proof: None,
            stale: None,
        };
        let id = file.written_by(folder, &found.transactions).ok_or_else(missing)?;
        saved.add_writer(*api.clone().transaction(Tx { id, prove: true }).await?.proof.ok_or_else(missing)?);
    }
    api.with_epoch_ends(saved).await
}

/// Returns the error as the answer to save if it carries a proof of absence.
fn proven_absence(error: ApiError) -> Result<RpcError, ApiError> {
    let response = serde_json::from_value::<RpcError>(json!(error.object()));
    response.ok().filter(|response| response.proof().is_some()).ok_or(error)
}
