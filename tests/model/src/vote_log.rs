//! The vote log, which is the state of a replica that survives a restart (R10–R14).

use crate::message::{Anchor, Block, Epoch, Height, Kind, Message, View, ViewChange, Vote};
use crate::replica::Action;
use std::collections::BTreeMap;

/// Everything that a replica remembers having signed in one epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct VoteLog {
    /// The epoch to which the log belongs.
    pub epoch: Epoch,
    /// The last block before the epoch.
    pub start: Block,
    /// The view that the replica entered last.
    pub view: View,
    /// The block on which that view started.
    pub anchor: Anchor,
    /// The blocks that the replica has prepared in its view, by height.
    pub prepares: BTreeMap<Height, Block>,
    /// The blocks for which the replica has cast a Commit in its view, by height.
    pub commits: BTreeMap<Height, Block>,
    /// The highest P by key. It is never lowered within the epoch (R19).
    pub prepared: Option<Vote>,
    /// The replica's ViewChange, while it is changing to a later view.
    pub view_change: Option<ViewChange>,
    /// The height up to which the replica may have proposed in its view (R10).
    pub lease: Height,
}

impl VoteLog {
    /// Creates the empty log of the epoch that begins after the block `start`.
    #[must_use]
    pub fn new(epoch: Epoch, start: Block) -> Self {
        Self { epoch, start, anchor: Anchor { block: start, is_prepared: false }, ..Self::default() }
    }

    /// Returns the view that the replica is changing to, or else the view that it is in.
    #[must_use]
    pub fn target(&self) -> View {
        self.view_change.map_or(self.view, |view_change| view_change.target)
    }

    /// Returns a vote of the replica's epoch and view.
    #[must_use]
    pub const fn vote(&self, kind: Kind, block: Block) -> Vote {
        Vote { epoch: self.epoch, kind, view: self.view, block }
    }

    /// Appends the record of an action, if the action has one.
    pub fn write(&mut self, action: &Action) {
        match action {
            Action::Lease(height) => self.lease = *height,
            Action::Prepare(vote) => {
                self.prepares.insert(vote.block.height, vote.block);
            }
            Action::Commit { vote, prepared } => {
                self.commits.insert(vote.block.height, vote.block);
                self.raise(Some(*prepared));
            }
            Action::ViewChange(view_change) => {
                self.view_change = Some(*view_change);
                self.raise(view_change.prepared);
            }
            Action::Enter(new_view) => {
                let anchor = new_view.anchor(self.start);
                let empty = Self::new(self.epoch, self.start);
                *self = Self { view: new_view.view, anchor, prepared: self.prepared, ..empty };
            }
            Action::Propose { .. } | Action::Finalize { .. } | Action::NextEpoch | Action::Restart { .. } => {
            }
        }
    }

    fn raise(&mut self, prepared: Option<Vote>) {
        if prepared.map(Vote::key) > self.prepared.map(Vote::key) {
            self.prepared = prepared;
        }
    }

    /// Returns whether the log holds the record that must be durable before a message is sent (R10–R12).
    #[must_use]
    pub fn covers(&self, message: Message) -> bool {
        let vote = match message {
            Message::ViewChange(view_change) => return self.view_change == Some(view_change),
            Message::Vote(vote) => vote,
        };
        let is_recorded = match vote.kind {
            Kind::Proposal => vote.block.height <= self.lease,
            Kind::Prepare => self.prepares.get(&vote.block.height) == Some(&vote.block),
            Kind::Commit => self.commits.get(&vote.block.height) == Some(&vote.block),
        };
        is_recorded && vote == self.vote(vote.kind, vote.block)
    }
}
