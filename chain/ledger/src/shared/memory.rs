//! Measures the memory of the ledger's parts, and resizes its caches.

use super::Shared;
use super::history::whole_tree_bytes;

/// The estimated memory of a ledger's parts, in bytes. The state store's page cache is missing, because sled does not report it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LedgerMemory {
    /// The caches of decoded state values and of Merkle tree leaves.
    pub caches: u64,
    /// The inner nodes of the Merkle tree, which grow with the state and are always in memory.
    pub tree: u64,
    /// The commits that are not in the state store yet.
    pub tail: u64,
    /// The overwritten values and tree nodes that keep recent heights readable.
    pub recent_states: u64,
    /// The most recent committed blocks.
    pub recent_blocks: u64,
}

impl Shared {
    /// Returns the memory of all the ledger's parts except the recent blocks, which the reader holds.
    pub(crate) fn memory(&self) -> LedgerMemory {
        let leaves = self.leaves.lock().bytes();
        let inner = self.inner();
        let keys = inner.history.at(inner.history.last()).map_or(0, |tip| tip.tree.len());
        LedgerMemory {
            caches: (inner.values.bytes() + leaves) as u64,
            tree: whole_tree_bytes(keys),
            tail: inner.batches().map(|batch| batch.bytes as u64).sum(),
            recent_states: inner.history.bytes() as u64,
            ..LedgerMemory::default()
        }
    }

    /// Limits the caches of Merkle tree leaves and of state values together. Leaves may take three quarters,
    /// and values get the room that leaves do not use.
    pub(crate) fn resize_caches(&self, bytes: usize) {
        // The locks are released between steps, so that commits and reads do not wait for a long eviction.
        while !self.leaves.lock().resize_step(bytes / 4 * 3) {}
        let left = bytes.saturating_sub(self.leaves.lock().bytes());
        while !self.inner().values.resize_step(left) {}
    }
}
