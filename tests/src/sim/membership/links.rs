//! Drops messages in the simulated scenarios of validator set changes. It also models peer admission (R50)
//! and nodes with an old release (R51), whose real code is in the node and not in the core.

use crate::sim::fault::Nodes;
use crate::sim::gap::{EVERYTHING, Kinds, is_of};
use crate::sim::slip::Slip;
use crate::sim::wire::Wire;
use crate::sim::world::World;
use quorate_consensus::Message;
use quorate_types::{Block, Epoch, TimestampMs, Transaction};

/// How long the validators of an ended epoch are still admitted as peers, in milliseconds.
const FORMER_MS: u64 = 600_000;
/// The set of all nodes.
pub(super) const ALL: Nodes = Nodes::MAX;

/// Returns the bit mask of the given nodes.
pub(super) fn of(nodes: &[usize]) -> Nodes {
    nodes.iter().fold(0, |all, node| all | 1 << node)
}

/// A rule that drops certain kinds of message between two sets of nodes.
struct Hold {
    kinds: Kinds,
    from: Nodes,
    to: Nodes,
    /// The rule applies once the sender has reached this epoch.
    since: Epoch,
}

#[derive(Default)]
pub(super) struct Links {
    holds: Vec<Hold>,
    /// The block time at which each epoch ended.
    pub(super) ended: Vec<TimestampMs>,
    /// Whether only validators' keys are admitted. Otherwise, all nodes are configured as each other's peers.
    pub(super) is_strict: bool,
    /// The node that runs an old release, which cannot decode validator set changes.
    pub(super) old_program: Option<usize>,
}

impl Links {
    pub(super) fn hold(&mut self, kinds: Kinds, from: Nodes, to: Nodes) {
        self.hold_since(Epoch::ZERO, kinds, from, to);
    }

    pub(super) fn hold_since(&mut self, since: Epoch, kinds: Kinds, from: Nodes, to: Nodes) {
        self.holds.push(Hold { kinds, from, to, since });
    }

    /// Drops all messages between two sets of nodes, in both directions.
    pub(super) fn wall(&mut self, one: Nodes, other: Nodes) {
        self.hold(EVERYTHING, one, other);
        self.hold(EVERYTHING, other, one);
    }

    pub(super) fn release(&mut self) {
        self.holds.clear();
    }

    fn between(&self, from: usize, to: usize) -> impl Iterator<Item = &Hold> {
        self.holds.iter().filter(move |hold| hold.from >> from & hold.to >> to & 1 == 1)
    }

    pub(super) fn is_walled(&self, from: usize, to: usize) -> bool {
        self.between(from, to).any(|hold| hold.kinds == EVERYTHING)
    }
}

/// Returns whether a message carries a block with a validator set change, which an old release cannot decode.
fn is_unreadable(wire: &Wire) -> bool {
    let changes = |block: &Block| block.transactions.iter().any(Transaction::is_decision);
    match wire {
        Wire::Consensus(message) => {
            matches!(message.get(), Message::Proposal(one) if changes(one.block.block()))
        }
        Wire::Body(answer) => changes(&answer.found),
        Wire::Blocks(answer) => answer.found.iter().any(|one| changes(&one.block)),
        _ => false,
    }
}

impl World {
    pub(in super::super) fn is_barred(&self, from: usize, to: usize, wire: &Wire) -> bool {
        let links = &self.members.links;
        let has_left = |(node, epoch)| node == to && self.epoch(to) >= epoch;
        links.between(from, to).any(|hold| self.epoch(from) >= hold.since && is_of(hold.kinds, wire))
            || links.is_strict && !(self.admits(from, to) && self.admits(to, from))
            || links.old_program == Some(to) && is_unreadable(wire)
            // The removed validator may still be asked how its epoch ended.
            || self.slips(Slip::LeaverHearsNothing) && self.members.leaver.is_some_and(has_left) && matches!(wire, Wire::Blocks(_))
    }

    /// Returns whether `node` admits the network key that `peer` uses in the peer's current epoch (R50).
    fn admits(&self, node: usize, peer: usize) -> bool {
        let key_in = |epoch| self.roster.seat(epoch, peer).map(|(_, key)| key);
        let own = self.epoch(node);
        let is_recent = |epoch: &Epoch| match own.0 - epoch.0 {
            0 => true,
            behind if self.slips(Slip::AdmitsTwoSets) => behind == 1,
            _ => self.members.links.ended[epoch.0 as usize].0 + FORMER_MS > self.time_at(node).0,
        };
        (0..=own.0).map(Epoch).filter(is_recent).any(|epoch| key_in(epoch) == key_in(self.epoch(peer)))
    }

    /// Returns a node's clock if it may propose validator set changes, which requires that it and a quorum of
    /// reachable validators can decode them (R51).
    pub(in super::super) fn clock_for_changes(&self, node: usize) -> Option<TimestampMs> {
        let takes = self.members.links.old_program.is_none_or(|old| {
            let epoch = self.epoch(node);
            let readers = self.roster.nodes(epoch).filter(|other| *other != old && !self.is_silent(*other));
            node != old
                && (readers.count() >= self.roster.set(epoch).quorum().q()
                    || self.slips(Slip::ProposesUnreadable))
        });
        takes.then(|| self.nodes[node].now(self.now_ms).clock)
    }
}
