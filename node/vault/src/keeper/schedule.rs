//! The timing and progress of the keeper's periodic work.

use quorate_types::TimestampMs;

/// The number of ticks in a second.
pub(crate) const TICKS_PER_SECOND: u32 = 20;

/// The progress of the periodic work.
#[derive(Debug, Default)]
pub(super) struct Schedule {
    ticks: u32,
    /// Whether the last round left records that are due.
    pub(super) is_deleting: bool,
    pub(super) scrub_slot: i64,
    /// The time by the node's clock at which the last scrub ended.
    pub(super) scrubbed_ms: Option<TimestampMs>,
}

impl Schedule {
    /// Counts a tick, and returns whether it ends a second.
    pub(super) const fn tick(&mut self) -> bool {
        self.ticks = (self.ticks + 1) % TICKS_PER_SECOND;
        self.ticks == 0
    }
}
