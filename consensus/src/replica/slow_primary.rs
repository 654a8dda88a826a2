//! Detects a primary whose throughput is much lower than that of its predecessors (R41; Aardvark:
//! Clement et al., NSDI'09, §4.2).

use super::Replica;
use crate::message::SealedBlock;
use crate::time::Time;
use quorate_types::Transaction;
use std::collections::VecDeque;

/// The length of one throughput measurement period, as a multiple of the base (minimum) view timeout. With a
/// base timeout of one second, it gives the ten seconds of R41.
const RATE_TIMEOUTS: u64 = 10;

/// Returns a block's contribution to throughput: its bytes, plus a fixed amount per transaction for
/// signatures and state changes. With this measure, a load of few large transactions does not make
/// the primary look slow.
fn weight(block: &SealedBlock) -> u64 {
    const TRANSACTION: u64 = 200;
    let transactions = &block.block().transactions;
    let bytes = |transaction: &Transaction| transaction.bytes().len() as u64;
    transactions.iter().map(|transaction| TRANSACTION + bytes(transaction)).sum()
}

/// The throughput of one view, measured in periods of equal length while at least a full block of
/// transactions is pending.
#[derive(Clone, Debug)]
pub(super) struct Rate {
    /// The start of the current measurement period.
    began: Time,
    /// Whether a full block of transactions has been pending throughout the current period.
    pressed: bool,
    /// The total weight (bytes, plus a fixed amount per transaction) of the blocks that were committed in the
    /// current period.
    weight: u64,
    /// The number of finished periods in which a full block was always pending, and their total committed
    /// weight (bytes, plus a fixed amount per transaction).
    stretches: (u64, u64),
}

/// The throughput of the recent views of an epoch.
#[derive(Clone, Debug)]
pub(super) struct Rates {
    stretch_ms: u64,
    /// Maximum number of past views to compare with, which is the number of validators.
    views_max: usize,
    /// The mean throughput of each recent view, in committed bytes per measurement period, with a fixed
    /// addition per transaction.
    before: VecDeque<u64>,
}

impl Rate {
    /// Starts measuring a new view. `full` is whether a full block of transactions is pending.
    pub(super) const fn new(now: Time, full: bool) -> Self {
        Self { began: now, pressed: full, weight: 0, stretches: (0, 0) }
    }

    pub(super) const fn waits(&mut self, full: bool) {
        self.pressed &= full;
    }

    const fn committed(&mut self, weight: u64) {
        self.weight += weight;
    }

    /// Returns the view's mean throughput (the weight of the blocks committed per measurement period), or
    /// `None` if no period has been measured.
    const fn mean(&self) -> Option<u64> {
        let (count, weight) = self.stretches;
        weight.checked_div(count)
    }

    /// Finishes the current measurement period if its time is up. Returns whether its throughput
    /// was below half of the expected value.
    fn end(&mut self, rates: &Rates, now: Time, full: bool) -> bool {
        let ms = now.0.saturating_sub(self.began.0);
        if ms < rates.stretch_ms {
            return false;
        }
        let mut slow = false;
        if self.pressed {
            let rate = self.weight.saturating_mul(rates.stretch_ms) / ms.max(1);
            slow = rates.expected(self).is_some_and(|expected| rate < expected / 2);
            self.stretches = (self.stretches.0 + 1, self.stretches.1 + rate);
        }
        (self.began, self.pressed, self.weight) = (now, full, 0);
        slow
    }
}

impl Rates {
    pub(super) const fn new(timeout_base_ms: u64, views_max: usize) -> Self {
        Self { stretch_ms: RATE_TIMEOUTS * timeout_base_ms, views_max, before: VecDeque::new() }
    }

    /// Adds the mean throughput of a view that has ended to the history.
    pub(super) fn add(&mut self, view: &Rate) {
        if let Some(mean) = view.mean() {
            self.before.push_back(mean);
            if self.before.len() > self.views_max {
                self.before.pop_front();
            }
        }
    }

    /// Returns the median throughput of the recent views, including the current one.
    fn expected(&self, present: &Rate) -> Option<u64> {
        let mut views: Vec<u64> = self.before.iter().copied().chain(present.mean()).collect();
        views.sort_unstable();
        views.get(views.len() / 2).copied()
    }
}

impl Replica {
    /// Adds a committed block to the current throughput period. If the replica had not accepted the
    /// block as a proposal, it is catching up, so the period is not measured.
    pub(super) fn weigh(&mut self, block: &SealedBlock, accepted: bool) {
        self.view.rate.waits(accepted);
        if self.view.rate.pressed {
            self.view.rate.committed(weight(block));
        }
    }

    /// Suspects the primary if its view commits less than half of the usual throughput (R41).
    pub(super) fn measure(&mut self) {
        let slow = self.view.rate.end(&self.epoch.rates, self.now.time, self.pending.is_full());
        if slow && self.votes_now() && !self.is_primary() && !mistaken!(self, SlownessUnnoticed) {
            let _ = self.suspect();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A test sequence of views, each compared with the previous four in periods of one second.
    struct Views {
        rates: Rates,
        rate: Rate,
        second: u64,
    }

    impl Views {
        fn new() -> Self {
            Self { rates: Rates::new(100, 4), rate: Rate::new(Time(0), true), second: 0 }
        }

        fn enter(&mut self) {
            self.rates.add(&self.rate);
            self.rate = Rate::new(Time(self.second * 1_000), true);
        }

        /// Commits blocks of the total size `weight` during one throughput measurement period, and returns
        /// whether that period counted as slow.
        fn stretch(&mut self, weight: u64) -> bool {
            self.rate.committed(weight);
            self.second += 1;
            self.rate.end(&self.rates, Time(self.second * 1_000), true)
        }
    }

    #[test]
    fn r41_less_than_half_of_the_median_of_the_last_views_is_slow() {
        let mut views = Views::new();
        assert!(!views.stretch(1), "nothing to compare with");
        for usual in [100, 80, 1_000, 90, 100] {
            views.enter();
            assert!(!views.stretch(usual), "{usual}");
        }
        views.enter();
        assert_eq!(views.rates.before, [80, 1_000, 90, 100], "of n views");
        assert!(!views.stretch(50));
        assert!(views.stretch(44), "and this one is one of them");
    }

    #[test]
    fn r41_a_view_is_compared_with_itself_too() {
        let mut views = Views::new();
        assert!(!views.stretch(100));
        assert!(!views.stretch(50));
        assert!(views.stretch(30), "the mean is 75");
    }

    #[test]
    fn r41_a_stretch_without_a_full_block_waiting_throughout_says_nothing() {
        let mut views = Views::new();
        assert!(!views.stretch(100));
        views.rate.waits(false);
        views.rate.waits(true);
        assert!(!views.stretch(0));
        assert_eq!(views.rate.mean(), Some(100));
        assert!(!views.rate.end(&views.rates, Time(2_900), true), "it is not over");
        views.second += 1;
        assert!(views.stretch(10), "10 in two seconds");
    }
}
