//! The inputs that make a real replica take an action of the model.
//!
//! Only the Byzantine validator signs new proposals, votes and ViewChanges here. Asks and the answers to a Recall are
//! outside the model, so the replay signs them for any validator. No time passes.

use super::Replay;
use crate::forge;
use crate::schedule::letter::{Content, all};
use quorate_consensus::message::{Ask, AskCounter, Newest, NewestSigned, ViewChange};
use quorate_consensus::{EpochContext, Input, Message, SealedBlock, Unsigned, Verified};
use quorate_model::{self as model, Action, Block, Kind, NewView, Vote};
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::validator::fixture::consensus_key;
use quorate_types::{CommitCertificate, Epoch, ValidatorIndex, View};
use std::sync::Arc;

impl Replay {
    pub(super) fn body(&self, block: Block) -> Option<SealedBlock> {
        self.stage.checker.block(self.stage.monitor.translation.hash(block))
    }

    /// Makes the Byzantine validator build a new block in an epoch.
    pub(super) fn forge_block(&mut self, epoch: model::Epoch, parent: Block) -> Block {
        let parent = self.body(parent);
        let transactions = vec![self.stage.fresh_transaction()];
        let mut header =
            self.stage.make_block(self.byzantine, parent.as_ref(), 0, transactions.clone()).header().clone();
        header.epoch = Epoch(epoch.into());
        let body = self.stage.make_from(header, transactions);
        self.stage.monitor.translation.body(&body)
    }

    /// Signs a message. For an honest validator, that yields the same bytes as when its core signed the payload.
    fn sign(&mut self, signer: usize, unsigned: Unsigned) -> Message {
        if signer == self.byzantine {
            return self.stage.forge(signer, unsigned);
        }
        unsigned.sign(
            self.stage.setup.context.chain,
            ValidatorIndex(signer as u16),
            &consensus_key(signer as u16),
        )
    }

    fn tell(&mut self, seat: usize, signer: usize, unsigned: Unsigned) {
        let message = self.sign(signer, unsigned);
        self.stage.tell(&[seat], signer, &message);
    }

    fn unsigned(&self, vote: Vote) -> Unsigned {
        let body = self.body(vote.block).expect("a vote is for a block that was made");
        let epoch = Epoch(vote.epoch.into());
        let view = View(vote.view.into());
        let height = body.height();
        let block = body.hash();
        match vote.kind {
            Kind::Proposal => Unsigned::Proposal(epoch, view, body),
            Kind::Prepare => Unsigned::Prepare(PrepareVote { epoch, view, height, block }),
            Kind::Commit => Unsigned::Commit(CommitVote {
                epoch,
                view,
                height,
                block,
                result: self.stage.result_of(block),
            }),
        }
    }

    /// Delivers the signatures that exist for a proposal or vote.
    fn tell_votes(&mut self, seat: usize, vote: Vote) {
        let primary = self.network().primary(vote.epoch, vote.view);
        for signer in (0..4).filter(|signer| vote.kind != Kind::Proposal || *signer == primary) {
            if self.network().has_sent(signer, model::Message::Vote(vote)) {
                self.tell(seat, signer, self.unsigned(vote));
            }
        }
    }

    /// Adds the Byzantine validator's signature to a vote, and returns the vote's view and block.
    fn complete(&mut self, vote: Vote) -> Option<(u64, SealedBlock)> {
        self.sign(self.byzantine, self.unsigned(vote));
        Some((vote.view.into(), self.body(vote.block)?))
    }

    fn certificate(&mut self, vote: Vote) -> Option<CommitCertificate> {
        self.complete(vote).and_then(|(view, body)| self.stage.certificate(view, &body))
    }

    /// Returns the blocks above a replica's tip that lead to `block`, from the highest down.
    fn path(&self, seat: usize, block: Block) -> Vec<Block> {
        self.network()
            .ancestry(block)
            .take_while(|block| u64::from(block.height) > self.stage.tip(seat))
            .collect()
    }

    /// Delivers the Commits for a block, and then their certificate with the blocks that it proves.
    fn tell_committed(&mut self, seat: usize, vote: Vote) {
        self.tell_votes(seat, vote);
        let Some(certificate) = self.certificate(vote) else { return };
        self.shown.push((seat, vote));
        self.stage.tell(&[seat], self.byzantine, &Message::Certificate(Arc::new(certificate.clone())));
        let bodies: Vec<_> =
            self.path(seat, vote.block).into_iter().filter_map(|block| self.body(block)).collect();
        for block in bodies {
            self.stage
                .step(seat, Input::Certified { block, certificate: Verified::vouched(certificate.clone()) });
        }
    }

    /// Delivers the blocks and proposals that lead up to the block of a vote, because a restart may have lost them.
    fn tell_chain(&mut self, seat: usize, vote: Vote) {
        let anchor = self.stage.replica(seat).anchor().height.0;
        for block in self.path(seat, vote.block) {
            if u64::from(block.height) > anchor {
                self.tell_votes(seat, Vote { kind: Kind::Proposal, block, ..vote });
            } else if let Some(body) = self.body(block) {
                self.stage.step(seat, Input::Block(body));
            }
        }
    }

    /// Delivers the commit certificate that a replica must hold before an action. That may move its tip.
    pub(super) fn prepare_for(&mut self, seat: usize, action: &Action) {
        let real = self.stage.replica(seat);
        let epoch = real.epoch().0 as model::Epoch;
        let view = real.view().0 as model::View;
        let anchor = real.anchor();
        // R7: a second block above the anchor needs a C of the view.
        let opens_window = |height: model::Height| {
            self.network()
                .certificates(epoch, Kind::Commit, view)
                .next()
                .filter(|_| u64::from(height) > anchor.height.0 + 1)
        };
        let needed = match action {
            Action::Propose { parent } => opens_window(parent.height + 1),
            Action::Prepare(vote) | Action::Commit { vote, .. } => opens_window(vote.block.height),
            Action::ViewChange(view_change) => view_change.committed,
            _ => None,
        };
        if let Some(certificate) = needed {
            self.tell_committed(seat, certificate);
            self.read_mail();
        }
    }

    /// Delivers the inputs that trigger an action.
    pub(super) fn cause(&mut self, seat: usize, action: &Action) {
        match action {
            Action::Propose { .. } => self.stage.submit(&[seat]),
            Action::Prepare(vote) => self.tell_chain(seat, *vote),
            Action::Commit { prepared, .. } => {
                self.tell_chain(seat, *prepared);
                // A restart loses the certificates for the lower blocks, whose Commits must come first (R15).
                for block in self.path(seat, prepared.block).into_iter().skip(1).chain([prepared.block]) {
                    self.tell_votes(seat, Vote { block, ..*prepared });
                }
            }
            Action::Finalize { certificate, .. } => self.tell_committed(seat, *certificate),
            Action::ViewChange(view_change) => {
                self.asks += 1;
                let epoch = Epoch(view_change.epoch.into());
                let target = View(view_change.target.into());
                let ask = Ask { epoch, target, counter: AskCounter { start: 1, sequence: self.asks } };
                others(seat).for_each(|signer| self.tell(seat, signer, Unsigned::Ask(ask)));
            }
            Action::Enter(new_view) => self.tell_new_view(seat, new_view),
            Action::Restart { tip } => {
                if self.loses_vote_logs {
                    self.stage.lose_disk(seat);
                } else if u64::from(tip.height) < self.stage.tip(seat) {
                    self.stage.lose_ledger(seat);
                }
                self.stage.lose_power(&[seat]);
                self.stage.restart(seat);
            }
            Action::Lease(_) | Action::NextEpoch => {}
        }
        self.read_mail();
    }

    /// Returns the signed form of a ViewChange. The Byzantine validator signs its own now.
    fn view_change(
        &mut self,
        context: &EpochContext,
        signer: usize,
        of: model::ViewChange,
    ) -> Arc<ViewChange> {
        if signer == self.byzantine {
            let committed = of.committed.and_then(|vote| self.certificate(vote));
            let prepared = of.prepared.and_then(|vote| self.complete(vote));
            let prepared = prepared.and_then(|(view, body)| self.stage.prepared(view, &body));
            self.sign(signer, forge::view_change(context, View(of.target.into()), committed, prepared));
        }
        self.stage
            .checker
            .view_change(signer, context.epoch, of.target.into())
            .expect("the ViewChange was signed")
    }

    /// Delivers a NewView. An honest primary receives the ViewChanges instead, and builds the NewView itself.
    fn tell_new_view(&mut self, seat: usize, new_view: &NewView) {
        let context = self.stage.actor(seat).context.clone();
        let epoch = context.epoch.0 as model::Epoch;
        let primary = self.network().primary(epoch, new_view.view);
        let claims = new_view.view_changes.iter().flat_map(|(_, view_change)| view_change.committed);
        let is_adopted = |c: &Vote| [new_view.committed(), new_view.maximum()].contains(&Some(*c));
        self.shown.extend(claims.filter(is_adopted).map(|c| (seat, c)));
        if let Some(message) = self.new_views.get(&(epoch, new_view.view)).cloned() {
            return self.stage.tell(&[seat], primary, &message);
        }
        let signed =
            new_view.view_changes.iter().map(|(signer, of)| self.view_change(&context, *signer, *of));
        let signed: Vec<_> = signed.collect();
        if primary == self.byzantine {
            let message = self.stage.forge_new_view(primary, new_view.view.into(), &signed);
            return self.stage.tell(&[seat], primary, &message);
        }
        for view_change in signed {
            self.stage.tell(&[seat], self.byzantine, &Message::ViewChange(view_change));
        }
    }

    /// Answers the Recalls that replicas have sent (R47), keeps their NewViews, and drops all other messages.
    fn read_mail(&mut self) {
        let mut recalls = Vec::new();
        for letter in &self.stage.mail {
            match &letter.content {
                Content::Message(Message::Recall(recall)) => recalls.push((letter.from, recall.payload)),
                Content::Message(message @ Message::NewView(new_view)) => {
                    let key =
                        (new_view.contents.epoch.0 as model::Epoch, new_view.contents.view.0 as model::View);
                    if self.network().primary(key.0, key.1) != self.byzantine {
                        self.new_views.insert(key, message.clone());
                    }
                }
                _ => {}
            }
        }
        self.stage.lose(&all());
        recalls.dedup();
        for (seat, recall) in recalls {
            let newest = Newest { asker: ValidatorIndex(seat as u16), recall, seen: NewestSigned::default() };
            others(seat)
                .for_each(|signer| self.tell(seat, signer, Unsigned::Newest(Box::new(newest.clone()))));
        }
    }
}

/// Returns two validators other than `seat`. They are f + 1, and a quorum together with `seat`.
fn others(seat: usize) -> impl Iterator<Item = usize> {
    [seat + 1, seat + 2].into_iter().map(|other| other % 4)
}
