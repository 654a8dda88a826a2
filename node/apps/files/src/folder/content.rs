//! The bytes of a file that is being edited: a stored version, and the chunks that were written over it.

use super::Folder;
use super::read::{READ_AHEAD, Version, within};
use crate::error::{FileError, Result};
use quorate_rpc_types::folder::{CHUNK_BYTES, FILE_BYTES_MAX};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

/// The contents of a file that is being edited. Clones share the chunks, so a clone is a cheap snapshot.
#[derive(Clone, Debug, Default)]
pub(crate) struct Content {
    /// The stored version under the edits, or `None` for a new file.
    pub(super) base: Option<Version>,
    /// The number of leading bytes of `base` that no truncation has cut off. Unwritten bytes beyond them are zero.
    kept: usize,
    len: usize,
    /// The written chunks by index. Bytes beyond the end of a short chunk are zero.
    pub(super) chunks: BTreeMap<usize, Arc<Vec<u8>>>,
}

impl Content {
    pub(crate) fn of(version: Version) -> Self {
        let len = version.contents.length() as usize;
        Self { base: Some(version), kept: len, len, chunks: BTreeMap::new() }
    }

    pub(crate) fn from_bytes(bytes: &[u8]) -> Self {
        let chunks = bytes.chunks(CHUNK_BYTES).map(|chunk| Arc::new(chunk.to_vec())).enumerate().collect();
        Self { base: None, kept: 0, len: bytes.len(), chunks }
    }

    pub(crate) const fn len(&self) -> u64 {
        self.len as u64
    }

    /// Returns an upper bound of the memory that the chunks take.
    pub(crate) fn held_bytes(&self) -> u64 {
        (self.chunks.len() * CHUNK_BYTES) as u64
    }

    /// Checks whether a range of bytes is unchanged from the stored version on which the edits are based.
    pub(super) fn is_unchanged(&self, bytes: Range<usize>) -> bool {
        bytes.end <= self.kept
            && self.chunks.range(bytes.start / CHUNK_BYTES..bytes.end.div_ceil(CHUNK_BYTES)).next().is_none()
    }

    pub(crate) fn set_len(&mut self, length: u64) -> Result<()> {
        if length > FILE_BYTES_MAX {
            return Err(FileError::TooBig);
        }
        (self.len, self.kept) = (length as usize, self.kept.min(length as usize));
        self.chunks.split_off(&self.len.div_ceil(CHUNK_BYTES));
        let last = self.chunks.get_mut(&(self.len / CHUNK_BYTES));
        if let Some(last) = last.filter(|last| last.len() > self.len % CHUNK_BYTES) {
            Arc::make_mut(last).truncate(self.len % CHUNK_BYTES);
        }
        Ok(())
    }

    /// Writes bytes at an offset. It fetches only the chunks of the underlying stored version that the write
    /// partly covers. After an error, nothing has changed.
    pub(crate) fn write(&mut self, folder: &Folder, offset: u64, data: &[u8]) -> Result<()> {
        if offset.saturating_add(data.len() as u64) > FILE_BYTES_MAX {
            return Err(FileError::TooBig);
        } else if data.is_empty() {
            return Ok(());
        }
        let start = offset as usize;
        let end = offset as usize + data.len();
        for edge in [start, end].into_iter().filter(|edge| edge % CHUNK_BYTES != 0) {
            self.load(folder, edge / CHUNK_BYTES..edge / CHUNK_BYTES + 1)?;
        }
        self.len = self.len.max(end);
        for place in start / CHUNK_BYTES..end.div_ceil(CHUNK_BYTES) {
            let first = place * CHUNK_BYTES;
            let part = start.max(first)..end.min(first + CHUNK_BYTES);
            let chunk = Arc::make_mut(self.chunks.entry(place).or_default());
            chunk.resize(chunk.len().max(part.end - first), 0);
            chunk[part.start - first..part.end - first]
                .copy_from_slice(&data[part.start - start..part.end - start]);
        }
        Ok(())
    }

    /// Loads the chunks with these indexes from the underlying stored version into memory.
    fn load(&mut self, folder: &Folder, places: Range<usize>) -> Result<()> {
        let Some(base) = &self.base else { return Ok(()) };
        let reads_ahead = places.len() > 1;
        for place in places.start..places.end.min(self.kept.div_ceil(CHUNK_BYTES)) {
            if let std::collections::btree_map::Entry::Vacant(vacant) = self.chunks.entry(place) {
                let first = place * CHUNK_BYTES;
                let count = CHUNK_BYTES.min(self.kept - first);
                // `Folder::read` reads ahead to the next multiple of `READ_AHEAD` chunks, so the first chunk of each
                // such group fetches the others. It never reads ahead for chunk 0, so chunk 1 must ask as well.
                let starts_group = place % READ_AHEAD <= 1;
                let bytes = folder.read(base, first as u64, count, reads_ahead && starts_group)?;
                vacant.insert(Arc::new(bytes));
            }
        }
        Ok(())
    }

    /// Loads all remaining bytes of the underlying stored version into memory, so that they stay readable
    /// after it is removed.
    pub(crate) fn load_all(&mut self, folder: &Folder) -> Result<()> {
        self.load(folder, 0..usize::MAX)
    }

    /// Detaches the stored version on which the edits are based. Its bytes that are not in memory become
    /// zeros.
    pub(crate) fn drop_base(&mut self) {
        (self.base, self.kept) = (None, 0);
    }

    /// Reads `count` bytes from an offset, or fewer at the end.
    pub(crate) fn read(
        &self,
        folder: &Folder,
        offset: u64,
        count: usize,
        reads_ahead: bool,
    ) -> Result<Vec<u8>> {
        let range = within(self.len(), offset, count);
        let mut bytes = Vec::with_capacity(range.len());
        let mut at = range.start;
        while at < range.end {
            let place = at / CHUNK_BYTES;
            let end = match self.chunks.range(place..).next() {
                Some((next, chunk)) if *next == place => {
                    let end = range.end.min((place + 1) * CHUNK_BYTES);
                    bytes.extend(&chunk[within(chunk.len() as u64, (at % CHUNK_BYTES) as u64, end - at)]);
                    end
                }
                next => {
                    let end = next.map_or(range.end, |(next, _)| range.end.min(next * CHUNK_BYTES));
                    if let Some(base) = self.base.as_ref().filter(|_| at < self.kept) {
                        bytes.extend(folder.read(base, at as u64, end.min(self.kept) - at, reads_ahead)?);
                    }
                    end
                }
            };
            bytes.resize(end - range.start, 0);
            at = end;
        }
        Ok(bytes)
    }

    /// Returns the chunk with this index, padded to the length at which it is stored.
    pub(super) fn chunk(&self, folder: &Folder, place: usize) -> Result<Arc<Vec<u8>>> {
        let range = within(self.len(), (place * CHUNK_BYTES) as u64, CHUNK_BYTES);
        match self.chunks.get(&place) {
            Some(chunk) if chunk.len() == range.len() => Ok(Arc::clone(chunk)),
            _ => self.read(folder, range.start as u64, range.len(), false).map(Arc::new),
        }
    }

    /// Returns a copy that is entirely in memory and has no underlying stored version. Fails if that
    /// version's chunks are no longer available.
    pub(super) fn loaded(&self, folder: &Folder) -> Result<Self> {
        let mut whole = self.clone();
        whole.load_all(folder)?;
        whole.drop_base();
        Ok(whole)
    }
}
