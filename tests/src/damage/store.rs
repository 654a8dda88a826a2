//! An in-memory store that loses power together with a simulated disk, and then keeps an arbitrary subset of
//! its unsynced writes.

use super::note::Note;
use crate::sim::Random;
use quorate_journal::{MemDisk, PowerLoss};
use quorate_ledger::{Manifest, Store, StoreCheckpoint, StoreError, Table, TreeFile};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

type Key = (Table, Vec<u8>);
type Entries = BTreeMap<Key, Vec<u8>>;
type Pairs = Vec<(Vec<u8>, Vec<u8>)>;

#[derive(Debug, Default)]
struct State {
    now: Entries,
    durable: Entries,
    /// All writes since the store's last checkpoint (durable point), in order.
    unsynced: Vec<(Key, Option<Vec<u8>>)>,
    applied: Note<(StoreCheckpoint, Manifest)>,
    /// The bytes of the file in which the store saves the state's Merkle tree ([`TreeFile`]).
    tree: Note<Vec<u8>>,
    damaged: Note<String>,
}

/// An in-memory store that can lose power. Clones share the same data. Each write, and each of the two phases
/// of a checkpoint or of a small file's replacement, counts as one operation of the simulated disk.
#[derive(Clone, Debug)]
pub(crate) struct FragileStore {
    power: MemDisk,
    notes_first: bool,
    state: Arc<Mutex<State>>,
}

impl FragileStore {
    /// Creates an empty store that loses power together with `disk`.
    #[must_use]
    pub(crate) fn beside(disk: &MemDisk) -> Self {
        Self { power: disk.clone(), notes_first: false, state: Arc::default() }
    }

    /// Injects a bug: the store records each checkpoint without making the checkpoint's data durable.
    #[must_use]
    pub(super) fn that_notes_first(self) -> Self {
        Self { notes_first: true, ..self }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn operate(&self) -> Result<(), StoreError> {
        self.power.operate().map_err(|error| StoreError::Failed(error.to_string()))
    }

    /// Replaces a small file in two operations, a write and a sync. A power loss between them may keep either
    /// content.
    fn note<T>(&self, which: fn(&mut State) -> &mut Note<T>, content: Option<T>) -> Result<(), StoreError> {
        self.operate()?;
        which(&mut self.state()).write(content);
        self.operate()?;
        which(&mut self.state()).sync();
        Ok(())
    }

    /// Simulates a power loss. Depending on `loss`, the store keeps none, all or a random part of the writes
    /// since the last checkpoint. Half of the seeds keep a prefix, and the others an arbitrary subset.
    pub(crate) fn lose_power(&self, loss: PowerLoss) {
        let mut state = self.state();
        let unsynced = std::mem::take(&mut state.unsynced);
        let mut random = Random::new(if let PowerLoss::Tear { seed } = loss { seed } else { 0 });
        let prefix = random.chance(50).then(|| random.below(unsynced.len() as u64 + 1) as usize);
        let mut survives = |place: Option<usize>| match loss {
            PowerLoss::Keep => true,
            PowerLoss::Drop => false,
            PowerLoss::Tear { .. } => {
                prefix.zip(place).map_or_else(|| random.chance(50), |(end, place)| place < end)
            }
        };
        for (place, ((table, key), value)) in unsynced.into_iter().enumerate() {
            if survives(Some(place)) {
                put(&mut state.durable, (table, key), value);
            }
        }
        state.applied.lose_power(survives(None));
        state.tree.lose_power(survives(None));
        state.damaged.lose_power(survives(None));
        state.now = state.durable.clone();
    }
}

fn put(entries: &mut Entries, key: Key, value: Option<Vec<u8>>) {
    match value {
        Some(value) => entries.insert(key, value),
        None => entries.remove(&key),
    };
}

impl Store for FragileStore {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        Ok(self.state().now.get(&(table, key.to_vec())).cloned())
    }

    fn set(&self, table: Table, key: &[u8], value: Option<&[u8]>) -> Result<(), StoreError> {
        self.operate()?;
        let mut state = self.state();
        let key = (table, key.to_vec());
        put(&mut state.now, key.clone(), value.map(<[u8]>::to_vec));
        state.unsynced.push((key, value.map(<[u8]>::to_vec)));
        Ok(())
    }

    fn range(&self, table: Table, first: &[u8], last: &[u8], max: usize) -> Result<Pairs, StoreError> {
        let state = self.state();
        let range = state.now.range((table, first.to_vec())..=(table, last.to_vec()));
        Ok(range.take(max).map(|((_, key), value)| (key.clone(), value.clone())).collect())
    }

    fn checkpoint(&self, applied: StoreCheckpoint, manifest: &Manifest) -> Result<(), StoreError> {
        // The power may fail before the data is durable, and again before the checkpoint is recorded.
        self.operate()?;
        let mut state = self.state();
        if !self.notes_first {
            state.unsynced.clear();
            state.durable = state.now.clone();
        }
        drop(state);
        self.note(|state| &mut state.applied, Some((applied, manifest.clone())))
    }

    fn applied(&self) -> Option<StoreCheckpoint> {
        self.state().applied.read().map(|(applied, _)| applied)
    }

    fn manifest(&self) -> Manifest {
        self.state().applied.read().map(|(_, manifest)| manifest).unwrap_or_default()
    }

    fn save_tree(&self, tree: &TreeFile) -> Result<(), StoreError> {
        let mut bytes = Vec::new();
        tree.write(&mut bytes).map_err(|error| StoreError::Failed(error.to_string()))?;
        self.note(|state| &mut state.tree, Some(bytes))
    }

    fn saved_tree(&self) -> Option<TreeFile> {
        TreeFile::read(self.state().tree.read()?.as_slice()).ok()
    }

    fn mark_damaged(&self, what: &str) -> Result<(), StoreError> {
        self.note(|state| &mut state.damaged, Some(what.to_owned()))
    }

    fn damaged(&self) -> Option<String> {
        self.state().damaged.read()
    }

    fn clear(&self) -> Result<(), StoreError> {
        self.note(|state| &mut state.applied, None)?;
        self.note(|state| &mut state.tree, None)?;
        let keys: Vec<Key> = self.state().now.keys().cloned().collect();
        keys.into_iter().try_for_each(|(table, key)| self.set(table, &key, None))?;
        self.note(|state| &mut state.damaged, None)
    }
}
