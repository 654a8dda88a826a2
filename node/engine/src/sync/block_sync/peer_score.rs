//! Tracks a peer's speed and failures as a source of blocks, which decide the size and time of its next request.

use crate::network::wire_format::ANSWER_BYTES_MAX;
use quorate_types::Height;
use std::time::{Duration, Instant};

/// Bytes that a peer is asked for first. Four peers together bring as much over a megabit a second in a second.
pub(super) const START_BYTES: usize = 32 * 1024;
/// The same for the very first request to a distant peer, where a small one would cost a whole round trip.
const DISTANT_START_BYTES: usize = 256 * 1024;
/// A near peer whose answer came within this time is next asked for twice as much.
const FAST: Duration = Duration::from_millis(500);
/// One that took longer than this, by an ask for half.
const SLOW: Duration = Duration::from_secs(2);
/// What a peer gives at least, bytes a second, once an answer takes longer than [`SLOW`].
const BYTES_A_SECOND_MIN: f64 = 8.0 * 1024.0;
/// How long a peer is not asked for what it just had nothing of, unless it says that it has more.
const PAUSE: Duration = Duration::from_secs(2);
/// How long a peer rests after a strike; doubled for each further one.
const REST: Duration = Duration::from_secs(1);
/// Strikes that count: so many make nine minutes.
const STRIKES_MAX: u32 = 9;
/// Half of the strikes are forgotten after so long without another.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(60);
/// For how long a peer is asked as one of the first release.
const FIRST_RELEASE_FOR: Duration = Duration::from_secs(60);

/// One peer.
#[derive(Debug)]
pub(super) struct Peer {
    pub(super) connected: bool,
    /// Whether it is distant, and runs a release that accepts several requests for ranges at once.
    pub(super) is_distant: bool,
    /// Up to where it says to have blocks.
    pub(super) says: Option<Height>,
    /// It is not asked for this height and those above until then.
    lacks: (Height, Instant),
    strikes: u32,
    /// When it had the last one.
    struck: Instant,
    rests: Instant,
    bytes: usize,
    asked: Option<Instant>,
    first_release: Option<Instant>,
}

impl Peer {
    pub(super) const fn new(now: Instant) -> Self {
        Self {
            connected: true,
            is_distant: false,
            says: None,
            lacks: (Height(u64::MAX), now),
            strikes: 0,
            struck: now,
            rests: now,
            bytes: START_BYTES,
            asked: None,
            first_release: None,
        }
    }

    /// How often it was of no use lately.
    pub(super) fn strikes(&self, now: Instant) -> u32 {
        let halves = now.duration_since(self.struck).as_secs() / FORGOTTEN_AFTER.as_secs();
        self.strikes >> halves.min(31)
    }

    /// It was of no use.
    pub(super) fn strike(&mut self, now: Instant, weight: u32) {
        self.strikes = (self.strikes(now) + weight).min(STRIKES_MAX);
        (self.struck, self.rests) = (now, now + REST * (1 << self.strikes));
        self.bytes = START_BYTES;
        self.lacks(Height::ZERO, now);
    }

    /// It has nothing from this height on that is of use now.
    pub(super) fn lacks(&mut self, from: Height, now: Instant) {
        self.lacks = (from, now + PAUSE);
    }

    /// It says that it has blocks up to a height.
    pub(super) fn says(&mut self, height: Height) {
        self.says = Some(height);
        if height >= self.lacks.0 {
            self.may_have_more();
        }
    }

    /// What it had was of no use, but may be now.
    pub(super) const fn may_have_more(&mut self) {
        self.lacks.0 = Height(u64::MAX);
    }

    pub(super) fn may_have(&self, height: Height, now: Instant) -> bool {
        height < self.lacks.0 || self.lacks.1 <= now
    }

    pub(super) fn rests(&self, now: Instant) -> bool {
        self.rests > now
    }

    /// The best is the least: who was of use, then who says to have it, then who was asked longest ago.
    pub(super) fn rank(&self, height: Height, now: Instant) -> impl Ord + use<> {
        (self.strikes(now), self.says < Some(height), self.asked)
    }

    /// It is asked: for how many bytes, and whether in the way of the first release, where nobody could say so.
    pub(super) fn ask(&mut self, now: Instant) -> (usize, bool) {
        if self.asked.replace(now).is_none() && self.is_distant {
            self.bytes = DISTANT_START_BYTES;
        }
        let first_release = self.first_release.is_some_and(|until| until > now);
        (if first_release { ANSWER_BYTES_MAX } else { self.bytes }, first_release)
    }

    /// Takes the measure of an answer: the next is to take about a second, too.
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

    /// It has refused what only later releases know.
    pub(super) fn refused(&mut self, now: Instant) {
        self.first_release = Some(now + FIRST_RELEASE_FOR);
    }
}
