//! Messages in transit between validators, and the filters with which a script selects them.

use super::disk::Committed;
use quorate_consensus::{Message, SealedBlock};
use quorate_types::{BlockHash, Height, Transaction};
use std::ops::RangeInclusive;

/// A message that was sent and has not yet been delivered.
#[derive(Clone, Debug)]
pub(super) struct Letter {
    /// Index of the sending validator.
    pub(super) from: usize,
    /// Index of the receiving validator.
    pub(super) to: usize,
    pub(super) content: Content,
    /// Time at which the message arrives if the script lets time pass, in milliseconds since the start.
    pub(super) due_ms: u64,
}

#[derive(Clone, Debug)]
pub(super) enum Content {
    Message(Message),
    WantBody(BlockHash),
    Body(SealedBlock),
    WantBlocks(Height),
    Blocks(Vec<Committed>),
    Transactions(Vec<Transaction>),
}

/// The kind of a message in transit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A primary's block proposal.
    Proposal,
    /// A Prepare vote.
    Prepare,
    /// A Commit vote.
    Commit,
    /// A request for a view change, or its withdrawal.
    Ask,
    /// A ViewChange.
    ViewChange,
    /// A NewView.
    NewView,
    /// A replica's periodic report of its view and tip.
    Status,
    /// A commit certificate.
    Certificate,
    /// A message by which a replica declares that it suspects the primary.
    Suspect,
    /// A restarted replica's request for the messages that it signed earlier.
    Recall,
    /// The response to a restarted replica's `Recall`, with the newest messages that this replica signed
    /// earlier.
    Newest,
    /// A request for a block body, or the response.
    Body,
    /// A request for committed blocks, or the response.
    Blocks,
    /// Relayed transactions.
    Transactions,
}

impl Letter {
    /// Returns the kind of this message.
    pub(super) const fn kind(&self) -> Kind {
        match &self.content {
            Content::Message(message) => match message {
                Message::Proposal(_) => Kind::Proposal,
                Message::Prepare(_) => Kind::Prepare,
                Message::Commit(_) => Kind::Commit,
                Message::Ask(_) => Kind::Ask,
                Message::ViewChange(_) => Kind::ViewChange,
                Message::NewView(_) => Kind::NewView,
                Message::Status(_) => Kind::Status,
                Message::Certificate(_) => Kind::Certificate,
                Message::Suspect(_) => Kind::Suspect,
                Message::Recall(_) => Kind::Recall,
                Message::Newest(_) => Kind::Newest,
            },
            Content::WantBody(_) | Content::Body(_) => Kind::Body,
            Content::WantBlocks(_) | Content::Blocks(_) => Kind::Blocks,
            Content::Transactions(_) => Kind::Transactions,
        }
    }

    /// Returns the view that the message belongs to or asks for, if any.
    pub(super) fn view(&self) -> Option<u64> {
        let Content::Message(message) = &self.content else { return None };
        Some(match message {
            Message::Proposal(p) => p.view.0,
            Message::Prepare(v) => v.payload.view.0,
            Message::Commit(v) => v.payload.view.0,
            Message::Ask(a) => a.payload.target.0,
            Message::ViewChange(v) => v.claims.payload.target.0,
            Message::NewView(n) => n.contents.view.0,
            Message::Status(s) => s.payload.view.0,
            Message::Certificate(c) => c.view.0,
            Message::Suspect(s) => s.payload.view.0,
            Message::Recall(_) | Message::Newest(_) => return None,
        })
    }

    /// Returns the height of the block that the message refers to, if any.
    pub(super) fn height(&self) -> Option<u64> {
        match &self.content {
            Content::Message(Message::Proposal(p)) => Some(p.block.height().0),
            Content::Message(Message::Prepare(v)) => Some(v.payload.height.0),
            Content::Message(Message::Commit(v)) => Some(v.payload.height.0),
            Content::Message(Message::Certificate(c)) => Some(c.height.0),
            Content::Body(block) => Some(block.height().0),
            _ => None,
        }
    }

    pub(super) fn describe(&self) -> String {
        let number = |name: &str, n: Option<u64>| n.map_or_else(String::new, |n| format!(" {name}{n}"));
        let view = number("v", self.view());
        let height = number("h", self.height());
        format!("{} → {}  {:?}{view}{height}", self.from, self.to, self.kind())
    }
}

/// A filter that selects messages in transit. A message must meet every condition that is set.
#[derive(Clone, Debug, Default)]
pub struct Which {
    kinds: Option<Vec<Kind>>,
    from: Option<Vec<usize>>,
    to: Option<Vec<usize>>,
    view: Option<u64>,
    heights: Option<RangeInclusive<u64>>,
    also: Vec<Self>,
}

/// Returns a filter that selects every message.
#[must_use]
pub fn all() -> Which {
    Which::default()
}

/// Returns a filter that selects messages of the given kinds.
#[must_use]
pub fn of(kinds: &[Kind]) -> Which {
    Which { kinds: Some(kinds.to_vec()), ..Which::default() }
}

impl Which {
    /// Restricts the filter to messages from the given validators.
    #[must_use]
    pub fn from(mut self, seats: &[usize]) -> Self {
        self.from = Some(seats.to_vec());
        self
    }

    /// Restricts the filter to messages for the given validators.
    #[must_use]
    pub fn to(mut self, seats: &[usize]) -> Self {
        self.to = Some(seats.to_vec());
        self
    }

    /// Restricts the filter to messages between the given validators.
    #[must_use]
    pub fn among(self, seats: &[usize]) -> Self {
        self.from(seats).to(seats)
    }

    /// Restricts the filter to messages that belong to or ask for `view`.
    #[must_use]
    pub const fn view(mut self, view: u64) -> Self {
        self.view = Some(view);
        self
    }

    /// Restricts the filter to messages about blocks at these heights.
    #[must_use]
    pub const fn heights(mut self, heights: RangeInclusive<u64>) -> Self {
        self.heights = Some(heights);
        self
    }

    /// Extends the filter to the messages that `also` selects.
    #[must_use]
    pub fn and(mut self, also: Self) -> Self {
        self.also.push(also);
        self
    }

    /// Returns whether the filter selects this message.
    pub(super) fn means(&self, letter: &Letter) -> bool {
        let own = self.kinds.as_ref().is_none_or(|kinds| kinds.contains(&letter.kind()))
            && self.from.as_ref().is_none_or(|seats| seats.contains(&letter.from))
            && self.to.as_ref().is_none_or(|seats| seats.contains(&letter.to))
            && self.view.is_none_or(|view| letter.view() == Some(view))
            && self.heights.as_ref().is_none_or(|range| letter.height().is_some_and(|h| range.contains(&h)));
        own || self.also.iter().any(|which| which.means(letter))
    }
}
