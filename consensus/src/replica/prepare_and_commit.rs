//! PBFT's normal case, in which a replica accepts a proposal and sends its Prepare and Commit votes (R4–R11, R15–R17;
//! PBFT §4.2). Rules such as R4 are in `docs/internals/protocol.md`.

use super::blocks::{Execution, RequestState};
use super::effect::Effect;
use super::outbox::{OwnVote, WithheldMessage};
use super::votes::VoteOutcome;
use super::{AHEAD_MAX, Replica};
use crate::evidence::Evidence;
use crate::message::{AnchorKind, Proposal, SealedBlock, Signed};
use crate::vote_log::Record;
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::{BlockHash, Header, Height, PreparedCertificate, ResultHash, TimestampMs};
use std::sync::Arc;

/// A block that the next proposal can extend, with the execution result that this replica obtained for it.
pub(super) struct Parent {
    pub(super) height: Height,
    pub(super) block: BlockHash,
    pub(super) timestamp_ms: TimestampMs,
    pub(super) result: ResultHash,
}

impl Replica {
    /// Returns whether the replica buffers messages for this height, which must be above the tip
    /// and not too far ahead.
    pub(super) fn in_reach(&self, height: Height) -> bool {
        height > self.epoch.tip.height
            && height.0 <= self.epoch.tip.height.0 + self.settings.window + AHEAD_MAX
    }

    pub(super) fn on_proposal(&mut self, proposal: Arc<Proposal>) {
        let view = proposal.view;
        let height = proposal.block.height();
        let primary = self.epoch.primary(view);
        if view > self.view.number || height.0 > self.epoch.tip.height.0 + self.settings.window {
            self.send_status_to(primary);
        }
        if view < self.view.number || !self.in_reach(height) {
            return;
        }
        // The current view keeps one proposal per height. For later views, each primary has a single slot, which
        // holds the lowest height of its highest view.
        let early = self.epoch.early.get(&primary).filter(|_| view > self.view.number);
        let known = if view == self.view.number { self.view.proposals.get(&height) } else { early };
        match known {
            Some(known) if (known.view, known.block.height()) == (view, height) => {
                let first = known.signed_claim(primary);
                let second = proposal.signed_claim(primary);
                if first.payload != second.payload {
                    self.accuse(Evidence::Proposals(first, second));
                }
            }
            Some(known) if known.view > view || known.view == view && known.block.height() < height => {}
            _ if view > self.view.number => {
                self.epoch.early.insert(primary, proposal);
            }
            _ => {
                self.view.proposals.insert(height, proposal);
            }
        }
    }

    pub(super) fn on_validated(&mut self, block: BlockHash, valid: bool) {
        if let Some(entry) = self.epoch.blocks.get_mut(block) {
            entry.valid = RequestState::Answer(valid);
        }
    }

    pub(super) fn on_prepare(&mut self, vote: &Signed<PrepareVote>) {
        let PrepareVote { view, height, .. } = vote.payload;
        if view > self.view.number || height.0 > self.epoch.tip.height.0 + self.settings.window {
            self.send_status_to(vote.signer);
        }
        // At the anchor's height a vote counts even below the tip (R17).
        if view < self.view.number || !(self.in_reach(height) || height == self.view.anchor.height) {
            return;
        }
        if let VoteOutcome::Conflict(evidence) = self.epoch.votes.prepare(vote) {
            self.accuse(*evidence);
        }
    }

    /// Processes a Commit vote. It counts even during a view change, or if it is from an earlier view (R35).
    pub(super) fn on_commit(&mut self, vote: &Signed<CommitVote>) {
        let CommitVote { view, height, .. } = vote.payload;
        if view > self.view.number || height.0 > self.epoch.tip.height.0 + self.settings.window {
            self.send_status_to(vote.signer);
        }
        if !(self.in_reach(height) || height == self.view.anchor.height) {
            return;
        }
        match self.epoch.votes.commit(vote) {
            VoteOutcome::Conflict(evidence) => self.accuse(*evidence),
            VoteOutcome::Old => {}
            VoteOutcome::New => {
                if let Some(certificate) = self.epoch.votes.committed(&vote.payload, self.q()) {
                    self.on_certificate(certificate);
                } else if let Some(votes) =
                    self.epoch.votes.results_differ(&vote.payload, self.epoch.quorum())
                {
                    self.out.push(Effect::ResultsDiffer(votes));
                }
            }
        }
    }

    /// Returns the block that the next proposal of this view must extend (R5). It is the last accepted block,
    /// or else the committed tip once that has reached the view's starting block (anchor). Returns `None`
    /// while the anchor is not adopted yet or the parent is still executing.
    pub(super) fn parent(&self) -> Option<Parent> {
        let accepted =
            self.view.chain.last_key_value().filter(|(height, _)| **height > self.epoch.tip.height);
        match accepted {
            Some((_, hash)) => {
                let entry = self.epoch.blocks.get(*hash)?;
                let RequestState::Answer(Execution { result, ends_epoch }) = entry.executed else {
                    return None;
                };
                // R45: the last block of an epoch has no child in that epoch.
                if ends_epoch && !has_bug!(self, ChildOfLastBlock) {
                    return None;
                }
                let Header { height, timestamp_ms, .. } = *entry.block.header();
                Some(Parent { height, block: *hash, timestamp_ms, result })
            }
            None if self.is_past_anchor() => Some(Parent {
                height: self.epoch.tip.height,
                block: self.epoch.tip.block,
                timestamp_ms: self.epoch.tip.timestamp_ms,
                result: self.epoch.tip.result,
            }),
            None => None,
        }
    }

    /// Returns whether the committed chain includes the block from which the view started (R5, R21).
    fn is_past_anchor(&self) -> bool {
        self.epoch.tip.height >= self.view.anchor.height && !self.is_off_anchor()
            || has_bug!(self, PrepareBelowAnchor)
    }

    /// Returns whether a block at this height is within the number of blocks that may be in flight above the
    /// committed tip. Until the replica holds a commit certificate of this view or a later one, it allows
    /// only one block above the view's starting block (R7).
    pub(super) fn within_window(&self, height: Height) -> bool {
        height.0 <= self.epoch.tip.height.0 + self.settings.window
            && (self.epoch.commit_view >= Some(self.view.number)
                || height <= self.view.anchor.height.next()
                || has_bug!(self, NoWindowBound))
    }

    /// Accepts the buffered proposals that are valid and extend this view's chain, in order of
    /// height (R4–R7).
    pub(super) fn accept(&mut self) {
        while let Some(parent) = self.parent() {
            let height = parent.height.next();
            let Some(proposal) = self.view.proposals.get(&height).filter(|p| p.view == self.view.number)
            else {
                return;
            };
            let block = proposal.block.clone();
            if !self.within_window(height) || !self.follows(&parent, &block) {
                return;
            }
            if self.has_voted_otherwise(height, block.hash()) || !self.epoch.blocks.insert(&block) {
                return;
            }
            let Some(entry) = self.epoch.blocks.get_mut(block.hash()) else { return };
            match entry.valid {
                RequestState::NotSent => {
                    entry.valid = RequestState::Waiting;
                    self.out.push(Effect::Validate(block));
                    return;
                }
                RequestState::Waiting | RequestState::Answer(false) => return,
                RequestState::Answer(true) => self.accept_block(&block),
            }
        }
    }

    /// Adds a block to this view's chain, and starts storing and executing it. Its Prepare vote is
    /// sent once the block and the vote are durable (R9, R10).
    pub(super) fn accept_block(&mut self, block: &SealedBlock) {
        let height = block.height();
        let hash = block.hash();
        self.view.chain.insert(height, hash);
        self.view.accepted_at.insert(height, self.now.time);
        self.view.primary_heard_at = self.now.time;
        self.time_probes(block);
        self.store_and_execute(hash);
        self.cast_prepare(height, hash);
    }

    /// Starts storing a block's body, and marks the block as prepared. That mark keeps the body on disk until a commit at or
    /// above its height (R43).
    pub(super) fn store(&mut self, hash: BlockHash) {
        let Some(entry) = self.epoch.blocks.get_mut(hash) else { return };
        entry.prepared = true;
        if entry.stored == RequestState::NotSent {
            entry.stored = RequestState::Waiting;
            self.out.push(Effect::StoreBody(entry.block.clone()));
        }
    }

    pub(super) fn store_and_execute(&mut self, hash: BlockHash) {
        self.store(hash);
        let Some(entry) = self.epoch.blocks.get_mut(hash) else { return };
        if entry.executed == RequestState::NotSent {
            entry.executed = RequestState::Waiting;
            self.out.push(Effect::Execute(entry.block.clone()));
        }
    }

    pub(super) fn cast_prepare(&mut self, height: Height, block: BlockHash) {
        if self.view.own_prepares.contains_key(&height) {
            return;
        }
        let vote = PrepareVote { epoch: self.epoch.context.epoch, view: self.view.number, height, block };
        self.view.own_prepares.insert(height, OwnVote { vote, released: false });
        let id = self.persist(Record::Prepare(vote));
        self.withhold(id, WithheldMessage::Prepare(vote));
    }

    /// Forms a prepared certificate for each accepted block that has a quorum of Prepare votes (R2).
    pub(super) fn prepare(&mut self) {
        let epoch = self.epoch.context.epoch;
        let view = self.view.number;
        let q = self.q();
        for (height, block) in &self.view.chain {
            if self.view.prepared.contains_key(height) {
                continue;
            }
            let vote = PrepareVote { epoch, view, height: *height, block: *block };
            if let Some(certificate) = self.epoch.votes.prepared(&vote, q) {
                // R19: the highest prepared certificate is never lowered.
                let key = |p: &PreparedCertificate| (p.vote.view, p.vote.height);
                if self.epoch.highest_prepared.as_ref().is_none_or(|highest| key(highest) < key(&certificate))
                {
                    self.epoch.highest_prepared = Some(certificate.clone());
                }
                self.view.prepared.insert(*height, certificate);
            }
        }
    }

    /// Casts Commit votes for the blocks that are accepted, prepared and executed, in ascending order of
    /// height. The ancestors of the view's starting block, if that is only prepared, get their votes first
    /// (R15, R16).
    pub(super) fn commit(&mut self) {
        let mut from = Height::ZERO;
        while let Some((height, block)) = self.view.chain.range(from..).next().map(|(h, b)| (*h, *b)) {
            from = height.next();
            if self.view.own_commits.contains_key(&height) {
                continue;
            }
            let ready = self.view.prepared.get(&height).cloned().zip(self.result_of(height, block));
            let Some((certificate, result)) = ready else {
                if height <= self.epoch.tip.height {
                    continue;
                }
                return;
            };
            if self.view.anchor.kind == AnchorKind::Prepared && height == self.view.anchor.height {
                self.commit_ancestors(block, &certificate);
            }
            self.cast_commit(height, block, result, &certificate);
        }
    }

    /// Casts a Commit vote for each uncommitted ancestor of the view's starting block (anchor), justified by
    /// the anchor's prepared certificate (R16).
    fn commit_ancestors(&mut self, anchor: BlockHash, certificate: &PreparedCertificate) {
        let Ok(path) = self.epoch.path_to(anchor) else { return };
        for ancestor in path.iter().filter(|block| block.hash() != anchor) {
            if let Some(result) = self.result_of(ancestor.height(), ancestor.hash()) {
                self.cast_commit(ancestor.height(), ancestor.hash(), result, certificate);
            }
        }
    }

    /// Writes a Commit vote to the vote log, and withholds it until it is durable. It cannot contradict a
    /// Prepare of this view, because the replica has prepared every block in the view's chain, and none below
    /// a prepared starting block (R8).
    fn cast_commit(
        &mut self,
        height: Height,
        block: BlockHash,
        result: ResultHash,
        certificate: &PreparedCertificate,
    ) {
        if self.view.own_commits.contains_key(&height) {
            return;
        }
        let vote =
            CommitVote { epoch: self.epoch.context.epoch, view: self.view.number, height, block, result };
        self.view.own_commits.insert(height, OwnVote { vote, released: false });
        let id = self.persist(Record::Commit(vote, certificate.clone()));
        self.withhold(id, WithheldMessage::Commit(vote));
    }

    /// Returns the execution result that this replica obtained for a recently committed or
    /// tentatively executed block.
    pub(super) fn result_of(&self, height: Height, block: BlockHash) -> Option<ResultHash> {
        match self.recent.get(&height) {
            Some((hash, result)) => (*hash == block).then_some(*result),
            None => self.epoch.blocks.execution(block).map(|execution| execution.result),
        }
    }
}
