//! Starts a replica from only its vote log, its ledger's tip and its stored uncommitted blocks (R14). Rules such as R14
//! are in `docs/internals/protocol.md`.
//!
//! A view's *anchor* is the block from which it starts. The *lease* is the vote log entry that lets a primary propose up to
//! some height. A *recall* is the startup check that asks peers what they have seen this replica sign.

use super::blocks::{ABANDONED_MAX, RequestState};
use super::epoch_state::EpochState;
use super::outbox::{OwnVote, WithheldMessage};
use super::primary::ProposerState;
use super::term_limit::Overdue;
use super::view_change::OwnRequest;
use super::view_state::ViewState;
use super::{CommittedTip, Config, Pending, Phase, RECENT_MAX, Replica, Settings};
use crate::Effect;
use crate::message::{AnchorKind, Message, SealedBlock};
use crate::time::Now;
use crate::vote_log::{DurableState, PersistId, Record};
use quorate_types::block::PROTOCOL_VERSION;
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::{BlockHash, Height, View};
use std::collections::BTreeMap;
#[cfg(debug_assertions)]
use std::collections::BTreeSet;

impl Replica {
    /// Starts a replica from its vote log and its ledger, on a chain that uses protocol version 1.
    ///
    /// - `durable` is the state of the consensus key's vote log.
    /// - `tip` is the highest committed block in the ledger.
    /// - `ancestors` gives the height, hash and result of committed blocks below the tip. The replica uses up to
    ///   128 recent blocks to detect conflicts and to vote on a block again after a view change.
    /// - `bodies` are the stored blocks above the tip (see [`Effect::StoreBody`]).
    ///
    /// Returns the replica and its first effects. Handle them like those of [`Self::step`]. For other protocol
    /// versions, use [`Self::start_by`] (R14).
    #[must_use]
    pub fn start(
        now: Now,
        config: Config,
        durable: DurableState,
        tip: CommittedTip,
        ancestors: impl IntoIterator<Item = (Height, BlockHash, quorate_types::ResultHash)>,
        bodies: Vec<SealedBlock>,
    ) -> (Self, Vec<Effect>) {
        Self::start_by(PROTOCOL_VERSION, now, config, durable, tip, ancestors, bodies)
    }

    /// Starts a replica like [`Self::start`], on a chain whose next block has the protocol version `rules`.
    #[must_use]
    pub fn start_by(
        rules: u16,
        now: Now,
        config: Config,
        durable: DurableState,
        tip: CommittedTip,
        ancestors: impl IntoIterator<Item = (Height, BlockHash, quorate_types::ResultHash)>,
        bodies: Vec<SealedBlock>,
    ) -> (Self, Vec<Effect>) {
        let mut recent: BTreeMap<_, _> = ancestors.into_iter().map(|(h, b, r)| (h, (b, r))).collect();
        recent.insert(tip.height, (tip.block, tip.result));
        while recent.len() > RECENT_MAX {
            recent.pop_first();
        }
        let settings = Settings { rules, ..Settings::of(&config) };
        let Config { context, me, .. } = config;
        let epoch = EpochState::new(now.time, &settings, context, me, tip);
        let view = ViewState::new(View::ZERO, epoch.first_anchor(), now);
        let mut replica = Self {
            settings,
            decisions: BTreeMap::new(),
            epoch,
            view,
            now,
            out: Vec::new(),
            recent,
            pending: Pending::Nothing,
            exhausted_parent: None,
            round_trip_ms: 0,
            block_interval_ms: 0,
            unreachable: None,
            overdue: Overdue::Unreported,
            halted: None,
            has_lost_record: false,
            later_vote_log: None,
            starts: 0,
            start_record: PersistId(0),
            next_ask_sequence: 0,
            last_persist: PersistId(0),
            persisted: PersistId(0),
            #[cfg(debug_assertions)]
            injected_bugs: BTreeSet::new(),
            #[cfg(debug_assertions)]
            slow_probes_needed: None,
        };
        replica.resume_from(durable, bodies);
        replica.begin_recall();
        // R33: a replica also sends its Status at startup.
        replica.send_status();
        let effects = replica.step(now, super::Input::Tick);
        (replica, effects)
    }

    /// Resumes from the vote log of the current consensus key, which may be in a different epoch
    /// from the ledger.
    pub(super) fn resume_from(&mut self, durable: DurableState, bodies: Vec<SealedBlock>) {
        let epoch = self.epoch();
        if durable.epoch > epoch {
            self.start_before_record(durable, bodies);
        } else if durable.epoch < epoch {
            // R45: the epoch began, and nothing was signed in it.
            let kept = durable.next_epoch(epoch);
            self.persist(Record::Epoch(epoch));
            self.restore(kept, bodies);
        } else {
            self.restore(durable, bodies);
        }
        self.start_record = self.persist(Record::Start(self.starts));
    }

    /// Restores the view, the votes and the uncommitted blocks from a vote log of the current epoch.
    pub(super) fn restore(&mut self, durable: DurableState, bodies: Vec<SealedBlock>) {
        if durable.lost {
            (self.has_lost_record, self.epoch.me) = (true, None);
        }
        self.recall_record(&durable);
        self.view = self.recorded_view(&durable);
        self.epoch.highest_prepared = durable.highest_prepared;
        let kept = |height: &Height| *height > self.epoch.tip.height || *height == self.view.anchor.height;
        let prepares: BTreeMap<Height, PrepareVote> =
            durable.prepares.into_iter().filter(|(height, _)| kept(height)).collect();
        let commits: BTreeMap<Height, CommitVote> =
            durable.commits.into_iter().filter(|(height, _)| kept(height)).collect();
        // Any other body is fetched from the disk or from peers if it is needed.
        let is_voted = |block: &SealedBlock| {
            prepares.get(&block.height()).is_some_and(|vote| vote.block == block.hash())
                || commits.get(&block.height()).is_some_and(|vote| vote.block == block.hash())
        };
        let above: Vec<_> = bodies.iter().filter(|block| block.height() > self.epoch.tip.height).collect();
        let (older, newest) = above.split_at(above.len().saturating_sub(ABANDONED_MAX));
        for block in older.iter().filter(|block| is_voted(block)).chain(newest) {
            self.epoch.blocks.insert(block);
            if let Some(entry) = self.epoch.blocks.get_mut(block.hash()) {
                entry.stored = RequestState::Answer(());
                // R43: it was kept because it may have been prepared in some view.
                entry.prepared = true;
            }
        }
        for (height, vote) in prepares {
            let released = self.restored(height, vote.block, WithheldMessage::Prepare(vote));
            self.view.own_prepares.insert(height, OwnVote { vote, released });
        }
        for (height, vote) in commits {
            let released = self.restored(height, vote.block, WithheldMessage::Commit(vote));
            self.view.own_commits.insert(height, OwnVote { vote, released });
        }
        if self.view.anchor.kind == AnchorKind::Committed || self.view.anchor.height <= self.epoch.tip.height
        {
            self.resume_chain((self.epoch.tip.height, self.epoch.tip.block));
        }
        self.starts = self.starts.max(durable.starts.saturating_add(1));
        // Peers may still hold a view change request (`Ask`) from before the restart, whose content is unknown. It is
        // withdrawn once the height `goal` is committed (R26).
        let earlier_ask = OwnRequest { ask: None, goal: self.withdrawal_goal() };
        self.view.own_ask = (durable.starts > 0).then_some(earlier_ask);
        // The tip's certificate may be a descendant's (R22), and the NewView's may be above the tip.
        if let Some(certificate) = self.epoch.tip.certificate.clone() {
            self.on_certificate(certificate);
        }
        if let Some((new_view, _)) = self.view.new_view.clone() {
            self.adopt_certificates(&new_view);
        }
    }

    /// Rebuilds the view state from the vote log, except for this replica's votes.
    fn recorded_view(&self, durable: &DurableState) -> ViewState {
        let on_disk = PersistId(0);
        let lease = durable.lease.unwrap_or(Height::ZERO);
        let anchor = durable.new_view.as_ref().and_then(|new_view| self.anchor_of(new_view));
        let anchor = anchor.unwrap_or(self.view.anchor);
        // R14: a view change that was in progress continues.
        let asked = durable.view_change.clone().filter(|record| record.claims.target > durable.view);
        let target = asked.as_ref().map(|record| record.claims.target);
        ViewState {
            phase: target.map_or(Phase::Normal, |target| Phase::Changing { target }),
            view_change: asked.map(|record| (record, on_disk)),
            new_view: durable.new_view.clone().map(|new_view| (new_view, on_disk)),
            forgotten_up_to: durable.forgotten_up_to(),
            // R10: after a restart nothing that the lease covers is proposed in this view.
            proposing: ProposerState { proposed_up_to: lease, inherited: lease, ..ProposerState::default() },
            ..ViewState::new(durable.view, anchor, self.now)
        }
    }

    /// Saves the vote log's contents for the startup check, which compares them with what peers have seen
    /// this replica sign (R47), and notes the other validators' signatures in its certificates (R42).
    fn recall_record(&mut self, durable: &DurableState) {
        self.epoch.recorded = durable.clone();
        if let Some(certificate) = &durable.highest_prepared {
            self.epoch.seen.prepared(certificate);
        }
        if let Some(certificate) = &self.epoch.tip.certificate {
            self.epoch.seen.committed(certificate);
        }
        if let Some(new_view) = durable.new_view.clone() {
            self.see(&Message::NewView(new_view));
        }
    }

    /// Returns whether a vote in the vote log may have been sent before the restart. Blocks and
    /// votes become durable separately, so a vote whose block or an ancestor is missing was never
    /// sent, and is withheld again.
    fn restored(&mut self, height: Height, block: BlockHash, vote: WithheldMessage) -> bool {
        let released = self.is_stored(height, block);
        if !released && self.view.phase == Phase::Normal {
            self.withhold(PersistId(0), vote);
        }
        released
    }

    /// Rebuilds the view's chain of accepted blocks from the logged Prepare votes, upward from the highest
    /// committed block or the view's starting block (R14).
    pub(super) fn resume_chain(&mut self, mut parent: (Height, BlockHash)) {
        let cast = self.view.own_prepares.values().map(|cast| cast.vote);
        let votes: Vec<_> = cast.filter(|vote| vote.height > parent.0).collect();
        for vote in votes {
            let Some(entry) = self.epoch.blocks.get_mut(vote.block) else { break };
            if vote.height != parent.0.next() || entry.block.header().parent != parent.1 {
                break;
            }
            entry.valid = RequestState::Answer(true);
            parent = (vote.height, vote.block);
            self.view.chain.insert(vote.height, vote.block);
            self.view.accepted_at.insert(vote.height, self.now.time);
            self.store_and_execute(vote.block);
        }
    }
}
