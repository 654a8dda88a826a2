//! Who is refused for a while, because it did what no honest node does: longer each time, forgotten in time.

use libp2p::PeerId;
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// How long a peer is refused the first time, and each time after that twice as long as before.
pub(crate) const REFUSAL_FIRST: Duration = Duration::from_secs(10);
/// How long it is refused at most.
const REFUSAL_MAX: Duration = Duration::from_secs(3_600);
/// How long a refusal is remembered after its end.
const REMEMBERED: Duration = Duration::from_secs(2 * 3_600);

#[derive(Debug)]
struct Refusal {
    lasts: Duration,
    until: Instant,
    over: bool,
}

/// The refusals that count.
#[derive(Debug, Default)]
pub(crate) struct Refusals {
    /// As many as were admitted within the last hours: others are never let in.
    by_peer: HashMap<PeerId, Refusal>,
}

impl Refusals {
    /// Refuses a peer from now on; how long.
    pub(crate) fn refuse(&mut self, now: Instant, peer: PeerId) -> Duration {
        let before = self.by_peer.get(&peer);
        let lasts = before.map_or(REFUSAL_FIRST, |before| (before.lasts * 2).min(REFUSAL_MAX));
        self.by_peer.insert(peer, Refusal { lasts, until: now + lasts, over: false });
        lasts
    }

    /// Forgets what is old; the peers whose time is over.
    pub(crate) fn expire(&mut self, now: Instant) -> Vec<PeerId> {
        self.by_peer.retain(|_, refusal| now < refusal.until + REMEMBERED);
        let over = self.by_peer.iter_mut().filter(|(_, refusal)| !refusal.over && refusal.until <= now);
        over.map(|(peer, refusal)| {
            refusal.over = true;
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
        let (mut refusals, mut now, peer) = (Refusals::default(), Instant::now(), PeerId::random());
        let mut expected = REFUSAL_FIRST;
        for _ in 0..12 {
            assert_eq!(refusals.refuse(now, peer), expected);
            assert!(refusals.expire(now + expected - Duration::from_millis(1)).is_empty());
            now += expected;
            assert_eq!(refusals.expire(now), [peer]);
            assert!(refusals.expire(now).is_empty(), "told once");
            expected = (expected * 2).min(REFUSAL_MAX);
        }
        assert_eq!(expected, REFUSAL_MAX);
        assert!(refusals.expire(now + REMEMBERED).is_empty());
        assert!(refusals.by_peer.is_empty());
        assert_eq!(refusals.refuse(now, peer), REFUSAL_FIRST, "it starts anew");
    }
}
