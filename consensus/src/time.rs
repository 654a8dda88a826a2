//! The current time, which the driver passes to every step. Rules such as R6 are in `docs/internals/protocol.md`.

use quorate_types::TimestampMs;
use std::ops::Add;

/// A reading of a monotonic clock, in milliseconds since an arbitrary origin.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Time(pub u64);

impl Add<u64> for Time {
    type Output = Self;
    fn add(self, ms: u64) -> Self {
        Self(self.0.saturating_add(ms))
    }
}

/// The current time, according to both the monotonic clock and the wall clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Now {
    /// The monotonic time, which drives all timeouts. It must never decrease while a replica runs.
    pub time: Time,
    /// The wall clock time in milliseconds since the Unix epoch, used for block timestamps (R6) and to limit a
    /// primary's term (R41). No timer depends on it.
    pub clock: TimestampMs,
}
