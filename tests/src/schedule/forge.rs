//! Builds the messages of a Byzantine validator: anything that its key can sign, and any certificate that can
//! be assembled from all existing signatures, which it all sees.

use super::actor::START;
use super::executor::{chained, transfer};
use super::letter::{Kind, of};
use super::stage::Stage;
use crate::forge;
use quorate_consensus::message::{Ask, AskCounter, Newest, NewestSigned, Status, ViewChange};
use quorate_consensus::{EpochContext, Message, SealedBlock, Unsigned};
use quorate_types::block::transactions_root;
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::codec::List;
use quorate_types::rules::RULES_LATEST;
use quorate_types::validator::fixture::consensus_key;
use quorate_types::{
    Block, BlockHash, CommitCertificate, Header, PreparedCertificate, ResultHash, TimestampMs, Transaction,
    ValidatorIndex, View,
};
use std::sync::Arc;

fn index(seat: usize) -> ValidatorIndex {
    ValidatorIndex(u16::try_from(seat).unwrap_or(u16::MAX))
}

impl Stage {
    /// The latest epoch that an honest validator is in.
    fn context(&self) -> EpochContext {
        let contexts = self.actors.values().map(|actor| &actor.context);
        contexts.max_by_key(|context| context.epoch).unwrap_or(&self.setup.context).clone()
    }

    /// Signs a message as a Byzantine validator, which uses one key in all epochs.
    pub(super) fn forge(&mut self, seat: usize, unsigned: Unsigned) -> Message {
        assert!(!self.actors.contains_key(&seat), "the honest sign what their cores say");
        let signer = index(seat);
        let message = unsigned.sign(self.setup.context.chain, signer, &consensus_key(signer.0));
        self.checker.signed(seat, false, &message);
        self.monitor.translation.signed(seat, &message);
        message
    }

    /// Delivers a message to the given validators immediately.
    pub fn tell(&mut self, to: &[usize], from: usize, message: &Message) {
        for seat in to {
            self.note(|| format!("{from} ⇒ {seat}  by hand"));
            self.hear(*seat, from, message.clone());
        }
    }

    /// Queues a message for the given validators. It arrives when the script delivers it.
    pub(super) fn send(&mut self, from: usize, to: &[usize], message: &Message) {
        for seat in to {
            self.mail_to(from, *seat, super::letter::Content::Message(message.clone()));
        }
    }

    /// Makes validator `from` resend a message to the given validators periodically while the test script
    /// advances time.
    pub fn keeps_saying(&mut self, from: usize, to: &[usize], message: Message) {
        self.repeated.push((from, to.to_vec(), message));
    }

    /// A Prepare of a Byzantine validator.
    pub fn forge_prepare(&mut self, seat: usize, view: u64, block: &SealedBlock) -> Message {
        let epoch = block.header().epoch;
        let height = block.height();
        let vote = PrepareVote { epoch, view: View(view), height, block: block.hash() };
        self.forge(seat, Unsigned::Prepare(vote))
    }

    /// A Commit of a Byzantine validator, with the correct execution result.
    pub fn forge_commit(&mut self, seat: usize, view: u64, block: &SealedBlock) -> Message {
        let epoch = block.header().epoch;
        let height = block.height();
        let result = self.result_of(block.hash());
        let vote = CommitVote { epoch, view: View(view), height, block: block.hash(), result };
        self.forge(seat, Unsigned::Commit(vote))
    }

    /// A proposal of a Byzantine primary.
    pub fn forge_proposal(&mut self, seat: usize, view: u64, block: &SealedBlock) -> Message {
        self.forge(seat, Unsigned::Proposal(block.header().epoch, View(view), block.clone()))
    }

    /// Makes a Byzantine primary lead the validators `with` to prepare its block, and signs its own Commit.
    /// The Commits that those validators may then sign complete a commit certificate.
    pub fn forge_round(&mut self, primary: usize, view: u64, block: &SealedBlock, with: &[usize]) {
        let proposal = self.forge_proposal(primary, view, block);
        let prepare = self.forge_prepare(primary, view, block);
        self.tell(with, primary, &proposal);
        self.tell(with, primary, &prepare);
        self.run(&of(&[Kind::Prepare]).view(view).among(with));
        self.forge_commit(primary, view, block);
    }

    /// Signs a Byzantine validator's request (`Ask`) for a change to the view `target`.
    pub fn forge_ask(&mut self, seat: usize, target: u64, sequence: u64) -> Message {
        let epoch = self.context().epoch;
        let counter = AskCounter { start: 1, sequence };
        self.forge(seat, Unsigned::Ask(Ask { epoch, target: View(target), counter }))
    }

    /// Signs a Byzantine validator's periodic `Status` message, which reports `view` and the tip of the
    /// honest validator `like`.
    pub fn forge_status(&mut self, seat: usize, view: u64, like: usize) -> Message {
        let tip = self.replica(like).tip().clone();
        let epoch = self.epoch(like);
        let view = View(view);
        let tip_block = tip.block;
        let tip = tip.height;
        self.forge(seat, Unsigned::Status(Status { epoch, view, tip, tip_block, prepared: tip }))
    }

    /// Signs a Byzantine validator's response to a `Recall` (a request for one's own earlier messages). The
    /// response claims that the restarted validator `asker` has signed nothing (R47).
    ///
    /// # Panics
    /// Panics if `asker` has sent no `Recall`.
    pub fn forge_newest(&mut self, seat: usize, asker: usize) -> Message {
        let recall = self.checker.recall(asker).expect("it asked");
        let newest = Newest { asker: index(asker), recall, seen: NewestSigned::default() };
        self.forge(seat, Unsigned::Newest(Box::new(newest)))
    }

    /// Signs a Byzantine validator's ViewChange that claims the given certificates.
    pub fn forge_view_change(
        &mut self,
        seat: usize,
        target: u64,
        committed: Option<CommitCertificate>,
        prepared: Option<PreparedCertificate>,
    ) -> Arc<ViewChange> {
        let context = self.context();
        let claims = forge::view_change(&context, View(target), committed, prepared);
        match self.forge(seat, claims) {
            Message::ViewChange(view_change) => view_change,
            other => unreachable!("a ViewChange, not {other:?}"),
        }
    }

    /// Signs a Byzantine primary's NewView for the given ViewChanges, which must be sorted by validator
    /// index.
    ///
    /// # Panics
    /// Panics if `from` is empty.
    pub fn forge_new_view(&mut self, seat: usize, view: u64, from: &[Arc<ViewChange>]) -> Message {
        let epoch = from.first().expect("a ViewChange").claims.payload.epoch;
        let contents = forge::new_view(epoch, View(view), from).expect("few of them");
        self.forge(seat, Unsigned::NewView(contents))
    }

    /// The ViewChange that a validator signed for the view `target`.
    ///
    /// # Panics
    /// Panics if the validator signed no such ViewChange.
    #[must_use]
    pub fn view_change_of(&self, seat: usize, target: u64) -> Arc<ViewChange> {
        self.checker.view_change(seat, self.context().epoch, target).expect("signed")
    }

    /// Assembles the prepared certificate for a block in `view` from all existing signatures, if they
    /// suffice.
    #[must_use]
    pub fn prepared(&self, view: u64, block: &SealedBlock) -> Option<PreparedCertificate> {
        self.checker.prepared(view, block.hash())
    }

    /// Assembles the commit certificate for a block in `view` from all existing signatures, if they suffice.
    #[must_use]
    pub fn certificate(&self, view: u64, block: &SealedBlock) -> Option<CommitCertificate> {
        self.checker.certificate(view, block.hash())
    }

    /// The certificate of a view for a block, as a message.
    ///
    /// # Panics
    /// Panics if fewer than a quorum signed the Commit.
    #[must_use]
    pub fn certificate_message(&self, view: u64, block: &SealedBlock) -> Message {
        Message::Certificate(Arc::new(self.certificate(view, block).expect("signed by q")))
    }

    /// Builds a valid block with these transactions on `parent`, or on the start of the chain if that is
    /// `None`. Different values of `mark` give different sibling blocks.
    ///
    /// # Panics
    /// When there are too many transactions.
    pub fn make_block(
        &mut self,
        proposer: usize,
        parent: Option<&SealedBlock>,
        mark: u64,
        transactions: Vec<Transaction>,
    ) -> SealedBlock {
        let context = self.context();
        let (height, hash, time) = parent
            .map_or((context.start_height, context.start_block, START.0), |block| {
                (block.height(), block.hash(), block.header().timestamp_ms.0)
            });
        let header = Header {
            version: RULES_LATEST,
            height: height.next(),
            epoch: context.epoch,
            parent: hash,
            timestamp_ms: TimestampMs(time + 1 + mark),
            transactions_root: transactions_root(&transactions),
            transaction_count: u32::try_from(transactions.len()).expect("few of them"),
            parent_result: self.result_of(hash),
            proposer: index(proposer),
        };
        self.make_from(header, transactions)
    }

    /// Builds a block from a header and its transactions, and registers it with the checker.
    ///
    /// # Panics
    /// When the header does not bind the transactions.
    pub fn make_from(&mut self, header: Header, transactions: Vec<Transaction>) -> SealedBlock {
        let transactions = List::new(transactions).expect("few of them");
        let block = SealedBlock::new(Block { header, transactions }).expect("bound by the header");
        self.checker.made(&block);
        block
    }

    /// Returns the client's transaction with this nonce.
    #[must_use]
    pub fn transaction(&self, nonce: u64) -> Transaction {
        transfer(self.setup.context.chain, nonce)
    }

    /// Returns a block's execution result, from an honest validator's ledger or simulated by hashing.
    pub(super) fn result_of(&self, block: BlockHash) -> ResultHash {
        if block == self.setup.context.start_block {
            return self.setup.context.start_result;
        }
        let known = |actor: &super::actor::Actor| {
            actor.executor.reader()?.block_by_hash(block).ok()?.map(|committed| committed.result.hash())
        };
        if let Some(result) = self.actors.values().find_map(known) {
            return result;
        }
        let parent = self.checker.block(block).expect("made").header().parent;
        chained(self.result_of(parent), block)
    }
}
