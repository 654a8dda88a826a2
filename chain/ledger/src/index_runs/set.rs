//! The index runs (immutable, sorted sets of index entries) that exist at one moment, with their open files.

use super::file::{RunError, RunFile};
use super::page::PAGE_BYTES;
use crate::sorted_runs::Listing;
use crate::store::{Index, Manifest, Run, StoreUsage};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The runs (immutable files of sorted entries) of all indexes. No file is removed while a set refers to it.
#[derive(Clone, Debug, Default)]
pub(crate) struct RunSet {
    pub(super) manifest: Manifest,
    /// The open file of each index run. A run without entries has no file.
    pub(super) files: BTreeMap<Run, Arc<RunFile>>,
}

impl RunSet {
    fn newest_first(&self, index: Index) -> impl Iterator<Item = &Arc<RunFile>> {
        self.files.values().rev().filter(move |file| file.run.index == index)
    }

    /// Returns the value that an index has at a key.
    ///
    /// # Errors
    /// Fails if a page cannot be read, or if a damaged page may hold the key and no other run does.
    pub(crate) fn get(&self, index: Index, key: &[u8]) -> Result<Option<Vec<u8>>, RunError> {
        let mut not_found = Ok(None);
        for file in self.newest_first(index) {
            match file.get(key) {
                Ok(None) => {}
                Err(error @ RunError::Damaged { .. }) => not_found = Err(error),
                decided => return decided,
            }
        }
        not_found
    }

    /// Returns the keys that an index does not have, in ascending order. It reads no page twice.
    ///
    /// # Errors
    /// Fails if a page cannot be read or is damaged.
    pub(crate) fn absent<'a>(
        &self,
        index: Index,
        mut keys: Vec<&'a [u8]>,
    ) -> Result<Vec<&'a [u8]>, RunError> {
        keys.sort_unstable();
        self.newest_first(index).try_fold(keys, |keys, file| file.absent(keys))
    }

    /// Returns at most `max` keys of one account in [`Index::History`], from `last` down to `first`, both included.
    ///
    /// # Errors
    /// Fails if a page cannot be read or is damaged.
    pub(crate) fn latest(&self, first: &[u8], last: &[u8], max: usize) -> Result<Vec<Vec<u8>>, RunError> {
        let mut keys = Vec::new();
        // An account's keys ascend by height, as the runs do.
        for file in self.newest_first(Index::History) {
            file.latest((first, last), max, &mut keys)?;
        }
        Ok(keys)
    }

    /// Returns the runs in which a read has met damage, each with a description of it.
    pub(crate) fn damaged(&self) -> impl Iterator<Item = (Run, &str)> {
        self.files.values().filter_map(|file| Some((file.run, file.damage()?)))
    }

    /// Marks the runs whose files were deleted as damaged. They stay readable until they are rebuilt.
    pub(crate) fn mark_missing_files(&self) {
        let Some(directory) = self.files.values().next().map(|file| &file.directory) else { return };
        let listing = Listing::of(directory.disk(), directory.path());
        for file in self.files.values().filter(|file| listing.lacks(&directory.path_of(&file.run))) {
            file.mark_damaged("is missing");
        }
    }

    pub(super) fn is_damaged(&self, run: &Run) -> bool {
        self.files.get(run).is_some_and(|file| file.damage().is_some())
    }

    /// Returns the sizes of these files, together with the given size of the store's database.
    pub(crate) fn usage(&self, database_bytes: u64) -> StoreUsage {
        StoreUsage {
            database_bytes,
            index_bytes: self.files.values().map(|file| file.disk_bytes()).sum(),
            index_live_bytes: self.files.keys().map(Run::live_bytes).sum(),
            index_files: self.files.len() as u64,
            // Each open file keeps its root page in memory.
            index_memory_bytes: (self.files.len() * (PAGE_BYTES + size_of::<RunFile>())) as u64,
            damaged_index_files: self.damaged().count() as u64,
        }
    }
}
