//! The bytes of a file. The inode is proven, and has the digests of all that is read here.

use super::Folder;
use crate::error::{FileError, Result};
use crate::lock;
use quorate_rpc_types::folder::{CHUNK_BYTES, Contents, Entries, InodeNumber, Key, Kind, Piece, digest};
use std::ops::Range;
use std::sync::Arc;

/// Chunks are fetched up to the next multiple of so many: most readers go on.
const READ_AHEAD: usize = 32;

/// One version of a file. A reader gets all of it, or an error: never bytes of two.
#[derive(Clone, Debug)]
pub(crate) struct Version {
    pub(crate) number: InodeNumber,
    pub(crate) contents: Contents,
    pub(super) chunks: Vec<Piece>,
}

impl Folder {
    pub(crate) fn version(&self, number: InodeNumber) -> Result<Version> {
        self.attempting(|attempt| {
            let (inode, _) = attempt.inode(number)?.ok_or(FileError::NotFound)?;
            if inode.kind == Kind::Directory {
                return Err(FileError::IsADirectory);
            }
            Ok(Version { number, chunks: attempt.chunks(number, &inode.contents)?, contents: inode.contents })
        })
    }

    /// So many bytes from an offset on, or all up to the end.
    pub(crate) fn read(&self, version: &Version, offset: u64, count: usize) -> Result<Vec<u8>> {
        let range = within(version.contents.length(), offset, count);
        if version.contents.plain_size.is_some() {
            return Ok(self.decrypted(version)?[range].to_vec());
        }
        self.stored(version, range)
    }

    /// All that is stored, held against the digest of the whole as well.
    pub(super) fn whole(&self, version: &Version) -> Result<Vec<u8>> {
        let bytes = self.stored(version, 0..version.contents.size as usize)?;
        let is_whole = digest(&bytes) == version.contents.digest;
        if is_whole { Ok(bytes) } else { Err(FileError::Damaged(Key::Inode(version.number))) }
    }

    fn decrypted(&self, version: &Version) -> Result<Arc<Vec<u8>>> {
        let no_identity = "the file is encrypted, but the relay has no key for it. Restart the relay with \
                           --age and the identity file of one of the file's recipients";
        let age = self.age.as_ref().ok_or_else(|| FileError::Encrypted(no_identity.to_owned()))?;
        let known = lock(&self.decrypted).get(&version.contents.digest).cloned();
        let plain = known.map_or_else(|| age.decrypt(&self.whole(version)?).map(Arc::new), Ok)?;
        if plain.len() as u64 != version.contents.length() {
            return Err(FileError::Damaged(Key::Inode(version.number)));
        }
        lock(&self.decrypted).insert(version.contents.digest, Arc::clone(&plain));
        Ok(plain)
    }

    fn stored(&self, version: &Version, range: Range<usize>) -> Result<Vec<u8>> {
        let mut bytes = Vec::with_capacity(range.len());
        let end = if range.is_empty() { 0 } else { range.end.div_ceil(CHUNK_BYTES) };
        for first in (range.start / CHUNK_BYTES..end).step_by(READ_AHEAD) {
            let last = (first + READ_AHEAD).min(end);
            // Who reads only the beginning wants to know what kind of file it is.
            let ahead =
                if end == 1 { last } else { last.next_multiple_of(READ_AHEAD).min(version.chunks.len()) };
            let wanted = (first..ahead).map(|place| {
                let chunk = version.chunks[place];
                (chunk.as_chunk(version.number, place), chunk.digest)
            });
            let wanted: Vec<_> = wanted.collect();
            for ((place, chunk), (key, _)) in (first..last).zip(self.store.chunks(&wanted)?).zip(&wanted) {
                let start = place * CHUNK_BYTES;
                let length = CHUNK_BYTES.min(version.contents.size as usize - start);
                let chunk =
                    chunk.filter(|chunk| chunk.len() == length).ok_or_else(|| self.lost(version, *key))?;
                bytes.extend(&chunk[range.start.saturating_sub(start)..length.min(range.end - start)]);
            }
        }
        Ok(bytes)
    }

    /// Why a chunk is not there.
    fn lost(&self, version: &Version, key: Key) -> FileError {
        self.store.forget(&[Key::Inode(version.number)]);
        match self.inode(version.number) {
            Ok(inode) if inode.contents == version.contents => FileError::Damaged(key),
            Ok(_) | Err(FileError::NotFound) => FileError::Conflict,
            Err(error) => error,
        }
    }
}

/// The part of `length` bytes that a read gets.
pub(crate) fn within(length: u64, offset: u64, count: usize) -> Range<usize> {
    offset.min(length) as usize..offset.saturating_add(count as u64).min(length) as usize
}
