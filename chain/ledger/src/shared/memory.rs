//! Measures the memory of the ledger's parts, and limits that of the leaves.

use super::Shared;
use super::history::whole_tree_bytes;
use std::sync::atomic::Ordering;

/// The estimated memory of a ledger's parts, in bytes. The state store's page cache is missing, because sled does not report it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LedgerMemory {
    /// The state entries in memory, with their hashes.
    pub caches: u64,
    /// The inner nodes of the Merkle tree, which grow with the state and are always in memory.
    pub tree: u64,
    /// The index entries that are not in the state store yet.
    pub tail: u64,
    /// The overwritten values and tree nodes that keep recent heights readable.
    pub recent_states: u64,
    /// The most recent committed blocks.
    pub recent_blocks: u64,
}

impl Shared {
    /// Returns the memory of all the ledger's parts except the recent blocks, which the reader holds.
    pub(crate) fn memory(&self) -> LedgerMemory {
        let state = self.state.read();
        LedgerMemory {
            caches: state.leaves.bytes() as u64,
            tree: whole_tree_bytes(state.history.tip_tree().len()),
            tail: self.inner().batches().map(|batch| batch.bytes as u64).sum(),
            recent_states: state.history.bytes() as u64,
            ..LedgerMemory::default()
        }
    }

    /// Limits the memory of the leaves, and evicts them until they fit.
    pub(crate) fn limit_leaves(&self, bytes: usize) {
        self.state.write().leaves.limit(bytes);
        // The lock is released between steps, so that commits and reads do not wait for a long eviction.
        while self.state.write().leaves.evict() {}
    }

    /// Returns the memory of the unwritten state entries in percent of their limit. That is half the limit of the leaves, and so
    /// little that writing them cannot fill the disk.
    pub(crate) fn unwritten_percent(&self) -> u64 {
        let leaves = &self.state.read().leaves;
        let disk_limit = self.free_disk_bytes.load(Ordering::Relaxed) / 8;
        let limit = (leaves.bytes_max() as u64 / 2).min(disk_limit).max(self.options.lag_bytes).max(1);
        leaves.unwritten_bytes() as u64 * 100 / limit
    }

    /// Measures the free space on the store's disk.
    pub(crate) fn measure_disk(&self) {
        let free = self.store.run_directory().map_or(u64::MAX, |runs| runs.free_bytes());
        self.free_disk_bytes.store(free, Ordering::Relaxed);
    }
}
