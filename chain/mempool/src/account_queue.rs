//! The transactions of one account, by nonce.
//!
//! An account whose next transaction is pending is either in the round robin from which blocks are filled (`Place::Line`), or
//! *deferred*, because that transaction cannot be included in a block at present.

use super::claim::Claim;
use super::eviction_order::{Amount, Share};
use super::fair_order::{FairOrder, Position};
use super::round_robin::{Place, RoundRobin};
use quorate_types::ids::{AccountId, Nonce};
use quorate_types::transaction::Transaction;
use std::collections::BTreeMap;

/// A pending transaction and its arrival number, which orders all transactions of the mempool.
#[derive(Debug)]
pub(super) struct Waiting {
    pub(super) transaction: Transaction,
    pub(super) arrival: u64,
    /// The transaction's payer and cost. It is boxed, because a `BTreeMap` node has room for eleven values even if the
    /// queue has only one.
    pub(super) claim: Option<Box<Claim>>,
}

impl Waiting {
    fn bytes(&self) -> usize {
        self.transaction.bytes().len()
    }
}

/// The pending transactions of one account. None has a nonce below the account's next nonce.
#[derive(Debug, Default)]
pub(super) struct Queue {
    /// The account's next nonce in the last committed state, as far as the mempool knows.
    next: Nonce,
    /// The first nonce from `next` on that has no pending transaction. Transactions below it are ready.
    end: Nonce,
    waiting: BTreeMap<Nonce, Waiting>,
    bytes: usize,
    /// Total size of the transactions that wait behind a missing nonce, in bytes.
    gapped_bytes: usize,
    /// The account's position in the round robin that selects transactions for blocks, or `None` if no
    /// transaction has its next nonce.
    pub(super) place: Option<Place>,
    /// The account's position in the [`FairOrder`], which divides blocks among payers, and the claim that it joined
    /// with.
    position: Option<(Position, Claim)>,
}

impl Queue {
    pub(super) fn new(next: Nonce) -> Self {
        Self { next, end: next, ..Self::default() }
    }

    pub(super) fn get(&self, nonce: Nonce) -> Option<&Transaction> {
        self.waiting.get(&nonce).map(|waiting| &waiting.transaction)
    }

    pub(super) fn claim(&self, nonce: Nonce) -> Option<&Claim> {
        self.waiting.get(&nonce)?.claim.as_deref()
    }

    /// Moves the account to the back of the round robin, or of the deferred accounts if `deferred` is set. It
    /// leaves both if no transaction has its next nonce.
    pub(super) fn requeue(
        &mut self,
        account: AccountId,
        deferred: bool,
        round_robin: &mut RoundRobin,
        fair: &mut FairOrder,
    ) {
        if let Some(place) = self.place {
            round_robin.leave(place);
        }
        if let Some((position, claim)) = self.position.take() {
            fair.leave(position, &claim);
        }
        self.place = self.ready().map(|_| match deferred {
            true => round_robin.defer(account),
            false => round_robin.push_back(account, self.next_bytes()),
        });
        if let (Some(Place::Line(place)), Some(&claim)) = (self.place, self.claim(self.next)) {
            self.position = Some((fair.join(account, place, &claim), claim));
        }
    }

    pub(super) fn transactions(&self) -> impl Iterator<Item = &Transaction> {
        self.waiting.values().map(|waiting| &waiting.transaction)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Returns the total size of the account's pending transactions, in bytes.
    pub(super) const fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns the first nonce, from the account's next nonce on, that has no pending transaction.
    pub(super) const fn end(&self) -> Nonce {
        self.end
    }

    /// Returns the account's next nonce, if a pending transaction has it.
    pub(super) fn ready(&self) -> Option<Nonce> {
        (self.end > self.next).then_some(self.next)
    }

    /// Returns the transaction with the account's next nonce.
    pub(super) fn next(&self) -> Option<&Waiting> {
        self.waiting.get(&self.next)
    }

    /// Returns the size in bytes of the transaction with the account's next nonce, or 0 if there is none.
    pub(super) fn next_bytes(&self) -> usize {
        self.next().map_or(0, Waiting::bytes)
    }

    /// Returns how much the account holds of each eviction rank (priority class). Its next transaction has no
    /// rank, unless it cannot be included in a block at present.
    pub(super) fn share(&self) -> Share {
        // The ready transactions are all in memory, so their number fits into a `usize`.
        let ready = Amount {
            transactions: (self.end.0 - self.next.0) as usize,
            bytes: self.bytes - self.gapped_bytes,
        };
        let gapped =
            Amount { transactions: self.waiting.len() - ready.transactions, bytes: self.gapped_bytes };
        match self.place {
            Some(Place::Deferred(_)) => Share { deferred: ready, gapped, ..Share::default() },
            Some(Place::Line(_)) => {
                let next = Amount { transactions: 1, bytes: self.next_bytes() };
                let group = self.position.and_then(|(_, claim)| claim.group);
                Share { behind: ready - next, deferred: Amount::default(), gapped, next, group }
            }
            None => Share { gapped, ..Share::default() },
        }
    }

    /// Returns the pending transactions with nonces in the range `from..to`.
    pub(super) fn between(&self, from: Nonce, to: Nonce) -> impl Iterator<Item = &Waiting> {
        self.waiting.range(from..to).map(|(_, waiting)| waiting)
    }

    pub(super) fn insert(&mut self, nonce: Nonce, waiting: Waiting) {
        self.bytes += waiting.bytes();
        self.gapped_bytes += waiting.bytes();
        self.waiting.insert(nonce, waiting);
        self.find_end();
    }

    /// Exchanges the transaction with this nonce for another, and returns it.
    pub(super) fn replace(&mut self, nonce: Nonce, waiting: Waiting) -> Option<Waiting> {
        let added = waiting.bytes();
        let replaced = std::mem::replace(self.waiting.get_mut(&nonce)?, waiting);
        self.bytes = self.bytes + added - replaced.bytes();
        if nonce >= self.end {
            self.gapped_bytes = self.gapped_bytes + added - replaced.bytes();
        }
        Some(replaced)
    }

    /// Removes a transaction that will not be committed. Those with higher nonces then wait behind the gap.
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

    /// Removes the transaction with the highest nonce, which leaves no gap.
    pub(super) fn remove_last(&mut self) -> Option<Waiting> {
        let last = *self.waiting.last_key_value()?.0;
        self.remove(last)
    }

    /// Returns whether [`Self::advance`] would change the queue.
    pub(super) const fn is_behind(&self, next: Nonce) -> bool {
        self.next.0 < next.0
    }

    /// Advances the account's next nonce to `next`. Removes and returns the transactions with lower nonces.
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
