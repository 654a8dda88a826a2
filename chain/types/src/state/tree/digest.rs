//! The digests of the Merkle tree's nodes, and why a proof is unambiguous.
//!
//! | subtree | digest |
//! | --- | --- |
//! | empty | `EMPTY`, 32 bytes of text with no known preimage |
//! | leaf | BLAKE3 keyed with `LEAF_KEY` over its 64-byte pairs, so the length commits to their number |
//! | inner | binary tree over 16 digests: BLAKE3 keyed with `PAIR_KEY` over two digests, 15 times |
//!
//! The different BLAKE3 keys keep leaves, empty subtrees and pairs of digests distinct. The depth
//! and the prefix are not hashed, because the path determines a node's position. A verifier
//! descends from the root along the nibbles of the requested key, with four pairs per level, so
//! each position has one digest. A leaf contains its complete key hashes, so it fails verification
//! at any position whose prefix they do not share.

use super::LEAF_KEYS_MAX;
use super::hashes::{Digest, Pair};
use crate::crypto::compress::{Block, key_words, keyed_hashes, keyed_hashes_of_equal_length};

/// The size in bytes of one pair of a key hash and a value hash.
pub(super) const PAIR_BYTES: usize = 64;

/// The digest of an empty subtree, which is also the root of an empty state.
pub const EMPTY: Digest = *b"quorate/state-tree/v1/empty-node";
const LEAF_KEY: Digest = *b"quorate/state-tree/v1/leaf-pairs";
const PAIR_KEY: Digest = *b"quorate/state-tree/v1/inner-pair";

/// The number of sibling digests in a proof for each inner node, which is the depth of a binary
/// tree with 16 leaves.
pub(super) const SIBLINGS: usize = 4;

const PAIR_WORDS: [u32; 8] = key_words(&PAIR_KEY);

fn pair(left: &Digest, right: &Digest) -> Digest {
    let [digest] = pairs(&[*left, *right]);
    digest
}

/// Hashes adjacent digests in pairs, which gives the next higher level of a binary tree.
fn pairs<const BELOW: usize, const ABOVE: usize>(digests: &[Digest; BELOW]) -> [Digest; ABOVE] {
    const { assert!(BELOW == 2 * ABOVE) };
    let mut blocks = [[0; 64]; ABOVE];
    blocks.as_flattened_mut().copy_from_slice(digests.as_flattened());
    keyed_hashes(&PAIR_WORDS, &blocks)
}

/// Computes the levels of the binary tree over 16 digests, widest first. The root is the hash of
/// the last level's two digests.
fn levels(children: &[Digest; 16]) -> ([Digest; 8], [Digest; 4], [Digest; 2]) {
    let eight = pairs(children);
    let four = pairs(&eight);
    let two = pairs(&four);
    (eight, four, two)
}

/// Computes the digest of an inner node from the digests of its 16 children, in nibble order.
#[must_use]
pub fn inner_digest(children: &[Digest; 16]) -> Digest {
    let (_, _, [left, right]) = levels(children);
    pair(&left, &right)
}

/// Computes the digest of a leaf from its (key hash, value hash) pairs, which must be in ascending order.
/// Returns [`EMPTY`] if there are no pairs, and `None` if there are more than [`LEAF_KEYS_MAX`].
#[must_use]
pub fn leaf_digest(pairs: &[Pair]) -> Option<Digest> {
    if pairs.is_empty() {
        return Some(EMPTY);
    }
    if pairs.len() > LEAF_KEYS_MAX {
        return None;
    }
    let mut message = [0; LEAF_KEYS_MAX * PAIR_BYTES];
    for (slot, pair) in message.as_chunks_mut::<PAIR_BYTES>().0.iter_mut().zip(pairs) {
        *slot = pair_bytes(pair);
    }
    Some(*blake3::keyed_hash(&LEAF_KEY, &message[..pairs.len() * PAIR_BYTES]).as_bytes())
}

/// Returns a pair as a leaf's digest covers it.
pub(super) fn pair_bytes((key, value): &Pair) -> Block {
    let mut bytes = [0; PAIR_BYTES];
    bytes[..32].copy_from_slice(&key.0);
    bytes[32..].copy_from_slice(&value.0);
    bytes
}

/// Computes the digests of many leaves side by side. All must have the same number of pairs, from 1 to [`LEAF_KEYS_MAX`].
pub(super) fn leaf_digests(leaves: &[&[Block]]) -> Vec<Digest> {
    keyed_hashes_of_equal_length(&key_words(&LEAF_KEY), leaves)
}

/// Computes the digests of many inner nodes side by side, from the 16 digests of each one's children.
pub(super) fn inner_digests(mut children: Vec<Digest>) -> Vec<Digest> {
    for _ in 0..SIBLINGS {
        let pairs: Vec<&[Block]> = children.as_flattened().as_chunks().0.chunks(1).collect();
        children = keyed_hashes_of_equal_length(&PAIR_WORDS, &pairs);
    }
    children
}

/// Returns the sibling digests that prove the child `nibble` of an inner node, from the top of its
/// binary tree down.
pub(super) fn siblings(children: &[Digest; 16], nibble: usize) -> [Digest; SIBLINGS] {
    let (eight, four, two) = levels(children);
    // On each level, the shift gives the index of the child's ancestor, and `^ 1` that of the ancestor's sibling.
    [two[(nibble >> 3) ^ 1], four[(nibble >> 2) ^ 1], eight[(nibble >> 1) ^ 1], children[nibble ^ 1]]
}

/// Computes an inner node's digest from the digest and the siblings of its child `nibble`.
pub(super) fn parent_digest(child: Digest, siblings: &[Digest; SIBLINGS], nibble: usize) -> Digest {
    siblings.iter().rev().enumerate().fold(child, |digest, (level, sibling)| {
        if (nibble >> level) & 1 == 1 { pair(sibling, &digest) } else { pair(&digest, sibling) }
    })
}
