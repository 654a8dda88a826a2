//! A cache of a shared folder's data entries (key-value pairs on the chain) that proofs have verified. A node's change
//! events are not proven, so they can only invalidate entries. Every change of an inode or a directory also rewrites
//! the folder's marker entry, so a proof of the marker shows whether an event was missed.

use crate::store::Step;
use hashlink::LruCache;
use quorate_rpc_types::folder::{Entry, Key, digest};
use quorate_types::{Digest, Height, TimestampMs, TransactionId};

/// The maximum number of cached inodes and directory buckets, and also of cached block times. An entry
/// typically has 200 bytes, and at most 16 KiB.
pub(crate) const CACHED_ENTRIES_MAX: usize = 16 * 1024;
/// The maximum number of cached file chunks, which amounts to 56 MiB.
pub(crate) const CACHED_CHUNKS_MAX: usize = 4 * 1024;
/// The maximum number of this file relay's transactions that are remembered while their change events may
/// still arrive.
const OWN_TRANSACTIONS: usize = 256;

/// The cache of one relay, which is the process that serves the folder as local files.
#[derive(Debug)]
pub(super) struct Cache {
    /// The cached data entries, each with a height at which it is known to have been current.
    entries: LruCache<Key, (Option<Entry>, Height)>,
    /// The cached chunks by digest. They can never be out of date, because they are addressed by content.
    pub(super) chunks: LruCache<Digest, Vec<u8>>,
    /// The time of each block, or `None` if no node can prove it any longer.
    pub(super) times: LruCache<Height, Option<TimestampMs>>,
    /// This relay's transactions whose change events have not arrived yet.
    own: LruCache<TransactionId, ()>,
    /// This file relay's latest transaction that succeeded and causes a change event.
    pub(super) last_own: Option<TransactionId>,
    /// The highest height for which a proof was received. No later read uses an older state.
    pub(super) floor: Height,
    /// The height of the last change that an event has reported. `last_foreign_event` counts only other writers.
    last_event: Height,
    last_foreign_event: Height,
    /// The height at or after which a cached entry must have been current to be used. Older entries are
    /// fetched again.
    valid_from: Height,
    /// The height up to which the shared folder is proven not to have changed since `valid_from`.
    checked: Height,
}

impl Default for Cache {
    fn default() -> Self {
        Self {
            entries: LruCache::new(CACHED_ENTRIES_MAX),
            chunks: LruCache::new(CACHED_CHUNKS_MAX),
            times: LruCache::new(CACHED_ENTRIES_MAX),
            own: LruCache::new(OWN_TRANSACTIONS),
            last_own: None,
            floor: Height::ZERO,
            last_event: Height::ZERO,
            last_foreign_event: Height::ZERO,
            valid_from: Height::ZERO,
            checked: Height::ZERO,
        }
    }
}

/// Returns whether entries with this key are cached. Only inodes and directory buckets are, because changes
/// to other entries cause no event.
const fn is_kept(key: Key) -> bool {
    matches!(key, Key::Inode(_) | Key::Bucket(..))
}

impl Cache {
    /// Returns a cached entry. The outer `None` is a cache miss, and the inner one means that the entry does
    /// not exist.
    pub(super) fn entry(&mut self, key: Key) -> Option<Option<Entry>> {
        self.entries.get(&key).filter(|(_, holds)| *holds >= self.valid_from).map(|(entry, _)| entry.clone())
    }

    pub(super) fn forget(&mut self, keys: impl Iterator<Item = Key>) {
        keys.for_each(|key| drop(self.entries.remove(&key)));
    }

    /// Caches the folder's data entries that were proven at `height`. They are ignored if a later change is
    /// already known, because its event came too early to invalidate them.
    pub(super) fn read<'a>(
        &mut self,
        height: Height,
        entries: impl Iterator<Item = (Key, &'a Option<Entry>)>,
    ) {
        if height >= self.floor.max(self.last_foreign_event) {
            for (key, entry) in entries.filter(|(key, _)| is_kept(*key)) {
                self.entries.insert(key, (entry.clone(), height));
            }
        }
        self.floor = self.floor.max(height);
    }

    /// Registers a transaction of this file relay, so that its event does not invalidate the cache.
    /// [`Self::forget_own_changes`] undoes this.
    pub(super) fn sending(&mut self, id: TransactionId) {
        self.own.insert(id, ());
    }

    /// Checks whether the node's event for this file relay's latest change has arrived, and with it those of
    /// all earlier changes.
    pub(super) fn has_seen_own_changes(&self) -> bool {
        self.last_own.is_none_or(|id| !self.own.contains_key(&id))
    }

    /// Invalidates the cached entries written by this file relay's transactions whose outcome is unknown,
    /// because their events may have been ignored.
    pub(super) fn forget_own_changes(&mut self, steps: &[Step]) {
        self.own.clear();
        self.forget(steps.iter().map(Step::key));
    }

    /// Updates the cache after a transaction of this file relay is proven to be in a block. `has_effect` says
    /// whether it succeeded.
    pub(super) fn committed(&mut self, height: Height, time: TimestampMs, steps: &[Step], has_effect: bool) {
        self.floor = self.floor.max(height);
        self.times.insert(height, Some(time));
        let is_current = has_effect && self.last_foreign_event < height;
        for step in steps {
            let entry = match step {
                Step::Require(..) if has_effect => continue,
                Step::Put(Key::Chunk(..), bytes) => {
                    self.chunks.insert(digest(bytes), bytes.clone());
                    continue;
                }
                Step::Put(_, value) => Some(Entry { value: value.clone(), written: height }),
                _ => None,
            };
            self.entries.remove(&step.key());
            if is_current && is_kept(step.key()) {
                // Another writer's transaction may follow in the same block.
                self.entries.insert(step.key(), (entry, height.previous()));
            }
        }
    }

    /// Handles the event of a transaction that changed `keys`. It invalidates their cached entries unless
    /// this file relay sent the transaction.
    pub(super) fn apply_event(&mut self, id: TransactionId, height: Height, keys: impl Iterator<Item = Key>) {
        self.last_event = height;
        if self.own.remove(&id).is_none() {
            self.last_foreign_event = height;
            self.forget(keys);
        }
    }

    /// Records a proof at `height` that the folder was last changed at height `changed`. All older cached
    /// entries are invalidated, unless `trusts_events` is set and events have already reported that change.
    pub(super) fn marker_proven(&mut self, height: Height, changed: Height, trusts_events: bool) {
        if !trusts_events || self.last_event < changed {
            self.valid_from = self.valid_from.max(changed);
            self.checked = self.checked.max(height);
        }
    }

    /// Returns whether proofs alone, without relying on events, show that the valid cached entries are
    /// current at `height`.
    pub(super) fn holds_at(&self, height: Height) -> bool {
        self.checked >= height
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_rpc_types::folder::InodeNumber;

    const KEY: Key = Key::Inode(InodeNumber(2));
    const OWN_ID: TransactionId = TransactionId([1; 32]);
    const OTHER_ID: TransactionId = TransactionId([2; 32]);

    fn read_at(cache: &mut Cache, height: u64) -> bool {
        cache.read(Height(height), [(KEY, &None)].into_iter());
        cache.entry(KEY).is_some()
    }

    fn commit_at(cache: &mut Cache, height: u64) -> bool {
        cache.committed(Height(height), TimestampMs(1), &[Step::Put(KEY, vec![7])], true);
        cache.entry(KEY).is_some()
    }

    #[test]
    fn an_answer_that_an_event_has_overtaken_is_not_kept() {
        let mut cache = Cache::default();
        assert!(read_at(&mut cache, 4));
        cache.apply_event(OTHER_ID, Height(6), [KEY].into_iter());
        assert_eq!(cache.entry(KEY), None);
        assert!(!read_at(&mut cache, 5) && !commit_at(&mut cache, 6));
        assert!(read_at(&mut cache, 6));
    }

    #[test]
    fn an_own_change_is_kept_through_its_event_unless_its_fate_was_unknown() {
        let mut cache = Cache::default();
        cache.sending(OWN_ID);
        assert!(commit_at(&mut cache, 3));
        cache.apply_event(OWN_ID, Height(3), [KEY].into_iter());
        assert!(cache.entry(KEY).is_some());
        cache.sending(OWN_ID);
        cache.forget_own_changes(&[]);
        cache.apply_event(OWN_ID, Height(4), [KEY].into_iter());
        assert_eq!(cache.entry(KEY), None);
    }

    #[test]
    fn a_change_without_an_event_ends_all_that_is_older() {
        let mut cache = Cache::default();
        read_at(&mut cache, 4);
        cache.apply_event(OTHER_ID, Height(5), std::iter::empty());
        cache.marker_proven(Height(9), Height(5), true);
        assert!(cache.entry(KEY).is_some() && !cache.holds_at(Height(9)));
        cache.marker_proven(Height(9), Height(5), false);
        assert!(cache.entry(KEY).is_none() && cache.holds_at(Height(9)));
        read_at(&mut cache, 9);
        cache.marker_proven(Height(12), Height(10), true);
        assert_eq!(cache.entry(KEY), None);
    }

    #[test]
    fn it_keeps_so_many_entries_and_chunks() {
        let mut cache = Cache::default();
        for number in 0..=CACHED_ENTRIES_MAX as u64 {
            cache.read(Height(1), [(Key::Inode(InodeNumber(number)), &None)].into_iter());
            cache.chunks.insert(digest(&number.to_le_bytes()), Vec::new());
        }
        assert_eq!((cache.entries.len(), cache.chunks.len()), (CACHED_ENTRIES_MAX, CACHED_CHUNKS_MAX));
    }
}
