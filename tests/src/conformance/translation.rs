//! Translates the blocks, messages, effects and vote logs of real replicas into those of the model.

use quorate_consensus::message::{Anchor, AnchorKind, NewView, ViewChangeClaims};
use quorate_consensus::{
    DurableState, Effect, EpochContext, Message, Outgoing, Record, SealedBlock, Unsigned,
};
use quorate_model::{self as model, Action, Block, Kind, Network, ViewChange, Vote, VoteLog};
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::{BlockHash, Epoch, Height, View};
use std::collections::BTreeMap;

/// Converts an epoch, view or height. Only Byzantine validators name values that do not fit.
pub(super) fn narrow(number: u64) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

/// The model's view of a run.
pub(crate) struct Translation {
    /// The blocks, and the messages that were signed and sent.
    pub(crate) network: Network,
    /// The model's block for each hash and height. A Byzantine vote may combine a hash with a wrong height.
    blocks: BTreeMap<(BlockHash, Height), Block>,
    /// The hashes of the model's blocks, indexed by id.
    hashes: Vec<BlockHash>,
}

impl Translation {
    pub(super) fn new(window: u64) -> Self {
        Self { network: Network::new(narrow(window)), blocks: BTreeMap::new(), hashes: Vec::new() }
    }

    pub(super) fn add_epoch(&mut self, context: &EpochContext) {
        if self.network.sizes.len() as u64 == context.epoch.0 {
            self.network.sizes.push(context.set.validators().len());
            self.start_of(context);
        }
    }

    /// Returns the last block before an epoch.
    pub(super) fn start_of(&mut self, context: &EpochContext) -> Block {
        self.block(context.start_height, context.start_block)
    }

    pub(super) fn block(&mut self, height: Height, hash: BlockHash) -> Block {
        *self.blocks.entry((hash, height)).or_insert_with(|| {
            self.hashes.push(hash);
            self.network.add_block(narrow(height.0))
        })
    }

    /// Returns the hash of a block of the model.
    pub(crate) fn hash(&self, block: Block) -> BlockHash {
        self.hashes[block.id as usize]
    }

    /// Translates a block, and records its parent.
    pub(crate) fn body(&mut self, body: &SealedBlock) -> Block {
        let block = self.block(body.height(), body.hash());
        if body.height() > Height::ZERO {
            let parent = self.block(body.height().previous(), body.header().parent);
            self.network.set_parent(block, parent);
        }
        block
    }

    pub(super) fn ends_epoch(&mut self, hash: BlockHash) {
        for (_, block) in self.blocks.range((hash, Height::ZERO)..=(hash, Height(u64::MAX))) {
            self.network.set_ends_epoch(*block);
        }
    }

    fn vote(&mut self, kind: Kind, epoch: Epoch, view: View, (height, hash): (Height, BlockHash)) -> Vote {
        Vote { epoch: narrow(epoch.0), kind, view: narrow(view.0), block: self.block(height, hash) }
    }

    fn proposal(&mut self, epoch: Epoch, view: View, body: &SealedBlock) -> Vote {
        self.body(body);
        self.vote(Kind::Proposal, epoch, view, (body.height(), body.hash()))
    }

    fn prepare(&mut self, vote: &PrepareVote) -> Vote {
        self.vote(Kind::Prepare, vote.epoch, vote.view, (vote.height, vote.block))
    }

    fn commit(&mut self, vote: &CommitVote) -> Vote {
        self.vote(Kind::Commit, vote.epoch, vote.view, (vote.height, vote.block))
    }

    fn view_change(&mut self, claims: &ViewChangeClaims) -> ViewChange {
        let ViewChangeClaims { epoch, target, committed: c, prepared } = *claims;
        ViewChange {
            epoch: narrow(epoch.0),
            target: narrow(target.0),
            prepared: prepared.map(|p| self.vote(Kind::Prepare, epoch, p.view, (p.height, p.block))),
            committed: c.view.map(|view| self.vote(Kind::Commit, epoch, view, (c.height, c.block))),
        }
    }

    pub(crate) fn new_view(&mut self, new_view: &NewView) -> model::NewView {
        let signed = new_view.contents.view_changes.iter();
        let view_changes = signed.map(|one| (one.signer.0.into(), self.view_change(&one.payload))).collect();
        model::NewView { view: narrow(new_view.contents.view.0), view_changes }
    }

    pub(crate) fn anchor(&mut self, anchor: Anchor) -> model::Anchor {
        let block = self.block(anchor.height, anchor.block);
        model::Anchor { block, is_prepared: anchor.kind == AnchorKind::Prepared }
    }

    /// Translates a message that a core asks to have signed, if the model has such messages.
    pub(super) fn unsigned(&mut self, unsigned: &Unsigned) -> Option<model::Message> {
        Some(match unsigned {
            Unsigned::Proposal(epoch, view, body) => model::Message::Vote(self.proposal(*epoch, *view, body)),
            Unsigned::Prepare(vote) => model::Message::Vote(self.prepare(vote)),
            Unsigned::Commit(vote) => model::Message::Vote(self.commit(vote)),
            Unsigned::ViewChange(claims, ..) => model::Message::ViewChange(self.view_change(claims)),
            _ => return None,
        })
    }

    /// Records that a validator has signed and sent a message.
    pub(crate) fn signed(&mut self, seat: usize, message: &Message) {
        let message = match message {
            Message::Proposal(one) => model::Message::Vote(self.proposal(one.epoch, one.view, &one.block)),
            Message::Prepare(vote) => model::Message::Vote(self.prepare(&vote.payload)),
            Message::Commit(vote) => model::Message::Vote(self.commit(&vote.payload)),
            Message::ViewChange(one) => model::Message::ViewChange(self.view_change(&one.claims.payload)),
            Message::NewView(new_view) => {
                // A Byzantine primary may publish its own ViewChange only here.
                let view_changes = self.new_view(new_view).view_changes;
                let Some((_, own)) = view_changes.into_iter().find(|(signer, _)| *signer == seat) else {
                    return;
                };
                model::Message::ViewChange(own)
            }
            _ => return,
        };
        self.network.send(seat, message);
    }

    /// Returns the action of the model that an effect stands for, if any.
    pub(super) fn action(&mut self, effect: &Effect) -> Option<Action> {
        Some(match effect {
            Effect::Persist(_, Record::Lease(_, _, height)) => Action::Lease(narrow(height.0)),
            Effect::Persist(_, Record::Prepare(vote)) => Action::Prepare(self.prepare(vote)),
            Effect::Persist(_, Record::Commit(vote, prepared)) => {
                Action::Commit { vote: self.commit(vote), prepared: self.prepare(&prepared.vote) }
            }
            Effect::Persist(_, Record::ViewChange(record)) => {
                Action::ViewChange(self.view_change(&record.claims))
            }
            Effect::Persist(_, Record::Entered(new_view)) => Action::Enter(self.new_view(new_view)),
            Effect::Broadcast(Outgoing::Own(Unsigned::Proposal(_, _, body))) => {
                Action::Propose { parent: self.block(body.height().previous(), body.header().parent) }
            }
            Effect::Commit { block, certificate, .. } => {
                Action::Finalize { block: self.body(block), certificate: self.commit(&certificate.vote()) }
            }
            _ => return None,
        })
    }

    /// Translates a vote log of the epoch that begins after the block `start`.
    pub(super) fn vote_log(&mut self, real: &DurableState, start: Block) -> VoteLog {
        let empty = VoteLog::new(narrow(real.epoch.0), start);
        let view_change = real.view_change.as_ref().filter(|record| record.claims.target > real.view);
        let by_height = |vote: Vote| (vote.block.height, vote.block);
        VoteLog {
            view: narrow(real.view.0),
            anchor: real
                .new_view
                .as_ref()
                .map_or(empty.anchor, |new_view| self.new_view(new_view).anchor(start)),
            prepares: real.prepares.values().map(|vote| by_height(self.prepare(vote))).collect(),
            commits: real.commits.values().map(|vote| by_height(self.commit(vote))).collect(),
            prepared: real.highest_prepared.as_ref().map(|prepared| self.prepare(&prepared.vote)),
            view_change: view_change.map(|record| self.view_change(&record.claims)),
            lease: real.lease.map_or(0, |height| narrow(height.0)),
            ..empty
        }
    }
}
