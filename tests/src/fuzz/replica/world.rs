//! One fuzz run: three honest replicas with their drivers, and every message that was ever signed.

use super::disk::Committed;
use super::node::{Answer, Node, Wire};
use super::novelty::input_kind;
use super::oracle::Oracle;
use super::signing::{CHAIN, REPLICAS, Signing};
use super::{Reach, Watch};
use crate::fuzz::script::Script;
use quorate_consensus::message::verify;
use quorate_consensus::{Effect, Input, Message, Peer, SealedBlock, Verified};
use quorate_types::{BlockHash, Epoch, Height, ResultHash, Transaction, ValidatorIndex};
use std::collections::BTreeMap;

/// Maximum number of effects of one step. It covers a window of 8 heights and the largest retransmission to a
/// lagging peer, with a margin, plus two votes for each remembered height when a slow disk finally responds.
const EFFECTS_MAX: usize = 64 + 2 * 128;
/// Maximum number of consecutive I/O responses (disk, executor, mempool) to one replica while no time passes
/// and no message arrives.
const ANSWERS_MAX: usize = 512;
/// Capacity of a node's inbox. Further messages and blocks are dropped, as a network would drop them.
const INBOX_MAX: usize = 256;
/// Maximum number of blocks in one response to a node that is catching up.
const SYNC_BLOCKS_MAX: usize = 8;

#[derive(Debug)]
pub(super) struct World {
    pub(super) signing: Signing,
    pub(super) byzantine: usize,
    pub(super) nodes: Vec<Node>,
    pub(super) now_ms: u64,
    /// Every message that an honest or Byzantine replica signed and sent.
    pub(super) history: Vec<Message>,
    /// Every block that was proposed.
    pub(super) blocks: Vec<SealedBlock>,
    pub(super) by_hash: BTreeMap<BlockHash, SealedBlock>,
    pub(super) results: BTreeMap<BlockHash, ResultHash>,
    pub(super) oracle: Oracle,
    pub(super) transactions: &'static [Transaction],
    batches: usize,
    /// A block whose height is a multiple of this number may end its epoch. 0 disables epoch changes.
    epoch_heights: u64,
    pub(super) watch: Watch,
    pub(super) reach: Reach,
    /// The only node that may lose its chain. If two could, a committed block might be lost everywhere.
    chain_lost: Option<usize>,
}

impl World {
    /// Creates a run. The first input bytes choose the Byzantine replica, the number of heights in flight,
    /// the epoch length and the clock skews.
    pub(super) fn new(script: &mut Script<'_>, signing: Signing) -> Self {
        let byzantine = script.below(REPLICAS);
        let window = [1, 2, 4, 8][script.below(4)];
        let epoch_heights = [0, 0, 3, 2][script.below(4)];
        let skews = script.byte();
        let mut world = Self {
            signing,
            byzantine,
            nodes: Vec::new(),
            now_ms: 0,
            history: Vec::new(),
            blocks: Vec::new(),
            by_hash: BTreeMap::new(),
            results: BTreeMap::from([(CHAIN.genesis_block(), ResultHash::default())]),
            oracle: Oracle::new(byzantine),
            transactions: super::blocks::transactions(),
            batches: 0,
            epoch_heights,
            watch: Watch::default(),
            reach: Reach::default(),
            chain_lost: None,
        };
        let hour: i64 = 3_600_000;
        let mut all = Vec::new();
        for (place, seat) in (0..REPLICAS).filter(|seat| *seat != byzantine).enumerate() {
            let skew_ms = [0, hour, -hour, 5][usize::from(skews >> (2 * place) & 3)];
            let skew_ms = if skews >> 6 == 3 { skew_ms } else { 0 };
            let (node, effects) = Node::new(seat, window, skew_ms);
            world.nodes.push(node);
            all.push(effects);
        }
        for (node, effects) in all.into_iter().enumerate() {
            world.carry_out(node, effects);
        }
        world
    }

    /// Passes one input to a node's consensus core and carries out the effects.
    pub(super) fn step(&mut self, node: usize, input: Input) {
        let now = self.nodes[node].now(self.now_ms);
        let view = self.nodes[node].replica.view();
        let kind = input_kind(&input);
        let effects = self.nodes[node].replica.step(now, input);
        let replica = &self.nodes[node].replica;
        if let Some(novelty) = &mut self.watch.novelty {
            novelty.note(kind, &effects, replica);
        }
        if replica.view() > view && usize::from(replica.primary().0) == self.byzantine {
            self.reach.byzantine_views += 1;
        }
        self.note_reach(node);
        self.carry_out(node, effects);
    }

    /// Ticks a node, and asserts that its next deadline then lies in the future.
    pub(super) fn tick(&mut self, node: usize) {
        self.step(node, Input::Tick);
        let deadline = self.nodes[node].replica.deadline();
        let now = self.nodes[node].now(self.now_ms).time;
        assert!(
            deadline.is_none_or(|at| at > now),
            "{node} wants to be ticked at {deadline:?}, it is {now:?}"
        );
    }

    /// Advances the clock to the earliest deadline of these nodes and ticks those that are due.
    pub(super) fn tick_at_deadline(&mut self, mask: u8) {
        let due = |world: &Self, node: usize| world.nodes[node].replica.deadline().map(|at| at.0);
        let Some(earliest) = self.masked(mask).filter_map(|node| due(self, node)).min() else { return };
        self.now_ms = self.now_ms.max(earliest);
        for node in self.masked(mask).collect::<Vec<_>>() {
            if due(self, node).is_some_and(|at| at <= self.now_ms) {
                self.tick(node);
            }
        }
    }

    /// Returns the nodes that a three-bit mask selects. An empty mask selects all.
    pub(super) fn masked(&self, mask: u8) -> impl Iterator<Item = usize> + use<> {
        let mask = if mask & 7 == 0 { 7 } else { mask & 7 };
        (0..self.nodes.len()).filter(move |node| mask >> node & 1 == 1)
    }

    /// Returns the node of a validator index, or `None` for the Byzantine validator.
    pub(super) fn in_seat(&self, seat: ValidatorIndex) -> Option<usize> {
        self.nodes.iter().position(|node| node.seat == usize::from(seat.0))
    }

    /// Crashes and restarts a node. It may lose part of its chain, but never its vote log.
    pub(super) fn restart(&mut self, node: usize, lose_chain: bool, script: &mut Script<'_>) {
        self.reach.restarts += 1;
        if lose_chain && *self.chain_lost.get_or_insert(node) == node {
            let kept = script.below(1 + self.nodes[node].disk.chain().len());
            self.nodes[node].disk.lose_chain(kept);
        }
        let effects = self.nodes[node].restart(self.now_ms, script);
        self.carry_out(node, effects);
    }

    /// Delivers the I/O response (disk, executor, mempool) at index `place` of a node's queue to its
    /// consensus core.
    pub(super) fn answer(&mut self, node: usize, place: usize) {
        let Some(answer) = self.nodes[node].answers.remove(place) else { return };
        let input = match answer {
            Answer::Input(input) => *input,
            Answer::Pending => Input::Pending(self.nodes[node].pending),
            Answer::Synced(count, id) => {
                self.nodes[node].disk.sync_records(count);
                Input::Persisted(id)
            }
            Answer::BodySynced(hash) => {
                self.nodes[node].disk.sync_body(hash);
                Input::BodyStored(hash)
            }
            Answer::ChainSynced(count) => return self.nodes[node].disk.sync_chain(count),
            Answer::EpochStarts(context) => self.nodes[node].start_epoch(context),
        };
        self.step(node, input);
    }

    /// Delivers all of a node's pending I/O responses (disk, executor, mempool) to its consensus core in
    /// order, including those that result from them.
    pub(super) fn answer_all(&mut self, node: usize) {
        for _ in 0..ANSWERS_MAX {
            if self.nodes[node].answers.is_empty() {
                return;
            }
            self.answer(node, 0);
        }
        assert!(self.nodes[node].answers.is_empty(), "{node} never comes to rest");
    }

    /// Delivers the item at index `place` of a node's inbox.
    pub(super) fn deliver(&mut self, node: usize, place: usize) {
        let Some(wire) = self.nodes[node].inbox.remove(place) else { return };
        match wire {
            Wire::Message(number) => self.hear(node, number),
            Wire::Block(block) => self.step(node, Input::Block(block)),
            Wire::Certified(block, certificate) => {
                if certificate.epoch == self.nodes[node].replica.epoch() {
                    let certificate = Verified::vouched(certificate);
                    self.step(node, Input::Certified { block, certificate });
                }
            }
        }
    }

    /// Delivers message `number` of the run's list of sent messages to a node. It must be a message that a
    /// real node would pass on to its consensus core.
    pub(super) fn hear(&mut self, node: usize, number: usize) {
        let Some(message) = self.history.get(number).cloned() else { return };
        let context = self.nodes[node].context();
        if message.epoch() != context.epoch {
            let seat = message.signer(context).map_or(self.byzantine as u16, |signer| signer.0);
            let epoch = message.epoch();
            return self.step(node, Input::OtherEpoch { peer: Peer(u64::from(seat)), epoch });
        }
        let verified = match self.signing {
            Signing::Vouched => Verified::vouched(message),
            Signing::Real => match verify(message.clone(), context) {
                Ok(verified) => verified,
                Err(error) => panic!("a message that this network can send is refused: {error}: {message:?}"),
            },
        };
        self.step(node, Input::Message(verified));
    }

    /// Delivers I/O responses and messages to the nodes in `mask` until none remain, or `most` were
    /// delivered.
    pub(super) fn settle(&mut self, mask: u8, most: usize) {
        let mut left = most;
        while left > 0 {
            let before = left;
            for node in self.masked(mask) {
                self.answer_all(node);
                while left > 0 && !self.nodes[node].inbox.is_empty() {
                    self.deliver(node, 0);
                    left -= 1;
                    self.answer_all(node);
                }
            }
            if left == before {
                return;
            }
        }
    }

    /// Appends a message to the run's list of all sent messages, and returns its index.
    pub(super) fn note(&mut self, message: Message) -> usize {
        if let Message::Proposal(proposal) = &message {
            self.know(&proposal.block.clone());
        }
        self.history.push(message);
        self.history.len() - 1
    }

    pub(super) fn know(&mut self, block: &SealedBlock) {
        if self.by_hash.insert(block.hash(), block.clone()).is_none() {
            self.blocks.push(block.clone());
            self.oracle.block(block);
        }
    }

    pub(super) fn send(&mut self, node: usize, wire: Wire) {
        let inbox = &mut self.nodes[node].inbox;
        if inbox.len() < INBOX_MAX {
            inbox.push_back(wire);
        }
    }

    /// Sends node `to` the blocks above its tip that node `from` has committed.
    pub(super) fn send_certified(&mut self, from: usize, to: usize) {
        let above = self.nodes[to].disk.chain().len();
        let blocks = self.nodes[from].disk.chain().iter().skip(above).take(SYNC_BLOCKS_MAX);
        let some: Vec<_> = blocks.map(|c| Wire::Certified(c.block.clone(), c.certificate.clone())).collect();
        some.into_iter().for_each(|wire| self.send(to, wire));
    }

    /// Computes a block's simulated execution result by hashing the block with its parent's result.
    pub(super) fn execute(&mut self, block: &SealedBlock) -> ResultHash {
        let Some(parent) = self.results.get(&block.header().parent) else {
            panic!("height {} is executed before its parent", block.height());
        };
        let result = ResultHash(*blake3::hash(&[parent.0, block.hash().0].concat()).as_bytes());
        *self.results.entry(block.hash()).or_insert(result)
    }

    /// Returns whether the block is the last of its epoch (R45).
    pub(super) fn ends_epoch(&self, block: &SealedBlock) -> bool {
        let heights = self.epoch_heights;
        heights > 0 && block.height().0.is_multiple_of(heights) && block.hash().0[0].is_multiple_of(2)
    }

    /// Returns up to two transactions for the next block, and occasionally none.
    pub(super) fn batch(&mut self) -> Vec<Transaction> {
        self.batches += 1;
        let from = self.batches % (self.transactions.len() + 1);
        self.transactions[from..].iter().take(2).cloned().collect()
    }

    /// Performs and checks the work outside the consensus core when a node commits a block, such as storing
    /// it.
    pub(super) fn commit(&mut self, node: usize, committed: Committed) {
        let block = committed.block.clone();
        let result = committed.result;
        let height = block.height();
        let hash = block.hash();
        let place = &mut self.nodes[node];
        assert_eq!(height.0, place.disk.chain().len() as u64 + 1, "{node} commits out of order");
        assert!(place.executed.contains(&hash), "{node} commits height {height} before it is executed");
        let ends_epoch = committed.ends_epoch;
        if !block.block().transactions.is_empty() {
            place.batch_committed();
        }
        let count = place.disk.write_block(committed);
        place.drop_other_executions(&block);
        place.answers.push_back(Answer::ChainSynced(count));
        place.answers.push_back(Answer::Pending);
        if ends_epoch {
            let context = place.next_context();
            place.answers.push_back(Answer::EpochStarts(context));
        }
        self.oracle.committed(self.nodes[node].seat, height, hash, result);
    }

    fn note_reach(&mut self, node: usize) {
        let replica = &self.nodes[node].replica;
        self.reach.height = self.reach.height.max(replica.tip().height.0);
        self.reach.epoch = self.reach.epoch.max(replica.epoch().0);
        self.reach.view = self.reach.view.max(replica.view().0);
    }

    /// Asserts that one step of a consensus core returned a bounded number of effects, and records the
    /// effects if a log is kept.
    pub(super) fn account(&mut self, effects: &[Effect]) {
        assert!(effects.len() <= EFFECTS_MAX, "{} effects of one step: {:?}", effects.len(), kinds(effects));
        if let Some(log) = &mut self.watch.log {
            log.extend_from_slice(effects);
        }
    }

    /// Returns the epoch, view and tip height of the most advanced node.
    pub(super) fn place(&self) -> (Epoch, quorate_types::View, Height) {
        let of = |node: &Node| (node.replica.epoch(), node.replica.view(), node.replica.tip().height);
        self.nodes.iter().map(of).max().unwrap_or_default()
    }
}

/// Counts the effects that a consensus core returned, by kind.
fn kinds(effects: &[Effect]) -> BTreeMap<String, usize> {
    let mut kinds = BTreeMap::new();
    for effect in effects {
        let text = format!("{effect:?}");
        // For a message, this includes the kind of message.
        let kind: Vec<_> = text.split(|c: char| !c.is_alphanumeric()).take(3).collect();
        *kinds.entry(kind.join(" ")).or_default() += 1;
    }
    kinds
}
