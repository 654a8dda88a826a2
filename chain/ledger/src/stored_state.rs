//! [`StoredState`], which applies state changes directly to a store that nobody else uses, as the replay of the journal does.

use crate::error::{LedgerError, StoreError};
use crate::snapshot::{Throttle, pause_or_cancel};
use crate::state_and_index_updates::{state_entry, state_value_hash};
use crate::store::{Store, Table, entries, key_hash};
use crate::workers::Workers;
use quorate_types::state::tree::{self, KeyHash, Pair, Prefix, RangeSource, Tree};
use quorate_types::state::{Changes, StateError};
use std::collections::BTreeMap;

/// Estimated memory of a collected change in addition to its value, in bytes.
const CHANGE_BYTES: usize = 128;
/// The number of changes that are written, or of keys whose leaves are hashed, at once.
const BATCH: usize = 1_024;
/// The number of changed keys up to which updating the Merkle tree is always quick.
const UPDATED_KEYS: usize = 65_536;

/// Collects changes, so that a key is written once and a page rarely, and keeps the Merkle tree of the store up to date.
pub(crate) struct StoredState {
    /// The entries that are not in the store yet. `None` removes an entry.
    changes: BTreeMap<KeyHash, Option<Vec<u8>>>,
    /// Further keys in which the store may differ from the tree.
    touched: Vec<KeyHash>,
    bytes: usize,
    bytes_max: usize,
    /// The tree of the store's content, apart from the changed and the touched keys.
    pub(crate) tree: Option<Tree>,
}

impl StoredState {
    pub(crate) const fn new(tree: Option<Tree>, bytes_max: usize) -> Self {
        Self { changes: BTreeMap::new(), touched: Vec::new(), bytes: 0, bytes_max, tree }
    }

    pub(crate) fn set(&mut self, key: KeyHash, entry: Option<Vec<u8>>) {
        let bytes = |entry: &Option<Vec<u8>>| CHANGE_BYTES + entry.as_ref().map_or(0, Vec::len);
        self.bytes += bytes(&entry);
        self.bytes -= self.changes.insert(key, entry).as_ref().map_or(0, bytes);
    }

    pub(crate) fn apply(&mut self, changes: &Changes) {
        for entry in changes.iter() {
            self.set(entry.key.hash(), entry.value.as_ref().map(|value| state_entry(&entry.key, value)));
        }
    }

    pub(crate) fn touch(&mut self, key: KeyHash) {
        self.bytes += size_of::<KeyHash>();
        self.touched.push(key);
    }

    pub(crate) fn write_if_full(&mut self, store: &dyn Store, pace: Throttle<'_>) -> Result<(), LedgerError> {
        if self.bytes >= self.bytes_max { self.write(store, pace) } else { Ok(()) }
    }

    /// Writes the collected changes. It updates the tree, or drops it if reading the whole state is cheaper.
    pub(crate) fn write(&mut self, store: &dyn Store, pace: Throttle<'_>) -> Result<(), LedgerError> {
        let changes: Vec<_> = self.changes.iter().map(|(key, entry)| (*key, entry.as_deref())).collect();
        for some in changes.chunks(BATCH) {
            store.change_state(some)?;
            pause_or_cancel(pace)?;
        }
        let mut keys = std::mem::take(&mut self.touched);
        keys.extend(std::mem::take(&mut self.changes).into_keys());
        keys.sort_unstable();
        keys.dedup();
        self.bytes = 0;
        if let Some(tree) =
            self.tree.take().filter(|tree| keys.len() <= UPDATED_KEYS.max(tree.len() as usize / 16))
        {
            let refresh = |tree: Tree, some| tree.refreshed(&StoredPairs(store), some, &Workers::default());
            self.tree = Some(keys.chunks(BATCH).try_fold(tree, refresh).map_err(StateError::from)?);
        }
        Ok(())
    }

    /// Returns the Merkle tree of the store, to which all changes must have been written.
    pub(crate) fn tree(&mut self, store: &dyn Store) -> Result<Tree, StateError> {
        let tree = self.tree.take().map_or_else(|| Tree::try_build(pairs_below(store, &Prefix::ROOT)), Ok)?;
        Ok(self.tree.insert(tree).clone())
    }
}

struct StoredPairs<'a>(&'a dyn Store);

impl RangeSource for StoredPairs<'_> {
    fn pairs_below(&self, prefix: &Prefix, into: &mut Vec<Pair>) -> Result<(), tree::Error> {
        pairs_below(self.0, prefix).try_for_each(|pair| pair.map(|pair| into.push(pair)))
    }
}

/// Iterates over the key hashes and value hashes of the stored entries under a prefix, in key order.
fn pairs_below<'a>(
    store: &'a dyn Store,
    prefix: &Prefix,
) -> impl Iterator<Item = Result<Pair, tree::Error>> + 'a {
    let (first, last) = prefix.range();
    let pair =
        |(key, entry): (Vec<u8>, Vec<u8>)| Ok::<_, StoreError>((key_hash(&key)?, state_value_hash(&entry)));
    entries(store, Table::State, &first.0, &last.0)
        .map(move |entry| entry.and_then(pair).map_err(tree::Error::source))
}
