//! Decides when to reach a peer through a relay, through which one, and when to leave it. It does no I/O.
//! A connection through a relay is called a *circuit*. The relays are tried round-robin in the order of their keys. After
//! a circuit ends, all other relays are tried before that one again, so a faulty relay need not be identified.

use crate::key::{NetworkKey, PeerAddress};
use crate::link::Link;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// The time that direct dials get before a circuit is tried. The node with the larger key waits this much longer than the
/// other, so that their circuits rarely cross.
pub(crate) const DIRECT_FIRST: Duration = Duration::from_secs(1);
/// The number of attempts that follow each other quickly.
const QUICK_ATTEMPTS: u32 = 8;
const QUICK_PAUSE: Duration = Duration::from_millis(100);
/// The pause between later attempts. The peer is probably down by then.
const SLOW_PAUSE: Duration = Duration::from_secs(1);
/// The time without an acknowledgement after which a circuit is left.
const SILENT_AFTER: Duration = Duration::from_secs(4);
/// The round trip above which a circuit is slow.
const SLOW_ROUND_TRIP: Duration = Duration::from_secs(1);
/// The throughput below which a saturated circuit is slow, in bytes per second.
const SLOW_BYTES_PER_SECOND: u64 = 1_000_000;
/// The time for which a circuit may be slow before it is left.
const SLOW_TIMEOUT_MIN: Duration = Duration::from_secs(4);
/// Maximum time for which a circuit may be slow. That time doubles with each circuit that is left, because all relays may be
/// slow, and a change loses the frames that are under way.
const SLOW_TIMEOUT_MAX: Duration = Duration::from_secs(64);

/// The search for a relay to one peer. `due` is the time of the next attempt.
#[derive(Debug)]
struct Route {
    /// Whether this node dials the peer, which it does if it has an address for it.
    is_dialled: bool,
    /// The relay whose turn it was last.
    relay: NetworkKey,
    due: Instant,
    attempts: u32,
    /// The start of the current or last connection.
    connected_at: Instant,
    /// The relay of the current or last connection, unless it is direct.
    connected_through: Option<NetworkKey>,
    slow_since: Option<Instant>,
    slow_timeout: Duration,
}

impl Route {
    const fn pause(&self) -> Duration {
        if self.attempts < QUICK_ATTEMPTS { QUICK_PAUSE } else { SLOW_PAUSE }
    }

    /// Moves the round-robin position to the relay of a failing circuit, so that it is tried last. If the peer chose that
    /// relay, it could otherwise be this node's next choice.
    fn end_turn(&mut self) {
        self.relay = self.connected_through.unwrap_or(self.relay);
    }
}

/// The state of the search for a relay, for each admitted peer.
#[derive(Debug)]
pub(crate) struct Routes {
    local: NetworkKey,
    by_peer: BTreeMap<NetworkKey, Route>,
}

impl Routes {
    pub(crate) const fn new(local: NetworkKey) -> Self {
        Self { local, by_peer: BTreeMap::new() }
    }

    /// Returns how long this node waits so that the peer can open a circuit first, which the smaller key does.
    fn head_start(&self, peer: NetworkKey) -> Duration {
        if self.local < peer { Duration::ZERO } else { DIRECT_FIRST }
    }

    /// Replaces the set of peers.
    pub(crate) fn set_peers(&mut self, now: Instant, peers: &[PeerAddress]) {
        let mut before = std::mem::take(&mut self.by_peer);
        for peer in peers {
            let mut route = before.remove(&peer.key).unwrap_or_else(|| Route {
                is_dialled: false,
                // Each pair starts somewhere else, which spreads the pairs over the relays.
                relay: NetworkKey(std::array::from_fn(|index| self.local.0[index] ^ peer.key.0[index])),
                due: now + DIRECT_FIRST + self.head_start(peer.key),
                attempts: 0,
                connected_at: now,
                connected_through: None,
                slow_since: None,
                slow_timeout: SLOW_TIMEOUT_MIN,
            });
            route.is_dialled = peer.address.is_some();
            self.by_peer.insert(peer.key, route);
        }
    }

    /// Returns the peer that has waited longest for an attempt, among those for which `is_wanted` holds.
    pub(crate) fn due(&self, now: Instant, is_wanted: impl Fn(NetworkKey) -> bool) -> Option<NetworkKey> {
        let due = self
            .by_peer
            .iter()
            .filter(|(key, route)| route.is_dialled && route.due <= now && is_wanted(**key));
        due.min_by_key(|(_, route)| route.due).map(|(key, _)| *key)
    }

    /// Records an attempt to reach a peer, and returns the relay for it. `relays` is in ascending order.
    pub(crate) fn attempt(
        &mut self,
        now: Instant,
        peer: NetworkKey,
        relays: &[NetworkKey],
    ) -> Option<NetworkKey> {
        let route = self.by_peer.get_mut(&peer)?;
        route.relay = *relays.iter().find(|relay| **relay > route.relay).or(relays.first())?;
        route.attempts = route.attempts.saturating_add(1);
        route.due = now + route.pause();
        Some(route.relay)
    }

    /// Records a new connection, with its relay unless it is direct.
    pub(crate) fn connected(&mut self, now: Instant, peer: NetworkKey, relay: Option<NetworkKey>) {
        if let Some(route) = self.by_peer.get_mut(&peer) {
            // The peer's choice must not rewind this node's own search. A faulty relay could otherwise delay each attempt until
            // the peer has connected through another relay, end that circuit by completing the attempt, and be next again.
            if route.attempts == 0 {
                route.relay = relay.unwrap_or(route.relay);
            }
            route.connected_at = now;
            route.connected_through = relay;
            route.slow_since = None;
        }
    }

    /// Schedules the first attempt after a connection has ended.
    pub(crate) fn disconnected(&mut self, now: Instant, peer: NetworkKey) {
        let head_start = self.head_start(peer);
        if let Some(route) = self.by_peer.get_mut(&peer) {
            if now >= route.connected_at + SILENT_AFTER {
                route.attempts = 0;
            }
            route.due = now
                + head_start
                + if route.connected_through.is_some() { route.pause() } else { DIRECT_FIRST };
        }
    }

    /// Judges the circuit to a peer by its measurements. Returns whether another relay should be tried.
    pub(crate) fn should_leave(&mut self, now: Instant, peer: NetworkKey, link: Option<Link>) -> bool {
        let Some(route) = self.by_peer.get_mut(&peer) else { return false };
        let age = now.saturating_duration_since(route.connected_at);
        let Some(link) = link else {
            let is_silent = age >= SILENT_AFTER;
            if is_silent {
                route.end_turn();
            }
            return is_silent;
        };
        let is_throttled = link.is_saturated && link.sent_per_second < SLOW_BYTES_PER_SECOND;
        let is_slow = is_throttled || link.round_trip > SLOW_ROUND_TRIP;
        // The peer may leave the circuit first, so skip this relay now, and not only after the timeout.
        if is_slow || link.is_stalled {
            route.end_turn();
        }
        route.slow_since = is_slow.then(|| route.slow_since.unwrap_or(now));
        if route.slow_since.is_some_and(|since| now >= since + route.slow_timeout) {
            route.slow_timeout = (2 * route.slow_timeout).min(SLOW_TIMEOUT_MAX);
            return true;
        }
        if !is_slow && age >= SLOW_TIMEOUT_MAX {
            route.slow_timeout = SLOW_TIMEOUT_MIN;
        }
        link.silent_for >= SILENT_AFTER
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SMALL: NetworkKey = NetworkKey([1; 32]);
    const LARGE: NetworkKey = NetworkKey([2; 32]);
    const RELAYS: [NetworkKey; 3] = [NetworkKey([4; 32]), NetworkKey([5; 32]), NetworkKey([6; 32])];

    fn routes(local: NetworkKey, peer: NetworkKey, now: Instant) -> Routes {
        let mut routes = Routes::new(local);
        routes.set_peers(now, &[PeerAddress { key: peer, address: Some("localhost:1".into()) }]);
        routes
    }

    #[test]
    fn direct_dials_go_first_and_then_the_smaller_key() {
        let start = Instant::now();
        let first =
            |routes: &Routes| (0..9).find(|s| routes.due(start + DIRECT_FIRST * *s, |_| true).is_some());
        let mut larger = routes(LARGE, SMALL, start);
        assert_eq!([first(&routes(SMALL, LARGE, start)), first(&larger)], [Some(1), Some(2)]);
        larger.set_peers(start, &[PeerAddress { key: SMALL, address: None }]);
        assert_eq!(first(&larger), None, "a peer without an address must dial");
    }

    #[test]
    fn a_relay_comes_again_only_after_all_others() {
        let now = Instant::now();
        let mut routes = routes(SMALL, LARGE, now);
        assert_eq!(routes.attempt(now, LARGE, &[]), None);
        // The peer has chosen this relay.
        routes.connected(now, LARGE, Some(RELAYS[1]));
        routes.disconnected(now, LARGE);
        let tried = [(); 3].map(|()| routes.attempt(now, LARGE, &RELAYS).unwrap());
        assert_eq!(tried, [RELAYS[2], RELAYS[0], RELAYS[1]]);
        assert_eq!(routes.due(now + QUICK_PAUSE, |_| true), Some(LARGE));
        (0..QUICK_ATTEMPTS).for_each(|_| assert!(routes.attempt(now, LARGE, &RELAYS).is_some()));
        assert_eq!(
            [QUICK_PAUSE, SLOW_PAUSE].map(|pause| routes.due(now + pause, |_| true)),
            [None, Some(LARGE)]
        );
    }

    #[test]
    fn a_relay_that_delays_an_attempt_does_not_get_the_next_one() {
        let now = Instant::now();
        let mut routes = routes(SMALL, LARGE, now);
        let [faulty, sound, _] = RELAYS;
        assert_eq!(routes.attempt(now, LARGE, &[faulty, sound]), Some(faulty));
        routes.connected(now, LARGE, Some(sound));
        routes.disconnected(now, LARGE);
        assert_eq!(routes.attempt(now, LARGE, &[faulty, sound]), Some(sound));
    }

    #[test]
    fn a_failing_relay_that_the_peer_has_chosen_does_not_get_the_next_attempt() {
        let now = Instant::now();
        let [failing, sound, _] = RELAYS;
        let slow = Link { round_trip: 2 * SLOW_ROUND_TRIP, ..Link::default() };
        let stalled = Link { is_stalled: true, ..Link::default() };
        for link in [Some(slow), Some(stalled), None] {
            let mut routes = routes(SMALL, LARGE, now);
            // The two dials cross, and the peer's wins.
            assert_eq!(routes.attempt(now, LARGE, &[sound]), Some(sound));
            routes.connected(now, LARGE, Some(failing));
            // The peer may leave the circuit before this node does.
            routes.should_leave(now + SILENT_AFTER, LARGE, link);
            routes.disconnected(now + SILENT_AFTER, LARGE);
            assert_eq!(routes.attempt(now, LARGE, &[failing, sound]), Some(sound), "{link:?}");
        }
    }

    #[test]
    fn a_silent_circuit_is_left_soon_and_slow_ones_ever_later() {
        let now = Instant::now();
        let mut routes = routes(SMALL, LARGE, now);
        let mut seconds_kept = |link: Option<Link>| {
            routes.connected(now, LARGE, Some(RELAYS[0]));
            (0..100).find(|seconds| routes.should_leave(now + Duration::from_secs(*seconds), LARGE, link))
        };
        let throttled = Link { is_saturated: true, sent_per_second: 50_000, ..Link::default() };
        let delayed = Link { round_trip: 2 * SLOW_ROUND_TRIP, ..Link::default() };
        let slow = [throttled, delayed].repeat(3).into_iter().map(|link| seconds_kept(Some(link)).unwrap());
        assert_eq!(slow.collect::<Vec<_>>(), [4, 8, 16, 32, 64, SLOW_TIMEOUT_MAX.as_secs()]);
        assert_eq!(seconds_kept(None), Some(4));
        assert_eq!(seconds_kept(Some(Link { silent_for: SILENT_AFTER, ..Link::default() })), Some(0));
        assert_eq!(seconds_kept(Some(Link { sent_per_second: SLOW_BYTES_PER_SECOND, ..throttled })), None);
        assert_eq!(seconds_kept(Some(delayed)), Some(4), "a good circuit restores the first patience");
    }
}
