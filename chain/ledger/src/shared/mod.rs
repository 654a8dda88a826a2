//! The data that the readers and the single writer share.
//!
//! The *tail* holds the index entries of the commits that are not completely in the store yet. It consists of the batch that
//! collects new commits (`active`) and the batch that is being written to the store (`sealed`).
//!
//! | file | content |
//! | --- | --- |
//! | `state.rs` | reading the state at a height, and loading it from the store |
//! | `history.rs` | the recent states, with their trees and overwritten values |
//! | `memory.rs` | measuring and limiting the memory of these parts |
//! | `change_counter.rs` | the size of the recent blocks' state changes |
//! | `repair_status.rs` | the reported state of the journal's repair, and the logging of newly found damage |
//! | `version_reader.rs` | reading the state after an executed block |
//! | `index_lookup.rs` | index lookups, and the detection of lost entries |

pub(super) mod change_counter;
pub(super) mod history;
pub(super) mod index_lookup;
mod memory;
mod repair_status;
pub(super) mod state;
mod version_reader;

pub use memory::LedgerMemory;
pub use repair_status::JournalDamage;
use repair_status::RepairStatus;
pub use version_reader::VersionReader;

use crate::background::IDLE_AFTER;
use crate::consumers::Registry;
use crate::error::{LedgerError, StoreError};
use crate::index_runs::RunSet;
use crate::leaves::{Item, Leaves};
use crate::locks::{Guard, Mutex, Rank, RwLock};
use crate::options::LedgerOptions;
use crate::snapshot::SnapshotCatalog;
use crate::state_and_index_updates::{Commit, IndexKey, RunKey, RunValue, holding};
use crate::store::{Store, StoreCheckpoint};
use crate::tip::Tip;
use crate::unwritten_commits::Batch;
use change_counter::{ChangedBytes, changed_bytes};
use history::{History, RetainedState};
use parking_lot::{Condvar, MutexGuard};
use quorate_journal as journal;
use quorate_types::ids::{ChainId, Height};
use quorate_types::state::tree::Tree;
use quorate_types::state::{StateError, StateKey, Version};
use state::State;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

/// The ledger's data that the readers and the single writer share.
pub(super) struct Shared {
    pub(super) chain: ChainId,
    pub(super) catalog: SnapshotCatalog,
    pub(super) consumers: Arc<Registry>,
    pub(super) store: Box<dyn Store>,
    pub(super) journal: journal::Reader,
    pub(super) options: LedgerOptions,
    pub(super) state: RwLock<State>,
    inner: Mutex<Inner>,
    /// Signalled when a batch of commits has been written to the store, and when the ledger stops.
    pub(super) room: Condvar,
    /// Signalled when enough commits wait to be written to the store, and when the ledger closes.
    pub(super) work: Condvar,
    /// A copy of the tip under its own lock, so that readers that need nothing else do not wait for a commit.
    tip: RwLock<Arc<Tip>>,
    /// The current set of index runs (files of sorted index entries).
    runs: RwLock<Arc<RunSet>>,
    /// The outcome of the last attempt to repair the journal. The journal itself counts its damaged segments.
    pub(super) repair: Mutex<RepairStatus>,
    /// The reason why the rebuild of a damaged index file has to wait, if one does.
    pub(super) index_obstacle: Mutex<Option<String>>,
    /// The last measurement of the free space on the store's disk.
    free_disk_bytes: AtomicU64,
    failure: OnceLock<String>,
    /// Held from a failure of the store until the store is marked as damaged. It is outside the lock order
    /// (`locks.rs`), because a failure can occur under any lock. Its holder takes only locks under which no other lock is taken.
    marking: parking_lot::Mutex<()>,
}

/// The tail, and what else a commit updates together with the state.
pub(super) struct Inner {
    /// The tip's height.
    height: Height,
    pub(super) changed: ChangedBytes,
    /// The batch that collects new commits in memory until they are written to the state store.
    pub(super) active: Option<Batch>,
    /// Number of commits that are not synced to the journal yet. While there are any, the batch that collects
    /// new commits must not be written to the state store, because the store must never hold a commit that
    /// the journal could lose.
    pub(super) unsynced: u64,
    /// The batch of commits that is being written to the state store. It accepts no further commits.
    pub(super) sealed: Option<Arc<Batch>>,
    /// A sync that covers the last commit, unless that was before the ledger was opened.
    sync: Option<journal::PendingSync>,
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
    /// The items that the commit overwrites.
    pub(super) before: Vec<Item>,
    pub(super) sync: journal::PendingSync,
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
        let state = State {
            history: History::new(Arc::clone(&tip), tree, options.states()),
            leaves: Leaves::new(options.leaves_bytes()),
        };
        let inner = Inner {
            height: tip.height,
            changed: ChangedBytes::default(),
            active: None,
            unsynced: 0,
            sealed: None,
            sync: None,
            committed_at: None,
        };
        Self {
            chain: catalog.chain(),
            catalog,
            consumers: Arc::new(consumers),
            store,
            journal,
            options,
            state: RwLock::new(Rank::State, state),
            inner: Mutex::new(Rank::Commits, inner),
            room: Condvar::new(),
            work: Condvar::new(),
            tip: RwLock::new(Rank::Tip, tip),
            runs: RwLock::new(Rank::Runs, runs),
            repair: Mutex::new(Rank::Progress, RepairStatus::default()),
            index_obstacle: Mutex::new(Rank::Progress, None),
            free_disk_bytes: AtomicU64::new(u64::MAX),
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
        Height(inner.height.0 - inner.unsynced)
    }

    /// Returns whether no block has been committed lately.
    pub(super) fn is_idle(&self) -> bool {
        self.is_idle_for(IDLE_AFTER)
    }

    pub(super) fn is_idle_for(&self, time: Duration) -> bool {
        self.inner().committed_at.is_none_or(|at| at.elapsed() >= time)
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

    /// Makes all commits so far durable. If another thread is syncing them, this only waits for it.
    pub(super) fn sync_commits(&self) -> Result<(), LedgerError> {
        let inner = self.inner();
        let Some(sync) = inner.sync.clone().filter(|_| inner.unsynced > 0) else { return Ok(()) };
        let height = inner.height;
        drop(inner);
        sync.run().map_err(|error| sync.failure().unwrap_or(error))?;
        self.synced(height);
        Ok(())
    }

    /// Records that the commits up to `height` are durable.
    pub(super) fn synced(&self, height: Height) {
        let mut inner = self.inner();
        let later = inner.height.0.saturating_sub(height.0);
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
        let Publication { commit, runs, version, before, sync, tip, applied, journal_bytes } = new;
        let tip = Arc::new(tip);
        let changed = changed_bytes(version.changes());
        let items: Vec<_> =
            version.hashed().map(|(key, hash, entry)| Item::changed(*key, hash, entry)).collect();
        let mut holdings = Vec::new();
        let mut removed = Vec::new();
        for ((_, hash, entry), _) in
            version.hashed().zip(&before).filter(|(new, old)| new.1.is_some() != old.hash.is_some())
        {
            holdings.extend(holding(&entry.key, hash.is_some()));
            if let (StateKey::Balance(account, asset), None) = (&entry.key, hash) {
                removed.push((*account, *asset));
            }
        }
        let tree = version.tree();
        let past = RetainedState::new(Arc::clone(&tip), tree.clone(), before).removing(removed);

        let mut state = self.state.write();
        items.into_iter().for_each(|item| state.leaves.set(item));
        state.leaves.evict();
        let expired = state.history.push(past);
        let mut inner = self.inner();
        inner.height = tip.height;
        inner.unsynced += 1;
        inner.sync = Some(sync);
        inner.committed_at = Some(Instant::now());
        inner.changed.push(tip.height, changed);
        let batch = inner.active.get_or_insert_with(|| Batch::new(applied, tree.clone(), journal_bytes));
        batch.applied = applied;
        batch.tree = tree.clone();
        batch.journal_bytes = journal_bytes;
        holdings.into_iter().for_each(|(key, value)| batch.put(key, value));
        batch.index(&commit, runs);
        *self.tip.write() = tip;
        // Readers need not wait while the memory of the expired heights is freed.
        drop((inner, state));
        drop(expired);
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

    pub(super) fn unwritten_index(&self, key: &IndexKey) -> Option<&Option<Vec<u8>>> {
        self.batches().rev().find_map(|batch| batch.indexed(key))
    }

    pub(super) fn unwritten_entry(&self, key: &RunKey) -> Option<&RunValue> {
        self.batches().rev().find_map(|batch| batch.run_value(key))
    }
}
