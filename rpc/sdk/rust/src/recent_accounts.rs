//! A bounded set of accounts that have passed a check.

use crate::lock::lock;
use quorate_types::AccountId;
use std::collections::HashSet;
use std::sync::Mutex;

/// The number of latest insertions that the set always remembers.
const REMEMBERED: usize = 1 << 17;

/// A set that keeps its latest [`REMEMBERED`] accounts, and at most as many before them.
#[derive(Default)]
pub(crate) struct RecentAccounts(Mutex<Generations>);

#[derive(Default)]
struct Generations {
    new: HashSet<AccountId>,
    old: HashSet<AccountId>,
}

impl RecentAccounts {
    pub(crate) fn contains(&self, account: AccountId) -> bool {
        let sets = lock(&self.0);
        sets.new.contains(&account) || sets.old.contains(&account)
    }

    pub(crate) fn insert(&self, account: AccountId) {
        let mut sets = lock(&self.0);
        if sets.new.len() == REMEMBERED {
            sets.old = std::mem::take(&mut sets.new);
        }
        sets.new.insert(account);
    }
}
