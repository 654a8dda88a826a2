//! What consensus does at this moment, as this node sees it.

use super::PageError;
use super::layout::{self, number, part, table, text};
use super::live::Live;
use super::words::{count, short, time, validator};
use crate::api::Api;
use crate::api::epochs::Sets;
use crate::api::recent::VIEWS_MAX;
use crate::errors::ApiError;
use axum::extract::State;
use maud::{Markup, html};
use quorate_ledger::Tip;
use quorate_rpc_types::node::{ConsensusView, EnteredView, InFlightView};
use quorate_types::ValidatorIndex;
use quorate_types::validator::ValidatorSet;

pub(super) async fn page(State(api): State<Api>) -> Result<Markup, PageError> {
    Ok(layout::live_page("Consensus", Live::Consensus, &parts(&api).await?))
}

pub(super) async fn parts(api: &Api) -> Result<Markup, ApiError> {
    let (_, tip) = api.view.seated();
    let seen = api.clone().consensus_state().await?;
    let sets = api.sets(seen.views.iter().map(|view| view.epoch).collect()).await?;
    Ok(html! {
        (part("view", "View", &view(&seen, &tip)))
        (part("flight", "Heights in flight", &in_flight(&seen, &tip.validators)))
        (part("changes", "View changes", &changes(&seen.views, &sets)))
        p.neighbours { a href="/v1/consensus_state" { "JSON" } }
    })
}

fn view(seen: &ConsensusView, tip: &Tip) -> Markup {
    let (present, all) = (seen.present.len(), tip.validators.validators().len());
    layout::facts(&[
        ("Next height", html! { (seen.height) }),
        ("Epoch", html! { (seen.epoch) }),
        ("View", html! { (seen.view) }),
        ("Primary", validator(seen.primary, Some(&tip.validators))),
        ("Validators heard", html! { (present) " of " (all) "; " (seen.quorum) " are needed" }),
        ("This node", html! { @if seen.voting { "votes" } @else { "does not vote now" } }),
    ])
}

fn in_flight(seen: &ConsensusView, set: &ValidatorSet) -> Markup {
    if seen.in_flight.is_empty() {
        return html! { p { "None: nothing is being decided on at this moment." } };
    }
    let row = |one: &InFlightView| {
        [
            html! { (one.height) },
            short(&one.block.to_string()),
            votes(&one.prepared, seen.quorum, set),
            votes(&one.committed, seen.quorum, set),
        ]
    };
    let columns = [number("Height"), text("Block"), text("Prepared"), text("Committed")];
    table("Whose votes this node holds", columns, seen.in_flight.iter().map(row))
}

/// Who has voted, and whether that is enough.
fn votes(of: &[ValidatorIndex], quorum: u32, set: &ValidatorSet) -> Markup {
    html! {
        @if of.len() >= quorum as usize { "✓ " }
        (count(of.len(), "vote")) ", " (quorum) " needed"
        @if !of.is_empty() { ": " }
        @for (place, index) in of.iter().enumerate() { @if place > 0 { ", " } (validator(*index, Some(set))) }
    }
}

fn changes(views: &[EnteredView], sets: &Sets) -> Markup {
    let row = |one: &EnteredView| {
        let set = sets.get(&one.epoch);
        [time(one.since_ms), html! { (one.epoch) }, html! { (one.view) }, validator(one.primary, set)]
    };
    let columns = [text("Since"), number("Epoch"), number("View"), text("Led by")];
    html! {
        p {
            "A view is left when its primary is not heard, too slow or unfair. Of those since this node started the last "
            (VIEWS_MAX) " are listed."
        }
        (table("Views that this node was in, newest first", columns, views.iter().map(row)))
    }
}
