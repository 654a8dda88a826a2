//! Pages that renew themselves: while somebody looks, each is made once for all who look, and sent when it has changed.

use super::{Explorer, PageError, consensus, mempool, network, overview, recovery, validators};
use crate::api::stopped;
use crate::errors::ApiError;
use crate::events::unbuffered;
use crate::rest::Segment;
use axum::extract::State;
use axum::response::Response;
use axum::response::sse::{Event, KeepAlive, Sse};
use futures::stream;
use maud::Markup;
use quorate_types::rejection::Rejection;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{MissedTickBehavior, interval, timeout};

/// How often the pages are made while somebody looks at them.
const EVERY: Duration = Duration::from_millis(500);

/// How long one of them may take, so that the others go on.
const PARTS_TIMEOUT: Duration = Duration::from_secs(2);

/// A page that renews itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Live {
    Overview,
    Validators,
    Consensus,
    Mempool,
    Network,
    Recovery,
}

impl Live {
    const ALL: [Self; 6] =
        [Self::Overview, Self::Validators, Self::Consensus, Self::Mempool, Self::Network, Self::Recovery];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Overview => "overview",
            Self::Validators => "validators",
            Self::Consensus => "consensus",
            Self::Mempool => "mempool",
            Self::Network => "network",
            Self::Recovery => "recovery",
        }
    }

    async fn parts(self, api: &Explorer) -> Result<Markup, ApiError> {
        match self {
            Self::Overview => overview::parts(api).await,
            Self::Validators => validators::parts(api).await,
            Self::Consensus => consensus::parts(api).await,
            Self::Mempool => mempool::parts(api, 1).await,
            Self::Network => Ok(network::parts(api)),
            Self::Recovery => recovery::parts(api),
        }
    }
}

/// The pages as they were made last, each as a string in JSON.
#[derive(Debug, Default)]
pub(super) struct Painted([watch::Sender<Arc<str>>; Live::ALL.len()]);

impl Painted {
    fn of(&self, live: Live) -> &watch::Sender<Arc<str>> {
        &self.0[live as usize]
    }
}

/// Makes the pages that somebody looks at, until the node stops.
pub(super) async fn paint(api: Explorer) {
    let (mut ticks, mut stopping) = (interval(EVERY), api.stopping.clone());
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            () = stopped(&mut stopping) => return,
            _ = ticks.tick() => {}
        }
        for live in Live::ALL {
            let painted = api.painted.of(live);
            if painted.receiver_count() == 0 {
                // The next who looks is not shown what was.
                painted.send_replace(Arc::default());
                continue;
            }
            match timeout(PARTS_TIMEOUT, live.parts(&api)).await {
                Ok(Ok(parts)) => {
                    let new = serde_json::json!(parts.into_string()).to_string();
                    painted.send_if_modified(|old| {
                        let modified = **old != *new;
                        if modified {
                            *old = new.into();
                        }
                        modified
                    });
                }
                Ok(Err(error)) => tracing::debug!(%error, page = live.name(), "a live page cannot be made"),
                Err(_) => tracing::warn!(page = live.name(), "a live page takes too long"),
            }
        }
    }
}

/// What a page's script listens to.
pub(super) async fn stream(
    State(api): State<Explorer>,
    Segment(name): Segment,
) -> Result<Response, PageError> {
    let live = Live::ALL.into_iter().find(|live| live.name() == name);
    let live = live.ok_or_else(|| ApiError::UnknownMethod(format!("live page {name}")))?;
    let place = Arc::clone(&api.subscriptions).try_acquire_owned().map_err(|_| Rejection::Busy)?;
    let (mut parts, stopping) = (api.painted.of(live).subscribe(), api.stopping.clone());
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
    Ok(unbuffered(Sse::new(events).keep_alive(KeepAlive::default())))
}
