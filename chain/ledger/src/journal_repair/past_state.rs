//! Restores the state before an old block in a temporary store, and executes the block on it.
//!
//! The state starts at the newest earlier snapshot, or at genesis, and follows the changes in the journal. Only the
//! blocks that need a repair are executed.

use super::obstacle::Obstacle;
use super::outcomes::Outcome;
use crate::error::LedgerError;
use crate::executor::ParentState;
use crate::file_io::remove_directory;
use crate::journal_records::read_commit_of;
use crate::reader::Reader;
use crate::shared::Shared;
use crate::snapshot::{Snapshot, Throttle, pause_or_cancel};
use crate::state_and_index_updates::{state_entry, state_value};
use crate::store::{SledStore, Store, Table};
use crate::stored_state::StoredState;
use quorate_types::block::{Block, BlockResult};
use quorate_types::genesis::GenesisState;
use quorate_types::ids::{ChainId, Height, ResultHash, StateRoot};
use quorate_types::receipt::receipts_root;
use quorate_types::service::{ServiceId, Services};
use quorate_types::state::{Changes, StateError, StateKey, StateReader, StateValue};
use std::path::Path;

/// Size of the temporary store's cache, in bytes.
const CACHE_BYTES: u64 = 8 * 1024 * 1024;
/// Bytes of changes that are collected before they are written. A key is written only once per batch.
const BATCH_BYTES: usize = 8 * 1024 * 1024;

/// Executes old blocks, which is fastest in ascending order of height. Dropping it deletes the temporary store.
pub(super) struct PastStates<'a> {
    shared: &'a Shared,
    reader: &'a Reader,
    genesis: Option<&'a GenesisState>,
    directory: &'a Path,
    state: Option<State>,
}

impl<'a> PastStates<'a> {
    pub(super) const fn new(
        shared: &'a Shared,
        reader: &'a Reader,
        genesis: Option<&'a GenesisState>,
        directory: &'a Path,
    ) -> Self {
        Self { shared, reader, genesis, directory, state: None }
    }

    /// Estimates the further disk space that an execution needs, in bytes.
    pub(super) fn disk_bytes_needed(&self) -> u64 {
        if self.state.is_some() { 0 } else { self.shared.store.database_bytes() }
    }

    /// Returns whether the ledger has a state at `lowest` or above, from which the block at `height` can be reached.
    pub(super) fn can_execute(&self, lowest: Height, height: Height) -> bool {
        let catalog = &self.shared.catalog;
        self.state.as_ref().is_some_and(|state| (lowest..height).contains(&state.height))
            || (lowest == Height::ZERO && self.genesis.is_some() && !catalog.is_pruned())
            || catalog.intact().iter().any(|snapshot| (lowest..height).contains(&snapshot.id.height))
    }

    /// Executes a committed block, and checks that its result has the hash `certified`.
    pub(super) fn execute(
        &mut self,
        block: &Block,
        certified: ResultHash,
        pace: Throttle<'_>,
    ) -> Result<Outcome, Obstacle> {
        let shared = self.shared;
        let reader = self.reader;
        let height = block.header.height;
        let state = self.state_below(height, pace)?;
        // After damage in an earlier block, the state stays usable, so that it is not restored again for each block.
        let state = self.state.insert(state);
        while state.height.next() < height {
            state.follow_journal(shared, pace)?;
        }
        let outcome = state.execute(reader, block, pace).and_then(|outcome| match outcome.result.hash() {
            own if own == certified => Ok(outcome),
            own => Err(LedgerError::Diverged { height, own, certified }.into()),
        });
        outcome.inspect_err(|_| self.state = None)
    }

    /// Returns the latest state below `height` that is at hand.
    fn state_below(&mut self, height: Height, pace: Throttle<'_>) -> Result<State, Obstacle> {
        let snapshot = self.shared.catalog.intact().into_iter().rfind(|snapshot| snapshot.id.height < height);
        let from = snapshot.as_ref().map_or(Height::ZERO, |snapshot| snapshot.id.height);
        if let Some(state) = self.state.take().filter(|state| (from..height).contains(&state.height)) {
            return Ok(state);
        }
        match (snapshot, self.genesis.filter(|_| !self.shared.catalog.is_pruned())) {
            (Some(snapshot), _) => self.empty(from)?.with_snapshot(self.shared, &snapshot, pace),
            (None, Some(genesis)) => self.empty(from)?.with_genesis(genesis, pace),
            (None, None) => Err(Obstacle::NoState(height)),
        }
    }

    fn empty(&self, height: Height) -> Result<State, Obstacle> {
        remove_directory(self.directory)?;
        let store =
            SledStore::try_open(self.directory, CACHE_BYTES).map_err(|why| why.into_error(self.directory))?;
        Ok(State { chain: self.shared.chain, store, height, stored: StoredState::new(None, BATCH_BYTES) })
    }
}

impl Drop for PastStates<'_> {
    fn drop(&mut self) {
        self.state = None;
        if let Err(error) = remove_directory(self.directory) {
            tracing::warn!(%error, "cannot delete the temporary state of a journal repair");
        }
    }
}

/// Checks that the program has the service of the block at `height`. `state` is the state before that block.
fn check_service(state: &impl StateReader, services: &Services, height: Height) -> Result<(), Obstacle> {
    match ServiceId::of_chain(state)? {
        Some(id) if services.ids().all(|own| own != id) => Err(Obstacle::NoService(height, id)),
        _ => Ok(()),
    }
}

/// The state after one block.
struct State {
    chain: ChainId,
    store: SledStore,
    height: Height,
    stored: StoredState,
}

impl State {
    fn with_genesis(mut self, genesis: &GenesisState, pace: Throttle<'_>) -> Result<Self, Obstacle> {
        for (key, value) in &genesis.entries {
            self.stored.set(key.hash(), Some(state_entry(key, value)));
            self.stored.write_if_full(&self.store, pace)?;
        }
        Ok(self)
    }

    fn with_snapshot(
        mut self,
        shared: &Shared,
        snapshot: &Snapshot,
        pace: Throttle<'_>,
    ) -> Result<Self, Obstacle> {
        let file = snapshot.mark_if_damaged(shared.catalog.file(snapshot))?;
        for row in snapshot.mark_if_damaged(file.table())? {
            for item in snapshot.mark_if_damaged(file.items(&row))? {
                self.stored.set(item.pair.0, Some(item.bytes));
            }
            self.stored.write_if_full(&self.store, pace)?;
        }
        Ok(self)
    }

    /// Applies the next block's changes from the journal. They are absolute values, so a failed call can be repeated.
    fn follow_journal(&mut self, shared: &Shared, pace: Throttle<'_>) -> Result<(), Obstacle> {
        pause_or_cancel(pace)?;
        let height = self.height.next();
        let found =
            shared.read_block(height, |place| read_commit_of(&shared.journal, place.hash, place.commit))?;
        let found = found.ok_or(Obstacle::NoState(height))?;
        let others: Vec<Changes> = found.others(&shared.journal).collect::<Result<_, _>>()?;
        for changes in others.iter().chain([&found.commit.changes]) {
            self.stored.apply(changes);
            self.stored.write_if_full(&self.store, pace)?;
        }
        self.height = height;
        Ok(())
    }

    fn execute(&mut self, reader: &Reader, block: &Block, pace: Throttle<'_>) -> Result<Outcome, Obstacle> {
        self.stored.write(&self.store, pace)?;
        // A chain can name a service (custom logic) only from protocol version 4 on.
        if block.header.version >= 4 {
            check_service(&*self, reader.executor().services(), block.header.height)?;
        }
        let parameters = self.parameters()?;
        let executed =
            reader.executor().execute(&ParentState::new(&*self, &parameters, self.chain), block)?;
        self.stored.apply(&executed.changes);
        self.stored.write(&self.store, pace)?;
        self.height = block.header.height;
        let next = reader.validators_at(self.height.next())?.ok_or(Obstacle::NoState(self.height))?;
        let result = BlockResult {
            state_root: StateRoot(self.stored.tree(&self.store)?.root()),
            receipts_root: receipts_root(&executed.receipts),
            next_set_hash: next.1.hash(),
        };
        Ok(Outcome { executed, result })
    }
}

impl StateReader for State {
    fn chain_id(&self) -> Option<ChainId> {
        Some(self.chain)
    }

    /// Reads an entry from the store. A wrong one changes the result, which is compared with the certified one.
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        let entry = self.store.get(Table::State, &key.hash().0);
        let entry = entry.map_err(|error| StateError::Store(error.to_string()))?;
        Ok(entry.and_then(|entry| state_value(key, &entry)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::installation::system_entries;
    use quorate_types::registry::Setting;

    struct Entries(Vec<(StateKey, StateValue)>);

    impl StateReader for Entries {
        fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
            Ok(self.0.iter().find(|(other, _)| other == key).map(|(_, value)| value.clone()))
        }
    }

    #[test]
    fn a_repair_names_the_service_version_that_the_program_lacks() {
        let check = |settings: &[Setting]| {
            check_service(&Entries(system_entries(settings)), Services::none(), Height(7))
        };
        check(&[]).unwrap();
        let reason = check(&[Setting::Service("kv:1".parse().unwrap())]).unwrap_err().for_clients();
        assert!(reason.starts_with("block 7 must be executed again with the service kv:1"), "{reason}");
    }
}
