//! The operations on payment requests. Each takes the bytes of a request's file as `request`, in hexadecimal.

use crate::accounts::account;
use crate::tasks::{EffectSigner, Outcome, argument, bytes};
use quorate_sdk::requests::PaymentRequest;
use quorate_sdk::{Client, Error};
use serde_json::{Value, json};
use std::time::Duration;

pub(crate) fn request(arguments: &Value, name: &str) -> Result<PaymentRequest, Error> {
    PaymentRequest::from_json(&bytes(arguments, name)?)
}

fn request_json(request: &PaymentRequest) -> Value {
    json!({
        "text": request.to_json(),
        "id": request.id(),
        "payer": request.payer(),
        "author": request.author(),
        "expires_ms": request.expires_ms(),
        "is_cancellation": request.is_cancellation(),
        "references": request.references(),
    })
}

/// Verifies a request's file, and returns its text with its main fields.
pub(crate) fn read(arguments: &Value) -> Outcome {
    Ok(request_json(&request(arguments, "request")?))
}

/// Adds the approvals and declines of the copy `other`.
pub(crate) fn merge(arguments: &Value) -> Outcome {
    let mut merged = request(arguments, "request")?;
    merged.merge(&request(arguments, "other")?)?;
    Ok(request_json(&merged))
}

/// Runs an operation whose name is `request_` followed by `operation`.
pub(crate) async fn run(client: &Client, operation: &str, arguments: &Value) -> Outcome {
    match operation {
        "payments" => {
            let lifetime = Duration::from_millis(argument(arguments, "lifetime_ms")?);
            let payer = argument(arguments, "payer")?;
            let payments = argument(arguments, "payments")?;
            return Ok(request_json(
                &account(client, arguments)?.request_payments(payer, payments, lifetime).await?,
            ));
        }
        "registrations" => {
            return Ok(json!(
                account(client, arguments)?.carrier_registrations(argument(arguments, "count")?).await?
            ));
        }
        "withdraw_all" => return Ok(json!(account(client, arguments)?.withdraw_all_requests().await?)),
        "reference_states" => {
            let payments: Vec<_> = argument(arguments, "payments")?;
            return Ok(json!(client.reference_states(argument(arguments, "payer")?, &payments).await?));
        }
        _ => {}
    }
    let mut request = request(arguments, "request")?;
    let signer = || argument(arguments, "signer").map(EffectSigner);
    Ok(match operation {
        "review" => json!(client.review_request(&request).await?),
        "check_spellings" => {
            let references: Vec<_> =
                request.payments().iter().map(|payment| payment.reference.clone()).collect();
            json!(client.check_spellings(request.payer(), &references).await?)
        }
        "submit" => json!(client.submit_request(&request).await?),
        "withdraw" => json!(account(client, arguments)?.withdraw_request(&request).await?),
        "cancellation" => request_json(&account(client, arguments)?.request_cancellation(&request).await?),
        "approve" => {
            client.approve_request(&mut request, &signer()?).await?;
            request_json(&request)
        }
        "decline" => {
            client
                .decline_request(&mut request, &signer()?, &argument::<String>(arguments, "reason")?)
                .await?;
            request_json(&request)
        }
        _ => return Err(Error::invalid(format_args!("there is no operation \"request_{operation}\""))),
    })
}
