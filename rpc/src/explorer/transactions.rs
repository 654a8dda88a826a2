//! Committed transactions, newest first: all, or those that a query finds.

use super::words::looked_from;
use super::{Asked, PageError, layout, lists};
use crate::api::{Api, PAGE_TIME_MAX, SEARCH_TIME_MAX};
use crate::errors::ApiError;
use axum::extract::State;
use maud::{Markup, html};
use quorate_rpc_types::search::{Cursor, TxSearch};
use serde::Deserialize;

/// Transactions on a page.
const PER_PAGE: u32 = 25;

/// Which page.
#[derive(Debug, Default, Deserialize)]
pub(super) struct PageQuery {
    #[serde(default)]
    query: String,
    pub(super) before: Option<Cursor>,
}

pub(super) async fn page(
    State(api): State<Api>,
    Asked(PageQuery { query, before }): Asked<PageQuery>,
) -> Result<Markup, PageError> {
    let found = history(&api, "/explorer/transactions", &query, before).await?;
    Ok(layout::page(
        "Transactions",
        &html! {
            h1 { "Transactions" }
            form.query action="/explorer/transactions" method="get" {
                label for="query" { "Query" }
                input #query name="query" value=(query) maxlength="1024" autocomplete="off" spellcheck="false"
                    placeholder="type = 'transferred' AND height > 100" aria-describedby="conditions";
                button { "Find" }
            }
            p.note #conditions {
                "Conditions, joined by AND: " code { "account" } ", " code { "asset" } ", " code { "data" } ", "
                code { "type" } ", " code { "status" } ", " code { "height" } "."
            }
            (found)
        },
    ))
}

/// A page of what a query finds, with the way to the next.
pub(super) async fn history(
    api: &Api,
    path: &str,
    query: &str,
    before: Option<Cursor>,
) -> Result<Markup, ApiError> {
    let call = TxSearch { query: query.to_owned(), page: 1, per_page: PER_PAGE, before };
    // Who wants to see more waits for it.
    let time = if before.is_some() { SEARCH_TIME_MAX } else { PAGE_TIME_MAX };
    let found = match api.clone().search_within(call, time).await {
        Ok(found) => found,
        Err(error @ ApiError::BadParameters(_)) => return Err(error),
        // A node need not have an index for it; what else the page has is shown.
        Err(error) => return Ok(html! { p { "It cannot be shown: " (error) } }),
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
            p { @if found.next.is_some() { "None so far." } @else { "None." } }
        } @else {
            (lists::transactions(&found.transactions))
        }
        @if let Some(note) = looked_from(&api.view.reader) { p.note { (note) } }
        p.neighbours {
            @if before.is_some() { a href=(link(None)) { "← Newest" } }
            @if let Some(next) = found.next {
                a rel="next" href=(link(Some(next))) { @if whole { "Older →" } @else { "Look further back →" } }
            }
        }
    })
}
