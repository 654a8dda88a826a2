//! The operations on private data.
//!
//! For an operation whose name starts with `private_`, the SDK that runs this module sends the HTTP requests only to the
//! node with the organisation's vault (its store of private records), so the API token and the records cannot reach the
//! client's nodes. Each such operation gets the vault's settings as `vault`. Field values are in the API's JSON form.

use crate::contract_proofs::file_text;
use crate::tasks::{EffectHost, EffectSigner, Outcome, argument};
use crate::trust::proof_file;
use quorate_sdk::api::private::{ChosenFields, PrivateList};
use quorate_sdk::api::steps::StepInput;
use quorate_sdk::private::{self, Collection, DiscloseOptions, PutOptions, Vault};
use quorate_sdk::{Client, Error, Settings};
use serde_json::{Value, json};
use std::time::Duration;

fn vault(client: &Client, arguments: &Value) -> Result<Vault, Error> {
    let mut settings = Settings::new(vec![argument(&arguments["vault"], "url")?]);
    if let Some(timeout) = argument::<Option<u64>>(&arguments["vault"], "timeout_ms")? {
        settings.timeout = Duration::from_millis(timeout);
        settings.request_timeout = settings.request_timeout.min(settings.timeout);
    }
    client.vault(Client::with_host(settings, EffectHost)?)
}

/// Runs an operation whose name is `private_` followed by `operation`.
pub(crate) async fn run(client: &Client, operation: &str, arguments: &Value) -> Outcome {
    let vault = vault(client, arguments)?;
    match operation {
        "connect" => return Ok(Value::Null),
        "vault_status" => return Ok(json!(vault.status().await?)),
        _ => {}
    }
    let collection = vault
        .collection(argument(arguments, "collection")?)
        .with_min_height(argument(arguments, "min_height")?);
    Ok(match operation {
        "put" => {
            let mut options = PutOptions::default();
            (options.replaces, options.until_ms) =
                (argument(arguments, "replaces")?, argument(arguments, "until_ms")?);
            json!(
                collection
                    .put(argument(arguments, "fields")?, argument(arguments, "actor")?, options)
                    .await?
            )
        }
        "get" => json!(collection.get(argument(arguments, "commitment")?).await?),
        "record_of" => json!(collection.record_of(&argument::<StepInput>(arguments, "step")?.0).await?),
        "page" => {
            let mut request = PrivateList::new(collection.id());
            (request.matching, request.min_height) =
                (argument(arguments, "matching")?, Some(collection.min_height()));
            (request.current, request.after) =
                (argument(arguments, "current")?, argument(arguments, "after")?);
            json!(vault.page(&request).await?)
        }
        "erase" => json!(collection.erase(argument(arguments, "commitment")?).await?),
        "disclose" => disclose(&collection, arguments).await?,
        "status" => json!(collection.status().await?),
        _ => return Err(Error::invalid(format_args!("there is no private operation {operation:?}"))),
    })
}

async fn disclose(collection: &Collection, arguments: &Value) -> Outcome {
    let mut options = DiscloseOptions::default();
    options.receipts = argument(arguments, "receipts")?;
    let fields: ChosenFields = argument(arguments, "fields")?;
    Ok(file_text(&collection.disclose(argument(arguments, "commitment")?, fields, options).await?))
}

pub(crate) fn verify_disclosure(arguments: &Value) -> Outcome {
    let (saved, trusted) = proof_file(arguments)?;
    let verified = private::verify_disclosure(&saved, trusted, argument(arguments, "collection")?)?;
    let mut result = json!(verified.value);
    (result["height"], result["timestamp_ms"]) = (json!(verified.height), json!(verified.timestamp_ms));
    Ok(result)
}

pub(crate) async fn sign_vaults(client: &Client, arguments: &Value) -> Outcome {
    let descriptor = argument(arguments, "descriptor")?;
    let identity = EffectSigner(argument(arguments, "signer")?);
    Ok(json!(private::sign_vaults(client.chain_id().await?, descriptor, &identity).await?))
}

pub(crate) async fn sign_terms(client: &Client, arguments: &Value) -> Outcome {
    let terms = argument(arguments, "terms")?;
    let identity = EffectSigner(argument(arguments, "signer")?);
    let collection = argument(arguments, "collection")?;
    let (id, signature) =
        private::sign_terms(client.chain_id().await?, collection, &terms, &identity).await?;
    Ok(json!({ "collection": id, "signature": signature }))
}
