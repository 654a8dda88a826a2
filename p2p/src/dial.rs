//! Who dials whom, and when. Nothing redials by itself, so a timer does.
//!
//! Of each pair the side with the smaller key dials; the other one only after a while without a connection,
//! in case the first does not know where to. Dials take a port of their own: two that cross then make two
//! connections, never none.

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

/// The end of the reason in [`Network::unreached`](crate::Network::unreached) when a node with another key has answered.
pub const OTHER_KEY: &str = "another node answers there, with another network key";
/// How often it is looked for somebody to dial.
pub(crate) const LOOK_EVERY: Duration = Duration::from_millis(50);
/// First pause between two dials of a peer.
const PAUSE_MIN: Duration = Duration::from_millis(100);
/// Dials of a new peer before the pauses grow. A validator takes up its new key a moment after the others expect it, and may
/// lead the epoch: pauses that double from the start would double that moment, too.
const QUICK_DIALS: u32 = 12;
/// Longest pause between two dials of a peer, before jitter.
const PAUSE_MAX: Duration = Duration::from_secs(2);
/// How long the side with the larger key leaves the dialling to the other.
const OTHER_SIDE_FIRST: Duration = Duration::from_secs(3);
/// When a node that has just started tries once all the same. Peers that have started with it have dialled by then; those that have
/// waited for it for long may not for seconds.
const AFTER_START: Duration = Duration::from_millis(200);
/// How long an address is not dialled while another key that answers there is connected.
const OCCUPIED_FOR: Duration = Duration::from_secs(30);
/// How long a name may take to resolve. The system asks its second server after five seconds, and a third after ten.
const RESOLVE_TIMEOUT: Duration = Duration::from_secs(15);
/// Addresses of one name that are tried.
const ADDRESSES_MAX: usize = 8;

#[derive(Debug)]
struct Target {
    address: String,
    pause: Duration,
    /// Dials that are left before the pauses grow.
    quick: u32,
    due: Instant,
    /// One dial before that.
    early: Option<Instant>,
    /// Its name is being looked up.
    looked_up: bool,
    /// Another key that was last known at this address, and when. Its node would take a dial for a sign that this node has
    /// restarted, and drop their working connection. During a key rotation, it needs that connection before it changes keys.
    occupant: Option<(NetworkKey, Instant)>,
}

/// The peers to be dialled.
#[derive(Debug)]
pub(crate) struct Dialer {
    local: NetworkKey,
    /// As many as there are peers with an address.
    targets: BTreeMap<NetworkKey, Target>,
    /// Whether it has been given peers before.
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

    /// Dials exactly these from now on. Who is new, or has moved, is dialled as if for the first time.
    pub(crate) fn set_peers(&mut self, now: Instant, peers: &[PeerAddress]) {
        let mut targets = BTreeMap::new();
        let previous: BTreeMap<_, _> =
            self.targets.iter().map(|(key, old)| (old.address.clone(), *key)).collect();
        for peer in peers {
            let Some(address) = peer.address.clone() else { continue };
            let target = match self.targets.remove(&peer.key) {
                Some(target) if target.address == address => target,
                // Only a new key can be a rotation. A known key that moves must not be held back by another's claim.
                known => Target {
                    occupant: previous.get(&address).filter(|_| known.is_none()).map(|key| (*key, now)),
                    address,
                    pause: PAUSE_MIN,
                    quick: QUICK_DIALS,
                    due: now + self.first_pause(peer.key),
                    early: (!self.has_started && self.local > peer.key).then(|| now + AFTER_START),
                    looked_up: false,
                },
            };
            targets.insert(peer.key, target);
        }
        self.has_started |= !targets.is_empty();
        self.targets = targets;
    }

    /// A peer has let us in: when it goes, it is dialled quickly again. A connection alone does not count, a
    /// peer that does not admit us closes it at once.
    pub(crate) fn succeeded(&mut self, now: Instant, key: NetworkKey) {
        if let Some(target) = self.targets.get_mut(&key) {
            (target.pause, target.quick) = (PAUSE_MIN, 0);
            (target.due, target.early) = (now, None);
        }
    }

    /// A peer has gone: dial it, or let it dial first.
    pub(crate) fn disconnected(&mut self, now: Instant, key: NetworkKey) {
        let first = self.first_pause(key);
        if let Some(target) = self.targets.get_mut(&key) {
            target.due = target.due.max(now + first);
        }
    }

    /// Records that `occupant` has answered a dial that was meant for `key`.
    pub(crate) fn answered_by(&mut self, now: Instant, key: NetworkKey, occupant: NetworkKey) {
        if let Some(target) = self.targets.get_mut(&key) {
            target.occupant = Some((occupant, now));
        }
    }

    /// The address of a peer has been looked up.
    pub(crate) fn found(&mut self, key: NetworkKey) {
        if let Some(target) = self.targets.get_mut(&key) {
            target.looked_up = false;
        }
    }

    /// Who is to be dialled now, with the address as it was configured. It is looked up until it is [`Self::found`].
    pub(crate) fn due(
        &mut self,
        now: Instant,
        connected: impl Fn(NetworkKey) -> bool,
    ) -> Vec<(NetworkKey, String)> {
        let mut due = Vec::new();
        for (key, target) in &mut self.targets {
            let is_occupied =
                |(other, since): (NetworkKey, Instant)| now < since + OCCUPIED_FOR && connected(other);
            if target.occupant.is_some_and(is_occupied) {
                continue;
            }
            let is_early = target.early.take_if(|early| *early <= now).is_some();
            if !(is_early || target.due <= now) || target.looked_up || connected(*key) {
                continue;
            }
            target.looked_up = true;
            due.push((*key, target.address.clone()));
            if target.due <= now {
                // Up to a quarter: peers that start together should not dial in step for ever.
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
}

impl Dialer {
    /// Where a peer is dialled.
    pub(crate) fn address(&self, key: NetworkKey) -> Option<&str> {
        self.targets.get(&key).map(|target| target.address.as_str())
    }
}

/// What came back from a dial, in a few words.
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

/// Resolves `host:port`, to so many addresses at most.
pub(crate) async fn resolve(address: impl ToSocketAddrs) -> io::Result<Vec<Multiaddr>> {
    let found = timeout(RESOLVE_TIMEOUT, tokio::net::lookup_host(address)).await;
    let found = found.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))??;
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

    /// A dialler, and a clock that only it moves.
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
            due.iter().for_each(|(key, _)| self.0.found(*key));
            due
        }

        /// How long until the next dial.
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

    #[test]
    fn an_address_is_not_dialled_while_its_previous_key_is_connected() {
        const NEW: NetworkKey = NetworkKey([3; 32]);
        let Clocked(mut dialer, now) = Clocked::new(SMALL, LARGE);
        dialer.set_peers(now, &[PeerAddress { key: NEW, address: Some("localhost:1".into()) }]);
        assert!(dialer.due(now, |key| key == LARGE).is_empty());
        assert_eq!(dialer.due(now, |_| false).len(), 1, "the old key has gone");
        dialer.found(NEW);

        let later = now + OCCUPIED_FOR;
        dialer.answered_by(later, NEW, LARGE);
        assert!(dialer.due(later, |key| key == LARGE).is_empty());
        assert_eq!(
            dialer.due(later + OCCUPIED_FOR, |key| key == LARGE).len(),
            1,
            "the address may have moved"
        );
    }

    #[test]
    fn a_known_key_is_dialled_at_an_address_that_a_connected_key_claims() {
        const MOVED: NetworkKey = NetworkKey([3; 32]);
        let peer = |key, address: &str| PeerAddress { key, address: Some(address.into()) };
        let Clocked(mut dialer, now) = Clocked::new(SMALL, LARGE);
        dialer.set_peers(now, &[peer(LARGE, "localhost:1"), peer(MOVED, "localhost:2")]);
        dialer.set_peers(now, &[peer(LARGE, "localhost:1"), peer(MOVED, "localhost:1")]);
        assert_eq!(dialer.due(now, |key| key == LARGE), [(MOVED, "localhost:1".to_owned())]);
    }

    /// A silent server makes each look-up take long: they must not pile up.
    #[test]
    fn a_name_is_not_looked_up_twice_at_once() {
        let Clocked(mut dialer, mut now) = Clocked::new(SMALL, LARGE);
        assert_eq!(dialer.due(now, |_| false).len(), 1);
        now += RESOLVE_TIMEOUT;
        assert!(dialer.due(now, |_| false).is_empty());
        dialer.found(LARGE);
        assert_eq!(dialer.due(now, |_| false).len(), 1);
    }

    /// The system gives each of its servers five seconds.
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
