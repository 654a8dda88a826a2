//! Limits the time that all webhook targets together spend reading blocks, so that delivering old events leaves the CPU
//! and disk to consensus.

use parking_lot::Mutex;
use std::time::{Duration, Instant};

/// Reading blocks may take at most one part in this many of the elapsed time, which a pause after each read
/// enforces.
const PARTS: u32 = 2;
/// The shortest pause. Shorter ones are added up, because the operating system cannot sleep for a few
/// microseconds.
const SHORTEST_PAUSE: Duration = Duration::from_millis(5);

/// The reading time that the targets of one node share.
#[derive(Debug, Default)]
pub(crate) struct ReadBudget {
    /// The time at which the pauses owed for all reads so far will have elapsed.
    pauses_end_at: Mutex<Option<Instant>>,
}

impl ReadBudget {
    /// Records a read, and returns how long its thread must pause.
    pub(crate) fn charge(&self, started: Instant, ended: Instant) -> Duration {
        let mut pauses_end_at = self.pauses_end_at.lock();
        let until = pauses_end_at.map_or(started, |at| at.max(started)) + (ended - started) * PARTS;
        *pauses_end_at = Some(until);
        Some(until.saturating_duration_since(ended))
            .filter(|pause| *pause >= SHORTEST_PAUSE)
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_reads_together_take_half_of_the_time() {
        let budget = ReadBudget::default();
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        let pause = |from, to| budget.charge(at(from), at(to)).as_millis();
        assert_eq!([pause(0, 10), pause(0, 10)], [10, 30], "two targets read at the same time");
        assert_eq!(
            [pause(100, 103), pause(103, 106)],
            [0, 6],
            "short pauses add up, and idle time is no credit"
        );
    }
}
