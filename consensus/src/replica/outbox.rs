//! Withholds outgoing messages until their records in the vote log (the protection against double signing) are durable
//! (R9–R13). Rules such as R9 are in `docs/internals/protocol.md`.

use super::Replica;
use super::effect::{Effect, Halt};
use crate::message::{Ask, Message, NewView, Outgoing, Unsigned};
use crate::vote_log::{PersistId, Record, ViewChangeRecord};
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::{BlockHash, Height, View};
use std::sync::Arc;

/// An outgoing message that waits until the vote log records that it depends on are durable.
#[derive(Clone, Debug)]
pub(super) enum WithheldMessage {
    Prepare(PrepareVote),
    Commit(CommitVote),
    Ask(Ask),
    ViewChange(Box<ViewChangeRecord>),
    NewView(Arc<NewView>),
}

impl WithheldMessage {
    /// Returns the view, height and block of a Prepare or Commit vote, or `None` for any other message.
    pub(super) const fn vote(&self) -> Option<(View, Height, BlockHash)> {
        match self {
            Self::Prepare(vote) => Some((vote.view, vote.height, vote.block)),
            Self::Commit(vote) => Some((vote.view, vote.height, vote.block)),
            Self::Ask(_) | Self::ViewChange(_) | Self::NewView(_) => None,
        }
    }
}

/// A vote of this replica in the current view, and whether it has been sent.
#[derive(Clone, Copy, Debug)]
pub(super) struct OwnVote<T> {
    pub(super) vote: T,
    pub(super) released: bool,
}

impl Replica {
    /// Asks the driver to write a vote log record, and returns the id with which the driver will confirm it.
    pub(super) fn persist(&mut self, record: Record) -> PersistId {
        self.last_persist = PersistId(self.last_persist.0 + 1);
        self.out.push(Effect::Persist(self.last_persist, record));
        self.last_persist
    }

    pub(super) fn withhold(&mut self, until: PersistId, message: WithheldMessage) {
        self.view.withheld.push_back((until, message));
    }

    pub(super) fn broadcast(&mut self, message: Unsigned) {
        self.out.push(Effect::Broadcast(Outgoing::Own(message)));
    }

    /// Broadcasts a message that is already signed.
    pub(super) fn relay(&mut self, message: Message) {
        self.out.push(Effect::Broadcast(Outgoing::Signed(message)));
    }

    pub(super) fn halt(&mut self, halt: Halt) {
        if self.halted.is_none() {
            self.halted = Some(halt);
            self.view.withheld.clear();
            self.out.push(Effect::Halted(halt));
        }
    }

    /// Sends the withheld messages whose records and blocks have become durable (R10–R13).
    pub(super) fn release(&mut self) {
        if self.view.withheld.is_empty() {
            return;
        }
        let waiting = std::mem::take(&mut self.view.withheld);
        for (until, message) in waiting {
            if until > self.persisted || !self.may_leave(&message) {
                self.view.withheld.push_back((until, message));
                continue;
            }
            match message {
                WithheldMessage::Prepare(vote) => {
                    if let Some(cast) = self.view.own_prepares.get_mut(&vote.height) {
                        cast.released = true;
                    }
                    self.broadcast(Unsigned::Prepare(vote));
                }
                WithheldMessage::Commit(vote) => {
                    if let Some(cast) = self.view.own_commits.get_mut(&vote.height) {
                        cast.released = true;
                    }
                    self.broadcast(Unsigned::Commit(vote));
                }
                WithheldMessage::Ask(ask) => self.broadcast(Unsigned::Ask(ask)),
                WithheldMessage::ViewChange(record) => self.broadcast_view_change(&record),
                WithheldMessage::NewView(new_view) => self.relay(Message::NewView(new_view)),
            }
        }
    }

    /// Returns whether a message whose vote log record is durable may be sent. A vote also needs all blocks
    /// from the tip up to its own to be durable, and is sent only in its own view (R9, R13, R47b).
    fn may_leave(&self, message: &WithheldMessage) -> bool {
        let Some((view, height, block)) = message.vote() else { return true };
        let in_view = self.votes_now() && view == self.view.number;
        // `leaves_without_parent` and `has_bug!` are false unless a test has injected a bug.
        let stored = self.is_stored(height, block) || self.leaves_without_parent(message);
        (in_view || has_bug!(self, KeepsWithheldVotes)) && stored
    }

    /// Returns whether a block is committed, or is durable with all its ancestors down to the committed tip.
    pub(super) fn is_stored(&self, height: Height, block: BlockHash) -> bool {
        if height <= self.epoch.tip.height {
            return self.recent.get(&height).is_some_and(|(own, _)| *own == block);
        }
        self.epoch.blocks.is_stored((self.epoch.tip.height, self.epoch.tip.block), block)
    }
}
