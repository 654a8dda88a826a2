//! The engine's clocks. The cluster tests replace them, so that each node can have its own time.

#[cfg(test)]
mod simulated;

#[cfg(test)]
pub(crate) use simulated::{SimulatedClock, monotonic, now, real_instant};

#[cfg(not(test))]
pub(crate) use quorate_platform::clock::now;
#[cfg(not(test))]
use std::time::Instant;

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
