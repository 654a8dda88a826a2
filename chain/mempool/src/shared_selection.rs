//! Fills a block so that each *group* (an organisation, or all accounts without one) gets an equal share of it.
//!
//! Each group *bids* the block space that it would have received with its first transaction (see `fair_order.rs`), and
//! the lowest bid is served next. Within a group, *cheap* transactions (at most 1/128 of a block) and *costly* ones
//! wait in separate lanes. A `Claim` has a transaction's payer and its cost in block space. Within a lane, the lowest *tag*
//! goes first, which is the space that the payer will have received with the transaction.
//!
//! The mempool counts only committed blocks, and selection does not change those counts. When selection reaches an
//! account, it adds that account's transactions in uncommitted blocks to its own copy.

use super::Mempool;
use super::account_queue::Queue;
use super::block_selection::{Batch, PASSED_MAX};
use super::claim::{Claim, Group};
use super::fair_order::{CheapCredit, GroupOrder, Position};
use hashbrown::HashMap;
use quorate_types::ids::{AccountId, Nonce};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap, btree_map};
use std::iter::Peekable;

/// The groups divide [`PASSED_MAX`] among them, but each may pass over this many unsuitable transactions.
const PASSED_MIN: usize = 16;

impl Mempool {
    /// Adds transactions to a batch by shares, until no group has a suitable one.
    pub(super) fn select_by_shares(&self, batch: &mut Batch<'_>) {
        let passes = (PASSED_MAX / self.fair.groups.len().max(1)).max(PASSED_MIN);
        let mut bidders: Vec<_> =
            self.fair.groups.iter().map(|(group, order)| Bidder::new(self, *group, order, passes)).collect();
        let mut bids = BinaryHeap::new();
        for (index, bidder) in bidders.iter_mut().enumerate() {
            bids.extend(bidder.bid(batch).map(|bid| Reverse((bid, index))));
        }
        while !batch.is_full()
            && let Some(Reverse((_, index))) = bids.pop()
        {
            bidders[index].offer(batch);
            bids.extend(bidders[index].bid(batch).map(|bid| Reverse((bid, index))));
        }
    }
}

/// A transaction with the nonce that its account needs next in the block.
#[derive(Clone, Copy)]
struct Candidate<'a> {
    account: AccountId,
    queue: &'a Queue,
    nonce: Nonce,
    claim: &'a Claim,
}

/// Either the cheap or the costly transactions of a group.
struct Lane<'a> {
    /// The accounts whose next nonce has not been read yet.
    unread: Peekable<btree_map::Iter<'a, Position, AccountId>>,
    candidates: BTreeMap<Position, Candidate<'a>>,
    /// The number of unsuitable transactions after which the lane closes.
    passes: usize,
}

impl<'a> Lane<'a> {
    fn new(senders: &'a BTreeMap<Position, AccountId>, passes: usize) -> Self {
        Self { unread: senders.iter().peekable(), candidates: BTreeMap::new(), passes }
    }

    /// Returns the next unread account, unless a candidate comes before it.
    fn next_unread(&mut self) -> Option<(Position, AccountId)> {
        let first = self.candidates.keys().next();
        let is_due = |position: &Position| self.passes > 0 && first.is_none_or(|first| position < first);
        let (position, account) = self.unread.next_if(|(position, _)| is_due(position))?;
        Some((*position, *account))
    }

    fn first(&self) -> Option<(Position, Candidate<'a>)> {
        let (position, candidate) = self.candidates.first_key_value().filter(|_| self.passes > 0)?;
        Some((*position, *candidate))
    }
}

/// A group that competes for the space of one block.
struct Bidder<'a> {
    pool: &'a Mempool,
    group: Group,
    order: &'a GroupOrder,
    cheap: Lane<'a>,
    costly: Lane<'a>,
    /// The block space by which the group's cheap transactions may still overtake its costly ones.
    cheap_credit: CheapCredit,
    /// The space that the group has received, including uncommitted blocks and this one.
    received: u64,
    /// The highest cost of a transaction that the block did not take. It counts as received, because the
    /// group's smaller transactions would otherwise use up the share that this one needs in the next block.
    missed: u64,
    /// For each payer, the cost of the selected or candidate transactions that were not first in their account's queue.
    following: HashMap<AccountId, u64>,
    /// Whether an admin's transaction that freezes an account may still overtake the other groups. Only one does, so
    /// that no admin can fill blocks.
    may_overtake: bool,
}

impl<'a> Bidder<'a> {
    fn new(pool: &'a Mempool, group: Group, order: &'a GroupOrder, passes: usize) -> Self {
        Self {
            pool,
            group,
            order,
            cheap: Lane::new(&order.cheap, passes),
            costly: Lane::new(&order.costly, passes),
            cheap_credit: order.cheap_credit,
            received: pool.fair.usage.received(group),
            missed: 0,
            following: HashMap::new(),
            may_overtake: true,
        }
    }

    /// Returns the space that the group would have received with its first candidate, if it has one.
    fn bid(&mut self, batch: &mut Batch<'_>) -> Option<u64> {
        while let Some((position, account)) = self.cheap.next_unread().or_else(|| self.costly.next_unread()) {
            self.read(position, account, batch);
        }
        let claim = self.first()?.1.claim;
        Some(if claim.is_freeze && self.may_overtake { 0 } else { self.received + self.missed + claim.cost })
    }

    /// Offers the group's first candidate to the block.
    fn offer(&mut self, batch: &mut Batch<'_>) {
        let Some((position, Candidate { account, queue, nonce, claim })) = self.first() else { return };
        self.lane(claim).candidates.remove(&position);
        if batch.take_next(account, queue) {
            self.may_overtake &= !claim.is_freeze;
            self.count(claim);
            self.follow(position.place, account, queue, nonce.next());
        } else {
            self.lane(claim).passes -= 1;
            self.missed = self.missed.max(claim.cost);
        }
    }

    fn first(&self) -> Option<(Position, Candidate<'a>)> {
        match (self.cheap.first(), self.costly.first()) {
            (Some(cheap), Some(costly)) if costly.0 < cheap.0 && !self.cheap_credit.is_left() => Some(costly),
            (cheap, costly) => cheap.or(costly),
        }
    }

    /// Finds an account's candidate, and counts the transactions before it, which are already in blocks.
    fn read(&mut self, position: Position, account: AccountId, batch: &mut Batch<'_>) {
        let Some(queue) = self.pool.accounts.get(&account) else { return };
        let Some((first, nonce)) = queue.ready().zip(batch.next_nonce(account)) else { return };
        if nonce > first {
            for (index, waiting) in queue.between(first, nonce).enumerate() {
                let Some(claim) = waiting.claim.as_deref().filter(|claim| claim.group == self.group) else {
                    continue;
                };
                self.count(claim);
                if index > 0 {
                    *self.following.entry(claim.payer).or_default() += claim.cost;
                }
            }
            self.follow(position.place, account, queue, nonce);
        } else if let Some(claim) = queue.claim(nonce) {
            self.lane(claim).candidates.insert(position, Candidate { account, queue, nonce, claim });
        }
    }

    /// Makes a later transaction of an account a candidate, unless another group pays for it.
    fn follow(&mut self, place: u64, account: AccountId, queue: &'a Queue, nonce: Nonce) {
        let Some(claim) = queue.claim(nonce).filter(|claim| claim.group == self.group) else { return };
        let following = self.following.entry(claim.payer).or_default();
        *following += claim.cost;
        let position = Position { tag: self.order.tag(claim, *following), place };
        self.lane(claim).candidates.insert(position, Candidate { account, queue, nonce, claim });
    }

    fn count(&mut self, claim: &Claim) {
        self.received += claim.cost;
        self.cheap_credit.count(claim);
    }

    const fn lane(&mut self, claim: &Claim) -> &mut Lane<'a> {
        if claim.is_cheap() { &mut self.cheap } else { &mut self.costly }
    }
}
