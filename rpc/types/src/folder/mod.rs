//! The storage format of shared folders. A shared folder is a file tree stored in the data entries of one account.
//!
//! The explorer, the verifiers and the relays, which present a folder as local files, all read it through the [`Entries`]
//! trait. The API method [`FileAt`] returns the metadata of one file, and supports proofs.
//!
//! Each data entry has one of these [`Key`]s:
//!
//! ```text
//!  f                          marker that identifies a shared folder, rewritten by every change
//!  i inode                    type, mode, times, size and digests of a file, directory or link
//!  d inode, bucket            names in a directory, each with its inode
//!  c inode, generation, n     chunk of a file, or list of chunks
//!  l slot                     chunks that no file refers to, because they are being written or deleted
//! ```
//!
//! The chain does not validate this format, so a writer can store arbitrary bytes. This module checks everything that it
//! reads, and reports invalid entries as [`Damage`].

mod directory;
mod entries;
mod file;
mod inode;

pub use directory::{BUCKET_BYTES_MAX, BUCKET_DEPTH_MAX, Bucket, Child, FILE_NAME_BYTES_MAX, Leaf, Name};
pub use entries::{Damage, Entries, Entry, InState};
pub use file::{FileAt, FileView, FolderPath, PATH_DEPTH_MAX};
pub use inode::{
    CHUNK_BYTES, Contents, FILE_BYTES_MAX, Inode, InodeNumber, Kind, PIECES_DIRECT, PIECES_IN_LIST,
    PROPERTIES_BYTES_MAX, Piece, Property,
};

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::Digest;
use quorate_types::codec::{Bytes, encode};
use quorate_types::instruction::DATA_KEY_BYTES_MAX;

/// The value stored under [`Key::Mark`], which identifies an account as a shared folder and gives its layout
/// version. Any value other than this one and `MARK_ENCRYPTED` stops all writers that use this layout.
pub const MARK: &[u8] = b"quorate folder 1";
/// The value that replaces [`MARK`] in a folder whose files must be encrypted. It stops file relays that do
/// not know this rule.
pub const MARK_ENCRYPTED: &[u8] = b"quorate folder 1, encrypted";

/// The key of a data entry in a shared folder's namespace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum Key {
    /// The key of a chunk or chunk list (prefix `c`), made of the inode, the generation that wrote it and its index.
    Chunk(InodeNumber, u64, u32) = 99,
    /// The key of a directory bucket (prefix `d`), made of the directory's inode and the bucket number.
    Bucket(InodeNumber, u32) = 100,
    /// The key of the marker that identifies the account as a shared folder (prefix `f`). Its value is
    /// [`MARK`], or `MARK_ENCRYPTED` if the folder's files must be encrypted.
    Mark = 102,
    /// The key of an inode (prefix `i`).
    Inode(InodeNumber) = 105,
    /// The key of a cleanup slot that records chunks which no file refers to (prefix `l`), so that any file
    /// relay can delete them after an interrupted write.
    Loose(u8) = 108,
}

impl Key {
    /// Returns the encoded key, as used in instructions and API requests.
    #[must_use]
    pub fn bytes(self) -> Bytes<DATA_KEY_BYTES_MAX> {
        // At most 21 bytes.
        Bytes::new(encode(&self)).unwrap_or_default()
    }
}

/// Returns the plain BLAKE3 hash of the bytes, which is the hash that the `require_data` instruction and `b3sum` use.
#[must_use]
pub fn digest(bytes: &[u8]) -> Digest {
    Digest(*blake3::hash(bytes).as_bytes())
}

#[cfg(test)]
mod tests;
