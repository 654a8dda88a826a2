//! Opens or creates a store, and shortens one whose newer runs (sorted files) are damaged.

use super::cache::Cache;
use super::memtable::Memtable;
use super::run::Run;
use super::{Coverage, Store, manifest};
use crate::error::{HistoryError, Result};
use crate::memory::MemoryLimit;
use parking_lot::{Mutex, RwLock};
use quorate_ledger::journal::{Disk, FsDisk};
use quorate_types::Height;
use std::io::{self, ErrorKind};
use std::path::Path;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

impl Store {
    /// Opens an existing store, and removes the files that an interrupted flush or merge has left. If a run is
    /// missing, damaged or unreadable, and indexing can continue from the older ones with the blocks from `first_block`
    /// on, the store ends before that run.
    pub(crate) fn open(
        directory: &Path,
        reserve_bytes: u64,
        memory_limit: MemoryLimit,
        first_block: Height,
    ) -> Result<Self> {
        Self::open_on(Arc::new(FsDisk), directory, reserve_bytes, memory_limit, first_block)
    }

    pub(super) fn open_on(
        disk: Arc<dyn Disk>,
        directory: &Path,
        reserve_bytes: u64,
        memory_limit: MemoryLimit,
        first_block: Height,
    ) -> Result<Self> {
        let (coverage, ids) = manifest::read(disk.as_ref(), directory)?;
        manifest::remove_runs(disk.as_ref(), directory, &ids)?;
        let sections = Arc::new(Cache::new(memory_limit.page_keys()));
        let mut runs = Vec::new();
        for id in &ids {
            // The coverage records which heights are indexed. `shorter` is that of the runs before this one, or `None` if
            // indexing cannot continue from them.
            let shorter = coverage.before(*id, first_block);
            match (Run::open(disk.as_ref(), &id.path(directory), *id, &sections), shorter) {
                (Err(reason), Some(shorter))
                    if matches!(reason, HistoryError::Unusable(_)) || reason.is_disk_failure() =>
                {
                    tracing::warn!(
                        %reason,
                        from = id.first_height,
                        "indexing lists and history again from a block"
                    );
                    manifest::write(disk.as_ref(), directory, shorter, &ids[..runs.len()])?;
                    return Self::open_on(disk, directory, reserve_bytes, memory_limit, first_block);
                }
                (run, _) => runs.push(Arc::new(run?)),
            }
        }
        Ok(Self {
            disk,
            directory: directory.to_owned(),
            reserve_bytes,
            memory_limit,
            indexer_bytes: AtomicUsize::new(0),
            // The memtable reserves a quarter more than its limit, which the last block before a flush can exceed.
            memtable: RwLock::new(Memtable::new(memory_limit.memtable(0) / 4 * 5)),
            committed: RwLock::new((coverage, runs.into())),
            committing: Mutex::new(()),
            next_number: AtomicU64::new(ids.iter().map(|id| id.number.saturating_add(1)).max().unwrap_or(0)),
            damage: OnceLock::new(),
            sections,
            newest: Cache::new(memory_limit.versions()),
        })
    }

    /// Creates an empty store in place of whatever `directory` holds.
    pub(crate) fn create(
        directory: &Path,
        reserve_bytes: u64,
        memory_limit: MemoryLimit,
        coverage: Coverage,
    ) -> Result<Self> {
        FsDisk.create_dir_all(directory)?;
        // A manifest that outlives its runs would look like damage.
        for name in manifest::NAMES {
            remove_if_present(&FsDisk, &directory.join(name))?;
        }
        manifest::remove_runs(&FsDisk, directory, &[])?;
        manifest::write(&FsDisk, directory, coverage, &[])?;
        Self::open(directory, reserve_bytes, memory_limit, Height::ZERO)
    }

    /// Removes the oldest run in which a read has met damage, if indexing can continue from the runs before it with
    /// the blocks from `first_block` on. Returns whether it did. The next opening then ends the store before that run.
    pub(crate) fn remove_damaged_run(&self, first_block: Height) -> bool {
        let (coverage, runs) = self.committed.read().clone();
        let Some(run) = runs.iter().find(|run| run.is_damaged.load(Ordering::Relaxed)) else { return false };
        coverage.before(run.id, first_block).is_some() && self.remove_file(run).is_ok()
    }

    /// Removes the file of a run, unless it is gone already.
    pub(super) fn remove_file(&self, run: &Run) -> io::Result<()> {
        remove_if_present(self.disk.as_ref(), &run.id.path(&self.directory))
    }

    /// Returns whether the disk has failed a read of a run. The damage that the read has reported may then pass.
    pub(crate) fn has_read_error(&self) -> bool {
        self.runs().iter().any(|run| run.has_read_error.load(Ordering::Relaxed))
    }
}

fn remove_if_present(disk: &dyn Disk, path: &Path) -> io::Result<()> {
    match disk.remove(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}
