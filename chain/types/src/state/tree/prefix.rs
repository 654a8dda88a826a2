//! Positions in the Merkle tree, each given by the leading nibbles of the key hashes under it.

use super::DEPTH_MAX;
use super::hashes::KeyHash;
use crate::codec::invalid;
use borsh::io::{Read, Result as IoResult};
use borsh::{BorshDeserialize, BorshSerialize};
use std::fmt;

/// A position in the tree, given by the first 0 to 64 nibbles of the key hashes under it. A prefix sorts
/// before its descendants.
///
/// It is displayed as its hexadecimal digits followed by `*`. Its encoding is 32 bytes, in which the unused
/// nibbles are zero, followed by one byte for the length.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize)]
pub struct Prefix {
    bytes: [u8; 32],
    length: u8,
}

impl Prefix {
    /// The empty prefix, which covers the whole tree.
    pub const ROOT: Self = Self { bytes: [0; 32], length: 0 };

    /// Returns the first `length` nibbles of a key hash. A length above 64 is treated as 64.
    #[must_use]
    pub fn of(key: &KeyHash, length: usize) -> Self {
        let length = length.min(DEPTH_MAX);
        let mut bytes = [0; 32];
        bytes[..length / 2].copy_from_slice(&key.0[..length / 2]);
        if length % 2 == 1 {
            bytes[length / 2] = key.0[length / 2] & 0xf0;
        }
        Self { bytes, length: length as u8 }
    }

    /// Returns the number of nibbles, which is the depth of the node at this prefix.
    #[must_use]
    pub const fn depth(&self) -> usize {
        self.length as usize
    }

    /// Returns the prefix extended by one nibble, or `None` if `nibble` is above 15 or the prefix already has
    /// 64 nibbles.
    #[must_use]
    pub fn child(&self, nibble: u8) -> Option<Self> {
        if nibble > 15 || self.depth() >= DEPTH_MAX {
            return None;
        }
        let mut child = Self { length: self.length + 1, ..*self };
        child.bytes[self.depth() / 2] |= if self.depth().is_multiple_of(2) { nibble << 4 } else { nibble };
        Some(child)
    }

    /// Returns whether the key hash starts with this prefix.
    #[must_use]
    pub fn contains(&self, key: &KeyHash) -> bool {
        Self::of(key, self.depth()) == *self
    }

    /// Returns the lowest and the highest key hash that start with this prefix.
    #[must_use]
    pub fn range(&self) -> (KeyHash, KeyHash) {
        let mut last = self.bytes;
        last[self.depth().div_ceil(2)..].fill(0xff);
        if self.depth() % 2 == 1 {
            last[self.depth() / 2] |= 0x0f;
        }
        (KeyHash(self.bytes), KeyHash(last))
    }

    /// Returns the lowest key hash with this prefix. Its leading nibbles are the path from the root.
    #[must_use]
    pub const fn path(&self) -> KeyHash {
        KeyHash(self.bytes)
    }
}

impl BorshDeserialize for Prefix {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let bytes = <[u8; 32]>::deserialize_reader(reader)?;
        let length = u8::deserialize_reader(reader)?;
        let prefix = Self { bytes, length };
        if usize::from(length) > DEPTH_MAX || Self::of(&KeyHash(bytes), usize::from(length)) != prefix {
            return Err(invalid("a Merkle tree prefix is not canonically encoded"));
        }
        Ok(prefix)
    }
}

impl fmt::Display for Prefix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for depth in 0..self.depth() {
            write!(f, "{:x}", self.path().nibble(depth))?;
        }
        f.write_str("*")
    }
}

impl fmt::Debug for Prefix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Prefix({self})")
    }
}
