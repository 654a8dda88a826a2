//! Records which state entries a query reads, and proves them afterwards.

use super::StateAt;
use crate::error::LedgerError;
use quorate_types::codec::List;
use quorate_types::ids::{AccountId, AssetId};
use quorate_types::proof::{Content, EntryProof, HexEncoded};
use quorate_types::state::{Holdings, StateError, StateKey, StateReader, StateValue};
use std::cell::RefCell;
use std::collections::BTreeSet;

/// A reader of the state at one height that records the keys of all entries that are read.
#[derive(Debug)]
pub struct RecordingReader<'a> {
    state: &'a StateAt,
    keys: RefCell<BTreeSet<StateKey>>,
}

impl StateReader for RecordingReader<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        self.keys.borrow_mut().insert(key.clone());
        StateReader::get(self.state, key)
    }
}

impl Holdings for RecordingReader<'_> {
    fn held(&self, account: AccountId) -> Result<BTreeSet<AssetId>, StateError> {
        self.state.held(account)
    }
}

impl StateAt {
    /// Runs `read`, and proves every entry that it read against this height's state root.
    ///
    /// # Errors
    /// Fails like [`Self::get`], or if `read` read no entry or more entries than a proof can hold.
    pub fn prove_read<T>(
        &self,
        read: impl FnOnce(&RecordingReader<'_>) -> Result<T, StateError>,
    ) -> Result<(T, Content), LedgerError> {
        let recorded = RecordingReader { state: self, keys: RefCell::default() };
        let answer = self.convert_read(read(&recorded))?;
        let mut entries = Vec::new();
        for key in recorded.keys.into_inner() {
            let proven = self.prove(&key)?;
            entries.push(EntryProof {
                key: HexEncoded(key),
                value: proven.value.map(HexEncoded),
                path: HexEncoded(proven.proof),
            });
        }
        let entries = List::new(entries).map_err(|error| StateError::Store(error.0))?;
        Ok((answer, Content::State(entries)))
    }
}
