//! A cache for data that is derived from a whole block, so that lookups of single transactions need not derive it again.

use crate::locks::{Mutex, Rank};
use quorate_types::ids::Height;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum memory of one [`BlockCache`], in bytes.
const BLOCK_CACHE_BYTES_MAX: usize = 4 * 1024 * 1024;

/// A cache of 4 MiB with one value for each committed block. It evicts the values that were not used recently.
#[derive(derive_more::Debug)]
pub struct BlockCache<T>(#[debug(skip)] Mutex<Entries<T>>);

struct Entries<T> {
    by_height: BTreeMap<Height, Entry<T>>,
    bytes: usize,
    /// The height at which the eviction continues. It spares an entry that was used since it last passed.
    next_evicted: Height,
}

struct Entry<T> {
    value: Arc<T>,
    bytes: usize,
    is_used: bool,
}

impl<T> Entry<T> {
    /// The 128 bytes are for the map, the reference counts and the allocator's rounding.
    const OVERHEAD_BYTES: usize = size_of::<T>() + 128;
}

impl<T> Entries<T> {
    fn remove(&mut self, height: Height) {
        self.bytes -= self.by_height.remove(&height).map_or(0, |entry| entry.bytes);
    }

    fn make_room(&mut self, bytes: usize) {
        while self.bytes + bytes > BLOCK_CACHE_BYTES_MAX {
            let Some((&height, entry)) = self.by_height.range_mut(self.next_evicted..).next() else {
                self.next_evicted = Height::ZERO;
                continue;
            };
            self.next_evicted = Height(height.0.wrapping_add(1));
            if !std::mem::take(&mut entry.is_used) {
                self.remove(height);
            }
        }
    }
}

impl<T> BlockCache<T> {
    /// Returns the value for the block at a height if it is cached.
    #[must_use]
    pub fn get(&self, height: Height) -> Option<Arc<T>> {
        let mut entries = self.0.lock();
        let entry = entries.by_height.get_mut(&height)?;
        entry.is_used = true;
        Some(Arc::clone(&entry.value))
    }

    /// Caches the value for the block at a height, and returns it. `heap_bytes` is the memory that the value owns.
    pub fn insert(&self, height: Height, value: T, heap_bytes: usize) -> Arc<T> {
        let value = Arc::new(value);
        let bytes = heap_bytes + Entry::<T>::OVERHEAD_BYTES;
        let mut entries = self.0.lock();
        entries.remove(height);
        if bytes <= BLOCK_CACHE_BYTES_MAX {
            entries.make_room(bytes);
            entries.bytes += bytes;
            entries.by_height.insert(height, Entry { value: Arc::clone(&value), bytes, is_used: false });
        }
        value
    }

    pub(super) fn bytes(&self) -> usize {
        self.0.lock().bytes
    }

    pub(super) fn remove(&self, height: Height) {
        self.0.lock().remove(height);
    }
}

impl<T> Default for BlockCache<T> {
    fn default() -> Self {
        Self(Mutex::new(
            Rank::Blocks,
            Entries { by_height: BTreeMap::new(), bytes: 0, next_evicted: Height::ZERO },
        ))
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
