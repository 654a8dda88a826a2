//! The *tail* holds the commits that are in the journal and visible to readers, but not yet in the state
//! store. They are written to the store in the background, in slices.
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
use crate::state_and_index_updates::{
    Commit, IndexKey, RunKey, RunValue, holding, index_entries, state_entry,
};
use crate::store::{Index, Store, StoreCheckpoint, Table};
use index_rows::{IndexRows, Row, WrittenRows};
use quorate_types::state::tree::{KeyHash, Tree};
use quorate_types::state::{Changes, Entry, StateKey, StateValue};
use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;

/// Estimated memory that a batch of unwritten commits uses to track one state entry, in bytes.
const STATE_BYTES: usize = 64;
/// Estimated memory of an index entry in addition to its key and value, in bytes.
const INDEX_BYTES: usize = 160;

/// A reference to one changed state entry, as the shared list of its block's changes and an index into that
/// list.
struct ChangeRef(Arc<Changes>, u32);

impl ChangeRef {
    fn entry(&self) -> &Entry {
        &self.0[self.1 as usize]
    }
}

/// Estimates the memory of a state entry, in bytes.
pub(super) fn weight(entry: &Entry) -> usize {
    let heap_bytes = match &entry.value {
        None | Some(StateValue::Seated(_) | StateValue::Balance(_)) => 0,
        Some(StateValue::Account(account)) => size_of_val(&*account.keys),
        // The encoded size is an upper bound for the heap memory.
        Some(value) => borsh::object_length(value).unwrap_or(0),
    };
    let name = match &entry.key {
        StateKey::Data(_, key) | StateKey::DataValue(_, key) => key.len(),
        _ => 0,
    };
    size_of::<Entry>() + heap_bytes + name
}

/// The state and index entries that consecutive commits write to the store, as absolute values.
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
    state: BTreeMap<KeyHash, ChangeRef>,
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
    State(KeyHash),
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
            state: BTreeMap::new(),
            index: BTreeMap::new(),
            runs: IndexRows::default(),
        }
    }

    /// Whether there is nothing to write.
    pub(super) fn is_empty(&self) -> bool {
        self.state.is_empty() && self.index.is_empty() && self.runs.is_empty()
    }

    /// Adds all or part of a block's state changes, and the resulting updates of the index of each account's
    /// assets. `places` gives each key's hash and its index in `changes`, preferably sorted by hash.
    pub(super) fn set(&mut self, changes: &Arc<Changes>, places: impl IntoIterator<Item = (KeyHash, u32)>) {
        // Count all changes, because a reference to one keeps all of them in memory.
        self.bytes += changes.iter().map(|entry| STATE_BYTES + weight(entry)).sum::<usize>();
        let changed = places.into_iter().map(|(hash, place)| (hash, ChangeRef(Arc::clone(changes), place)));
        self.state.extend(changed);
        let holdings = changes.iter().filter_map(|entry| holding(&entry.key, entry.value.is_some()));
        holdings.for_each(|(key, value)| self.put(key, value));
    }

    /// Sets an entry of an index.
    fn put(&mut self, key: IndexKey, value: Option<Vec<u8>>) {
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

    pub(super) fn state(&self, hash: &KeyHash) -> Option<&Entry> {
        self.state.get(hash).map(ChangeRef::entry)
    }

    pub(super) fn state_range(
        &self,
        first: &KeyHash,
        last: &KeyHash,
    ) -> impl Iterator<Item = (&KeyHash, &Entry)> {
        self.entries((Bound::Included(*first), Bound::Included(*last)))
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

    fn entries(&self, range: (Bound<KeyHash>, Bound<KeyHash>)) -> impl Iterator<Item = (&KeyHash, &Entry)> {
        self.state.range(range).map(|(hash, changed)| (hash, changed.entry()))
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
        if matches!(at, Cursor::Start | Cursor::State(_)) {
            let from = match at {
                Cursor::State(hash) => Bound::Excluded(*hash),
                _ => Bound::Unbounded,
            };
            for (hash, Entry { key, value }) in self.entries((from, Bound::Unbounded)).take(left) {
                let entry = value.as_ref().map(|value| state_entry(key, value));
                store.set(Table::State, &hash.0, entry.as_deref())?;
                *at = Cursor::State(*hash);
                left -= 1;
            }
        }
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
