//! [`Leaf`], the items in memory whose keys have one prefix.

use super::item::Item;
use quorate_types::state::tree::{KeyHash, LEAF_KEYS_MAX};
use std::sync::atomic::{AtomicBool, Ordering};

/// At most [`LEAF_KEYS_MAX`] items with one prefix. Without them, it fills one line of the processor's cache.
#[derive(Debug, Default)]
pub(super) struct Leaf {
    /// The items in ascending order of key. That of a deleted entry stays until the store has lost it too.
    items: Vec<Item>,
    /// The last byte of each item's key. A search then fetches one item from memory, instead of half of them.
    tags: [u8; LEAF_KEYS_MAX],
    /// Whether the items are all entries under the prefix. Otherwise they are only the unwritten ones.
    pub(super) is_loaded: bool,
    /// Whether any item is unwritten.
    pub(super) has_unwritten: bool,
    /// Whether the leaf was read since the eviction last passed it.
    pub(super) is_used: AtomicBool,
}

const fn tag(key: &KeyHash) -> u8 {
    key.0[31]
}

impl Leaf {
    pub(super) fn new(items: Vec<Item>, is_loaded: bool) -> Self {
        let mut leaf = Self { items, is_loaded, ..Self::default() };
        leaf.retain(|_| true);
        leaf
    }

    pub(super) fn items(&self) -> &[Item] {
        &self.items
    }

    pub(super) fn into_items(self) -> Vec<Item> {
        self.items
    }

    fn position(&self, key: &KeyHash) -> Option<usize> {
        // Without a branch for each tag, the processor can overlap the cache misses of several searches.
        let matches = self.tags.iter().zip(0..).map(|(other, at)| u32::from(*other == tag(key)) << at);
        let mut candidates = matches.fold(0, |all, one| all | one);
        loop {
            let at = candidates.trailing_zeros() as usize;
            if self.items.get(at)?.key == *key {
                return Some(at);
            }
            candidates &= candidates - 1;
        }
    }

    pub(super) fn get(&self, key: &KeyHash) -> Option<&Item> {
        self.items.get(self.position(key)?)
    }

    /// Returns an item, whose key the caller must not change.
    pub(super) fn get_mut(&mut self, key: &KeyHash) -> Option<&mut Item> {
        self.position(key).map(|at| &mut self.items[at])
    }

    /// Removes the items that are not to be kept, and frees their memory.
    pub(super) fn retain(&mut self, keeps: impl FnMut(&Item) -> bool) {
        self.items.retain(keeps);
        self.items.shrink_to_fit();
        self.tags.iter_mut().zip(&self.items).for_each(|(slot, item)| *slot = tag(&item.key));
        self.has_unwritten = self.items.iter().any(|item| item.is_unwritten);
    }

    pub(super) fn mark_used(&self) {
        // Writing would take the cache line away from the other readers.
        if !self.is_used.load(Ordering::Relaxed) {
            self.is_used.store(true, Ordering::Relaxed);
        }
    }
}
