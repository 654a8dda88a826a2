//! Checks that a healed network tolerates f validators that become faulty much later (R26). They ask for the
//! next view and then stop permanently. The view is healthy, so all other validators must stay in it and keep
//! voting, and a new transaction must commit in the same view.

use super::checker::Violation;
use super::clients::transactions;
use super::fault::Fault;
use super::node::{SimNode, Standing};
use super::world::World;
use quorate_consensus::message::{Ask, AskCounter};
use quorate_consensus::{Outgoing, Phase, Unsigned};
use quorate_journal::PowerLoss;
use quorate_types::View;

/// Time allowed for a transaction to commit and for all messages in flight to arrive, in milliseconds.
const CALM_MS: u64 = 1_000;
/// A restart counter that is higher than any that a node reaches in a run, so that a forged view change
/// request (`Ask`) with it supersedes the node's earlier ones.
const LAST_START: u64 = 1_000_000;

impl World {
    /// Once the faults have ended and the view commits normally, makes up to f validators request a view
    /// change and stop. Checks that the others stay in the view.
    pub(super) fn aftermath(&mut self) -> Result<(), Violation> {
        let leaving = std::mem::take(&mut self.leaving);
        // A slow network would need a different time limit.
        if leaving.is_empty() || self.skewed || self.latency_ms > 0 || self.geography.is_some() {
            return Ok(());
        }
        // A commit in the view, after which every ask but that of a replica in need is withdrawn (R26).
        if !self.commits_one_more()? {
            return Ok(());
        }
        let Some(view) = self.healthy_view(&leaving) else { return Ok(()) };
        for node in &leaving {
            self.asks_and_stops(*node, view)?;
        }
        if self.commits_one_more()? && self.voters(&leaving).all(|node| is_normal_in(node, view)) {
            return Ok(());
        }
        let states: Vec<_> = self.nodes.iter().map(SimNode::describe).collect();
        let states = states.join("\n  ");
        Err(Violation(format!(
            "L: view {view} was healthy, and does not outlive an ask and a crash:\n  {states}"
        )))
    }

    /// Submits a transaction to all nodes. Returns whether all have committed it after the network has
    /// settled.
    fn commits_one_more(&mut self) -> Result<bool, Violation> {
        if self.transactions + 1 >= transactions().len() {
            return Ok(false);
        }
        self.transactions += 1;
        for node in 0..self.nodes.len() {
            self.submit(node, &transactions()[self.transactions..=self.transactions])?;
        }
        let until_ms = self.now_ms + CALM_MS + self.longest_interval_ms();
        while let Some(next) = self.events.first_entry().filter(|next| next.key().0 <= until_ms) {
            let ((time_ms, _), event) = next.remove_entry();
            self.now_ms = time_ms;
            self.handle(event)?;
        }
        self.now_ms = until_ms;
        Ok(self.is_done())
    }

    /// Returns the honest validators of the last epoch that vote and are not about to become faulty.
    fn voters<'a>(&'a self, leaving: &'a [usize]) -> impl Iterator<Item = &'a SimNode> + 'a {
        let stays = |node: &&SimNode| !leaving.contains(&node.index) && self.liar != Some(node.index);
        let votes = |node: &&SimNode| {
            let replica = node.replica().filter(|replica| replica.epoch() == self.roster.last());
            node.standing == Standing::Honest && replica.is_some_and(|replica| replica.own_index().is_some())
        };
        self.nodes.iter().filter(stays).filter(votes)
    }

    /// Returns the view of the remaining voters if it is healthy: all are in it, and have just committed a
    /// block that one of them proposed. A view is not healthy if f+1 view change requests (Asks) have stopped
    /// a replica from voting (R26), or if so many suspect the primary that f more Asks would end the view
    /// (R39). A replica that does not vote for any other reason does not exempt the view from the check.
    fn healthy_view(&self, leaving: &[usize]) -> Option<View> {
        let quorum = self.roster.set(self.roster.last()).quorum();
        let complaints = self.checker.complaints();
        let voters: Vec<_> = self.voters(leaving).filter_map(SimNode::replica).collect();
        let first = voters.first()?;
        let view = first.view();
        let healthy = voters.iter().all(|replica| {
            let silenced = match replica.phase() {
                Phase::Normal => false,
                Phase::Changing { target } => {
                    complaints.asks_for((replica.epoch(), target)) >= quorum.one_honest()
                }
            };
            let committed = replica.tip().certificate.as_ref().is_some_and(|c| c.view == view);
            replica.view() == view && committed && !silenced
        });
        let led = voters.iter().any(|replica| replica.own_index() == Some(first.primary()));
        let suspected = complaints.suspects_of((first.epoch(), view)) + quorum.f() >= quorum.q();
        let enough = voters.len() + quorum.f() >= quorum.n();
        (healthy && led && enough && !suspected).then_some(view)
    }

    /// Makes a validator faulty: it broadcasts a request (`Ask`) for the next view and then stops
    /// permanently.
    fn asks_and_stops(&mut self, node: usize, view: View) -> Result<(), Violation> {
        let counter = AskCounter { start: LAST_START, sequence: 0 };
        let ask = Ask { epoch: self.roster.last(), target: view.next(), counter };
        self.nodes[node].standing = Standing::Byzantine;
        self.broadcast(node, Outgoing::Own(Unsigned::Ask(ask)))?;
        self.nodes[node].end(PowerLoss::Keep);
        self.silence(node);
        self.fired(Fault::AskLast { node }.kind());
        Ok(())
    }
}

fn is_normal_in(node: &SimNode, view: View) -> bool {
    node.replica().is_some_and(|replica| replica.phase() == Phase::Normal && replica.view() == view)
}
