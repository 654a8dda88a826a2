//! The page of a transaction that is in no block under its id. It may be pending, committed under another id,
//! impossible to commit, or of unknown outcome.

use crate::components::formatting::{expiry, full, transaction_link, with_commands};
use crate::components::layout;
use crate::components::steps::Steps;
use crate::components::transaction_table::movements;
use crate::context::Explorer;
use crate::error::Result;
use axum::response::{IntoResponse, Response};
use maud::html;
use quorate_rpc_types::block::TransactionView;
use quorate_rpc_types::movements::Movement;
use quorate_rpc_types::status::{TxState, TxStatus, TxStatusView};
use quorate_types::TransactionId;

/// Returns the status of a transaction if the node knows its content.
pub(crate) async fn status(explorer: &Explorer, id: TransactionId) -> Result<Option<TxStatusView>> {
    let status = explorer.api.clone().tx_status(TxStatus { id, prove: false }).await?;
    Ok(status.transaction.is_some().then_some(status))
}

pub(crate) fn page(explorer: &Explorer, id: TransactionId, status: &TxStatusView) -> Response {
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
    let body = status.transaction.as_ref().and_then(TransactionView::body_without_chain);
    let steps = body.as_ref().map(Steps::of);
    rows.extend(steps.iter().flat_map(|steps| steps.sender_rows(&labels)));
    rows.extend(body.as_ref().map(|body| ("Valid until", expiry(body.valid_until))));
    let requested = body.as_ref().map(Movement::requested).unwrap_or_default();
    let content = html! {
        p class=(class) { strong { (title) } ": " (with_commands(&status.message)) }
        @if !requested.is_empty() {
            h2 { "Amounts requested" }
            (movements(&labels, &requested))
            h2 { "Details" }
        }
        (layout::facts(&rows))
        @if let Some(steps) = &steps {
            h2 { "Instructions" }
            (steps.list(&labels))
            (steps.folded(&labels, None, &html! {}))
        }
        p.neighbours { a href={ "/v1/transactions/" (id) "/status" } { "JSON" } }
    };
    match status.status {
        TxState::Pending | TxState::Unknown => layout::live_page("Transaction", &content),
        _ => layout::page("Transaction", &html! { h1 { "Transaction" } (content) }).into_response(),
    }
}
