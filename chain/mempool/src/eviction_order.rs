//! Tracks how much each group (an organisation, or all accounts without one) and each account holds in the mempool. A
//! full mempool first evicts the transactions that cannot be included, and then those of the group that holds the most.
//! Among these, the account that holds the most loses its last transaction.

use super::claim::Group;
use quorate_types::ids::AccountId;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Add, Sub};

/// The bytes that each transaction counts for in addition to its size, when groups are compared. The limits
/// on the number and the size of transactions have about this ratio.
const SLOT_BYTES: usize = 640;

/// A number of transactions and their total size in bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Amount {
    pub(super) transactions: usize,
    pub(super) bytes: usize,
}

impl Amount {
    const fn weight(self) -> usize {
        self.bytes + SLOT_BYTES * self.transactions
    }
}

impl Add for Amount {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self { transactions: self.transactions + other.transactions, bytes: self.bytes + other.bytes }
    }
}

impl Sub for Amount {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self { transactions: self.transactions - other.transactions, bytes: self.bytes - other.bytes }
    }
}

/// How far a transaction is from inclusion in a block. Higher ranks are evicted first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// The transaction follows an executable transaction of its account, with no gap in the nonces.
    Behind,
    /// The account is deferred, because its next transaction cannot be included in a block at present.
    Deferred,
    /// An earlier nonce of the transaction's account is missing.
    Gapped,
}

const RANKS: [Rank; 3] = [Rank::Behind, Rank::Deferred, Rank::Gapped];

/// The number and size of an account's transactions in each eviction rank, which is a class by how far a
/// transaction is from inclusion in a block.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Share {
    pub(super) behind: Amount,
    pub(super) deferred: Amount,
    pub(super) gapped: Amount,
    /// The account's next transaction, if it can be included. It has no eviction rank.
    pub(super) next: Amount,
    /// The group that pays for the account's next transaction. All of `next` and `behind` counts for it.
    pub(super) group: Group,
}

impl Share {
    pub(super) const fn of(&self, rank: Rank) -> Amount {
        match rank {
            Rank::Behind => self.behind,
            Rank::Deferred => self.deferred,
            Rank::Gapped => self.gapped,
        }
    }

    /// Returns the group in which the account competes for room in a rank. Transactions that cannot be
    /// included only occupy unused space, so they are not divided into groups.
    fn group_in(&self, rank: Rank) -> Group {
        self.group.filter(|_| rank == Rank::Behind)
    }
}

/// The evictable transactions of all accounts, in total and in eviction order.
#[derive(Debug, Default)]
pub(super) struct Shares {
    total: Share,
    /// The accounts, ordered by eviction rank (distance from inclusion in a block), group, and their bytes in
    /// that rank.
    accounts: BTreeSet<(Rank, Group, usize, AccountId)>,
    /// The includable transactions of each group that has any.
    pub(super) groups: BTreeMap<Group, Amount>,
}

impl Shares {
    pub(super) const fn total(&self) -> &Share {
        &self.total
    }

    pub(super) fn change(&mut self, account: AccountId, before: &Share, after: &Share) {
        if before == after {
            return;
        }
        self.total.behind = self.total.behind + after.behind - before.behind;
        self.total.deferred = self.total.deferred + after.deferred - before.deferred;
        self.total.gapped = self.total.gapped + after.gapped - before.gapped;
        for rank in RANKS {
            let [old, new] =
                [before, after].map(|share| (rank, share.group_in(rank), share.of(rank).bytes, account));
            if old != new {
                self.accounts.remove(&old);
                if after.of(rank).bytes > 0 {
                    self.accounts.insert(new);
                }
            }
        }
        let [old, new] = [before, after].map(|share| share.next + share.behind);
        if before.group == after.group {
            self.replace_in(after.group, old, new);
        } else {
            self.replace_in(before.group, old, Amount::default());
            self.replace_in(after.group, Amount::default(), new);
        }
    }

    /// Replaces the part `old` of a group's includable transactions with `new`.
    fn replace_in(&mut self, group: Group, old: Amount, new: Amount) {
        if old == new {
            return;
        }
        let held = self.groups.entry(group).or_default();
        *held = *held + new - old;
        if held.transactions == 0 {
            self.groups.remove(&group);
        }
    }

    /// Returns the account whose last transaction is evicted first, of those that cannot be included.
    pub(super) fn furthest(&self) -> Option<AccountId> {
        self.accounts.last().filter(|(rank, ..)| *rank > Rank::Behind).map(|(.., account)| *account)
    }

    /// Returns a group's accounts with their bytes in a rank, starting with the one that holds the most.
    pub(super) fn fullest_accounts(
        &self,
        rank: Rank,
        group: Group,
    ) -> impl Iterator<Item = (AccountId, usize)> {
        let first = AccountId([0; 32]);
        let last = AccountId([u8::MAX; 32]);
        let accounts = self.accounts.range((rank, group, 0, first)..=(rank, group, usize::MAX, last));
        accounts.rev().map(|(.., bytes, account)| (*account, *bytes))
    }

    /// Returns the group that holds the most, if it would still hold more than `group` after making room for
    /// one of that group's transactions of size `bytes`.
    pub(super) fn fuller_than(&self, group: Group, bytes: usize) -> Option<Group> {
        let own = self.groups.get(&group).map_or(0, |held| held.weight());
        let (most, fullest) = self.groups.iter().map(|(group, held)| (held.weight(), *group)).max()?;
        // The size counts twice, because one group gains it and the other loses it.
        (most > own + 2 * Amount { transactions: 1, bytes }.weight()).then_some(fullest)
    }

    /// Checks whether other transactions may be evicted for a new one of size `bytes` in the eviction class
    /// `rank`. `excess` is the number of bytes to free, and `own` is what the sender already holds.
    ///
    /// Transactions of a higher rank may always be evicted. Those of the same rank and group may be evicted
    /// only if their account would still hold more than the sender.
    pub(super) fn yield_to(&self, rank: Rank, own: &Share, bytes: usize, excess: usize) -> bool {
        let further = RANKS.into_iter().filter(|other| *other > rank);
        if further.map(|other| self.total.of(other).bytes).sum::<usize>() >= excess {
            return true;
        }
        let fullest = self.fullest_accounts(rank, own.group_in(rank)).next();
        fullest.is_some_and(|(_, most)| most > own.of(rank).bytes + 2 * bytes)
    }
}
