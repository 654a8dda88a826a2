//! Reads the state at the tip or at a recent height, and loads what is not in memory.
//!
//! ```text
//!   changed since the height? ──► history: the value that the first later change overwrote
//!   else the value at the tip ──► leaves ◄── loaded and verified ── store
//! ```
//!
//! One lock covers the history and the leaves, so a lookup sees exactly one height. The store is first read without that lock,
//! and may then return data that the tip has overtaken. Such data fails its verification, and is read again under the lock,
//! where a mismatch can only be damage.

use super::Shared;
use super::history::History;
use crate::error::{LedgerError, StoreError};
use crate::leaves::{FIRST_KEY, Item, Leaves, Missing};
use crate::snapshot::{Throttle, pause_or_cancel, subtree_digest};
use crate::state_and_index_updates::state_value;
use crate::store::key_hash;
use crate::store::{StoreBug, Table, entries};
use quorate_types::ids::Height;
use quorate_types::state::tree::{self, KeyHash, LEAF_KEYS_MAX, LeafSource, Pair, Prefix, RangeSource};
use quorate_types::state::{StateError, StateKey, StateValue, Version};

/// The number of entries that are loaded at once after a start.
const PRELOADED_KEYS: u64 = 512;

/// The number of items that are fetched into the processor's caches at once.
const WARMED_KEYS: usize = 128;

/// The state at the tip and at the recent heights.
pub(crate) struct State {
    pub(crate) history: History,
    pub(crate) leaves: Leaves,
}

/// The entries that the store had under a prefix. They are not verified.
struct Stored {
    prefix: Prefix,
    items: Vec<Item>,
    /// The total size of the entries, including the large ones that have lost their bytes.
    bytes: usize,
}

impl State {
    /// Returns the part of the store that has what is missing.
    fn prefix_of(&self, missing: Missing) -> Prefix {
        match missing {
            Missing::Leaf(key) => self.history.tip_tree().subtree(&key, LEAF_KEYS_MAX as u64),
            Missing::Bytes(key) => Prefix::of(&key, tree::DEPTH_MAX),
        }
    }

    /// Returns the tip's items under a prefix, if the stored and the unwritten ones together match the tip's tree.
    fn verified(&self, Stored { prefix, items, .. }: Stored) -> Result<Vec<Item>, StoreError> {
        let items = self.leaves.with_unwritten(&prefix, items);
        let pairs: Vec<_> = items.iter().filter_map(Item::pair).collect();
        let matches = self.history.tip_tree().digest_at(&prefix) == Some(subtree_digest(&prefix, &pairs));
        if matches || StoreBug::LeafNotVerified.is_injected() { Ok(items) } else { Err(mismatch(prefix)) }
    }

    /// Puts what was missing into memory, if it matches the tip.
    fn load(&mut self, missing: Missing, mut stored: Stored) -> Result<(), StoreError> {
        let prefix = stored.prefix;
        match missing {
            Missing::Leaf(_) => self.leaves.load(&prefix, self.verified(stored)?),
            Missing::Bytes(key) => {
                if !self.leaves.load_bytes(stored.items.pop().unwrap_or(Item::absent(key))) {
                    return Err(mismatch(prefix));
                }
            }
        }
        Ok(())
    }

    /// Returns the item of a key at `height`, or at the tip for `None`.
    fn item(&self, height: Option<Height>, key: &KeyHash) -> Result<Option<&Item>, Unanswered> {
        if let Some(height) = height {
            self.history.at(height).map_err(Unanswered::Failed)?;
            if let Some(old) = self.history.before(height, key) {
                return Ok(Some(old));
            }
        }
        self.leaves.get(key).map_err(Unanswered::Missing)
    }
}

fn mismatch(prefix: Prefix) -> StoreError {
    StoreError::Failed(tree::Error::Corrupt { prefix }.to_string())
}

/// The reason why the memory has no answer to a lookup.
enum Unanswered {
    Missing(Missing),
    Failed(StateError),
}

impl Shared {
    /// Runs a lookup, and loads whatever it finds missing.
    fn look_up<T>(&self, mut lookup: impl FnMut(&State) -> Result<T, Unanswered>) -> Result<T, StateError> {
        let state = self.state.read();
        let missing = match lookup(&state) {
            Ok(found) => return Ok(found),
            Err(Unanswered::Failed(error)) => return Err(error),
            Err(Unanswered::Missing(missing)) => missing,
        };
        let prefix = state.prefix_of(missing);
        drop(state);
        let stored = self.stored(prefix, Some(missing))?;
        let mut state = self.state.write();
        // If the tip has overtaken the data, the next lookup finds it still missing.
        let _ = state.load(missing, stored);
        let found = loop {
            match lookup(&state) {
                Ok(found) => break Ok(found),
                Err(Unanswered::Failed(error)) => break Err(error),
                Err(Unanswered::Missing(missing)) => {
                    let stored = self.stored(state.prefix_of(missing), Some(missing))?;
                    state.load(missing, stored).map_err(|error| self.failed(error))?;
                }
            }
        };
        state.leaves.evict();
        found
    }

    /// Reads the store's entries under a prefix. Large ones keep only their hashes, unless they are what is `missing`.
    fn stored(&self, prefix: Prefix, missing: Option<Missing>) -> Result<Stored, StateError> {
        let (first, last) = prefix.range();
        let wanted = missing.map(|(Missing::Leaf(key) | Missing::Bytes(key))| key);
        let mut stored = Stored { prefix, items: Vec::new(), bytes: 0 };
        let read = entries(self.store.as_ref(), Table::State, &first.0, &last.0).try_for_each(|entry| {
            let (key, bytes) = entry?;
            stored.bytes += bytes.len();
            let mut item = Item::stored(key_hash(&key)?, bytes);
            if item.is_large() && wanted != Some(item.key) {
                item.bytes = None;
            }
            stored.items.push(item);
            Ok(())
        });
        read.map(|()| stored).map_err(|error| self.failed(error))
    }

    /// Reads a state entry at `height`, or at the tip for `None`.
    pub(crate) fn read(
        &self,
        height: Option<Height>,
        key: &StateKey,
    ) -> Result<Option<StateValue>, StateError> {
        let hash = key.hash();
        let found = self.look_up(|state| {
            let bytes = state.item(height, &hash)?.and_then(|item| item.bytes.as_ref());
            Ok(bytes.map(|bytes| state_value(key, bytes)))
        })?;
        let undecodable =
            || self.failed(StoreError::Failed(format!("the state entry {key:?} cannot be decoded")));
        found.map(|value| value.ok_or_else(undecodable)).transpose()
    }

    /// Returns the tip's items for the keys that a block is about to change, in ascending order.
    pub(crate) fn before(&self, version: &Version) -> Result<Vec<Item>, StateError> {
        let mut before = Vec::with_capacity(version.hashed().len());
        for keys in version.changed_keys().chunks(WARMED_KEYS) {
            self.state.read().leaves.warm(keys);
            for key in keys {
                before.push(
                    self.look_up(|state| Ok(state.item(None, key)?.cloned().unwrap_or(Item::absent(*key))))?,
                );
            }
        }
        Ok(before)
    }

    /// Loads the leaf of a key unless it is in memory, so that a later read does not wait for the store.
    pub(crate) fn prefetch(&self, key: &StateKey) -> Result<(), StateError> {
        let key = key.hash();
        self.look_up(|state| state.leaves.check_loaded(&key).map_err(Unanswered::Missing))
    }

    /// Verifies the store's part of the Merkle tree leaf at `key`, even if it is in memory. Returns the key after that leaf.
    pub(crate) fn check_leaf(&self, key: &KeyHash) -> Result<Option<KeyHash>, StateError> {
        let mut prefix = self.state.read().prefix_of(Missing::Leaf(*key));
        let stored = self.stored(prefix, None)?;
        let state = self.state.read();
        if state.verified(stored).is_err() {
            prefix = state.prefix_of(Missing::Leaf(*key));
            state.verified(self.stored(prefix, None)?).map_err(|error| self.failed(error))?;
        }
        Ok(prefix.range().1.successor())
    }

    /// Loads leaves in the order of their keys, until they nearly fill their memory or as many bytes have been read.
    pub(crate) fn preload(&self, pace: Throttle<'_>) -> Result<(), LedgerError> {
        let mut next = Some(FIRST_KEY);
        let mut read_bytes = 0;
        while let Some(key) = next {
            let state = self.state.read();
            if state.leaves.bytes().max(read_bytes) >= state.leaves.bytes_max() / 8 * 7 {
                break;
            }
            let prefix = state.history.tip_tree().subtree(&key, PRELOADED_KEYS);
            drop(state);
            let stored = self.stored(prefix, None)?;
            read_bytes += stored.bytes;
            // Leaves that do not match are loaded on their first use, which tells damage from a concurrent commit.
            let _ = self.state.write().load(Missing::Leaf(key), stored);
            next = prefix.range().1.successor();
            pause_or_cancel(pace)?;
        }
        Ok(())
    }
}

/// The content of the Merkle tree at one height, or at the tip for `None`.
pub(crate) struct TreeContent<'a> {
    pub(crate) shared: &'a Shared,
    pub(crate) height: Option<Height>,
}

impl RangeSource for TreeContent<'_> {
    fn pairs_below(&self, prefix: &Prefix, into: &mut Vec<Pair>) -> Result<(), tree::Error> {
        let found = self.shared.look_up(|state| {
            state.leaves.pairs(prefix, into).map_err(Unanswered::Missing)?;
            if let Some(height) = self.height {
                state.history.at(height).map_err(Unanswered::Failed)?;
                for block in state.history.before_range(height, prefix) {
                    tree::change_pairs(into, block.iter().map(|old| (old.key, old.hash)));
                }
            }
            Ok(())
        });
        found.map_err(tree::Error::source)
    }
}

impl LeafSource for TreeContent<'_> {
    fn leaf(&self, prefix: &Prefix) -> Result<Vec<Pair>, tree::Error> {
        let mut pairs = Vec::new();
        self.pairs_below(prefix, &mut pairs).map(|()| pairs)
    }
}
