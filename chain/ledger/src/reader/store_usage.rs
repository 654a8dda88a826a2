//! The disk space that the state store of a running ledger uses, and the damage in its index files.

use super::Reader;

/// The size of the store's parts. It excludes replaced files that await removal and the saved Merkle tree.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StoreUsage {
    /// Bytes on disk of the database that holds the state.
    pub database_bytes: u64,
    /// Bytes on disk of the index files.
    pub index_bytes: u64,
    /// Bytes of the keys and values in the index files, without compression.
    pub index_live_bytes: u64,
    /// Number of index files. Each of them is open.
    pub index_files: u64,
    /// Bytes of memory that the open index files take.
    pub index_memory_bytes: u64,
    /// Number of index files that are known to be missing or damaged. The ledger rebuilds them in the background.
    pub damaged_index_files: u64,
}

impl Reader {
    /// Returns the size of the store's parts, without reading from the disk.
    #[must_use]
    pub fn store_usage(&self) -> StoreUsage {
        let runs = self.shared.runs();
        StoreUsage {
            database_bytes: self.shared.store.database_bytes(),
            index_bytes: runs.disk_bytes(),
            index_live_bytes: runs.live_bytes(),
            index_files: runs.file_count() as u64,
            index_memory_bytes: runs.memory_bytes(),
            damaged_index_files: runs.damaged().count() as u64,
        }
    }

    /// Returns the reason why the rebuild of a damaged index file has to wait, if one does. It names no file.
    #[must_use]
    pub fn index_repair_obstacle(&self) -> Option<String> {
        self.shared.index_obstacle.lock().clone()
    }
}
