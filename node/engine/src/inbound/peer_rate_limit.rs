//! Limits the work that one peer can cause to a tenth of a core, not counting gossiped transactions.
//!
//! A peer that briefly exceeds the limit is queued fairly with others, and one that keeps exceeding it is refused. The
//! messages that each committed block requires are free, and so is the backlog after this node was paused.

use crate::network::wire_format::Frame;
use quorate_p2p::NetworkKey;
use quorate_types::Height;
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// The interval at which a peer earns credit for one signature verification, or for 50 µs of other work.
const CREDIT_INTERVAL: Duration = Duration::from_micros(500);
/// How far a peer may run ahead of its rate limit while its messages are still verified immediately.
const AHEAD_MAX: Duration = Duration::from_millis(250);
/// How far a peer may run ahead of its rate limit before it is refused. This equals ten seconds of work.
const AHEAD_AT_ALL_MAX: Duration = Duration::from_secs(100);

/// The number of signatures that an honest validator sends per block: two votes, and a proposal if it is the
/// primary.
const SIGNATURES_PER_BLOCK: u32 = 3;

/// Estimates the cost of decoding and verifying a frame, as a number of signature verifications.
pub(crate) fn signatures(frame: &[u8]) -> u32 {
    /// The prefix of a frame that holds a full proposal: the tags of the frame and of the consensus message.
    const PROPOSAL: [u8; 2] = [Frame::CONSENSUS, 1];
    /// The first byte of [`Frame::Proposal`].
    const COMPACT_PROPOSAL: u8 = 3;
    /// The size of a typical vote in bytes. Every 64 bytes beyond it count as one more signature.
    const VOTE_BYTES: usize = 160;
    // Each divisor is the number of bytes of that kind of frame that count as much as one signature.
    let more = match frame {
        [Frame::TRANSACTIONS | Frame::ANNOUNCEMENT | Frame::PROBE, ..] => frame.len() / 512,
        [COMPACT_PROPOSAL, ..] => frame.len() / 8_192,
        _ if frame.starts_with(&PROPOSAL) => frame.len() / 8_192,
        _ => frame.len().saturating_sub(VOTE_BYTES) / 64,
    };
    u32::try_from(more + 1).unwrap_or(u32::MAX)
}

/// The treatment that a peer's frame gets under the rate limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RateStatus {
    /// The peer is within its limit, so the frame is verified immediately.
    Allowed,
    /// The peer is over its limit, so the frame is queued fairly with those of other peers.
    Throttled,
    /// The peer is far over its limit, so the frame is dropped and the peer is banned temporarily.
    Banned,
}

/// The rate limiter's state, which is the time at which each peer will have paid off its usage (GCRA, ITU-T
/// I.371). There are few entries, because only allowlisted peers can connect.
#[derive(Debug, Default)]
pub(crate) struct PeerRateLimiter {
    paid_off_at: HashMap<NetworkKey, Instant>,
    tip: Height,
}

impl PeerRateLimiter {
    /// Refunds to every peer the cost of the messages for the blocks up to `tip`. Refunds do not accumulate,
    /// because [`Self::charge`] counts from the current time.
    pub(crate) fn committed(&mut self, tip: Height) {
        let blocks = tip.0.saturating_sub(std::mem::replace(&mut self.tip, tip).0);
        if blocks > 0 {
            let cost = (CREDIT_INTERVAL * SIGNATURES_PER_BLOCK)
                .saturating_mul(u32::try_from(blocks).unwrap_or(u32::MAX));
            self.paid_off_at
                .values_mut()
                .for_each(|paid_off| *paid_off = paid_off.checked_sub(cost).unwrap_or(*paid_off));
        }
    }

    /// Charges a peer for a frame that has just arrived, and returns how the frame is to be treated.
    pub(crate) fn charge(&mut self, peer: NetworkKey, signatures: u32, now: Instant) -> RateStatus {
        let paid_off = self.paid_off_at.entry(peer).or_insert(now);
        let after = (*paid_off).max(now) + CREDIT_INTERVAL * signatures;
        let ahead = after - now;
        if ahead > AHEAD_AT_ALL_MAX {
            return RateStatus::Banned;
        }
        *paid_off = after;
        if ahead > AHEAD_MAX { RateStatus::Throttled } else { RateStatus::Allowed }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEER: NetworkKey = NetworkKey([1; 32]);

    #[test]
    fn who_uses_too_much_is_slowed_then_refused() {
        let mut spending = PeerRateLimiter::default();
        let now = Instant::now();
        let [slowed, refused] =
            [AHEAD_MAX, AHEAD_AT_ALL_MAX].map(|ahead| ahead.div_duration_f64(CREDIT_INTERVAL) as u32);
        for frame in 1..=refused {
            let expected = if frame <= slowed { RateStatus::Allowed } else { RateStatus::Throttled };
            assert_eq!(spending.charge(PEER, 1, now), expected, "{frame}");
        }
        assert_eq!(spending.charge(PEER, 1, now), RateStatus::Banned);
        assert_eq!(spending.charge(NetworkKey([2; 32]), 1, now), RateStatus::Allowed, "another has its own");
        assert_eq!(
            spending.charge(PEER, 1, now + AHEAD_AT_ALL_MAX),
            RateStatus::Allowed,
            "it has made up for it"
        );
    }

    /// On fast hardware, a block takes less time than the rate limit charges for its three signatures.
    #[test]
    fn a_primary_is_not_refused_for_a_fast_chain() {
        let mut spending = PeerRateLimiter::default();
        let start = Instant::now();
        for height in 1..200_000 {
            let now = start + CREDIT_INTERVAL * height;
            assert_eq!(spending.charge(PEER, SIGNATURES_PER_BLOCK, now), RateStatus::Allowed, "{height}");
            spending.committed(Height(height.into()));
        }
    }

    #[test]
    fn so_much_costs_nobody_anything() {
        let mut spending = PeerRateLimiter::default();
        let start = Instant::now();
        for frame in 0..100_000 {
            assert_eq!(
                spending.charge(PEER, 1, start + CREDIT_INTERVAL * frame),
                RateStatus::Allowed,
                "{frame}"
            );
        }
    }
}
