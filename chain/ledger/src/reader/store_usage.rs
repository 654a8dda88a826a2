//! The disk space that the state store of a running ledger uses, and the damage in its index files.

use super::Reader;
use crate::store::StoreUsage;

impl Reader {
    /// Returns the size of the store's parts, without reading from the disk.
    #[must_use]
    pub fn store_usage(&self) -> StoreUsage {
        self.shared.runs().usage(self.shared.store.database_bytes())
    }

    /// Returns the reason why the rebuild of a damaged index file has to wait, if one does. It names no file.
    #[must_use]
    pub fn index_repair_obstacle(&self) -> Option<String> {
        self.shared.index_obstacle.lock().clone()
    }
}
