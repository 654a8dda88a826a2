//! The Merkle tree that commits to the entire state.
//!
//! The tree has 16 branches per node, and the nibbles (hexadecimal digits) of a key's hash select its path. A
//! subtree with at most [`LEAF_KEYS_MAX`] keys is a leaf, and a larger one is an inner node. The shape
//! therefore depends only on the content, not on the order of changes. The design follows the partition tree
//! of PBFT (section 6.3).
//!
//! ```text
//!                      root  = inner
//!            0 ┌────── 1 ─┬─── … ──┬─ f          16 children, hashed as a binary tree of 4 levels,
//!              │          │        │             so a proof has 4 sibling digests per inner node
//!            leaf       inner    empty
//!         ≤ 32 pairs   0 … f
//!      (key, value hash) └── leaf: pairs in memory, or only a digest and count with the pairs in the store
//! ```
//!
//! A [`Tree`] is one immutable version and is cheap to clone. A new version copies only the nodes that change.
//! [`Tree::prove`] creates a [`Proof`] of a key's value or absence.
//!
//! [`Tree::refreshed`] is for a caller that holds the leaves itself, as the ledger does, and keeps only digests.
//! [`Tree::update`] keeps the changed leaves in the tree until [`Tree::evict_all`]. Any other leaf is read through a
//! [`LeafSource`] and verified against its digest.
//!
//! An attacker who searches for keys with a common prefix can only make their paths longer. The limit is 63
//! levels, because at most 16 different hashes share 63 nibbles.

mod build;
mod digest;
mod error;
mod hashes;
mod node;
mod prefix;
mod proof;
mod refresh;
mod saved;
#[cfg(test)]
mod tests;
mod update;
mod versions;

pub use digest::{EMPTY, inner_digest, leaf_digest};
pub use error::Error;
pub use hashes::{Digest, KeyHash, Pair, ValueHash};
pub use prefix::Prefix;
pub use proof::{PROOF_BYTES_MAX, Proof};
pub use update::change_pairs;
pub use versions::ChangedNode;

use crate::parallel::Parallel;
use node::Node;
use std::collections::BTreeMap;
use std::io::{self, Read, Write};
use std::sync::Arc;

/// Maximum number of keys in a leaf.
pub const LEAF_KEYS_MAX: usize = 32;

/// The number of nibbles in a key hash, which limits the depth of the tree.
pub const DEPTH_MAX: usize = 64;

/// The store from which a tree reads the leaves that are not in memory.
pub trait LeafSource {
    /// Returns all (key hash, value hash) pairs under `prefix` in ascending order, as of the tree version
    /// that is being read. The tree verifies them, so the source does not need to.
    ///
    /// # Errors
    /// Returns [`Error::Source`] if the store cannot be read.
    fn leaf(&self, prefix: &Prefix) -> Result<Vec<Pair>, Error>;

    /// Returns the cached (key hash, value hash) pairs of the leaf with this digest, if any. The digest
    /// identifies the content in every version. The default implementation has no cache.
    fn known(&self, _digest: &Digest) -> Option<Arc<[Pair]>> {
        None
    }

    /// Receives a leaf that the tree has read and verified, so that the source can cache it. The default
    /// implementation does nothing.
    fn learn(&self, _digest: &Digest, _pairs: &Arc<[Pair]>) {}
}

/// The content from which [`Tree::refreshed`] computes a tree.
pub trait RangeSource: Sync {
    /// Appends all (key hash, value hash) pairs under `prefix` to the empty list `into`, in strictly ascending order.
    ///
    /// # Errors
    /// Returns [`Error::Source`] if the content cannot be read.
    fn pairs_below(&self, prefix: &Prefix, into: &mut Vec<Pair>) -> Result<(), Error>;
}

/// One immutable version of the state's Merkle tree. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct Tree {
    root: Node,
}

impl Default for Tree {
    fn default() -> Self {
        Self::EMPTY
    }
}

impl Tree {
    /// The tree of an empty state.
    pub const EMPTY: Self = Self { root: Node::Empty };

    /// Builds a tree from all (key hash, value hash) pairs of a store, in strictly ascending order. The tree
    /// keeps only digests in memory.
    ///
    /// # Errors
    /// Returns [`Error::Unsorted`] if the keys are out of order, or the first error from the iterator.
    pub fn try_build(pairs: impl IntoIterator<Item = Result<Pair, Error>>) -> Result<Self, Error> {
        let root = build::Builder::new(pairs.into_iter()).subtree(&Prefix::ROOT)?;
        Ok(Self { root })
    }

    /// Builds a tree as [`Tree::try_build`] does, from an iterator that cannot fail.
    ///
    /// # Errors
    /// Returns [`Error::Unsorted`] if the keys are out of order.
    pub fn build(pairs: impl IntoIterator<Item = Pair>) -> Result<Self, Error> {
        Self::try_build(pairs.into_iter().map(Ok))
    }

    /// Returns the state root, which is [`EMPTY`] if the tree has no keys.
    #[must_use]
    pub fn root(&self) -> Digest {
        self.root.digest()
    }

    /// Returns the number of keys.
    #[must_use]
    pub fn len(&self) -> u64 {
        self.root.count()
    }

    /// Returns whether the tree has no keys.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns a new version with `changes` applied. A value of `None` deletes the key, if it exists.
    ///
    /// # Errors
    /// Returns [`Error::Corrupt`] or [`Error::Source`] if a stored leaf that must be changed or merged is
    /// damaged or unreadable.
    pub fn update(
        &self,
        source: &dyn LeafSource,
        changes: &BTreeMap<KeyHash, Option<ValueHash>>,
    ) -> Result<Self, Error> {
        let changes: Vec<_> = changes.iter().map(|(key, value)| (*key, *value)).collect();
        if changes.is_empty() {
            return Ok(self.clone());
        }
        Ok(Self { root: update::apply(&self.root, source, 0, &changes)? })
    }

    /// Returns a copy of this version with all leaves released from memory. The store must hold exactly this
    /// version's content. This visits the whole tree.
    #[must_use]
    pub fn evict_all(&self) -> Self {
        Self { root: self.root.stored() }
    }

    /// Returns the value hash of a key, or `None` if the key is absent.
    ///
    /// # Errors
    /// Returns the same errors as [`Tree::prove`].
    pub fn get(&self, source: &dyn LeafSource, key: &KeyHash) -> Result<Option<ValueHash>, Error> {
        let (depth, node) = self.descend(key, DEPTH_MAX);
        let Some(pairs) = node.pairs(source, &Prefix::of(key, depth))? else { return Ok(None) };
        Ok(pairs.iter().find(|pair| pair.0 == *key).map(|pair| pair.1))
    }

    /// Creates a proof of a key's value hash, or of its absence.
    ///
    /// # Errors
    /// Returns [`Error::Corrupt`] or [`Error::Source`] if the key's stored leaf is damaged or unreadable.
    pub fn prove(&self, source: &dyn LeafSource, key: &KeyHash) -> Result<Proof, Error> {
        let mut levels = Vec::new();
        let mut node = &self.root;
        while let Node::Inner(inner) = node {
            let nibble = key.nibble(levels.len());
            levels.push(digest::siblings(&inner.child_digests(), nibble));
            node = &inner.children[nibble];
        }
        let prefix = Prefix::of(key, levels.len());
        let pairs = node.pairs(source, &prefix)?.map(|pairs| pairs.to_vec()).unwrap_or_default();
        // A leaf holds at most LEAF_KEYS_MAX pairs, and the paths of different keys diverge before DEPTH_MAX.
        Proof::new(levels, pairs).ok_or(Error::Corrupt { prefix })
    }

    /// Returns the verified (key hash, value hash) pairs of the leaf at `prefix` in ascending order. Returns
    /// `None` if there is an inner node or no node at that position.
    ///
    /// # Errors
    /// Returns [`Error::Corrupt`] or [`Error::Source`] if the stored leaf is damaged or unreadable.
    pub fn leaf(&self, source: &dyn LeafSource, prefix: &Prefix) -> Result<Option<Vec<Pair>>, Error> {
        let (depth, node) = self.descend(&prefix.path(), prefix.depth());
        if depth != prefix.depth() {
            return Ok(None);
        }
        Ok(node.pairs(source, prefix)?.map(|pairs| pairs.to_vec()))
    }

    /// Returns the digest of the node at `prefix`, or `None` if a leaf lies above that position.
    #[must_use]
    pub fn digest_at(&self, prefix: &Prefix) -> Option<Digest> {
        let (depth, node) = self.descend(&prefix.path(), prefix.depth());
        (depth == prefix.depth()).then(|| node.digest())
    }

    /// Returns the position of the highest node on a key's path that has at most `keys_max` keys, or else of
    /// the key's leaf.
    #[must_use]
    pub fn subtree(&self, key: &KeyHash, keys_max: u64) -> Prefix {
        let mut node = &self.root;
        let mut depth = 0;
        while let Node::Inner(inner) = node
            && inner.count > keys_max
        {
            node = &inner.children[key.nibble(depth)];
            depth += 1;
        }
        Prefix::of(key, depth)
    }

    /// Returns the version that has the content of `source`. `keys` must be in ascending order, and include every key in which
    /// that content differs from this version's. The result does not depend on `threads`.
    ///
    /// # Errors
    /// Returns the error of the source.
    pub fn refreshed(
        &self,
        source: &dyn RangeSource,
        keys: &[KeyHash],
        threads: &impl Parallel,
    ) -> Result<Self, Error> {
        if keys.is_empty() {
            return Ok(self.clone());
        }
        Ok(Self { root: refresh::refresh(&self.root, source, keys, threads)? })
    }

    /// Writes the tree's shape and the count and digest of each leaf, which takes 33 bytes per leaf. The
    /// pairs are not written.
    ///
    /// # Errors
    /// Returns any error from the writer.
    pub fn save(&self, into: &mut dyn Write) -> io::Result<()> {
        saved::save(&self.root, into)
    }

    /// Reads a tree that [`Tree::save`] wrote. The caller must compare its root with a trusted one.
    ///
    /// # Errors
    /// Returns any error from the reader, or `InvalidData` if the bytes do not describe a tree.
    pub fn load(from: &mut dyn Read) -> io::Result<Self> {
        Ok(Self { root: saved::load(from, 0)? })
    }

    /// Follows a key's path down to `depth`, or to a leaf above it, and returns the depth and the
    /// node reached.
    fn descend(&self, key: &KeyHash, depth: usize) -> (usize, &Node) {
        let mut node = &self.root;
        let mut level = 0;
        while let Node::Inner(inner) = node
            && level < depth
        {
            node = &inner.children[key.nibble(level)];
            level += 1;
        }
        (level, node)
    }
}
