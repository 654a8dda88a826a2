//! Keeps the pending transactions in order of arrival. Iteration can start at any position, so a late page of
//! a listing costs about as much as the first one.

use quorate_types::ids::TimestampMs;
use quorate_types::transaction::Transaction;
use std::collections::{BTreeMap, btree_map};

/// Number of consecutively arriving transactions that form one span (a group). Counts per span let an
/// iterator skip whole spans.
const SPAN: u64 = 1_024;

#[derive(Debug)]
struct Arrival {
    at: TimestampMs,
    transaction: Transaction,
    /// Whether all earlier nonces of the transaction's account are present.
    ready: bool,
}

/// All pending transactions, indexed by arrival number.
#[derive(Debug, Default)]
pub(super) struct Arrivals {
    all: BTreeMap<u64, Arrival>,
    /// The numbers of transactions behind a nonce gap and of ready ones, at the indices 0 and 1, for each non-empty
    /// group of `SPAN` consecutive arrivals. Its size is bounded by the arrivals since the oldest pending transaction.
    counts: BTreeMap<u64, [usize; 2]>,
    next: u64,
}

impl Arrivals {
    /// Records a new transaction as not ready (as if an earlier nonce were missing), and returns its arrival
    /// number.
    pub(super) fn push(&mut self, at: TimestampMs, transaction: Transaction) -> u64 {
        let arrival = self.next;
        self.next += 1;
        self.all.insert(arrival, Arrival { at, transaction, ready: false });
        self.counts.entry(arrival / SPAN).or_default()[0] += 1;
        arrival
    }

    /// Records whether a transaction is ready, which means that no earlier nonce of its account is missing.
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

    pub(super) fn time(&self, arrival: u64) -> Option<TimestampMs> {
        self.all.get(&arrival).map(|found| found.at)
    }

    /// Returns the oldest pending transaction and its arrival time.
    pub(super) fn first(&self) -> Option<(TimestampMs, &Transaction)> {
        self.all.first_key_value().map(|(_, first)| (first.at, &first.transaction))
    }

    /// Iterates over either the ready transactions or those that wait behind a missing nonce, oldest first.
    pub(super) fn of(&self, ready: bool) -> Oldest<'_> {
        Oldest { ready, all: &self.all, spans: self.counts.iter(), span: self.all.range(0..0) }
    }
}

/// An iterator over either the ready transactions or those behind a missing nonce, oldest first. `skip` and
/// `nth` jump over whole groups of arrivals without visiting their transactions.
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

    fn nth(&mut self, mut skip: usize) -> Option<Self::Item> {
        loop {
            for (_, Arrival { at, transaction, ready }) in self.span.by_ref() {
                let is_wanted = *ready == self.ready;
                if is_wanted && skip == 0 {
                    return Some((*at, transaction));
                }
                skip -= usize::from(is_wanted);
            }
            let span = loop {
                let (span, counts) = self.spans.next()?;
                let count = counts[usize::from(self.ready)];
                if skip < count {
                    break *span;
                }
                skip -= count;
            };
            self.span = self.all.range(span * SPAN..(span + 1) * SPAN);
        }
    }
}
