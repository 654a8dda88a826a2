//! The network page, `/explorer/network`.
//!
//! This live page shows the connected peers and their links, the blocks and state snapshots that the node stores, and its sync progress.

use crate::components::formatting::{count, short, validator};
use crate::components::layout::{self, number, part, table, text};
use crate::context::Explorer;
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::links::{LinkView, LinksView, describe_tolerance};
use quorate_rpc_types::node::PeerView;
use quorate_types::ValidatorSet;

pub(crate) async fn page(explorer: Explorer) -> Response {
    let peers = explorer.api.net_info().peers;
    let (_, tip) = explorer.api.view.status_with_tip();
    let row = |peer: &PeerView| {
        // The last status that the peer has reported about itself, if any.
        let status = peer.said.as_ref();
        [
            match peer.validator {
                Some(index) => validator(index, Some(&tip.validators)),
                None => html! { "observer" },
            },
            short(&peer.network.to_string()),
            html! { @if let Some(status) = status { (status.height) } @else { "–" } },
            html! { @if let Some(status) = status { (milliseconds(status.round_trip_us)) } @else { "–" } },
            html! { @if let Some(status) = status { (format!("{:+} ms", status.clock_ahead_ms)) } @else { "–" } },
            html! { @if let Some(status) = status { (status.version) } @else { "–" } },
        ]
    };
    let columns = [
        text("Peer"),
        text("Network key"),
        number("Height"),
        number("Round-trip time"),
        number("Clock offset"),
        text("Version"),
    ];
    let body = html! {
        p { "This node is at height " (tip.height) " and connected to " (count(peers.len(), "peer")) "." }
        @if !peers.is_empty() {
            (table("Latest status reported by each peer", columns, peers.iter().map(row)))
            p.note { "A positive clock offset means that the peer's clock is ahead of this node's clock." }
        }
        p.neighbours { a href="/v1/net_info" { "JSON" } }
    };
    let rows: Vec<_> =
        explorer.api.sync().rows().into_iter().map(|(name, text)| (name, html! { (text) })).collect();
    let kept = html! { (layout::facts(&rows)) p.neighbours { a href="/v1/sync" { "JSON" } } };
    let links = links(&explorer.api.links(), &tip.validators);
    let parts = html! {
        (part("peers", "Peers", &body)) (part("links", "Links", &links)) (part("sync", "Sync status and stored data", &kept))
    };
    layout::live_page("Network", &parts)
}

fn links(view: &LinksView, validators: &ValidatorSet) -> Html {
    let links = &view.links;
    let row = |link: &LinkView| {
        let peer = link
            .validator
            .map_or_else(|| short(&link.network.to_string()), |index| validator(index, Some(validators)));
        let [round_trip, queue, in_flight, sent, received, state] = link.cells().map(|cell| html! { (cell) });
        [peer, round_trip, queue, in_flight, sent, received, state]
    };
    let [round_trip, queue, in_flight, sent, received, state] = LinkView::HEADINGS;
    let columns = [
        text("Peer"),
        number(round_trip),
        number(queue),
        number(in_flight),
        number(sent),
        number(received),
        text(state),
    ];
    html! {
        @if let Some(failures) = view.tolerated_failures {
            p { (describe_tolerance(failures)) }
        }
        @if links.is_empty() {
            p { "No link is measured." }
        } @else {
            (table("Measurements of the connection to each peer", columns, links.iter().map(row)))
            p.note { "A saturated link has more to send than it can carry. On a stalled link, the peer has stopped acknowledging data. A relayed link passes through a third node." }
        }
        p.neighbours { a href="/v1/links" { "JSON" } }
    }
}

/// Formats microseconds as milliseconds with one decimal.
fn milliseconds(us: u64) -> String {
    format!("{}.{} ms", us / 1_000, us % 1_000 / 100)
}
