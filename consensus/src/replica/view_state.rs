//! What lives as long as a view: entering another replaces it as a whole (R13, R44).

use super::Phase;
use super::censorship_detection::Watching;
use super::outbox::{Cast, Withheld};
use super::primary::Proposing;
use super::slow_primary::Rate;
use super::timers::ViewTimer;
use super::turnaround::Probes;
use super::view_change::OwnAsk;
use crate::message::{Anchor, NewView, Proposal, Suspect};
use crate::record::{PersistId, ViewChangeRecord};
use crate::time::Time;
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::{BlockHash, Height, PreparedCertificate, View};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// A view from the moment it is entered until the next one is.
#[derive(Debug)]
pub(super) struct ViewState {
    /// v.
    pub(super) number: View,
    /// Whether the replica votes in it, or has asked for another one.
    pub(super) phase: Phase,
    /// The block on which it started (R19).
    pub(super) anchor: Anchor,
    /// Its NewView (R30), and the record of that, before which it is shown to nobody (R10); `None` in view 0.
    pub(super) new_view: Option<(Arc<NewView>, PersistId)>,
    /// When it was entered.
    pub(super) entered_at: Time,
    /// When its primary was last heard of.
    pub(super) primary_heard_at: Time,

    /// The first proposal for each height above the tip.
    pub(super) proposals: BTreeMap<Height, Arc<Proposal>>,
    /// R3: the one chain of accepted blocks, upward from the anchor.
    pub(super) chain: BTreeMap<Height, BlockHash>,
    /// When the blocks above the tip were accepted.
    pub(super) accepted_at: BTreeMap<Height, Time>,
    /// P by height.
    pub(super) prepared: BTreeMap<Height, PreparedCertificate>,
    /// The own Prepares.
    pub(super) own_prepares: BTreeMap<Height, Cast<PrepareVote>>,
    /// The own Commits.
    pub(super) own_commits: BTreeMap<Height, Cast<CommitVote>>,
    /// R8: up to here the record may have forgotten own votes.
    pub(super) forgotten_up_to: Height,
    /// R9–R13: what waits for the disk, and for which record.
    pub(super) withheld: VecDeque<(PersistId, Withheld)>,
    /// The primary's part.
    pub(super) proposing: Proposing,

    /// The table of asks has changed since it was last followed (R26, R27, R39).
    pub(super) asks_changed: bool,
    /// The own latest ask, while others may count it (R26).
    pub(super) own_ask: Option<OwnAsk>,
    /// The own Suspect (R39, R41).
    pub(super) own_suspect: Option<Suspect>,
    /// R58: whether its primary has said that it leads no more.
    pub(super) is_given_up: bool,
    /// The own ViewChange for the view asked for, and its record, before which it does not leave (R12).
    pub(super) view_change: Option<(ViewChangeRecord, PersistId)>,
    /// The last view for which a NewView was signed.
    pub(super) new_view_signed: Option<View>,

    /// R38: transactions that the primary may be passing over.
    pub(super) watching: Watching,
    /// R41: how much is committed.
    pub(super) rate: Rate,
    /// R60: how long the primary takes to propose transactions.
    pub(super) probes: Probes,
    /// R28, R32: how long there may be no progress.
    pub(super) timer: ViewTimer,
}

impl ViewState {
    /// View `number`, entered now; `full` is whether a full block of transactions waits.
    pub(super) fn new(number: View, anchor: Anchor, now: Time, full: bool) -> Self {
        Self {
            number,
            phase: Phase::Normal,
            anchor,
            new_view: None,
            entered_at: now,
            primary_heard_at: now,
            proposals: BTreeMap::new(),
            chain: BTreeMap::new(),
            accepted_at: BTreeMap::new(),
            prepared: BTreeMap::new(),
            own_prepares: BTreeMap::new(),
            own_commits: BTreeMap::new(),
            forgotten_up_to: Height::ZERO,
            withheld: VecDeque::new(),
            proposing: Proposing::default(),
            asks_changed: true,
            own_ask: None,
            own_suspect: None,
            is_given_up: false,
            view_change: None,
            new_view_signed: None,
            watching: Watching::default(),
            rate: Rate::new(now, full),
            probes: Probes::default(),
            timer: ViewTimer::default(),
        }
    }

    /// The highest accepted height; 0 if there is none.
    pub(super) fn accepted_up_to(&self) -> Height {
        self.chain.last_key_value().map_or(Height::ZERO, |(height, _)| *height)
    }

    /// The view of the own latest ask.
    pub(super) fn asked_for(&self) -> Option<View> {
        self.own_ask?.ask.map(|ask| ask.target)
    }

    /// R13: votes that have not left never will.
    pub(super) fn keep_only_asks(&mut self) {
        self.withheld.retain(|(_, message)| matches!(message, Withheld::Ask(_)));
    }

    /// R42: what a commit has settled goes; the anchor's height stays open while it is voted on (R17).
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
