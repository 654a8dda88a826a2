//! A directory of index files beside the journal, for a state store that has no such directory of its own.

use super::run_directory::RUNS;
use super::{Manifest, Pair, RunDirectory, StateChange, Store, StoreCheckpoint, Table, TreeFile};
use crate::error::{LedgerError, StoreError};
use quorate_journal::Disk;
use std::path::Path;
use std::sync::Arc;

/// Returns a store that has a directory for index files ([`RunDirectory`]), which is inside the journal's
/// directory unless `store` names another.
pub(crate) fn with_run_directory(
    store: Box<dyn Store>,
    disk: &Arc<dyn Disk>,
    journal: &Path,
) -> Box<dyn Store> {
    let runs =
        store.run_directory().unwrap_or_else(|| RunDirectory::new(Arc::clone(disk), journal.join(RUNS)));
    Box::new(WithRuns { store, runs })
}

/// A state store combined with the directory of its index files. It also reports the resource shortages that
/// occur in that directory.
struct WithRuns {
    store: Box<dyn Store>,
    runs: RunDirectory,
}

impl Store for WithRuns {
    fn run_directory(&self) -> Option<RunDirectory> {
        Some(self.runs.clone())
    }

    fn refused(&self) -> Option<LedgerError> {
        self.store.refused().or_else(|| self.runs.refusal())
    }

    fn mark_damaged(&self, what: &str) -> Result<(), StoreError> {
        // A refusal is a resource shortage. It leaves the data intact, so the store is not marked as damaged.
        if self.runs.refusal().is_some() { Ok(()) } else { self.store.mark_damaged(what) }
    }

    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        self.store.get(table, key)
    }

    fn set(&self, table: Table, key: &[u8], value: Option<&[u8]>) -> Result<(), StoreError> {
        self.store.set(table, key, value)
    }

    fn change_state(&self, changes: &[StateChange<'_>]) -> Result<(), StoreError> {
        self.store.change_state(changes)
    }

    fn range(&self, table: Table, first: &[u8], last: &[u8], max: usize) -> Result<Vec<Pair>, StoreError> {
        self.store.range(table, first, last, max)
    }

    fn checkpoint(&self, applied: StoreCheckpoint, manifest: &Manifest) -> Result<(), StoreError> {
        self.store.checkpoint(applied, manifest)
    }

    fn applied(&self) -> Option<StoreCheckpoint> {
        self.store.applied()
    }

    fn manifest(&self) -> Manifest {
        self.store.manifest()
    }

    fn save_tree(&self, tree: &TreeFile) -> Result<(), StoreError> {
        self.store.save_tree(tree)
    }

    fn saved_tree(&self) -> Option<TreeFile> {
        self.store.saved_tree()
    }

    fn damaged(&self) -> Option<String> {
        self.store.damaged()
    }

    fn clear(&self) -> Result<(), StoreError> {
        self.store.clear()
    }

    fn database_bytes(&self) -> u64 {
        self.store.database_bytes()
    }
}
