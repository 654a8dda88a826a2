//! Sends updates of live pages to browsers as server-sent events, at `/explorer/live/{name}`.
//!
//! One background task renders each page that has subscribers. All subscribers share that rendering, and receive it only
//! when it has changed. `assets/live.js` applies the update in the browser.

use crate::components::error_page::PageError;
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::extractors::Segment;
use crate::live_pages::Live;
use crate::pages::{consensus, mempool, network, overview, recovery, validators};
use axum::extract::State;
use axum::response::sse::{Event, KeepAlive, Sse};
use axum::response::{IntoResponse, Response};
use futures::stream;
use maud::Html;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{MissedTickBehavior, interval, timeout};

/// How often live pages are rendered again while they have subscribers.
const EVERY: Duration = Duration::from_millis(500);

/// The time limit for rendering one live page, so that a slow page does not hold up the others.
const PARTS_TIMEOUT: Duration = Duration::from_secs(2);

async fn render(live: Live, explorer: &Explorer) -> Result<Html, ExplorerError> {
    match live {
        Live::Overview => overview::parts(explorer).await,
        Live::Validators => validators::parts(explorer).await,
        Live::Consensus => consensus::parts(explorer).await,
        Live::Mempool => mempool::parts(explorer, 1).await,
        Live::Network => Ok(network::parts(explorer)),
        Live::Recovery => recovery::parts(explorer),
    }
}

/// Returns when the server stops.
async fn stopped(stopping: &mut watch::Receiver<bool>) {
    let _ = stopping.wait_for(|stopping| *stopping).await;
}

/// Renders each live page that has subscribers at regular intervals, until the node stops.
pub(crate) async fn render_while_watched(explorer: Explorer) {
    let (mut ticks, mut stopping) = (interval(EVERY), explorer.backend.stopping());
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            () = stopped(&mut stopping) => return,
            _ = ticks.tick() => {}
        }
        for live in Live::ALL {
            let rendering = explorer.renderings.of(live);
            if rendering.receiver_count() == 0 {
                // Clear the rendering, so that the next subscriber does not get an outdated one.
                rendering.send_replace(Arc::default());
                continue;
            }
            match timeout(PARTS_TIMEOUT, render(live, &explorer)).await {
                Ok(Ok(parts)) => {
                    let new = serde_json::json!(parts.into_string()).to_string();
                    rendering.send_if_modified(|old| {
                        let modified = **old != *new;
                        if modified {
                            *old = new.into();
                        }
                        modified
                    });
                }
                Ok(Err(error)) => {
                    tracing::debug!(%error, page = live.name(), "cannot render a live explorer page")
                }
                Err(_) => tracing::warn!(
                    page = live.name(),
                    "skipped an update of a live explorer page, because rendering it timed out"
                ),
            }
        }
    }
}

/// Serves the event stream from which a live page's script receives updates.
pub(crate) async fn stream(
    State(explorer): State<Explorer>,
    Segment(name): Segment,
) -> Result<Response, PageError> {
    let live = Live::ALL.into_iter().find(|live| live.name() == name);
    let live = live.ok_or_else(|| ExplorerError::UnknownPage(format!("live page {name}")))?;
    let place = explorer.backend.reserve_stream()?;
    let (mut parts, stopping) = (explorer.renderings.of(live).subscribe(), explorer.backend.stopping());
    if !parts.borrow().is_empty() {
        parts.mark_changed();
    }
    let events = stream::unfold((parts, stopping, place), |(mut parts, mut stopping, place)| async {
        tokio::select! {
            () = stopped(&mut stopping) => return None,
            changed = parts.changed() => changed.ok()?,
        }
        let event = Event::default().data(&*parts.borrow_and_update());
        Some((Ok::<_, Infallible>(event), (parts, stopping, place)))
    });
    // The header stops nginx from buffering the events.
    let unbuffered = [("x-accel-buffering", "no")];
    Ok((unbuffered, Sse::new(events).keep_alive(KeepAlive::default())).into_response())
}
