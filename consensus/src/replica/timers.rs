//! A replica's timers and its adaptive view timeout (R28–R33). Rules such as R28 are in `docs/internals/protocol.md`.

use super::term_limit::TERM_TIMEOUTS;
use crate::time::Time;
use std::collections::VecDeque;

/// The view timeout is at least this multiple of the largest recent commit latency, minus one round
/// trip (R31).
const LATENCY_FACTOR: u64 = 4;
/// The number of recent commit latencies that set the lower bound of the view timeout.
///
/// The timeout halves with each commit (R31), so a primary that fails after one block
/// does not leave a doubled timeout to its successor. The lower bound keeps the timeout long enough
/// for a slow network.
const LATENCIES_MAX: usize = 8;
/// The number of base timeouts to which slow commits can raise the timeout of a view change. A faulty primary can slow its commits
/// down at will, which must not give a faulty successor a longer timeout.
const INHERITED_TIMEOUTS: u64 = 3;

/// The deadlines of the current view. A value of `None` means that the timer is stopped.
#[derive(Clone, Debug, Default)]
pub(super) struct ViewTimer {
    /// The time at which the view times out unless it makes progress (R26, R28).
    pub(super) progress: Option<Time>,
    /// The time at which half of the view timeout has passed, and the replica sends a progress report
    /// (`Status`) and relays transactions (R33).
    pub(super) half: Option<Time>,
    /// Whether the timer has at any point run for an uncommitted block, and not only for pending
    /// transactions (R39).
    pub(super) waited_for_block: bool,
    /// Whether the deadline allows for the minimum block interval, and no block has been accepted since (R76).
    pub(super) is_deferred: bool,
}

impl ViewTimer {
    /// Stops the view timer. It restarts as soon as the replica has something to wait for (R32).
    pub(super) fn stop(&mut self) {
        *self = Self::default();
    }
}

/// The deadlines that persist across view changes. A value of `None` means that the timer is stopped.
#[derive(Clone, Debug, Default)]
pub(super) struct Timers {
    /// The time of the next retransmission of unanswered messages (R29).
    pub(super) resend: Option<Time>,
    /// The time at which a proposal with a future timestamp is checked again (R6).
    pub(super) early_proposal: Option<Time>,
    /// The time at which the primary stops waiting for transactions and proposes its next block.
    pub(super) next_block: Option<Time>,
    /// The time at which the replica requests a view change because the primary has been silent.
    pub(super) silence: Option<Time>,
}

impl Timers {
    /// Returns the earliest deadline among these timers and the view's timers.
    pub(super) fn earliest(&self, view: &ViewTimer) -> Option<Time> {
        let Self { resend, early_proposal, next_block, silence } = self;
        let all = [&view.progress, &view.half, resend, early_proposal, next_block, silence];
        all.into_iter().flatten().min().copied()
    }
}

/// Clears a timer if it has expired, and returns whether it had.
pub(super) fn take_due(timer: &mut Option<Time>, now: Time) -> bool {
    timer.take_if(|at| *at <= now).is_some()
}

/// The adaptive view timeout (R31). Up to f consecutive failed views do not double it, as
/// `docs/adr/0007` explains.
#[derive(Clone, Debug, Default)]
pub(super) struct Timeout {
    base_ms: u64,
    max_ms: u64,
    /// The number of consecutive failed views that faulty primaries alone can explain, which is f.
    faulty_max: usize,
    current_ms: u64,
    /// The timeout that failed views alone have made necessary, regardless of latencies.
    backoff_ms: u64,
    /// The number of views that have failed since the last commit.
    failures: usize,
    latencies_ms: VecDeque<u64>,
    /// An injected bug, which only tests set.
    #[cfg(debug_assertions)]
    pub(super) never_doubles: bool,
}

impl Timeout {
    pub(super) fn new(base_ms: u64, max_ms: u64, faulty_max: usize) -> Self {
        Self { base_ms, max_ms, faulty_max, current_ms: base_ms, backoff_ms: base_ms, ..Self::default() }
    }

    /// Applies a new minimum and maximum timeout that a governance proposal has set.
    pub(super) fn bound(&mut self, base_ms: u64, max_ms: u64) {
        (self.base_ms, self.max_ms) = (base_ms, max_ms);
        self.current_ms = self.current_ms.clamp(base_ms, max_ms);
        self.backoff_ms = self.backoff_ms.clamp(base_ms, max_ms);
    }

    pub(super) const fn ms(&self) -> u64 {
        self.current_ms
    }

    /// Returns how long a view that has been entered may go without a commit.
    /// The first f failed views do not double [`Self::ms`], because their primaries may simply be down. A primary that has
    /// started its view is running, so this time doubles with each of those failures after the first. It is limited to the
    /// time for which a faulty primary can delay transactions anyway (R41).
    pub(super) fn in_view_ms(&self) -> u64 {
        let doublings = self.failures.min(self.faulty_max).saturating_sub(1);
        let doubled_ms = self.current_ms.saturating_mul(2_u64.saturating_pow(doublings as u32));
        doubled_ms.min(TERM_TIMEOUTS * self.backoff_ms).min(self.max_ms).max(self.current_ms)
    }

    /// Returns the base timeout, or more while views keep failing. Unlike [`Self::ms`], no primary can raise it by itself.
    pub(super) const fn backoff_ms(&self) -> u64 {
        self.backoff_ms
    }

    /// Returns the latency of the last commit from its block's acceptance, in milliseconds, or 0
    /// before the first.
    pub(super) fn latency_ms(&self) -> u64 {
        self.latencies_ms.back().copied().unwrap_or(0)
    }

    /// Returns the largest of the last commit latencies.
    pub(super) fn slowest_ms(&self) -> u64 {
        self.latencies_ms.iter().max().copied().unwrap_or(0)
    }

    /// Records a failed view. After more than f consecutive failures, doubles the timeout up to its maximum.
    pub(super) fn failed(&mut self) {
        #[cfg(debug_assertions)]
        if self.never_doubles {
            return;
        }
        self.failures += 1;
        self.current_ms = self.current_ms.min(self.backoff_ms.max(INHERITED_TIMEOUTS * self.base_ms));
        if self.failures > self.faulty_max {
            self.current_ms = (self.current_ms * 2).min(self.max_ms);
            self.backoff_ms = self.current_ms;
        }
    }

    /// Records a commit. If the block was accepted in this view, `latency_ms` is its commit
    /// latency, and the timeout halves, down to the bound that recent latencies set.
    pub(super) fn committed(&mut self, latency_ms: Option<u64>, round_trip_ms: u64) {
        self.failures = 0;
        let Some(latency_ms) = latency_ms else { return };
        if self.latencies_ms.len() == LATENCIES_MAX {
            self.latencies_ms.pop_front();
        }
        self.latencies_ms.push_back(latency_ms);
        // Network delay varies less than processing time, so it needs less margin.
        let slowest_ms = self.slowest_ms();
        let needed_ms = slowest_ms.saturating_mul(LATENCY_FACTOR) - round_trip_ms.min(slowest_ms);
        let floor = self.base_ms.max(needed_ms).min(self.max_ms);
        self.current_ms = (self.current_ms / 2).max(floor);
        // Slow commits keep a backoff that has proved necessary, but never raise it.
        self.backoff_ms = (self.backoff_ms / 2).max(floor.min(self.backoff_ms));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r31_doubles_only_after_more_failures_in_a_row_than_primaries_can_be_faulty() {
        let mut timeout = Timeout::new(1000, 60_000, 2);
        let fail = |timeout: &mut Timeout| {
            timeout.failed();
            timeout.ms()
        };
        assert_eq!([(); 5].map(|()| fail(&mut timeout)), [1000, 1000, 2000, 4000, 8000]);
        timeout.committed(Some(1), 0);
        assert_eq!(
            [(); 4].map(|()| fail(&mut timeout)),
            [4000, 4000, 8000, 16_000],
            "the count begins again"
        );
        timeout.committed(None, 0);
        assert_eq!(
            [(); 2].map(|()| fail(&mut timeout)),
            [16_000; 2],
            "a block of others counts, its time does not"
        );
    }

    #[test]
    fn r31_a_view_that_has_started_gets_more_time_from_the_second_failure_on() {
        let mut timeout = Timeout::new(1000, 120_000, 5);
        let series = [(); 7].map(|()| {
            timeout.failed();
            [timeout.ms(), timeout.in_view_ms()].map(|ms| ms / 1000)
        });
        assert_eq!(series, [[1, 1], [1, 2], [1, 4], [1, 8], [1, 8], [2, 16], [4, 32]]);
        timeout.committed(Some(9_000), 0);
        assert_eq!(timeout.in_view_ms(), 36_000, "after a commit, the latencies decide");
    }

    #[test]
    fn r31_slow_commits_do_not_buy_time_for_the_next_primary() {
        let mut timeout = Timeout::new(1000, 120_000, 2);
        timeout.committed(Some(29_000), 0);
        assert_eq!((timeout.ms(), timeout.backoff_ms()), (116_000, 1000));
        let series = [(); 4].map(|()| {
            timeout.failed();
            (timeout.ms(), timeout.backoff_ms())
        });
        assert_eq!(series, [(3000, 1000), (3000, 1000), (6000, 6000), (12_000, 12_000)]);
        (0..3).for_each(|_| timeout.committed(Some(7_000), 0));
        timeout.failed();
        assert_eq!(timeout.ms(), 12_000, "a slow network keeps its backoff");
    }

    #[test]
    fn r31_doubles_per_failed_view_and_halves_after_commits() {
        let mut timeout = Timeout::new(1000, 5000, 0);
        let series: Vec<_> = (0..4)
            .map(|_| {
                timeout.failed();
                timeout.ms()
            })
            .collect();
        assert_eq!(series, [2000, 4000, 5000, 5000]);
        timeout.committed(Some(700), 0);
        assert_eq!(timeout.ms(), 2800, "never below 4 × the largest latency");
        timeout.committed(Some(700), 600);
        assert_eq!(timeout.ms(), 2200, "less one round trip");
        timeout.committed(Some(700), u64::MAX);
        assert_eq!(timeout.ms(), 2100, "but no round trip takes it below 3 ×");
        for _ in 0..=LATENCIES_MAX {
            timeout.committed(Some(1), 0);
        }
        assert_eq!(timeout.ms(), 1000);
    }
}
