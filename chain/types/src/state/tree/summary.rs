//! Summaries of Merkle tree nodes, with which peers compare their trees.

use super::LEAF_KEYS_MAX;
use super::digest::{EMPTY, inner_digest};
use super::hashes::Digest;
use super::node::Node;
use crate::codec::invalid;
use borsh::io::{Read, Result as IoResult};
use borsh::{BorshDeserialize, BorshSerialize};

/// A description of one node of the tree.
///
/// If a summary comes from a peer, compare [`Summary::digest`] with a trusted digest. A match proves the
/// children of an inner node, or that a subtree is empty. It does not prove the counts.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Summary {
    /// A subtree without keys.
    Empty,
    /// A leaf with 1 to [`LEAF_KEYS_MAX`] keys.
    Leaf {
        /// The digest of the leaf's (key hash, value hash) pairs. See [`leaf_digest`](super::leaf_digest).
        digest: Digest,
        /// The number of keys in the leaf.
        count: u8,
    },
    /// An inner node with more than [`LEAF_KEYS_MAX`] keys under it.
    Inner {
        /// The digests of the children in nibble order. An empty child has the digest [`EMPTY`].
        children: Box<[Digest; 16]>,
        /// The number of keys under the node.
        count: u64,
    },
}

impl Summary {
    pub(super) fn of(node: &Node) -> Self {
        match node {
            Node::Empty => Self::Empty,
            Node::Inner(inner) => {
                Self::Inner { children: Box::new(inner.child_digests()), count: inner.count }
            }
            // A leaf has at most LEAF_KEYS_MAX keys.
            leaf => Self::Leaf { digest: leaf.digest(), count: leaf.count() as u8 },
        }
    }

    /// Returns the node's digest. For an inner node, it is computed from the children.
    #[must_use]
    pub fn digest(&self) -> Digest {
        match self {
            Self::Empty => EMPTY,
            Self::Leaf { digest, .. } => *digest,
            Self::Inner { children, .. } => inner_digest(children),
        }
    }

    /// Returns the number of keys that the summary declares.
    #[must_use]
    pub const fn count(&self) -> u64 {
        match self {
            Self::Empty => 0,
            Self::Leaf { count, .. } => *count as u64,
            Self::Inner { count, .. } => *count,
        }
    }
}

impl BorshDeserialize for Summary {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let summary = match u8::deserialize_reader(reader)? {
            0 => return Ok(Self::Empty),
            1 => Self::Leaf {
                digest: Digest::deserialize_reader(reader)?,
                count: u8::deserialize_reader(reader)?,
            },
            2 => Self::Inner {
                children: Box::new(<[Digest; 16]>::deserialize_reader(reader)?),
                count: u64::deserialize_reader(reader)?,
            },
            _ => return Err(invalid("unknown kind of Merkle tree node")),
        };
        let leaf = (1..=LEAF_KEYS_MAX as u64).contains(&summary.count());
        if leaf == matches!(summary, Self::Leaf { .. }) && summary.count() > 0 {
            Ok(summary)
        } else {
            Err(invalid("a Merkle tree node has an invalid number of keys for its kind"))
        }
    }
}
