//! Decides which peers to dial and when. libp2p does not redial, so a timer does.
//!
//! In each pair of nodes, the one with the smaller key dials. The other dials only after some time
//! without a connection, in case the first does not know its address. Each dial uses its own port,
//! so crossing dials give two connections instead of none.

use crate::key::{NetworkKey, PeerAddress};
use libp2p::TransportError;
use libp2p::multiaddr::{Multiaddr, Protocol};
use libp2p::swarm::DialError;
use std::collections::BTreeMap;
use std::collections::hash_map::RandomState;
use std::error::Error;
use std::hash::BuildHasher;
use std::io;
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use tokio::net::ToSocketAddrs;
use tokio::time::timeout;

/// The closing words of the dial failure's description in [`Network::unreached`](crate::Network::unreached)
/// when a node with another key has answered.
pub const OTHER_KEY: &str = "another node answers there, with another network key";
/// The interval at which the dialler checks for peers that are due to be dialled.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The initial delay between two dials of a peer.
const PAUSE_MIN: Duration = Duration::from_millis(100);
/// The number of dials of a new peer before the delay starts to double. A validator adopts its new
/// key slightly after its peers expect it, and may be the epoch's first primary, so an early
/// backoff would lengthen that gap.
const QUICK_DIALS: u32 = 12;
/// Maximum delay between two dials of a peer, before jitter is added.
const PAUSE_MAX: Duration = Duration::from_secs(2);
/// The time for which the node with the larger key waits for the other node to dial.
const OTHER_SIDE_FIRST: Duration = Duration::from_secs(3);
/// The time after startup at which a node dials once even if it has the larger key. Peers that
/// started with it have dialled by then, but those that have backed off may not dial for seconds.
const AFTER_START: Duration = Duration::from_millis(200);
/// Maximum time to resolve a host name. The system queries its second DNS server after five
/// seconds, and a third after ten.
const RESOLVE_TIMEOUT: Duration = Duration::from_secs(15);
/// Maximum number of resolved addresses that are tried for one host name.
const ADDRESSES_MAX: usize = 8;

/// The dial schedule of one peer. `due` is the time of the next dial, and `pause` the delay after it.
#[derive(Debug)]
struct Target {
    address: String,
    pause: Duration,
    /// The number of dials that remain before the delay starts to double.
    quick: u32,
    due: Instant,
    /// The time of one extra dial before `due`, shortly after startup.
    early: Option<Instant>,
    /// Whether a lookup of the peer's host name is in progress.
    is_resolving: bool,
}

/// The schedule for dialling disconnected peers.
#[derive(Debug)]
pub(crate) struct Dialer {
    local: NetworkKey,
    /// The dial state of each admitted peer that has an address.
    targets: BTreeMap<NetworkKey, Target>,
    /// Whether `set_peers` has ever been given a peer with an address.
    has_started: bool,
    random: RandomState,
}

impl Dialer {
    pub(crate) fn new(local: NetworkKey) -> Self {
        Self { local, targets: BTreeMap::new(), has_started: false, random: RandomState::new() }
    }

    fn first_pause(&self, key: NetworkKey) -> Duration {
        if self.local < key { Duration::ZERO } else { OTHER_SIDE_FIRST }
    }

    /// Replaces the set of peers to dial. A peer that is new or has a new address starts without any backoff.
    pub(crate) fn set_peers(&mut self, now: Instant, peers: &[PeerAddress]) {
        let mut targets = BTreeMap::new();
        for peer in peers {
            let Some(address) = peer.dialable().map(str::to_owned) else { continue };
            let target = match self.targets.remove(&peer.key) {
                Some(target) if target.address == address => target,
                _ => Target {
                    address,
                    pause: PAUSE_MIN,
                    quick: QUICK_DIALS,
                    due: now + self.first_pause(peer.key),
                    early: (!self.has_started && self.local > peer.key).then(|| now + AFTER_START),
                    is_resolving: false,
                },
            };
            targets.insert(peer.key, target);
        }
        self.has_started |= !targets.is_empty();
        self.targets = targets;
    }

    /// Resets a peer's backoff because it has accepted this node as being on its allowlist. A connection
    /// alone does not prove that, because a peer that rejects this node closes it immediately.
    pub(crate) fn succeeded(&mut self, now: Instant, key: NetworkKey) {
        if let Some(target) = self.targets.get_mut(&key) {
            (target.pause, target.quick) = (PAUSE_MIN, 0);
            (target.due, target.early) = (now, None);
        }
    }

    /// Schedules the next dial of a peer that has disconnected. If the peer has the smaller key, it
    /// gets time to dial first.
    pub(crate) fn disconnected(&mut self, now: Instant, key: NetworkKey) {
        let first = self.first_pause(key);
        if let Some(target) = self.targets.get_mut(&key) {
            target.due = target.due.max(now + first);
        }
    }

    /// Records that the lookup of a peer's host name has finished.
    pub(crate) fn lookup_finished(&mut self, key: NetworkKey) {
        if let Some(target) = self.targets.get_mut(&key) {
            target.is_resolving = false;
        }
    }

    /// Returns the peers to dial now, with their configured addresses. A peer is not returned again
    /// until [`Self::lookup_finished`] reports that its lookup has finished.
    pub(crate) fn due(
        &mut self,
        now: Instant,
        connected: impl Fn(NetworkKey) -> bool,
    ) -> Vec<(NetworkKey, String)> {
        let mut due = Vec::new();
        for (key, target) in &mut self.targets {
            let is_early = target.early.take_if(|early| *early <= now).is_some();
            if !(is_early || target.due <= now) || target.is_resolving || connected(*key) {
                continue;
            }
            target.is_resolving = true;
            due.push((*key, target.address.clone()));
            if target.due <= now {
                // Add up to a quarter as jitter, so that peers that start together do not dial in
                // step for ever.
                let part = (self.random.hash_one((key, now)) % 256) as u32;
                target.due = now + target.pause + target.pause / 1_024 * part;
                match target.quick.checked_sub(1) {
                    Some(left) => target.quick = left,
                    None => target.pause = (target.pause * 2).min(PAUSE_MAX),
                }
            }
        }
        due
    }

    /// Returns the configured address of a peer, if it has one.
    pub(crate) fn address(&self, key: NetworkKey) -> Option<&str> {
        self.targets.get(&key).map(|target| target.address.as_str())
    }
}

/// Returns a short description of why a dial failed.
pub(crate) fn reason(error: &DialError) -> String {
    let cause: &dyn Error = match error {
        DialError::WrongPeerId { .. } => return OTHER_KEY.to_owned(),
        DialError::Transport(tried) => match tried.first() {
            Some((_, TransportError::Other(error))) => error,
            _ => error,
        },
        error => error,
    };
    root_cause(cause)
}

/// Returns the text of the innermost error.
pub(crate) fn root_cause(mut cause: &dyn Error) -> String {
    while let Some(source) = cause.source() {
        cause = source;
    }
    cause.to_string()
}

/// Resolves `host:port` to at most `ADDRESSES_MAX` addresses.
pub(crate) async fn resolve(address: impl ToSocketAddrs) -> io::Result<Vec<Multiaddr>> {
    let found = timeout(RESOLVE_TIMEOUT, tokio::net::lookup_host(address)).await??;
    Ok(found.take(ADDRESSES_MAX).map(|address| multiaddr(&address)).collect())
}

pub(crate) fn multiaddr(address: &SocketAddr) -> Multiaddr {
    Multiaddr::from(address.ip()).with(Protocol::Tcp(address.port()))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SMALL: NetworkKey = NetworkKey([1; 32]);
    const LARGE: NetworkKey = NetworkKey([2; 32]);
    const STEP: Duration = Duration::from_millis(1);

    /// A dialler under test, with a simulated clock.
    struct Clocked(Dialer, Instant);

    impl Clocked {
        fn new(local: NetworkKey, peer: NetworkKey) -> Self {
            let mut clocked = Self(Dialer::new(local), Instant::now());
            clocked.set_peers(&[PeerAddress { key: peer, address: Some("localhost:1".into()) }]);
            clocked
        }

        fn set_peers(&mut self, peers: &[PeerAddress]) {
            self.0.set_peers(self.1, peers);
        }

        fn due(&mut self, connected: bool) -> Vec<(NetworkKey, String)> {
            let due = self.0.due(self.1, |_| connected);
            due.iter().for_each(|(key, _)| self.0.lookup_finished(*key));
            due
        }

        /// Advances the clock to the next dial, and returns the time that has passed.
        fn wait(&mut self) -> Duration {
            let start = self.1;
            while self.due(false).is_empty() {
                self.1 += STEP;
            }
            self.1 - start
        }
    }

    #[test]
    fn the_smaller_key_dials_first() {
        assert_eq!(Clocked::new(SMALL, LARGE).wait(), Duration::ZERO);
        let mut larger = Clocked::new(LARGE, SMALL);
        assert_eq!([larger.wait(), larger.wait()], [AFTER_START, OTHER_SIDE_FIRST - AFTER_START]);
        larger.set_peers(&[PeerAddress { key: SMALL, address: Some("localhost:2".into()) }]);
        assert_eq!(larger.wait(), OTHER_SIDE_FIRST, "only after its start");
    }

    #[test]
    fn pauses_double_up_to_a_bound_and_start_anew_after_success() {
        let mut dialer = Clocked::new(SMALL, LARGE);
        dialer.wait();
        for _ in 0..QUICK_DIALS {
            assert!(dialer.wait() < 2 * PAUSE_MIN, "a new key is about to answer");
        }
        let mut pause = PAUSE_MIN;
        for _ in 0..10 {
            let waited = dialer.wait();
            assert!(waited >= pause && waited <= pause + pause / 4 + STEP, "{waited:?} for {pause:?}");
            pause = (pause * 2).min(PAUSE_MAX);
        }
        assert_eq!(pause, PAUSE_MAX);
        dialer.0.disconnected(dialer.1, LARGE);
        assert!(dialer.wait() >= PAUSE_MAX, "a refused connection is no success");
        dialer.0.succeeded(dialer.1, LARGE);
        dialer.0.disconnected(dialer.1, LARGE);
        assert_eq!(dialer.wait(), Duration::ZERO);
        assert!(dialer.wait() < 2 * PAUSE_MIN);
    }

    #[test]
    fn nobody_connected_removed_or_without_address_is_dialled() {
        let mut dialer = Clocked::new(SMALL, LARGE);
        assert!(dialer.due(true).is_empty());
        dialer.set_peers(&[PeerAddress { key: LARGE, address: None }]);
        assert!(dialer.due(false).is_empty());
        dialer.set_peers(&[PeerAddress { key: LARGE, address: Some("dial-out.invalid:1".into()) }]);
        assert!(dialer.due(false).is_empty());
        dialer.set_peers(&[]);
        assert!(dialer.due(false).is_empty());
    }

    #[test]
    fn a_peer_that_moved_is_dialled_at_once() {
        let mut dialer = Clocked::new(SMALL, LARGE);
        for _ in 0..QUICK_DIALS + 8 {
            dialer.wait();
        }
        dialer.set_peers(&[PeerAddress { key: LARGE, address: Some("localhost:2".into()) }]);
        assert_eq!(dialer.due(false), [(LARGE, "localhost:2".to_owned())]);
    }

    /// An unresponsive DNS server makes each lookup slow, so lookups must not pile up.
    #[test]
    fn a_name_is_not_looked_up_twice_at_once() {
        let Clocked(mut dialer, mut now) = Clocked::new(SMALL, LARGE);
        assert_eq!(dialer.due(now, |_| false).len(), 1);
        now += RESOLVE_TIMEOUT;
        assert!(dialer.due(now, |_| false).is_empty());
        dialer.lookup_finished(LARGE);
        assert_eq!(dialer.due(now, |_| false).len(), 1);
    }

    /// The timeout must allow for three DNS servers, because the system waits five seconds for each.
    #[test]
    fn a_name_that_only_the_third_server_knows_can_be_resolved() {
        assert!(RESOLVE_TIMEOUT > 2 * Duration::from_secs(5));
    }

    #[tokio::test]
    async fn names_are_resolved() {
        let found = resolve("127.0.0.1:7").await.unwrap();
        assert_eq!(found, ["/ip4/127.0.0.1/tcp/7".parse().unwrap()]);
        assert!(!resolve("localhost:7").await.unwrap().is_empty());
        assert!(resolve("no port").await.is_err());
    }

    #[tokio::test]
    async fn so_many_addresses_of_a_name_are_tried() {
        let address = |port: usize| SocketAddr::from(([127, 0, 0, 1], port as u16));
        for more in [0, 1] {
            let all: Vec<_> = (1..=ADDRESSES_MAX + more).map(address).collect();
            let tried: Vec<_> = all[..ADDRESSES_MAX].iter().map(multiaddr).collect();
            assert_eq!(resolve(&all[..]).await.unwrap(), tried);
        }
    }
}
