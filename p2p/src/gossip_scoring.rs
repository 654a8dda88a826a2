//! Temporarily ignores the gossip of peers that forward invalid batches.
//!
//! gossipsub's own scoring could do this, but it keeps a record of every message for two minutes,
//! which takes tens of megabytes at a high rate. This module uses gossipsub's block list instead.
//! That list is checked before a message counts as seen, so a silenced peer cannot make an honest
//! peer's batches look like duplicates.

use libp2p::PeerId;
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// The number of rejected batches within [`REJECTS_WINDOW`] at which a peer's gossip is silenced.
pub(crate) const REJECTS_MAX: u32 = 8;
/// The period in which a peer's rejected batches are counted, starting with the first.
const REJECTS_WINDOW: Duration = Duration::from_secs(60);
/// The time for which a silenced peer's gossip is ignored.
const SILENCE: Duration = Duration::from_secs(60);

#[derive(Debug)]
struct Record {
    rejects: u32,
    silenced: bool,
    /// The time at which this record of a peer's rejected gossip batches expires.
    until: Instant,
}

/// The peers whose gossip batches were recently rejected, and whether each is silenced.
#[derive(Debug, Default)]
pub(crate) struct GossipPenalties {
    /// The record of each peer's rejected gossip batches. Only admitted peers can send batches, which bounds
    /// the map's size.
    records: HashMap<PeerId, Record>,
}

impl GossipPenalties {
    /// Counts a rejected gossip batch from a peer. Returns `true` if the peer's gossip must now be ignored
    /// for a while.
    pub(crate) fn reject(&mut self, now: Instant, peer: PeerId) -> bool {
        let first = Record { rejects: 0, silenced: false, until: now + REJECTS_WINDOW };
        let record = self.records.entry(peer).or_insert(first);
        record.rejects = record.rejects.saturating_add(1);
        if record.silenced || record.rejects < REJECTS_MAX {
            return false;
        }
        record.silenced = true;
        record.until = now + SILENCE;
        true
    }

    /// Stops ignoring the gossip of a peer that has disconnected, and returns whether it was being ignored
    /// (silenced). Otherwise, gossipsub would ignore its next connection permanently. One more rejected batch
    /// silences it again.
    pub(crate) fn disconnected(&mut self, peer: PeerId) -> bool {
        let Some(record) = self.records.get_mut(&peer) else { return false };
        record.rejects = record.rejects.min(REJECTS_MAX - 1);
        std::mem::take(&mut record.silenced)
    }

    pub(crate) fn is_silenced(&self, peer: &PeerId) -> bool {
        self.records.get(peer).is_some_and(|record| record.silenced)
    }

    /// Removes expired records of rejected batches, and returns the peers whose gossip is no longer ignored.
    pub(crate) fn expire(&mut self, now: Instant) -> Vec<PeerId> {
        let old = self.records.extract_if(|_, record| record.until <= now);
        old.filter(|(_, record)| record.silenced).map(|(peer, _)| peer).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STEP: Duration = Duration::from_millis(1);

    /// Rejects gossip batches from a peer until its gossip is ignored, and returns how many that took.
    fn silence(standing: &mut GossipPenalties, now: Instant, peer: PeerId) -> usize {
        (1..).find(|_| standing.reject(now, peer)).unwrap()
    }

    #[test]
    fn too_many_rejects_silence_a_peer_for_a_while() {
        let mut standing = GossipPenalties::default();
        let now = Instant::now();
        let bad = PeerId::random();
        let good = PeerId::random();
        assert_eq!(silence(&mut standing, now, bad), REJECTS_MAX as usize);
        assert!(!standing.reject(now, bad), "it is silenced once");
        assert!(!standing.reject(now, good), "another is counted on its own");
        assert!(standing.expire(now + SILENCE - STEP).is_empty());
        assert_eq!(standing.expire(now + SILENCE), [bad]);
        assert!(standing.records.is_empty(), "nothing is kept");
        assert_eq!(silence(&mut standing, now, bad), REJECTS_MAX as usize, "it starts anew");
    }

    #[test]
    fn few_rejects_are_forgotten() {
        let mut standing = GossipPenalties::default();
        let mut now = Instant::now();
        let peer = PeerId::random();
        for _ in 0..10 {
            for _ in 1..REJECTS_MAX {
                assert!(!standing.reject(now, peer));
            }
            now += REJECTS_WINDOW;
            assert!(standing.expire(now).is_empty(), "it was never silenced");
        }
    }

    #[test]
    fn who_comes_back_is_heard_but_not_trusted() {
        let mut standing = GossipPenalties::default();
        let now = Instant::now();
        let peer = PeerId::random();
        assert!(!standing.disconnected(peer), "nothing is known of it");
        silence(&mut standing, now, peer);
        assert!(standing.disconnected(peer));
        assert!(!standing.disconnected(peer), "it is heard already");
        assert_eq!(silence(&mut standing, now, peer), 1);
    }
}
