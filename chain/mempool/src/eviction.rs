//! Makes room in a full mempool. `eviction_order.rs` decides whose transactions are evicted first.

use super::account_queue::Queue;
use super::eviction_order::{Amount, Rank, Share};
use super::round_robin::Place;
use super::{Mempool, SHORT_BYTES_MAX};
use quorate_types::ids::AccountId;
use quorate_types::transaction::Transaction;

impl Mempool {
    /// Checks whether a transaction of this account and length fits, if necessary by evicting others. `gapped` states
    /// whether it would wait behind a missing nonce.
    pub(super) fn has_room(&self, account: AccountId, bytes: usize, gapped: bool) -> bool {
        let queue = self.accounts.get(&account);
        let (own, share) = queue.map_or((0, Share::default()), |queue| (queue.bytes(), queue.share()));
        let rank = match queue.and_then(|queue| queue.place) {
            _ if gapped => Some(Rank::Gapped),
            Some(Place::Aside(_)) => Some(Rank::Aside),
            Some(Place::Line(_)) => Some(Rank::Behind),
            None => None,
        };
        // To stay within the per-account limit, a ready transaction may evict the account's own gapped ones.
        let behind_it = if gapped { 0 } else { share.gapped.bytes };
        let own_max = self.limits.account_bytes_max();
        if (own + bytes).saturating_sub(own_max) > behind_it {
            return false;
        }
        let excess = self.excess(bytes, gapped);
        excess == 0
            || match rank {
                Some(rank) => self.shares.yield_to(rank, share.of(rank).bytes, bytes, excess),
                None => self.shares.total().all().bytes >= excess || self.may_displace_long(bytes),
            }
    }

    /// Evicts transactions until one that has passed [`Self::has_room`] fits, and returns them.
    pub(super) fn make_room(&mut self, account: AccountId, bytes: usize, gapped: bool) -> Vec<Transaction> {
        let mut left = Vec::new();
        while self.accounts.get(&account).map_or(0, Queue::bytes) + bytes > self.limits.account_bytes_max() {
            left.extend(self.displace_last(account));
        }
        while self.excess(bytes, gapped) > 0
            && let Some(first) = self.shares.first_to_go().or_else(|| self.turns.last_long())
        {
            left.extend(self.displace_last(first));
        }
        left
    }

    /// Returns by how many bytes a new transaction of this size would exceed the mempool's limits. The result
    /// is at least 1 if it would exceed a limit on the number of transactions.
    fn excess(&self, bytes: usize, gapped: bool) -> usize {
        let over = |amount: Amount, transactions_max: usize, bytes_max: usize| {
            let too_many = amount.transactions >= transactions_max;
            (amount.bytes + bytes).saturating_sub(bytes_max).max(usize::from(too_many))
        };
        let (limits, all) = (&self.limits, Amount { transactions: self.len(), bytes: self.bytes });
        let of_all = over(all, limits.transactions_max, limits.bytes_max);
        if !gapped {
            return of_all;
        }
        of_all.max(over(self.shares.total().gapped, limits.gapped_max, limits.gapped_bytes_max()))
    }

    /// Checks whether a new transaction may evict from the mempool the transaction that has another account's
    /// next nonce. Only a short one may, and only while long next transactions fill more than three quarters
    /// of the mempool. The newest of those is evicted.
    fn may_displace_long(&self, bytes: usize) -> bool {
        bytes <= SHORT_BYTES_MAX && self.turns.long_bytes() > self.limits.bytes_max / 4 * 3
    }

    fn displace_last(&mut self, account: AccountId) -> Option<Transaction> {
        let waiting = self.change(account, Queue::remove_last)??;
        let transaction = waiting.transaction.clone();
        self.forget([waiting]);
        self.dropped.remember(&transaction);
        self.displaced += 1;
        Some(transaction)
    }
}
