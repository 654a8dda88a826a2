//! Tracks how much each account holds in the mempool besides the transaction with its next nonce. A full
//! mempool evicts the transactions that are furthest from inclusion, from the account that holds the most of
//! them.

use quorate_types::ids::AccountId;
use std::collections::BTreeSet;
use std::ops::{Add, Sub};

/// A number of transactions and their total size in bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Amount {
    pub(super) transactions: usize,
    pub(super) bytes: usize,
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
    Aside,
    /// An earlier nonce of the transaction's account is missing.
    Gapped,
}

/// The number and size of an account's transactions in each eviction rank, which is a class by how far a
/// transaction is from inclusion in a block.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Share {
    pub(super) behind: Amount,
    pub(super) aside: Amount,
    pub(super) gapped: Amount,
}

impl Share {
    const fn ranks(&self) -> [(Rank, Amount); 3] {
        [(Rank::Behind, self.behind), (Rank::Aside, self.aside), (Rank::Gapped, self.gapped)]
    }

    pub(super) const fn of(&self, rank: Rank) -> Amount {
        match rank {
            Rank::Behind => self.behind,
            Rank::Aside => self.aside,
            Rank::Gapped => self.gapped,
        }
    }

    /// Returns the number and size of an account's evictable transactions, summed over all eviction ranks.
    pub(super) fn all(&self) -> Amount {
        self.behind + self.aside + self.gapped
    }

    fn exchange(&self, before: &Self, after: &Self) -> Self {
        Self {
            behind: self.behind + after.behind - before.behind,
            aside: self.aside + after.aside - before.aside,
            gapped: self.gapped + after.gapped - before.gapped,
        }
    }
}

/// The evictable transactions of all accounts, in total and in eviction order.
#[derive(Debug, Default)]
pub(super) struct Shares {
    total: Share,
    /// The accounts, ordered by eviction rank (distance from inclusion in a block) and then by their bytes in
    /// that rank. Eviction starts at the last entry.
    accounts: BTreeSet<(Rank, usize, AccountId)>,
}

impl Shares {
    pub(super) const fn total(&self) -> &Share {
        &self.total
    }

    pub(super) fn change(&mut self, account: AccountId, before: &Share, after: &Share) {
        if before == after {
            return;
        }
        self.total = self.total.exchange(before, after);
        for ((rank, before), (_, after)) in before.ranks().into_iter().zip(after.ranks()) {
            if before.bytes != after.bytes {
                self.accounts.remove(&(rank, before.bytes, account));
                if after.bytes > 0 {
                    self.accounts.insert((rank, after.bytes, account));
                }
            }
        }
    }

    /// Returns the account from which the next transaction is evicted.
    pub(super) fn first_to_go(&self) -> Option<AccountId> {
        self.accounts.last().map(|(.., account)| *account)
    }

    /// Checks whether other transactions may be evicted for a new one of size `bytes` in the eviction class
    /// `rank`. `excess` is the number of bytes to free, and `own` is what the sender already holds in that
    /// rank.
    ///
    /// Transactions of a higher rank may always be evicted. Those of the same rank may be evicted only if
    /// their account would still hold more than the sender.
    pub(super) fn yield_to(&self, rank: Rank, own: usize, bytes: usize, excess: usize) -> bool {
        let further = self.total.ranks().into_iter().filter(|(other, _)| *other > rank);
        if further.map(|(_, amount)| amount.bytes).sum::<usize>() >= excess {
            return true;
        }
        let last = (rank, usize::MAX, AccountId([u8::MAX; 32]));
        let fullest = self.accounts.range(..=last).next_back().filter(|(other, ..)| *other == rank);
        fullest.is_some_and(|(_, most, _)| *most > own + 2 * bytes)
    }
}
