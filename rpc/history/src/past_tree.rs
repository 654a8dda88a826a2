//! Records every version of the state and of its Merkle tree, and builds proofs from those records.

use crate::error::{HistoryError, Result};
use crate::keys::{Table, damaged, inverted, node_id};
use crate::store::{Batch, Entry, Store};
use quorate_types::state::tree::{self, Digest, KeyHash, LeafSource, Pair, Prefix, Proof, Tree, ValueHash};
use quorate_types::state::{Changes, StateValue, value_hash};
use quorate_types::{Height, StateRoot};
use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::Arc;

/// The average memory for a key of a leaf that is in memory.
const LOADED_KEY_BYTES: usize = 72;
/// The average memory for the inner nodes, per key. They always stay in memory.
const INNER_KEY_BYTES: usize = 8;
/// The number of key and value hash pairs that are read from the store at a time.
const BATCH: usize = 4_096;

/// The Merkle tree of the last indexed state.
pub(crate) struct PastTree<'a> {
    leaves: Leaves<'a>,
    tree: Tree,
    /// An upper bound of the number of keys in the leaves that are in memory.
    loaded_keys: usize,
}

struct Leaves<'a> {
    store: &'a Store,
    /// The leaves that were read from the store during the current update, which needs each of them twice.
    read: RefCell<HashMap<Digest, Arc<[Pair]>>>,
}

impl Leaves<'_> {
    /// Returns the current pairs of key hash and value hash below a prefix of the Merkle tree, in ascending
    /// order.
    fn below(&self, prefix: &Prefix) -> impl Iterator<Item = std::result::Result<Pair, tree::Error>> {
        let (low, high) = prefix.range();
        let high = Table::Current.key(&[&high.0]);
        let mut next = Some(Table::Current.key(&[&low.0]));
        let batch = move || -> Option<Result<Vec<Pair>>> {
            let entries = match self.store.scan(&next.take()?, &high, false, BATCH) {
                Ok(entries) => entries,
                Err(error) => return Some(Err(error)),
            };
            // Appending a zero byte gives the smallest key after the last one that was read.
            next = entries.get(BATCH - 1).map(|(key, _)| [key, &[0][..]].concat());
            let pair = |(key, value): &Entry| {
                Some((KeyHash(*key.last_chunk()?), ValueHash(*value.as_ref()?.first_chunk()?)))
            };
            Some(Ok(entries.iter().filter_map(pair).collect()))
        };
        std::iter::from_fn(batch).flat_map(|pairs| match pairs {
            Ok(pairs) => pairs.into_iter().map(Ok).collect(),
            Err(error) => vec![Err(tree::Error::source(error))],
        })
    }
}

impl LeafSource for Leaves<'_> {
    fn leaf(&self, prefix: &Prefix) -> std::result::Result<Vec<Pair>, tree::Error> {
        self.below(prefix).collect()
    }

    fn known(&self, digest: &Digest) -> Option<Arc<[Pair]>> {
        self.read.borrow().get(digest).cloned()
    }

    fn learn(&self, digest: &Digest, pairs: &Arc<[Pair]>) {
        self.read.borrow_mut().insert(*digest, Arc::clone(pairs));
    }
}

impl<'a> PastTree<'a> {
    pub(crate) fn load(store: &'a Store) -> Result<Self> {
        let leaves = Leaves { store, read: RefCell::default() };
        let tree = Tree::try_build(leaves.below(&Prefix::ROOT))?;
        Ok(Self { leaves, tree, loaded_keys: 0 })
    }

    pub(crate) fn root(&self) -> StateRoot {
        StateRoot(self.tree.root())
    }

    pub(crate) fn memory_bytes(&self) -> usize {
        self.loaded_keys * LOADED_KEY_BYTES + self.tree.len() as usize * INNER_KEY_BYTES
    }

    /// Applies the changes at `height` and adds their records to `batch`, which must be written to the store before the
    /// next update.
    pub(crate) fn update(&mut self, height: Height, changes: &Changes, batch: &mut Batch) -> Result<()> {
        if self.loaded_keys * LOADED_KEY_BYTES > self.leaves.store.memory_limit.leaves() {
            self.tree = self.tree.evict_all();
            self.loaded_keys = 0;
        }
        // Each versioned key ends with the height's complement, so that newer versions sort first.
        let version = inverted(height);
        let mut sorted: Vec<_> = changes.iter().map(|change| (change.key.hash(), change)).collect();
        // With the keys in order, the tree's map of changes is built without sorting, and a flush reads the values
        // sequentially.
        sorted.sort_unstable_by_key(|(key, _)| key.0.first_chunk().copied().map(u64::from_be_bytes));
        let mut hashes = Vec::with_capacity(sorted.len());
        for (key, change) in sorted {
            if let Some(value) = &change.value {
                let hash = value_hash(&change.key, value);
                batch.put(Table::State, &[&key.0, &version], &(hash.0, value));
                batch.put(Table::Current, &[&key.0], &hash.0);
                hashes.push((key, Some(hash)));
            } else {
                batch.put(Table::State, &[&key.0, &version], &());
                batch.delete(Table::Current, &[&key.0]);
                hashes.push((key, None));
            }
        }
        let updated = self.tree.update(&self.leaves, &hashes.into_iter().collect())?;
        updated.changed_nodes(&self.tree, &self.leaves, &mut |node| {
            let id = node_id(&node.prefix);
            let key = [id.as_slice(), &version];
            batch.put(Table::Nodes, &key, &(node.digest, node.is_inner));
            if let Some(pairs) = node.new_keys {
                batch.put_with(Table::Leaves, &key, |bytes| {
                    pairs.iter().for_each(|(key, _)| bytes.extend(key.0))
                });
            }
        })?;
        let read_keys: usize = self.leaves.read.take().values().map(|pairs| pairs.len()).sum();
        let new_keys = updated.len().saturating_sub(self.tree.len()) as usize;
        self.loaded_keys = (self.loaded_keys + read_keys + new_keys).min(updated.len() as usize);
        self.tree = updated;
        Ok(())
    }
}

/// Reads a state entry with its value hash as of `height`.
pub(crate) fn entry(store: &Store, key: &KeyHash, height: Height) -> Result<Option<(Digest, StateValue)>> {
    let version = store.version(Table::State, &key.0, height)?;
    version.filter(|bytes| !bytes.is_empty()).map(|bytes| store.decode(&bytes)).transpose()
}

/// Reads the digest of a Merkle tree node as of `height`, and whether it has children.
pub(crate) fn node(store: &Store, prefix: &Prefix, height: Height) -> Result<(Digest, bool)> {
    store.decode(&store.version(Table::Nodes, &node_id(prefix), height)?.ok_or_else(incomplete)?)
}

fn incomplete() -> HistoryError {
    damaged("a part of the Merkle tree is missing")
}

/// Builds the Merkle proof of a key as of `height`. The caller must verify it.
pub(crate) fn prove(store: &Store, key: &KeyHash, height: Height) -> Result<Proof> {
    let mut path = Vec::new();
    let mut prefix = Prefix::ROOT;
    while node(store, &prefix, height)?.1 {
        let mut children = [tree::EMPTY; 16];
        for (digest, nibble) in children.iter_mut().zip(0..) {
            *digest = node(store, &prefix.child(nibble).ok_or_else(incomplete)?, height)?.0;
        }
        path.push(children);
        prefix = Prefix::of(key, path.len());
    }
    let keys = store.version(Table::Leaves, &node_id(&prefix), height)?.ok_or_else(incomplete)?;
    let mut pairs = Vec::new();
    for key in keys.as_chunks().0.iter().copied().map(KeyHash) {
        pairs.push((key, ValueHash(entry(store, &key, height)?.ok_or_else(incomplete)?.0)));
    }
    Proof::from_nodes(key, &path, pairs).ok_or_else(incomplete)
}
