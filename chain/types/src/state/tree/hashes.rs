//! The key hashes and value hashes that the Merkle tree stores.

use borsh::{BorshDeserialize, BorshSerialize};
use std::fmt;

/// A 32-byte hash of a key, a value or a subtree.
pub type Digest = [u8; 32];

/// The BLAKE3 hash of a state key, which determines the key's position in the tree.
#[derive(Clone, Copy, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct KeyHash(pub Digest);

crate::ids::map_key!(KeyHash);

/// The BLAKE3 hash that commits to a state entry's value. For a ledger entry, it also covers the key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
pub struct ValueHash(pub Digest);

/// The key hash and value hash that a leaf stores for one entry.
pub type Pair = (KeyHash, ValueHash);

/// A key and its new value hash; `None` deletes the key.
pub(super) type Change = (KeyHash, Option<ValueHash>);

impl KeyHash {
    /// Hashes raw key bytes without a domain tag. For a ledger entry, use
    /// [`StateKey::hash`](crate::state::StateKey::hash).
    #[must_use]
    pub fn of(key: &[u8]) -> Self {
        Self(*blake3::hash(key).as_bytes())
    }

    /// Returns the next hash in ascending order, or `None` if this is the highest.
    #[must_use]
    pub fn successor(&self) -> Option<Self> {
        let mut next = *self;
        for byte in next.0.iter_mut().rev() {
            *byte = byte.wrapping_add(1);
            if *byte != 0 {
                return Some(next);
            }
        }
        None
    }

    /// Returns the nibble at `depth`, from 0 to 63. The most significant nibble comes first, so key
    /// hashes sort in the order of their paths.
    #[must_use]
    pub const fn nibble(&self, depth: usize) -> usize {
        let byte = self.0[depth / 2];
        (if depth.is_multiple_of(2) { byte >> 4 } else { byte & 15 }) as usize
    }
}

impl fmt::Debug for KeyHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "KeyHash({})", hex::encode(self.0))
    }
}

impl fmt::Debug for ValueHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ValueHash({})", hex::encode(self.0))
    }
}
