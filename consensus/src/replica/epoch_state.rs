//! What lives as long as an epoch: the next one replaces it as a whole (R45).

use super::blocks::{Blocks, Broken};
use super::censorship_detection::PassedOver;
use super::late_votes::LateVotes;
use super::pipelining::Overlap;
use super::retransmission::Sent;
use super::slow_primary::Rates;
use super::startup_vote_check::{Recalling, Recorded, Seen};
use super::timers::{Timeout, Timers};
use super::turnaround::Suspicions;
use super::view_change_requests::Asks;
use super::votes::Votes;
use super::{CommittedTip, Settings};
use crate::evidence::EvidenceKind;
use crate::message::{Anchor, AnchorKind, EpochContext, Proposal, SealedBlock};
use crate::time::Time;
use quorate_types::quorum::Quorum;
use quorate_types::{BlockHash, CommitCertificate, Height, PreparedCertificate, ValidatorIndex, View};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// An epoch from its start until the next one starts.
#[derive(Debug)]
pub(super) struct EpochState {
    /// Its number, validators and first block.
    pub(super) context: EpochContext,
    /// The own seat; `None` for whoever follows without voting.
    pub(super) me: Option<ValidatorIndex>,

    /// The committed tip; at first the block that ended the epoch before.
    pub(super) tip: CommittedTip,
    /// When the tip was committed.
    pub(super) tip_at: Time,
    /// R45: the height whose execution ended the epoch, once committed.
    pub(super) ended_at: Option<Height>,
    /// Whether the own key came with this epoch.
    #[cfg(feature = "mistakes")]
    pub(super) has_new_key: bool,

    /// R47: the question to the others, until q have answered; nothing that counts is signed before.
    pub(super) recalling: Option<Recalling>,
    /// R47: the record as it was found at start.
    pub(super) recorded: Recorded,
    /// R42: what each validator signed last.
    pub(super) seen: Seen,
    /// R37: what has been reported, once for each validator and kind.
    pub(super) accused: BTreeSet<(ValidatorIndex, EvidenceKind)>,

    /// R19: the highest P by key, never lowered.
    pub(super) highest_prepared: Option<PreparedCertificate>,
    /// The highest C by height that this replica holds, executed or not.
    pub(super) highest_commit: Option<CommitCertificate>,
    /// The highest view of any C held (R7).
    pub(super) commit_view: Option<View>,
    /// Certificates above the tip.
    pub(super) decided: BTreeMap<Height, CommitCertificate>,

    /// Blocks above the tip.
    pub(super) blocks: Blocks,
    /// R44: one proposal of a higher view a primary, so that none takes another's place: of its highest
    /// view, the lowest height, which is the one that R7 allows first.
    pub(super) early: BTreeMap<ValidatorIndex, Arc<Proposal>>,
    /// Prepares and Commits.
    pub(super) votes: Votes,
    /// R59: those that nobody has verified yet.
    pub(super) late: LateVotes,
    /// Who wants which view.
    pub(super) asks: Asks,

    /// R40: transactions for which primaries were suspected.
    pub(super) passed_over: PassedOver,
    /// R41: what the views have committed.
    pub(super) rates: Rates,
    /// R60: how often primaries were suspected for their turnaround.
    pub(super) suspicions: Suspicions,
    /// R31: how long a view may take.
    pub(super) timeout: Timeout,
    /// The timers that go on from view to view.
    pub(super) timers: Timers,
    /// When the last block was proposed, for batching.
    pub(super) proposed_at: Time,
    /// Whether blocks in flight together pay.
    pub(super) overlap: Overlap,
    /// R30: what was sent lately, and is not sent again so soon.
    pub(super) sent: Sent,
}

impl EpochState {
    /// An epoch that starts now, or is gone on with after a restart, at this committed tip.
    pub(super) fn new(
        now: Time,
        settings: &Settings,
        context: EpochContext,
        me: Option<ValidatorIndex>,
        mut tip: CommittedTip,
    ) -> Self {
        let quorum = context.set.quorum();
        // R18: certificates of earlier epochs do not count in this one.
        tip.certificate = tip.certificate.filter(|certificate| certificate.epoch == context.epoch);
        Self {
            context,
            me,
            tip_at: now,
            ended_at: None,
            #[cfg(feature = "mistakes")]
            has_new_key: false,
            recalling: None,
            recorded: Recorded::default(),
            seen: Seen::default(),
            accused: BTreeSet::new(),
            highest_prepared: None,
            highest_commit: tip.certificate.clone(),
            commit_view: tip.certificate.as_ref().map(|certificate| certificate.view),
            decided: BTreeMap::new(),
            blocks: Blocks::default(),
            early: BTreeMap::new(),
            votes: Votes::default(),
            late: LateVotes::default(),
            asks: Asks::default(),
            passed_over: PassedOver::default(),
            rates: Rates::new(settings.timeout_base_ms, quorum.n()),
            suspicions: Suspicions::default(),
            timeout: Timeout::new(settings.timeout_base_ms, settings.timeout_max_ms, quorum.f()),
            timers: Timers::default(),
            proposed_at: now,
            overlap: Overlap::default(),
            sent: Sent::default(),
            tip,
        }
    }

    /// The block on which view 0 starts.
    pub(super) const fn first_anchor(&self) -> Anchor {
        Anchor {
            kind: AnchorKind::Committed,
            view: None,
            height: self.context.start_height,
            block: self.context.start_block,
        }
    }

    /// n, f and q.
    pub(super) fn quorum(&self) -> Quorum {
        self.context.set.quorum()
    }

    /// Who leads a view.
    pub(super) fn primary(&self, view: View) -> ValidatorIndex {
        self.context.set.primary(self.context.epoch, view)
    }

    /// R45: the tip ended the epoch; nothing is built on it before the next one starts.
    pub(super) fn has_ended(&self) -> bool {
        self.ended_at == Some(self.tip.height)
    }

    /// The blocks above the tip up to this one, ascending.
    ///
    /// # Errors
    /// Where the way down breaks.
    pub(super) fn path_to(&self, block: BlockHash) -> Result<Vec<SealedBlock>, Broken> {
        self.blocks.path_from((self.tip.height, self.tip.block), block)
    }

    /// The highest view of which this replica holds a certificate (R18).
    pub(super) fn certificate_view(&self) -> Option<View> {
        self.highest_prepared.as_ref().map(|p| p.vote.view).max(self.commit_view)
    }

    /// R44: what a view settles when it is entered goes, but never the highest P. Gives the view's first
    /// proposal, if that came early.
    pub(super) fn enter(&mut self, view: View) -> Option<Arc<Proposal>> {
        self.votes.enter(view);
        self.asks.enter(view);
        let first = self.early.remove(&self.primary(view)).filter(|proposal| proposal.view == view);
        self.early.retain(|_, proposal| proposal.view > view);
        first
    }

    /// R42, R43: what a commit has settled goes, but for votes at the anchor's height (R17).
    pub(super) fn forget(&mut self, tip: Height, anchor: Height) {
        self.decided.retain(|height, _| *height > tip);
        self.early.retain(|_, proposal| proposal.block.height() > tip);
        self.votes.forget(tip, anchor);
        self.blocks.forget(tip);
        self.sent.syncs.retain(|_, (to, _)| *to > tip);
    }
}
