//! The unsolicited messages of a Byzantine validator.

use super::{Attack, Means};
use crate::cluster::settings::MUCH;
use crate::network::wire_format::{BATCH_BYTES_MAX, Batch, Frame, Positions, Request};
use bytes::Bytes;
use quorate_consensus::message::{Ask, AskCounter, Recall, Status, Suspect};
use quorate_consensus::{Message, SealedBlock, Unsigned};
use quorate_p2p::FRAME_BYTES_MAX;
use quorate_types::block::transactions_root;
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::codec::{List, encode};
use quorate_types::instruction::Instruction;
use quorate_types::transaction::TransactionBody;
use quorate_types::{
    Block, BlockHash, Epoch, Header, Height, Nonce, ResultHash, TimestampMs, Transaction, TransactionId, View,
};
use rand::RngExt;
use std::time::Duration;
use tokio::time::sleep;

/// The pause between two rounds of small attack messages.
const PAUSE: Duration = Duration::from_millis(5);
/// The pause between two large attack messages.
const LONG_PAUSE: Duration = Duration::from_millis(60);
/// The maximum total size of the large attack messages, in bytes.
const LONG_BYTES_MAX: usize = MUCH as usize * 24 * 1024 * 1024;
/// The number of small frames that are sent in one burst.
const MANY: usize = MUCH as usize * 20;

/// Epoch, view, height and hash of a proposed block.
type Proposed = (Epoch, View, Height, BlockHash);

impl Means {
    /// Runs one attack until it is complete or the runtime shuts down.
    pub(super) async fn commit(self, misdeed: Attack) {
        match misdeed {
            Attack::TinyFrames => self.tiny_frames().await,
            Attack::LongFrames => self.long_frames(vec![1; FRAME_BYTES_MAX].into()).await,
            Attack::ForgedRelay => {
                let forged = self.forged(1_000, 3_800);
                self.long_frames(encode(&Frame::Transactions(forged)).into()).await;
            }
            Attack::ForgedGossip => self.forged_gossip().await,
            Attack::FalseHeights => self.false_heights().await,
            Attack::TwoVotes => self.two_votes().await,
            Attack::Impostor => self.impostor().await,
            Attack::TwoBlocks => self.two_blocks().await,
            Attack::Echo => self.echo().await,
            Attack::Chatter => self.chatter().await,
            Attack::RequestFlood => self.request_flood().await,
        }
    }

    fn say(&self, unsigned: Unsigned) {
        self.send_all(&self.signed(unsigned));
    }

    fn signed(&self, unsigned: Unsigned) -> Bytes {
        encode(&Frame::Consensus(unsigned.sign(self.chain, self.seat, &self.key))).into()
    }

    async fn tiny_frames(&self) {
        loop {
            for byte in 0..MANY {
                self.send_all(&vec![byte as u8; byte % 2].into());
            }
            sleep(PAUSE).await;
        }
    }

    async fn long_frames(&self, frame: Bytes) {
        for _ in 0..LONG_BYTES_MAX / frame.len() / self.others.len() {
            self.send_all(&frame);
            sleep(LONG_PAUSE).await;
        }
    }

    /// Builds transactions of an existing account with consecutive nonces and invalid signatures.
    fn forged(&self, count: u64, value_bytes: usize) -> Batch {
        let key = crate::cluster::members::client(1);
        let account = key.public().into();
        let one = |nonce| {
            let put = Instruction::PutData {
                namespace: account,
                key: quorate_types::codec::Bytes::new(vec![1]).unwrap(),
                value: quorate_types::codec::Bytes::new(vec![2; value_bytes]).unwrap(),
            };
            let body = TransactionBody::new(self.chain, account, Nonce(nonce), vec![put]).unwrap();
            let signature = quorate_types::Signature([nonce as u8; 64]);
            Transaction::with_signatures(body, vec![(key.public(), signature)]).unwrap()
        };
        Batch::new((0..count).map(one).collect()).unwrap()
    }

    async fn forged_gossip(&self) {
        for bytes in 0..usize::MAX {
            let _ = self.network.publish(encode(&self.forged(10, bytes % (BATCH_BYTES_MAX / 12))).into());
            sleep(PAUSE).await;
        }
    }

    /// Keeps reporting the same height as the other nodes, as an honest validator does.
    pub(super) async fn keep_up(self) {
        loop {
            if let Some(tip) = self.doors.furthest().map(|view| view.reader.tip()) {
                let epoch = tip.epoch;
                let view = View(0);
                let tip_block = tip.block;
                let tip = tip.height;
                let prepared = tip;
                self.say(Unsigned::Status(Status { epoch, view, tip, tip_block, prepared }));
            }
            sleep(10 * PAUSE).await;
        }
    }

    async fn false_heights(&self) {
        let mut random = self.random();
        loop {
            let tip = self.doors.furthest().map(|view| view.reader.tip().height.0).unwrap_or_default();
            let tip = Height([tip + random.random_range(1..50), u64::MAX / 2][random.random_range(0..2)]);
            let epoch = Epoch(0);
            let view = View(0);
            let tip_block = BlockHash(random.random());
            self.say(Unsigned::Status(Status { epoch, view, tip, tip_block, prepared: tip }));
            sleep(10 * PAUSE).await;
        }
    }

    /// Sends two conflicting votes, so that each half of the other validators receives a different one first.
    async fn two_votes(&self) {
        let mut random = self.random();
        let mut last = None;
        loop {
            let (epoch, view, height, block) = self.proposed(&mut last).await;
            let other = BlockHash(random.random());
            for (at, peer) in self.others.iter().enumerate() {
                let mut blocks = [block, other];
                blocks.rotate_left(at % 2);
                for block in blocks {
                    let prepare = PrepareVote { epoch, view, height, block };
                    let result = ResultHash(random.random());
                    let commit = CommitVote { epoch, view, height, block, result };
                    self.network.send(*peer, self.signed(Unsigned::Prepare(prepare)));
                    self.network.send(*peer, self.signed(Unsigned::Commit(commit)));
                }
            }
        }
    }

    /// Forges Prepare and Commit votes in the name of every validator, for an execution result that no node
    /// has computed.
    async fn impostor(&self) {
        let mut last = None;
        let result = ResultHash([9; 32]);
        loop {
            let (epoch, view, height, block) = self.proposed(&mut last).await;
            let prepare = Unsigned::Prepare(PrepareVote { epoch, view, height, block });
            let commit = Unsigned::Commit(CommitVote { epoch, view, height, block, result });
            for vote in [prepare, commit] {
                for validator in self.set.indices() {
                    let forged = vote.clone().sign(self.chain, validator, &self.key);
                    self.send_all(&encode(&Frame::Consensus(forged)).into());
                }
            }
        }
    }

    /// Waits for a block proposal other than `last` and returns it.
    async fn proposed(&self, last: &mut Option<Proposed>) -> Proposed {
        loop {
            sleep(PAUSE).await;
            let proposed = self.last_heard().into_iter().rev().find_map(|frame| match frame {
                Frame::Proposal(one) => Some((one.epoch, one.view, one.header.height, one.header.hash())),
                Frame::Consensus(Message::Proposal(one)) => {
                    Some((one.epoch, one.view, one.block.height(), one.block.hash()))
                }
                _ => None,
            });
            if let Some(new) = proposed.filter(|_| proposed != *last) {
                *last = proposed;
                return new;
            }
        }
    }

    /// Proposes two valid blocks in the first view, each to one half of the other validators.
    async fn two_blocks(&self) {
        loop {
            sleep(PAUSE).await;
            let Some(view) = self.doors.furthest() else { continue };
            let tip = view.reader.tip();
            if self.set.primary(tip.epoch, View(0)) != self.seat {
                return;
            }
            for (at, peer) in self.others.iter().enumerate() {
                let header = Header {
                    version: 1,
                    height: tip.height.next(),
                    epoch: tip.epoch,
                    parent: tip.block,
                    timestamp_ms: TimestampMs(tip.timestamp_ms.0 + 1 + at as u64 % 2),
                    transactions_root: transactions_root(&[]),
                    transaction_count: 0,
                    parent_result: tip.result.hash(),
                    proposer: self.seat,
                };
                let block = SealedBlock::new(Block { header, transactions: List::default() }).unwrap();
                self.network.send(*peer, self.signed(Unsigned::Proposal(tip.epoch, View(0), block)));
            }
            sleep(LONG_PAUSE).await;
        }
    }

    async fn echo(&self) {
        loop {
            let heard: Vec<_> = self.heard.lock().unwrap().iter().cloned().collect();
            heard.iter().for_each(|frame| self.send_all(frame));
            sleep(PAUSE).await;
        }
    }

    async fn chatter(&self) {
        let mut random = self.random();
        for sequence in 0..u64::MAX {
            let epoch = Epoch(0);
            let view = View(random.random_range(0..4));
            let counter = AskCounter { start: 1, sequence };
            self.say(Unsigned::Ask(Ask { epoch, target: view, counter }));
            let transaction = TransactionId(random.random());
            self.say(Unsigned::Suspect(Suspect { epoch, view, transaction }));
            self.say(Unsigned::Recall(Recall {
                epoch,
                start: sequence,
                clock: crate::runtime::clock::now(),
            }));
            sleep(PAUSE).await;
        }
    }

    async fn request_flood(&self) {
        let mut random = self.random();
        loop {
            for peer in self.others.clone() {
                let hash = BlockHash(random.random());
                let asked = match random.random_range(0..5) {
                    0 => Request::Hello,
                    4 => Request::Range { from: Height(1), to: Height(u64::MAX), bytes: u32::MAX },
                    1 => Request::Blocks(Height(1)),
                    2 => Request::Body(hash),
                    _ => Request::Transactions(hash, Positions::new((0..10_000).collect()).unwrap()),
                };
                let network = self.network.clone();
                tokio::spawn(async move { network.request(peer, encode(&asked).into()).await.map(drop) });
            }
            sleep(PAUSE).await;
        }
    }
}
