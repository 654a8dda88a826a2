//! Latency histograms for the whole run and for each second.

use hdrhistogram::Histogram;
use std::time::Duration;

/// The highest latency that the histogram can distinguish, in microseconds.
const LONGEST_US: u64 = 3_600_000_000;
/// The number of significant decimal digits that the histogram keeps.
const DIGITS: u8 = 3;

/// Latencies in µs.
#[derive(Clone, Debug)]
pub(crate) struct Latencies(Histogram<u64>);

impl Latencies {
    /// Creates an empty histogram.
    #[expect(clippy::expect_used, reason = "the bounds are valid constants")]
    pub(crate) fn new() -> Self {
        Self(Histogram::new_with_bounds(1, LONGEST_US, DIGITS).expect("valid bounds"))
    }

    fn record(&mut self, latency: Duration) {
        let us = u64::try_from(latency.as_micros()).unwrap_or(u64::MAX);
        self.0.saturating_record(us.max(1));
    }

    /// Returns the number of recorded latencies.
    pub(crate) fn count(&self) -> u64 {
        self.0.len()
    }

    /// Returns the latency at a percentile from 0 to 100, in milliseconds.
    pub(crate) fn percentile_ms(&self, percent: f64) -> f64 {
        self.0.value_at_percentile(percent) as f64 / 1000.0
    }

    /// Returns the highest latency, in milliseconds.
    pub(crate) fn max_ms(&self) -> f64 {
        self.0.max() as f64 / 1000.0
    }

    /// Returns the mean latency, in milliseconds.
    pub(crate) fn mean_ms(&self) -> f64 {
        self.0.mean() / 1000.0
    }
}

/// The commit count and latencies of one second of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Second {
    /// The number of commits that were seen in this second.
    pub(crate) committed: u64,
    /// The median latency of this second's commits, in milliseconds.
    pub(crate) p50_ms: f64,
    /// The 99th percentile latency of this second's commits, in milliseconds.
    pub(crate) p99_ms: f64,
}

/// The commit latencies of a run, in total and per second, as the commit watcher records them.
#[derive(Clone, Debug)]
pub(crate) struct Timeline {
    /// The latencies of the whole run.
    pub(crate) all: Latencies,
    /// The statistics of each completed second.
    pub(crate) seconds: Vec<Second>,
    /// The number of commits that were seen within the run's scheduled duration.
    pub(crate) in_time: u64,
    /// The longest time in which a transaction was due and no commit was seen. Latencies far above it were spent in a queue.
    pub(crate) pause: Duration,
    /// The length of the period in which transactions were scheduled.
    pub(crate) window: Duration,
    /// The latencies of the current second.
    current: Latencies,
    /// The times at which the last two blocks were seen, the earlier one first.
    blocks_seen: [Duration; 2],
}

impl Timeline {
    /// Creates an empty timeline for a run of the given duration.
    pub(crate) fn new(window: Duration) -> Self {
        let all = Latencies::new();
        let current = Latencies::new();
        let (pause, blocks_seen) = Default::default();
        Self { all, seconds: Vec::new(), in_time: 0, pause, window, current, blocks_seen }
    }

    /// Records that a transaction that was due at `due` was seen in a block at `seen`. Both times count from
    /// the start of the run, and `seen` must not decrease between calls.
    pub(crate) fn record(&mut self, due: Duration, seen: Duration) {
        self.close_until(seen);
        let latency = seen.saturating_sub(due);
        self.all.record(latency);
        self.current.record(latency);
        self.in_time += u64::from(seen <= self.window);
        if seen > self.blocks_seen[1] {
            self.blocks_seen = [self.blocks_seen[1], seen];
        }
        self.pause = self.pause.max(seen.saturating_sub(due.max(self.blocks_seen[0])));
    }

    /// Ends the measurement window early, at `now`. Later commits do not count towards the throughput.
    pub(crate) fn cut(&mut self, now: Duration) {
        self.window = self.window.min(now);
    }

    /// Finalises the statistics of all seconds that have ended by `now`.
    pub(crate) fn close_until(&mut self, now: Duration) {
        while (self.seconds.len() as u64) < now.as_secs() {
            let p50_ms = self.current.percentile_ms(50.0);
            let p99_ms = self.current.percentile_ms(99.0);
            self.seconds.push(Second { committed: self.current.count(), p50_ms, p99_ms });
            self.current.0.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    #[test]
    fn latency_counts_from_when_a_transaction_was_due() {
        let mut timeline = Timeline::new(ms(2_000));
        // Due every 10 ms; the network stands still for a second, and all that was due is waiting for it.
        for number in 0..100 {
            timeline.record(ms(10 * number), ms(1_000));
        }
        assert_eq!((timeline.all.count(), timeline.all.max_ms().round()), (100, 1_000.0));
        let median = timeline.all.percentile_ms(50.0);
        assert!((495.0..=505.0).contains(&median), "{median}");
        assert!(timeline.all.mean_ms() > 500.0);
    }

    #[test]
    fn neither_a_queue_nor_a_time_without_work_is_a_pause() {
        let mut timeline = Timeline::new(ms(9_000));
        (1..=50).for_each(|block| timeline.record(ms(0), ms(20 * block)));
        assert_eq!(timeline.pause, ms(20), "the last has waited for a second");
        timeline.record(ms(5_000), ms(5_010));
        assert_eq!(timeline.pause, ms(20), "nothing was due for four");
        timeline.record(ms(7_000), ms(7_010));
        timeline.record(ms(6_000), ms(7_010));
        assert_eq!(timeline.pause, ms(1_010), "whichever of the block has waited longest");
    }

    #[test]
    fn seconds_have_their_own_percentiles_and_empty_ones_are_there() {
        let mut timeline = Timeline::new(ms(2_500));
        timeline.record(ms(0), ms(4));
        timeline.record(ms(900), ms(904));
        timeline.record(ms(1_000), ms(2_100));
        timeline.record(ms(1_000), ms(2_600));
        timeline.close_until(ms(3_000));
        // To three digits.
        let is = |found: f64, expected: f64| (found - expected).abs() <= expected / 500.0;
        let expected = [(2, 4.0, 4.0), (0, 0.0, 0.0), (2, 1_100.0, 1_600.0)];
        assert_eq!(timeline.seconds.len(), expected.len());
        for (second, (committed, p50_ms, p99_ms)) in timeline.seconds.iter().zip(expected) {
            assert!(second.committed == committed && is(second.p50_ms, p50_ms), "{second:?}");
            assert!(is(second.p99_ms, p99_ms), "{second:?}");
        }
        assert_eq!(timeline.in_time, 3, "one came after the run's duration");
        timeline.cut(ms(2_200));
        timeline.record(ms(2_150), ms(2_300));
        assert_eq!((timeline.in_time, timeline.window), (3, ms(2_200)), "one came after the stop");
    }

    #[test]
    fn no_latency_is_too_long_or_too_short() {
        let mut latencies = Latencies::new();
        latencies.record(Duration::ZERO);
        latencies.record(Duration::MAX);
        assert_eq!(latencies.count(), 2);
        assert!(latencies.max_ms() >= LONGEST_US as f64 / 1000.0);
    }
}
