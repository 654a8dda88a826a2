//! Reads the bytes of a file in a shared folder. The file's inode was verified with a proof, and has the digests of its
//! chunks. A large file's inode has the digests of chunk lists instead, which have those of the chunks.

use super::Folder;
use crate::error::{FileError, Result};
use crate::store::complete;
use quorate_rpc_types::folder::{CHUNK_BYTES, Contents, InodeNumber, Key, PIECES_IN_LIST, Piece, digest};
use quorate_types::Digest;
use std::ops::Range;

/// The read-ahead, in chunks. A read fetches chunks up to the next multiple of this number, because most
/// readers continue.
pub(super) const READ_AHEAD: usize = 32;

/// An inode with the generation (version id) of its contents, which is zero for a directory.
pub(crate) type Identity = (InodeNumber, u64);

/// One version of a file. A reader gets its bytes or an error, and never bytes of another version.
#[derive(Clone, Debug)]
pub(crate) struct Version {
    pub(crate) number: InodeNumber,
    pub(crate) contents: Contents,
    /// The unverified hashes of the file's BLAKE3 subtrees. See [`super::hash_tree`].
    pub(super) tree: Vec<u8>,
}

impl Version {
    pub(crate) const fn identity(&self) -> Identity {
        (self.number, self.contents.generation)
    }

    pub(super) const fn is_encrypted(&self) -> bool {
        self.contents.plain_size.is_some()
    }
}

impl Folder {
    /// Reads `count` bytes from an offset, or fewer at the end. `reads_ahead` also fetches the following chunks.
    pub(crate) fn read(
        &self,
        version: &Version,
        offset: u64,
        count: usize,
        reads_ahead: bool,
    ) -> Result<Vec<u8>> {
        let range = within(version.contents.length(), offset, count);
        if version.is_encrypted() {
            return Ok(self.decrypted(version)?[range].to_vec());
        }
        self.stored(version, range, reads_ahead)
    }

    /// Checks whether a file version begins with all bytes of another one, which need not be stored any
    /// longer.
    pub(crate) fn starts_with(&self, version: &Version, prefix: &Version) -> Result<bool> {
        let start = self.read(version, 0, prefix.contents.length() as usize, false)?;
        Ok(if prefix.is_encrypted() {
            start == *self.decrypted(prefix)?
        } else {
            digest(&start) == prefix.contents.digest
        })
    }

    /// Returns all stored bytes of a file version, after checking them against the digest of the whole file.
    pub(super) fn whole(&self, version: &Version) -> Result<Vec<u8>> {
        let bytes = self.stored(version, 0..version.contents.size as usize, false)?;
        let is_whole = digest(&bytes) == version.contents.digest;
        if is_whole { Ok(bytes) } else { Err(FileError::Damaged(Key::Inode(version.number))) }
    }

    /// Returns the references to the chunks with these indexes, as far as the version has them.
    pub(super) fn pieces(&self, version: &Version, places: Range<usize>) -> Result<Vec<Piece>> {
        let contents = &version.contents;
        let places = places.start.min(contents.chunks())..places.end.min(contents.chunks());
        if !contents.has_lists() || places.is_empty() {
            return Ok(contents.pieces.get(places).unwrap_or_default().to_vec());
        }
        let lists = places.start / PIECES_IN_LIST..places.end.div_ceil(PIECES_IN_LIST);
        let wanted =
            |at: usize| (contents.pieces[at].as_list(version.number, at), contents.pieces[at].digest);
        let wanted: Vec<_> = lists.clone().map(wanted).collect();
        let mut all = Vec::new();
        for ((at, bytes), (key, _)) in lists.zip(self.fetch(version, &wanted)?).zip(wanted) {
            all.extend(contents.listed(at, &bytes).ok_or(FileError::Damaged(key))?);
        }
        Ok(all[places.start % PIECES_IN_LIST..][..places.len()].to_vec())
    }

    /// Reads a range of a version's bytes as they are stored, without decrypting them.
    pub(super) fn stored(
        &self,
        version: &Version,
        range: Range<usize>,
        reads_ahead: bool,
    ) -> Result<Vec<u8>> {
        let mut bytes = Vec::with_capacity(range.len());
        let end = if range.is_empty() { 0 } else { range.end.div_ceil(CHUNK_BYTES) };
        for first in (range.start / CHUNK_BYTES..end).step_by(READ_AHEAD) {
            let last = (first + READ_AHEAD).min(end);
            // A program that reads only the first chunk usually just wants the file's type, so do not read
            // ahead for it.
            let ahead = if reads_ahead && end > 1 { last.next_multiple_of(READ_AHEAD) } else { last };
            let pieces = (first..).zip(self.pieces(version, first..ahead)?);
            let wanted: Vec<_> =
                pieces.map(|(at, chunk)| (chunk.as_chunk(version.number, at), chunk.digest)).collect();
            for ((place, chunk), (key, _)) in (first..last).zip(self.fetch(version, &wanted)?).zip(&wanted) {
                let start = place * CHUNK_BYTES;
                let length = CHUNK_BYTES.min(version.contents.size as usize - start);
                if chunk.len() != length {
                    return Err(FileError::Damaged(*key));
                }
                bytes.extend(&chunk[range.start.saturating_sub(start)..length.min(range.end - start)]);
            }
        }
        Ok(bytes)
    }

    /// Fetches chunks or chunk lists of a file version. If the version has been replaced, they may still be
    /// in a recent chain state.
    fn fetch(&self, version: &Version, wanted: &[(Key, Digest)]) -> Result<Vec<Vec<u8>>> {
        let mut found = self.queue.view().chunks(wanted)?;
        if let Some(missing) = found.iter().position(Option::is_none) {
            self.store.forget(&[Key::Inode(version.number)]);
            match self.inode(version.number) {
                Ok(inode) if inode.contents == version.contents => {
                    return Err(FileError::Damaged(wanted[missing].0));
                }
                Ok(_) | Err(FileError::NotFound) => {}
                Err(error) => return Err(error),
            }
            let known = found.into_iter().map(|bytes| bytes.map(Some)).collect();
            found = complete(known, wanted, |rest| self.store.earlier_chunks(rest))?;
        }
        found.into_iter().collect::<Option<_>>().ok_or(FileError::Conflict)
    }
}

/// Returns the byte range that a read of `count` bytes at `offset` covers in a file of `length` bytes.
pub(crate) fn within(length: u64, offset: u64, count: usize) -> Range<usize> {
    offset.min(length) as usize..offset.saturating_add(count as u64).min(length) as usize
}
