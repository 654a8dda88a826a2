//! Iterates over the Merkle tree's leaves in key order.

use super::hashes::KeyHash;
use super::node::Node;
use super::prefix::Prefix;

/// Returns the prefix of the first leaf under `prefix` whose key range contains `from` or lies above it.
pub(super) fn leaf_from(node: &Node, prefix: &Prefix, from: &KeyHash) -> Option<Prefix> {
    if prefix.range().1 < *from {
        return None;
    }
    match node {
        Node::Empty => None,
        Node::Inner(inner) => inner
            .children
            .iter()
            .zip(0..)
            .find_map(|(child, nibble)| leaf_from(child, &prefix.child(nibble)?, from)),
        _ => Some(*prefix),
    }
}
