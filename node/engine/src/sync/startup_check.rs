//! Lets a validator that has just started fetch its observers' blocks before it votes.
//!
//! If all validators are restored from disk images, none of them knows the later blocks, and they would certify other blocks at
//! the same heights. An observer that was not restored still has those blocks, with the validators' signatures.

use crate::messages::ValidatorKeys;
use crate::network::peer_reports::Reports;
use crate::network::peer_status::{self, PeerStatuses};
use crate::network::wire_format::Report;
use crate::runtime::clock;
use quorate_ledger::Reader;
use quorate_p2p::NetworkKey;
use quorate_types::quorum::Quorum;
use std::time::{Duration, Instant};
use tokio::sync::{oneshot, watch};

/// The time that observers get to connect or to deliver their next block. It exceeds their longest pause between two dials.
const CHECK_TIMEOUT: Duration = Duration::from_secs(6);
/// The startup check, which fetches blocks from observers before the validator votes, ends after this time
/// even if blocks keep arriving.
const GIVE_UP_AFTER: Duration = Duration::from_secs(600);
/// A validator that has run this many seconds longer than this one did not start together with it.
const ESTABLISHED_AFTER_S: u64 = 10;
const POLL_INTERVAL: Duration = Duration::from_millis(20);

pub(crate) struct StartupCheck {
    pub(crate) own: NetworkKey,
    /// The peers that the operator has admitted, apart from the validators.
    pub(crate) observers: Vec<NetworkKey>,
    pub(crate) reader: Reader,
    pub(crate) neighbours: watch::Receiver<PeerStatuses>,
    pub(crate) reports: watch::Receiver<Reports>,
}

impl StartupCheck {
    /// Starts the check for blocks that only observers have. The result completes when the validator may
    /// vote, and is `None` if there is nothing to check.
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
        let began = Instant::now();
        let began_ms = clock::now();
        let first_height = self.reader.tip().height;
        let mut height = first_height;
        let mut progress_at = began;
        loop {
            let tip = self.reader.tip();
            let heights: Vec<_> = peer_status::recent(&self.neighbours.borrow())
                .filter_map(|(peer, reported)| self.observers.contains(&peer).then_some(reported.height))
                .collect();
            let is_any_ahead = heights.iter().any(|theirs| *theirs > tip.height);
            // Blocks that the other validators commit now must not extend the wait for an observer that lies.
            if is_any_ahead && tip.height > height && tip.timestamp_ms <= began_ms {
                (height, progress_at) = (tip.height, Instant::now());
            }
            // A block that was certified since this node's start shows that the others are voting anyway.
            let has_new_block = tip.height > first_height && tip.timestamp_ms > began_ms;
            let is_established = || {
                is_network_established(
                    &ValidatorKeys::of(&tip.validators),
                    self.own,
                    &self.reports.borrow(),
                    began.elapsed(),
                )
            };
            if !is_any_ahead && (heights.len() == self.observers.len() || has_new_block || is_established()) {
                return;
            }
            if progress_at.elapsed() >= CHECK_TIMEOUT || began.elapsed() >= GIVE_UP_AFTER {
                return tracing::info!(
                    "this validator starts voting, although not all configured observers have confirmed \
                     that it has the latest block"
                );
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

/// Checks whether an honest validator has been running for longer than this one, with a quorum that does not
/// need it. Waiting for observers' blocks before voting protects nothing then.
fn is_network_established(
    validators: &ValidatorKeys,
    own: NetworkKey,
    reports: &Reports,
    uptime: Duration,
) -> bool {
    let size = Quorum::of(validators.keys().len());
    let own = validators.index_of(own);
    let is_established = |report: &&Report| {
        report.uptime_s >= uptime.as_secs() + ESTABLISHED_AFTER_S
            && report.voting.iter().filter(|voter| Some(**voter) != own).count() >= size.q()
    };
    let latest = validators.keys().iter().filter_map(|key| reports.get(key)?.latest.as_ref());
    latest.filter(is_established).count() >= size.one_honest()
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::ValidatorIndex;
    use quorate_types::codec::List;

    #[test]
    fn validators_that_waited_without_a_quorum_do_not_end_the_check() {
        let key = |number| NetworkKey([number; 32]);
        let is_established = |reporters: &[u8], uptime_s, voting: &[u16]| {
            let voting = List::new(voting.iter().copied().map(ValidatorIndex).collect()).unwrap();
            let report = Report { uptime_s, voting, ..Report::default() };
            let mut reports = Reports::new();
            for reporter in reporters {
                reports.entry(key(*reporter)).or_default().update(Some(report.clone()), Instant::now());
            }
            is_network_established(&(0..4).map(key).collect(), key(0), &reports, Duration::ZERO)
        };
        assert!(is_established(&[1, 2], 60, &[1, 2, 3]));
        assert!(!is_established(&[1, 2], 60, &[0, 1, 2]), "their quorum needs this node");
        assert!(!is_established(&[1, 2], 1, &[1, 2, 3]), "they started together with this node");
        assert!(!is_established(&[1], 60, &[1, 2, 3]), "one validator may lie");
    }
}
