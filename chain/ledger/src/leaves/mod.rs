//! The state at the tip, as far as it is in memory (record 43 in `docs/adr/`). This module does no I/O and takes no lock.
//!
//! A *loaded* leaf has all entries under its prefix. Any other has only the *unwritten* ones, which a commit has changed and
//! the store does not have yet. So a commit needs no leaf to be loaded, and eviction never has to wait for the store.
//!
//! | file | content |
//! | --- | --- |
//! | `item.rs` | one entry with its hashes |
//! | `leaf.rs` | the items with one prefix |
//! | `trie.rs` | finding a leaf by a key |
//! | `eviction.rs` | keeping the leaves within their memory limit |

mod eviction;
mod item;
mod leaf;
#[cfg(test)]
mod tests;
mod trie;

pub(crate) use item::Item;

use crate::store::StoreBug;
use quorate_types::state::tree::{KeyHash, Pair, Prefix, ValueHash};
use std::collections::VecDeque;
use trie::Trie;

/// The lowest key hash.
pub(crate) const FIRST_KEY: KeyHash = KeyHash([0; 32]);
/// The number of leaves that one search for unwritten entries passes at most.
const SEARCHED_LEAVES_MAX: usize = 8_192;
/// The size at which a search for unwritten entries stops, in bytes.
const FOUND_BYTES_MAX: usize = 1024 * 1024;

/// The part of the state that a lookup needs and that is only in the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Missing {
    /// The leaf of this key.
    Leaf(KeyHash),
    /// The bytes of the large entry with this key.
    Bytes(KeyHash),
}

/// The leaves in memory.
#[derive(Debug)]
pub(crate) struct Leaves {
    trie: Trie,
    /// The memory of all items.
    bytes: usize,
    /// The part of `bytes` that cannot be evicted.
    unwritten_bytes: usize,
    bytes_max: usize,
    /// The key at which the eviction continues.
    next_evicted: KeyHash,
    /// The large entries whose bytes are in memory although the store has them, oldest first and each with its memory.
    large: VecDeque<(KeyHash, usize)>,
    /// The total memory of `large`.
    large_bytes: usize,
}

impl Leaves {
    pub(crate) fn new(bytes_max: usize) -> Self {
        Self {
            trie: Trie::default(),
            bytes: 0,
            unwritten_bytes: 0,
            bytes_max,
            next_evicted: FIRST_KEY,
            large: VecDeque::new(),
            large_bytes: 0,
        }
    }

    pub(crate) const fn bytes(&self) -> usize {
        self.bytes
    }

    pub(crate) const fn unwritten_bytes(&self) -> usize {
        self.unwritten_bytes
    }

    pub(crate) const fn bytes_max(&self) -> usize {
        self.bytes_max
    }

    /// Returns the item of a key with its bytes, or `None` if there is no such item.
    pub(crate) fn get(&self, key: &KeyHash) -> Result<Option<&Item>, Missing> {
        let (leaf, _) = self.trie.leaf(key);
        leaf.mark_used();
        match leaf.get(key) {
            Some(item) if item.lacks_bytes() => Err(Missing::Bytes(*key)),
            None if !leaf.is_loaded => Err(Missing::Leaf(*key)),
            found => Ok(found),
        }
    }

    /// Fetches the items of these keys into the processor's caches. Their misses overlap, which those of single lookups cannot.
    pub(crate) fn warm(&self, keys: &[KeyHash]) {
        let leaves: Vec<_> = keys.iter().map(|key| self.trie.leaf(key).0).collect();
        let items: Vec<_> = leaves.iter().zip(keys).filter_map(|(leaf, key)| leaf.get(key)).collect();
        let bytes = items.iter().filter_map(|item| item.bytes.as_deref());
        let ends = bytes.filter_map(|bytes| Some(bytes.first()? ^ bytes.last()?));
        std::hint::black_box(ends.fold(0, |all, one| all ^ one));
    }

    /// Checks that the leaf of a key is loaded.
    pub(crate) fn check_loaded(&self, key: &KeyHash) -> Result<(), Missing> {
        let (leaf, _) = self.trie.leaf(key);
        leaf.mark_used();
        if leaf.is_loaded { Ok(()) } else { Err(Missing::Leaf(*key)) }
    }

    /// Appends the hashes of all entries under `prefix`, in ascending order. Appends nothing if it fails.
    pub(crate) fn pairs(&self, prefix: &Prefix, into: &mut Vec<Pair>) -> Result<(), Missing> {
        let length = into.len();
        let mut is_loaded = true;
        self.trie.visit(prefix, &mut |leaf, items| {
            leaf.mark_used();
            is_loaded &= leaf.is_loaded;
            into.extend(items.iter().filter_map(Item::pair));
        });
        if is_loaded {
            return Ok(());
        }
        into.truncate(length);
        let first = prefix.path();
        let missing = self.trie.leaves_from(first).find(|(leaf, _)| !leaf.is_loaded);
        Err(Missing::Leaf(missing.map_or(first, |(_, prefix)| prefix.path().max(first))))
    }

    /// Applies the change of a committed block.
    pub(crate) fn set(&mut self, item: Item) {
        self.bytes += item.memory_bytes();
        self.unwritten_bytes += item.memory_bytes();
        let (leaf, _) = self.trie.leaf_mut(&item.key);
        leaf.has_unwritten = true;
        match leaf.get_mut(&item.key) {
            Some(present) => {
                let old = present.replace(item);
                self.forget(&old);
            }
            None => self.trie.insert(item),
        }
    }

    /// Returns the tip's items under `prefix`, given those that the store has there.
    pub(crate) fn with_unwritten(&self, prefix: &Prefix, stored: Vec<Item>) -> Vec<Item> {
        let mut all = Vec::new();
        self.trie.visit(prefix, &mut |_, items| {
            all.extend(items.iter().filter(|item| item.is_unwritten).cloned())
        });
        if all.is_empty() {
            return stored;
        }
        all.extend(stored);
        // The sort is stable, so an unwritten item precedes the stored one with its key, and is the one that stays.
        all.sort_by_key(|item| item.key);
        all.dedup_by_key(|item| item.key);
        all
    }

    /// Loads the leaves under `prefix` with the verified result of [`Self::with_unwritten`].
    pub(crate) fn load(&mut self, prefix: &Prefix, items: Vec<Item>) {
        for item in &items {
            if item.is_large() && !item.is_unwritten {
                self.remember_large(item.key, item.memory_bytes());
            }
            self.bytes += item.memory_bytes();
            self.unwritten_bytes += if item.is_unwritten { item.memory_bytes() } else { 0 };
        }
        let old = std::mem::replace(self.trie.part_mut(prefix), Trie::new(items, prefix.depth(), true));
        old.visit(&Prefix::ROOT, &mut |_, items| items.iter().for_each(|item| self.forget(item)));
    }

    /// Gives a large entry its bytes from the store. Returns `false` if it still lacks them, because they do not match.
    pub(crate) fn load_bytes(&mut self, stored: Item) -> bool {
        let (leaf, _) = self.trie.leaf_mut(&stored.key);
        let Some(item) = leaf.get_mut(&stored.key).filter(|item| item.lacks_bytes()) else { return true };
        if item.hash != stored.hash {
            return false;
        }
        let key = stored.key;
        let bytes = stored.memory_bytes();
        self.bytes += bytes - std::mem::replace(item, stored).memory_bytes();
        self.remember_large(key, bytes);
        true
    }

    /// Copies about `max` unwritten items, from the leaf of `first` on. Also returns the key at which to continue, if any.
    pub(crate) fn unwritten(&self, first: KeyHash, max: usize) -> (Vec<Item>, Option<KeyHash>) {
        let mut found = Vec::new();
        if self.unwritten_bytes == 0 {
            return (found, None);
        }
        let mut bytes = 0;
        for (searched, (leaf, prefix)) in self.trie.leaves_from(first).enumerate() {
            if found.len() >= max.max(1) || bytes >= FOUND_BYTES_MAX || searched == SEARCHED_LEAVES_MAX {
                return (found, Some(prefix.path()));
            }
            if leaf.has_unwritten {
                let unwritten = leaf.items().iter().filter(|item| item.is_unwritten);
                found.extend(unwritten.inspect(|item| bytes += item.memory_bytes()).cloned());
            }
        }
        (found, None)
    }

    /// Records that the store now has this value hash for a key. An entry that has changed again stays unwritten.
    pub(crate) fn mark_written(&mut self, key: &KeyHash, hash: Option<ValueHash>) {
        let (leaf, _) = self.trie.leaf_mut(key);
        let is_loaded = leaf.is_loaded;
        let Some(item) = leaf.get_mut(key) else { return };
        if !item.is_unwritten || item.hash != hash && !StoreBug::ChangedAgainCountsAsWritten.is_injected() {
            return;
        }
        item.is_unwritten = false;
        let bytes = item.memory_bytes();
        let is_kept = is_loaded && item.hash.is_some();
        let is_large = item.is_large();
        leaf.retain(|item| is_kept || item.key != *key);
        self.bytes -= if is_kept { 0 } else { bytes };
        self.unwritten_bytes -= bytes;
        if is_kept && is_large {
            self.remember_large(*key, bytes);
        }
    }

    /// Stops counting the memory of an item that has been removed.
    fn forget(&mut self, item: &Item) {
        self.bytes -= item.memory_bytes();
        self.unwritten_bytes -= if item.is_unwritten { item.memory_bytes() } else { 0 };
    }
}
