//! The data that the readers and the single writer share, and the procedure that reads a state entry at a
//! height.
//!
//! ```text
//!   changed since the height? ──► history: the value that the first later change overwrote
//!   else the value at the tip ──► cache, tail, store
//! ```
//!
//! The tail holds the commits that are not completely in the state store yet. It consists of the batch that
//! collects new commits (`active`) and the batch that is being written to the store (`sealed`).
//!
//! No lock on this data is held while the store is read, so the store may return a later block's value.
//! However, a block's changes reach the store only after the writer has added the block to the history in
//! memory, together with the values that it overwrote. A reader therefore checks the history again
//! afterwards, for blocks that were added in the meantime.
//!
//! | file | content |
//! | --- | --- |
//! | `history.rs` | the recent states, with their trees and overwritten values |
//! | `cache.rs` | a cache with a size limit in bytes |
//! | `slots.rs` | the chunked list that holds a cache's entries |
//! | `memory.rs` | measuring the memory of these parts, and resizing the caches |
//! | `change_counter.rs` | the size of the recent blocks' state changes |
//! | `repair_status.rs` | the reported state of the journal's repair, and the logging of newly found damage |
//! | `leaves.rs` | reading the Merkle tree's leaves at a height |
//! | `version_reader.rs` | reading the state after an executed block |
//! | `index_lookup.rs` | index lookups, and the detection of lost entries |

pub(super) mod cache;
pub(super) mod change_counter;
pub(super) mod history;
pub(super) mod index_lookup;
pub(super) mod leaves;
mod memory;
mod repair_status;
mod slots;
mod version_reader;

pub use memory::LedgerMemory;
pub use repair_status::JournalDamage;
use repair_status::RepairStatus;
pub use version_reader::VersionReader;

use crate::background::IDLE_AFTER;
use crate::consumers::Registry;
use crate::error::{LedgerError, StoreError};
use crate::index_runs::RunSet;
use crate::locks::{Guard, Mutex, Rank, RwLock};
use crate::options::LedgerOptions;
use crate::snapshot::SnapshotCatalog;
use crate::state_and_index_updates::{Commit, IndexKey, RunKey, RunValue, state_value, state_value_hash};
use crate::store::{Store, StoreCheckpoint};
use crate::tip::Tip;
use crate::unwritten_commits::{Batch, weight};
use cache::Cache;
use change_counter::{ChangedBytes, changed_bytes};
use history::{History, PreviousEntry, RetainedState};
use leaves::CapturingLeaves;
use parking_lot::{Condvar, MutexGuard};
use quorate_journal as journal;
use quorate_types::ids::{ChainId, Height};
use quorate_types::state::tree::{Digest, KeyHash, Pair, Tree};
use quorate_types::state::{Entry, StateError, StateKey, StateValue, Version};
use std::sync::{Arc, OnceLock};
use std::time::Instant;

/// The ledger's data that the readers and the single writer share.
pub(super) struct Shared {
    pub(super) chain: ChainId,
    pub(super) catalog: SnapshotCatalog,
    pub(super) consumers: Arc<Registry>,
    pub(super) store: Box<dyn Store>,
    pub(super) journal: journal::Reader,
    pub(super) options: LedgerOptions,
    inner: Mutex<Inner>,
    /// Signalled when a batch of commits has been written to the store, and when the ledger stops.
    pub(super) room: Condvar,
    /// Signalled when enough commits wait to be written to the store, and when the ledger closes.
    pub(super) work: Condvar,
    /// A copy of the tip under its own lock, so that readers that need nothing else do not wait for a commit.
    tip: RwLock<Arc<Tip>>,
    /// The cache of Merkle tree leaves, by digest.
    leaves: Mutex<Cache<(Digest, Arc<[Pair]>)>>,
    /// The current set of index runs (files of sorted index entries).
    runs: RwLock<Arc<RunSet>>,
    /// The outcome of the last attempt to repair the journal. The journal itself counts its damaged segments.
    pub(super) repair: Mutex<RepairStatus>,
    /// The reason why the rebuild of a damaged index file has to wait, if one does.
    pub(super) index_obstacle: Mutex<Option<String>>,
    failure: OnceLock<String>,
    /// Held from a failure of the store until the store is marked as damaged. It is outside the lock order
    /// (`locks.rs`), because a failure can occur under any lock. Its holder takes only locks under which no other lock is taken.
    marking: parking_lot::Mutex<()>,
}

/// The in-memory data that each commit updates atomically.
pub(super) struct Inner {
    pub(super) history: History,
    pub(super) changed: ChangedBytes,
    /// The batch that collects new commits in memory until they are written to the state store.
    pub(super) active: Option<Batch>,
    /// Number of commits that are not synced to the journal yet. While there are any, the batch that collects
    /// new commits must not be written to the state store, because the store must never hold a commit that
    /// the journal could lose.
    pub(super) unsynced: u64,
    /// The batch of commits that is being written to the state store. It accepts no further commits.
    pub(super) sealed: Option<Arc<Batch>>,
    /// The cache of state entries at the tip.
    values: Cache<Entry>,
    /// When the last block was committed, unless that was before the ledger was opened.
    committed_at: Option<Instant>,
}

/// The data needed to make a commit visible to readers.
pub(super) struct Publication<'a> {
    pub(super) commit: Commit<'a>,
    /// The commit's entries for the index files. They are computed in advance, because readers wait while a
    /// commit is published.
    pub(super) runs: Vec<(RunKey, RunValue)>,
    pub(super) version: &'a Version,
    /// The new tip's Merkle tree, with its leaves released from memory.
    pub(super) tree: Tree,
    pub(super) before: Vec<PreviousEntry>,
    pub(super) tip: Tip,
    pub(super) applied: StoreCheckpoint,
    /// Bytes committed to the journal since it was opened.
    pub(super) journal_bytes: u64,
}

impl Shared {
    pub(super) fn new(
        (catalog, consumers): (SnapshotCatalog, Registry),
        store: Box<dyn Store>,
        runs: Arc<RunSet>,
        journal: journal::Reader,
        tip: Tip,
        tree: Tree,
        options: LedgerOptions,
    ) -> Self {
        let tip = Arc::new(tip);
        let leaves = Mutex::new(Rank::Leaves, Cache::new(options.leaf_cache_bytes()));
        let inner = Inner {
            history: History::new(Arc::clone(&tip), tree, options.states()),
            changed: ChangedBytes::default(),
            active: None,
            unsynced: 0,
            sealed: None,
            values: Cache::new(options.value_cache_bytes()),
            committed_at: None,
        };
        Self {
            chain: catalog.chain(),
            catalog,
            consumers: Arc::new(consumers),
            store,
            journal,
            options,
            inner: Mutex::new(Rank::Commits, inner),
            room: Condvar::new(),
            work: Condvar::new(),
            tip: RwLock::new(Rank::Tip, tip),
            leaves,
            runs: RwLock::new(Rank::Runs, runs),
            repair: Mutex::new(Rank::Progress, RepairStatus::default()),
            index_obstacle: Mutex::new(Rank::Progress, None),
            failure: OnceLock::new(),
            marking: parking_lot::Mutex::new(()),
        }
    }

    pub(super) fn inner(&self) -> Guard<MutexGuard<'_, Inner>> {
        self.inner.lock()
    }

    pub(super) fn tip(&self) -> Arc<Tip> {
        Arc::clone(&self.tip.read())
    }

    /// Returns the height of the last commit that is synced to the journal.
    pub(super) fn durable_height(&self) -> Height {
        let inner = self.inner();
        Height(inner.history.last().0 - inner.unsynced)
    }

    /// Returns whether no block has been committed lately.
    pub(super) fn is_idle(&self) -> bool {
        self.inner().committed_at.is_none_or(|at| at.elapsed() >= IDLE_AFTER)
    }

    /// Fails if the ledger has stopped because of damage.
    pub(super) fn check(&self) -> Result<(), LedgerError> {
        self.failure.get().map_or(Ok(()), |what| Err(LedgerError::Failed(what.clone())))
    }

    pub(super) fn failure(&self) -> Option<&str> {
        self.failure.get().map(String::as_str)
    }

    /// Stops the ledger because the store has failed. Unless a resource shortage is the cause, marks the store
    /// so that the next opening rebuilds it.
    pub(super) fn fail(&self, what: &str) {
        let _marking = self.marking.lock();
        if self.stop(what) && self.store.refused().is_none() {
            tracing::error!("the state store will be rebuilt at the next start");
            if let Err(error) = self.store.mark_damaged(what) {
                tracing::error!(
                    %error,
                    "cannot mark the state store as damaged. Move the directory data/state aside before the \
                     next start, so that it is rebuilt"
                );
            }
        }
    }

    /// Returns whether the ledger has stopped with a damaged store. It waits for a thread that is still marking it.
    pub(super) fn is_store_damaged(&self) -> bool {
        self.failure().is_some() && {
            let _marking = self.marking.lock();
            self.store.damaged().is_some()
        }
    }

    /// Stops the ledger for the given reason. Returns `false` if it had already stopped.
    pub(super) fn stop(&self, what: &str) -> bool {
        let first = self.failure.set(what.to_owned()).is_ok();
        if first {
            match self.store.refused() {
                Some(error) => {
                    tracing::error!(what, %error, "the operating system has refused the state store a resource")
                }
                None => tracing::error!(what, "the ledger is damaged"),
            }
        }
        self.room.notify_all();
        self.work.notify_all();
        first
    }

    /// Stops the ledger because the store has failed, and returns the error for the state read that met the failure.
    pub(super) fn failed(&self, error: StoreError) -> StateError {
        self.fail(&error.to_string());
        StateError::Store(error.to_string())
    }

    /// Reads a state entry at `height`, or at the tip for `None`.
    pub(super) fn read(
        &self,
        height: Option<Height>,
        key: &StateKey,
    ) -> Result<Option<StateValue>, StateError> {
        let (hash, seen, tree) = {
            let mut inner = self.inner();
            let last = inner.history.last();
            let height = height.unwrap_or(last);
            let mut hash = None;
            if height != last {
                inner.history.at(height)?;
                let hash = hash.insert(key.hash());
                if let Some(old) = inner.history.before(height, hash) {
                    return Ok(old.value.clone());
                }
            }
            if let Some(entry) = inner.values.get(key) {
                return Ok(entry.value.clone());
            }
            let hash = hash.unwrap_or_else(|| key.hash());
            if let Some(entry) = inner.unwritten(&hash).cloned() {
                inner.cache_value(&entry);
                return Ok(entry.value);
            }
            (hash, last, inner.history.at(last)?.tree.clone())
        };
        let value = self.stored(seen, &tree, key, &hash);
        let mut inner = self.inner();
        if let Some(old) = inner.history.since(seen, &hash)? {
            return Ok(old.value.clone());
        }
        let entry = match value {
            Ok(value) => Entry { key: key.clone(), value },
            Err(what) => {
                drop(inner);
                return Err(self.failed(StoreError::Failed(what)));
            }
        };
        inner.cache_value(&entry);
        Ok(entry.value)
    }

    /// Reads an entry from the store and verifies it against the Merkle tree of `height`. If a later block
    /// has changed the entry, the result is unreliable, so the caller must check the recent states
    /// afterwards.
    fn stored(
        &self,
        height: Height,
        tree: &Tree,
        key: &StateKey,
        hash: &KeyHash,
    ) -> Result<Option<StateValue>, String> {
        let leaf = CapturingLeaves::new(self, height, *hash);
        let Some(expected) = tree.get(&leaf, hash).map_err(|error| error.to_string())? else {
            return Ok(None);
        };
        let entry = leaf.entry().map_err(|error| error.to_string())?;
        let entry = entry.filter(|entry| state_value_hash(entry) == expected);
        let value = entry.and_then(|entry| state_value(key, &entry));
        value.map(Some).ok_or_else(|| format!("the stored entry {key:?} does not match the state root"))
    }

    /// Returns the values at the tip of the state entries that a block is about to change.
    pub(super) fn before(&self, version: &Version) -> Result<Vec<PreviousEntry>, LedgerError> {
        let before = version.hashed().map(|(hash, Entry { key, .. })| {
            let value = self.read(None, key)?;
            Ok((*hash, Entry { key: key.clone(), value }))
        });
        before.collect()
    }

    /// Records that the commits up to `height` are durable.
    pub(super) fn synced(&self, height: Height) {
        let mut inner = self.inner();
        let later = inner.history.last().0.saturating_sub(height.0);
        if later >= inner.unsynced {
            return;
        }
        inner.unsynced = later;
        if inner.is_full(&self.options) {
            self.work.notify_all();
        }
    }

    /// Makes a commit visible to readers atomically.
    pub(super) fn publish(&self, new: Publication<'_>) {
        let Publication { commit, runs, version, tree, before, tip, applied, journal_bytes } = new;
        let tip = Arc::new(tip);
        let changed = changed_bytes(version.changes());
        let mut inner = self.inner();
        let inner = &mut *inner;
        inner.unsynced += 1;
        inner.committed_at = Some(Instant::now());
        inner.changed.push(tip.height, changed);
        let batch = inner.active.get_or_insert_with(|| Batch::new(applied, tree.clone(), journal_bytes));
        (batch.applied, batch.tree, batch.journal_bytes) = (applied, tree.clone(), journal_bytes);
        let mut old_bytes = 0;
        let mut removed = Vec::new();
        batch.set(version.changes(), version.places().iter().copied());
        for ((_, entry), (_, old)) in version.hashed().zip(&before) {
            inner.values.insert(entry.clone(), weight(entry));
            old_bytes += weight(old);
            if let (StateKey::Balance(account, asset), None) = (&entry.key, &entry.value) {
                removed.push((*account, *asset));
            }
        }
        batch.index(&commit, runs);
        let past = RetainedState::new(Arc::clone(&tip), tree, before, old_bytes).removing(removed);
        inner.history.push(past);
        *self.tip.write() = tip;
    }

    /// Caches the Merkle tree leaves that `version` is about to release, replacing the old leaves of the tree
    /// `replaced`.
    pub(super) fn keep_leaves(&self, replaced: &Tree, version: &Version) {
        // Do all tree lookups first, so that the processor can overlap their cache misses.
        let both =
            |(hash, _): &(KeyHash, u32)| (replaced.leaf_digest(hash), version.tree().loaded_leaf(hash));
        let changed: Vec<_> = version.places().iter().map(both).collect();
        let mut leaves = self.leaves.lock();
        for (old, new) in changed {
            let new = new.map(|(digest, pairs)| ((*digest, Arc::clone(pairs)), size_of_val::<[Pair]>(pairs)));
            match (old, new) {
                (Some(old), Some((leaf, bytes))) => leaves.replace(&old, leaf, bytes),
                (None, Some((leaf, bytes))) => leaves.insert(leaf, bytes),
                (Some(old), None) => leaves.remove(&old),
                (None, None) => {}
            }
        }
    }
}

impl Inner {
    /// Returns whether the batch that collects new commits should be written to the store, because it is
    /// durable and has reached half of a limit on how far the store may lag.
    pub(super) fn is_full(&self, options: &LedgerOptions) -> bool {
        self.unsynced == 0
            && self.active.as_ref().is_some_and(|batch| {
                u64::from(batch.heights) * 2 >= u64::from(options.lag_heights)
                    || batch.bytes as u64 * 2 >= options.lag_bytes
            })
    }

    /// Closes the batch that collects new commits, so that it is written to the store next. Does nothing
    /// while another batch is being written or a commit is unsynced.
    pub(super) fn seal(&mut self) {
        if self.sealed.is_none() && self.unsynced == 0 {
            self.sealed = self.active.take().map(Arc::new);
        }
    }

    /// Returns the batches of commits that are not completely in the store yet, oldest first.
    pub(super) fn batches(&self) -> impl DoubleEndedIterator<Item = &Batch> {
        self.sealed.as_deref().into_iter().chain(&self.active)
    }

    fn unwritten(&self, hash: &KeyHash) -> Option<&Entry> {
        self.batches().rev().find_map(|batch| batch.state(hash))
    }

    pub(super) fn unwritten_index(&self, key: &IndexKey) -> Option<&Option<Vec<u8>>> {
        self.batches().rev().find_map(|batch| batch.indexed(key))
    }

    pub(super) fn unwritten_entry(&self, key: &RunKey) -> Option<&RunValue> {
        self.batches().rev().find_map(|batch| batch.run_value(key))
    }

    fn cache_value(&mut self, entry: &Entry) {
        self.values.insert(entry.clone(), weight(entry));
    }
}
