//! Reports and limits the ledger's memory while it is open.

use super::Reader;
use crate::shared::LedgerMemory;

impl Reader {
    /// Returns the estimated memory of the ledger's parts. It does not read the disk.
    #[must_use]
    pub fn memory(&self) -> LedgerMemory {
        let blocks = self.recent.bytes() + self.lookups.bytes();
        LedgerMemory { recent_blocks: blocks as u64, ..self.shared.memory() }
    }

    /// Limits the memory of the state's entries, and evicts those that the store has until they fit. The initial limit is
    /// [`cache_bytes`](crate::LedgerOptions::cache_bytes).
    pub fn resize_caches(&self, bytes: u64) {
        self.shared.limit_leaves(usize::try_from(bytes).unwrap_or(usize::MAX));
    }

    /// Limits the memory that keeps recent heights readable, starting with the next commit. The initial limit is 64 MiB. The
    /// last two heights always remain readable.
    pub fn limit_recent_states(&self, bytes: u64) {
        self.shared.state.write().history.limit(usize::try_from(bytes).unwrap_or(usize::MAX));
    }
}
