//! The list of blocks in a period, `/explorer/blocks?from=&to=&order=`.

use crate::components::error_page::with_form;
use crate::components::formatting::{block_link, moment, short};
use crate::components::forms::{form, missing_history, order_field, period_fields};
use crate::components::layout::{number, table, text};
use crate::components::pager::Pager;
use crate::context::{Explorer, PER_PAGE};
use crate::error::Result;
use crate::filters::Filters;
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::lists::{BlockRow, ListBlocks};

const PATH: &str = "/explorer/blocks";

pub(crate) async fn page(explorer: Explorer, filters: Filters) -> Response {
    let top = html! {
        h1 { "Blocks" }
        (form(PATH, "Filter", &html! { (period_fields(&filters)) (order_field(&filters)) }))
    };
    with_form("Blocks", &top, list(&explorer, &filters).await)
}

async fn list(explorer: &Explorer, filters: &Filters) -> Result<Html> {
    let mut call = ListBlocks::default();
    call.from = filters.parse("from")?;
    call.to = filters.parse("to")?;
    call.order = filters.order()?;
    call.cursor = filters.cursor();
    call.limit = Some(PER_PAGE);
    let page = explorer.call(&call).await?;
    let columns = [text("Height"), text("Time"), text("Hash"), number("Epoch"), number("Transactions")];
    let row = |block: &BlockRow| {
        [
            block_link(block.height),
            moment(block.timestamp_ms),
            short(&block.hash.to_string()),
            html! { (block.epoch) },
            html! { (block.transaction_count) },
        ]
    };
    let caption = if filters.is_oldest_first() { "Blocks, oldest first" } else { "Blocks, newest first" };
    let pager = Pager::by_time(PATH, filters, page.next.as_deref(), true);
    let pager = if filters.has_any(&["from", "to"]) {
        pager.total_if_alone(page.items.len(), "block")
    } else {
        let pruned = page.first_block.map_or(0, |first| first.previous().0);
        pager.total(page.height.0.saturating_sub(pruned) as usize, "block")
    };
    Ok(html! {
        (missing_history(page.first_block))
        @if page.items.is_empty() { p { "No blocks found." } } @else { (table(caption, columns, page.items.iter().map(row))) }
        (pager)
    })
}
