//! A directory is a binary trie of buckets over the hashes of its names. Bucket 1 is the top, and the halves of bucket b are
//! 2b and 2b + 1. So a change rewrites a few KiB however large the directory is, and writers of other buckets do not meet.

use super::{InodeNumber, Kind};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{List, Text, decode};

/// Longest name, bytes.
pub const FILE_NAME_BYTES_MAX: usize = 255;
/// Longest bucket, bytes. Writers split one at half of that.
pub const BUCKET_BYTES_MAX: usize = 8 * 1024;
/// Most splits above a bucket.
pub const BUCKET_DEPTH_MAX: u32 = 18;

/// A name in a directory: UTF-8 without control characters and slashes, neither `.` nor `..`.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Name(Text<FILE_NAME_BYTES_MAX>);

impl Name {
    /// `None`: it is no such name.
    #[must_use]
    pub fn new(text: &str) -> Option<Self> {
        Text::new(text).ok().map(Self).filter(Self::is_sound)
    }

    fn is_sound(&self) -> bool {
        !matches!(self.as_str(), "." | "..") && !self.0.as_bytes().contains(&b'/')
    }

    /// Its text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The half of a bucket that it belongs into.
    #[must_use]
    pub fn half(&self, directory: InodeNumber, bucket: u32) -> u32 {
        let hash =
            blake3::Hasher::new().update(&directory.0.to_le_bytes()).update(self.0.as_bytes()).finalize();
        let depth = bucket.ilog2() as usize;
        2 * bucket + u32::from(hash.as_bytes()[depth / 8] >> (depth % 8) & 1)
    }
}

/// A name, and what it names.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Child {
    /// The name.
    pub name: Name,
    /// What it names. No inode has two names.
    pub inode: InodeNumber,
    /// As that inode says.
    pub kind: Kind,
}

/// The value of [`super::Key::Bucket`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum Bucket {
    /// Names, ascending.
    Names(List<Child, 0, BUCKET_BYTES_MAX>),
    /// They are in its two halves.
    Split,
}

impl Bucket {
    /// Of the bucket with a number; `None`: these bytes are none.
    #[must_use]
    pub fn from_bytes(number: u32, bytes: &[u8]) -> Option<Self> {
        let is_sound = |bucket: &Self| match bucket {
            Self::Names(children) => {
                children.iter().all(|child| child.name.is_sound() && child.inode > InodeNumber::ROOT)
                    && children.is_sorted_by(|one, next| one.name.as_str() < next.name.as_str())
            }
            Self::Split => number.ilog2() < BUCKET_DEPTH_MAX,
        };
        decode(bytes).ok().filter(|bucket| bytes.len() <= BUCKET_BYTES_MAX && is_sound(bucket))
    }
}

/// A bucket that is not split.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leaf {
    /// Its number.
    pub number: u32,
    /// Its names, ascending.
    pub children: Vec<Child>,
}

impl Leaf {
    /// Where a name is.
    ///
    /// # Errors
    /// It is not there; where it would be.
    pub fn place(&self, name: &Name) -> Result<usize, usize> {
        self.children.binary_search_by(|child| child.name.as_str().cmp(name.as_str()))
    }

    /// What a name names.
    #[must_use]
    pub fn get(&self, name: &Name) -> Option<&Child> {
        self.children.get(self.place(name).ok()?)
    }
}
