//! Orders the accounts' next transactions so that groups share blocks equally, and so do the payers in a group. A group
//! is an organisation, or all accounts without one. A *cheap* transaction takes at most 1/128 of a block, and any other
//! is *costly*.
//!
//! A transaction gets a *tag* when it becomes its account's next one. The tag is the block space that its
//! payer will have received with it, and a group's lowest tag goes first. Only commits are charged, so a
//! new primary continues where the last one stopped.

use super::claim::{BLOCK, Claim, Group};
use super::usage::Usage;
use quorate_types::ids::AccountId;
use std::collections::BTreeMap;

/// For each costly transaction, a group earns a credit of its cost divided by this number. The group's cheap
/// transactions go first while that credit lasts. Thousands of accounts with costly transactions therefore cannot
/// reduce a payer to a few payments per block.
const CHEAP_DIVISOR: i64 = 8;

/// A transaction's position in its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Position {
    pub(super) tag: u64,
    /// The account's place in the round robin, which decides between equal tags.
    pub(super) place: u64,
}

/// The next transactions that the accounts of one group pay for.
#[derive(Debug, Default)]
pub(super) struct GroupOrder {
    /// The senders of cheap transactions.
    pub(super) cheap: BTreeMap<Position, AccountId>,
    /// The senders of all other transactions.
    pub(super) costly: BTreeMap<Position, AccountId>,
    pub(super) cheap_credit: CheapCredit,
    payers: Usage<AccountId>,
}

impl GroupOrder {
    /// Returns the tag of a transaction that needs `more` block space beyond its payer's transactions that already have
    /// a tag. An admin's freeze of an account gets the tag 0, so that it goes first.
    pub(super) fn tag(&self, claim: &Claim, more: u64) -> u64 {
        if claim.is_freeze { 0 } else { self.payers.promised(claim.payer) + more }
    }

    const fn senders(&mut self, claim: &Claim) -> &mut BTreeMap<Position, AccountId> {
        if claim.is_cheap() { &mut self.cheap } else { &mut self.costly }
    }
}

/// The block space by which a group's cheap transactions may overtake its costly ones. It can be negative until
/// a commit, so that the order in which transactions are counted does not matter.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct CheapCredit(i64);

impl CheapCredit {
    pub(super) const fn is_left(self) -> bool {
        self.0 > 0
    }

    pub(super) const fn count(&mut self, claim: &Claim) {
        let cost = claim.cost as i64;
        self.0 += if claim.is_cheap() { -cost } else { cost / CHEAP_DIVISOR };
    }

    fn end_block(&mut self) {
        self.0 = self.0.clamp(0, BLOCK as i64);
    }
}

/// The accounts in the round robin whose next transaction has a [`Claim`], by group.
#[derive(Debug, Default)]
pub(super) struct FairOrder {
    pub(super) groups: BTreeMap<Group, GroupOrder>,
    pub(super) usage: Usage<Group>,
    /// The cost that has been charged for the block that is being committed.
    charged: u64,
    /// Whether the last committed block was less than half full.
    pub(super) had_room: bool,
}

impl FairOrder {
    /// Adds an account's next transaction, and returns its position.
    pub(super) fn join(&mut self, account: AccountId, place: u64, claim: &Claim) -> Position {
        let group = self.groups.entry(claim.group).or_default();
        let position = Position { tag: group.tag(claim, claim.cost), place };
        group.senders(claim).insert(position, account);
        group.payers.add_waiting(claim.payer, claim.cost);
        self.usage.add_waiting(claim.group, claim.cost);
        position
    }

    pub(super) fn leave(&mut self, position: Position, claim: &Claim) {
        let Some(group) = self.groups.get_mut(&claim.group) else { return };
        group.senders(claim).remove(&position);
        group.payers.remove_waiting(claim.payer, claim.cost);
        self.usage.remove_waiting(claim.group, claim.cost);
    }

    /// Counts a committed transaction. Call it before the account's next transaction joins.
    pub(super) fn charge(&mut self, claim: &Claim) {
        let group = self.groups.entry(claim.group).or_default();
        group.payers.charge(claim.payer, claim.cost);
        group.cheap_credit.count(claim);
        self.usage.charge(claim.group, claim.cost);
        self.charged += claim.cost;
    }

    /// Completes the counts for a committed block.
    pub(super) fn end_block(&mut self) {
        self.had_room = std::mem::take(&mut self.charged) < BLOCK / 2;
        self.usage.forget_idle();
        self.groups.retain(|_, group| {
            group.payers.forget_idle();
            group.cheap_credit.end_block();
            !group.cheap.is_empty() || !group.costly.is_empty()
        });
    }
}
