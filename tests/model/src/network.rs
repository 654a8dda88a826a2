//! All blocks and signed messages that exist.
//!
//! A message is never removed, and a replica may act on it at any later time or never. This covers every pattern of
//! loss, delay, duplication and reordering.

use crate::message::{Block, Epoch, Height, Kind, Message, Seat, View, Vote};
use std::collections::BTreeMap;

/// A deliberate error in the model's rules, which shows that the search detects it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bug {
    /// The quorum is one too small (R2).
    SmallQuorum,
    /// A ViewChange need not report the sender's prepared certificate (R18).
    ForgetsPrepared,
    /// A restart empties the vote log (R14).
    LogNotDurable,
    /// The replicas do not prepare an anchor again (R20).
    AnchorNotPrepared,
    /// The timer of a view change counts only the validators that have exactly the same target (R28).
    TimerForExactView,
}

/// The place of a block in the tree of all blocks.
#[derive(Clone, Copy, Debug, Default)]
struct Node {
    block: Block,
    parent: Option<Block>,
    ends_epoch: bool,
}

/// The environment of the replicas. Sets of validators are bit masks, in which bit `i` stands for seat `i`.
#[derive(Clone, Debug)]
pub struct Network {
    /// The number of heights above the tip that may be in flight, W.
    pub window: Height,
    /// The number of validators in each epoch.
    pub sizes: Vec<usize>,
    /// The Byzantine validators that count as having signed every possible message.
    pub byzantine: u128,
    /// Whether every block counts as proposed in every view, as if all primaries were Byzantine.
    pub(crate) is_all_proposed: bool,
    pub(crate) bug: Option<Bug>,
    /// The signers of each message.
    pub(crate) sent: BTreeMap<Message, u128>,
    /// The blocks, indexed by id.
    tree: Vec<Node>,
}

impl Network {
    /// Creates a network without blocks, epochs or messages.
    #[must_use]
    pub const fn new(window: Height) -> Self {
        Self {
            window,
            sizes: Vec::new(),
            byzantine: 0,
            is_all_proposed: false,
            bug: None,
            sent: BTreeMap::new(),
            tree: Vec::new(),
        }
    }

    /// Adds a block whose parent is not known yet. The first block must be genesis.
    pub fn add_block(&mut self, height: Height) -> Block {
        let block = Block { height, id: self.tree.len() as u32 };
        self.tree.push(Node { block, ..Node::default() });
        block
    }

    /// Adds a new child of a block.
    pub(crate) fn add_child(&mut self, parent: Block) -> Block {
        let block = self.add_block(parent.height + 1);
        self.set_parent(block, parent);
        block
    }

    /// Records the parent of a block.
    pub fn set_parent(&mut self, block: Block, parent: Block) {
        self.tree[block.id as usize].parent = Some(parent);
    }

    /// Records that a block changes the validator set, and so is the last of its epoch (R45).
    pub fn set_ends_epoch(&mut self, block: Block) {
        self.tree[block.id as usize].ends_epoch = true;
    }

    /// Returns all blocks, in the order in which they were added.
    pub fn blocks(&self) -> impl Iterator<Item = Block> {
        self.tree.iter().map(|node| node.block)
    }

    /// Returns the parent of a block, if it is known.
    #[must_use]
    pub fn parent(&self, block: Block) -> Option<Block> {
        self.tree[block.id as usize].parent
    }

    pub(crate) fn ends_epoch(&self, block: Block) -> bool {
        self.tree[block.id as usize].ends_epoch
    }

    /// Returns a block and then its ancestors, down to genesis.
    pub fn ancestry(&self, block: Block) -> impl Iterator<Item = Block> {
        std::iter::successors(Some(block), |block| self.parent(*block))
    }

    /// Returns whether `block` is `ancestor` or descends from it.
    #[must_use]
    pub fn extends(&self, block: Block, ancestor: Block) -> bool {
        self.ancestry(block).find(|block| block.height <= ancestor.height) == Some(ancestor)
    }

    /// Returns whether two blocks lie on one chain.
    #[must_use]
    pub fn are_compatible(&self, one: Block, other: Block) -> bool {
        self.extends(one, other) || self.extends(other, one)
    }

    /// Returns the number of faulty validators that an epoch tolerates, f.
    pub(crate) fn tolerated(&self, epoch: Epoch) -> usize {
        (self.sizes[epoch as usize] - 1) / 3
    }

    /// Returns the quorum size of an epoch, q.
    pub(crate) fn quorum(&self, epoch: Epoch) -> usize {
        let quorum = (self.sizes[epoch as usize] + self.tolerated(epoch)) / 2 + 1;
        if self.bug == Some(Bug::SmallQuorum) { quorum - 1 } else { quorum }
    }

    pub(crate) fn is_quorum(&self, epoch: Epoch, signers: u128) -> bool {
        signers.count_ones() as usize >= self.quorum(epoch)
    }

    /// Returns the primary of a view.
    #[must_use]
    pub fn primary(&self, epoch: Epoch, view: View) -> Seat {
        (epoch as usize + view as usize) % self.sizes[epoch as usize]
    }

    /// Records that a validator has signed and sent a message.
    pub fn send(&mut self, seat: Seat, message: Message) {
        *self.sent.entry(message).or_default() |= 1 << seat;
    }

    fn signers(&self, message: Message) -> u128 {
        self.sent.get(&message).copied().unwrap_or(0) | self.byzantine
    }

    /// Returns whether a validator has signed a message.
    #[must_use]
    pub fn has_sent(&self, seat: Seat, message: Message) -> bool {
        self.signers(message) >> seat & 1 == 1
    }

    /// Returns whether the primary has proposed the block of a vote in the vote's view.
    #[must_use]
    pub fn is_proposed(&self, vote: Vote) -> bool {
        let proposal = Message::Vote(Vote { kind: Kind::Proposal, ..vote });
        self.is_all_proposed || self.has_sent(self.primary(vote.epoch, vote.view), proposal)
    }

    /// Returns whether a quorum has cast a vote, so that its certificate can be assembled (R2).
    #[must_use]
    pub fn is_certified(&self, vote: Vote) -> bool {
        self.is_quorum(vote.epoch, self.signers(Message::Vote(vote)))
    }

    /// Returns the votes of one epoch and kind that anybody has cast in view `since` or later, ordered by key.
    pub fn votes(&self, epoch: Epoch, kind: Kind, since: View) -> impl DoubleEndedIterator<Item = Vote> {
        let at = |view, block| Message::Vote(Vote { epoch, kind, view, block });
        let range = at(since, Block::default())..=at(View::MAX, Block { height: Height::MAX, id: u32::MAX });
        self.sent.range(range).filter_map(|(message, _)| match message {
            Message::Vote(vote) => Some(*vote),
            Message::ViewChange(_) => None,
        })
    }

    /// Returns the certificates of one epoch and kind in view `since` or later, ordered by key.
    pub fn certificates(
        &self,
        epoch: Epoch,
        kind: Kind,
        since: View,
    ) -> impl DoubleEndedIterator<Item = Vote> {
        self.votes(epoch, kind, since).filter(|vote| self.is_certified(*vote))
    }

    /// Returns a C of the epoch that commits a block, because it is for that block or a descendant (R22).
    pub(crate) fn proof(&self, epoch: Epoch, block: Block) -> Option<Vote> {
        self.certificates(epoch, Kind::Commit, 0).rfind(|c| self.extends(c.block, block))
    }
}
