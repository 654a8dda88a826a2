//! The steps from which scripted scenarios of validator set changes are built.

use super::Step;
use super::links::of;
use crate::sim::checker::Violation;
use crate::sim::clients::TRANSACTIONS;
use crate::sim::fault::Fault;
use crate::sim::node::{SimNode, Standing};
use crate::sim::roster::Change;
use crate::sim::settings::TIMEOUT_MAX_MS;
use crate::sim::slip::Slip;
use crate::sim::world::World;
use quorate_consensus::Replica;
use quorate_types::quorum::Quorum;
use quorate_types::validator::{KEYS_KEPT_MS, PRESENCE_MS};

/// Time limit for any condition that a scenario waits for, in milliseconds.
const PATIENCE_MS: u64 = 3 * TIMEOUT_MAX_MS;
/// Time between two validator set changes or other actions of the simulated operator, in milliseconds.
pub(super) const PAUSE_MS: u64 = KEYS_KEPT_MS + 2 * PRESENCE_MS;
/// One day in milliseconds, which is longer than a Byzantine primary can backdate a block (R6).
const DAY_MS: u64 = 24 * 3_600_000;
/// Time in milliseconds that suffices for a few blocks when there are no faults.
pub(super) const MOMENT_MS: u64 = 200;

/// Returns how many of `n` validators a quorum can do without.
pub(super) fn dispensable(n: usize) -> usize {
    n - Quorum::of(n).q()
}

impl World {
    /// The validators of the last epoch.
    pub(super) fn seated(&self) -> Vec<usize> {
        self.roster.nodes(self.roster.last()).collect()
    }

    /// Returns the nodes that are not validators in the latest epoch.
    pub(super) fn unseated(&self) -> Vec<usize> {
        (0..self.nodes.len()).filter(|node| self.own_seat(*node, self.roster.last()).is_none()).collect()
    }

    /// Runs the simulation for `ms` milliseconds or until `done` returns true, and returns whether it did.
    pub(super) fn run_for(&mut self, ms: u64, done: impl Fn(&Self) -> bool) -> Result<bool, Violation> {
        let end_ms = self.now_ms + ms;
        while !done(self) {
            let Some(next) = self.events.first_entry().filter(|next| next.key().0 <= end_ms) else {
                self.now_ms = end_ms;
                return Ok(false);
            };
            let ((time_ms, _), event) = next.remove_entry();
            self.now_ms = time_ms;
            self.handle(event)?;
            self.watch_leaver();
        }
        Ok(true)
    }

    pub(super) fn pass(&mut self, ms: u64) -> Step {
        self.run_for(ms, |_| false).map(drop)
    }

    /// Runs the simulation until `done` returns true. Exceeding the time limit is a liveness violation.
    pub(super) fn until(&mut self, what: &str, done: impl Fn(&Self) -> bool) -> Step {
        if self.run_for(PATIENCE_MS, done)? {
            Ok(())
        } else {
            Err(self.stall(&format!("it never happens that {what}")))
        }
    }

    /// Runs until the first node has committed the pending validator set change.
    pub(super) fn until_changed(&mut self) -> Step {
        self.until("the seat changes", |world| world.members.are_content())
    }

    /// Runs until all running honest nodes have every block and transaction.
    pub(super) fn until_level(&mut self) -> Step {
        self.until("all have everything", |world| world.all_have(world.transactions))
    }

    /// Runs until all running honest nodes are up to date. Then checks that each validator among them can
    /// vote, and that no past epoch can be forked.
    pub(super) fn settle(&mut self) -> Step {
        self.until_level()?;
        let seated = self.seated();
        let is_mute = |node: &&SimNode| {
            seated.contains(&node.index) && node.replica().and_then(Replica::own_index).is_none()
        };
        if let Some(node) = self.up().find(is_mute) {
            return Err(self.stall(&format!("node {} has a seat and is locked out", node.index)));
        }
        self.checker.has_no_fork()
    }

    /// Makes clients submit `count` more transactions.
    pub(super) fn pay(&mut self, count: usize) -> Step {
        for _ in 0..count.min(TRANSACTIONS - self.transactions) {
            self.transactions += 1;
            self.client(self.transactions - 1, None)?;
        }
        Ok(())
    }

    pub(super) fn switch_off(&mut self, nodes: &[usize]) {
        self.silent.extend(nodes);
        for node in nodes {
            self.crash(*node, 0);
        }
    }

    pub(super) fn switch_on(&mut self, nodes: &[usize]) -> Step {
        self.silent.retain(|node| !nodes.contains(node));
        nodes.iter().try_for_each(|node| self.boot(*node))
    }

    /// Starts a key rotation for a validator.
    pub(super) fn renew(&mut self, node: usize) {
        self.fired("keys renewed");
        let joins = Some(self.make_key(node));
        self.order(Change { leaves: Some(node), joins }, true);
    }

    /// Starts a change that removes, adds or replaces a validator. The new validator catches up first, and
    /// the removed one is switched off as soon as permitted.
    pub(super) fn reseat(&mut self, leaves: Option<usize>, newcomer: Option<usize>) -> Step {
        self.leap(PAUSE_MS);
        self.switch_on(newcomer.as_slice())?;
        let change = Change { leaves, joins: newcomer.map(|node| self.make_key(node)) };
        self.until_level()?;
        if newcomer.is_none() {
            self.members.hoard.push(self.paper(change, self.time_at(0)));
        }
        self.members.leaver = leaves.map(|node| (node, self.roster.last().next()));
        self.order(change, true);
        Ok(())
    }

    /// A validator starts again with an empty disk.
    pub(super) fn lose_disk(&mut self, node: usize) -> Step {
        let keys = self.nodes[node].storage.keys.clone();
        self.fault(Fault::Wipe { node, down_ms: 0 })?;
        self.nodes[node].standing = Standing::Honest;
        if self.slips(Slip::LostRecordVotes) {
            self.nodes[node].storage.keys = keys.into_keys().map(|key| (key, 0)).collect();
        }
        self.boot(node)
    }

    /// Restarts a validator from a backup that lacks its latest votes.
    pub(super) fn restore_backup(&mut self, node: usize) -> Step {
        self.spend_key(node)?;
        self.fault(Fault::Backup { node })?;
        self.pay(1)?;
        self.until_level()?;
        self.fault(Fault::OldDisk { node, down_ms: 0 })?;
        self.boot(node)?;
        // The key counts as faulty, not the node.
        self.nodes[node].standing = Standing::Honest;
        self.pass(MOMENT_MS)
    }

    /// Approves a new validator that then withdraws. An attacker submits the signed admission a day later.
    pub(super) fn give_up(&mut self, newcomer: usize) -> Step {
        self.fired("newcomer gave up");
        let change = Change { leaves: None, joins: Some((newcomer, self.unused_key())) };
        let paper = self.paper(change, self.time_at(0));
        self.leap(DAY_MS);
        self.smuggle(&paper)
    }

    /// Tries to replace a validator with a new one that the nodes in `deaf` cannot reach, and gives up if the
    /// operator's reachability check refuses the change. In both cases, the chain must then continue without
    /// the nodes in `absent`.
    pub(super) fn try_behind_firewall(
        &mut self,
        (leaves, newcomer): (usize, usize),
        deaf: &[usize],
        absent: &[usize],
    ) -> Step {
        self.fired("newcomer behind a firewall");
        self.reseat(Some(leaves), Some(newcomer))?;
        self.members.links.wall(of(&[newcomer]), of(deaf));
        self.pass(MOMENT_MS)?;
        if self.members.order.take_if(|order| order.unchecked.is_some()).is_some() {
            self.members.leaver = None;
            self.switch_off(&[newcomer]);
        }
        self.switch_off(absent);
        self.pay(1)?;
        self.until("a payment is committed", |world| {
            world.up().any(|node| node.committed() == world.transactions)
        })?;
        self.members.links.release();
        self.switch_on(absent)?;
        self.settle()
    }
}
