//! Divides [`Options::memory_bytes`](crate::Options::memory_bytes) among the parts of the index.

/// The size beyond which a larger memtable only makes flushes and restarts longer.
const LARGEST_MEMTABLE_BYTES: usize = 64 * 1024 * 1024;

/// The memory limit of an index, in bytes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MemoryLimit(pub(crate) usize);

impl MemoryLimit {
    /// Returns the memory budget of the cache of the index files' page directories, which hold each page's
    /// last key, in bytes.
    pub(crate) const fn page_keys(self) -> usize {
        self.0 / 8
    }

    /// Returns the memory budget of the cache of state entries that queries have read, in bytes.
    pub(crate) const fn versions(self) -> usize {
        self.0 / 8
    }

    /// Returns the memory budget of the Merkle tree's leaves, in bytes.
    pub(crate) const fn leaves(self) -> usize {
        self.0 / 16 * 9
    }

    /// Returns the memory budget of the cache of already listed accounts, in bytes. It is larger without
    /// history, which needs no Merkle leaves. With history, the accounts' search terms take up to half as
    /// much again.
    pub(crate) const fn accounts(self, history: bool) -> usize {
        self.0 / if history { 24 } else { 2 }
    }

    /// Returns the size at which the memtable is flushed. It takes the memory that the other parts do not use at present.
    pub(crate) fn memtable(self, others_bytes: usize) -> usize {
        self.0.saturating_sub(others_bytes).max(self.0 / 8).min(LARGEST_MEMTABLE_BYTES)
    }
}
