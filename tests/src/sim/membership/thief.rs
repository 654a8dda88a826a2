//! Who breaks into validators, finds old disks, and sends signatures that nobody wants to count; and how it is thrown out.

use super::Step;
use super::operator::Paper;
use crate::sim::byzantine::{Kind, Liar};
use crate::sim::node::Standing;
use crate::sim::roster::{Change, public_key};
use crate::sim::slip::Slip;
use crate::sim::world::{Event, World};

impl World {
    /// The thief gets every key that is on a node's disk.
    fn steal_keys(&mut self, node: usize) -> Step {
        self.nodes[node].storage.keys.keys().for_each(|key| self.checker.steal(public_key(*key)));
        self.checker.has_no_fork()
    }

    /// Nobody guards the disk of a member that has left.
    pub(super) fn find_disk(&mut self, node: usize) -> Step {
        self.fired("leaver's disk stolen");
        self.steal_keys(node)
    }

    /// A seat's key is about to count among the f. R55 is assumed here, and run in `mobile.rs`: if the key has shared an epoch with f
    /// such keys, its seat has recovered before this happens.
    pub(super) fn spend_key(&mut self, node: usize) -> Step {
        let key = |world: &Self| world.roster.seat(world.roster.last(), node).map(|(_, key)| key);
        let is_full = |epoch| {
            let keys = || self.roster.seats(epoch).iter().map(|(_, key)| *key);
            let spent = keys().filter(|key| self.members.spent.contains(key)).count();
            keys().any(|one| Some(one) == key(self)) && spent >= self.roster.set(epoch).quorum().f()
        };
        if self.roster.epochs().any(is_full) && !self.slips(Slip::FAtATime) {
            self.renew(node);
            self.settle()?;
        }
        self.members.spent.extend(key(self));
        Ok(())
    }

    /// The thief takes a node's keys, and makes it lie.
    pub(super) fn break_into(&mut self, node: usize, kind: Kind) -> Step {
        self.spend_key(node)?;
        self.intrude(node, kind)
    }

    /// Any way of lying that needs no second machine.
    pub(super) fn some_kind(&mut self) -> Kind {
        let kinds: Vec<_> = Kind::ALL.into_iter().filter(|kind| *kind != Kind::Twins).collect();
        kinds[self.random.below(kinds.len() as u64) as usize]
    }

    /// A break-in that nobody has made room for.
    pub(super) fn intrude(&mut self, node: usize, kind: Kind) -> Step {
        self.fired("break-in");
        (self.nodes[node].standing, self.nodes[node].liar) = (Standing::Byzantine, Some(Liar::new(kind)));
        self.coalition.push(node);
        self.after(0, Event::Lie { node });
        self.steal_keys(node)
    }

    /// R54: a clean start, then new keys.
    pub(super) fn recover(&mut self, node: usize) -> Step {
        self.fired("recovery");
        let early = self.slips(Slip::KeysBeforeCleanStart).then(|| self.make_key(node));
        self.steal_keys(node)?;
        self.switch_off(&[node]);
        (self.nodes[node].standing, self.nodes[node].liar) = (Standing::Honest, None);
        self.coalition.retain(|other| *other != node);
        self.switch_on(&[node])?;
        let joins = early.or_else(|| Some(self.make_key(node)));
        self.order(Change { leaves: Some(node), joins }, true);
        Ok(())
    }

    /// A member signs for new keys on a machine that is then stolen.
    pub(super) fn lose_card(&mut self, node: usize) -> Change {
        self.fired("signed card stolen");
        let key = self.unused_key();
        self.checker.steal(public_key(key));
        let change = Change { leaves: Some(node), joins: Some((node, key)) };
        let mut paper = self.paper(change, self.time_at(node));
        paper.attended = None;
        self.members.hoard.push(paper);
        change
    }

    /// Sends a change to all; liars propose it, valid or not.
    pub(super) fn smuggle(&mut self, paper: &Paper) -> Step {
        let Some(transaction) = self.transaction(paper) else { return Ok(()) };
        self.fired("unwanted change sent");
        for node in self.seated() {
            let lies = self.is_byzantine(node);
            if let Some(executor) = self.executor(node).filter(|_| lies) {
                executor.changes.forced = Some(transaction.clone());
            }
            self.submit(node, std::slice::from_ref(&transaction))?;
        }
        self.pay(1)?;
        self.settle()
    }

    /// Sends each hoarded change that fits the seats, once.
    pub(super) fn replay(&mut self) -> Step {
        let seated = self.seated();
        let fits = |paper: &mut Paper| paper.change.leaves.is_none_or(|node| seated.contains(&node));
        let fitting: Vec<_> = self.members.hoard.extract_if(.., fits).collect();
        fitting.iter().try_for_each(|paper| self.smuggle(paper))
    }
}
