//! The mempool page, `/explorer/mempool?page=`.
//!
//! It lists pending transactions, oldest first. Only the first page is updated live.

use crate::components::formatting::count;
use crate::components::layout::{self, part};
use crate::components::pager::Pager;
use crate::components::transaction_table::Summary;
use crate::context::Explorer;
use crate::error::Result;
use crate::extractors::UrlQuery;
use crate::pages::transaction_list::decoded;
use axum::response::{IntoResponse, Response};
use maud::{Html, html};
use quorate_rpc_types::node::UnconfirmedTxs;
use serde::Deserialize;

/// The number of transactions per page.
const PER_PAGE: u32 = 50;

#[derive(Debug, Deserialize)]
pub(crate) struct PageQuery {
    page: Option<u32>,
}

pub(crate) async fn page(explorer: Explorer, UrlQuery(query): UrlQuery<PageQuery>) -> Result<Response> {
    match query.page.unwrap_or(1) {
        0 | 1 => Ok(layout::live_page("Mempool", &parts(&explorer, 1).await?)),
        // Later pages change too fast for live updates to be useful.
        page => Ok(layout::page("Mempool", &html! { h1 { "Mempool" } (parts(&explorer, page).await?) })
            .into_response()),
    }
}

async fn parts(explorer: &Explorer, page: u32) -> Result<Html> {
    let waiting = explorer.api.clone().unconfirmed(UnconfirmedTxs { page, per_page: PER_PAGE }).await?;
    let summaries = waiting.transactions.iter().map(Summary::pending).collect();
    let table = decoded(explorer, "Pending transactions, oldest first", None, summaries).await?;
    let per_page = u64::from(PER_PAGE);
    let url = |start| format!("/explorer/mempool?page={}", start / per_page + 1);
    let pager = Pager::by_position(u64::from(page - 1) * per_page, per_page, waiting.total as u64, url);
    let body = html! {
        p { "This node's mempool holds " (count(waiting.total, "pending transaction")) "." }
        (table)
        (pager)
        p.neighbours { a href="/v1/mempool" { "JSON" } }
    };
    Ok(part("waiting", "Pending transactions", &body))
}
