//! Signing slots, which are positions such as the Prepare for one view and height, in each of which an honest
//! validator signs at most one message.

use quorate_consensus::Message;
use quorate_consensus::message::AskCounter;
use quorate_types::{Height, View};

/// A position within an epoch, such as the Prepare for one view and height, in which a validator signs at
/// most one payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Slot {
    /// The proposal for a view and height.
    Proposal(View, Height),
    /// The Prepare for a view and height.
    Prepare(View, Height),
    /// The Commit for a view and height.
    Commit(View, Height),
    /// The view change request (`Ask`) with a given counter value.
    Ask(AskCounter),
    /// The ViewChange for a target view.
    ViewChange(View),
    /// The NewView for a view.
    NewView(View),
}

impl Slot {
    /// Returns the position (such as kind, view and height) for which a validator may sign only this one
    /// message, or `None` for messages that may be signed repeatedly.
    pub(crate) fn of(message: &Message) -> Option<Self> {
        Some(match message {
            Message::Proposal(p) => Self::Proposal(p.view, p.block.height()),
            Message::Prepare(v) => Self::Prepare(v.payload.view, v.payload.height),
            Message::Commit(v) => Self::Commit(v.payload.view, v.payload.height),
            Message::Ask(a) => Self::Ask(a.payload.counter),
            Message::ViewChange(v) => Self::ViewChange(v.claims.payload.target),
            Message::NewView(n) => Self::NewView(n.contents.view),
            Message::Status(_)
            | Message::Certificate(_)
            | Message::Suspect(_)
            | Message::Recall(_)
            | Message::Newest(_) => return None,
        })
    }
}
