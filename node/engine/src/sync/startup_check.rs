//! Lets a validator that has just started fetch its observers' blocks before it votes.
//!
//! If all validators are restored from disk images, none of them knows the later blocks, and they would certify other blocks at
//! the same heights. An observer that was not restored still has those blocks, with the validators' signatures.

use crate::messages::Seats;
use crate::network::peer_reports::Reports;
use crate::network::peer_status::{self, Neighbours};
use crate::runtime::clock;
use quorate_ledger::Reader;
use quorate_p2p::NetworkKey;
use quorate_types::quorum::Quorum;
use std::time::{Duration, Instant};
use tokio::sync::{oneshot, watch};

/// The time that observers get to connect or to deliver their next block. It exceeds their longest pause between two dials.
const PATIENCE: Duration = Duration::from_secs(6);
/// The check ends after this time even if blocks keep arriving.
const GIVE_UP_AFTER: Duration = Duration::from_secs(600);
/// A validator that has run this much longer than this one did not start together with it.
const ESTABLISHED_AFTER_S: u64 = 10;
const LOOK_EVERY: Duration = Duration::from_millis(20);

pub(crate) struct StartupCheck {
    /// The configured peers that are not validators.
    pub(crate) observers: Vec<NetworkKey>,
    pub(crate) reader: Reader,
    pub(crate) neighbours: watch::Receiver<Neighbours>,
    pub(crate) reports: watch::Receiver<Reports>,
}

impl StartupCheck {
    /// Starts the check. The result completes when the validator may vote, and is `None` if there is nothing to check.
    pub(crate) fn start(self) -> Option<oneshot::Receiver<()>> {
        if self.observers.is_empty() {
            return None;
        }
        let (mut done, finished) = oneshot::channel();
        tokio::spawn(async move {
            tokio::select! {
                () = self.run() => {}
                () = done.closed() => {}
            }
        });
        Some(finished)
    }

    async fn run(&self) {
        let (began, began_ms) = (Instant::now(), clock::now());
        let (mut height, mut progress_at) = (self.reader.tip().height, began);
        loop {
            let tip = self.reader.tip();
            let heights: Vec<_> = peer_status::recent(&self.neighbours.borrow())
                .filter_map(|(peer, said)| self.observers.contains(&peer).then_some(said.height))
                .collect();
            let is_any_ahead = heights.iter().any(|theirs| *theirs > tip.height);
            if is_any_ahead && tip.height > height {
                (height, progress_at) = (tip.height, Instant::now());
            }
            let is_level = heights.len() == self.observers.len() && !is_any_ahead;
            // A block that was certified since this node's start shows that the others are voting anyway.
            if is_level || tip.timestamp_ms > began_ms || self.is_network_established(began.elapsed()) {
                return;
            }
            if progress_at.elapsed() >= PATIENCE || began.elapsed() >= GIVE_UP_AFTER {
                return tracing::info!(
                    "this validator starts voting, although not all configured observers have confirmed \
                     that it has the latest block"
                );
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }

    /// Checks whether an honest validator was running before this one. It would have any block that the observers have.
    fn is_network_established(&self, uptime: Duration) -> bool {
        let (seats, reports) = (Seats::of(&self.reader.tip().validators), self.reports.borrow());
        let uptimes = seats.keys().iter().filter_map(|key| Some(reports.get(key)?.latest.as_ref()?.uptime_s));
        let established = uptimes.filter(|theirs| *theirs >= uptime.as_secs() + ESTABLISHED_AFTER_S);
        established.count() >= Quorum::of(seats.keys().len()).one_honest()
    }
}
