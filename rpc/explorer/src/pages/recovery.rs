//! The proactive recovery page, `/explorer/recovery`.
//!
//! This live page shows each validator's key age and last proactive recovery (a scheduled clean restart with
//! key rotation). It also shows the window of vulnerability, which is the period within which at most f
//! validators may be compromised.

use crate::components::formatting::count;
use crate::components::health::voting;
use crate::components::layout::{self, part};
use crate::context::Explorer;
use crate::error::Result;
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::recovery::{RecoveryView, SeatRecovery, span};
use quorate_types::TimestampMs;
use quorate_types::text::shown;

pub(crate) async fn page(explorer: Explorer) -> Result<Response> {
    let view = explorer.api.recovery()?;
    let seats = html! {
        p.note { "Key ages come from the ledger. All other values are reported by each validator and are not verified." }
        @for one in &view.seats { (validator(one, view.time_ms)) }
        p.neighbours { a href="/v1/recovery" { "JSON" } }
    };
    let parts = html! { (part("window", "Window of vulnerability", &window(&view))) (part("seats", "Validators", &seats)) };
    Ok(layout::live_page("Recovery", &parts))
}

fn window(view: &RecoveryView) -> Html {
    html! {
        p {
            "The chain stays safe as long as attackers compromise at most " (count(view.faulty as usize, "validator"))
            " out of " (view.seats.len()) " within any period of " strong { (span(view.window_ms)) } ". This window is "
            "twice the age of the oldest validator keys."
        }
        @match view.bound() {
            Some(bound) => p.bad[view.is_overdue()] { "The window's upper bound is " (bound) "." },
            None => p {
                "The window keeps growing until every validator has rotated its keys. Proactive recovery ("
                code { "quorate supervise" } ") restarts a validator from clean copies and rotates its keys on a schedule."
            },
        }
    }
}

/// Shows the key age and the recovery schedule of one validator, which the API calls a seat.
fn validator(seat: &SeatRecovery, now: TimestampMs) -> Html {
    let mut rows = vec![("key age", span(now.0.saturating_sub(seat.keys_made_ms.0)))];
    match &seat.supervised {
        Some(supervised) => rows.extend(supervised.rows(now)),
        None => rows.push(("recovers", "this validator has not reported a recovery schedule".to_owned())),
    }
    let rows: Vec<_> = rows
        .into_iter()
        .map(|(name, text)| (name, html! { span.bad[name == "warning"] { (text) } }))
        .collect();
    html! {
        h3 { (shown(&seat.name)) @if !seat.present { " " (voting(false)) } }
        (layout::facts(&rows))
    }
}
