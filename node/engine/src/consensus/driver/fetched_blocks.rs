//! Tracks blocks that arrived with their commit certificates.
//!
//! No vote depends on them, so they are committed without a disk sync each. Those syncs would dominate the time to catch up.

use quorate_consensus::{Input, SealedBlock};
use quorate_types::{BlockHash, Height};
use std::collections::BTreeMap;

/// The fetched blocks that are not committed yet. There are few, because block sync stays only slightly ahead
/// of the core.
#[derive(Default)]
pub(crate) struct Fetched(BTreeMap<Height, BlockHash>);

impl Fetched {
    pub(super) fn note(&mut self, input: &Input, tip: Height) {
        if let Input::Certified { block, certificate } = input
            && certificate.get().block_hash == block.hash()
        {
            self.0.retain(|height, _| *height > tip);
            self.0.insert(block.height(), block.hash());
        }
    }

    /// Checks whether both this block and its child were fetched. The last block of a fetched run is stored
    /// normally, which also syncs all blocks before it.
    pub(super) fn is_within(&self, block: &SealedBlock) -> bool {
        self.0.get(&block.height()) == Some(&block.hash()) && self.0.contains_key(&block.height().next())
    }
}
