//! Who this node is connected to, and what it has of the chain.

use super::layout::{self, number, part, table, text};
use super::live::Live;
use super::words::{count, short, validator};
use crate::api::Api;
use axum::extract::State;
use maud::{Markup, html};
use quorate_rpc_types::node::PeerView;

pub(super) async fn page(State(api): State<Api>) -> Markup {
    layout::live_page("Network", Live::Network, &parts(&api))
}

pub(super) fn parts(api: &Api) -> Markup {
    let (peers, (_, tip)) = (api.net_info().peers, api.view.seated());
    let row = |peer: &PeerView| {
        let said = peer.said.as_ref();
        [
            match peer.validator {
                Some(index) => validator(index, Some(&tip.validators)),
                None => html! { "observer" },
            },
            short(&peer.network.to_string()),
            html! { @if let Some(said) = said { (said.height) } @else { "–" } },
            html! { @if let Some(said) = said { (milliseconds(said.round_trip_us)) } @else { "–" } },
            html! { @if let Some(said) = said { (format!("{:+} ms", said.clock_ahead_ms)) } @else { "–" } },
            html! { @if let Some(said) = said { (said.version) } @else { "–" } },
        ]
    };
    let columns = [
        text("Peer"),
        text("Network key"),
        number("Height"),
        number("Round trip"),
        number("Clock ahead"),
        text("Version"),
    ];
    let body = html! {
        p { "This node is at height " (tip.height) " and connected to " (count(peers.len(), "peer")) "." }
        @if !peers.is_empty() { (table("What each said last", columns, peers.iter().map(row))) }
        p.neighbours { a href="/v1/net_info" { "JSON" } }
    };
    let rows: Vec<_> = api.sync().rows().into_iter().map(|(name, text)| (name, html! { (text) })).collect();
    let kept = html! { (layout::facts(&rows)) p.neighbours { a href="/v1/sync" { "JSON" } } };
    html! { (part("peers", "Peers", &body)) (part("sync", "What this node has", &kept)) }
}

/// Microseconds as milliseconds, to a tenth.
fn milliseconds(us: u64) -> String {
    format!("{}.{} ms", us / 1_000, us % 1_000 / 100)
}
