//! Chooses the share of a core for creating snapshots, from how far they lag behind the journal.

use crate::runtime::cpu_throttle::CoreShare;
use quorate_ledger::Reader;
use quorate_types::Height;

/// A state snapshot is overdue when the journal has grown, since the snapshot's height, by this multiple of
/// the bytes that creating the snapshot must process.
const OVERDUE_FACTOR: u64 = 4;
/// A snapshot is never overdue while the journal has grown by less than this, in bytes.
const OVERDUE_FROM_BYTES: u64 = 256 * 1024 * 1024;

pub(super) struct Pacer {
    /// The share of a CPU core for creating a state snapshot that lags far behind the journal.
    overdue_share: CoreShare,
    /// The height of the state snapshot being created, and the bytes that its largest phase processes.
    /// Reading it back is less work than merging it, which must not make it overdue.
    largest_task: (Height, u64),
    /// Whether the last state snapshot was overdue (far behind the journal), so that the next one probably is
    /// too.
    was_overdue: bool,
    /// The part of a snapshot's work, in 256ths, by which the journal may grow before this node hurries.
    head_start: u8,
}

impl Pacer {
    /// Creates a pacer for a node with this many workers. With one worker, the snapshots share a core with consensus.
    ///
    /// `chance` is a random number, which makes the validators hurry at different times.
    pub(super) const fn new(workers: usize, chance: u8) -> Self {
        let overdue_share = if workers > 1 { CoreShare::Whole } else { CoreShare::Quarter };
        Self {
            overdue_share,
            largest_task: (Height::ZERO, 0),
            was_overdue: false,
            // This is between a quarter and three quarters.
            head_start: 64 + chance / 2,
        }
    }

    pub(super) fn share(&mut self, reader: &Reader) -> CoreShare {
        let share = match reader.snapshot_catalog().status().work {
            Some(work) => {
                let grown = reader.bytes_since(work.height).unwrap_or(0);
                self.snapshot_share(work.height, grown, work.done, work.total)
            }
            None => self.pruning_share(),
        };
        if reader.is_idle() { share.max(self.overdue_share.min(CoreShare::Half)) } else { share }
    }

    /// Records that no snapshot is due and nothing is left to prune.
    pub(super) const fn caught_up(&mut self) {
        self.was_overdue = false;
    }

    /// Returns the share of a CPU core for pruning, and for finding out whether a snapshot is due. Pruning
    /// must always rest, because it takes a lock that the store's writer needs.
    fn pruning_share(&self) -> CoreShare {
        if self.was_overdue { self.overdue_share.min(CoreShare::Half) } else { CoreShare::Eighth }
    }

    /// Returns the share of a CPU core for creating the snapshot at `height`. The journal has `grown` since that
    /// height, and `done` of the `total` work is done, all in bytes.
    ///
    /// The next snapshot is due when the journal has grown by about twice the total work. To be on schedule, the
    /// journal may grow by the head start plus 1.5 times the work done. The share rises to an eighth only behind that
    /// schedule, because all validators create the snapshot at the same time. An overdue snapshot gets more, because an
    /// eighth cannot keep up with a node that has several cores for transactions. Pruning waits for snapshots, so the
    /// journal would otherwise grow without a bound.
    fn snapshot_share(&mut self, height: Height, grown: u64, done: u64, total: u64) -> CoreShare {
        let largest = if self.largest_task.0 == height { self.largest_task.1.max(total) } else { total };
        self.largest_task = (height, largest);
        self.was_overdue = grown > largest.saturating_mul(OVERDUE_FACTOR).max(OVERDUE_FROM_BYTES);
        if self.was_overdue {
            self.overdue_share
        } else if grown > total * u64::from(self.head_start) / 256 + done + done / 2 {
            CoreShare::Eighth
        } else {
            CoreShare::ThirtySecond
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GIB: u64 = 1 << 30;

    #[test]
    fn a_snapshot_earns_time_by_its_work_and_is_done_when_the_next_is_due() {
        for (done, allowed) in [(0, 50), (50, 125), (100, 200)] {
            let shares = [allowed, allowed + 1]
                .map(|grown| Pacer::new(2, 128).snapshot_share(Height(1), grown, done, 100));
            assert_eq!(shares, [CoreShare::ThirtySecond, CoreShare::Eighth], "{done}");
        }
    }

    #[test]
    fn validators_hurry_at_different_times() {
        let share = |chance| Pacer::new(2, chance).snapshot_share(Height(1), 50, 0, 100);
        assert_eq!([0, u8::MAX].map(share), [CoreShare::Eighth, CoreShare::ThirtySecond]);
    }

    #[test]
    fn an_overdue_snapshot_is_limited_only_on_a_single_core() {
        for (total, allowed) in [(100, OVERDUE_FROM_BYTES), (GIB, 4 * GIB)] {
            for (workers, overdue) in [(1, CoreShare::Quarter), (2, CoreShare::Whole)] {
                let share = |grown| Pacer::new(workers, 128).snapshot_share(Height(1), grown, total, total);
                assert_eq!(
                    [allowed, allowed + 1].map(share),
                    [CoreShare::Eighth, overdue],
                    "{total}, {workers}"
                );
            }
        }
    }

    #[test]
    fn reading_a_snapshot_back_does_not_make_it_overdue() {
        let mut pacer = Pacer::new(2, 128);
        assert_eq!(pacer.snapshot_share(Height(1), 5 * GIB, 2 * GIB, 2 * GIB), CoreShare::Eighth);
        assert_eq!(pacer.snapshot_share(Height(1), 5 * GIB, 0, GIB), CoreShare::Eighth);
        assert_eq!(pacer.snapshot_share(Height(2), 5 * GIB, 0, GIB), CoreShare::Whole);
    }

    #[test]
    fn pruning_hurries_after_an_overdue_snapshot_but_always_rests() {
        for (workers, hurried) in [(1, CoreShare::Quarter), (2, CoreShare::Half)] {
            let mut pacer = Pacer::new(workers, 128);
            pacer.snapshot_share(Height(1), GIB, 0, 100);
            assert_eq!(pacer.pruning_share(), hurried);
            pacer.caught_up();
            assert_eq!(pacer.pruning_share(), CoreShare::Eighth);
        }
    }
}
