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
//! A [`Tree`] is one immutable version and is cheap to clone. [`Tree::update`] creates a new version and
//! copies only the nodes that change. [`Tree::prove`] creates a [`Proof`] of a key's value or absence.
//!
//! A changed leaf stays in memory until the store holds it and [`Tree::evict`] releases it. After that, the
//! tree reads the leaf through a [`LeafSource`] and verifies it against its digest.
//!
//! An attacker who searches for keys with a common prefix can only make their paths longer. The limit is 63
//! levels, because at most 16 different hashes share 63 nibbles.

mod build;
mod digest;
mod error;
mod evict;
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
mod walk;

pub use digest::{EMPTY, inner_digest, leaf_digest};
pub use error::Error;
pub use hashes::{Digest, KeyHash, Pair, ValueHash};
pub use prefix::Prefix;
pub use proof::{PROOF_BYTES_MAX, Proof};
pub use versions::ChangedNode;

use crate::parallel::Parallel;
use hashes::Change;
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
    /// that is being read (see [`Tree::evict`]). The tree verifies them, so the source does not need to.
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

/// A store that can return all (key hash, value hash) pairs under a prefix, without a limit on their number.
pub trait RangeSource: LeafSource {
    /// Returns all (key hash, value hash) pairs under `prefix` in ascending order.
    ///
    /// # Errors
    /// Returns [`Error::Source`] if the store cannot be read.
    fn pairs_below(&self, prefix: &Prefix) -> Result<Vec<Pair>, Error>;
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
        self.update_sorted(source, &changes)
    }

    /// Applies changes in strictly ascending order of key, as [`Tree::update`] does.
    pub(super) fn update_sorted(&self, source: &dyn LeafSource, changes: &[Change]) -> Result<Self, Error> {
        if changes.is_empty() {
            return Ok(self.clone());
        }
        Ok(Self { root: update::apply(&self.root, source, 0, changes)? })
    }

    /// Applies changes in strictly ascending order of key, with one job for each subtree below the root.
    pub(super) fn update_parallel(
        &self,
        source: &(dyn LeafSource + Sync),
        changes: &[Change],
        threads: &impl Parallel,
    ) -> Result<Self, Error> {
        if changes.is_empty() {
            return Ok(self.clone());
        }
        Ok(Self { root: update::apply_parallel(&self.root, source, changes, threads)? })
    }

    /// Returns a copy of this version that releases from memory the leaves which the store now holds. The
    /// root and the content are unchanged.
    ///
    /// The store must hold exactly the content of `flushed`, completely written. This version must be
    /// `flushed` or derived from it by updates. `keys` are all keys that changed since the previous flush, in
    /// any order. Leaves on or next to their paths are released if this version shares them with `flushed`.
    ///
    /// Call this on each later version that you keep, and pass `flushed` as it was before its own eviction.
    /// Otherwise the leaves are no longer shared and stay in memory. Short-lived versions can keep their
    /// leaves until they are dropped.
    ///
    /// Versions older than `flushed` can afterwards be read only through a source that undoes the flushed
    /// changes. With any other source, a changed leaf returns [`Error::Corrupt`] instead of wrong data. This
    /// version and later ones stay usable during a flush, because they hold the overwritten leaves in memory.
    #[must_use]
    pub fn evict(&self, flushed: &Self, keys: impl IntoIterator<Item = KeyHash>) -> Self {
        let mut keys: Vec<_> = keys.into_iter().collect();
        keys.sort_unstable();
        keys.dedup();
        Self { root: evict::evict(&self.root, &flushed.root, 0, &keys) }
    }

    /// Releases from memory, in place, the leaves that the store now holds, as [`Self::evict`] does with this
    /// version as `flushed`. `keys` must be in ascending order.
    pub(super) fn evict_own(&mut self, keys: &[KeyHash]) {
        if !keys.is_empty() {
            evict::evict_own(&mut self.root, 0, keys);
        }
    }

    /// Returns a copy of this version with all leaves released from memory. The store must hold exactly this
    /// version's content, as it does after genesis or state sync. This visits the whole tree.
    #[must_use]
    pub fn evict_all(&self) -> Self {
        Self { root: evict::evict_all(&self.root) }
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

    /// Returns the digest and the (key hash, value hash) pairs of the leaf for `key`, if that leaf is in
    /// memory. Use it to fill a cache through [`LeafSource::learn`] before the leaf is released.
    #[must_use]
    pub fn loaded_leaf(&self, key: &KeyHash) -> Option<(&Digest, &Arc<[Pair]>)> {
        self.descend(key, DEPTH_MAX).1.loaded()
    }

    /// Returns the digest of the leaf that contains or would contain `key`, or `None` if that subtree is
    /// empty.
    #[must_use]
    pub fn leaf_digest(&self, key: &KeyHash) -> Option<Digest> {
        match self.descend(key, DEPTH_MAX).1 {
            Node::Stored { digest, .. } => Some(*digest),
            node => node.loaded().map(|(digest, _)| *digest),
        }
    }

    /// Returns a copy of this version in which the leaves of `keys` are read again from the store, ignoring
    /// their old digests.
    ///
    /// Use it to bring an older tree up to date with a newer store. `keys` must include every key that
    /// changed in between. The caller must compare the resulting root with a trusted one.
    ///
    /// # Errors
    /// Returns [`Error::Corrupt`] or [`Error::Source`] if a neighbouring leaf is damaged or the store cannot
    /// be read.
    pub fn refreshed(
        &self,
        source: &dyn RangeSource,
        keys: impl IntoIterator<Item = KeyHash>,
    ) -> Result<Self, Error> {
        let mut keys: Vec<_> = keys.into_iter().collect();
        keys.sort_unstable();
        keys.dedup();
        if keys.is_empty() {
            return Ok(self.clone());
        }
        Ok(Self { root: refresh::refresh(&self.root, source, 0, &keys)? })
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

    /// Returns the prefix of the first leaf whose range contains `from` or lies above it. Use it to iterate
    /// over all leaves.
    #[must_use]
    pub fn leaf_from(&self, from: &KeyHash) -> Option<Prefix> {
        walk::leaf_from(&self.root, &Prefix::ROOT, from)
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
