//! The timing and progress of the vault's periodic work, which deletes due records and checks stored ones for
//! damage.

use quorate_types::TimestampMs;

/// The number of timer ticks per second that wake the vault's main loop.
pub(crate) const TICKS_PER_SECOND: u32 = 20;

/// The progress of the vault's periodic deletions and integrity checks.
#[derive(Debug, Default)]
pub(super) struct Schedule {
    ticks: u32,
    /// Whether the last round of the vault's main loop left records that are due for deletion.
    pub(super) is_deleting: bool,
    /// The position in the file of record keys at which the integrity check continues.
    pub(super) scrub_slot: i64,
    /// The time by the node's clock at which the last scrub (integrity check of all stored records) ended.
    pub(super) scrubbed_ms: Option<TimestampMs>,
}

impl Schedule {
    /// Counts a tick, and returns whether it ends a second.
    pub(super) const fn tick(&mut self) -> bool {
        self.ticks = (self.ticks + 1) % TICKS_PER_SECOND;
        self.ticks == 0
    }
}
