//! The current commit latency and round trip, from which other tasks derive their batching delays.
//!
//! The consensus driver updates it. Readers poll it, so an update wakes no task.

use quorate_types::Height;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// The maximum wait for more transactions to verify in one batch. A longer wait would save little.
const GATHER_MAX: Duration = Duration::from_millis(10);
/// The minimum time for which a transaction is sent only to the primary before it is gossiped. It allows for
/// one slow commit among fast ones.
const DIRECT_PERIOD_MIN: Duration = Duration::from_millis(50);
/// The maximum time for which a transaction is sent only to the primary before it is gossiped. A failed or
/// censoring primary gains this time before the backups' timers start.
const DIRECT_PERIOD_MAX: Duration = Duration::from_millis(400);
const UNKNOWN: u64 = u64::MAX;

/// A cloneable handle to the current committed height, commit latency and round-trip time.
#[derive(Clone, Debug, Default)]
pub(crate) struct CommitLatency(Arc<Measurements>);

#[derive(Debug, Default)]
struct Measurements {
    tip: AtomicU64,
    commit_ms: AtomicU64,
    /// The round trip to a quorum if the validators are distant, and otherwise zero.
    distance_ms: AtomicU64,
}

impl CommitLatency {
    /// Creates the initial value, which holds until the consensus driver first updates it.
    pub(crate) fn at(tip: Height) -> Self {
        Self(Arc::new(Measurements { tip: tip.0.into(), ..Measurements::default() }))
    }

    /// Records the tip and the latest commit latency. `commit_ms` is `None` on a node that does not vote and
    /// so cannot measure it.
    pub(crate) fn set(&self, tip: Height, commit_ms: Option<u64>) {
        self.0.tip.store(tip.0, Ordering::Relaxed);
        self.0.commit_ms.store(commit_ms.unwrap_or(UNKNOWN), Ordering::Relaxed);
    }

    pub(crate) fn set_distance(&self, round_trip: Option<Duration>) {
        self.0.distance_ms.store(round_trip.map_or(0, |time| time.as_millis() as u64), Ordering::Relaxed);
    }

    fn distance(&self) -> Duration {
        Duration::from_millis(self.0.distance_ms.load(Ordering::Relaxed))
    }

    /// Returns the time that a transaction spends on the network between distant validators until it is committed.
    pub(crate) fn in_transit(&self) -> Duration {
        2 * self.distance()
    }

    pub(crate) fn tip(&self) -> Height {
        Height(self.0.tip.load(Ordering::Relaxed))
    }

    /// Returns the time that the last block took from its proposal to its commit.
    fn commit(&self) -> Option<Duration> {
        Some(self.0.commit_ms.load(Ordering::Relaxed)).filter(|ms| *ms != UNKNOWN).map(Duration::from_millis)
    }

    /// Returns how long the intake collects transactions before verifying them as a batch, under continuous
    /// load.
    ///
    /// Transactions wait for the block in flight anyway, on average for half the commit latency, so another
    /// quarter adds little. If commits are slow because the CPU is busy, batches grow and each transaction
    /// costs less. Network time, which is one and a half round trips per commit, does not count, because blocks are pipelined.
    pub(crate) fn gather_for(&self) -> Duration {
        self.commit()
            .map_or(GATHER_MAX, |commit| (commit.saturating_sub(self.distance() * 3 / 2) / 4).min(GATHER_MAX))
    }

    /// Returns how long a transaction is sent only to the primary before it is gossiped, which covers the
    /// block in flight and the next one. Returns `None` if it should be gossiped at once, because the wait
    /// would delay the backups' timers too much, or because the validators are distant and the primary's link
    /// would carry everything.
    pub(crate) fn direct_period(&self) -> Option<Duration> {
        let commit =
            self.commit().filter(|commit| *commit <= DIRECT_PERIOD_MAX / 2 && self.distance().is_zero())?;
        // The factor 4 allows twice the last latency for each of the two blocks.
        Some((4 * commit).clamp(DIRECT_PERIOD_MIN, DIRECT_PERIOD_MAX))
    }

    /// Returns how long another node may have withheld a transaction from gossip after sending it only to the
    /// primary. That node need not agree with this one on whether to do so.
    pub(crate) fn gossip_delay_max(&self) -> Duration {
        self.direct_period().unwrap_or(DIRECT_PERIOD_MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_follow_what_a_commit_takes_within_their_bounds() {
        let waits = |commit_ms| {
            let commit_latency = CommitLatency::default();
            commit_latency.set(Height(1), commit_ms);
            (commit_latency.gather_for(), commit_latency.direct_period())
        };
        let ms = Duration::from_millis;
        assert_eq!(waits(Some(0)), (ms(0), Some(DIRECT_PERIOD_MIN)));
        assert_eq!(waits(Some(20)), (ms(5), Some(ms(80))));
        assert_eq!(waits(Some(200)), (GATHER_MAX, Some(DIRECT_PERIOD_MAX)));
        assert_eq!(waits(Some(201)), (GATHER_MAX, None));
        assert_eq!(waits(None), (GATHER_MAX, None));
        let distant = CommitLatency::default();
        distant.set(Height(1), Some(237));
        distant.set_distance(Some(ms(150)));
        assert_eq!(
            (distant.gather_for(), distant.direct_period(), distant.gossip_delay_max()),
            (ms(3), None, DIRECT_PERIOD_MAX)
        );
    }
}
