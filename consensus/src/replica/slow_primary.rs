//! A primary that is much slower than those before (R41; Aardvark: Clement et al., NSDI'09, §4.2).

use super::Replica;
use crate::message::SealedBlock;
use crate::time::Time;
use quorate_types::Transaction;
use std::collections::VecDeque;

/// Commits are counted for so many base time-outs until they are compared: the ten seconds of R41 with that of one.
const RATE_TIMEOUTS: u64 = 10;

/// What a block counts: its bytes, and for each transaction about what its signatures and changes cost beside these, so
/// that a load of few long transactions is none of a slow primary.
fn weight(block: &SealedBlock) -> u64 {
    const TRANSACTION: u64 = 200;
    let transactions = &block.block().transactions;
    let bytes = |transaction: &Transaction| transaction.bytes().len() as u64;
    transactions.iter().map(|transaction| TRANSACTION + bytes(transaction)).sum()
}

/// How much a view commits while more than a block waits, in stretches of one length.
#[derive(Clone, Debug)]
pub(super) struct Rate {
    /// When the present stretch began.
    began: Time,
    /// Whether a full block has waited throughout it.
    pressed: bool,
    /// What it has committed.
    weight: u64,
    /// Stretches in which a full block waited throughout, and what they committed.
    stretches: (u64, u64),
}

/// What the views of an epoch commit.
#[derive(Clone, Debug)]
pub(super) struct Rates {
    stretch_ms: u64,
    /// Views that are compared with: n.
    views_max: usize,
    /// What a stretch of the last views committed, each view's mean.
    before: VecDeque<u64>,
}

impl Rate {
    /// Of a view that begins now.
    pub(super) const fn new(now: Time, full: bool) -> Self {
        Self { began: now, pressed: full, weight: 0, stretches: (0, 0) }
    }

    pub(super) const fn waits(&mut self, full: bool) {
        self.pressed &= full;
    }

    const fn committed(&mut self, weight: u64) {
        self.weight += weight;
    }

    /// The mean of its stretches so far.
    const fn mean(&self) -> Option<u64> {
        let (count, weight) = self.stretches;
        weight.checked_div(count)
    }

    /// Ends a stretch that is over; whether it was slow.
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

    /// A view is over.
    pub(super) fn add(&mut self, view: &Rate) {
        if let Some(mean) = view.mean() {
            self.before.push_back(mean);
            if self.before.len() > self.views_max {
                self.before.pop_front();
            }
        }
    }

    /// The median of the last views', the present one among them.
    fn expected(&self, present: &Rate) -> Option<u64> {
        let mut views: Vec<u64> = self.before.iter().copied().chain(present.mean()).collect();
        views.sort_unstable();
        views.get(views.len() / 2).copied()
    }
}

impl Replica {
    /// A block is committed. One that was not accepted before comes from others after its time: this replica is behind,
    /// and measures nothing.
    pub(super) fn weigh(&mut self, block: &SealedBlock, accepted: bool) {
        self.view.rate.waits(accepted);
        if self.view.rate.pressed {
            self.view.rate.committed(weight(block));
        }
    }

    /// R41: suspects a primary whose view commits less than half of what is usual.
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

    /// One view after the other, compared with the four before, in stretches of a second.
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

        /// What is committed in a stretch; whether that was slow.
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
