//! Creates a new version of the Merkle tree that keeps its changed leaves in memory, in one descent.

use super::hashes::{Change, Pair};
use super::node::{Node, collect_children};
use super::prefix::Prefix;
use super::{Error, LEAF_KEYS_MAX, LeafSource};
use std::cmp::Ordering;

/// Returns the node at `depth` with `changes` applied. They must be non-empty, in ascending order
/// and under this node.
pub(super) fn apply(
    node: &Node,
    source: &dyn LeafSource,
    depth: usize,
    changes: &[Change],
) -> Result<Node, Error> {
    let prefix = Prefix::of(&changes[0].0, depth);
    let Node::Inner(inner) = node else {
        let Some(old) = node.pairs(source, &prefix)? else { return Err(Error::Corrupt { prefix }) };
        let new = merged(&old, changes);
        // Keep an unchanged node, so that a leaf in the store is not held in memory.
        return Ok(if new[..] == old[..] { node.clone() } else { Node::of(new, depth) });
    };
    inner.fetch_children();
    let mut children = inner.children.clone();
    for group in changes.chunk_by(|a, b| a.0.nibble(depth) == b.0.nibble(depth)) {
        let child = &mut children[group[0].0.nibble(depth)];
        *child = apply(child, source, depth + 1, group)?;
    }
    joined(children, source, &prefix)
}

/// Returns the node at `prefix` that has these subtrees.
fn joined(children: [Node; 16], source: &dyn LeafSource, prefix: &Prefix) -> Result<Node, Error> {
    let count: u64 = children.iter().map(Node::count).sum();
    if count > LEAF_KEYS_MAX as u64 {
        return Ok(Node::inner(children));
    }
    // The shape depends only on the content, so this few keys must form a leaf.
    let mut pairs = Vec::with_capacity(LEAF_KEYS_MAX);
    collect_children(&children, source, prefix, &mut pairs)?;
    Ok(Node::of(pairs, prefix.depth()))
}

/// Applies changes to (key hash, value hash) pairs. Both are in ascending order of key, and `None` deletes a key.
pub fn change_pairs(pairs: &mut Vec<Pair>, mut changes: impl Iterator<Item = Change>) {
    while let Some((key, value)) = changes.next() {
        match (pairs.binary_search_by_key(&key, |pair| pair.0), value) {
            (Ok(at), Some(value)) => pairs[at].1 = value,
            // Inserting or removing the pairs one by one would take quadratic time.
            _ => {
                let rest: Vec<_> = [(key, value)].into_iter().chain(changes).collect();
                *pairs = merged(pairs, &rest);
                return;
            }
        }
    }
}

/// Merges changes into a leaf's (key hash, value hash) pairs. Both lists are in ascending order of key.
fn merged(old: &[Pair], changes: &[Change]) -> Vec<Pair> {
    // Most changes update existing keys.
    let mut new = Vec::with_capacity(old.len().max(changes.len()));
    let mut old = old.iter().peekable();
    let mut changes = changes.iter().peekable();
    loop {
        let order = match (old.peek(), changes.peek()) {
            (None, None) => return new,
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (Some(pair), Some(change)) => pair.0.cmp(&change.0),
        };
        if order == Ordering::Less {
            new.extend(old.next());
            continue;
        }
        if order == Ordering::Equal {
            old.next();
        }
        new.extend(changes.next().and_then(|(key, value)| value.map(|value| (*key, value))));
    }
}
