//! Merkle proofs of a key's value hash or absence, which consist of the key's whole leaf and the path to it.
//!
//! A proof is encoded as two lists. The first has four sibling digests for each level, starting at
//! the root. The second has the leaf's pairs in ascending order, and is empty for an empty subtree.
//! The size is 8 bytes, plus 128 per level and 64 per pair. That is at most 2,824 bytes with 6
//! levels (a state of 10 million keys), and [`PROOF_BYTES_MAX`] for keys that were crafted to share
//! all their nibbles.

use super::digest::{PAIR_BYTES, SIBLINGS, leaf_digest, parent_digest};
use super::error::Error;
use super::hashes::{Digest, KeyHash, Pair, ValueHash};
use super::prefix::Prefix;
use super::{DEPTH_MAX, LEAF_KEYS_MAX};
use crate::codec::{List, invalid};
use borsh::io::{Read, Result as IoResult};
use borsh::{BorshDeserialize, BorshSerialize};

/// Maximum size of an encoded [`Proof`], in bytes.
pub const PROOF_BYTES_MAX: usize = 8 + DEPTH_MAX * SIBLINGS * 32 + LEAF_KEYS_MAX * PAIR_BYTES;

/// A Merkle proof of one key's value hash or absence. It contains the key's whole leaf and the path from the
/// root to that leaf.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Proof {
    /// The sibling digests for each inner node on the path, starting at the root. Within a node,
    /// they are ordered from the top of its binary tree down.
    levels: List<[Digest; SIBLINGS], 0, DEPTH_MAX>,
    /// All (key hash, value hash) pairs of the leaf, strictly ascending.
    leaf: List<Pair, 0, LEAF_KEYS_MAX>,
}

impl Proof {
    /// Creates a proof. Returns `None` if a list is too long, which cannot happen with a valid tree.
    pub(super) fn new(levels: Vec<[Digest; SIBLINGS]>, leaf: Vec<Pair>) -> Option<Self> {
        Some(Self { levels: List::new(levels).ok()?, leaf: List::new(leaf).ok()? })
    }

    /// Verifies the proof against `root`, and returns the key's value hash, or `None` if the key is proven to
    /// be absent.
    ///
    /// # Errors
    /// Returns [`Error::ForeignLeaf`] or [`Error::WrongRoot`] if the proof is not valid for this key and
    /// root.
    pub fn verify(&self, root: &Digest, key: &KeyHash) -> Result<Option<ValueHash>, Error> {
        let place = Prefix::of(key, self.levels.len());
        if !self.leaf.iter().all(|(key, _)| place.contains(key)) {
            return Err(Error::ForeignLeaf);
        }
        let leaf = leaf_digest(&self.leaf).ok_or(Error::ForeignLeaf)?;
        let top = self
            .levels
            .iter()
            .enumerate()
            .rev()
            .fold(leaf, |digest, (depth, siblings)| parent_digest(digest, siblings, key.nibble(depth)));
        if top != *root {
            return Err(Error::WrongRoot);
        }
        Ok(self.leaf.iter().find(|pair| pair.0 == *key).map(|pair| pair.1))
    }

    /// Returns the number of inner nodes on the path from the root to the leaf.
    #[must_use]
    pub fn depth(&self) -> usize {
        self.levels.len()
    }
}

impl BorshDeserialize for Proof {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let levels = List::deserialize_reader(reader)?;
        let leaf = List::<Pair, 0, LEAF_KEYS_MAX>::deserialize_reader(reader)?;
        if !leaf.is_sorted_by(|a, b| a.0 < b.0) {
            return Err(invalid("the entries of a Merkle tree leaf are out of order"));
        }
        Ok(Self { levels, leaf })
    }
}
