//! Directories of a shared folder.
//!
//! A directory is a binary trie of buckets (data entries that each hold some of its names), indexed by the
//! hashes of its names. Bucket 1 is the root, and the children of bucket b are 2b and 2b + 1. A change
//! therefore rewrites only a few KiB however large the directory is, and changes to different buckets do not
//! conflict.

use super::{InodeNumber, Kind};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{List, Text, decode};

/// The maximum length of a file or directory name, in bytes.
pub const FILE_NAME_BYTES_MAX: usize = 255;
/// The maximum encoded size of a directory bucket (a node in a directory's trie of names), in bytes. Writers
/// split a bucket at half this size.
pub const BUCKET_BYTES_MAX: usize = 8 * 1024;
/// The maximum depth of a bucket in a directory's trie, where the root bucket has depth 0.
pub const BUCKET_DEPTH_MAX: u32 = 18;

/// A file or directory name. It is UTF-8 without control characters or slashes, and is neither `.` nor `..`.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Name(Text<FILE_NAME_BYTES_MAX>);

impl Name {
    /// Validates a name. Returns `None` if it is empty, too long or otherwise not allowed.
    #[must_use]
    pub fn new(text: &str) -> Option<Self> {
        Text::new(text).ok().map(Self).filter(Self::is_sound)
    }

    fn is_sound(&self) -> bool {
        !matches!(self.as_str(), "." | "..") && !self.0.as_bytes().contains(&b'/')
    }

    /// Returns the name as a string.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the number of the child bucket that holds this name when `bucket` of `directory` is split. The bit of the
    /// name's hash at the bucket's depth selects the child.
    #[must_use]
    pub fn half(&self, directory: InodeNumber, bucket: u32) -> u32 {
        let hash =
            blake3::Hasher::new().update(&directory.0.to_le_bytes()).update(self.0.as_bytes()).finalize();
        let depth = bucket.ilog2() as usize;
        2 * bucket + u32::from(hash.as_bytes()[depth / 8] >> (depth % 8) & 1)
    }
}

/// A directory entry, which links a name to an inode.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Child {
    /// The name of the entry.
    pub name: Name,
    /// The inode that the name refers to. There are no hard links, so an inode has only one name.
    pub inode: InodeNumber,
    /// The type of the inode, copied here so that listing a directory does not have to read the inode.
    pub kind: Kind,
}

/// A node in a directory's trie of names, stored under [`super::Key::Bucket`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum Bucket {
    /// A leaf bucket with its directory entries, sorted by name.
    Names(List<Child, 0, BUCKET_BYTES_MAX>),
    /// An inner bucket, whose entries are in its two child buckets.
    Split,
}

impl Bucket {
    /// Decodes and validates the bucket (a node in a directory's trie of names) with the given number.
    /// Returns `None` if the bytes are not a valid bucket.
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

/// A leaf bucket of a directory's trie of names, with its number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leaf {
    /// The bucket's number in the directory's trie.
    pub number: u32,
    /// The bucket's directory entries, sorted by name.
    pub children: Vec<Child>,
}

impl Leaf {
    /// Returns the index of a name in [`Self::children`].
    ///
    /// # Errors
    /// If the name is absent, returns the index at which it would be inserted.
    pub fn place(&self, name: &Name) -> Result<usize, usize> {
        self.children.binary_search_by(|child| child.name.as_str().cmp(name.as_str()))
    }

    /// Returns the directory entry with the given name, if the bucket has one.
    #[must_use]
    pub fn get(&self, name: &Name) -> Option<&Child> {
        self.children.get(self.place(name).ok()?)
    }
}
