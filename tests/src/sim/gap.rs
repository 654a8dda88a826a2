//! Faults that are triggered by a view instead of the clock. A *gap* drops or delays a view's messages for
//! some nodes, and a *trap* crashes a node when it sends a certain message in a view. They produce
//! certificates that only some nodes can assemble, and restarts between a vote record and the message that
//! depends on it.

use super::fault::{Nodes, node_list};
use super::wire::Wire;
use quorate_consensus::{Message, Outgoing, Unsigned};
use quorate_types::{Height, View};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A set of message kinds as a bit mask.
pub(super) type Kinds = u16;

/// Selects proposals.
pub(super) const PROPOSAL: Kinds = 1;
/// Selects Prepares.
pub(super) const PREPARE: Kinds = 1 << 1;
/// Selects Commits.
pub(super) const COMMIT: Kinds = 1 << 2;
/// Selects `ViewChange` messages, which belong to the view that they ask for.
pub(super) const VIEW_CHANGE: Kinds = 1 << 3;
/// Selects `NewView` messages.
pub(super) const NEW_VIEW: Kinds = 1 << 4;
/// Selects certificates and committed blocks, which belong to their sender's current view.
pub(super) const CHAIN: Kinds = 1 << 5;
/// Selects requested block bodies, which belong to their sender's current view.
pub(super) const BODY: Kinds = 1 << 6;
/// Selects view change requests (`Ask`) and suspicions of the primary (`Suspect`), which belong to their
/// sender's current view.
pub(super) const ASK: Kinds = 1 << 7;

/// Selects submitted and relayed transactions, which belong to their sender's current view.
pub(super) const TRANSACTIONS: Kinds = 1 << 8;

/// Selects all network traffic.
pub(super) const EVERYTHING: Kinds = Kinds::MAX;

/// Returns whether a message is of one of the given kinds.
pub(super) fn is_of(kinds: Kinds, wire: &Wire) -> bool {
    kinds == EVERYTHING || Place::of_wire(wire).is_some_and(|place| place.kind & kinds != 0)
}

/// A rule that drops or delays certain messages of one view between certain nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Gap {
    /// The view whose messages are affected.
    pub view: u64,
    /// The affected kinds of message, as a bit mask.
    pub(super) kinds: Kinds,
    /// The affected senders, as a bit mask.
    #[serde(with = "node_list")]
    pub from: Nodes,
    /// The affected receivers, as a bit mask.
    #[serde(with = "node_list")]
    pub to: Nodes,
    /// The rule applies only from this many heights above the view's lowest height.
    pub above: u64,
    /// Maximum delay of the messages in milliseconds, or `None` to drop them.
    pub late_ms: Option<u64>,
}

/// A rule that crashes a node when it sends its first message of a given kind in a given view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Trap {
    /// Index of the node that crashes.
    pub node: usize,
    /// The view in which the node crashes.
    pub view: u64,
    /// The kind of message that triggers the crash: one of [`PREPARE`], [`COMMIT`], [`VIEW_CHANGE`],
    /// [`NEW_VIEW`] and [`PROPOSAL`].
    pub(super) kind: Kinds,
    /// Whether the message is sent before the crash.
    pub sent: bool,
    /// Whether all nodes lose power, instead of only this one crashing.
    pub all: bool,
    /// Downtime in milliseconds. `None` stops the node permanently, which a plan does to at most f nodes.
    pub down_ms: Option<u64>,
}

/// The view-triggered message filters and crashes of a run.
#[derive(Default)]
pub(super) struct Gaps {
    gaps: Vec<Gap>,
    traps: Vec<Trap>,
    /// The lowest height of a proposal or vote of each view.
    lowest: BTreeMap<u64, Height>,
}

/// A message's kind, and the view and height that it belongs to.
struct Place {
    kind: Kinds,
    view: Option<View>,
    height: Option<Height>,
}

impl Place {
    const fn new(kind: Kinds, view: View, height: Height) -> Self {
        Self { kind, view: Some(view), height: Some(height) }
    }

    const fn of_view(kind: Kinds, view: View) -> Self {
        Self { kind, view: Some(view), height: None }
    }

    /// Describes a message that names no view, and so belongs to its sender's current view.
    const fn anywhere(kind: Kinds) -> Self {
        Self { kind, view: None, height: None }
    }

    fn of_wire(wire: &Wire) -> Option<Self> {
        match wire {
            Wire::Consensus(message) => Self::of_message(message.get()),
            Wire::Blocks(_) => Some(Self::anywhere(CHAIN)),
            Wire::Body(_) => Some(Self::anywhere(BODY)),
            Wire::Transactions(_) => Some(Self::anywhere(TRANSACTIONS)),
            Wire::UnknownEpoch(_)
            | Wire::WantBody(_)
            | Wire::WantBlocks(_)
            | Wire::Connected
            | Wire::Disconnected => None,
        }
    }

    fn of_message(message: &Message) -> Option<Self> {
        Some(match message {
            Message::Proposal(p) => Self::new(PROPOSAL, p.view, p.block.height()),
            Message::Prepare(v) => Self::new(PREPARE, v.payload.view, v.payload.height),
            Message::Commit(v) => Self::new(COMMIT, v.payload.view, v.payload.height),
            Message::ViewChange(v) => Self::of_view(VIEW_CHANGE, v.claims.payload.target),
            Message::NewView(n) => Self::of_view(NEW_VIEW, n.contents.view),
            Message::Certificate(_) => Self::anywhere(CHAIN),
            Message::Ask(_) | Message::Suspect(_) => Self::anywhere(ASK),
            Message::Status(_) | Message::Recall(_) | Message::Newest(_) => return None,
        })
    }

    fn of_outgoing(outgoing: &Outgoing) -> Option<Self> {
        match outgoing {
            Outgoing::Signed(message) => Self::of_message(message),
            Outgoing::Own(Unsigned::Prepare(vote)) => Some(Self::new(PREPARE, vote.view, vote.height)),
            Outgoing::Own(Unsigned::Commit(vote)) => Some(Self::new(COMMIT, vote.view, vote.height)),
            Outgoing::Own(Unsigned::ViewChange(claims, ..)) => {
                Some(Self::of_view(VIEW_CHANGE, claims.target))
            }
            Outgoing::Own(Unsigned::Proposal(_, view, block)) => {
                Some(Self::new(PROPOSAL, *view, block.height()))
            }
            Outgoing::Own(_) => None,
        }
    }
}

/// The effect of a gap (a rule that drops or delays messages of one view) on a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loss {
    Lost,
    /// The message is delayed by up to this many milliseconds.
    Late(u64),
}

impl Gaps {
    pub(super) fn new(gaps: Vec<Gap>, traps: Vec<Trap>) -> Self {
        Self { gaps, traps, lowest: BTreeMap::new() }
    }

    /// Returns whether a gap (a planned message filter for one view) drops or delays a message whose sender
    /// is in `view`.
    pub(super) fn loss(&mut self, (from, to): (usize, usize), view: View, wire: &Wire) -> Option<Loss> {
        if self.gaps.is_empty() {
            return None;
        }
        let place = Place::of_wire(wire)?;
        let of = place.view.unwrap_or(view).0;
        if let Some(height) = place.height {
            let lowest = self.lowest.entry(of).or_insert(height);
            *lowest = height.min(*lowest);
        }
        let above = |gap: &Gap| match (place.height, self.lowest.get(&of)) {
            (Some(height), Some(lowest)) => height.0 >= lowest.0 + gap.above,
            _ => true,
        };
        let between = |gap: &Gap| gap.from >> from & gap.to >> to & 1 == 1;
        let gap =
            self.gaps.iter().find(|g| g.view == of && g.kinds & place.kind != 0 && between(g) && above(g));
        gap.map(|gap| gap.late_ms.map_or(Loss::Lost, Loss::Late))
    }

    /// Returns the planned crash (trap) that a node triggers by sending this message, if any.
    pub(super) fn spring(&mut self, node: usize, outgoing: &Outgoing) -> Option<Trap> {
        if self.traps.is_empty() {
            return None;
        }
        let place = Place::of_outgoing(outgoing)?;
        let meant =
            |trap: &Trap| trap.node == node && trap.kind == place.kind && place.view == Some(View(trap.view));
        let index = self.traps.iter().position(meant)?;
        Some(self.traps.remove(index))
    }
}
