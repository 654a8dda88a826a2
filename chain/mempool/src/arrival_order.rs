//! Waiting transactions in the order in which they came: it can be entered at any place, so a page costs the same
//! wherever it is.

use quorate_types::ids::TimestampMs;
use quorate_types::transaction::Transaction;
use std::collections::{BTreeMap, btree_map};

/// Arrivals that are counted together.
const SPAN: u64 = 1_024;

#[derive(Debug)]
struct Arrival {
    at: TimestampMs,
    transaction: Transaction,
    /// Whether nothing before it is missing.
    ready: bool,
}

/// All that wait, by arrival.
#[derive(Debug, Default)]
pub(super) struct Arrivals {
    all: BTreeMap<u64, Arrival>,
    /// How many are not ready, and how many are, in each span that has any. No more spans than have come while the oldest
    /// waits.
    counts: BTreeMap<u64, [usize; 2]>,
    next: u64,
}

impl Arrivals {
    /// One has come, and is not ready yet; gives which arrival it is.
    pub(super) fn push(&mut self, at: TimestampMs, transaction: Transaction) -> u64 {
        let arrival = self.next;
        self.next += 1;
        self.all.insert(arrival, Arrival { at, transaction, ready: false });
        self.counts.entry(arrival / SPAN).or_default()[0] += 1;
        arrival
    }

    /// Whether something is missing before it has changed.
    pub(super) fn set_ready(&mut self, arrival: u64, ready: bool) {
        let Some(found) = self.all.get_mut(&arrival) else { return };
        if std::mem::replace(&mut found.ready, ready) != ready {
            let counts = self.counts.entry(arrival / SPAN).or_default();
            counts[usize::from(ready)] += 1;
            counts[usize::from(!ready)] -= 1;
        }
    }

    pub(super) fn remove(&mut self, arrival: u64) {
        let Some(Arrival { ready, .. }) = self.all.remove(&arrival) else { return };
        let counts = self.counts.entry(arrival / SPAN).or_default();
        counts[usize::from(ready)] -= 1;
        if *counts == [0, 0] {
            self.counts.remove(&(arrival / SPAN));
        }
    }

    pub(super) fn get(&self, arrival: u64) -> Option<&Transaction> {
        self.all.get(&arrival).map(|found| &found.transaction)
    }

    /// What has waited longest, and since when.
    pub(super) fn first(&self) -> Option<(TimestampMs, &Transaction)> {
        self.all.first_key_value().map(|(_, first)| (first.at, &first.transaction))
    }

    /// Those that are ready, or those that are not, the oldest first.
    pub(super) fn of(&self, ready: bool) -> Oldest<'_> {
        Oldest { ready, all: &self.all, spans: self.counts.iter(), span: self.all.range(0..0) }
    }
}

/// Of those that are ready, or are not, the oldest first. What is passed over by `skip` or `nth` is counted, not looked at.
pub(super) struct Oldest<'a> {
    ready: bool,
    all: &'a BTreeMap<u64, Arrival>,
    spans: btree_map::Iter<'a, u64, [usize; 2]>,
    span: btree_map::Range<'a, u64, Arrival>,
}

impl<'a> Iterator for Oldest<'a> {
    type Item = (TimestampMs, &'a Transaction);

    fn next(&mut self) -> Option<Self::Item> {
        self.nth(0)
    }

    fn nth(&mut self, mut passed: usize) -> Option<Self::Item> {
        loop {
            for (_, Arrival { at, transaction, ready }) in self.span.by_ref() {
                let counts = *ready == self.ready;
                if counts && passed == 0 {
                    return Some((*at, transaction));
                }
                passed -= usize::from(counts);
            }
            let span = loop {
                let (span, counts) = self.spans.next()?;
                let count = counts[usize::from(self.ready)];
                if passed < count {
                    break *span;
                }
                passed -= count;
            };
            self.span = self.all.range(span * SPAN..(span + 1) * SPAN);
        }
    }
}
