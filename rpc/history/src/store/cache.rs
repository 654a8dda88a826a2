//! [`Cache`], a map with a memory limit that threads share.

use parking_lot::RwLock;
use std::collections::HashMap;
use std::hash::Hash;

/// The memory that an entry takes in addition to the size that its owner states.
const ENTRY_OVERHEAD_BYTES: usize = 128;

/// A cache that is emptied when it is full. Its entries are cheap to load again, so it does not track their use.
#[derive(Debug)]
pub(super) struct Cache<K, V> {
    limit_bytes: usize,
    content: RwLock<Content<K, V>>,
}

#[derive(Debug)]
struct Content<K, V> {
    entries: HashMap<K, V>,
    bytes: usize,
}

impl<K: Eq + Hash, V: Clone> Cache<K, V> {
    pub(super) fn new(limit_bytes: usize) -> Self {
        Self { limit_bytes, content: RwLock::new(Content { entries: HashMap::new(), bytes: 0 }) }
    }

    pub(super) fn bytes(&self) -> usize {
        self.content.read().bytes
    }

    pub(super) fn get(&self, key: &K) -> Option<V> {
        self.content.read().entries.get(key).cloned()
    }

    /// Adds an entry whose value refers to `bytes` of memory.
    pub(super) fn insert(&self, key: K, value: V, bytes: usize) {
        let bytes = bytes + ENTRY_OVERHEAD_BYTES;
        let mut content = self.content.write();
        if content.bytes + bytes > self.limit_bytes {
            *content = Content { entries: HashMap::new(), bytes: 0 };
        }
        content.bytes += bytes;
        content.entries.insert(key, value);
    }
}
