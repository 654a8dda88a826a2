//! The part of a replica's state that lasts for one view, and is replaced as a whole by the next (R13, R44). Rules such
//! as R13 are in `docs/internals/protocol.md`.

use super::Phase;
use super::censorship_detection::CensorshipWatch;
use super::outbox::{OwnVote, WithheldMessage};
use super::primary::ProposerState;
use super::term_limit::Term;
use super::timers::ViewTimer;
use super::turnaround::Probes;
use super::view_change::OwnRequest;
use crate::message::{Anchor, NewView, Proposal, Suspect};
use crate::time::{Now, Time};
use crate::vote_log::{PersistId, ViewChangeRecord};
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::{BlockHash, Height, PreparedCertificate, View};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// A replica's state for one view.
#[derive(Debug)]
pub(super) struct ViewState {
    /// The number of the view.
    pub(super) number: View,
    /// Whether the replica votes in this view, or is changing to a later one.
    pub(super) phase: Phase,
    /// The block from which the view started (R19).
    pub(super) anchor: Anchor,
    /// The NewView that started this view (R30), or `None` in view 0. It is sent to no peer until
    /// the vote log record with the given id is durable (R10).
    pub(super) new_view: Option<(Arc<NewView>, PersistId)>,
    /// The time at which the replica entered the view.
    pub(super) entered_at: Time,
    /// The time of the last message from the view's primary.
    pub(super) primary_heard_at: Time,

    /// The first proposal received for each height above the committed tip.
    pub(super) proposals: BTreeMap<Height, Arc<Proposal>>,
    /// The single chain of blocks that the replica has accepted in this view, upward from the view's starting
    /// block (R3).
    pub(super) chain: BTreeMap<Height, BlockHash>,
    /// The time at which each uncommitted block was accepted.
    pub(super) accepted_at: BTreeMap<Height, Time>,
    /// The prepared certificates of this view, by height.
    pub(super) prepared: BTreeMap<Height, PreparedCertificate>,
    /// This replica's Prepare votes in the view, by height.
    pub(super) own_prepares: BTreeMap<Height, OwnVote<PrepareVote>>,
    /// This replica's Commit votes in the view, by height.
    pub(super) own_commits: BTreeMap<Height, OwnVote<CommitVote>>,
    /// The height up to which the vote log may have discarded this replica's votes (R8).
    pub(super) forgotten_up_to: Height,
    /// The outgoing messages that are withheld, each with the vote log record that must become
    /// durable first (R9–R13).
    pub(super) withheld: VecDeque<(PersistId, WithheldMessage)>,
    /// The heights that this replica has proposed and has reserved for proposing, which are used if this
    /// replica is the primary.
    pub(super) proposing: ProposerState,

    /// Whether the validators' view change requests have changed since they were last evaluated
    /// (R26, R27, R39).
    pub(super) asks_changed: bool,
    /// This replica's latest view change request, for as long as peers may count it (R26).
    pub(super) own_ask: Option<OwnRequest>,
    /// The complaint of delay (`Suspect`) that this replica has sent against the view's primary, if any (R39,
    /// R41).
    pub(super) own_suspect: Option<Suspect>,
    /// Whether the primary has announced that it gives up this view (R58).
    pub(super) is_given_up: bool,
    /// This replica's ViewChange for its target view, with the vote log record that must be durable
    /// before it is sent (R12).
    pub(super) view_change: Option<(ViewChangeRecord, PersistId)>,
    /// The last view for which this replica has signed a NewView.
    pub(super) new_view_signed: Option<View>,

    /// The transactions that the primary may be censoring (R38).
    pub(super) watching: CensorshipWatch,
    /// The times from which the primary's term is limited (R41, R72).
    pub(super) term: Term,
    /// The measurement of how long the primary takes to propose transactions (R60).
    pub(super) probes: Probes,
    /// The timer that expires if the view makes no progress (R28, R32).
    pub(super) timer: ViewTimer,
}

impl ViewState {
    /// Creates the state of a view that is entered at `now`.
    pub(super) fn new(number: View, anchor: Anchor, now: Now) -> Self {
        Self {
            number,
            phase: Phase::Normal,
            anchor,
            new_view: None,
            entered_at: now.time,
            primary_heard_at: now.time,
            proposals: BTreeMap::new(),
            chain: BTreeMap::new(),
            accepted_at: BTreeMap::new(),
            prepared: BTreeMap::new(),
            own_prepares: BTreeMap::new(),
            own_commits: BTreeMap::new(),
            forgotten_up_to: Height::ZERO,
            withheld: VecDeque::new(),
            proposing: ProposerState::default(),
            asks_changed: true,
            own_ask: None,
            own_suspect: None,
            is_given_up: false,
            view_change: None,
            new_view_signed: None,
            watching: CensorshipWatch::default(),
            term: Term::new(now.clock),
            probes: Probes::default(),
            timer: ViewTimer::default(),
        }
    }

    /// Returns the highest height accepted in this view, or 0 if there is none.
    pub(super) fn accepted_up_to(&self) -> Height {
        self.chain.last_key_value().map_or(Height::ZERO, |(height, _)| *height)
    }

    /// Returns the view that this replica's latest view change request (`Ask`) names.
    pub(super) fn asked_for(&self) -> Option<View> {
        self.own_ask?.ask.map(|ask| ask.target)
    }

    /// Cancels all messages that wait for a vote log write, except view change requests (`Ask`), so that no
    /// further vote of this view is sent (R13).
    pub(super) fn keep_only_asks(&mut self) {
        self.withheld.retain(|(_, message)| matches!(message, WithheldMessage::Ask(_)));
    }

    /// Discards the proposals and votes that a commit at `tip` makes obsolete (R42). Those at the height of
    /// the view's starting block are kept while it is being voted on (R17).
    pub(super) fn forget(&mut self, tip: Height) {
        let anchor = self.anchor.height;
        let open = |height: &Height| *height > tip || *height == anchor;
        self.chain.retain(|height, _| open(height));
        self.prepared.retain(|height, _| open(height));
        self.own_prepares.retain(|height, _| open(height));
        self.own_commits.retain(|height, _| open(height));
        self.accepted_at.retain(|height, _| *height > tip);
        self.proposals.retain(|height, _| *height > tip);
    }
}
