//! The open holds (amounts in the escrow contract) of an account, `/explorer/accounts/{address}/holds`, and their
//! preview on the account's page.

use crate::components::account_header::account_header;
use crate::components::error_page::{section, with_form};
use crate::components::formatting::as_of;
use crate::components::holds::{deadline, hold_link, party, state_tag};
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::components::pager::Pager;
use crate::context::Explorer;
use crate::error::Result;
use crate::extractors::{Segment, parse_id};
use crate::filters::Filters;
use crate::pages::verify;
use axum::http::StatusCode;
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::At;
use quorate_rpc_types::state::StateAnswer;
use quorate_rpc_types::system_state::{HOLDS_MAX, HoldView, HoldsOf, HoldsView};
use quorate_types::{AccountId, Height};

/// The number of holds that the account's own page shows.
const PREVIEW_HOLDS: usize = 5;

pub(crate) async fn page(explorer: Explorer, Segment(text): Segment, filters: Filters) -> Result<Response> {
    let address: AccountId = parse_id("address", &text)?;
    let list = list(&explorer, address, &filters).await;
    Ok(with_form("Holds", &account_header(&explorer.labels(), address, "Holds"), list))
}

/// Shows an account's first holds, if it has any.
pub(super) async fn preview(explorer: &Explorer, address: AccountId) -> Html {
    if !explorer.labels().has_system_contracts() {
        return html! {};
    }
    let preview = explorer.call(&HoldsOf::new(address, 0)).await.map(|mut answer| {
        answer.value.holds.truncate(PREVIEW_HOLDS);
        html! {
            @if answer.value.total > 0 {
                h2 #holds { "Open holds" }
                (hold_table(&explorer.labels(), &answer))
                p.neighbours { a href={ "/explorer/accounts/" (address) "/holds" } { "All open holds" } }
            }
        }
    });
    section("Cannot load the holds", preview)
}

async fn list(explorer: &Explorer, address: AccountId, filters: &Filters) -> Result<Html> {
    let latest = HoldsOf::new(address, filters.parse("offset")?.unwrap_or(0));
    // The order changes when a hold leaves the list, so later pages are read at the height of the first.
    let mut pinned = latest.clone();
    pinned.height = filters.parse("height")?.map_or(At::Latest, |height| At::Height(Height(height)));
    let (answer, is_newer) = match explorer.call(&pinned).await {
        Err(error) if error.status() == StatusCode::GONE => (explorer.call(&latest).await?, true),
        answer => (answer?, false),
    };
    let render = move |labels: &Labels<'_>| {
        html! {
            @if is_newer {
                p.badge.warn {
                    "⚠ This node no longer has the state that the previous page showed. This page is newer, so a hold "
                    "may be missing or repeated."
                }
            }
            @if answer.value.holds.is_empty() { p { "No open holds found." } } @else { (hold_table(labels, &answer)) }
            (links(&answer))
        }
    };
    explorer.render(render).await
}

fn links(answer: &StateAnswer<HoldsView>) -> Html {
    let HoldsView { address, offset, total, .. } = answer.value;
    let path = format!("/explorer/accounts/{address}/holds");
    let at = |offset: u64| Filters::default().with("height", answer.height).with("offset", offset);
    let url = |offset| if offset == 0 { path.clone() } else { at(offset).url(&path) };
    let json = at(offset).url(&format!("/v1/accounts/{address}/holds"));
    html! {
        (Pager::by_position(offset, HOLDS_MAX, total, url))
        (verify::json_and_proof(&json, "holds", &at(offset).with("address", address).query_string()))
    }
}

/// Shows a page that has at least one hold.
fn hold_table(labels: &Labels<'_>, answer: &StateAnswer<HoldsView>) -> Html {
    let HoldsView { offset, total, ref holds, .. } = answer.value;
    let caption =
        format!("Holds {} to {} of {total}, in no particular order", offset + 1, offset + holds.len() as u64);
    let columns = [
        text("Hold"),
        text("Payer"),
        text("Beneficiary"),
        number("In escrow"),
        text("Deadline"),
        text("State"),
    ];
    let row = |hold: &HoldView| {
        [
            hold_link(hold.id),
            party(labels, hold.payer),
            party(labels, hold.beneficiary),
            labels.amount_cell("", hold.remaining, hold.asset),
            deadline(hold.deadline_ms),
            state_tag(hold, answer.timestamp_ms),
        ]
    };
    html! {
        (table(&caption, columns, holds.iter().map(row)))
        p.note {
            "The account has funded these holds or may still be paid by them, as of " (as_of(answer.height))
            ". The amounts are not part of its balances."
        }
    }
}
