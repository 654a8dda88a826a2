//! Counts the block space that each of several users has received, for weighted fair queueing (Demers, Keshav
//! and Shenker, SIGCOMM 1989).
//!
//! The *virtual time* is the space that each user would have received if all had shared every block equally. A *user*
//! is an organisation or a paying account. A new user starts at the virtual time, so that nobody saves up a share while
//! idle. A user who has received more is in *debt*, and is remembered until the virtual time has caught up.

use super::claim::BLOCK;
use hashbrown::HashMap;
use std::collections::BTreeSet;
use std::hash::Hash;

/// The furthest that a user's count can be ahead of the virtual time, or behind it. Space that nobody else
/// could use therefore causes no lasting debt.
const LEAD: u64 = 2 * BLOCK;
/// Maximum number of remembered users who have nothing waiting. The smallest debts are forgotten first.
const IDLE_MAX: usize = 4_096;

#[derive(Clone, Copy, Debug)]
struct User {
    received: u64,
    /// The cost of the user's transactions that have their accounts' next nonces.
    waiting: u64,
}

/// The block space that groups, or the payers of one group, have received.
#[derive(Debug, Default)]
pub(super) struct Usage<K> {
    virtual_time: u64,
    users: HashMap<K, User>,
    /// The users who have nothing waiting, by the space that they have received.
    idle: BTreeSet<(u64, K)>,
}

impl<K: Copy + Hash + Ord> Usage<K> {
    pub(super) fn received(&self, key: K) -> u64 {
        let lowest = self.virtual_time.saturating_sub(LEAD);
        self.users.get(&key).map_or(self.virtual_time, |user| user.received.max(lowest))
    }

    /// Returns whether a user has received more than its share.
    pub(super) fn is_ahead(&self, key: K) -> bool {
        self.received(key) > self.virtual_time
    }

    /// Returns the space that a user will have received once its waiting transactions are committed.
    pub(super) fn promised(&self, key: K) -> u64 {
        self.received(key) + self.users.get(&key).map_or(0, |user| user.waiting)
    }

    pub(super) fn add_waiting(&mut self, key: K, cost: u64) {
        self.update(key, |user| user.waiting += cost);
    }

    pub(super) fn remove_waiting(&mut self, key: K, cost: u64) {
        self.update(key, |user| user.waiting -= cost);
    }

    /// Counts a committed transaction.
    pub(super) fn charge(&mut self, key: K, cost: u64) {
        let received = (self.received(key) + cost).min(self.virtual_time + LEAD);
        self.update(key, |user| user.received = received);
        self.virtual_time += cost.div_ceil(self.users.len() as u64);
    }

    /// Forgets the idle users who have no debt, and all users if nothing is waiting.
    pub(super) fn forget_idle(&mut self) {
        let is_unused = self.idle.len() == self.users.len();
        while self.idle.first().is_some_and(|(received, _)| is_unused || *received <= self.virtual_time) {
            self.forget_smallest_debt();
        }
    }

    fn forget_smallest_debt(&mut self) {
        if let Some((_, key)) = self.idle.pop_first() {
            self.users.remove(&key);
        }
    }

    fn update(&mut self, key: K, change: impl FnOnce(&mut User)) {
        let user = self.users.entry(key).or_insert(User { received: self.virtual_time, waiting: 0 });
        if user.waiting == 0 {
            self.idle.remove(&(user.received, key));
        }
        change(user);
        if user.waiting == 0 {
            self.idle.insert((user.received, key));
        }
        if self.idle.len() > IDLE_MAX {
            self.forget_smallest_debt();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn debts_are_bounded_in_number_and_size_and_end_when_nothing_waits() {
        let mut usage = Usage::default();
        usage.add_waiting(0, 1);
        (1..=2 * IDLE_MAX).for_each(|key| usage.charge(key, BLOCK));
        assert_eq!(usage.users.len(), IDLE_MAX + 1);
        (0..10).for_each(|_| usage.charge(1, BLOCK));
        assert!(usage.received(1) <= usage.virtual_time + LEAD);
        assert_eq!(usage.received(0), usage.virtual_time - LEAD);
        usage.forget_idle();
        assert!(usage.received(1) > usage.virtual_time);
        usage.remove_waiting(0, 1);
        usage.forget_idle();
        assert!(usage.users.is_empty() && usage.idle.is_empty());
    }
}
