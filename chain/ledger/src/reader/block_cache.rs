//! A cache for data that is derived from a whole block, so that lookups of single transactions need not derive it again.

use crate::locks::{Mutex, Rank};
use crate::shared::cache::{Cache, Keyed};
use quorate_types::ids::Height;
use std::sync::Arc;

/// Maximum memory of one [`BlockCache`], in bytes.
const BLOCK_CACHE_BYTES_MAX: usize = 4 * 1024 * 1024;

/// A cache of 4 MiB with one value for each committed block. It evicts the values that were not used recently.
#[derive(derive_more::Debug)]
pub struct BlockCache<T>(#[debug(skip)] Mutex<Cache<Entry<T>>>);

struct Entry<T> {
    height: Height,
    value: Arc<T>,
}

impl<T> Keyed for Entry<T> {
    type Key = Height;
    // The 128 bytes are for the slot, the hash table, the reference counts and the allocator's rounding.
    const OVERHEAD_BYTES: usize = size_of::<T>() + 128;

    fn key(&self) -> &Height {
        &self.height
    }
}

impl<T> BlockCache<T> {
    /// Returns the value for the block at a height if it is cached.
    #[must_use]
    pub fn get(&self, height: Height) -> Option<Arc<T>> {
        self.0.lock().get(&height).map(|entry| Arc::clone(&entry.value))
    }

    /// Caches the value for the block at a height, and returns it. `heap_bytes` is the memory that the value owns.
    pub fn insert(&self, height: Height, value: T, heap_bytes: usize) -> Arc<T> {
        let value = Arc::new(value);
        self.0.lock().insert(Entry { height, value: Arc::clone(&value) }, heap_bytes);
        value
    }

    pub(super) fn bytes(&self) -> usize {
        self.0.lock().bytes()
    }

    pub(super) fn remove(&self, height: Height) {
        self.0.lock().remove(&height);
    }
}

impl<T> Default for BlockCache<T> {
    fn default() -> Self {
        Self(Mutex::new(Rank::Blocks, Cache::new(BLOCK_CACHE_BYTES_MAX)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_block_cache_evicts_a_value_that_was_not_used() {
        let cache = BlockCache::default();
        let half = BLOCK_CACHE_BYTES_MAX / 2 - Entry::<u64>::OVERHEAD_BYTES;
        cache.insert(Height(1), 10_u64, half);
        cache.insert(Height(2), 20, half);
        assert_eq!(cache.get(Height(1)).as_deref(), Some(&10));
        cache.insert(Height(3), 30, 0);
        assert_eq!([1, 2, 3].map(|height| cache.get(Height(height)).is_some()), [true, false, true]);
    }
}
