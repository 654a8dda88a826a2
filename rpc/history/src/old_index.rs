//! The previous index, from which a pruned node takes its oldest state for a rebuild.
//!
//! The journal has only new values and the state snapshots are recent, so nothing else has the state at the oldest stored
//! block. The old index may be damaged or forged. It therefore supplies only values: the keys come from the ledger, and
//! the result must have the certified state root. It waits in the subdirectory `old/`, and answers no query.
//!
//! The state before the oldest stored block has no certified root. It is taken only from an index that has not been through a
//! proactive recovery (a clean restart that assumes an intrusion), and must have that index's own root and lead to the
//! certified root of that block.

use crate::Options;
use crate::error::{HistoryError, Result};
use crate::keys::{Table, damaged};
use crate::memory::MemoryLimit;
use crate::past_tree;
use crate::store::{self, MANIFEST_FILES, Store, is_run};
use quorate_ledger::{Reader, ResourceShortage};
use quorate_types::state::tree::Prefix;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::{ChainId, Height, StateRoot, TimestampMs};
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

pub(crate) const NAME: &str = "old";
/// The name of the old index's directory while files are moved into it.
const UNFINISHED: &str = "old.new";
/// The entry in the old index's directory which records that an intruder may have changed that index.
const UNTRUSTED: &str = "untrusted";

pub(crate) fn is_directory(path: &Path) -> bool {
    path.symlink_metadata().is_ok_and(|found| found.is_dir())
}

/// Returns whether the index in `directory` has history, also if it is set aside for a rebuild. An index that cannot
/// be read does not count, but it is kept until it can be read or [`Options::deletes_history`] is set.
#[must_use]
pub fn has_history(directory: &Path) -> bool {
    let places = [directory.to_owned(), directory.join(NAME), directory.join(UNFINISHED)];
    places.iter().any(|place| store::has_history(place) == Some(true))
}

/// Moves the index in `directory` out of use, so that the next [`Follower`](crate::Follower) rebuilds it from the ledger and
/// takes only certified state from it. The index must not be running. Returns the subdirectory that holds the old index, which a pruned ledger needs in order
/// to keep its history.
///
/// If an earlier rebuild is unfinished, its old index stays in that subdirectory and nothing is moved. The caller must then
/// remove the other files.
///
/// # Errors
/// Fails if a file cannot be moved. Another call continues the work.
pub fn set_aside(directory: &Path) -> io::Result<PathBuf> {
    let old = move_aside(directory)?;
    distrust(&old)?;
    Ok(old)
}

/// Durably records that an intruder may have changed the index in this directory.
pub(crate) fn distrust(index: &Path) -> io::Result<()> {
    // Creating a directory never follows a symbolic link that an intruder has placed there.
    match fs::create_dir(index.join(UNTRUSTED)) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
        created => created?,
    }
    File::open(index)?.sync_all()
}

/// Moves the index as [`set_aside`] does, without distrusting it.
pub(crate) fn move_aside(directory: &Path) -> io::Result<PathBuf> {
    let old = directory.join(NAME);
    let unfinished = directory.join(UNFINISHED);
    for path in [&old, &unfinished] {
        if path.symlink_metadata().is_ok_and(|found| !found.is_dir()) {
            fs::remove_file(path)?;
        }
    }
    if is_directory(&old) {
        return Ok(old);
    }
    fs::create_dir_all(&unfinished)?;
    // The manifest goes first, because without its runs (sorted files) it would look like damage.
    for name in MANIFEST_FILES.into_iter().filter(|name| directory.join(name).symlink_metadata().is_ok()) {
        fs::rename(directory.join(name), unfinished.join(name))?;
        File::open(&unfinished)?.sync_all()?;
        File::open(directory)?.sync_all()?;
    }
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name();
        let path = entry.path();
        // Other files stay, because the directory may be a mount point.
        if is_run(&path) {
            fs::rename(path, unfinished.join(name))?;
        }
    }
    File::open(&unfinished)?.sync_all()?;
    fs::rename(unfinished, &old)?;
    File::open(directory)?.sync_all()?;
    Ok(old)
}

/// Returns whether the index in `directory` still has its predecessor.
pub(crate) fn exists(directory: &Path) -> bool {
    is_directory(&directory.join(NAME))
}

/// Returns whether the index in `directory` may have history that the next index will lack, and that the operator has
/// not asked to delete.
pub(crate) fn must_stay(directory: &Path, options: &Options, reader: &Reader) -> bool {
    if !options.history {
        return !options.deletes_history && store::has_history(directory) != Some(false);
    }
    // After the loss of a ledger, the index has blocks that the ledger lacks.
    let is_backfilling = reader.snapshot_catalog().status().missing_blocks.is_some();
    store::recorded_coverage(directory).is_some_and(|coverage| {
        let is_ahead = coverage.durable > Some(reader.tip().height);
        let starts_earlier = coverage.floor.next() < reader.first_block();
        coverage.history && coverage.chain == reader.chain() && (is_ahead || is_backfilling && starts_earlier)
    })
}

/// Removes the predecessor of the index, unless it [must stay](must_stay).
pub(crate) fn remove(options: &Options, reader: &Reader) {
    let old = options.directory.join(NAME);
    if is_directory(&old)
        && !must_stay(&old, options, reader)
        && let Err(error) = fs::remove_dir_all(old)
    {
        tracing::warn!(%error, "cannot remove the previous index of lists and history");
    }
}

/// Treats every failure to read the old index as damage, except a shortage or a failure of the disk. Those may pass,
/// and damage costs the history that only this index can restore.
fn classify_error(error: HistoryError) -> HistoryError {
    match error {
        HistoryError::Io(error)
            if ResourceShortage::from_io_error(&error).is_some_and(ResourceShortage::is_temporary) =>
        {
            error.into()
        }
        error if error.is_disk_failure() => unreadable(),
        error => HistoryError::Unusable(format!("the previous index cannot be read: {error}")),
    }
}

/// Returns the error after which the rebuild is tried again with the same old index.
fn unreadable() -> HistoryError {
    HistoryError::State(
        "the disk fails to read the previous index in data/history/old. Check the disk. If the error persists, stop the \
         node and remove that directory, which gives up the history before the oldest state snapshot"
            .to_owned(),
    )
}

pub(crate) struct OldIndex {
    store: Store,
    is_trusted: bool,
}

impl OldIndex {
    /// Opens the predecessor of the index in `directory`, with a small part of that index's memory. It must keep
    /// the state at `height`. Returns `None` if it is missing or damaged.
    pub(crate) fn open(directory: &Path, memory_limit: MemoryLimit, height: Height) -> Result<Option<Self>> {
        if !exists(directory) {
            return Ok(None);
        }
        let old = directory.join(NAME);
        let marker = old.join(UNTRUSTED).symlink_metadata();
        let is_trusted = marker.is_err_and(|error| error.kind() == io::ErrorKind::NotFound);
        match Store::open(&old, 0, MemoryLimit(memory_limit.0 / 4), height.next()).map_err(classify_error) {
            Err(HistoryError::Unusable(_)) => Ok(None),
            opened => Ok(Some(Self { store: opened?, is_trusted })),
        }
    }

    /// Returns the lowest height whose state the index can supply to a rebuild of this chain from the block `first_block` on.
    pub(crate) fn first_height(&self, chain: ChainId, first_block: Height) -> Option<Height> {
        let coverage = self.store.coverage();
        let height = coverage.floor.max(if self.is_trusted { first_block.previous() } else { first_block });
        (coverage.history && coverage.chain == chain && height <= coverage.durable?).then_some(height)
    }

    /// Returns the time and the state root that the index has recorded for a block, or `None` if it is not trusted.
    pub(crate) fn time_and_root(&self, height: Height) -> Result<Option<(TimestampMs, StateRoot)>> {
        let read = || {
            let time = self.store.version(Table::Blocks, &[], height)?;
            let time = self.store.decode(&time.ok_or_else(|| damaged("it lacks the time of a block"))?)?;
            Ok((time, StateRoot(past_tree::node(&self.store, &Prefix::ROOT, height)?.0)))
        };
        self.checked(self.is_trusted.then(read).transpose())
    }

    /// Returns those of the keys that existed at `height`, with their unverified values.
    pub(crate) fn entries(&self, keys: &[StateKey], height: Height) -> Result<Vec<(StateKey, StateValue)>> {
        let mut entries = Vec::new();
        for key in keys {
            let found = self.checked(past_tree::entry(&self.store, &key.hash(), height))?;
            entries.extend(found.map(|(_, value)| (key.clone(), value)));
        }
        Ok(entries)
    }

    /// Classifies the failure of a read as damage or as temporary.
    fn checked<T>(&self, read: Result<T>) -> Result<T> {
        read.map_err(|error| if self.store.has_read_error() { unreadable() } else { classify_error(error) })
    }
}

/// Returns batches of keys that include every key of the state at `height`: first the keys of the later state snapshot at
/// `snapshot`, and then the keys that each block in between has deleted.
pub(crate) fn possible_keys(
    reader: &Reader,
    height: Height,
    snapshot: Height,
) -> Result<impl Iterator<Item = Result<Vec<StateKey>>>> {
    let kept = reader.snapshot_entries(snapshot)?;
    let kept =
        kept.map(|entries| -> Result<Vec<_>> { Ok(entries?.into_iter().map(|(key, _)| key).collect()) });
    let deleted = (height.next().0..=snapshot.0).map(move |height| -> Result<Vec<_>> {
        let block = reader.block_with_changes(Height(height))?;
        let changes = block.iter().flat_map(|block| block.changes.iter());
        Ok(changes.filter(|change| change.value.is_none()).map(|change| change.key.clone()).collect())
    });
    Ok(kept.chain(deleted))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_of_the_disk_does_not_give_up_the_old_index() {
        const EIO: i32 = 5;
        let gives_up = |error: io::Error| matches!(classify_error(error.into()), HistoryError::Unusable(_));
        assert!(!gives_up(io::Error::from_raw_os_error(EIO)));
        assert!(gives_up(io::ErrorKind::InvalidData.into()));
    }
}
