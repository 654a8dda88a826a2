//! Temporary bans of peers that violate the protocol. Repeated bans get longer, and old ones are forgotten.

use libp2p::PeerId;
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// The duration of a peer's first ban. Each further ban lasts twice as long as the previous one.
pub(crate) const REFUSAL_FIRST: Duration = Duration::from_secs(10);
/// Maximum duration of a ban.
const REFUSAL_MAX: Duration = Duration::from_secs(3_600);
/// The time after a ban's end during which it still lengthens the next ban.
const REMEMBERED: Duration = Duration::from_secs(2 * 3_600);

#[derive(Debug)]
struct Ban {
    lasts: Duration,
    until: Instant,
    has_ended: bool,
}

/// The current and recent bans of peers.
#[derive(Debug, Default)]
pub(crate) struct Bans {
    /// The last ban of each peer. Only admitted peers can be banned, which bounds the map's size.
    by_peer: HashMap<PeerId, Ban>,
}

impl Bans {
    /// Bans a peer from `now` on, and returns the duration of the ban.
    pub(crate) fn refuse(&mut self, now: Instant, peer: PeerId) -> Duration {
        let before = self.by_peer.get(&peer);
        let lasts = before.map_or(REFUSAL_FIRST, |before| (before.lasts * 2).min(REFUSAL_MAX));
        self.by_peer.insert(peer, Ban { lasts, until: now + lasts, has_ended: false });
        lasts
    }

    /// Forgets old bans, and returns the peers whose bans have just ended.
    pub(crate) fn expire(&mut self, now: Instant) -> Vec<PeerId> {
        self.by_peer.retain(|_, ban| now < ban.until + REMEMBERED);
        let ended = self.by_peer.iter_mut().filter(|(_, ban)| !ban.has_ended && ban.until <= now);
        ended
            .map(|(peer, ban)| {
                ban.has_ended = true;
                *peer
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_refusal_is_longer_up_to_the_longest_and_all_is_forgotten() {
        let mut bans = Bans::default();
        let mut now = Instant::now();
        let peer = PeerId::random();
        let mut expected = REFUSAL_FIRST;
        for _ in 0..12 {
            assert_eq!(bans.refuse(now, peer), expected);
            assert!(bans.expire(now + expected - Duration::from_millis(1)).is_empty());
            now += expected;
            assert_eq!(bans.expire(now), [peer]);
            assert!(bans.expire(now).is_empty(), "told once");
            expected = (expected * 2).min(REFUSAL_MAX);
        }
        assert_eq!(expected, REFUSAL_MAX);
        assert!(bans.expire(now + REMEMBERED).is_empty());
        assert!(bans.by_peer.is_empty());
        assert_eq!(bans.refuse(now, peer), REFUSAL_FIRST, "it starts anew");
    }
}
