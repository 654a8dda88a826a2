//! Builds the Merkle proofs of many transactions in one block, and hashes each large subtree only once.

use super::{CommittedBlock, TransactionRecord};
use quorate_types::codec::List;
use quorate_types::ids::MerkleRoot;
use quorate_types::merkle::{self, MerkleProof};
use quorate_types::proof::{HexEncoded, TransactionProof};
use quorate_types::receipt::Receipt;
use std::collections::HashMap;
use std::ops::Range;

/// The number of items from which the root of a subtree is kept. Smaller subtrees are cheap to hash again, and would
/// take most of the memory.
const KEPT_SUBTREE_ITEMS: usize = 16;
/// An upper estimate of the memory per item, for the item and its share of the kept roots, in bytes.
const ITEM_BYTES: usize = 48;

/// The Merkle trees of a block's transactions and receipts, which make further proofs in the same block cheap.
#[derive(Debug)]
pub struct MerklePaths {
    ids: Tree,
    receipts: Tree,
}

impl MerklePaths {
    /// Hashes a block's receipts. The inner nodes of the trees are hashed when a proof first needs them.
    #[must_use]
    pub fn new(committed: &CommittedBlock) -> Self {
        Self {
            ids: Tree::new(committed.block.transactions.iter().map(|transaction| transaction.id().0)),
            receipts: Tree::new(committed.receipts.iter().map(Receipt::hash)),
        }
    }

    /// Returns the same proof as [`CommittedBlock::prove_transaction`] for a transaction of this block.
    pub fn prove(&mut self, record: TransactionRecord) -> Option<TransactionProof> {
        Some(TransactionProof {
            transaction: HexEncoded(record.transaction),
            receipt: HexEncoded(record.receipt),
            transaction_path: self.ids.prove(record.index)?,
            receipt_path: self.receipts.prove(record.index)?,
        })
    }

    /// Returns the memory that the trees can grow to, in bytes.
    pub(super) const fn heap_bytes(&self) -> usize {
        (self.ids.items.len() + self.receipts.items.len()) * ITEM_BYTES
    }
}

#[derive(Debug)]
struct Tree {
    items: Vec<[u8; 32]>,
    subtrees: HashMap<Range<usize>, MerkleRoot>,
}

impl Tree {
    fn new(items: impl Iterator<Item = [u8; 32]>) -> Self {
        Self { items: items.collect(), subtrees: HashMap::new() }
    }

    /// Returns the same proof as [`merkle::prove`].
    fn prove(&mut self, index: u32) -> Option<MerkleProof> {
        let count = self.items.len();
        if index as usize >= count {
            return None;
        }
        let mut siblings = Vec::new();
        for size in (0..).map(|level| 1 << level).take_while(|size| *size < count) {
            // At each level, the sibling is the other subtree of the pair, whose number differs in the lowest bit.
            let start = ((index as usize / size) ^ 1) * size;
            // The last subtree of a level can be incomplete, or have no sibling.
            if start < count {
                siblings.push(self.root(start..count.min(start + size)));
            }
        }
        Some(MerkleProof { index, count: u32::try_from(count).ok()?, siblings: List::new(siblings).ok()? })
    }

    fn root(&mut self, subtree: Range<usize>) -> MerkleRoot {
        let items = &self.items[subtree.clone()];
        if items.len() < KEPT_SUBTREE_ITEMS {
            return merkle::root(items);
        }
        *self.subtrees.entry(subtree).or_insert_with(|| merkle::root(items))
    }
}
