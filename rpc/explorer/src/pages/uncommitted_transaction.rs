//! The page of a transaction that is in no block under its id. It may be pending, committed under another id,
//! impossible to commit, or of unknown outcome.

use crate::components::formatting::{expiry, full, transaction_link, with_commands};
use crate::components::instructions_and_events::instruction;
use crate::components::layout;
use crate::components::transaction_table::{movements, requested_movements};
use crate::context::Explorer;
use maud::{Markup, html};
use quorate_rpc_types::status::{TxState, TxStatusView};
use quorate_types::TransactionId;

/// Returns the status of a transaction if the node knows its content.
pub(crate) async fn status(explorer: &Explorer, id: TransactionId) -> Option<TxStatusView> {
    let status = explorer.backend.transaction_status(id).await.ok().flatten();
    status.filter(|status| status.transaction.is_some())
}

pub(crate) fn page(explorer: &Explorer, id: TransactionId, status: &TxStatusView) -> Markup {
    let labels = explorer.labels();
    let (class, title) = match status.status {
        TxState::Committed => ("badge", "Committed"),
        TxState::Pending => ("badge warn", "Pending"),
        TxState::Never => ("badge bad", "✗ Can never be committed"),
        TxState::Unknown => ("badge", "Outcome unknown"),
    };
    let mut rows =
        vec![("Transaction id", full(&id.to_string())), ("Checked at height", html! { (status.height) })];
    rows.extend(status.committed.as_ref().map(|committed| ("Committed as", transaction_link(committed.id))));
    rows.extend(status.replaced_by.map(|other| ("Nonce used by", transaction_link(other))));
    if let Some(transaction) = &status.transaction {
        let until = expiry(transaction.valid_until);
        let sender = labels.account(transaction.account);
        rows.extend([("Sender", sender), ("Nonce", html! { (transaction.nonce) }), ("Valid until", until)]);
    }
    // The script reloads the page once the transaction is no longer pending.
    let poll = (status.status == TxState::Pending).then(|| format!("/v1/transactions/{id}/status"));
    let requested =
        status.transaction.iter().flat_map(|one| requested_movements(one.account, &one.instructions));
    let requested: Vec<_> = requested.collect();
    layout::page(
        "Transaction",
        &html! {
            h1 { "Transaction" }
            p class=(class) data-pending=[poll] { strong { (title) } ": " (with_commands(&status.message)) }
            @if !requested.is_empty() {
                h2 { "Amounts requested" }
                (movements(&labels, &requested))
                h2 { "Details" }
            }
            (layout::facts(&rows))
            @if let Some(transaction) = &status.transaction {
                h2 { "Instructions" }
                ol.steps start="0" {
                    @for step in &transaction.instructions {
                        li { (instruction(&labels, step.actor.unwrap_or(transaction.account), &step.instruction)) }
                    }
                }
            }
            p.neighbours { a href={ "/v1/transactions/" (id) "/status" } { "JSON" } }
        },
    )
}
