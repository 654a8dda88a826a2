//! Records every version of the state and of its Merkle tree, and builds proofs from those records.

use crate::error::{HistoryError, Result};
use crate::keys::{Table, damaged, node_id};
use crate::store::{Entry, Store};
use quorate_types::codec::encode;
use quorate_types::state::tree::{self, Digest, KeyHash, LeafSource, Pair, Prefix, Proof, Tree, ValueHash};
use quorate_types::state::{Changes, StateValue, value_hash};
use quorate_types::{Height, StateRoot};
use std::collections::BTreeMap;

/// A tree with more keys than this releases its leaves from memory regularly. A key takes 64 bytes.
const LOADED_KEYS: u64 = 2_000_000;
/// The number of changes after which a large tree releases its leaves. Each change loads up to 32 keys.
const CHANGES_PER_RELEASE: usize = 100_000;
/// The number of pairs that are read at a time.
const BATCH: usize = 4_096;

/// The Merkle tree of the last indexed state.
pub(crate) struct PastTree<'a> {
    leaves: Leaves<'a>,
    tree: Tree,
    changes: usize,
}

struct Leaves<'a>(&'a Store);

impl Leaves<'_> {
    /// Returns the current pairs below a prefix in ascending order.
    fn below(&self, prefix: &Prefix) -> impl Iterator<Item = std::result::Result<Pair, tree::Error>> {
        let (low, high) = prefix.range();
        let high = Table::Current.key(&[&high.0]);
        let mut next = Some(Table::Current.key(&[&low.0]));
        let batch = move || -> Option<Result<Vec<Pair>>> {
            let entries = match self.0.scan(&next.take()?, &high, false, BATCH) {
                Ok(entries) => entries,
                Err(error) => return Some(Err(error)),
            };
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
}

impl<'a> PastTree<'a> {
    pub(crate) fn load(store: &'a Store) -> Result<Self> {
        let leaves = Leaves(store);
        let tree = Tree::try_build(leaves.below(&Prefix::ROOT))?;
        Ok(Self { leaves, tree, changes: 0 })
    }

    pub(crate) fn root(&self) -> StateRoot {
        StateRoot(self.tree.root())
    }

    /// Applies the changes at `height` and appends their records to `entries`, which must be written to the store
    /// before the next update.
    pub(crate) fn update(
        &mut self,
        height: Height,
        changes: &Changes,
        entries: &mut Vec<Entry>,
    ) -> Result<()> {
        if self.changes >= CHANGES_PER_RELEASE && self.tree.len() > LOADED_KEYS {
            self.tree = self.tree.evict_all();
            self.changes = 0;
        }
        self.changes += changes.len();
        let mut hashes = BTreeMap::new();
        for change in changes.iter() {
            let key = change.key.hash();
            let hashed = change.value.as_ref().map(|value| (value_hash(&change.key, value), value));
            let version = hashed.map(|(hash, value)| encode(&(hash.0, value))).unwrap_or_default();
            entries.push((Table::State.versioned(&key.0, height), Some(version)));
            entries.push((Table::Current.key(&[&key.0]), hashed.map(|(hash, _)| hash.0.to_vec())));
            hashes.insert(key, hashed.map(|(hash, _)| hash));
        }
        let updated = self.tree.update(&self.leaves, &hashes)?;
        updated.changed_nodes(&self.tree, &self.leaves, &mut |node| {
            let id = node_id(&node.prefix);
            entries.push((Table::Nodes.versioned(&id, height), Some(encode(&(node.digest, node.is_inner)))));
            if let Some(pairs) = node.new_keys {
                let keys = pairs.iter().flat_map(|(key, _)| key.0).collect();
                entries.push((Table::Leaves.versioned(&id, height), Some(keys)));
            }
        })?;
        self.tree = updated;
        Ok(())
    }
}

/// Reads a state entry with its value hash as of `height`.
pub(crate) fn entry(store: &Store, key: &KeyHash, height: Height) -> Result<Option<(Digest, StateValue)>> {
    let version = store.version(Table::State, &key.0, height)?;
    version.filter(|bytes| !bytes.is_empty()).map(|bytes| store.decode(&bytes)).transpose()
}

/// Reads the digest of a node as of `height`, and whether it has children.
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
