//! Builds the Merkle proofs of many items in one list, and hashes each subtree only once.

use quorate_types::codec::List;
use quorate_types::ids::MerkleRoot;
use quorate_types::merkle::{self, MerkleProof};
use std::collections::HashMap;
use std::ops::Range;

pub(super) struct MerklePaths {
    items: Vec<[u8; 32]>,
    subtrees: HashMap<Range<usize>, MerkleRoot>,
}

impl MerklePaths {
    pub(super) fn new(items: impl Iterator<Item = [u8; 32]>) -> Self {
        Self { items: items.collect(), subtrees: HashMap::new() }
    }

    /// Returns the same proof as [`merkle::prove`].
    pub(super) fn prove(&mut self, index: u32) -> Option<MerkleProof> {
        let count = self.items.len();
        let mut siblings = Vec::new();
        for size in (0..).map(|level| 1 << level).take_while(|size| *size < count) {
            let start = ((index as usize / size) ^ 1) * size;
            // The last subtree of a level can be incomplete, or have no sibling.
            if start < count {
                let subtree = self.subtrees.entry(start..count.min(start + size));
                siblings.push(*subtree.or_insert_with_key(|range| merkle::root(&self.items[range.clone()])));
            }
        }
        Some(MerkleProof { index, count: u32::try_from(count).ok()?, siblings: List::new(siblings).ok()? })
    }
}
