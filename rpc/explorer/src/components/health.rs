//! The words in which every page reports the health of the chain and of a validator.

use crate::components::formatting::{count, moment, with_commands};
use maud::{Html, html};
use quorate_rpc_types::node::{Health, HealthStatus};

/// Returns the CSS class and the text for a status.
const fn badge(status: HealthStatus) -> (&'static str, &'static str) {
    match status {
        HealthStatus::Ok => ("ok", "✓ Healthy"),
        HealthStatus::Degraded => ("warn", "⚠ Degraded"),
        HealthStatus::RecordLost => ("warn", "⚠ This node is not voting"),
        HealthStatus::CatchingUp => ("warn", "⚠ This node is catching up"),
        HealthStatus::NoQuorum => ("bad", "✗ No quorum"),
        HealthStatus::Halted => ("bad", "✗ This node has halted"),
    }
}

/// Renders the health badge of a page that refreshes itself, with the cause and the remedy if something is wrong.
pub(crate) fn verdict(health: &Health) -> Html {
    let (class, word) = badge(health.status);
    let seats = health.present as usize + health.absent.len();
    html! {
        p.badge.(class) {
            strong { (word) } ": "
            @match &health.reason {
                Some(reason) => (with_commands(reason)),
                None => { "consensus is running with " (health.present) " of " (count(seats, "validator")) "." },
            }
        }
    }
}

/// Renders a warning if this node's ledger may be out of date. It states the time, because its page does not refresh
/// itself. A visitor who may see only some accounts (`is_limited`) gets no link to the overview.
pub(crate) fn warning(status: HealthStatus, is_limited: bool) -> Html {
    let (class, word) = badge(status);
    html! {
        @if status.is_stale() {
            p #health .badge.(class) {
                strong { (word) } " at " (moment(quorate_system::now())) ": "
                @if status == HealthStatus::NoQuorum { "no transaction can be committed. " }
                "This page may be out of date."
                @if !is_limited { " " a.screen href="/explorer" { "See the cause" } }
            }
        }
    }
}

/// Says whether a validator is reachable and votes.
pub(crate) fn voting(is_voting: bool) -> Html {
    html! { @if is_voting { span.ok { "✓ voting" } } @else { span.bad { "✗ not voting" } } }
}
