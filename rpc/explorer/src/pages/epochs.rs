//! The history of validator set changes, `/explorer/epochs?before=`.
//!
//! The validators page embeds the first page of this list.

use crate::components::formatting::{block_link, moment, short};
use crate::components::layout::{self, number, table, text};
use crate::components::pager::Pager;
use crate::context::Explorer;
use crate::error::Result;
use crate::extractors::UrlQuery;
use maud::{Html, html};
use quorate_rpc_types::epochs::{EpochView, Epochs};
use quorate_types::Epoch;
use serde::Deserialize;

/// The number of epochs per page.
const EPOCHS_MAX: u32 = 20;

#[derive(Debug, Deserialize)]
pub(crate) struct EpochsQuery {
    before: Option<Epoch>,
}

/// Returns the path, relative to `/explorer/`, of the list page that starts with this epoch.
pub(crate) fn page_path(epoch: Epoch) -> String {
    format!("epochs?before={}", epoch.next())
}

pub(crate) async fn page(explorer: Explorer, UrlQuery(query): UrlQuery<EpochsQuery>) -> Result<Html> {
    let history = history(&explorer, query.before).await?;
    let content = html! {
        h1 { "Validator set changes" }
        p.neighbours { a href="/explorer/validators" { "Current validators" } }
        (history)
    };
    Ok(layout::page("Validator set changes", &content))
}

/// Renders a page of the epochs below `before`, or of the latest ones, with links to the other pages.
pub(crate) async fn history(explorer: &Explorer, before: Option<Epoch>) -> Result<Html> {
    let found = explorer.api.clone().epochs(Epochs { before, per_page: EPOCHS_MAX }).await?;
    let columns = [
        number("Epoch"),
        text("Change"),
        number("Block"),
        text("Time"),
        number("Quorum"),
        text("Validator set hash"),
    ];
    let row = |one: &EpochView| {
        let [what, block, time] = match &one.change {
            Some(change) => [html! { (change) }, block_link(change.height), moment(change.timestamp_ms)],
            None => [html! { "genesis" }, html! { "–" }, html! { "–" }],
        };
        let quorum = html! { (one.quorum) " of " (one.names.len()) };
        [html! { (one.epoch) }, what, block, time, quorum, short(&one.set_hash.to_string())]
    };
    let total = explorer.reader().tip().epoch.next().0;
    let start = before.map_or(0, |before| total.saturating_sub(before.0));
    let url = |start| format!("/explorer/epochs?before={}", total - start);
    let pager = Pager::by_position(start, EPOCHS_MAX.into(), total, url).total(total as usize, "epoch");
    Ok(html! {
        (table("Epochs, newest first. Each validator set change starts a new epoch.", columns, found.epochs.iter().map(row)))
        (pager)
        p.neighbours {
            a href={ "/v1/epochs" @if let Some(before) = before { "?before=" (before) } } { "JSON" }
        }
    })
}
