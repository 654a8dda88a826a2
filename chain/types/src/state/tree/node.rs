//! The nodes of the state's Merkle tree. A leaf's (key hash, value hash) pairs are in memory or in the store,
//! and an inner node has 16 children.

use super::digest::{EMPTY, inner_digest, leaf_digest};
use super::error::Error;
use super::hashes::{Digest, Pair};
use super::prefix::Prefix;
use super::{LEAF_KEYS_MAX, LeafSource};
use std::borrow::Cow;
use std::sync::Arc;

/// A node of the Merkle tree. It takes 40 bytes, which is all the memory that a leaf in the store
/// needs. A test checks this size.
#[derive(Clone, Debug)]
pub(super) enum Node {
    Empty,
    Stored { digest: Digest, count: u8 },
    Loaded(Arc<Leaf>),
    Inner(Arc<Inner>),
}

/// A leaf in memory, with 1 to [`LEAF_KEYS_MAX`] (key hash, value hash) pairs in ascending order.
#[derive(Debug)]
pub(super) struct Leaf {
    digest: Digest,
    pairs: Arc<[Pair]>,
}

/// The (key hash, value hash) pairs of a leaf, either borrowed from the tree or read from the store.
pub(super) type Pairs<'a> = Cow<'a, Arc<[Pair]>>;

/// An inner node, which has more than [`LEAF_KEYS_MAX`] keys under it. The field order puts
/// everything that its parent reads into one cache line with the reference counts of the `Arc`.
#[derive(Clone, Debug)]
#[repr(C)]
pub(super) struct Inner {
    pub(super) digest: Digest,
    /// The number of keys under this node.
    pub(super) count: u64,
    pub(super) children: [Node; 16],
}

impl Drop for Inner {
    fn drop(&mut self) {
        self.fetch_children();
    }
}

impl Inner {
    /// Prefetches all children into the CPU cache at once. Otherwise, updating their reference
    /// counts would wait for memory once per child.
    pub(super) fn fetch_children(&self) {
        std::hint::black_box(self.children.iter().map(Node::count).sum::<u64>());
    }

    pub(super) fn child_digests(&self) -> [Digest; 16] {
        std::array::from_fn(|nibble| self.children[nibble].digest())
    }
}

impl Node {
    pub(super) fn digest(&self) -> Digest {
        match self {
            Self::Empty => EMPTY,
            Self::Stored { digest, .. } => *digest,
            Self::Loaded(leaf) => leaf.digest,
            Self::Inner(inner) => inner.digest,
        }
    }

    pub(super) fn count(&self) -> u64 {
        match self {
            Self::Empty => 0,
            Self::Stored { count, .. } => u64::from(*count),
            Self::Loaded(leaf) => leaf.pairs.len() as u64,
            Self::Inner(inner) => inner.count,
        }
    }

    /// Creates an in-memory leaf, or an empty node if there are no pairs. Returns the pairs as the
    /// error if they do not fit into a leaf.
    pub(super) fn leaf(pairs: Vec<Pair>) -> Result<Self, Vec<Pair>> {
        if pairs.is_empty() {
            return Ok(Self::Empty);
        }
        match leaf_digest(&pairs) {
            Some(digest) => Ok(Self::Loaded(Arc::new(Leaf { digest, pairs: pairs.into() }))),
            None => Err(pairs),
        }
    }

    /// Builds the subtree at `depth` from pairs in ascending order, with all its leaves in memory.
    pub(super) fn of(pairs: Vec<Pair>, depth: usize) -> Self {
        let pairs = match Self::leaf(pairs) {
            Ok(leaf) => return leaf,
            Err(pairs) => pairs,
        };
        let mut children = [const { Self::Empty }; 16];
        for group in pairs.chunk_by(|a, b| a.0.nibble(depth) == b.0.nibble(depth)) {
            children[group[0].0.nibble(depth)] = Self::of(group.to_vec(), depth + 1);
        }
        Self::inner(children)
    }

    /// Creates an inner node. The children must hold more than [`LEAF_KEYS_MAX`] keys in total.
    pub(super) fn inner(children: [Self; 16]) -> Self {
        let count = children.iter().map(Self::count).sum();
        assert!(count > LEAF_KEYS_MAX as u64, "an inner node must have more keys than a leaf can hold");
        let digest = inner_digest(&std::array::from_fn(|nibble| children[nibble].digest()));
        Self::Inner(Arc::new(Inner { digest, count, children }))
    }

    /// Returns the (key hash, value hash) pairs of a leaf or empty node, or `None` for an inner node. A leaf
    /// in the store is read and verified, unless the source has cached it under its digest.
    pub(super) fn pairs(&self, source: &dyn LeafSource, prefix: &Prefix) -> Result<Option<Pairs<'_>>, Error> {
        match self {
            Self::Empty => Ok(Some(Cow::Owned(Arc::default()))),
            Self::Loaded(leaf) => Ok(Some(Cow::Borrowed(&leaf.pairs))),
            Self::Stored { digest, count } => {
                if let Some(pairs) = source.known(digest) {
                    return Ok(Some(Cow::Owned(pairs)));
                }
                let pairs = source.leaf(prefix)?;
                // The digest covers order and content. Checking the count first avoids hashing an
                // oversized list.
                if pairs.len() == usize::from(*count) && leaf_digest(&pairs) == Some(*digest) {
                    let pairs: Arc<[Pair]> = pairs.into();
                    source.learn(digest, &pairs);
                    Ok(Some(Cow::Owned(pairs)))
                } else {
                    Err(Error::Corrupt { prefix: *prefix })
                }
            }
            Self::Inner(_) => Ok(None),
        }
    }

    /// Appends all (key hash, value hash) pairs under this node in ascending order. Use it only for small
    /// subtrees.
    pub(super) fn collect(
        &self,
        source: &dyn LeafSource,
        prefix: &Prefix,
        into: &mut Vec<Pair>,
    ) -> Result<(), Error> {
        if let Self::Inner(inner) = self {
            return collect_children(&inner.children, source, prefix, into);
        }
        if let Some(pairs) = self.pairs(source, prefix)? {
            into.extend_from_slice(&pairs);
        }
        Ok(())
    }

    /// Returns a copy of a subtree without its (key hash, value hash) pairs, which must then be read from the store.
    pub(super) fn stored(&self) -> Self {
        match self {
            // A leaf has at most LEAF_KEYS_MAX pairs.
            Self::Loaded(leaf) => Self::Stored { digest: leaf.digest, count: leaf.pairs.len() as u8 },
            Self::Inner(inner) => {
                let children = inner.children.each_ref().map(Self::stored);
                Self::Inner(Arc::new(Inner { digest: inner.digest, count: inner.count, children }))
            }
            other => other.clone(),
        }
    }
}

/// Appends all (key hash, value hash) pairs under the children of the node at `prefix`, in ascending order.
pub(super) fn collect_children(
    children: &[Node; 16],
    source: &dyn LeafSource,
    prefix: &Prefix,
    into: &mut Vec<Pair>,
) -> Result<(), Error> {
    for (child, nibble) in children.iter().zip(0..) {
        if let Some(place) = prefix.child(nibble) {
            child.collect(source, &place, into)?;
        }
    }
    Ok(())
}

const _: () = assert!(LEAF_KEYS_MAX <= u8::MAX as usize, "a stored leaf counts its keys in one byte");
const _: () =
    assert!(size_of::<Node>() == 40 || size_of::<usize>() < 8, "what a stored leaf costs in memory");
