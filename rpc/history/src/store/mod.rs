//! An ordered key-value store, made of a table in memory and sorted runs on disk.
//!
//! It has no log of its own, because the blocks since the last flush are replayed from the ledger's journal. One thread
//! writes and flushes, another merges, and any number read.

mod manifest;
mod merge;
mod run;
mod values;

pub(crate) use manifest::Coverage;

use crate::error::{HistoryError, Result};
use merge::Merged;
use quorate_types::{BlockHash, Height};
use run::{Run, RunId, RunWriter};
use std::collections::BTreeMap;
use std::ops::Bound::{Included, Unbounded};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, RwLock, RwLockReadGuard};

/// The memory that the table uses for an entry in addition to its key and value.
const ENTRY_OVERHEAD_BYTES: usize = 96;
/// Indexing pauses at this number of runs until a merge has finished.
const RUNS_MAX: usize = 64;

/// A key and its value. A value of `None` is a deletion.
pub(crate) type Entry = (Vec<u8>, Option<Vec<u8>>);

#[derive(Debug, Default)]
struct Memory {
    entries: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    bytes: usize,
}

#[derive(Debug)]
pub(crate) struct Store {
    directory: PathBuf,
    /// The free disk space that the store leaves to the ledger.
    reserve_bytes: u64,
    memory: RwLock<Memory>,
    /// The content of the manifest. The runs are ordered from oldest to newest.
    committed: RwLock<(Coverage, Arc<[Arc<Run>]>)>,
    /// Held while the manifest is replaced.
    committing: Mutex<()>,
    numbers: AtomicU64,
    damage: OnceLock<String>,
    newest: RwLock<values::NewestVersions>,
}

fn read<T>(lock: &RwLock<T>) -> RwLockReadGuard<'_, T> {
    lock.read().unwrap_or_else(PoisonError::into_inner)
}

/// Returns the free space that an index of `size` bytes needs in order to write `bytes` more. The node stops voting at
/// `reserve`, so the index stops well before that. A small index needs only a small margin, because it takes little.
fn free_bytes_needed(reserve: u64, size: u64, bytes: u64) -> u64 {
    let margin = size.saturating_add(bytes).saturating_mul(7).min(reserve.saturating_mul(7));
    reserve.saturating_add(margin).saturating_add(bytes)
}

impl Store {
    /// Opens an existing store, and removes the files that an interrupted flush or merge has left.
    pub(crate) fn open(directory: &Path, reserve_bytes: u64) -> Result<Self> {
        let (coverage, ids) = manifest::read(directory)?;
        manifest::remove_runs(directory, &ids)?;
        let runs = ids.iter().map(|id| Run::open(directory, *id).map(Arc::new)).collect::<Result<_>>()?;
        Ok(Self {
            directory: directory.to_owned(),
            reserve_bytes,
            memory: RwLock::default(),
            committed: RwLock::new((coverage, runs)),
            committing: Mutex::new(()),
            numbers: AtomicU64::new(ids.iter().map(|id| id.number.saturating_add(1)).max().unwrap_or(0)),
            damage: OnceLock::new(),
            newest: RwLock::default(),
        })
    }

    /// Creates an empty store in place of whatever `directory` holds.
    pub(crate) fn create(directory: &Path, reserve_bytes: u64, coverage: Coverage) -> Result<Self> {
        match std::fs::create_dir(directory) {
            Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => {}
            created => created?,
        }
        manifest::remove_runs(directory, &[])?;
        manifest::write(directory, coverage, &[])?;
        Self::open(directory, reserve_bytes)
    }

    pub(crate) fn coverage(&self) -> Coverage {
        read(&self.committed).0
    }

    fn runs(&self) -> Arc<[Arc<Run>]> {
        Arc::clone(&read(&self.committed).1)
    }

    /// Returns whether flushes must wait for a merge.
    pub(crate) fn is_crowded(&self) -> bool {
        self.runs().len() >= RUNS_MAX
    }

    pub(crate) fn disk_bytes(&self) -> u64 {
        self.runs().iter().map(|run| run.bytes).sum()
    }

    pub(crate) fn memory_bytes(&self) -> usize {
        read(&self.memory).bytes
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

    /// Makes entries visible to readers, all at once.
    pub(crate) fn write(&self, entries: Vec<Entry>) {
        let mut memory = self.memory.write().unwrap_or_else(PoisonError::into_inner);
        for (key, value) in entries {
            let bytes = ENTRY_OVERHEAD_BYTES + key.len() + value.as_ref().map_or(0, Vec::len);
            if memory.entries.insert(key, value).is_none() {
                memory.bytes += bytes;
            }
        }
    }

    /// Writes the table in memory as a run, and records that the store is complete up to `height` and `block`.
    pub(crate) fn flush(&self, height: Option<Height>, block: Option<BlockHash>) -> Result<()> {
        let memory = read(&self.memory);
        let mut run = None;
        if !memory.entries.is_empty() {
            if !self.has_room(memory.bytes as u64)? {
                return Err(
                    std::io::Error::other("too little disk space is free above disk_reserve_bytes").into()
                );
            }
            let first_height = self.coverage().durable.map_or(0, |durable| durable.next().0);
            let id = RunId { number: self.next_number(), first_height };
            let mut writer = RunWriter::create(&self.directory, id)?;
            memory.entries.iter().try_for_each(|(key, value)| writer.push(key, value.as_deref()))?;
            run = Some(Arc::new(writer.finish()?));
        }
        drop(memory);
        self.commit(|coverage, runs| {
            (coverage.durable, coverage.block) = (height, block);
            runs.extend(run);
        })?;
        // The entries are freed after the lock is released.
        let _flushed = std::mem::take(&mut *self.memory.write().unwrap_or_else(PoisonError::into_inner));
        Ok(())
    }

    fn commit(&self, change: impl FnOnce(&mut Coverage, &mut Vec<Arc<Run>>)) -> Result<()> {
        let _committing = self.committing.lock().unwrap_or_else(PoisonError::into_inner);
        let mut coverage = self.coverage();
        let mut runs = self.runs().to_vec();
        change(&mut coverage, &mut runs);
        manifest::write(&self.directory, coverage, &runs.iter().map(|run| run.id).collect::<Vec<_>>())?;
        *self.committed.write().unwrap_or_else(PoisonError::into_inner) = (coverage, runs.into());
        Ok(())
    }

    fn next_number(&self) -> u64 {
        self.numbers.fetch_add(1, Ordering::Relaxed)
    }

    fn has_room(&self, bytes: u64) -> Result<bool> {
        let disk = rustix::fs::statvfs(&self.directory).map_err(std::io::Error::from)?;
        let needed = free_bytes_needed(self.reserve_bytes, self.disk_bytes(), bytes);
        Ok(disk.f_bavail.saturating_mul(disk.f_frsize) >= needed)
    }

    /// Returns the value of the first key at or after `key` that shares its first `shared` bytes, in the newest run that
    /// has one. Runs of blocks above `height` are skipped. The table must have no deletions.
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
        let matches = |found: &[u8]| found.starts_with(&key[..shared]);
        let memory = read(&self.memory);
        let next = memory.entries.range::<[u8], _>((Included(key), Unbounded)).next();
        if let Some((found, value)) = next.filter(|(found, _)| matches(found)) {
            return Ok(value.as_deref().map(|value| convert(found, value)));
        }
        let runs = self.runs();
        drop(memory);
        for run in runs.iter().rev().filter(|run| run.id.first_height <= height.0) {
            if let Some((found, value)) = self.note_damage(run.find(key, shared))? {
                return Ok(value.map(|value| convert(&found, &value)));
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
        let memory = read(&self.memory);
        let range = memory.entries.range::<[u8], _>((Included(low), Included(high)));
        let copy = |(key, value): (&Vec<u8>, &Option<Vec<u8>>)| (key.clone(), value.clone());
        let mut entries: Vec<Entry> = if reverse {
            range.rev().take(limit).map(copy).collect()
        } else {
            range.take(limit).map(copy).collect()
        };
        let runs = self.runs();
        drop(memory);

        let mut stored = self.note_damage(Merged::seek(&runs, if reverse { high } else { low }, reverse))?;
        let within = |key: &[u8], value: Option<&[u8]>| {
            (low..=high).contains(&key).then(|| (key.to_vec(), value.map(<[u8]>::to_vec)))
        };
        for _ in 0..limit {
            let Some(entry) = self.note_damage(stored.next(within))?.flatten() else { break };
            entries.push(entry);
        }
        // The sort is stable, so an entry from memory stays before the stored one that it replaces.
        entries.sort_by(|one, other| if reverse { other.0.cmp(&one.0) } else { one.0.cmp(&other.0) });
        entries.dedup_by(|one, other| one.0 == other.0);
        entries.truncate(limit);
        Ok(entries)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crowded_store_is_merged_without_reviving_deleted_entries() {
        let directory = tempfile::tempdir().unwrap();
        let chain = quorate_types::ChainId([0; 32]);
        let coverage = Coverage { chain, history: false, floor: Height::ZERO, durable: None, block: None };
        let store = Store::create(directory.path(), 0, coverage).unwrap();
        for number in 0..RUNS_MAX as u8 {
            assert!(!store.is_crowded());
            store.write(vec![(vec![1, number], None), (vec![1, number + 1], Some(vec![number]))]);
            store.flush(Some(Height(number.into())), None).unwrap();
        }
        assert!(store.is_crowded() && store.merge(Height::ZERO, &|| false).unwrap() && !store.is_crowded());
        assert_eq!(store.scan(&[0], &[2], false, 100).unwrap(), [(vec![1, 64], Some(vec![63]))]);
    }

    #[test]
    fn the_store_leaves_the_reserve_to_the_ledger() {
        assert_eq!((free_bytes_needed(500, 0, 1), free_bytes_needed(500, 9_000, 30)), (508, 4_030));
        let directory = tempfile::tempdir().unwrap();
        let chain = quorate_types::ChainId([0; 32]);
        let coverage = Coverage { chain, history: false, floor: Height::ZERO, durable: None, block: None };
        let store = Store::create(directory.path(), u64::MAX, coverage).unwrap();
        store.write(vec![(vec![1], Some(Vec::new()))]);
        assert!(store.flush(Some(Height(1)), None).unwrap_err().to_string().contains("disk_reserve_bytes"));
        assert_eq!((store.coverage(), store.disk_bytes()), (coverage, 0));
    }
}
