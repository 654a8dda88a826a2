//! A shared folder, as it lies in the data entries of one account. Relays, the explorer and the verifiers read it by this code.
//!
//! ```text
//!  f                          the mark: this is a folder. Every change writes it again
//!  i inode                    kind, mode, times, size, digests        ◄─┐
//!  d inode, bucket            names, each with its inode ───────────────┘
//!  c inode, generation, n     a chunk of a file, or a list of chunks
//!  l slot                     chunks that no file has: not yet, or no more
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `inode.rs` | [`Inode`], and where its chunks are |
//! | `directory.rs` | [`Name`], and the [`Bucket`]s that hold a directory's names |
//! | `entries.rs` | [`Entries`]: finding names and chunks, wherever the entries come from |
//! | `file.rs` | the call `file`, and who signed what it answers |
//!
//! The chain does not know of folders: a writer can put any bytes there. So all that is read is checked, and is [`Damage`] at worst.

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

/// The value of [`Key::Mark`]. Another layout gets another one, which stops all writers of this.
pub const MARK: &[u8] = b"quorate folder 1";

/// The key of an entry, within the folder's namespace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum Key {
    /// `c`: of an inode, by the generation that wrote it and its number.
    Chunk(InodeNumber, u64, u32) = 99,
    /// `d`: of a directory, by its number.
    Bucket(InodeNumber, u32) = 100,
    /// `f`: holds [`MARK`].
    Mark = 102,
    /// `i`
    Inode(InodeNumber) = 105,
    /// `l`
    Loose(u8) = 108,
}

impl Key {
    /// As instructions and calls name it.
    #[must_use]
    pub fn bytes(self) -> Bytes<DATA_KEY_BYTES_MAX> {
        // At most 21 bytes.
        Bytes::new(encode(&self)).unwrap_or_default()
    }
}

/// Plain BLAKE3, as `require_data` and `b3sum` have it.
#[must_use]
pub fn digest(bytes: &[u8]) -> Digest {
    Digest(*blake3::hash(bytes).as_bytes())
}

#[cfg(test)]
mod tests;
