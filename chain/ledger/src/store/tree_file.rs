//! The file with the saved digests of the Merkle tree, which lets the ledger open without reading the whole
//! state.

use super::StoreCheckpoint;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::state::tree::Tree;
use std::io::{self, ErrorKind, Read, Write};

const MAGIC: [u8; 8] = *b"QRTTREE1";

/// A saved Merkle tree, and the checkpoint that it belongs to.
///
/// The file holds a magic value, the height and journal position, the encoded tree, and a BLAKE3 hash of all
/// that. It is read and written as a stream.
#[derive(Clone, Debug)]
pub struct TreeFile {
    /// The tree's height, and the journal position from which later commits are replayed.
    pub applied: StoreCheckpoint,
    /// The tree after that height.
    pub tree: Tree,
}

/// A reader or writer that hashes all bytes that pass through it.
struct Hashing<T> {
    inner: T,
    hasher: blake3::Hasher,
}

impl<T: Write> Write for Hashing<T> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.inner.write(bytes)?;
        self.hasher.update(bytes.get(..written).unwrap_or_default());
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}

impl<T: Read> Read for Hashing<T> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let read = self.inner.read(into)?;
        self.hasher.update(into.get(..read).unwrap_or_default());
        Ok(read)
    }
}

impl TreeFile {
    /// Writes the tree file to `into`.
    ///
    /// # Errors
    /// Fails if writing fails.
    pub fn write(&self, into: impl Write) -> io::Result<()> {
        let mut into = Hashing { inner: into, hasher: blake3::Hasher::new() };
        into.write_all(&MAGIC)?;
        self.applied.serialize(&mut into)?;
        self.tree.save(&mut into)?;
        let sum = into.hasher.finalize();
        into.inner.write_all(sum.as_bytes())?;
        into.inner.flush()
    }

    /// Reads and verifies a tree file.
    ///
    /// # Errors
    /// Returns `InvalidData` if the file is damaged, or the reader's error.
    pub fn read(from: impl Read) -> io::Result<Self> {
        let damaged =
            || io::Error::new(ErrorKind::InvalidData, "the file with the saved Merkle tree is damaged");
        let mut from = Hashing { inner: from, hasher: blake3::Hasher::new() };
        let mut magic = [0; 8];
        from.read_exact(&mut magic)?;
        if magic != MAGIC {
            return Err(damaged());
        }
        let applied = StoreCheckpoint::deserialize_reader(&mut from)?;
        let tree = Tree::load(&mut from)?;
        let sum = from.hasher.finalize();
        let mut found = [0; 32];
        from.inner.read_exact(&mut found)?;
        let ended = from.inner.read(&mut [0])? == 0;
        if sum == found && ended { Ok(Self { applied, tree }) } else { Err(damaged()) }
    }
}
