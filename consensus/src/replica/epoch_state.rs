//! The part of a replica's state that lasts for one epoch, and is replaced as a whole by the next (R45). Rules such as
//! R45 are in `docs/internals/protocol.md`.

use super::blocks::{Blocks, BrokenChain};
use super::censorship_detection::OmittedTransactions;
use super::late_votes::LateVotes;
use super::pipelining::PipelineLatencies;
use super::retransmission::LastSent;
use super::startup_vote_check::{SeenSignatures, StartupCheck};
use super::timers::{Timeout, Timers};
use super::turnaround::Suspicions;
use super::view_change_requests::ViewChangeRequests;
use super::votes::Votes;
use super::{CommittedTip, Settings};
use crate::evidence::EvidenceKind;
use crate::message::{Anchor, AnchorKind, EpochContext, Proposal, SealedBlock};
use crate::time::Time;
use crate::vote_log::DurableState;
use quorate_types::quorum::Quorum;
use quorate_types::{BlockHash, CommitCertificate, Height, PreparedCertificate, ValidatorIndex, View};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A replica's state for one epoch.
#[derive(Debug)]
pub(super) struct EpochState {
    /// The epoch's number, its validator set and the block from which it starts.
    pub(super) context: EpochContext,
    /// This replica's index in the validator set, or `None` if it follows the chain without voting.
    pub(super) me: Option<ValidatorIndex>,

    /// The highest committed block. Initially, it is the last block of the previous epoch.
    pub(super) tip: CommittedTip,
    /// When the tip was committed.
    pub(super) tip_at: Time,
    /// The height of the epoch's last block, once that block is committed (R45).
    pub(super) ended_at: Option<Height>,
    /// Whether this replica's consensus key is new in this epoch. Only an injected bug reads it.
    pub(super) has_new_key: bool,

    /// The pending startup check, which asks peers whether this replica has signed anything that its vote log
    /// lacks. The replica does not vote until a quorum has responded (R47).
    pub(super) recalling: Option<StartupCheck>,
    /// The vote log as it was at startup, with which the peers' reports of what this replica has signed are
    /// compared (R47).
    pub(super) recorded: DurableState,
    /// The newest messages that each validator is known to have signed (R42).
    pub(super) seen: SeenSignatures,
    /// The equivocations that have been reported, so that each validator is reported once per kind (R37).
    pub(super) accused: BTreeSet<(ValidatorIndex, EvidenceKind)>,

    /// The highest prepared certificate by view and then height. It is never lowered (R19).
    pub(super) highest_prepared: Option<PreparedCertificate>,
    /// The commit certificate with the greatest height that this replica holds, even if its block
    /// is not executed.
    pub(super) highest_commit: Option<CommitCertificate>,
    /// The highest view of any commit certificate that this replica holds (R7).
    pub(super) commit_view: Option<View>,
    /// The commit certificates for blocks above the committed tip, by height.
    pub(super) decided: BTreeMap<Height, CommitCertificate>,

    /// The uncommitted blocks that are in memory.
    pub(super) blocks: Blocks,
    /// Proposals for views that have not been entered yet. Each primary has one slot, so none can displace
    /// another's proposal (R44). The slot holds the lowest height of that primary's highest view, which is
    /// the first that can be accepted (R7).
    pub(super) early: BTreeMap<ValidatorIndex, Arc<Proposal>>,
    /// The verified Prepare and Commit votes that this replica has received.
    pub(super) votes: Votes,
    /// The votes that arrived after a quorum was reached, and whose signatures have not been verified yet
    /// (R59).
    pub(super) late: LateVotes,
    /// Each validator's latest view change request, complaint about the primary (`Suspect`) and progress
    /// report (`Status`).
    pub(super) asks: ViewChangeRequests,

    /// The transactions for whose censorship primaries were suspected (R40).
    pub(super) omitted: OmittedTransactions,
    /// How often this replica has suspected a primary of proposing late (R60).
    pub(super) suspicions: Suspicions,
    /// The adaptive view timeout (R31).
    pub(super) timeout: Timeout,
    /// The timers that keep running across view changes.
    pub(super) timers: Timers,
    /// The time of this replica's last proposal, from which the wait for the next batch is measured.
    pub(super) proposed_at: Time,
    /// The measurements that decide whether pipelining blocks is worthwhile.
    pub(super) pipelining: PipelineLatencies,
    /// The times of recent messages, which rate-limit retransmissions and responses (R30).
    pub(super) sent: LastSent,
}

impl EpochState {
    /// Creates the state of an epoch that starts, or resumes after a restart, at the given committed tip.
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
            has_new_key: false,
            recalling: None,
            recorded: DurableState::default(),
            seen: SeenSignatures::default(),
            accused: BTreeSet::new(),
            highest_prepared: None,
            highest_commit: tip.certificate.clone(),
            commit_view: tip.certificate.as_ref().map(|certificate| certificate.view),
            decided: BTreeMap::new(),
            blocks: Blocks::default(),
            early: BTreeMap::new(),
            votes: Votes::default(),
            late: LateVotes::default(),
            asks: ViewChangeRequests::default(),
            omitted: OmittedTransactions::default(),
            suspicions: Suspicions::default(),
            timeout: Timeout::new(settings.timeout_base_ms, settings.timeout_max_ms, quorum.f()),
            timers: Timers::default(),
            proposed_at: now,
            pipelining: PipelineLatencies::default(),
            sent: LastSent::default(),
            tip,
        }
    }

    /// Returns the block from which view 0 starts, which is the last block before the epoch.
    pub(super) const fn first_anchor(&self) -> Anchor {
        Anchor {
            kind: AnchorKind::Committed,
            view: None,
            height: self.context.start_height,
            block: self.context.start_block,
        }
    }

    /// Returns the size, fault tolerance and quorum size of the epoch's validator set.
    pub(super) fn quorum(&self) -> Quorum {
        self.context.set.quorum()
    }

    /// Returns the primary (leader) of a view.
    pub(super) fn primary(&self, view: View) -> ValidatorIndex {
        self.context.set.primary(self.context.epoch, view)
    }

    /// Returns whether the epoch's last block is committed. No block can follow it until the next
    /// epoch starts (R45).
    pub(super) fn has_ended(&self) -> bool {
        self.ended_at == Some(self.tip.height)
    }

    /// Returns the uncommitted blocks from the child of the tip up to `block`, in ascending order of height.
    ///
    /// # Errors
    /// Fails if a block is missing, or if `block` does not descend from the tip.
    pub(super) fn path_to(&self, block: BlockHash) -> Result<Vec<SealedBlock>, BrokenChain> {
        self.blocks.path_from((self.tip.height, self.tip.block), block)
    }

    /// Returns the highest view of which this replica holds a prepared or commit certificate (R18).
    pub(super) fn certificate_view(&self) -> Option<View> {
        self.highest_prepared.as_ref().map(|p| p.vote.view).max(self.commit_view)
    }

    /// Discards the messages that entering `view` makes obsolete, but never the highest prepared
    /// certificate (R44). Returns the view's first proposal if it arrived early.
    pub(super) fn enter(&mut self, view: View) -> Option<Arc<Proposal>> {
        self.votes.enter(view);
        self.asks.enter(view);
        let first = self.early.remove(&self.primary(view)).filter(|proposal| proposal.view == view);
        self.early.retain(|_, proposal| proposal.view > view);
        first
    }

    /// Discards the votes, certificates and blocks that a commit at `tip` makes obsolete (R42, R43). Votes at
    /// the height of the view's starting block (anchor) are kept (R17).
    pub(super) fn forget(&mut self, tip: Height, anchor: Height) {
        self.decided.retain(|height, _| *height > tip);
        self.early.retain(|_, proposal| proposal.block.height() > tip);
        self.votes.forget(tip, anchor);
        self.blocks.forget(tip);
        self.sent.syncs.retain(|_, (to, _)| *to > tip);
    }
}
