//! Estimates how many transactions would be selected before a new one.
//!
//! Blocks are shared equally among *groups*. A group is an organisation, or all accounts without one. A transaction is
//! *cheap* if it takes at most 1/128 of a block, and otherwise *costly*.

use super::Mempool;
use super::claim::{Claim, Group};

/// The numbers of a mempool's includable transactions at one moment, by organisation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Backlog(Vec<GroupBacklog>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct GroupBacklog {
    group: Group,
    transactions: usize,
    /// The accounts whose next transaction is cheap, and is paid for by the group.
    cheap_accounts: usize,
    costly_accounts: usize,
}

impl Backlog {
    /// Returns the number of includable transactions.
    #[must_use]
    pub fn total(&self) -> usize {
        self.0.iter().map(|backlog| backlog.transactions).sum()
    }

    /// Estimates how many transactions would be selected before a new one that follows `earlier` pending ones of its
    /// account. The organisations take turns, and so do the accounts of each. A cheap transaction does not wait for its
    /// group's costly ones.
    #[must_use]
    pub fn ahead_of(&self, claim: &Claim, earlier: usize) -> usize {
        let own = self.0.iter().find(|backlog| backlog.group == claim.group);
        let in_group = |own: &GroupBacklog| {
            let accounts = own.cheap_accounts + if claim.is_cheap() { 0 } else { own.costly_accounts };
            own.transactions.min(accounts.saturating_mul(earlier.saturating_add(1)))
        };
        let turns = own.map_or(0, in_group);
        self.0.iter().map(|backlog| backlog.transactions.min(turns)).sum()
    }
}

impl Mempool {
    /// Counts the includable transactions. The cost grows with the number of organisations that have any.
    #[must_use]
    pub fn backlog(&self) -> Backlog {
        let groups = self.shares.groups.iter().map(|(group, held)| {
            let order = self.fair.groups.get(group);
            let (cheap_accounts, costly_accounts) =
                order.map_or((0, 0), |order| (order.cheap.len(), order.costly.len()));
            GroupBacklog { group: *group, transactions: held.transactions, cheap_accounts, costly_accounts }
        });
        Backlog(groups.collect())
    }
}
