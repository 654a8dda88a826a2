//! Reads and decodes the values of the index's versioned tables, which keep a value for each height at which
//! it changed.

use super::Store;
use super::cache::Cache;
use crate::error::Result;
use crate::keys::{Table, damaged};
use borsh::BorshDeserialize;
use quorate_types::Height;
use std::sync::Arc;

/// The version of a state entry that was the newest when it was read.
#[derive(Clone, Debug)]
pub(super) struct Newest {
    /// The height that wrote the version, or 0 if the entry has never existed.
    since: Height,
    /// The last indexed height at the time of reading.
    until: Height,
    /// The stored value, which is empty for an absent entry.
    bytes: Arc<[u8]>,
}

/// The newest versions of recently read state entries, by key hash.
///
/// Most entries that a contract call reads, such as code and parameters, have not changed for a long time. Finding one
/// means reading a page of every newer run (sorted index file).
pub(super) type NewestVersions = Cache<[u8; 32], Newest>;

impl Store {
    /// Reads the version of `id` that was valid after the block at `height`.
    pub(crate) fn version(&self, table: Table, id: &[u8], height: Height) -> Result<Option<Vec<u8>>> {
        self.find(&table.versioned(id, height), 1 + id.len(), height)
    }

    /// Reads a version in [`Table::State`] through the cache. The result is empty for an absent entry. The store must be
    /// complete up to `indexed`, which must not be below `height`.
    pub(crate) fn state_version(&self, key: [u8; 32], height: Height, indexed: Height) -> Result<Arc<[u8]>> {
        let cached = self.newest.get(&key).filter(|known| known.until >= height);
        let newest = cached.map_or_else(|| self.load_newest(key, indexed), Ok)?;
        if newest.since <= height {
            return Ok(newest.bytes);
        }
        Ok(self.version(Table::State, &key, height)?.unwrap_or_default().into())
    }

    /// Loads the newest version of an entry up to height `until`. If that height is pruned meanwhile, the
    /// result may be wrong, but it then serves only pruned heights.
    fn load_newest(&self, key: [u8; 32], until: Height) -> Result<Newest> {
        let convert = |found: &[u8], value: &[u8]| {
            let since = found.last_chunk().map_or(until, |inverted| Height(!u64::from_be_bytes(*inverted)));
            Newest { since, until, bytes: value.into() }
        };
        let found = self.find_with(&Table::State.versioned(&key, until), 1 + key.len(), until, convert)?;
        let newest = found.unwrap_or_else(|| Newest { since: Height::ZERO, until, bytes: Arc::default() });
        self.newest.insert(key, newest.clone(), newest.bytes.len());
        Ok(newest)
    }

    pub(crate) fn decode<T: BorshDeserialize>(&self, bytes: &[u8]) -> Result<T> {
        self.note_damage(T::try_from_slice(bytes).map_err(|_| damaged("an entry cannot be decoded")))
    }
}
