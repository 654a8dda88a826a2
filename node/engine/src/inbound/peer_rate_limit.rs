//! Limits the work that one peer can cause to a tenth of a core, not counting gossiped transactions.
//!
//! A peer that briefly exceeds the limit is queued fairly with others, and one that keeps exceeding it is refused. The
//! messages that each committed block requires are free, and so is the backlog after this node was paused.

use crate::network::wire_format::Frame;
use quorate_p2p::NetworkKey;
use quorate_types::Height;
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// Time in which a peer may make this node verify a signature, or do something else that takes 50 µs.
const EACH: Duration = Duration::from_micros(500);
/// So far ahead of its time a peer may be and its messages are verified where they are read.
const AHEAD_MAX: Duration = Duration::from_millis(250);
/// So far ahead of its time a peer may be at all: the work of ten seconds.
const AHEAD_AT_ALL_MAX: Duration = Duration::from_secs(100);

/// What an honest validator sends for a block: two votes, and the primary its proposal.
const SIGNATURES_A_BLOCK: u32 = 3;

/// What looking at a frame takes, in signatures: those that it has, or the decoding of as much.
pub(crate) fn signatures(frame: &[u8]) -> u32 {
    /// The first bytes of the frames that are no votes.
    const PROPOSAL: [u8; 2] = [1, 1];
    const COMPACT_PROPOSAL: u8 = 3;
    /// Bytes that surround the signatures of a message: those of most votes.
    const SURROUNDING: usize = 160;
    let more = match frame {
        [Frame::TRANSACTIONS | Frame::ANNOUNCEMENT | Frame::PROBE, ..] => frame.len() / 512,
        [COMPACT_PROPOSAL, ..] => frame.len() / 8_192,
        _ if frame.starts_with(&PROPOSAL) => frame.len() / 8_192,
        _ => frame.len().saturating_sub(SURROUNDING) / 64,
    };
    u32::try_from(more + 1).unwrap_or(u32::MAX)
}

/// How what a peer has sent is looked at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Credit {
    /// At once.
    Good,
    /// In turn with what others have sent.
    Spent,
    /// Not at all.
    Lost,
}

/// When each peer will have made up for what it has used (GCRA, ITU-T I.371). Only peers on the allow-list get through,
/// so these are few.
#[derive(Debug, Default)]
pub(crate) struct Spending {
    even_at: HashMap<NetworkKey, Instant>,
    tip: Height,
}

impl Spending {
    /// Gives everybody back what the blocks up to this height have cost. Nobody saves any up: [`Self::charge`] begins now.
    pub(crate) fn committed(&mut self, tip: Height) {
        let blocks = tip.0.saturating_sub(std::mem::replace(&mut self.tip, tip).0);
        if blocks > 0 {
            let cost = (EACH * SIGNATURES_A_BLOCK).saturating_mul(u32::try_from(blocks).unwrap_or(u32::MAX));
            self.even_at.values_mut().for_each(|even| *even = even.checked_sub(cost).unwrap_or(*even));
        }
    }

    /// Charges a peer for what came now.
    pub(crate) fn charge(&mut self, peer: NetworkKey, signatures: u32, now: Instant) -> Credit {
        let even = self.even_at.entry(peer).or_insert(now);
        let after = (*even).max(now) + EACH * signatures;
        let ahead = after - now;
        if ahead > AHEAD_AT_ALL_MAX {
            return Credit::Lost;
        }
        *even = after;
        if ahead > AHEAD_MAX { Credit::Spent } else { Credit::Good }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEER: NetworkKey = NetworkKey([1; 32]);

    #[test]
    fn who_uses_too_much_is_slowed_then_refused() {
        let (mut spending, now) = (Spending::default(), Instant::now());
        let [slowed, refused] =
            [AHEAD_MAX, AHEAD_AT_ALL_MAX].map(|ahead| ahead.div_duration_f64(EACH) as u32);
        for frame in 1..=refused {
            let expected = if frame <= slowed { Credit::Good } else { Credit::Spent };
            assert_eq!(spending.charge(PEER, 1, now), expected, "{frame}");
        }
        assert_eq!(spending.charge(PEER, 1, now), Credit::Lost);
        assert_eq!(spending.charge(NetworkKey([2; 32]), 1, now), Credit::Good, "another has its own");
        assert_eq!(spending.charge(PEER, 1, now + AHEAD_AT_ALL_MAX), Credit::Good, "it has made up for it");
    }

    /// On good hardware a block takes less than its three signatures are charged.
    #[test]
    fn a_primary_is_not_refused_for_a_fast_chain() {
        let (mut spending, start) = (Spending::default(), Instant::now());
        for height in 1..200_000 {
            let now = start + EACH * height;
            assert_eq!(spending.charge(PEER, SIGNATURES_A_BLOCK, now), Credit::Good, "{height}");
            spending.committed(Height(height.into()));
        }
    }

    #[test]
    fn so_much_costs_nobody_anything() {
        let (mut spending, start) = (Spending::default(), Instant::now());
        for frame in 0..100_000 {
            assert_eq!(spending.charge(PEER, 1, start + EACH * frame), Credit::Good, "{frame}");
        }
    }
}
