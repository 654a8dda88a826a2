//! The generated scenario of validator set changes: a random sequence of episodes, most of which change the
//! validator set during faults.
//!
//! The scenario keeps a quorum of each set honest and online, and at most f keys of each epoch stolen or
//! restored from a backup. The protocol must tolerate everything else.

use super::Step;
use super::links::{ALL, of};
use super::verbs::{PAUSE_MS, dispensable};
use crate::sim::fault::Fault;
use crate::sim::gap::{CHAIN, COMMIT, PREPARE};
use crate::sim::roster::Change;
use crate::sim::world::World;
use quorate_types::quorum::Quorum;

/// Number of episodes, most of which change the validator set during faults, in a simulation run.
const EPISODES: usize = 6;
/// Number of points in a period of faults at which new faults begin, clients submit transactions, and the
/// simulator checks that disaster recovery would lose no certified block.
const GUSTS: usize = 4;
/// Minimum number of validators. A smaller set tolerates no fault.
const SEATS_MIN: usize = 4;

impl World {
    pub(super) fn years(&mut self) -> Step {
        // Each run has a theme, so that some have the same thing happen to seat after seat.
        let theme = self.random.next();
        for _ in 0..EPISODES {
            self.leap(PAUSE_MS);
            let drawn = if self.random.chance(30) { theme } else { self.random.next() };
            self.episode(drawn)?;
            self.replay()?;
        }
        Ok(())
    }

    fn episode(&mut self, drawn: u64) -> Step {
        let n = self.seated().len();
        let liars = self.coalition.len();
        let node = self.some_honest(1, &[])[0];
        let newcomer = self.some(1, self.unseated()).pop();
        match (drawn % 16, newcomer) {
            (0..=5, _) if liars >= Quorum::of(n).f() => {
                let liar = self.coalition[0];
                self.recover(liar)?;
                self.storm(Some(liar))?;
                return self.episode(drawn);
            }
            (0..=2, _) => {
                let kind = self.some_kind();
                self.break_into(node, kind)?;
            }
            (kind @ 3..=5, _) => {
                if kind == 3 { self.restore_backup(node) } else { self.lose_disk(node) }?;
                self.renew(node);
                return self.storm(Some(node));
            }
            (6 | 7, _) if n > SEATS_MIN && liars <= Quorum::of(n - 1).f() => self.reseat(Some(node), None)?,
            (6..=8, Some(_)) => self.reseat(None, newcomer)?,
            (9..=11, Some(_)) => self.reseat(Some(node), newcomer)?,
            (12 | 13, Some(newcomer)) => return self.unwanted(node, newcomer),
            (14, _) => {
                // The second change may be in the first block of its epoch.
                let other = self.some_honest(1, &[node])[0];
                self.renew(other);
                self.until_changed()?;
                self.renew(node);
            }
            _ => {
                self.lose_card(node);
                self.renew(node);
            }
        }
        self.storm(None)
    }

    /// Attempts a validator set change that must not take effect.
    fn unwanted(&mut self, node: usize, newcomer: usize) -> Step {
        let n = self.seated().len();
        match self.random.below(3) {
            0 => self.give_up(newcomer),
            1 => {
                self.fired("members misled");
                let mut paper = self.paper(Change { leaves: Some(node), joins: None }, self.time_at(node));
                paper.approvers = self.some(Quorum::of(n).q() - 1, self.seated());
                self.smuggle(&paper)
            }
            _ => {
                let count = self.random.between(1, n as u64) as usize;
                let deaf = self.some_honest(count, &[node]);
                let absent = self.some_honest(dispensable(n) - self.coalition.len(), &[node]);
                self.try_behind_firewall((node, newcomer), &deaf, &absent)
            }
        }
    }

    /// Injects faults while the pending validator set change proceeds. The change must complete before the
    /// stopped validators return, and without the old key of the node `unfit`.
    pub(super) fn storm(&mut self, unfit: Option<usize>) -> Step {
        let seated = self.seated();
        let leaver = self.members.leaver.map(|(node, _)| node);
        let change = self.members.order.as_ref().map(|order| order.change);
        let next = change.map_or(seated.len(), |change| self.roster.after(change).len());
        let leaves = change.and_then(|change| change.leaves);
        let spare = dispensable(seated.len()).min(dispensable(next))
            - self.coalition.len()
            - usize::from(unfit.is_some());
        // Stop no node that may be the only one to know how the last epoch began.
        let count =
            if self.random.chance(40) && self.up().all(|node| self.epoch(node.index) == self.roster.last()) {
                spare
            } else {
                0
            };
        let absent = self.some_honest(count, leaves.as_slice());
        self.switch_off(&absent);
        if self.random.chance(50) {
            // Only a few can form certificates, often just the one whose seat changes.
            let count = self.random.below(seated.len() as u64 - 1) as usize;
            let few = of(&self.some(count, seated.clone())) | of(leaves.as_slice());
            let kinds = if self.random.chance(30) { PREPARE } else { COMMIT | CHAIN };
            self.members.links.hold(kinds, ALL, !few);
        }
        for gust in 0..GUSTS {
            if self.random.chance(30) {
                let fault = Fault::random(&mut self.random, self.nodes.len());
                self.fault(fault)?;
            }
            let pays = self.random.chance(40);
            let ms = self.random.below(40 << gust);
            self.pay(usize::from(pays))?;
            self.pass(ms)?;
            let count = dispensable(seated.len()) + self.random.below(3) as usize;
            let survivors = self.some(count, self.up().map(|node| node.index).collect());
            self.succeed(&survivors)?;
        }
        self.members.links.release();
        self.calm()?;
        self.settle()?;
        self.switch_on(&absent)?;
        self.settle()?;
        leaver.map_or(Ok(()), |node| self.find_disk(node))
    }

    /// Picks `count` of the given nodes at random, or all if there are fewer.
    fn some(&mut self, count: usize, mut nodes: Vec<usize>) -> Vec<usize> {
        (0..count.min(nodes.len()))
            .map(|_| nodes.swap_remove(self.random.below(nodes.len() as u64) as usize))
            .collect()
    }

    /// Picks `count` honest validators at random, excluding those in `but`.
    fn some_honest(&mut self, count: usize, but: &[usize]) -> Vec<usize> {
        let mut nodes = self.seated();
        nodes.retain(|node| !self.is_byzantine(*node) && !but.contains(node));
        self.some(count, nodes)
    }
}
