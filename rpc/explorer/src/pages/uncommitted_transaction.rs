//! The page of a transaction that is in no block under its id, because it is pending or can never be committed.

use crate::components::formatting::{account_link, full, transaction_link, with_commands};
use crate::components::instructions_and_events::instruction;
use crate::components::layout;
use crate::context::Explorer;
use maud::{Markup, html};
use quorate_rpc_types::status::{TxState, TxStatusView};
use quorate_types::{Height, TransactionId};

/// Returns the status of a transaction if the node knows its content.
pub(crate) async fn status(explorer: &Explorer, id: TransactionId) -> Option<TxStatusView> {
    let status = explorer.backend.transaction_status(id).await.ok().flatten();
    status.filter(|status| status.transaction.is_some())
}

pub(crate) fn page(explorer: &Explorer, id: TransactionId, status: &TxStatusView) -> Markup {
    let (class, title) = match status.status {
        TxState::Committed => ("badge", "Committed"),
        TxState::Pending => ("badge", "Pending"),
        TxState::Never => ("badge bad", "✗ Can never be committed"),
        TxState::Unknown => ("badge", "Outcome unknown"),
    };
    let mut rows =
        vec![("Transaction id", full(&id.to_string())), ("Checked at height", html! { (status.height) })];
    rows.extend(status.committed.as_ref().map(|committed| ("Committed as", transaction_link(committed.id))));
    rows.extend(status.replaced_by.map(|other| ("Nonce used by", transaction_link(other))));
    if let Some(transaction) = &status.transaction {
        let until = match transaction.valid_until {
            Height::ZERO => html! { "no expiry" },
            height => html! { "block height " (height) },
        };
        let sender = account_link(transaction.account);
        rows.extend([("Sender", sender), ("Nonce", html! { (transaction.nonce) }), ("Valid until", until)]);
    }
    layout::page(
        "Transaction",
        &html! {
            h1 { "Transaction" }
            p class=(class) { (title) }
            p { (with_commands(&status.message)) }
            (layout::facts(&rows))
            @if let Some(transaction) = &status.transaction {
                h2 { "Instructions" }
                ol.steps start="0" {
                    @for step in &transaction.instructions {
                        li { (instruction(explorer.reader(), step.actor.unwrap_or(transaction.account), &step.instruction)) }
                    }
                }
            }
            p.neighbours { a href={ "/v1/transactions/" (id) "/status" } { "JSON" } }
        },
    )
}
