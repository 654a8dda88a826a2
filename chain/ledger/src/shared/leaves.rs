//! Assembles the Merkle tree's leaves at a height from the store, the unwritten commits and the recent
//! states.

use super::Shared;
use crate::state_and_index_updates::pair;
use crate::store::Table;
use quorate_types::ids::Height;
use quorate_types::state::tree::{self, Digest, KeyHash, LEAF_KEYS_MAX, LeafSource, Pair, Prefix};
use quorate_types::state::{Entry, StateError, value_hash};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum number of attempts to read a Merkle tree leaf that concurrent commits keep changing.
const LEAF_READS_MAX: usize = 64;

impl Shared {
    /// Returns the key hashes and value hashes under a prefix of the Merkle tree at `height`, or at the tip
    /// for `None`. Each entry that is read from the store is also passed to `on_read`.
    fn pairs(
        &self,
        height: Option<Height>,
        prefix: &Prefix,
        mut on_read: impl FnMut(KeyHash, Vec<u8>),
    ) -> Result<Vec<Pair>, StateError> {
        let (first, last) = prefix.range();
        for _ in 0..LEAF_READS_MAX {
            // `entries` overrides the store, and has `None` for a key without a value. `seen` is the tip at this moment.
            let (mut entries, seen) = {
                let inner = self.inner();
                let tip = inner.history.last();
                let height = height.unwrap_or(tip);
                inner.history.at(height)?;
                let mut entries = BTreeMap::new();
                for batch in inner.batches() {
                    let changed = batch.state_range(&first, &last);
                    entries.extend(changed.map(|(hash, entry)| (*hash, digest(entry))));
                }
                // Undo the blocks above `height` with the values that they overwrote.
                let before = inner.history.before_range(height, &first, &last);
                entries.extend(before.map(|(hash, entry)| (*hash, digest(entry))));
                (entries, tip)
            };
            // Reading one pair more than a leaf can hold reveals a store that does not match the tree.
            let max = LEAF_KEYS_MAX + 1 + entries.len();
            let stored = self.store.range(Table::State, &first.0, &last.0, max);
            for (key, entry) in stored.map_err(|error| self.failed(error))? {
                let (hash, value) = pair(&key, &entry).map_err(|error| self.failed(error))?;
                on_read(hash, entry);
                entries.entry(hash).or_insert(Some(value));
            }
            // The result is valid only if no block has changed these keys while the store was read.
            let inner = self.inner();
            if seen < inner.history.first() {
                return Err(inner.history.pruned());
            }
            if inner.history.before_range(seen, &first, &last).next().is_none() {
                return Ok(entries.into_iter().filter_map(|(hash, value)| Some((hash, value?))).collect());
            }
        }
        Err(StateError::Store(format!(
            "the Merkle tree leaf {prefix} changed during every attempt to read it"
        )))
    }
}

fn digest(entry: &Entry) -> Option<tree::ValueHash> {
    entry.value.as_ref().map(|value| value_hash(&entry.key, value))
}

/// A source of Merkle tree leaves for the state at one height, or at the tip.
pub(crate) struct Leaves<'a> {
    pub(crate) shared: &'a Shared,
    pub(crate) height: Option<Height>,
}

impl LeafSource for Leaves<'_> {
    fn leaf(&self, prefix: &Prefix) -> Result<Vec<Pair>, tree::Error> {
        self.shared.pairs(self.height, prefix, |_, _| ()).map_err(tree::Error::source)
    }

    fn known(&self, digest: &Digest) -> Option<Arc<[Pair]>> {
        self.shared.leaves.lock().get(digest).map(|(_, pairs)| Arc::clone(pairs))
    }

    fn learn(&self, digest: &Digest, pairs: &Arc<[Pair]>) {
        let bytes = size_of_val::<[Pair]>(pairs);
        self.shared.leaves.lock().insert((*digest, Arc::clone(pairs)), bytes);
    }
}

/// A source of Merkle tree leaves that also captures the stored bytes of one wanted entry while reading its
/// leaf, which saves a second read.
pub(super) struct CapturingLeaves<'a> {
    leaves: Leaves<'a>,
    wanted: KeyHash,
    /// The stored bytes of the requested state entry, or its absence. The outer value is `None` until a
    /// Merkle tree leaf has been read.
    seen: RefCell<Option<Option<Vec<u8>>>>,
}

impl<'a> CapturingLeaves<'a> {
    pub(super) fn new(shared: &'a Shared, height: Height, wanted: KeyHash) -> Self {
        let leaves = Leaves { shared, height: Some(height) };
        Self { leaves, wanted, seen: RefCell::default() }
    }

    /// Returns the requested state entry's stored bytes, and reads the store only if they were not seen while
    /// its Merkle tree leaf was read.
    pub(super) fn entry(self) -> Result<Option<Vec<u8>>, StateError> {
        let Leaves { shared, .. } = self.leaves;
        match self.seen.into_inner() {
            Some(entry) => Ok(entry),
            None => shared.store.get(Table::State, &self.wanted.0).map_err(|error| shared.failed(error)),
        }
    }
}

impl LeafSource for CapturingLeaves<'_> {
    fn leaf(&self, prefix: &Prefix) -> Result<Vec<Pair>, tree::Error> {
        let Leaves { shared, height } = self.leaves;
        let mut seen = None;
        let pairs = shared.pairs(height, prefix, |hash, entry| {
            if hash == self.wanted {
                seen = Some(entry);
            }
        });
        *self.seen.borrow_mut() = Some(seen);
        pairs.map_err(tree::Error::source)
    }

    fn known(&self, digest: &Digest) -> Option<Arc<[Pair]>> {
        self.leaves.known(digest)
    }

    fn learn(&self, digest: &Digest, pairs: &Arc<[Pair]>) {
        self.leaves.learn(digest, pairs);
    }
}
