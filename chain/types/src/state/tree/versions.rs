//! Support for storing past versions of the tree node by node, and for proving entries from such a store.

use super::digest::siblings;
use super::node::Node;
use super::{Digest, Error, KeyHash, LeafSource, Pair, Prefix, Proof, Tree};

/// A node that differs from the node at the same prefix in an earlier version of the tree.
#[derive(Clone, Copy, Debug)]
pub struct ChangedNode<'a> {
    /// The node's position in the tree.
    pub prefix: Prefix,
    /// The node's digest.
    pub digest: Digest,
    /// Whether the node has children. Otherwise it is a leaf, which may be empty.
    pub is_inner: bool,
    /// The (key hash, value hash) pairs of a leaf, unless the earlier version had a leaf with the same keys
    /// at this prefix.
    pub new_keys: Option<&'a [Pair]>,
}

impl Tree {
    /// Calls `visit` for each node that differs from `earlier`, of which this version is an update. `source` must hold
    /// the content of `earlier`. When a leaf is split, all 16 children are visited, including empty ones.
    ///
    /// # Errors
    /// Fails if a stored leaf is damaged or unreadable.
    pub fn changed_nodes(
        &self,
        earlier: &Self,
        source: &dyn LeafSource,
        visit: &mut dyn FnMut(ChangedNode<'_>),
    ) -> Result<(), Error> {
        compare(&self.root, Some(&earlier.root), Prefix::ROOT, source, visit)
    }
}

fn compare(
    node: &Node,
    earlier: Option<&Node>,
    prefix: Prefix,
    source: &dyn LeafSource,
    visit: &mut dyn FnMut(ChangedNode<'_>),
) -> Result<(), Error> {
    let digest = node.digest();
    if earlier.is_some_and(|earlier| earlier.digest() == digest) {
        return Ok(());
    }
    let Node::Inner(inner) = node else {
        let pairs = node.pairs(source, &prefix)?;
        let pairs = pairs.as_ref().map_or(&[][..], |pairs| &pairs[..]);
        let before = earlier.map(|earlier| earlier.pairs(source, &prefix)).transpose()?.flatten();
        let key = |pair: &Pair| pair.0;
        let same = before.is_some_and(|before| before.iter().map(key).eq(pairs.iter().map(key)));
        visit(ChangedNode { prefix, digest, is_inner: false, new_keys: (!same).then_some(pairs) });
        return Ok(());
    };
    visit(ChangedNode { prefix, digest, is_inner: true, new_keys: None });
    for (child, nibble) in inner.children.iter().zip(0..) {
        let before = match earlier {
            Some(Node::Inner(earlier)) => Some(&earlier.children[usize::from(nibble)]),
            _ => None,
        };
        if let Some(place) = prefix.child(nibble) {
            compare(child, before, place, source, visit)?;
        }
    }
    Ok(())
}

impl Proof {
    /// Assembles the proof of `key` from the children's digests of each inner node on its path, root first, and from
    /// the pairs of its leaf. Returns `None` if either list is too long. The result is not verified.
    #[must_use]
    pub fn from_nodes(key: &KeyHash, path: &[[Digest; 16]], leaf: Vec<Pair>) -> Option<Self> {
        let levels =
            path.iter().zip(0..super::DEPTH_MAX).map(|(node, depth)| siblings(node, key.nibble(depth)));
        Self::new(levels.collect(), leaf).filter(|proof| proof.depth() == path.len())
    }
}
