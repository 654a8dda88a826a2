//! How much each account has in the pool beside what it has next. When the pool is full, whoever has most of what is
//! furthest from a block gives way.

use quorate_types::ids::AccountId;
use std::collections::BTreeSet;
use std::ops::{Add, Sub};

/// Some transactions.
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

/// How far a transaction is from a block, the furthest last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// It follows one that can be executed.
    Behind,
    /// It is, or follows, one that can't be in a block now.
    Aside,
    /// One before it is missing.
    Gapped,
}

/// What an account has of each rank.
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

    /// Of all ranks.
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

/// The shares of all accounts.
#[derive(Debug, Default)]
pub(super) struct Shares {
    total: Share,
    /// By rank and bytes: the last gives way first.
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

    /// Who gives way first.
    pub(super) fn first_to_go(&self) -> Option<AccountId> {
        self.accounts.last().map(|(.., account)| *account)
    }

    /// Whether others make room for a transaction of this rank and length, of which so much is too much, when its
    /// account has so many bytes of the rank already: what is further from a block does, and what is as far if
    /// its account keeps more than this one then has.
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
