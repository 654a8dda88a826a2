//! Creates and processes NewView messages, and starts a view from the block that they determine (the anchor) (R12, R16,
//! R17, R19–R25, R29; PBFT §4.4). Rules such as R12 are in `docs/internals/protocol.md`.

use super::blocks::{BrokenChain, RequestState};
use super::effect::{Effect, Halt};
use super::outbox::WithheldMessage;
use super::view_state::ViewState;
use super::{CommittedTip, Phase, Replica};
use crate::evidence::Evidence;
use crate::message::{
    Anchor, AnchorKind, HighestCertificates, KeyCertificate, Message, NewView, NewViewContents, SealedBlock,
    Unsigned, ViewChange,
};
use crate::vote_log::Record;
use quorate_types::codec::List;
use quorate_types::{CommitCertificate, View};
use std::collections::BTreeSet;
use std::sync::Arc;

impl Replica {
    /// Signs a NewView once, if this replica is the primary of its target view and holds a quorum
    /// of ViewChange messages for it.
    pub(super) fn make_new_view(&mut self) {
        let Phase::Changing { target } = self.view.phase else { return };
        let is_own_view = Some(self.epoch.primary(target)) == self.epoch.me;
        if !is_own_view || !self.may_sign() || self.view.new_view_signed >= Some(target) {
            return;
        }
        let mut view_changes = self.epoch.asks.view_changes(target);
        if view_changes.len() < self.q() {
            return;
        }
        view_changes.truncate(self.q());
        let Some(contents) = new_view_contents(target, &view_changes) else { return };
        self.view.new_view_signed = Some(target);
        self.out.push(Effect::Sign(Unsigned::NewView(contents)));
    }

    /// Enters the view of a valid NewView, even if this replica did not request it. The view must
    /// be above the current one, and not below the replica's target view (R29).
    pub(super) fn on_new_view(&mut self, new_view: Arc<NewView>) {
        let view = new_view.contents.view;
        if view == self.view.number {
            let known = self.view.new_view.as_ref().map(|(known, _)| Arc::clone(known));
            if let Some(known) = known.filter(|known| known.contents != new_view.contents) {
                self.accuse(Evidence::NewViews(self.primary(), known, new_view));
            }
            return;
        }
        let below_target = matches!(self.view.phase, Phase::Changing { target } if view < target);
        if view < self.view.number || below_target || self.halted.is_some() || self.epoch.has_ended() {
            return;
        }
        // R47: entering a view now would write it to the vote log, and hide a loss from the next
        // start's check.
        if self.epoch.recalling.is_some() {
            return;
        }
        self.enter(new_view);
    }

    fn enter(&mut self, new_view: Arc<NewView>) {
        let Some(anchor) = self.anchor_of(&new_view) else { return };
        let number = new_view.contents.view;
        // R12: this is durable before the first vote in the view, because every vote's record follows it.
        let record = self.persist(Record::Entered(Arc::clone(&new_view)));
        // R13: no withheld message of the old view is sent, except an Ask for a still higher view (R26).
        self.view = ViewState {
            new_view: Some((Arc::clone(&new_view), record)),
            own_ask: self.view.own_ask.and_then(|ask| ask.carried_into(number, anchor)),
            ..ViewState::new(number, anchor, self.now)
        };
        if let Some(first) = self.epoch.enter(number) {
            self.view.proposals.insert(first.block.height(), first);
        }
        if self.is_primary() {
            self.withhold(record, WithheldMessage::NewView(Arc::clone(&new_view)));
        }
        self.adopt_certificates(&new_view);
        self.drop_off_anchor();
        self.meet_anchor();
        // R26, R35: the view's commits may have arrived before its NewView.
        self.withdraw_ask();
    }

    /// Computes the block from which a view starts from the ViewChange claims, without trusting the
    /// primary (R19, R25).
    pub(super) fn anchor_of(&self, new_view: &NewView) -> Option<Anchor> {
        #[cfg(debug_assertions)]
        if let Some(anchor) = self.buggy_anchor(&new_view.contents) {
            return Some(anchor);
        }
        new_view.contents.anchor()
    }

    /// Processes the commit certificates in a NewView, which must happen before voting in its view (R21).
    pub(super) fn adopt_certificates(&mut self, new_view: &NewView) {
        let above =
            |c: &CommitCertificate| c.height > self.view.anchor.height && has_bug!(self, NoHeightFloor);
        if let Some(certificate) = new_view.contents.committed.clone().filter(|c| !above(c)) {
            self.on_certificate(certificate);
        }
        if let KeyCertificate::Committed(certificate) = &new_view.contents.key {
            self.on_certificate(certificate.clone());
        }
    }

    /// Returns whether this replica has committed a different block at the height of the block from which the
    /// view starts.
    pub(super) fn is_off_anchor(&self) -> bool {
        self.recent.get(&self.view.anchor.height).is_some_and(|(own, _)| *own != self.view.anchor.block)
    }

    /// Returns whether a conflict between the view's starting block (anchor) and the committed chain is a
    /// fault (R36).
    ///
    /// An anchor extends everything that was committed in lower views. But a certificate of this
    /// view or a higher one may rest on a later anchor, which need not extend a prepared anchor of
    /// this view. A replica that enters a view late or stays in it too long can therefore see a
    /// conflict without any fault.
    fn must_extend_own_chain(&self) -> bool {
        self.view.anchor.kind == AnchorKind::Committed || self.epoch.commit_view < Some(self.view.number)
    }

    /// Drops the uncommitted blocks that lead neither to the view's starting block (anchor) nor to a commit
    /// certificate (R23). Prepared blocks keep their bodies (R43). Execution results are keyed by block hash,
    /// and the ledger drops them at the next commit.
    fn drop_off_anchor(&mut self) {
        let mut keep = BTreeSet::new();
        for hash in self.epoch.decided.values().map(|c| c.block_hash).chain([self.view.anchor.block]) {
            let mut next = hash;
            while let Some(entry) = self.epoch.blocks.get(next) {
                keep.insert(next);
                next = entry.block.header().parent;
            }
        }
        for block in self.epoch.blocks.drop_others(&keep) {
            self.out.push(Effect::Discard(block));
        }
    }

    /// Handles a view whose starting block (anchor) is at or below the committed tip. Halts if the chains
    /// conflict (R36), and otherwise broadcasts the highest commit certificate (R17).
    fn meet_anchor(&mut self) {
        let height = self.view.anchor.height;
        if height > self.epoch.tip.height {
            return;
        }
        let fault = self.is_off_anchor() && self.must_extend_own_chain();
        if let Some((own, _)) = self.recent.get(&height).copied().filter(|_| fault) {
            self.halt(Halt::Chain { height, view: self.view.number, own, other: self.view.anchor.block });
            return;
        }
        if let Some(certificate) = self.epoch.highest_commit.clone() {
            self.relay(Message::Certificate(Arc::new(certificate)));
        }
    }

    /// Treats a view's starting block (anchor) that is only prepared as an implicit proposal, and prepares it
    /// again once its ancestors are available and executed (R9, R20).
    pub(super) fn adopt_anchor(&mut self) {
        let anchor = self.view.anchor;
        if anchor.kind == AnchorKind::Committed || self.view.chain.contains_key(&anchor.height) {
            return;
        }
        if anchor.height <= self.epoch.tip.height {
            // R17: vote for it again if its result is known. Otherwise, the certificate has already
            // been offered.
            if self.recent.get(&anchor.height).is_some_and(|(own, _)| *own == anchor.block) {
                self.view.chain.insert(anchor.height, anchor.block);
                self.cast_prepare(anchor.height, anchor.block);
            }
            return;
        }
        match self.epoch.path_to(anchor.block) {
            Ok(path) => self.adopt_path(&path),
            Err(BrokenChain::Missing(hash)) => {
                // R21: reach the highest commit certificate first. The anchor is at most one window
                // above it (R7). Certified blocks are downloaded many at a time, but bodies only
                // one by one from the top.
                let far = anchor.height.0 > self.epoch.tip.height.0 + self.settings.window;
                if far && !self.epoch.decided.is_empty() {
                    return;
                }
                self.fetch_block(hash);
            }
            Err(BrokenChain::Fork { height, other }) => {
                // R36: halt, unless a pending certificate will reveal the same conflict when it is executed.
                if self.epoch.decided.is_empty() && self.must_extend_own_chain() {
                    self.halt(Halt::Chain {
                        height,
                        view: self.view.number,
                        own: self.epoch.tip.block,
                        other,
                    });
                }
            }
        }
    }

    /// Executes the ancestors of the prepared block from which the view starts (the anchor), and then accepts
    /// the anchor. Only the hash chain and the results are checked, because the honest members of a quorum
    /// have validated the rest (R20).
    fn adopt_path(&mut self, path: &[SealedBlock]) {
        let CommittedTip { mut height, block: mut parent, result: mut own, .. } = self.epoch.tip;
        for block in path {
            let certified = block.header().parent_result;
            if certified != own {
                return self.halt(Halt::Result { height, block: parent, own, certified });
            }
            if block.hash() == self.view.anchor.block {
                if let Some(entry) = self.epoch.blocks.get_mut(block.hash()) {
                    entry.valid = RequestState::Answer(true);
                }
                self.accept_block(block);
                // R14: after a restart, continue along the votes that were cast above the anchor.
                self.resume_chain((block.height(), block.hash()));
                return;
            }
            self.store_and_execute(block.hash());
            let Some(execution) = self.epoch.blocks.execution(block.hash()) else { return };
            (height, parent, own) = (block.height(), block.hash(), execution.result);
        }
    }
}

/// Builds a NewView from a quorum of ViewChange messages. It includes all their claims, but only
/// the highest certificate by view and height and the highest commit certificate (R24).
pub(super) fn new_view_contents(view: View, view_changes: &[Arc<ViewChange>]) -> Option<NewViewContents> {
    let highest = HighestCertificates::of(view_changes.iter().map(|v| &v.claims.payload))?;
    let certificates = |of: &Arc<ViewChange>| {
        [
            of.prepared.clone().map(KeyCertificate::Prepared),
            of.committed.clone().map(KeyCertificate::Committed),
        ]
    };
    let mut attached = view_changes.iter().flat_map(certificates).flatten();
    // A certificate's *key* is its pair (view, height). The certificate with the highest key determines the anchor.
    let key = match highest.key.view {
        None => KeyCertificate::EpochStart,
        Some(_) => attached.find(|certificate| certificate.block() == Some(highest.key))?,
    };
    let committed = match highest.committed.view {
        None => None,
        Some(_) => Some(
            view_changes
                .iter()
                .filter(|v| v.claims.payload.committed == highest.committed)
                .find_map(|v| v.committed.clone())?,
        ),
    };
    let claims = view_changes.iter().map(|v| v.claims.clone()).collect();
    let epoch = view_changes.first()?.claims.payload.epoch;
    Some(NewViewContents { epoch, view, view_changes: List::new(claims).ok()?, key, committed })
}
