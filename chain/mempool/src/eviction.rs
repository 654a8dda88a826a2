//! Makes room in a full mempool. `eviction_order.rs` decides whose transactions are evicted first.
//!
//! An account's *next* transaction is the one with its next nonce, and a *gapped* one waits behind a missing nonce. A
//! *group* is an organisation, or all accounts without one. A *cheap* transaction takes at most 1/128 of a block, and
//! any other is *costly*.

use super::account_queue::Queue;
use super::claim::{Claim, Group};
use super::eviction_order::{Amount, Rank, Share};
use super::round_robin::Place;
use super::{Mempool, SHORT_BYTES_MAX};
use quorate_types::ids::AccountId;
use quorate_types::transaction::Transaction;

/// The includable transactions that may be evicted for a new one. Those that cannot be included go before them.
#[derive(Clone, Copy, Debug)]
pub(super) struct Victims {
    /// The group whose transactions are evicted, starting with those that are queued behind an account's next one.
    group: Group,
    /// Whether the group then loses costly next transactions.
    costly: bool,
    /// Whether the group finally loses cheap next transactions.
    cheap: bool,
}

impl Mempool {
    /// Checks whether a transaction of this account and length fits, and returns which others may be evicted
    /// for it. `gapped` states whether it would wait behind a missing nonce, and `is_next` whether it has the
    /// account's next nonce. `claim` has the transaction's group and its cost as a share of a block.
    pub(super) fn find_room(
        &self,
        account: AccountId,
        bytes: usize,
        gapped: bool,
        is_next: bool,
        claim: Option<&Claim>,
    ) -> Option<Victims> {
        let queue = self.accounts.get(&account);
        let (own, share) = queue.map_or((0, Share::default()), |queue| (queue.bytes(), queue.share()));
        // The rank says how far the transaction is from a block. It waits `Behind` an includable one of its account, is
        // `Deferred` behind one that cannot be included at present, or is `Gapped` by a missing nonce. A next one has no rank.
        let rank = match queue.and_then(|queue| queue.place).filter(|_| !is_next) {
            _ if gapped => Some(Rank::Gapped),
            Some(Place::Deferred(_)) => Some(Rank::Deferred),
            Some(Place::Line(_)) => Some(Rank::Behind),
            None => None,
        };
        // To stay within the per-account limit, a ready transaction may evict the account's own gapped ones.
        let behind_it = if gapped { 0 } else { share.gapped.bytes };
        let own_max = self.limits.account_bytes_max();
        if (own + bytes).saturating_sub(own_max) > behind_it {
            return None;
        }
        // Within a group, a cheap next transaction may evict costly ones, and an admin's freeze may evict any.
        let own_group = match claim.filter(|_| rank.is_none()) {
            Some(next) => Victims { group: next.group, costly: next.is_cheap(), cheap: next.is_freeze },
            None => Victims { group: share.group, costly: false, cheap: false },
        };
        let excess = self.excess(bytes, gapped);
        if excess == 0 {
            return Some(own_group);
        }
        let is_includable = matches!(rank, None | Some(Rank::Behind));
        let fullest = self.shares.fuller_than(own_group.group, bytes).filter(|_| is_includable);
        let fullest = fullest.map(|group| Victims { group, costly: true, cheap: true });
        if fullest.is_some_and(|victims| self.can_free(victims, excess)) {
            return fullest;
        }
        let fits = match rank {
            Some(rank) => self.shares.yield_to(rank, &share, bytes, excess),
            None => self.can_free(own_group, excess) || self.may_displace_long(bytes),
        };
        fits.then_some(own_group)
    }

    /// Checks whether one of an account's transactions can grow by this many bytes without an eviction.
    pub(super) fn has_bytes_for(&self, account: AccountId, growth: usize, gapped: bool) -> bool {
        let fits = |used: usize, limit: usize| growth <= limit.saturating_sub(used);
        fits(self.bytes, self.limits.bytes_max)
            && fits(self.accounts.get(&account).map_or(0, Queue::bytes), self.limits.account_bytes_max())
            && (!gapped || fits(self.shares.total().gapped.bytes, self.limits.account_bytes_max()))
    }

    /// Evicts transactions until one that has passed [`Self::find_room`] fits, and returns them.
    pub(super) fn make_room(
        &mut self,
        account: AccountId,
        bytes: usize,
        gapped: bool,
        victims: Victims,
    ) -> Vec<Transaction> {
        let mut left = Vec::new();
        while self.accounts.get(&account).map_or(0, Queue::bytes) + bytes > self.limits.account_bytes_max() {
            left.extend(self.displace_last(account));
        }
        while self.excess(bytes, gapped) > 0
            && let Some(first) = self.first_to_go(victims)
        {
            left.extend(self.displace_last(first));
        }
        left
    }

    /// Returns the account from which the next transaction is evicted.
    fn first_to_go(&self, victims: Victims) -> Option<AccountId> {
        let includable = || self.evictable(victims).next().map(|(account, _)| account);
        self.shares.furthest().or_else(includable).or_else(|| self.round_robin.last_long())
    }

    /// Returns the accounts that lose includable transactions, in order, with the bytes that each can lose.
    fn evictable(&self, victims: Victims) -> impl Iterator<Item = (AccountId, usize)> {
        let order = self.fair.groups.get(&victims.group);
        let costly = order.filter(|_| victims.costly).map(|order| &order.costly);
        let cheap = order.filter(|_| victims.cheap).map(|order| &order.cheap);
        let next = costly.into_iter().chain(cheap).flat_map(|senders| senders.values().rev());
        let next = next.map(|account| (*account, self.accounts.get(account).map_or(0, Queue::next_bytes)));
        self.shares.fullest_accounts(Rank::Behind, victims.group).chain(next)
    }

    fn can_free(&self, victims: Victims, excess: usize) -> bool {
        let mut freed = self.shares.total().gapped.bytes + self.shares.total().deferred.bytes;
        freed >= excess
            || self.evictable(victims).any(|(_, bytes)| {
                freed += bytes;
                freed >= excess
            })
    }

    /// Returns by how many bytes a new transaction of this size would exceed the mempool's limits. The result
    /// is at least 1 if it would exceed a limit on the number of transactions.
    fn excess(&self, bytes: usize, gapped: bool) -> usize {
        let over = |amount: Amount, transactions_max: usize, bytes_max: usize| {
            let too_many = amount.transactions >= transactions_max;
            (amount.bytes + bytes).saturating_sub(bytes_max).max(usize::from(too_many))
        };
        let limits = &self.limits;
        let all = Amount { transactions: self.len(), bytes: self.bytes };
        let of_all = over(all, limits.transactions_max, limits.bytes_max);
        if !gapped {
            return of_all;
        }
        of_all.max(over(self.shares.total().gapped, limits.gapped_max, limits.account_bytes_max()))
    }

    /// Checks whether a new transaction may evict from the mempool the transaction that has another account's
    /// next nonce. Only a short one may, and only while long next transactions fill more than three quarters
    /// of the mempool. The newest of those is evicted.
    fn may_displace_long(&self, bytes: usize) -> bool {
        bytes <= SHORT_BYTES_MAX && self.round_robin.long_bytes() > self.limits.bytes_max / 4 * 3
    }

    fn displace_last(&mut self, account: AccountId) -> Option<Transaction> {
        let transaction = self.discard(account, Queue::remove_last)?;
        self.displaced += 1;
        Some(transaction)
    }
}
