//! The transactions of one account, by nonce.

use super::eviction_order::{Amount, Share};
use super::round_robin::Place;
use quorate_types::ids::Nonce;
use quorate_types::transaction::Transaction;
use std::collections::BTreeMap;

/// A transaction and which arrival it was.
#[derive(Debug)]
pub(super) struct Waiting {
    pub(super) transaction: Transaction,
    pub(super) arrival: u64,
}

impl Waiting {
    fn bytes(&self) -> usize {
        self.transaction.bytes().len()
    }
}

/// Waiting transactions of an account, none of them below its next nonce.
#[derive(Debug, Default)]
pub(super) struct Queue {
    /// The account's next nonce at the committed tip, as far as the pool knows.
    next: Nonce,
    /// The first nonce from `next` on that nothing waits with: what is below is ready.
    end: Nonce,
    waiting: BTreeMap<Nonce, Waiting>,
    bytes: usize,
    /// Bytes of those that wait for one that is not there.
    gapped_bytes: usize,
    /// Its place among the accounts that have one with their next nonce.
    pub(super) place: Option<Place>,
}

impl Queue {
    pub(super) fn new(next: Nonce) -> Self {
        Self { next, end: next, ..Self::default() }
    }

    pub(super) fn get(&self, nonce: Nonce) -> Option<&Transaction> {
        self.waiting.get(&nonce).map(|waiting| &waiting.transaction)
    }

    pub(super) fn transactions(&self) -> impl Iterator<Item = &Transaction> {
        self.waiting.values().map(|waiting| &waiting.transaction)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Bytes of all.
    pub(super) const fn bytes(&self) -> usize {
        self.bytes
    }

    /// The first nonce that is missing.
    pub(super) const fn end(&self) -> Nonce {
        self.end
    }

    /// The account's next nonce, if there is one with it.
    pub(super) fn ready(&self) -> Option<Nonce> {
        (self.end > self.next).then_some(self.next)
    }

    /// Bytes of the one with the account's next nonce; 0 if there is none.
    pub(super) fn next_bytes(&self) -> usize {
        self.waiting.get(&self.next).map_or(0, Waiting::bytes)
    }

    /// What it has in the pool beside what comes next and can be executed.
    pub(super) fn share(&self) -> Share {
        // What is ready is in memory, so it can be counted.
        let ready = Amount {
            transactions: (self.end.0 - self.next.0) as usize,
            bytes: self.bytes - self.gapped_bytes,
        };
        let gapped =
            Amount { transactions: self.waiting.len() - ready.transactions, bytes: self.gapped_bytes };
        match self.place {
            Some(Place::Aside(_)) => Share { behind: Amount::default(), aside: ready, gapped },
            Some(Place::Line(_)) => {
                let next = Amount { transactions: 1, bytes: self.next_bytes() };
                Share { behind: ready - next, aside: Amount::default(), gapped }
            }
            None => Share { gapped, ..Share::default() },
        }
    }

    /// Those with nonces from one to below the other.
    pub(super) fn between(&self, from: Nonce, to: Nonce) -> impl Iterator<Item = &Waiting> {
        self.waiting.range(from..to).map(|(_, waiting)| waiting)
    }

    pub(super) fn insert(&mut self, nonce: Nonce, waiting: Waiting) {
        self.bytes += waiting.bytes();
        self.gapped_bytes += waiting.bytes();
        self.waiting.insert(nonce, waiting);
        self.find_end();
    }

    /// Takes one out that will never be in a block; those behind it wait for another in its place.
    pub(super) fn remove(&mut self, nonce: Nonce) -> Option<Waiting> {
        let waiting = self.waiting.remove(&nonce)?;
        self.bytes -= waiting.bytes();
        if nonce < self.end {
            self.gapped_bytes += self.between(nonce, self.end).map(Waiting::bytes).sum::<usize>();
        } else {
            self.gapped_bytes -= waiting.bytes();
        }
        self.end = self.end.min(nonce).max(self.next);
        Some(waiting)
    }

    /// Takes out the one with the highest nonce, which no other waits for.
    pub(super) fn remove_last(&mut self) -> Option<Waiting> {
        let last = *self.waiting.last_key_value()?.0;
        self.remove(last)
    }

    /// The account's next nonce is now this one; gives what is below it.
    pub(super) fn advance(&mut self, next: Nonce) -> Vec<Waiting> {
        let mut used = Vec::new();
        while let Some(first) = self.waiting.first_entry().filter(|first| *first.key() < next) {
            let (nonce, waiting) = first.remove_entry();
            self.bytes -= waiting.bytes();
            if nonce >= self.end {
                self.gapped_bytes -= waiting.bytes();
            }
            used.push(waiting);
        }
        if next > self.next {
            self.next = next;
            self.end = self.end.max(next);
            self.find_end();
        }
        used
    }

    fn find_end(&mut self) {
        while let Some(next) = self.waiting.get(&self.end) {
            self.gapped_bytes -= next.bytes();
            self.end = self.end.next();
        }
    }
}
