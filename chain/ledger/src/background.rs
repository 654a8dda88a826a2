//! Paces background work, which becomes due on all validators at the same moment.

use std::hash::{BuildHasher, RandomState};
use std::time::Duration;

/// A ledger is idle if it has committed nothing for this long.
pub(crate) const IDLE_AFTER: Duration = Duration::from_millis(250);

/// How soon background work must be done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Urgency {
    /// More such work is already waiting, so going slowly could fall behind for good.
    Behind,
    OnTime,
}

/// Returns how long to sleep after working for `worked`. Work takes half a core if it is behind or the ledger is idle, and
/// otherwise a sixteenth.
pub(crate) fn sleep_time(worked: Duration, urgency: Urgency, is_idle: bool) -> Duration {
    worked * if is_idle || urgency == Urgency::Behind { 1 } else { 15 }
}

/// Returns a random time up to `most`, by which a node delays work so that the others do not start it at the same moment.
pub(crate) fn stagger(most: Duration) -> Duration {
    most.mul_f64(f64::from(RandomState::new().hash_one(()) as u16) / f64::from(u16::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_yields_only_while_it_is_on_time_and_blocks_are_committed() {
        let rests = [(Urgency::OnTime, false), (Urgency::OnTime, true), (Urgency::Behind, false)];
        let worked = Duration::from_millis(2);
        assert_eq!(
            rests.map(|(urgency, is_idle)| sleep_time(worked, urgency, is_idle).as_millis()),
            [30, 2, 2]
        );
    }

    #[test]
    fn delays_are_spread_over_their_whole_range() {
        let seconds: std::collections::BTreeSet<_> =
            (0..1_000).map(|_| stagger(Duration::from_millis(3_999)).as_secs()).collect();
        assert_eq!(Vec::from_iter(seconds), [0, 1, 2, 3]);
    }
}
