//! A cache with a size limit in bytes. It uses CLOCK eviction, which removes entries that were not used since
//! the last sweep.

use super::slots::Slots;
use hashbrown::{DefaultHashBuilder, HashTable};
use quorate_types::state::tree::{Digest, Pair};
use quorate_types::state::{Entry, StateKey};
use std::hash::{BuildHasher, Hash};
use std::sync::Arc;

/// Memory that a cache entry's slot and hash table entry use in addition to its value, in bytes.
const ENTRY_BYTES: usize = 48;
/// The number of entries that one step of shrinking the cache evicts.
const EVICTIONS_PER_STEP: usize = 1_024;

/// A cacheable value that contains its own key.
pub(crate) trait Keyed {
    type Key: Hash + Eq;
    /// The memory of an entry in addition to the size that the caller states, in bytes.
    const OVERHEAD_BYTES: usize = ENTRY_BYTES;
    fn key(&self) -> &Self::Key;
}

impl Keyed for Entry {
    type Key = StateKey;
    fn key(&self) -> &StateKey {
        &self.key
    }
}

/// Merkle tree leaves are cached under their digests.
impl Keyed for (Digest, Arc<[Pair]>) {
    type Key = Digest;
    // The last term is for the reference counts and for the allocator's rounding.
    const OVERHEAD_BYTES: usize = ENTRY_BYTES + size_of::<Self>() + 64;
    fn key(&self) -> &Digest {
        &self.0
    }
}

/// A size-limited cache of values by key. Eviction is deterministic, because it does not depend on the hash
/// table's order.
pub(crate) struct Cache<V> {
    /// The indexes into `slots`, under a randomly seeded hash that an attacker cannot predict.
    places: HashTable<usize>,
    hashes: DefaultHashBuilder,
    slots: Slots<Slot<V>>,
    /// The hand of the CLOCK algorithm, which is the next slot to consider for eviction.
    hand: usize,
    bytes: usize,
    bytes_max: usize,
}

struct Slot<V> {
    hash: u64,
    value: V,
    bytes: usize,
    used: bool,
}

impl<V: Keyed> Cache<V> {
    pub(crate) fn new(bytes_max: usize) -> Self {
        Self {
            places: HashTable::new(),
            hashes: DefaultHashBuilder::default(),
            slots: Slots::new(),
            hand: 0,
            bytes: 0,
            bytes_max,
        }
    }

    fn place(&self, hash: u64, key: &V::Key) -> Option<usize> {
        let is_it = |slot: &Slot<V>| slot.hash == hash && slot.value.key() == key;
        self.places.find(hash, |at| is_it(&self.slots[*at])).copied()
    }

    pub(crate) fn get(&mut self, key: &V::Key) -> Option<&V> {
        let slot = self.place(self.hashes.hash_one(key), key)?;
        let slot = &mut self.slots[slot];
        slot.used = true;
        Some(&slot.value)
    }

    /// Inserts a value of size `bytes`, replacing any value with the same key.
    pub(crate) fn insert(&mut self, value: V, bytes: usize) {
        let hash = self.hashes.hash_one(value.key());
        let bytes = bytes + V::OVERHEAD_BYTES;
        if let Some(at) = self.place(hash, value.key()) {
            self.put(at, Slot { hash, value, bytes, used: true });
        } else if bytes <= self.bytes_max {
            // Evict before inserting, because the new entry is unused and would be evicted first.
            self.make_room(bytes);
            self.places.insert_unique(hash, self.slots.len(), |at| self.slots[*at].hash);
            self.slots.push(Slot { hash, value, bytes, used: false });
            self.bytes += bytes;
        }
    }

    /// Inserts a value into the slot of the entry with the key `old`. That slot has just been read, so
    /// reusing it avoids touching another one.
    pub(super) fn replace(&mut self, old: &V::Key, value: V, bytes: usize) {
        let hash = self.hashes.hash_one(value.key());
        let slot = self.place(self.hashes.hash_one(old), old);
        let Some(at) = slot.filter(|_| self.place(hash, value.key()).is_none()) else {
            self.remove(old);
            return self.insert(value, bytes);
        };
        self.unlist(at);
        self.places.insert_unique(hash, at, |at| self.slots[*at].hash);
        self.put(at, Slot { hash, value, bytes: bytes + V::OVERHEAD_BYTES, used: true });
    }

    fn put(&mut self, at: usize, slot: Slot<V>) {
        self.bytes = self.bytes - self.slots[at].bytes + slot.bytes;
        self.slots[at] = slot;
        self.make_room(0);
    }

    /// Removes the hash table's entry for a slot.
    fn unlist(&mut self, at: usize) {
        if let Ok(place) = self.places.find_entry(self.slots[at].hash, |place| *place == at) {
            place.remove();
        }
    }

    /// Removes the value with this key, if it is cached.
    pub(crate) fn remove(&mut self, key: &V::Key) {
        if let Some(at) = self.place(self.hashes.hash_one(key), key) {
            self.take(at);
        }
    }

    fn make_room(&mut self, bytes: usize) {
        while self.bytes + bytes > self.bytes_max && !self.slots.is_empty() {
            self.evict();
        }
    }

    /// Evicts the next entry that has not been used since the clock hand last passed it.
    fn evict(&mut self) {
        loop {
            self.hand %= self.slots.len();
            let slot = &mut self.slots[self.hand];
            if !std::mem::take(&mut slot.used) {
                break;
            }
            self.hand += 1;
        }
        self.take(self.hand);
        self.hand += 1;
    }

    /// Removes the entry in a slot, and moves the last entry into that slot.
    fn take(&mut self, at: usize) {
        self.unlist(at);
        self.bytes -= self.slots.swap_remove(at).map_or(0, |slot| slot.bytes);
        if let Some(moved) = self.slots.get(at)
            && let Some(place) = self.places.find_mut(moved.hash, |place| *place == self.slots.len())
        {
            *place = at;
        }
    }

    /// Moves the cache's size limit towards `bytes_max` with a bounded number of evictions. Returns whether
    /// it has reached that limit.
    pub(super) fn resize_step(&mut self, bytes_max: usize) -> bool {
        for _ in 0..EVICTIONS_PER_STEP {
            if self.bytes > bytes_max {
                self.evict();
            }
        }
        self.bytes_max = bytes_max.max(self.bytes);
        self.bytes <= bytes_max
    }

    pub(crate) const fn bytes(&self) -> usize {
        self.bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A test entry, consisting of a key and a value.
    impl Keyed for (u32, u32) {
        type Key = u32;
        fn key(&self) -> &u32 {
            &self.0
        }
    }

    #[test]
    fn what_is_replaced_goes_and_what_replaces_it_is_there_once() {
        let mut cache = Cache::new(100 * (ENTRY_BYTES + 10));
        (0..3).for_each(|key| cache.insert((key, key), 10));
        // The cases are a new key, an existing key, the same key, and an old key that is absent.
        for (old, new) in [(0, 5), (1, 2), (5, 5), (9, 6)] {
            cache.replace(&old, (new, 7), 20);
        }
        let kept: Vec<_> = (0..10).filter_map(|key| cache.get(&key).copied()).collect();
        assert_eq!(kept, [(2, 7), (5, 7), (6, 7)]);
        assert_eq!((cache.bytes(), cache.places.len(), cache.slots.len()), (3 * (ENTRY_BYTES + 20), 3, 3));
    }

    #[test]
    fn it_shrinks_in_steps_and_grows_again() {
        let entries = |count: usize| count * (ENTRY_BYTES + 10);
        let mut cache = Cache::new(entries(2_000));
        (0..2_000).for_each(|key| cache.insert((key, key), 10));
        assert!(!cache.resize_step(entries(100)));
        cache.insert((2_000, 0), 10);
        assert_eq!(cache.bytes(), entries(2_000 - EVICTIONS_PER_STEP), "inserts do not undo a step");
        assert!(cache.resize_step(entries(100)));
        assert_eq!((cache.bytes(), cache.places.len()), (entries(100), 100));
        assert!(cache.resize_step(entries(3_000)));
        (3_000..9_000).for_each(|key| cache.insert((key, key), 10));
        assert_eq!(cache.bytes(), entries(3_000));
    }

    #[test]
    fn it_stays_within_its_bytes_and_keeps_what_is_used() {
        let mut cache = Cache::new(100 * (ENTRY_BYTES + 10));
        for key in 0..10_000u32 {
            cache.insert((key, key), 10);
            assert!(cache.bytes() <= 100 * (ENTRY_BYTES + 10));
            assert_eq!(cache.get(&key), Some(&(key, key)));
            assert!(key < 200 || cache.get(&7).is_none());
            cache.get(&(key / 1_000 * 1_000));
        }
        assert!(cache.get(&9_000).is_some(), "it was used all the time");
        assert!(cache.get(&9_001).is_none(), "it was not");
        cache.insert((9_000, 5), 100 * (ENTRY_BYTES + 10));
        assert!(cache.get(&9_000).is_none(), "larger than the cache");
        assert!(cache.bytes() <= 100 * (ENTRY_BYTES + 10));
        assert_eq!(cache.places.len(), cache.slots.len());
        let kept: Vec<u32> = (0..10_000).filter(|key| cache.get(key).is_some()).collect();
        for (key, left) in kept.iter().zip((0..kept.len()).rev()) {
            cache.remove(key);
            assert!(cache.get(key).is_none());
            assert_eq!(kept.iter().filter(|key| cache.get(key).is_some()).count(), left);
        }
        assert_eq!((cache.bytes(), cache.places.len(), cache.slots.len()), (0, 0, 0));
    }
}
