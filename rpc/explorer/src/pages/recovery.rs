//! The proactive recovery page, `/explorer/recovery`.
//!
//! This live page shows the window of vulnerability, and each validator's key age and last recovery.

use crate::components::error_page::PageError;
use crate::components::formatting::count;
use crate::components::layout::{self, part};
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::live_pages::Live;
use axum::extract::State;
use maud::{Markup, html};
use quorate_rpc_types::recovery::{RecoveryView, SeatRecovery, span};
use quorate_types::TimestampMs;
use quorate_types::text::shown;

pub(crate) async fn page(State(explorer): State<Explorer>) -> Result<Markup, PageError> {
    Ok(layout::live_page("Recovery", Live::Recovery, &parts(&explorer)?))
}

pub(crate) fn parts(explorer: &Explorer) -> Result<Markup, ExplorerError> {
    let view = explorer.backend.recovery()?;
    let seats = html! {
        p.note { "The ages of keys are the chain's. The rest is what each validator says of itself." }
        @for one in &view.seats { (seat(one, view.time_ms)) }
        p.neighbours { a href="/v1/recovery" { "JSON" } }
    };
    Ok(html! { (part("window", "Window of vulnerability", &window(&view))) (part("seats", "Seats", &seats)) })
}

fn window(view: &RecoveryView) -> Markup {
    html! {
        p {
            "The chain is safe while no more than " (count(view.faulty as usize, "seat")) " of " (view.seats.len())
            " can be broken into within any " strong { (span(view.window_ms)) } ": twice the age of the oldest keys."
        }
        @match view.bound() {
            Some(bound) => p.bad[view.is_overdue()] { "Its bound is " (bound) "." },
            None => p { "It grows until all seats have new keys. " code { "quorate supervise" } " sees to that by the clock." },
        }
    }
}

fn seat(seat: &SeatRecovery, now: TimestampMs) -> Markup {
    let mut rows = vec![("age of keys", span(now.0.saturating_sub(seat.keys_made_ms.0)))];
    match &seat.supervised {
        Some(supervised) => rows.extend(supervised.rows(now)),
        None => rows.push(("recovers", "no supervisor is known".to_owned())),
    }
    let rows: Vec<_> = rows
        .into_iter()
        .map(|(name, text)| (name, html! { span.bad[name == "warning"] { (text) } }))
        .collect();
    html! {
        h3 { (shown(&seat.name)) @if !seat.present { " " span.bad { "✗ not heard" } } }
        (layout::facts(&rows))
    }
}
