//! Tracks a peer's speed and failures as a source of blocks, which decide the size and time of its next request.

use crate::network::wire_format::ANSWER_BYTES_MAX;
use quorate_types::Height;
use std::time::{Duration, Instant};

/// The size of the first block request to a peer, in bytes. Four such responses take one second on a 1 Mbit/s
/// link.
pub(super) const START_BYTES: usize = 32 * 1024;
/// The size of the first block request to a distant peer, in bytes. It is larger because a small request
/// would waste a whole round trip.
const DISTANT_START_BYTES: usize = 256 * 1024;
/// A near peer whose response to a block request came within this time is next asked for twice as much.
const FAST: Duration = Duration::from_millis(500);
/// A peer whose response to a block request took longer than this is next asked for half as much.
const SLOW: Duration = Duration::from_secs(2);
/// The minimum rate, in bytes per second, of a response that takes longer than [`SLOW`]. A slower peer is
/// penalised as for a failed request.
const BYTES_A_SECOND_MIN: f64 = 8.0 * 1024.0;
/// How long a peer is not asked again for blocks that it did not have, unless it reports a greater height.
const PAUSE: Duration = Duration::from_secs(2);
/// The unit of a peer's backoff. It is doubled once for each strike (failed request), so the first strike
/// causes a backoff of twice this time.
const BACKOFF_UNIT: Duration = Duration::from_secs(1);
/// The maximum number of strikes (failed requests) that count against a peer. It gives a backoff of about
/// nine minutes.
const STRIKES_MAX: u32 = 9;
/// The time without a failed request after which a peer's strike count is halved.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(60);

/// The record of one peer's speed and failures as a source of blocks.
#[derive(Debug)]
pub(super) struct Peer {
    pub(super) connected: bool,
    /// Whether the peer is distant, so that it is sent several range requests at once.
    pub(super) is_distant: bool,
    /// The height up to which the peer claims to have blocks.
    pub(super) claimed_height: Option<Height>,
    /// The height from which the peer had no blocks, and the time until which it is not asked for them again.
    lacks: (Height, Instant),
    strikes: u32,
    /// The time of the peer's last strike (failed block request).
    failed_at: Instant,
    backoff_until: Instant,
    /// The response size to ask for next.
    bytes: usize,
    /// The time of the last request.
    asked: Option<Instant>,
}

impl Peer {
    pub(super) const fn new(now: Instant) -> Self {
        Self {
            connected: true,
            is_distant: false,
            claimed_height: None,
            lacks: (Height(u64::MAX), now),
            strikes: 0,
            failed_at: now,
            backoff_until: now,
            bytes: START_BYTES,
            asked: None,
        }
    }

    /// Returns the peer's current number of strikes (failed requests), which decays over time.
    pub(super) fn strikes(&self, now: Instant) -> u32 {
        let halves = now.duration_since(self.failed_at).as_secs() / FORGOTTEN_AFTER.as_secs();
        self.strikes >> halves.min(31)
    }

    /// Records a failed request as `weight` strikes, which delay the next request to the peer.
    pub(super) fn strike(&mut self, now: Instant, weight: u32) {
        self.strikes = (self.strikes(now) + weight).min(STRIKES_MAX);
        (self.failed_at, self.backoff_until) = (now, now + BACKOFF_UNIT * (1 << self.strikes));
        self.bytes = START_BYTES;
        self.lacks(Height::ZERO, now);
    }

    /// Records that the peer currently has no usable blocks from height `from` on.
    pub(super) fn lacks(&mut self, from: Height, now: Instant) {
        self.lacks = (from, now + PAUSE);
    }

    /// Records that the peer claims to have blocks up to `height`.
    pub(super) fn note_claim(&mut self, height: Height) {
        self.claimed_height = Some(height);
        if height >= self.lacks.0 {
            self.may_have_more();
        }
    }

    /// Allows the peer to be asked again for blocks that were missing or unusable before.
    pub(super) const fn may_have_more(&mut self) {
        self.lacks.0 = Height(u64::MAX);
    }

    pub(super) fn may_have(&self, height: Height, now: Instant) -> bool {
        height < self.lacks.0 || self.lacks.1 <= now
    }

    pub(super) fn is_backing_off(&self, now: Instant) -> bool {
        self.backoff_until > now
    }

    /// Returns a sort key in which the best source for `height` is lowest. It prefers peers with few strikes,
    /// then those that claim to have the block, then the one that was asked longest ago.
    pub(super) fn rank(&self, height: Height, now: Instant) -> impl Ord + use<> {
        (self.strikes(now), self.claimed_height < Some(height), self.asked)
    }

    /// Records a request to the peer. Returns the response size to ask for, in bytes.
    pub(super) fn ask(&mut self, now: Instant) -> usize {
        if self.asked.replace(now).is_none() && self.is_distant {
            self.bytes = DISTANT_START_BYTES;
        }
        self.bytes
    }

    /// Adapts the request size to the speed of a response, so that the next response takes about a second. `filled`
    /// says that the peer has sent all that was requested, and `late` that the request had already timed out.
    pub(super) fn answered(&mut self, now: Instant, bytes: usize, took: Duration, filled: bool, late: bool) {
        if took > SLOW {
            self.bytes = (self.bytes / 2).max(START_BYTES / 2);
            if !late && (bytes as f64) < BYTES_A_SECOND_MIN * took.as_secs_f64() {
                self.strike(now, 1);
            }
        } else if filled && self.is_distant {
            // Every step costs a round trip, so the size goes straight to what the peer has delivered in a second.
            let factor = (2 * FAST).div_duration_f64(took).min(16.0);
            self.bytes = self.bytes.max((bytes as f64 * factor) as usize).min(ANSWER_BYTES_MAX);
        } else if filled && took < FAST {
            self.bytes = (2 * self.bytes).min(ANSWER_BYTES_MAX);
        }
    }
}
