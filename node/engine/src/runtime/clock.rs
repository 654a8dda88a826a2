//! The engine's clocks. The cluster tests replace them, so that each node can have its own time.

#[cfg(test)]
mod simulated;

#[cfg(test)]
pub(crate) use simulated::{SimulatedClock, monotonic, now, real_instant};

#[cfg(not(test))]
pub(crate) use quorate_platform::clock::now;
use quorate_types::TimestampMs;
use std::time::Instant;

/// Converts a past instant to the wall clock as it is set now, so that its distance from [`now`] is the time that has
/// really passed.
pub(crate) fn wall_time_of(instant: Instant) -> TimestampMs {
    let elapsed_ms = u64::try_from(instant.elapsed().as_millis()).unwrap_or(u64::MAX);
    TimestampMs(now().0.saturating_sub(elapsed_ms))
}

/// Returns the time by which the consensus core measures its time-outs.
#[cfg(not(test))]
pub(crate) fn monotonic() -> Instant {
    Instant::now()
}

/// Converts an instant of [`monotonic`] to one that a timer can wait for.
#[cfg(not(test))]
pub(crate) const fn real_instant(instant: Instant) -> Instant {
    instant
}
