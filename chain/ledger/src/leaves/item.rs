//! [`Item`], one state entry in memory.

use crate::state_and_index_updates::{state_entry, state_value_hash};
use quorate_types::state::Entry;
use quorate_types::state::tree::{KeyHash, Pair, ValueHash};

/// The encoded size from which an entry is *large*. Its leaf then keeps only its hashes, unless it was used recently.
const LARGE_BYTES: usize = 2_048;
/// The allocator rounds small sizes up to a multiple of this.
const ROUNDING_BYTES: usize = 16;

/// A state entry with its hashes, or the absence of one.
#[derive(Clone, Debug)]
pub(crate) struct Item {
    pub(crate) key: KeyHash,
    /// The value hash, or `None` if the entry does not exist.
    pub(crate) hash: Option<ValueHash>,
    /// The encoded key and value. They are missing if the entry does not exist, or is large and only in the store.
    pub(crate) bytes: Option<Box<[u8]>>,
    /// Whether the store may have another value for this key.
    pub(crate) is_unwritten: bool,
}

impl Item {
    pub(crate) const fn absent(key: KeyHash) -> Self {
        Self { key, hash: None, bytes: None, is_unwritten: false }
    }

    /// Creates the item for an entry of the store.
    pub(crate) fn stored(key: KeyHash, bytes: Vec<u8>) -> Self {
        Self { key, hash: Some(state_value_hash(&bytes)), bytes: Some(bytes.into()), is_unwritten: false }
    }

    /// Creates the item for a change that a block has made.
    pub(crate) fn changed(key: KeyHash, hash: Option<ValueHash>, entry: &Entry) -> Self {
        // A copy of the exact size wastes less memory than a vector that is shrunk in place.
        let bytes = entry.value.as_ref().map(|value| state_entry(&entry.key, value).as_slice().into());
        Self { key, hash, bytes, is_unwritten: true }
    }

    /// Replaces this item, and returns the old one.
    pub(super) fn replace(&mut self, mut new: Self) -> Self {
        // Keeping the allocation stops the allocator's free lists from spreading over the whole state, where each use of them
        // would miss the processor's caches.
        if let (Some(old_bytes), Some(new_bytes)) = (&mut self.bytes, &mut new.bytes)
            && old_bytes.len() == new_bytes.len()
        {
            old_bytes.swap_with_slice(new_bytes);
            std::mem::swap(old_bytes, new_bytes);
        }
        std::mem::replace(self, new)
    }

    pub(crate) fn pair(&self) -> Option<Pair> {
        Some((self.key, self.hash?))
    }

    /// Returns whether the entry exists, but its bytes are only in the store.
    pub(super) const fn lacks_bytes(&self) -> bool {
        self.hash.is_some() && self.bytes.is_none()
    }

    pub(crate) fn is_large(&self) -> bool {
        self.bytes.as_ref().is_some_and(|bytes| bytes.len() >= LARGE_BYTES)
    }

    /// Estimates the item's memory.
    pub(crate) fn memory_bytes(&self) -> usize {
        size_of::<Self>()
            + self.bytes.as_ref().map_or(0, |bytes| bytes.len().next_multiple_of(ROUNDING_BYTES))
    }
}
