//! Inodes, which hold the metadata of files, directories and symbolic links, and refer to their contents.

use super::Key;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{Bytes, List, decode};
use quorate_types::{Digest, Height, TimestampMs};
use serde::{Deserialize, Serialize};

/// The maximum size of a file before encryption, in bytes (64 MiB).
pub const FILE_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// The size of every chunk of a file except the last, in bytes. Two chunks fit into one transaction.
pub const CHUNK_BYTES: usize = 14 * 1024;
/// The maximum number of chunks that an inode refers to directly. Larger files use chunk lists.
pub const PIECES_DIRECT: usize = 32;
/// The number of chunks in every chunk list of a file except the last.
pub const PIECES_IN_LIST: usize = 350;
/// The maximum total size of an inode's WebDAV properties, in bytes.
pub const PROPERTIES_BYTES_MAX: usize = 4 * 1024;
/// The maximum number of bytes that encryption may add to a file.
const SEAL_BYTES: u64 = 1024 * 1024;
/// The index of a file's first chunk list. Lists and chunks share one key space, so list indexes start far
/// above those of chunks.
const FIRST_LIST: u32 = 1 << 31;

/// The permanent identifier of an inode. Writers choose it at random, so that they need no shared counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
pub struct InodeNumber(pub u64);

impl InodeNumber {
    /// The inode number of a shared folder's root directory.
    pub const ROOT: Self = Self(1);
}

/// The type of an item in a shared folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "FileKind"))]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// A regular file.
    File,
    /// A directory.
    Directory,
    /// A symbolic link, whose contents are the target path.
    Link,
}

/// A reference to a chunk of a file or to a chunk list. Its position among the file's chunks or lists determines its
/// key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Piece {
    /// The generation (id) of the file version that wrote the chunk or chunk list. Later versions reuse
    /// pieces that they do not change.
    pub generation: u64,
    /// The BLAKE3 hash of the bytes of the chunk or chunk list.
    pub digest: Digest,
}

impl Piece {
    /// Returns the key of this piece, given that it is the chunk with index `place` of the file `inode`.
    #[must_use]
    pub const fn as_chunk(self, inode: InodeNumber, place: usize) -> Key {
        Key::Chunk(inode, self.generation, place as u32)
    }

    /// Returns the key of this piece, given that it is the chunk list with index `place` of the file `inode`.
    #[must_use]
    pub const fn as_list(self, inode: InodeNumber, place: usize) -> Key {
        Key::Chunk(inode, self.generation, FIRST_LIST + place as u32)
    }
}

/// One version of a file's contents, described by its size, its digest and references to its chunks.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Contents {
    /// The identifier of this version, chosen at random.
    pub generation: u64,
    /// The size of the stored contents in bytes, including any encryption overhead.
    pub size: u64,
    /// The BLAKE3 hash of the stored contents.
    pub digest: Digest,
    /// The size after decryption in bytes, or `None` if the contents are not encrypted.
    pub plain_size: Option<u64>,
    /// References to the chunks, or to the chunk lists if [`Self::has_lists`] returns `true`.
    pub pieces: List<Piece, 0, PIECES_DIRECT>,
}

impl Contents {
    /// Returns the number of chunks in the contents.
    #[must_use]
    pub const fn chunks(&self) -> usize {
        (self.size as usize).div_ceil(CHUNK_BYTES)
    }

    /// Checks whether [`Self::pieces`] refers to chunk lists instead of directly to chunks.
    #[must_use]
    pub const fn has_lists(&self) -> bool {
        self.chunks() > PIECES_DIRECT
    }

    /// Returns the size that a reader of the file sees, in bytes. For an encrypted file, this is the size after
    /// decryption.
    #[must_use]
    pub fn length(&self) -> u64 {
        self.plain_size.unwrap_or(self.size)
    }

    /// Checks that the sizes are within their limits and that the number of chunk references matches them.
    #[must_use]
    pub fn is_sound(&self) -> bool {
        let pieces = if self.has_lists() { self.chunks().div_ceil(PIECES_IN_LIST) } else { self.chunks() };
        self.size <= FILE_BYTES_MAX + SEAL_BYTES
            && self.length() <= FILE_BYTES_MAX
            && self.pieces.len() == pieces
    }

    /// Decodes the chunk list with index `place`. Returns `None` if the bytes are malformed or list the wrong number of
    /// chunks.
    #[must_use]
    pub fn listed(&self, place: usize, bytes: &[u8]) -> Option<Vec<Piece>> {
        let count = self.chunks().checked_sub(place * PIECES_IN_LIST)?.min(PIECES_IN_LIST);
        let list: List<Piece, 1, PIECES_IN_LIST> = decode(bytes).ok()?;
        (list.len() == count).then(|| list.into_inner())
    }
}

/// A custom property that a WebDAV client has set on a file or directory.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Property {
    /// The namespace of the property's XML element.
    pub namespace: Bytes<PROPERTIES_BYTES_MAX>,
    /// The name of the property's XML element.
    pub name: Bytes<PROPERTIES_BYTES_MAX>,
    /// The complete XML element.
    pub xml: Bytes<PROPERTIES_BYTES_MAX>,
}

/// The metadata of a file, directory or symbolic link, stored under [`Key::Inode`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Inode {
    /// Whether the inode is a file, a directory or a symbolic link.
    pub kind: Kind,
    /// The Unix permission bits, as used by `chmod`.
    pub mode: u16,
    /// The parent of a directory, recorded so that a move cannot create a cycle. For other inodes, it is the root.
    pub parent: InodeNumber,
    /// The time of the write by the writer's clock. It is shown only if the block, whose timestamp takes precedence,
    /// has been pruned.
    pub clock_ms: TimestampMs,
    /// A modification time that was set explicitly, for example by `touch` or `cp -p`.
    pub modified_ms: Option<TimestampMs>,
    /// The height of the block that wrote the contents, or `None` if it is the block that last wrote this inode.
    pub contents_height: Option<Height>,
    /// The contents of a file or symbolic link. They are empty for a directory.
    pub contents: Contents,
    /// The WebDAV properties, which take at most [`PROPERTIES_BYTES_MAX`] bytes in total.
    pub properties: List<Property, 0, PROPERTIES_BYTES_MAX>,
}

impl Inode {
    /// Creates an inode with empty contents and no properties.
    #[must_use]
    pub fn new(kind: Kind, mode: u16, clock_ms: TimestampMs) -> Self {
        Self {
            kind,
            mode,
            parent: InodeNumber::ROOT,
            clock_ms,
            modified_ms: None,
            contents_height: None,
            contents: Contents::default(),
            properties: List::default(),
        }
    }

    /// Decodes and validates an inode. Returns `None` if the bytes are not a valid inode.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        decode::<Self>(bytes).ok().filter(|inode| inode.contents.is_sound())
    }
}
