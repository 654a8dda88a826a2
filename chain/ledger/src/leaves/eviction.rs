//! Keeps the leaves within their memory limit. Only what the store also has is evicted.
//!
//! The eviction goes round the keys, and spares a leaf that was read since it last passed (the CLOCK algorithm). The bytes of
//! large entries have a share of the limit, and the oldest go first.

use super::{FIRST_KEY, Item, Leaves};
use crate::store::StoreBug;
use quorate_types::state::tree::{KeyHash, Prefix};

/// The number of leaves that one step of the eviction passes at most, which bounds the time for which readers wait.
const LEAVES_PER_STEP: usize = 2_048;
/// The bytes of large entries may take the memory limit divided by this.
const LARGE_SHARE: usize = 8;

impl Leaves {
    /// Sets the memory limit, which the following calls of [`Self::evict`] apply.
    pub(crate) const fn limit(&mut self, bytes_max: usize) {
        self.bytes_max = bytes_max;
    }

    /// Takes one step towards the memory limit, and returns whether another one is needed. The entries that the store has may
    /// always take half of the limit, so that reads stay fast while many are unwritten.
    pub(crate) fn evict(&mut self) -> bool {
        while self.large_bytes > self.bytes_max / LARGE_SHARE
            && let Some((key, bytes)) = self.large.pop_front()
        {
            self.large_bytes -= bytes;
            self.evict_bytes(&key);
        }
        for _ in 0..LEAVES_PER_STEP {
            if self.bytes <= self.bytes_max.max(self.unwritten_bytes + self.bytes_max / 2) {
                return false;
            }
            self.evict_next_leaf();
        }
        true
    }

    pub(super) fn remember_large(&mut self, key: KeyHash, bytes: usize) {
        self.large.push_back((key, bytes));
        self.large_bytes += bytes;
    }

    /// Drops the bytes of an entry if it is still large, and the store has them.
    fn evict_bytes(&mut self, key: &KeyHash) {
        let (leaf, _) = self.trie.leaf_mut(key);
        if let Some(item) = leaf.get_mut(key).filter(|item| item.is_large() && !item.is_unwritten) {
            self.bytes -= item.memory_bytes();
            item.bytes = None;
            self.bytes += item.memory_bytes();
        }
    }

    fn evict_next_leaf(&mut self) {
        let key = self.next_evicted;
        let (leaf, depth) = self.trie.leaf_mut(&key);
        self.next_evicted = Prefix::of(&key, depth).range().1.successor().unwrap_or(FIRST_KEY);
        if leaf.is_loaded && !std::mem::take(leaf.is_used.get_mut()) {
            let is_kept = |item: &Item| item.is_unwritten && !StoreBug::UnwrittenEvicted.is_injected();
            self.bytes -=
                leaf.items().iter().filter(|item| !is_kept(item)).map(Item::memory_bytes).sum::<usize>();
            leaf.retain(is_kept);
            leaf.is_loaded = false;
        }
        if depth > 0 && key.nibble(depth - 1) == 15 {
            self.trie.shorten(&key, 0);
        }
    }
}
