//! The list of committed transactions, `/explorer/transactions?query=`, newest first.
//!
//! The account, asset and data entry pages embed this list as their history.

use crate::components::error_page::PageError;
use crate::components::formatting::looked_from;
use crate::components::{block_and_transaction_lists as lists, layout};
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::extractors::UrlQuery;
use axum::extract::State;
use maud::{Markup, html};
use quorate_rpc_types::search::{Cursor, TxSearch};
use serde::Deserialize;

/// Transactions on a page.
const PER_PAGE: u32 = 25;

/// Which page.
#[derive(Debug, Default, Deserialize)]
pub(crate) struct PageQuery {
    #[serde(default)]
    query: String,
    pub(crate) before: Option<Cursor>,
}

pub(crate) async fn page(
    State(explorer): State<Explorer>,
    UrlQuery(PageQuery { query, before }): UrlQuery<PageQuery>,
) -> Result<Markup, PageError> {
    let found = history(&explorer, "/explorer/transactions", &query, before).await?;
    Ok(layout::page(
        "Transactions",
        &html! {
            h1 { "Transactions" }
            form.query action="/explorer/transactions" method="get" {
                label for="query" { "Query" }
                input #query name="query" value=(query) maxlength="1024" autocomplete="off" spellcheck="false"
                    placeholder="type = 'transferred' AND height > 100" aria-describedby="conditions";
                button { "Filter" }
            }
            p.note #conditions {
                "You can filter by " code { "account" } ", " code { "asset" } ", " code { "data" } ", " code { "type" } ", "
                code { "status" } " and " code { "height" } ". Combine conditions with " code { "AND" } "."
            }
            (found)
        },
    ))
}

/// A page of what a query finds, with the way to the next.
pub(crate) async fn history(
    explorer: &Explorer,
    path: &str,
    query: &str,
    before: Option<Cursor>,
) -> Result<Markup, ExplorerError> {
    let call = TxSearch { query: query.to_owned(), page: 1, per_page: PER_PAGE, before };
    // Who wants to see more waits for it.
    let time =
        if before.is_some() { explorer.config.search_time } else { explorer.config.first_page_search_time };
    let found = match explorer.backend.search(call, time).await {
        Ok(found) => found,
        Err(error @ ExplorerError::BadParameters(_)) => return Err(error),
        // A node need not have an index for it; what else the page has is shown.
        Err(error) => return Ok(html! { p { "Cannot load the transactions: " (error) } }),
    };
    let whole = found.transactions.len() == PER_PAGE as usize;
    let link = |before: Option<Cursor>| {
        let before = before.map(|before| ("before", before.to_string()));
        let query = (path == "/explorer/transactions").then(|| ("query", query.to_owned()));
        let pairs: Vec<_> = query.into_iter().chain(before).collect();
        format!("{path}?{}", serde_urlencoded::to_string(pairs).unwrap_or_default())
    };
    Ok(html! {
        @if found.transactions.is_empty() {
            p {
                @if found.next.is_some() { "No transactions found in the blocks searched so far." }
                @else { "No transactions found." }
            }
        } @else {
            (lists::transactions(&found.transactions))
        }
        @if let Some(note) = looked_from(explorer.reader()) { p.note { (note) } }
        p.neighbours {
            @if before.is_some() { a href=(link(None)) { "← Newest" } }
            @if let Some(next) = found.next {
                a rel="next" href=(link(Some(next))) { @if whole { "Older →" } @else { "Search older blocks →" } }
            }
        }
    })
}
