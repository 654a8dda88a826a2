//! The consensus page, `/explorer/consensus`.
//!
//! This live page shows the current view, the votes that this node holds for uncommitted heights, and recent view changes.

use crate::components::formatting::{count, short, time, validator};
use crate::components::health::voting;
use crate::components::layout::{self, number, part, table, text};
use crate::context::Explorer;
use crate::error::Result;
use axum::response::Response;
use maud::{Html, html};
use quorate_ledger::Tip;
use quorate_rpc::{VIEWS_MAX, ValidatorSets};
use quorate_rpc_types::node::{ConsensusView, EnteredView, InFlightView};
use quorate_types::ValidatorIndex;
use quorate_types::validator::ValidatorSet;

pub(crate) async fn page(explorer: Explorer) -> Result<Response> {
    let (node, tip) = explorer.api.view.status_with_tip();
    let seen = explorer.api.clone().consensus_state().await?;
    let sets = explorer.api.validator_sets(seen.views.iter().map(|view| view.epoch).collect()).await?;
    let parts = html! {
        (part("view", "Current view", &view(&seen, &tip, node.me)))
        (part("flight", "Blocks being voted on", &in_flight(&seen, &tip.validators)))
        (part("changes", "View changes", &changes(&seen.views, &sets)))
        p.neighbours { a href="/v1/consensus_state" { "JSON" } }
    };
    Ok(layout::live_page("Consensus", &parts))
}

fn view(seen: &ConsensusView, tip: &Tip, me: Option<ValidatorIndex>) -> Html {
    let present = seen.present.len();
    let all = tip.validators.validators().len();
    let own = match me.map(|me| seen.present.contains(&me)) {
        None => html! { "an observer, which does not vote" },
        Some(true) if !seen.voting => html! { (voting(true)) ", currently for a change of the view" },
        Some(is_voting) => voting(is_voting),
    };
    layout::facts(&[
        ("Next height", html! { (seen.height) }),
        ("Epoch", html! { (seen.epoch) }),
        ("View", html! { (seen.view) }),
        ("Primary (leader)", validator(seen.primary, Some(&tip.validators))),
        ("Voting validators", html! { (present) " of " (all) " (the quorum is " (seen.quorum) ")" }),
        ("This node", own),
    ])
}

fn in_flight(seen: &ConsensusView, set: &ValidatorSet) -> Html {
    if seen.in_flight.is_empty() {
        return html! { p { "No block is being voted on at the moment." } };
    }
    let row = |one: &InFlightView| {
        [
            html! { (one.height) },
            short(&one.block.to_string()),
            votes(&one.prepared, seen.quorum, set),
            votes(&one.committed, seen.quorum, set),
        ]
    };
    let columns = [number("Height"), text("Block hash"), text("Prepare votes"), text("Commit votes")];
    table("Votes that this node holds for uncommitted blocks", columns, seen.in_flight.iter().map(row))
}

/// Shows which validators have voted, and whether they form a quorum.
fn votes(of: &[ValidatorIndex], quorum: u32, set: &ValidatorSet) -> Html {
    html! {
        @if of.len() >= quorum as usize { "✓ " }
        (count(of.len(), "vote")) " (" (quorum) " needed)"
        @if !of.is_empty() { ": " }
        @for (place, index) in of.iter().enumerate() { @if place > 0 { ", " } (validator(*index, Some(set))) }
    }
}

fn changes(views: &[EnteredView], sets: &ValidatorSets) -> Html {
    let row = |one: &EnteredView| {
        let set = sets.get(&one.epoch);
        [time(one.since_ms), html! { (one.epoch) }, html! { (one.view) }, validator(one.primary, set)]
    };
    let columns = [text("Started"), number("Epoch"), number("View"), text("Primary")];
    html! {
        p {
            "A view is the period in which one validator, the primary, proposes blocks. The validators change to a new view "
            "when the primary is unreachable, is too slow or leaves out transactions. The table lists up to " (VIEWS_MAX)
            " of the latest views since this node started."
        }
        (table("Views that this node has entered, newest first", columns, views.iter().map(row)))
    }
}
