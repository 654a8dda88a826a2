//! The Rust SDK's adapter for the scenarios in `tests/sdk/conformance`, whose README describes the requests.

mod operations;
mod replies;
mod request;

use quorate_sdk::{Asset, Client, Error};
use request::Request;
use serde_json::{Value, json};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

static WARNINGS: Mutex<Vec<String>> = Mutex::new(Vec::new());

fn warn(warning: &str) {
    WARNINGS.lock().unwrap_or_else(PoisonError::into_inner).push(warning.to_owned());
}

fn connect(request: &Request) -> Result<Client, Error> {
    let mut builder = Client::builder(request.get::<Vec<String>>("urls")?).on_warning(warn);
    for name in request.0.keys() {
        builder = match name.as_str() {
            "genesis" => builder.genesis_file(request.text(name)?),
            "trusted_checkpoint" => {
                builder.trusted_checkpoint(request.text(name)?.parse().map_err(Error::invalid)?)
            }
            "trust_file" => builder.trust_file(request.text(name)?),
            "token" => builder.token(&request.text(name)?),
            "ca_file" => builder.tls_ca(request.load(name)?.into_bytes()),
            "timeout_ms" => builder.timeout(Duration::from_millis(request.get(name)?)),
            "request_timeout_ms" => builder.request_timeout(Duration::from_millis(request.get(name)?)),
            "consent" => builder.consent(request.text(name)?.parse()?),
            "allow_short_deadlines" => builder.allow_short_deadlines(),
            "allow_unchecked_payees" => builder.allow_unchecked_payees(),
            "allow_weaker_keys" => builder.allow_weaker_keys(),
            "allow_http_token" => builder.allow_http_token(),
            "allow_stale" => builder.allow_stale(),
            "allow_retired_keys" => builder.allow_retired_keys(),
            _ => builder,
        };
    }
    builder.build()
}

async fn answer(client: &mut Option<Client>, request: &Request) -> Result<Value, Error> {
    match request.text("op")?.as_str() {
        "connect" => {
            *client = Some(connect(request)?);
            Ok(Value::Null)
        }
        "amount" => {
            let mut asset = Asset::native();
            asset.symbol = request.get("symbol")?;
            asset.decimals = request.get("decimals")?;
            Ok(json!(asset.amount(&request.text("text")?)?.units))
        }
        "verify" => {
            let verified = request.verified_proof()?;
            Ok(json!({ "height": verified.height, "value": verified.value }))
        }
        op => {
            let client = client.as_ref().ok_or_else(|| Error::invalid("connect first"))?;
            Box::pin(operations::run(client, op, request)).await
        }
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut client = None;
    for line in std::io::stdin().lines() {
        let mut reply = replies::outcome(answer(&mut client, &serde_json::from_str(&line?)?).await);
        reply["warnings"] = WARNINGS.lock()?.drain(..).collect();
        println!("{reply}");
    }
    Ok(())
}
