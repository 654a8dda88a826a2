//! Chooses the share of a core for creating snapshots, from how far they lag behind the journal.

use crate::runtime::cpu_throttle::CoreShare;
use quorate_ledger::Reader;

/// A snapshot is overdue when the journal has grown beyond it by this multiple of its work.
const OVERDUE_FACTOR: u64 = 4;
/// A snapshot is never overdue while the journal has grown by less than this, in bytes.
const OVERDUE_FROM_BYTES: u64 = 256 * 1024 * 1024;

#[derive(Default)]
pub(super) struct Pacer {
    /// Whether the last snapshot was overdue, so that the next one probably is too.
    was_overdue: bool,
}

impl Pacer {
    pub(super) fn share(&mut self, reader: &Reader) -> CoreShare {
        let Some(work) = reader.shelf().status().work else {
            // The thread is pruning, or finding out whether a snapshot is due.
            return if self.was_overdue { CoreShare::Whole } else { CoreShare::Eighth };
        };
        let share = share_at(reader.bytes_since(work.height).unwrap_or(0), work.done, work.total);
        self.was_overdue = share == CoreShare::Whole;
        share
    }
}

/// Returns the share when the journal has `grown` beyond a snapshot, and `done` of its `total` work is done, all in bytes.
///
/// A snapshot has time until the next one is due, at about twice its work. It hurries only while it is behind that schedule,
/// because all validators hurry together. An eighth of a core cannot keep up with a node that has several cores for its
/// transactions. Pruning waits for snapshots, so the journal would then grow without a bound unless the limit is lifted.
fn share_at(grown: u64, done: u64, total: u64) -> CoreShare {
    if grown > total.saturating_mul(OVERDUE_FACTOR).max(OVERDUE_FROM_BYTES) {
        CoreShare::Whole
    } else if grown > total / 2 + done + done / 2 {
        CoreShare::Eighth
    } else {
        CoreShare::ThirtySecond
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_earns_time_by_its_work_and_is_done_when_the_next_is_due() {
        for (done, allowed) in [(0, 50), (50, 125), (100, 200)] {
            let shares = [allowed, allowed + 1].map(|grown| share_at(grown, done, 100));
            assert_eq!(shares, [CoreShare::ThirtySecond, CoreShare::Eighth], "{done}");
        }
    }

    #[test]
    fn an_overdue_snapshot_is_not_limited() {
        for (total, allowed) in [(100, OVERDUE_FROM_BYTES), (1 << 30, 4 << 30)] {
            let shares = [allowed, allowed + 1].map(|grown| share_at(grown, total, total));
            assert_eq!(shares, [CoreShare::Eighth, CoreShare::Whole], "{total}");
        }
    }
}
