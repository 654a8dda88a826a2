//! Computes the version of the Merkle tree that matches the current content of a source, given the keys that have changed.
//!
//! It first collects the changed nodes without their digests. It then hashes the leaves in groups of one length, and the inner
//! nodes level by level, so that the processor's vector instructions work on many nodes at once.

use super::digest::{inner_digests, leaf_digests, pair_bytes};
use super::hashes::{KeyHash, Pair};
use super::node::{Inner, Node};
use super::prefix::Prefix;
use super::{Error, LEAF_KEYS_MAX, RangeSource};
use crate::crypto::compress::Block;
use crate::parallel::Parallel;
use std::sync::Arc;

/// The number of changed keys that one job gets at least. Fewer would leave too few leaves of each length.
const JOB_KEYS: usize = 256;

/// Returns the new root. `keys` must be non-empty and in ascending order.
pub(super) fn refresh(
    root: &Node,
    source: &dyn RangeSource,
    keys: &[KeyHash],
    threads: &impl Parallel,
) -> Result<Node, Error> {
    if let Node::Inner(inner) = root {
        let groups: Vec<_> = by_nibble(keys, 0).collect();
        let jobs: Vec<_> = groups.chunks((groups.len() * JOB_KEYS).div_ceil(keys.len())).collect();
        let run = |job: &&[(usize, &[KeyHash])]| {
            let mut nodes = ChangedNodes::new(source);
            for (nibble, keys) in *job {
                nodes.visit(&inner.children[*nibble], Place::top(*nibble, 1), keys)?;
            }
            Ok::<_, Error>(nodes.hashed())
        };
        let mut children = inner.children.clone();
        for (job, changed) in jobs.iter().zip(threads.map(&jobs, run)) {
            let changed = changed?;
            job.iter().for_each(|(nibble, _)| children[*nibble] = changed[*nibble].clone());
        }
        if children.iter().map(Node::count).sum::<u64>() > LEAF_KEYS_MAX as u64 {
            return Ok(Node::inner(children));
        }
    }
    let mut nodes = ChangedNodes::new(source);
    nodes.read(&Prefix::ROOT, Place::top(0, 0))?;
    let [root, ..] = nodes.hashed();
    Ok(root)
}

/// Divides sorted keys by their nibble at `depth`.
fn by_nibble(keys: &[KeyHash], depth: usize) -> impl Iterator<Item = (usize, &[KeyHash])> {
    let groups = keys.chunk_by(move |one, other| one.nibble(depth) == other.nibble(depth));
    groups.map(move |group| (group[0].nibble(depth), group))
}

/// The position at which a changed node is put once it has its digest.
#[derive(Clone, Copy)]
struct Place {
    /// The index of the parent in [`ChangedNodes::children`].
    parent: usize,
    nibble: usize,
    depth: usize,
}

impl Place {
    /// Returns a place in the result of [`ChangedNodes::hashed`].
    const fn top(nibble: usize, depth: usize) -> Self {
        Self { parent: 0, nibble, depth }
    }
}

struct ChangedLeaf {
    place: Place,
    /// The position of the leaf's pairs in [`ChangedNodes::pairs`].
    pairs: std::ops::Range<usize>,
}

struct ChangedInner {
    place: Place,
    /// The index of the node's children in [`ChangedNodes::children`].
    children: usize,
    count: u64,
}

/// The nodes that have changed, and have no digests yet.
struct ChangedNodes<'a> {
    source: &'a dyn RangeSource,
    leaves: Vec<ChangedLeaf>,
    inners: Vec<ChangedInner>,
    /// The nodes that are the result, followed by the children of each changed inner node.
    children: Vec<[Node; 16]>,
    pairs: Vec<Block>,
    /// The buffer into which the source is read.
    buffer: Vec<Pair>,
}

impl<'a> ChangedNodes<'a> {
    fn new(source: &'a dyn RangeSource) -> Self {
        let children = vec![[const { Node::Empty }; 16]];
        Self {
            source,
            leaves: Vec::new(),
            inners: Vec::new(),
            children,
            pairs: Vec::new(),
            buffer: Vec::new(),
        }
    }

    /// Collects the changes of `node`, under which all `keys` lie. Returns its new number of keys.
    fn visit(&mut self, node: &Node, place: Place, keys: &[KeyHash]) -> Result<u64, Error> {
        if let Node::Inner(inner) = node {
            let leaves_before = self.leaves.len();
            let inners_before = self.inners.len();
            let parent = self.children.len();
            inner.fetch_children();
            self.children.push(inner.children.clone());
            let mut count = inner.count;
            for (nibble, keys) in by_nibble(keys, place.depth) {
                let child = &inner.children[nibble];
                count += self.visit(child, Place { parent, nibble, depth: place.depth + 1 }, keys)?;
                count -= child.count();
            }
            if count > LEAF_KEYS_MAX as u64 {
                self.inners.push(ChangedInner { place, children: parent, count });
                return Ok(count);
            }
            // The shape depends only on the content, so this few keys must form one leaf.
            self.leaves.truncate(leaves_before);
            self.inners.truncate(inners_before);
        }
        self.read(&Prefix::of(&keys[0], place.depth), place)
    }

    /// Collects the whole subtree at `prefix` from the source, and returns its number of keys.
    fn read(&mut self, prefix: &Prefix, place: Place) -> Result<u64, Error> {
        let mut pairs = std::mem::take(&mut self.buffer);
        pairs.clear();
        self.source.pairs_below(prefix, &mut pairs)?;
        self.add(&pairs, place);
        self.buffer = pairs;
        Ok(self.buffer.len() as u64)
    }

    /// Collects the subtree that has these pairs.
    fn add(&mut self, pairs: &[Pair], place: Place) {
        if pairs.is_empty() {
            self.children[place.parent][place.nibble] = Node::Empty;
        } else if pairs.len() <= LEAF_KEYS_MAX {
            let start = self.pairs.len();
            self.pairs.extend(pairs.iter().map(pair_bytes));
            self.leaves.push(ChangedLeaf { place, pairs: start..self.pairs.len() });
        } else {
            let parent = self.children.len();
            self.children.push([const { Node::Empty }; 16]);
            let nibble = |pair: &Pair| pair.0.nibble(place.depth);
            for group in pairs.chunk_by(|one, other| nibble(one) == nibble(other)) {
                self.add(group, Place { parent, nibble: nibble(&group[0]), depth: place.depth + 1 });
            }
            self.inners.push(ChangedInner { place, children: parent, count: pairs.len() as u64 });
        }
    }

    /// Computes all digests, and returns the nodes at the places of [`Place::top`].
    fn hashed(self) -> [Node; 16] {
        let Self { mut leaves, mut inners, mut children, pairs, .. } = self;
        leaves.sort_unstable_by_key(|leaf| leaf.pairs.len());
        for group in leaves.chunk_by(|one, other| one.pairs.len() == other.pairs.len()) {
            let messages: Vec<_> = group.iter().map(|leaf| &pairs[leaf.pairs.clone()]).collect();
            for (ChangedLeaf { place, pairs }, digest) in group.iter().zip(leaf_digests(&messages)) {
                children[place.parent][place.nibble] = Node::Stored { digest, count: pairs.len() as u8 };
            }
        }
        inners.sort_unstable_by_key(|inner| (inner.place.depth, inner.children));
        for level in inners.chunk_by(|one, other| one.place.depth == other.place.depth).rev() {
            let mut below = Vec::with_capacity(16 * level.len());
            level.iter().for_each(|inner| below.extend(children[inner.children].iter().map(Node::digest)));
            for (inner, digest) in level.iter().zip(inner_digests(below)) {
                let own = std::mem::replace(&mut children[inner.children], [const { Node::Empty }; 16]);
                let node = Node::Inner(Arc::new(Inner { digest, count: inner.count, children: own }));
                children[inner.place.parent][inner.place.nibble] = node;
            }
        }
        children.swap_remove(0)
    }
}
