//! Polls every connected peer for its height, clock, program version and report.

use super::peer_reports::Reports;
use super::wire_format::{Report, Request, Routes, StatusResponse};
#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::messages::find_validator;
use crate::runtime::clock::{now, wall_time_of};
use crate::runtime::failure::Fatal;
use quorate_p2p::{Network, NetworkKey};
use quorate_rpc_client::types::node::PeerSaid as PeerStatus;
use quorate_types::codec::{decode, encode};
use quorate_types::quorum::Quorum;
use quorate_types::{Height, TimestampMs, ValidatorSet};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::timeout;

/// The interval at which each peer is polled for its status.
const ASK_EVERY: Duration = Duration::from_millis(500);
/// The timeout of a status request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// The maximum number of concurrent status requests. It is more than the number of peers that may be
/// unresponsive, and less than the node's limit on open requests.
const ASKED_MAX: usize = 48;
/// The time without a response after which a peer counts as absent, in milliseconds.
const SILENT_AFTER_MS: u64 = 2_300;
/// The smallest difference between the wall clock and the monotonic clock that counts as a step of the wall clock, in
/// milliseconds.
const CLOCK_STEP_MS: u64 = 100;

/// The latest status of each peer (neighbour), including peers that have disconnected.
pub(crate) type PeerStatuses = BTreeMap<NetworkKey, Received>;

/// A peer's status, with the monotonic time of its arrival.
#[derive(Clone, Debug)]
pub(crate) struct Received {
    status: PeerStatus,
    at: Instant,
}

impl Received {
    /// Records a status that has just arrived.
    pub(crate) fn new(status: PeerStatus) -> Self {
        Self { status, at: Instant::now() }
    }

    pub(crate) fn version(&self) -> &str {
        &self.status.version
    }

    /// Returns the status in terms of the current wall clock, so that a step of that clock changes neither the age of the
    /// status nor the time that it implies for the peer.
    pub(crate) fn status(&self) -> PeerStatus {
        self.status_as_of(wall_time_of(self.at))
    }

    fn status_as_of(&self, at_ms: TimestampMs) -> PeerStatus {
        let response = self.status.clone();
        let step_ms = at_ms.0.wrapping_sub(response.at_ms.0).cast_signed();
        if step_ms.unsigned_abs() < CLOCK_STEP_MS {
            return response;
        }
        PeerStatus { at_ms, clock_ahead_ms: response.clock_ahead_ms.saturating_sub(step_ms), ..response }
    }
}

/// Starts the task that polls peers for their status. The task ends when all receivers of the results are
/// dropped.
pub(crate) fn start(
    network: Network,
    fatal: &Fatal,
) -> (watch::Receiver<PeerStatuses>, watch::Receiver<Reports>) {
    let (response, neighbours) = watch::channel(PeerStatuses::new());
    let (reported, reports) = watch::channel(Reports::new());
    tokio::spawn(fatal.task("peer-status", run(network, response, reported)));
    (neighbours, reports)
}

/// Returns the statuses that were received recently enough to count.
pub(crate) fn recent(neighbours: &PeerStatuses) -> impl Iterator<Item = (NetworkKey, PeerStatus)> {
    neighbours
        .iter()
        .map(|(peer, received)| (*peer, received.status()))
        .filter(|(_, response)| is_recent(response))
}

/// Returns the [`recent`] statuses of the peers that are validators.
pub(crate) fn of_validators(
    neighbours: &PeerStatuses,
    set: &ValidatorSet,
) -> impl Iterator<Item = PeerStatus> {
    recent(neighbours).filter(|(peer, _)| find_validator(set, *peer).is_some()).map(|(_, status)| status)
}

/// Returns whether a status was received recently enough to count.
pub(crate) fn is_recent(response: &PeerStatus) -> bool {
    // If the clock was set back after `Received::status`, the status seems to come from the future.
    now().0.abs_diff(response.at_ms.0) <= SILENT_AFTER_MS
}

/// Returns a height that at least one honest validator has reached, which is the (f+1)-th highest that the
/// connected validators report. Returns `None` if fewer have reported. Neither f Byzantine validators nor any
/// observer can inflate it.
pub(crate) fn reached(claims: impl Iterator<Item = Height>, validators: usize) -> Option<Height> {
    let mut claims: Vec<_> = claims.collect();
    claims.sort_unstable_by(|one, other| other.cmp(one));
    #[cfg(test)]
    if is_injected(InjectedBug::HighestWordCounts) {
        return claims.first().copied();
    }
    claims.get(Quorum::of(validators.max(1)).f()).copied()
}

/// The order in which peers are polled for their status.
#[derive(Debug, Default)]
struct Round {
    due: VecDeque<NetworkKey>,
    /// The peers whose responses are outstanding.
    asked: BTreeSet<NetworkKey>,
}

impl Round {
    /// Starts a polling round over all connected peers without an outstanding request. Peers that the
    /// previous round did not reach go first.
    fn begin(&mut self, connected: &[NetworkKey]) {
        self.due.retain(|peer| connected.contains(peer));
        self.add(connected.iter().copied());
    }

    fn add(&mut self, peers: impl Iterator<Item = NetworkKey>) {
        let new: Vec<_> =
            peers.filter(|peer| !self.asked.contains(peer) && !self.due.contains(peer)).collect();
        self.due.extend(new);
    }

    fn next(&mut self) -> Option<NetworkKey> {
        let peer = if self.asked.len() < ASKED_MAX { self.due.pop_front() } else { None }?;
        self.asked.insert(peer);
        Some(peer)
    }
}

async fn run(network: Network, response: watch::Sender<PeerStatuses>, reported: watch::Sender<Reports>) {
    let mut connections = network.watch_connected();
    let mut connected = Vec::new();
    let mut round = Round::default();
    let mut asking = JoinSet::new();
    let mut again = tokio::time::interval(ASK_EVERY);
    again.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            _ = again.tick() => round.begin(&network.connected()),
            // A peer that has just connected is asked at once, because it counts as absent until it responds.
            Ok(()) = connections.changed() => {
                let before = std::mem::replace(&mut connected, network.connected());
                round.add(connected.iter().copied().filter(|peer| !before.contains(peer)));
            }
            Some(answer) = asking.join_next() => {
                let Ok((peer, answer)) = answer else { continue };
                round.asked.remove(&peer);
                if let Some((answer, report)) = answer {
                    reported.send_modify(|all| all.entry(peer).or_default().update(report, Instant::now()));
                    response.send_modify(|all| drop(all.insert(peer, Received::new(answer))));
                }
            }
            () = response.closed() => return,
        }
        while let Some(peer) = round.next() {
            asking.spawn(poll(network.clone(), peer));
        }
    }
}

/// Requests a peer's status, health report and routes. A peer that has just started has no report yet, and is asked for
/// its status alone.
async fn poll(network: Network, peer: NetworkKey) -> (NetworkKey, Option<(PeerStatus, Option<Report>)>) {
    let began = Instant::now();
    let sent = now();
    let Ok(answer) = timeout(REQUEST_TIMEOUT, network.request(peer, encode(&Request::Routes).into())).await
    else {
        return (peer, None);
    };
    if let Some((response, report)) = answer.ok().and_then(|answer| decode_report(&answer)) {
        return (peer, Some((to_peer_status(response, sent, began.elapsed()), Some(report))));
    }
    (peer, ask(network, peer).await.map(|response| (response, None)))
}

/// Decodes the response to [`Request::Routes`], which has no routes if the peer does not relay.
fn decode_report(answer: &[u8]) -> Option<(StatusResponse, Report)> {
    match decode::<(StatusResponse, Report, Routes)>(answer) {
        Ok((response, report, routes)) => Some((response, Report { routes: Some(routes), ..report })),
        Err(_) => decode(answer).ok(),
    }
}

/// Requests a peer's status. Returns `None` if the peer does not respond.
pub(crate) async fn ask(network: Network, peer: NetworkKey) -> Option<PeerStatus> {
    let began = Instant::now();
    let sent = now();
    let answer = timeout(REQUEST_TIMEOUT, network.request(peer, encode(&Request::Hello).into())).await;
    let round_trip = began.elapsed();
    Some(to_peer_status(decode(&answer.ok()?.ok()?).ok()?, sent, round_trip))
}

/// Converts a status response into the peer's recorded status. The clock offset assumes that the peer read
/// its clock half a round trip after the request was sent.
fn to_peer_status(response: StatusResponse, sent: TimestampMs, round_trip: Duration) -> PeerStatus {
    let round_trip_us = u64::try_from(round_trip.as_micros()).unwrap_or(u64::MAX);
    let middle = sent.0.saturating_add(round_trip_us / 2_000);
    let ahead = i128::from(response.clock.0) - i128::from(middle);
    PeerStatus {
        at_ms: TimestampMs(sent.0.saturating_add(round_trip_us / 1_000)),
        height: response.height,
        version: response.version.to_string(),
        round_trip_us,
        clock_ahead_ms: i64::try_from(ahead).unwrap_or(if ahead > 0 { i64::MAX } else { i64::MIN }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::Text;

    #[test]
    fn f_validators_together_change_nothing() {
        let reached = |claims: &[u64], validators| {
            reached(claims.iter().copied().map(Height), validators).map(|height| height.0)
        };
        assert_eq!(reached(&[u64::MAX, 12, 10], 4), Some(12));
        assert_eq!(reached(&[12, 0, 10], 4), Some(10), "who says too little is as good as silent");
        assert_eq!(reached(&[u64::MAX, 9, u64::MAX, 8, 7, 6], 7), Some(9));
        assert_eq!(reached(&[u64::MAX], 4), None, "nobody is believed alone");
        assert_eq!(reached(&[5], 2), Some(5), "of so few none may be faulty");
        assert_eq!(reached(&[], 1), None);
    }

    /// Unresponsive peers occupy request slots until they time out, but the other peers are still polled.
    #[test]
    fn so_many_are_asked_at_once_and_the_rest_is_first_in_the_next_round() {
        let peers: Vec<_> = (0..ASKED_MAX as u8 + 2).map(|number| NetworkKey([number; 32])).collect();
        let mut round = Round::default();
        round.begin(&peers);
        let asked: Vec<_> = std::iter::from_fn(|| round.next()).collect();
        assert_eq!(asked, peers[..ASKED_MAX]);
        round.asked.remove(&peers[0]);
        round.begin(&peers);
        assert_eq!((round.next(), round.next()), (Some(peers[ASKED_MAX]), None));
        round.asked.remove(&peers[1]);
        round.begin(&peers[..ASKED_MAX]);
        assert_eq!(round.next(), Some(peers[0]), "the last one has gone");
    }

    #[test]
    fn a_step_of_the_own_clock_changes_neither_the_age_of_a_status_nor_the_time_of_the_peer() {
        let response = StatusResponse {
            clock: TimestampMs(100_000),
            height: Height(7),
            version: Text::new("1").unwrap(),
        };
        let received = Received::new(to_peer_status(response, TimestampMs(100_000), Duration::ZERO));
        let seen = |arrival_ms| {
            let response = received.status_as_of(TimestampMs(arrival_ms));
            (response.at_ms.0, response.clock_ahead_ms)
        };
        assert_eq!(seen(100_001), (100_000, 0), "rounding is no step");
        assert_eq!(seen(10_000), (10_000, 90_000));
        assert_eq!(seen(190_000), (190_000, -90_000));
        assert!(received.status().at_ms.0 > 190_000, "the arrival is dated by the current wall clock");
    }

    #[test]
    fn a_clock_is_compared_with_the_middle_of_the_round_trip() {
        let response = |clock| StatusResponse {
            clock: TimestampMs(clock),
            height: Height(7),
            version: Text::new("1").unwrap(),
        };
        let status = |clock| to_peer_status(response(clock), TimestampMs(10_000), Duration::from_millis(40));
        assert_eq!((status(10_020).clock_ahead_ms, status(10_020).round_trip_us), (0, 40_000));
        assert_eq!((status(12_020).clock_ahead_ms, status(20).clock_ahead_ms), (2_000, -10_000));
        assert_eq!(status(u64::MAX).clock_ahead_ms, i64::MAX, "nothing overflows");
    }
}
