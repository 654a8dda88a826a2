//! Releases Merkle tree leaves from memory once the store holds their contents.

use super::hashes::KeyHash;
use super::node::{Inner, Node};
use std::sync::Arc;

/// Returns a copy of a subtree with all its leaves released from memory.
pub(super) fn evict_all(node: &Node) -> Node {
    match node {
        Node::Inner(inner) => with_children(node, inner.children.each_ref().map(evict_all)),
        other => other.stored(),
    }
}

/// Returns a copy of a subtree that releases from memory the leaves on and next to the paths of `keys`, if
/// they are shared with `flushed`, the version that the store holds. The keys must be in ascending order and
/// under this node.
///
/// Neighbouring leaves are included because splitting a leaf also loads the fifteen siblings of a key's path.
pub(super) fn evict(node: &Node, flushed: &Node, depth: usize, keys: &[KeyHash]) -> Node {
    let (Node::Inner(inner), Node::Inner(base)) = (node, flushed) else {
        return evict_leaf(node, flushed);
    };
    let mut children: [Node; 16] =
        std::array::from_fn(|nibble| evict_leaf(&inner.children[nibble], &base.children[nibble]));
    for group in keys.chunk_by(|a, b| a.nibble(depth) == b.nibble(depth)) {
        let nibble = group[0].nibble(depth);
        if matches!(children[nibble], Node::Inner(_)) {
            children[nibble] = evict(&inner.children[nibble], &base.children[nibble], depth + 1, group);
        }
    }
    with_children(node, children)
}

/// Releases leaves from memory in place, as [`evict`] does if `flushed` is the node itself. It copies only
/// the nodes that another version shares.
pub(super) fn evict_own(node: &mut Node, depth: usize, keys: &[KeyHash]) {
    let Node::Inner(inner) = node else {
        *node = node.stored();
        return;
    };
    let children = &mut Arc::make_mut(inner).children;
    for child in children.iter_mut().filter(|child| matches!(child, Node::Loaded(_))) {
        *child = child.stored();
    }
    for group in keys.chunk_by(|a, b| a.nibble(depth) == b.nibble(depth)) {
        evict_own(&mut children[group[0].nibble(depth)], depth + 1, group);
    }
}

/// Releases a leaf from memory if it is the same allocation as `flushed` (its version in the store), and so
/// has not changed since. Equal content is not sufficient, because a leaf that was changed and changed back
/// differs from the store while the intermediate change is flushed.
fn evict_leaf(node: &Node, flushed: &Node) -> Node {
    match (node, flushed) {
        (Node::Loaded(leaf), Node::Loaded(base)) if Arc::ptr_eq(leaf, base) => node.stored(),
        (node, _) => node.clone(),
    }
}

/// Returns an inner node with its children replaced by ones of equal content. It reuses the node if
/// no child differs.
fn with_children(node: &Node, children: [Node; 16]) -> Node {
    let Node::Inner(inner) = node else { return node.clone() };
    if children.iter().zip(&inner.children).all(|(new, old)| same(new, old)) {
        return node.clone();
    }
    Node::Inner(Arc::new(Inner { digest: inner.digest, count: inner.count, children }))
}

/// Returns whether two nodes of equal content also have the same representation in memory.
fn same(new: &Node, old: &Node) -> bool {
    match (new, old) {
        (Node::Inner(new), Node::Inner(old)) => Arc::ptr_eq(new, old),
        (new, old) => std::mem::discriminant(new) == std::mem::discriminant(old),
    }
}
