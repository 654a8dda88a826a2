//! The *tail* holds the index entries of the commits that are in the journal and visible to readers, but not yet in the store.
//! They are written to the store in the background, in slices.
//!
//! ```text
//!   commit ──► active ──seal──► sealed ──slices──► store
//!               grows            never changes
//! ```
//!
//! A key that several blocks change is written once per batch. At most one batch is sealed for writing. New
//! commits go into the active batch, and wait when that is full.

mod index_rows;

use crate::error::StoreError;
use crate::index_runs::Writer;
use crate::state_and_index_updates::{Commit, IndexKey, RunKey, RunValue, index_entries};
use crate::store::{Index, Store, StoreCheckpoint};
use index_rows::{IndexRows, Row, WrittenRows};
use quorate_types::state::tree::Tree;
use std::collections::BTreeMap;
use std::ops::Bound;

/// Estimated memory of an index entry in addition to its key and value, in bytes.
const INDEX_BYTES: usize = 160;

/// The index entries that consecutive commits write to the store, as absolute values.
pub(super) struct Batch {
    /// The checkpoint (height and journal position) that the state store reaches once this whole batch of
    /// commits is written.
    pub(super) applied: StoreCheckpoint,
    /// The Merkle tree after the batch's last commit.
    pub(super) tree: Tree,
    /// Journal bytes committed since the ledger was opened, up to the batch's last commit.
    pub(super) journal_bytes: u64,
    /// Number of commits in the batch.
    pub(super) heights: u32,
    pub(super) bytes: usize,
    index: BTreeMap<IndexKey, Option<Vec<u8>>>,
    runs: IndexRows,
}

/// The amount that one background step writes to the state store. An entry of an index file costs far less
/// than a row of the store.
#[derive(Clone, Copy, Debug)]
pub(super) struct Slice {
    /// Maximum number of rows to write to the store.
    pub(super) rows: usize,
    /// Maximum number of entries to add to index files, and to pass through each merge of such files.
    pub(super) run_entries: usize,
}

/// The position up to which a batch of commits has been written to the store.
#[derive(Clone, Debug, Default)]
pub(super) enum Cursor {
    #[default]
    Start,
    Index(IndexKey),
    Runs(WrittenRows),
}

impl Batch {
    pub(super) fn new(applied: StoreCheckpoint, tree: Tree, journal_bytes: u64) -> Self {
        Self {
            applied,
            tree,
            journal_bytes,
            heights: 0,
            bytes: 0,
            index: BTreeMap::new(),
            runs: IndexRows::default(),
        }
    }

    /// Whether there is nothing to write.
    pub(super) fn is_empty(&self) -> bool {
        self.index.is_empty() && self.runs.is_empty()
    }

    /// Sets an entry of an index.
    pub(super) fn put(&mut self, key: IndexKey, value: Option<Vec<u8>>) {
        let bytes = key.1.len() + value.as_ref().map_or(0, Vec::len);
        if self.index.insert(key, value).is_none() {
            self.bytes += INDEX_BYTES + bytes;
        }
    }

    /// Adds the index entries of a commit. `runs` are its sorted entries for the indexes that are stored as
    /// sorted files.
    pub(super) fn index(&mut self, commit: &Commit<'_>, runs: Vec<Row>) {
        index_entries(commit).into_iter().for_each(|(key, value)| self.put(key, value));
        self.add_run_entries(runs);
    }

    /// Adds the sorted entries that one block contributes to the index files.
    pub(super) fn add_run_entries(&mut self, entries: impl IntoIterator<Item = (RunKey, RunValue)>) {
        let rows: Vec<Row> = entries.into_iter().collect();
        self.bytes += size_of_val(&*rows);
        self.runs.add(rows);
        self.heights += 1;
    }

    pub(super) fn indexed(&self, key: &IndexKey) -> Option<&Option<Vec<u8>>> {
        self.index.get(key)
    }

    pub(super) fn index_range(
        &self,
        first: &IndexKey,
        last: &IndexKey,
    ) -> impl DoubleEndedIterator<Item = (&IndexKey, &Option<Vec<u8>>)> {
        self.index.range(first.clone()..=last.clone())
    }

    pub(super) fn run_value(&self, key: &RunKey) -> Option<&RunValue> {
        self.runs.get(key)
    }

    /// The keys of an account in [`Index::History`] from `first` to `last`, both included, descending.
    pub(super) fn latest(&self, first: &[u8], last: &[u8]) -> impl Iterator<Item = &[u8]> {
        let [first, last] = [first, last].map(|key| RunKey::new(Index::History, key));
        self.runs.latest(first, last).map(|row| row.key.as_slice())
    }

    /// Writes the next part of this batch of commits to the store, and returns whether the batch and its
    /// index files are complete.
    pub(super) fn write(
        &self,
        store: &dyn Store,
        runs: &mut Writer,
        at: &mut Cursor,
        slice: Slice,
    ) -> Result<bool, StoreError> {
        let mut left = slice.rows;
        if !matches!(at, Cursor::Runs(_)) {
            let from = match at {
                Cursor::Index(key) => Bound::Excluded(key.clone()),
                _ => Bound::Unbounded,
            };
            for (key, value) in self.index.range((from, Bound::Unbounded)).take(left) {
                store.set(key.0, &key.1, value.as_deref())?;
                *at = Cursor::Index(key.clone());
                left -= 1;
            }
        }
        if left > 0 && !matches!(at, Cursor::Runs(_)) {
            *at = Cursor::Runs(WrittenRows::default());
        }
        let Cursor::Runs(taken) = at else { return Ok(false) };
        let mut rest = self.runs.unwritten(taken);
        for _ in 0..slice.run_entries {
            let Some((row, value)) = rest.next() else {
                runs.seal(self.applied.index, self.applied.height)?;
                return Ok(true);
            };
            runs.push(self.applied.height, row.index, &row.key, value)?;
        }
        Ok(false)
    }
}
