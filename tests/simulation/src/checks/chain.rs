//! The final chain, as the archive node serves it.

use super::model::Model;
use super::{observations, recovery};
use crate::Result;
use crate::world::World;
use crate::world::node::Node;
use crate::world::timeline::{count, fail, note, retry};
use quorate_rpc_types::At;
use quorate_rpc_types::block::{BlockResults, BlockView, CommittedView, TransactionView};
use quorate_types::{AccountId, Height};
use std::time::Duration;

/// All blocks up to the end of the network's recovery. Later blocks may follow.
pub struct Chain {
    /// The blocks from height 1 on.
    pub blocks: Vec<Block>,
    /// The balances and nonces that follow from the blocks.
    pub model: Model,
}

/// A block with its receipts.
pub struct Block {
    /// The block's header and transactions.
    pub view: BlockView,
    /// The position and the receipt of each transaction.
    pub receipts: Vec<CommittedView>,
}

/// Returns a receipt without the movements that a node completes from its state, which a block's receipts lack.
pub(crate) fn as_in_block(committed: &CommittedView) -> CommittedView {
    let mut committed = committed.clone();
    committed.receipt.movements = None;
    committed
}

impl Chain {
    pub(crate) fn fetch(world: &World, modelled: &[AccountId]) -> Result<Self> {
        let archive = world.archive()?;
        let limit = recovery::limit(world);
        let mut chain = Self { blocks: Vec::new(), model: Model::new(modelled) };
        for height in (1..=observations::highest().0).map(Height) {
            let block = Block::fetch(archive, height, limit);
            observations::saw_block(&archive.name, &block.view);
            let proposer = |block: &Block| block.view.block.header.proposer;
            if chain.blocks.last().is_some_and(|last| proposer(last) != proposer(&block)) {
                count("chain: new primary");
            }
            chain.model.apply(&block);
            chain.blocks.push(block);
            count("chain: block");
        }
        note(format_args!(
            "the chain has {} blocks and {} transactions",
            chain.height(),
            chain.transactions().count()
        ));
        Ok(chain)
    }

    /// Returns the height of the last block.
    pub fn height(&self) -> Height {
        Height(self.blocks.len() as u64)
    }

    /// Returns the block at a height.
    pub fn block(&self, height: Height) -> Option<&Block> {
        self.blocks.get(usize::try_from(height.0).ok()?.checked_sub(1)?)
    }

    /// Returns all transactions with their receipts, in order.
    pub fn transactions(&self) -> impl Iterator<Item = (&TransactionView, &CommittedView)> {
        self.blocks.iter().flat_map(Block::transactions)
    }
}

impl Block {
    /// Reads a block that the node must serve within the time limit.
    pub(crate) fn fetch(node: &Node, height: Height, limit: Duration) -> Self {
        let fetch = || -> Result<_> {
            let results = node.client.ask(&BlockResults { height: At::Height(height), prove: false })?;
            Ok((node.client.block(Some(height))?, results.value.receipts))
        };
        let (view, results) = retry(limit, fetch).unwrap_or_else(|error| {
            fail("lost-block", format_args!("{} does not serve block {height}: {error}", node.name))
        });
        if !view.transactions.iter().map(|one| one.id).eq(results.iter().map(|one| one.id)) {
            fail("wrong-answer", format_args!("the receipts of block {height} are for other transactions"));
        }
        let receipts = results.into_iter().zip(0..);
        let receipts =
            receipts.map(|(of, index)| CommittedView { id: of.id, height, index, receipt: of.receipt });
        Self { view, receipts: receipts.collect() }
    }

    /// Returns the block's transactions with their receipts.
    pub fn transactions(&self) -> impl Iterator<Item = (&TransactionView, &CommittedView)> {
        self.view.transactions.iter().zip(&self.receipts)
    }
}
