//! An in-memory store for tests and simulation, which can simulate losing the writes since the last
//! checkpoint.

use super::run_directory::RUNS;
use super::{Manifest, Pair, RunDirectory, Store, StoreCheckpoint, StoreError, Table, TreeFile, open, seal};
use crate::locks::{Mutex, Rank};
use quorate_journal::{MemDisk, PowerLoss};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

type Tables = BTreeMap<Table, BTreeMap<Vec<u8>, Vec<u8>>>;

#[cfg(test)]
thread_local! {
    /// Runs before this thread's next range query, as another thread might.
    pub(crate) static BEFORE_RANGE: std::cell::Cell<Option<Box<dyn FnOnce()>>> = const { std::cell::Cell::new(None) };
    /// Runs after this thread's next range query.
    pub(crate) static AFTER_RANGE: std::cell::Cell<Option<Box<dyn FnOnce()>>> = const { std::cell::Cell::new(None) };
}

#[derive(Debug, Default)]
struct Image {
    tables: Tables,
    applied: Option<StoreCheckpoint>,
    manifest: Manifest,
    /// The saved Merkle tree, encoded as a [`TreeFile`].
    tree: Option<Vec<u8>>,
    damaged: Option<String>,
}

#[derive(Debug, Default)]
struct State {
    now: Image,
    durable: Tables,
    /// Number of writes and removals since the store was created.
    sets: u64,
}

/// An in-memory state store. Clones share their content, so the store outlives a simulated crash of its
/// ledger.
#[derive(Clone, Debug)]
pub struct MemoryStore {
    state: Arc<Mutex<State>>,
    /// The simulated disk that holds the index files.
    pub(crate) disk: MemDisk,
}

impl Default for MemoryStore {
    fn default() -> Self {
        Self { state: Arc::new(Mutex::new(Rank::Store, State::default())), disk: MemDisk::new(0) }
    }
}

impl MemoryStore {
    /// Loses everything since the last checkpoint.
    pub fn lose_power(&self) {
        self.disk.power_loss(PowerLoss::Drop);
        let mut state = self.state.lock();
        state.now.tables = state.durable.clone();
    }

    /// Simulates a torn power loss. Each key that changed since the last checkpoint randomly keeps either its
    /// latest value or the checkpoint's, depending on the seed.
    pub fn tear(&self, seed: u64) {
        self.disk.power_loss(PowerLoss::Tear { seed });
        let mut state = self.state.lock();
        let mut random = seed;
        let State { now, durable, .. } = &mut *state;
        for table in Table::ALL {
            let written = now.tables.entry(table).or_default();
            let kept = durable.entry(table).or_default();
            let keys: BTreeSet<_> = written.keys().chain(kept.keys()).cloned().collect();
            for key in keys {
                if written.get(&key) == kept.get(&key) {
                    continue;
                }
                // The top bit of a shortened SplitMix64 generator decides whether the write is lost.
                random = random.wrapping_add(0x9e37_79b9_7f4a_7c15);
                let mixed = (random ^ (random >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
                if (mixed >> 63) == 0 {
                    match kept.get(&key) {
                        Some(value) => written.insert(key, value.clone()),
                        None => written.remove(&key),
                    };
                }
            }
        }
    }

    /// Lets `damage` modify the bytes of the saved Merkle tree. Returns whether a saved tree exists.
    pub fn damage_tree(&self, damage: impl FnOnce(&mut Vec<u8>)) -> bool {
        self.state.lock().now.tree.as_mut().map(damage).is_some()
    }

    /// Lets `damage` modify a stored value's bytes, including its checksum. Returns whether the value exists.
    pub fn damage(&self, table: Table, key: &[u8], damage: impl FnOnce(&mut Vec<u8>)) -> bool {
        let mut state = self.state.lock();
        let value = state.now.tables.get_mut(&table).and_then(|entries| entries.get_mut(key));
        value.map(damage).is_some()
    }

    /// Returns the number of writes and removals since the store was created.
    #[must_use]
    pub fn sets(&self) -> u64 {
        self.state.lock().sets
    }

    /// Returns every key of a table.
    #[must_use]
    pub fn keys(&self, table: Table) -> Vec<Vec<u8>> {
        self.state.lock().now.tables.get(&table).map(|t| t.keys().cloned().collect()).unwrap_or_default()
    }
}

impl Store for MemoryStore {
    fn run_directory(&self) -> Option<RunDirectory> {
        Some(RunDirectory::new(Arc::new(self.disk.clone()), RUNS.into()))
    }

    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        let state = self.state.lock();
        // A *sealed* value has its checksum appended. `open` verifies and removes that.
        let sealed = state.now.tables.get(&table).and_then(|entries| entries.get(key));
        sealed.map(|sealed| open(table, key, sealed)).transpose()
    }

    fn set(&self, table: Table, key: &[u8], value: Option<&[u8]>) -> Result<(), StoreError> {
        let mut state = self.state.lock();
        state.sets += 1;
        let entries = state.now.tables.entry(table).or_default();
        match value {
            Some(value) => entries.insert(key.to_vec(), seal(table, key, value)),
            None => entries.remove(key),
        };
        Ok(())
    }

    fn range(&self, table: Table, first: &[u8], last: &[u8], max: usize) -> Result<Vec<Pair>, StoreError> {
        #[cfg(test)]
        if let Some(interleaved) = BEFORE_RANGE.take() {
            interleaved();
        }
        let state = self.state.lock();
        let entries = state
            .now
            .tables
            .get(&table)
            .into_iter()
            .flat_map(|all| all.range(first.to_vec()..=last.to_vec()));
        let found =
            entries.take(max).map(|(key, sealed)| Ok((key.clone(), open(table, key, sealed)?))).collect();
        drop(state);
        #[cfg(test)]
        if let Some(interleaved) = AFTER_RANGE.take() {
            interleaved();
        }
        found
    }

    fn checkpoint(&self, applied: StoreCheckpoint, manifest: &Manifest) -> Result<(), StoreError> {
        let mut state = self.state.lock();
        state.durable = state.now.tables.clone();
        state.now.applied = Some(applied);
        state.now.manifest = manifest.clone();
        Ok(())
    }

    fn manifest(&self) -> Manifest {
        self.state.lock().now.manifest.clone()
    }

    fn applied(&self) -> Option<StoreCheckpoint> {
        self.state.lock().now.applied
    }

    fn save_tree(&self, tree: &TreeFile) -> Result<(), StoreError> {
        let mut bytes = Vec::new();
        tree.write(&mut bytes).map_err(|error| StoreError::Failed(error.to_string()))?;
        self.state.lock().now.tree = Some(bytes);
        Ok(())
    }

    fn saved_tree(&self) -> Option<TreeFile> {
        TreeFile::read(self.state.lock().now.tree.as_deref()?).ok()
    }

    fn mark_damaged(&self, what: &str) -> Result<(), StoreError> {
        self.state.lock().now.damaged = Some(what.to_owned());
        Ok(())
    }

    fn damaged(&self) -> Option<String> {
        self.state.lock().now.damaged.clone()
    }

    fn clear(&self) -> Result<(), StoreError> {
        let mut state = self.state.lock();
        *state = State { sets: state.sets, ..State::default() };
        Ok(())
    }
}
