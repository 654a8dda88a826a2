//! What is known of a file, a directory or a link beside its names.

use super::Key;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{Bytes, List, decode};
use quorate_types::{Digest, Height, TimestampMs};
use serde::{Deserialize, Serialize};

/// Longest file, bytes.
pub const FILE_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// Bytes of each chunk but the last. Two fit into a transaction.
pub const CHUNK_BYTES: usize = 14 * 1024;
/// An inode names so many chunks itself; more are named by lists.
pub const PIECES_DIRECT: usize = 32;
/// Chunks that each list but the last names.
pub const PIECES_IN_LIST: usize = 350;
/// Bytes of an inode's properties, all together.
pub const PROPERTIES_BYTES_MAX: usize = 4 * 1024;
/// What encryption may add to a file, bytes.
const SEAL_BYTES: u64 = 1024 * 1024;
/// The number of the first list, among those of chunks.
const FIRST_LIST: u32 = 1 << 31;

/// Names an inode for its whole life. Writers draw it at random, so that they share no counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
pub struct InodeNumber(pub u64);

impl InodeNumber {
    /// Of the directory that holds all others.
    pub const ROOT: Self = Self(1);
}

/// What an inode is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "FileKind"))]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// Bytes.
    File,
    /// Names.
    Directory,
    /// A symbolic link; its contents are the target.
    Link,
}

/// A chunk or a list; its place among its like is its number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Piece {
    /// Which version of the file wrote it: what a later one does not change stays where it is.
    pub generation: u64,
    /// Of its bytes.
    pub digest: Digest,
}

impl Piece {
    /// Where it is, as the chunk at a place.
    #[must_use]
    pub const fn as_chunk(self, inode: InodeNumber, place: usize) -> Key {
        Key::Chunk(inode, self.generation, place as u32)
    }

    /// Where it is, as the list at a place.
    #[must_use]
    pub const fn as_list(self, inode: InodeNumber, place: usize) -> Key {
        Key::Chunk(inode, self.generation, FIRST_LIST + place as u32)
    }
}

/// One version of a file's bytes.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Contents {
    /// Names the version; drawn at random.
    pub generation: u64,
    /// Bytes that are stored.
    pub size: u64,
    /// Of all of them.
    pub digest: Digest,
    /// If they are encrypted: how many they decrypt to.
    pub plain_size: Option<u64>,
    /// The chunks; or the lists, where [`Self::has_lists`].
    pub pieces: List<Piece, 0, PIECES_DIRECT>,
}

impl Contents {
    /// How many chunks there are.
    #[must_use]
    pub const fn chunks(&self) -> usize {
        (self.size as usize).div_ceil(CHUNK_BYTES)
    }

    /// Whether the pieces are lists.
    #[must_use]
    pub const fn has_lists(&self) -> bool {
        self.chunks() > PIECES_DIRECT
    }

    /// Bytes that a reader gets.
    #[must_use]
    pub fn length(&self) -> u64 {
        self.plain_size.unwrap_or(self.size)
    }

    /// Whether sizes and pieces go together.
    #[must_use]
    pub fn is_sound(&self) -> bool {
        let pieces = if self.has_lists() { self.chunks().div_ceil(PIECES_IN_LIST) } else { self.chunks() };
        self.size <= FILE_BYTES_MAX + SEAL_BYTES
            && self.length() <= FILE_BYTES_MAX
            && self.pieces.len() == pieces
    }

    /// The chunks that the list at a place names; `None`: these bytes are no such list.
    #[must_use]
    pub fn listed(&self, place: usize, bytes: &[u8]) -> Option<Vec<Piece>> {
        let count = self.chunks().checked_sub(place * PIECES_IN_LIST)?.min(PIECES_IN_LIST);
        let list: List<Piece, 1, PIECES_IN_LIST> = decode(bytes).ok()?;
        (list.len() == count).then(|| list.into_inner())
    }
}

/// Something that a WebDAV client has noted of a file.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Property {
    /// Of its XML element.
    pub namespace: Bytes<PROPERTIES_BYTES_MAX>,
    /// The same.
    pub name: Bytes<PROPERTIES_BYTES_MAX>,
    /// The whole element.
    pub xml: Bytes<PROPERTIES_BYTES_MAX>,
}

/// The value of [`Key::Inode`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Inode {
    /// What it is.
    pub kind: Kind,
    /// Permissions, as `chmod` has them.
    pub mode: u16,
    /// Of a directory: the one that holds it, so that no move makes a circle. Else the root.
    pub parent: InodeNumber,
    /// The writer's clock. Shown only where the block, whose time counts, is pruned.
    pub clock_ms: TimestampMs,
    /// A time of modification that somebody has set, as by `touch` or `cp -p`.
    pub modified_ms: Option<TimestampMs>,
    /// The block that wrote the contents; `None`: the one that wrote this entry.
    pub contents_height: Option<Height>,
    /// Its bytes; none of a directory.
    pub contents: Contents,
    /// At most [`PROPERTIES_BYTES_MAX`] bytes of them.
    pub properties: List<Property, 0, PROPERTIES_BYTES_MAX>,
}

impl Inode {
    /// Without contents.
    #[must_use]
    pub fn new(kind: Kind, mode: u16, clock_ms: TimestampMs) -> Self {
        let (contents, properties) = (Contents::default(), List::default());
        let parent = InodeNumber::ROOT;
        Self { kind, mode, parent, clock_ms, modified_ms: None, contents_height: None, contents, properties }
    }

    /// `None`: these bytes are no inode.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        decode::<Self>(bytes).ok().filter(|inode| inode.contents.is_sound())
    }
}
