//! The transaction page, `/explorer/transactions/{id}`.
//!
//! It shows one committed transaction with its outcome, instructions and events.

use crate::components::formatting::{block_link, expiry, full, reference, signing_key, time};
use crate::components::instructions_and_events::event;
use crate::components::labels::Labels;
use crate::components::layout;
use crate::components::steps::Steps;
use crate::components::transaction_table::{movements, unmoved_amounts};
use crate::components::{actions, contracts, formatting::with_commands, private_data, tokens};
use crate::context::Explorer;
use crate::error::Result;
use crate::extractors::parse_id;
use crate::filters::Filters;
use crate::pages::contract::calls::with_calls;
use crate::pages::{uncommitted_transaction, verify};
use axum::response::{IntoResponse, Response};
use maud::{Html, html};
use quorate_ledger::TransactionRecord;
use quorate_rpc_types::movements::Movement;
use quorate_types::receipt::{Event, ExecutionError, ReceiptStatus};
use quorate_types::{AccountId, Height, PublicKey, TimestampMs, TransactionId};

/// Parses the last segment of the page's path. Ethereum tools put a `0x` hash there.
pub(super) fn parse_id_or_hash(text: &str) -> Result<TransactionId> {
    parse_id("id", &text.strip_prefix("0x").map_or_else(|| text.to_owned(), str::to_ascii_lowercase))
}

pub(crate) async fn page(explorer: &Explorer, id: TransactionId, filters: &Filters) -> Result<Response> {
    let (record, at) = match explorer.api.committed_transaction(id).await {
        Ok(found) => found,
        Err(error) => {
            let status = uncommitted_transaction::status(explorer, id).await?.ok_or(error)?;
            return Ok(uncommitted_transaction::page(explorer, id, &status));
        }
    };
    let id = record.transaction.id();
    let content =
        with_calls(explorer, record, filters, move |labels, record| body(labels, record, at, block_link))
            .await?;
    let body = html! {
        h1 { "Transaction" }
        (content)
        (verify::json_and_proof(&format!("/v1/transactions/{id}"), "tx", &format!("id={id}")))
    };
    Ok(layout::page("Transaction", &body).into_response())
}

/// Shows the instructions and the results of a transaction on this chain or the previous one. `link` leads to its block.
pub(crate) fn body(
    labels: &Labels<'_>,
    record: &TransactionRecord,
    at: Option<TimestampMs>,
    link: fn(Height) -> Html,
) -> Html {
    let body = record.transaction.body();
    let steps = Steps::of(body);
    let moved = Movement::all_of(body, &record.receipt.events);
    let has_failed = record.receipt.status != ReceiptStatus::Success;
    let unmoved = if has_failed { Movement::requested(body) } else { Vec::new() };
    let transfers = tokens::transfers_section(labels, &record.receipt);
    let actions = actions::section(labels, body.account, &record.receipt.events);
    html! {
        (status(record, &steps))
        @if let Some(actions) = &actions { (actions) }
        @if !moved.is_empty() {
            h2 { "Amounts moved" }
            (movements(labels, &moved))
        }
        (unmoved_amounts(labels, &unmoved))
        @if let Some(transfers) = &transfers { (transfers) }
        @if !moved.is_empty() || !unmoved.is_empty() || transfers.is_some() || actions.is_some() { h2 { "Details" } }
        (origin(labels, record, &steps, at, link))
        h2 { "Instructions" }
        p.note { "The instructions run in this order. Either all of them take effect, or none does." }
        (steps.list(labels))
        (events(labels, record, &steps))
    }
}

fn status(record: &TransactionRecord, steps: &Steps<'_>) -> Html {
    match record.receipt.status {
        ReceiptStatus::Success => html! { p.badge.ok { "✓ Success: every instruction took effect." } },
        ReceiptStatus::Failed { instruction, error } => html! {
            p.badge.bad {
                "✗ Failed at instruction " (instruction) ": " (error) ". No instruction took effect, but the "
                "transaction used up its nonce."
            }
            @let repeated = steps.guarded_by(instruction.into()).filter(|_| error == ExecutionError::ConditionData);
            @if let Some(payment) = repeated {
                p { "The payer had already paid or cancelled the reference " (reference(&payment.key)) "." }
            }
            @if let Some(advice) = private_data::advice(error) { p { (with_commands(advice)) } }
        },
    }
}

fn origin(
    labels: &Labels<'_>,
    record: &TransactionRecord,
    steps: &Steps<'_>,
    at: Option<TimestampMs>,
    link: fn(Height) -> Html,
) -> Html {
    let transaction = &record.transaction;
    let body = record.transaction.body();
    // The account that only submits a payment request for its payer is not shown among the signers.
    let is_carrier =
        |key: &PublicKey| steps.payment_request_sponsor.is_some() && AccountId::from(*key) == body.account;
    let signers = transaction.signers().filter(|key| !is_carrier(key));
    let mut rows = vec![
        ("Transaction id", full(&transaction.id().to_string())),
        ("Block", html! { (link(record.height)) ", position " (record.index) }),
    ];
    rows.extend(at.map(|at| ("Timestamp", time(at))));
    rows.extend(steps.sender_rows(labels));
    rows.extend([
        ("Valid until", expiry(body.valid_until)),
        ("Signed by", html! { @for key in signers { div { (signing_key(key)) } } }),
        ("Size", html! { (transaction.bytes().len()) " bytes" }),
    ]);
    if let Some(sponsor) = body.sponsor.filter(|_| steps.payment_request_sponsor.is_none()) {
        rows.push(("Quota sponsor", labels.account(sponsor)));
    }
    rows.extend(contracts::transaction_facts(transaction));
    layout::facts(&rows)
}

/// Shows the events, and then the instructions that tools have added, such as idempotency checks, with their events.
fn events(labels: &Labels<'_>, record: &TransactionRecord, steps: &Steps<'_>) -> Html {
    let (internal, own): (Vec<_>, Vec<_>) =
        record.receipt.events.iter().partition(|one| steps.is_internal(one));
    let list = |events: &[&Event]| {
        html! { @if !events.is_empty() { ul.steps { @for one in events { li { (event(labels, one)) } } } } }
    };
    let failed = match record.receipt.status {
        ReceiptStatus::Failed { instruction, .. } => Some(instruction.into()),
        ReceiptStatus::Success => None,
    };
    html! {
        h2 { "Events" }
        @if record.receipt.events.is_empty() { p { "This transaction emitted no events." } }
        (list(&own))
        (steps.folded(labels, failed, &list(&internal)))
    }
}
