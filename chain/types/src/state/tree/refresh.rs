//! Updates an older version of the Merkle tree to match the current contents of the store.

use super::evict::evict_all;
use super::hashes::KeyHash;
use super::node::Node;
use super::prefix::Prefix;
use super::update::joined;
use super::{Error, RangeSource};

/// Returns the node at `depth` with the leaves of `keys` read again from the store. `keys` must be
/// non-empty, in ascending order and under this node.
pub(super) fn refresh(
    node: &Node,
    source: &dyn RangeSource,
    depth: usize,
    keys: &[KeyHash],
) -> Result<Node, Error> {
    let prefix = Prefix::of(&keys[0], depth);
    let Node::Inner(inner) = node else {
        // The subtree is built from the store's pairs. `evict_all` then keeps only each leaf's digest and count in memory.
        return Ok(evict_all(&Node::of(source.pairs_below(&prefix)?, depth)));
    };
    let mut children = inner.children.clone();
    for group in keys.chunk_by(|a, b| a.nibble(depth) == b.nibble(depth)) {
        let child = &mut children[group[0].nibble(depth)];
        *child = refresh(child, source, depth + 1, group)?;
    }
    // `joined` merges the children into one leaf if few keys are left, and `stored` releases that leaf's pairs from memory.
    Ok(joined(children, source, &prefix)?.stored())
}
