//! An ordered key-value store, made of a memtable and sorted runs on disk.
//!
//! It has no log of its own, because the blocks since the last flush are replayed from the ledger's journal. One thread
//! writes and flushes, another merges, and any number read. The runs are written, searched and merged by the ledger's
//! `sorted_runs`, and this module adds their layout, their manifest and the choice of merges.

mod cache;
mod checksum;
mod directory;
mod manifest;
mod memtable;
mod merge;
mod opening;
mod run;
mod run_writer;
mod scrub;
#[cfg(test)]
mod tests;
mod values;

pub(crate) use manifest::{
    Coverage, NAMES as MANIFEST_FILES, check_format, has_history, has_runs, is_run, recorded_coverage,
};
pub(crate) use memtable::Batch;
pub(crate) use scrub::Scrub;

use crate::error::{HistoryError, Result};
use crate::memory::MemoryLimit;
use directory::SectionCache;
use memtable::Memtable;
use parking_lot::{Mutex, RwLock};
use quorate_ledger::journal::Disk;
use quorate_ledger::sorted_runs::{Cursor, ForwardCursor, Merged, ReverseCursor};
use quorate_types::{BlockHash, Height};
use run::Run;
use run_writer::RunWriter;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

/// Indexing pauses at this number of runs (sorted files on disk) until a merge has finished.
const RUNS_MAX: usize = 64;

/// A key and its value. A value of `None` is a deletion.
pub(crate) type Entry = (Vec<u8>, Option<Vec<u8>>);

#[derive(Debug)]
pub(crate) struct Store {
    disk: Arc<dyn Disk>,
    directory: PathBuf,
    /// The free disk space that the store leaves to the ledger.
    reserve_bytes: u64,
    pub(crate) memory_limit: MemoryLimit,
    /// The memory that the indexer last reported for itself, in bytes.
    indexer_bytes: AtomicUsize,
    memtable: RwLock<Memtable>,
    /// The content of the manifest. The runs are ordered from oldest to newest.
    committed: RwLock<(Coverage, Arc<[Arc<Run>]>)>,
    /// Held while the manifest is replaced.
    committing: Mutex<()>,
    /// The number of the next run that is written.
    next_number: AtomicU64,
    damage: OnceLock<String>,
    /// The cached parts of the runs' page directories.
    sections: Arc<SectionCache>,
    /// A cache of the newest versions of state entries, which saves searching the runs.
    newest: values::NewestVersions,
}

/// Returns the free space that an index of `size` bytes needs in order to write `bytes` more. The node stops voting at
/// `reserve`, so the index leaves a margin of 7 times its own size, and of at most 7 times `reserve`.
fn free_bytes_needed(reserve: u64, size: u64, bytes: u64) -> u64 {
    let margin = size.saturating_add(bytes).saturating_mul(7).min(reserve.saturating_mul(7));
    reserve.saturating_add(margin).saturating_add(bytes)
}

impl Store {
    pub(crate) fn coverage(&self) -> Coverage {
        self.committed.read().0
    }

    fn runs(&self) -> Arc<[Arc<Run>]> {
        Arc::clone(&self.committed.read().1)
    }

    /// Returns whether flushes must wait for a merge.
    pub(crate) fn is_crowded(&self) -> bool {
        self.runs().len() >= RUNS_MAX
    }

    pub(crate) fn disk_bytes(&self) -> u64 {
        self.runs().iter().map(|run| run.bytes).sum()
    }

    /// Returns an estimate of the memory that the whole index uses, in bytes.
    pub(crate) fn memory_bytes(&self) -> usize {
        self.bytes_beside_memtable() + self.memtable.read().resident_bytes()
    }

    fn bytes_beside_memtable(&self) -> usize {
        let directories: usize = self.runs().iter().map(|run| run.directory.memory_bytes).sum();
        directories + self.sections.bytes() + self.newest.bytes() + self.indexer_bytes.load(Ordering::Relaxed)
    }

    pub(crate) fn set_indexer_bytes(&self, bytes: usize) {
        self.indexer_bytes.store(bytes, Ordering::Relaxed);
    }

    fn memtable_limit(&self) -> usize {
        self.memory_limit.memtable(self.bytes_beside_memtable())
    }

    /// Returns whether the memtable must be flushed to keep the memory limit.
    pub(crate) fn is_full(&self) -> bool {
        let limit = self.memtable_limit();
        let memtable = self.memtable.read();
        // A flush also releases the memory that earlier entries took and the current ones have left unused.
        memtable.bytes() >= limit / 8 * 7 || memtable.resident_bytes() >= limit
    }

    /// Fails if any thread has found damage.
    pub(crate) fn check(&self) -> Result<()> {
        self.damage.get().map_or(Ok(()), |what| Err(HistoryError::Unusable(what.clone())))
    }

    /// Records damage, so that the index is rebuilt, and returns the result unchanged.
    pub(crate) fn note_damage<T>(&self, result: Result<T>) -> Result<T> {
        if let Err(HistoryError::Unusable(what)) = &result {
            self.damage.get_or_init(|| what.clone());
        }
        result
    }

    /// Makes the entries of the block at `height` visible to readers, all at once, and empties the batch.
    pub(crate) fn write(&self, height: Height, batch: &mut Batch) {
        batch.sort();
        self.memtable.write().add(height, batch);
        batch.clear();
    }

    /// Writes the memtable as a run, and records that the store is complete up to `height` and `block`.
    pub(crate) fn flush(&self, height: Option<Height>, block: Option<BlockHash>) -> Result<()> {
        let memtable = self.memtable.read();
        let mut run = None;
        if !memtable.is_empty() {
            if !self.has_room(memtable.bytes() as u64)? {
                return Err(std::io::Error::from(std::io::ErrorKind::StorageFull).into());
            }
            let Coverage { floor, durable, .. } = self.coverage();
            let mut writer = RunWriter::new(self, durable.map_or(floor, Height::next).0);
            let mut entries = Merged::new(memtable.seek(&[], false, Height(u64::MAX)).collect(), false)?;
            while let Some((key, value)) = entries.entry() {
                writer.push(key, value)?;
                entries.advance()?;
            }
            run = Some(Arc::new(writer.finish()?));
        }
        drop(memtable);
        self.commit(|coverage, runs| {
            (coverage.durable, coverage.block) = (height, block);
            runs.extend(run);
        })?;
        let limit = self.memtable_limit();
        self.memtable.write().clear(limit);
        Ok(())
    }

    /// Writes the manifest's files again if one is missing or damaged. After a failure, the next call tries again.
    pub(crate) fn repair_manifest(&self) {
        let committing = self.committing.lock();
        let is_due = manifest::needs_repair(self.disk.as_ref(), &self.directory);
        drop(committing);
        if is_due && self.commit(|_, _| ()).is_ok() {
            tracing::info!("wrote the manifest of the index of lists and history again");
        }
    }

    fn commit(&self, change: impl FnOnce(&mut Coverage, &mut Vec<Arc<Run>>)) -> Result<()> {
        let _committing = self.committing.lock();
        let mut coverage = self.coverage();
        let mut runs = self.runs().to_vec();
        change(&mut coverage, &mut runs);
        let ids: Vec<_> = runs.iter().map(|run| run.id).collect();
        manifest::write(self.disk.as_ref(), &self.directory, coverage, &ids)?;
        *self.committed.write() = (coverage, runs.into());
        Ok(())
    }

    /// Returns whether the disk can take `bytes` more, and still has the space that the ledger needs.
    pub(crate) fn has_room(&self, bytes: u64) -> Result<bool> {
        let needed = free_bytes_needed(self.reserve_bytes, self.disk_bytes(), bytes);
        Ok(self.disk.free_bytes(&self.directory)? >= needed)
    }

    /// Returns the value of the first key at or after `key` that shares its first `shared` bytes, in the
    /// newest memtable level or sorted file that has one. Levels and files of blocks above `height` are
    /// skipped. The table must have no deletions.
    pub(crate) fn find(&self, key: &[u8], shared: usize, height: Height) -> Result<Option<Vec<u8>>> {
        self.find_with(key, shared, height, |_, value| value.to_vec())
    }

    /// Passes the key and the value that [`Self::find`] finds to `convert`.
    fn find_with<T>(
        &self,
        key: &[u8],
        shared: usize,
        height: Height,
        convert: impl FnOnce(&[u8], &[u8]) -> T,
    ) -> Result<Option<T>> {
        let matches = |found: &&[u8]| found.starts_with(&key[..shared]);
        let memtable = self.memtable.read();
        for cursor in memtable.seek(key, false, height).rev() {
            if let Some(found) = cursor.key().filter(matches) {
                return Ok(cursor.value().map(|value| convert(found, value)));
            }
        }
        let runs = self.runs();
        drop(memtable);
        for run in runs.iter().rev().filter(|run| run.id.first_height <= height.0) {
            let cursor = self.note_damage(ForwardCursor::seek(run.as_ref(), key))?;
            if let Some(found) = cursor.key().filter(matches) {
                return Ok(cursor.value().map(|value| convert(found, value)));
            }
        }
        Ok(None)
    }

    /// Returns up to `limit` entries from `low` to `high` inclusive, or from `high` to `low` if `reverse` is set.
    /// Deletions are returned too, so that the work is bounded.
    pub(crate) fn scan(&self, low: &[u8], high: &[u8], reverse: bool, limit: usize) -> Result<Vec<Entry>> {
        if low > high {
            return Ok(Vec::new());
        }
        let scan = Scan { low, high, reverse, limit };
        let memtable = self.memtable.read();
        let start = if reverse { high } else { low };
        let mut entries = scan.collect(memtable.seek(start, reverse, Height(u64::MAX)).map(Ok))?;
        let runs = self.runs();
        drop(memtable);

        entries.extend(self.note_damage(if reverse {
            scan.collect(runs.iter().map(|run| ReverseCursor::seek(run.as_ref(), start)))
        } else {
            scan.collect(runs.iter().map(|run| ForwardCursor::seek(run.as_ref(), start)))
        })?);
        // The sort is stable, so an entry from memory stays before the stored one that it replaces.
        entries.sort_by(|one, other| if reverse { other.0.cmp(&one.0) } else { one.0.cmp(&other.0) });
        entries.dedup_by(|one, other| one.0 == other.0);
        entries.truncate(limit);
        Ok(entries)
    }
}

/// The parameters of [`Store::scan`].
struct Scan<'a> {
    low: &'a [u8],
    high: &'a [u8],
    reverse: bool,
    limit: usize,
}

impl Scan<'_> {
    /// Returns the entries of cursors that are at the start of the range and are ordered from oldest to newest.
    fn collect<C>(&self, cursors: impl Iterator<Item = Result<C>>) -> Result<Vec<Entry>>
    where
        C: Cursor<Error = HistoryError>,
    {
        let mut merged = Merged::new(cursors.collect::<Result<_>>()?, self.reverse)?;
        let mut entries = Vec::new();
        while entries.len() < self.limit
            && let Some((key, value)) = merged.entry().filter(|(key, _)| (self.low..=self.high).contains(key))
        {
            entries.push((key.to_vec(), value.map(<[u8]>::to_vec)));
            merged.advance()?;
        }
        Ok(entries)
    }
}
