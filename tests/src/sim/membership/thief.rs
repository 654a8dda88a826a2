//! The simulated attacker, which breaks into validators, obtains old disks and replays outdated approvals of
//! validator set changes, and the proactive recovery (restart and key rotation) that evicts it.

use super::Step;
use super::operator::Paper;
use crate::sim::byzantine::{Kind, Liar};
use crate::sim::node::Standing;
use crate::sim::roster::{Change, public_key};
use crate::sim::slip::Slip;
use crate::sim::world::{Event, World};

impl World {
    /// Gives the attacker every key on a node's disk, and checks that no fork has become possible.
    fn steal_keys(&mut self, node: usize) -> Step {
        self.nodes[node].storage.keys.keys().for_each(|key| self.checker.steal(public_key(*key)));
        self.checker.has_no_fork()
    }

    /// Gives the attacker the keys on the unguarded disk of a former validator.
    pub(super) fn find_disk(&mut self, node: usize) -> Step {
        self.fired("leaver's disk stolen");
        self.steal_keys(node)
    }

    /// Marks a validator's key as faulty. Timely proactive recovery (R55) is assumed here and tested in
    /// `mobile.rs`: if the key has shared an epoch with f faulty keys, the validator first recovers and
    /// rotates it.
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

    /// Steals a node's keys and makes the node Byzantine, keeping each epoch within f faulty keys.
    pub(super) fn break_into(&mut self, node: usize, kind: Kind) -> Step {
        self.spend_key(node)?;
        self.intrude(node, kind)
    }

    /// Picks a random Byzantine behaviour that needs no second machine.
    pub(super) fn some_kind(&mut self) -> Kind {
        let kinds: Vec<_> = Kind::ALL.into_iter().filter(|kind| *kind != Kind::Twins).collect();
        kinds[self.random.below(kinds.len() as u64) as usize]
    }

    /// Steals a node's keys and makes the node Byzantine, without ensuring that each epoch stays within f
    /// faulty keys.
    pub(super) fn intrude(&mut self, node: usize, kind: Kind) -> Step {
        self.fired("break-in");
        (self.nodes[node].standing, self.nodes[node].liar) = (Standing::Byzantine, Some(Liar::new(kind)));
        self.coalition.push(node);
        self.after(0, Event::Lie { node });
        self.steal_keys(node)
    }

    /// Recovers a compromised node by a restart that evicts the attacker, followed by a key rotation (R54).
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

    /// Signs a key rotation on a machine that is then stolen, and returns the change.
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

    /// Sends a validator set change that was approved but is no longer wanted to all validators. Byzantine
    /// ones propose it even if it is invalid.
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

    /// Replays once each signed validator set change that the attacker has collected and that applies to the
    /// current set.
    pub(super) fn replay(&mut self) -> Step {
        let seated = self.seated();
        let fits = |paper: &mut Paper| paper.change.leaves.is_none_or(|node| seated.contains(&node));
        let fitting: Vec<_> = self.members.hoard.extract_if(.., fits).collect();
        fitting.iter().try_for_each(|paper| self.smuggle(paper))
    }
}
