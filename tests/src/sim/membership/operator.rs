//! The simulated operator who changes the validator set. Like the real commands, it checks which validators
//! are reachable, collects signatures, and submits the change until it is committed.

use super::Step;
use crate::sim::chart::Mark;
use crate::sim::clients::{self, CHAIN};
use crate::sim::node::SimNode;
use crate::sim::roster::Change;
use crate::sim::slip::Slip;
use crate::sim::world::{Event, World};
use quorate_consensus::readiness::{ValidatorState, check_readiness};
use quorate_types::codec::List;
use quorate_types::decision::{APPROVAL_MS, GovernanceProposal};
use quorate_types::validator::fixture::{consensus_key, identity_key};
use quorate_types::validator::{KEYS_KEPT_MS, PRESENCE_MS, ValidatorSet};
use quorate_types::{Instruction, TimestampMs, Transaction};

/// Interval at which the simulated operator checks whether its validator set change has been committed, in
/// milliseconds.
const OPERATE_MS: u64 = 40;

/// The validator set change that the operator is currently carrying out.
pub(super) struct Order {
    pub(super) change: Change,
    /// The next validator set, until the check that its members are reachable has passed.
    pub(super) unchecked: Option<ValidatorSet>,
    /// The transactions that were signed for this validator set change, each with its signing time.
    sent: Vec<(TimestampMs, Transaction)>,
}

/// The signatures that approve a validator set change. They name no epoch, so their holder can reorder them
/// for another validator set.
#[derive(Clone)]
pub(super) struct Paper {
    pub(super) change: Change,
    pub(super) approvers: Vec<usize>,
    approved: TimestampMs,
    /// The time at which the joining validator's new key signed the validator set change, or `None` if an
    /// attacker has that key and can sign at any time.
    pub(super) attended: Option<TimestampMs>,
}

impl World {
    pub(in super::super) fn slips(&self, slip: Slip) -> bool {
        self.settings.slip() == Some(slip)
    }

    /// The time that a node would give its next block.
    pub(super) fn time_at(&self, node: usize) -> TimestampMs {
        let tip = self.nodes[node].executor().map(|executor| executor.tip().timestamp_ms.next());
        self.nodes[node].now(self.now_ms).clock.max(tip.unwrap_or_default())
    }

    /// Advances all wall clocks by `ms` milliseconds, without processing any event.
    pub(super) fn leap(&mut self, ms: u64) {
        self.nodes.iter_mut().for_each(|node| node.skew_ms += ms as i64);
    }

    /// Returns the approvals of a validator set change, signed at time `at` by every validator that is
    /// entitled to approve it.
    pub(super) fn paper(&self, change: Change, at: TimestampMs) -> Paper {
        let approvers = change.renewed().map_or_else(|| self.seated(), |node| vec![node]);
        Paper { change, approvers, approved: at, attended: Some(at) }
    }

    /// Builds the transaction that submits an approved validator set change in the latest epoch. Returns
    /// `None` if no approver is a validator in it.
    pub(super) fn transaction(&self, paper: &Paper) -> Option<Transaction> {
        let epoch = self.roster.last();
        let set = self.roster.set(epoch);
        let attended = paper.attended.unwrap_or_else(|| self.time_at(0));
        let instruction = paper.change.with(|change| {
            let seats = set
                .enumerate()
                .zip(self.roster.nodes(epoch))
                .filter(|(_, node)| paper.approvers.contains(node));
            let approvals = seats.take(set.quorum().q()).map(|((seat, _), node)| {
                GovernanceProposal::Seat(change).approve(
                    CHAIN,
                    seat,
                    paper.approved,
                    &identity_key(node as u16),
                )
            });
            Some(Instruction::ChangeSeat {
                leaves: change.leaves,
                card: change.card.cloned().map(Box::new),
                approvals: List::new(approvals.collect()).ok()?,
                presence: paper
                    .change
                    .joins
                    .map(|(_, key)| change.attend(CHAIN, attended, &consensus_key(key))),
            })
        });
        clients::ending(epoch, instruction?)
    }

    /// Makes the simulated operator start this validator set change. If `looks` is set, it first waits until
    /// the next validator set is reachable.
    pub(super) fn order(&mut self, change: Change, looks: bool) {
        self.note(Mark::All, || format!("{change:?}"));
        // R53: a key rotation waits until the previous keys are old enough on every clock.
        let seat = change
            .renewed()
            .and_then(|node| self.roster.seats(self.roster.last()).iter().find(|seat| seat.0 == node));
        let since = seat
            .and_then(|seat| self.roster.epochs().position(|epoch| self.roster.seats(epoch).contains(seat)));
        if let Some(before) = since.and_then(|epoch| epoch.checked_sub(1)) {
            let slowest = self.nodes.iter().map(|node| node.now(self.now_ms).clock.0).min().unwrap_or(0);
            self.leap((self.members.links.ended[before].0 + KEYS_KEPT_MS).saturating_sub(slowest));
        }
        let next = || change.with(|change| change.apply(self.roster.set(self.roster.last())).ok());
        let unchecked = (looks && !self.slips(Slip::NoRollCall)).then(next).flatten();
        self.members.order = Some(Order { change, unchecked, sent: Vec::new() });
    }

    pub(in super::super) fn operate(&mut self) -> Step {
        self.after(OPERATE_MS, Event::Operate);
        let next_height = if self.healed.is_some() { u64::MAX } else { self.checker.height().0 + 1 };
        if self.members.order.is_none()
            && self.members.planned.front().is_some_and(|plan| plan.height <= next_height)
            && let Some(plan) = self.members.planned.pop_front()
        {
            let joins = plan.rotated.or(plan.added).map(|node| self.make_key(node));
            // The plan ensures that each set tolerates its faulty validators, including new ones.
            self.order(Change { leaves: plan.rotated.or(plan.removed), joins }, false);
        }
        let Some(mut order) = self.members.order.take() else { return Ok(()) };
        order.unchecked.take_if(|next| self.is_there(order.change, next));
        let is_level =
            |node: &&SimNode| node.replica().is_some_and(|replica| replica.epoch() == self.roster.last());
        let is_checked = order.unchecked.is_none();
        let asked = self.nodes.iter().filter(is_level).filter(|_| is_checked);
        let sent: Vec<_> =
            asked.filter_map(|node| Some((node.index, self.signed_for(&mut order, node.index)?))).collect();
        self.members.order = Some(order);
        sent.into_iter().try_for_each(|(node, transaction)| self.submit(node, &[transaction]))
    }

    /// Returns the transaction with which to submit a validator set change to a node, signing it again if no
    /// earlier signature is recent enough by that node's clock.
    fn signed_for(&self, order: &mut Order, node: usize) -> Option<Transaction> {
        let at = self.time_at(node);
        let is_fresh = |(signed, _): &&(TimestampMs, _)| signed.0.abs_diff(at.0) < PRESENCE_MS / 2;
        if order.sent.iter().find(is_fresh).is_none() {
            let mut paper = self.paper(order.change, at);
            if order.change.joins.is_none() {
                // A removal waits until the block time reaches its approvals (R53), and a primary whose clock is an hour
                // slow never gets there. The chain's own time suits every primary.
                let tip = self.nodes[node].executor()?.tip().timestamp_ms.next();
                paper.approved = tip.max(TimestampMs(at.0.saturating_sub(APPROVAL_MS / 2)));
            }
            order.sent.push((at, self.transaction(&paper)?));
        }
        order.sent.iter().find(is_fresh).map(|(_, transaction)| transaction.clone())
    }

    /// Returns whether enough of the next validator set is reachable (R46b). Byzantine nodes always report
    /// that they are.
    fn is_there(&self, change: Change, next: &ValidatorSet) -> bool {
        let newcomer = change.joins.map(|(node, _)| node).filter(|_| change.renewed().is_none());
        let runs = |node: usize| self.nodes[node].process.is_some();
        let reply = |(node, key): (usize, u16)| match newcomer {
            _ if self.is_byzantine(node) => ValidatorState::Up,
            _ if !runs(node) || !self.nodes[node].storage.keys.contains_key(&key) => ValidatorState::Down,
            Some(newcomer) if !runs(newcomer) || self.members.links.is_walled(newcomer, node) => {
                ValidatorState::Deaf
            }
            _ => ValidatorState::Up,
        };
        let seats = self.roster.after(change);
        check_readiness(next, |seat| {
            next.index_of(seat.consensus)
                .map_or(ValidatorState::Down, |index| reply(seats[usize::from(index.0)]))
        })
        .is_ok()
    }

    /// Switches a removed validator off as soon as that is permitted (R46).
    pub(super) fn watch_leaver(&mut self) {
        let Some((node, epoch)) = self.members.leaver else { return };
        let Some(replica) = self.nodes[node].replica().filter(|replica| replica.epoch() >= epoch) else {
            return;
        };
        let given_up = self.slips(Slip::LeaverHearsNothing) && self.checker.height() > replica.tip().height;
        if !replica.is_opening() || given_up || self.slips(Slip::LeaverGoesAtOnce) {
            self.members.leaver = None;
            self.switch_off(&[node]);
        }
    }
}
