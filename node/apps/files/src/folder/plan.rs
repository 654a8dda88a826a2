//! Cuts a new file version into pieces, and finds those that the previous version already has.
//!
//! A piece is a data entry on the chain: either a chunk of the file's bytes, or a list of references to
//! `PIECES_IN_LIST` chunks. The inode of a small file refers directly to its chunks, and that of a large one to chunk
//! lists.

use super::content::Content;
use super::read::Version;
use super::{Folder, hash_tree};
use crate::error::{FileError, Result};
use quorate_rpc_types::folder::{CHUNK_BYTES, Contents, InodeNumber, Key, PIECES_IN_LIST, Piece, digest};
use quorate_types::codec::{List, encode};
use std::sync::Arc;

/// The key and bytes of a chunk or chunk list that must be uploaded.
pub(super) type NewPiece = (Key, Arc<Vec<u8>>);

/// A new file version, with the pieces to upload and to delete when it replaces the previous one.
pub(super) struct Plan {
    pub(super) version: Version,
    /// The chunks and chunk lists that the file's previous version does not have.
    pub(super) fresh: Vec<NewPiece>,
    /// The chunks and chunk lists that only the file's previous version has, with its lists last.
    pub(super) dropped: Vec<Key>,
}

impl Plan {
    /// Plans the storing of `content` in inode `number`, as the replacement of the version `old`. The stored version
    /// on which `content` is based must be `old`, or absent.
    ///
    /// `generation` is the new version's random id. If `content` is encrypted, `plain_size` is its size after decryption.
    pub(super) fn new(
        folder: &Folder,
        number: InodeNumber,
        generation: u64,
        content: &Content,
        plain_size: Option<u64>,
        old: Option<&Version>,
    ) -> Result<Self> {
        let (digest, tree) = hash_tree::compute(folder, content)?;
        let contents =
            Contents { generation, size: content.len(), digest, plain_size, pieces: List::default() };
        let has_lists = contents.has_lists();
        let count = contents.chunks();
        // The hashes of BLAKE3 subtrees let the next edit compute the digest without reading unchanged bytes.
        // Encryption changes every byte each time, so an encrypted file does not store them.
        let tree = if plain_size.is_some() { Vec::new() } else { tree };
        let mut plan =
            Self { version: Version { number, contents, tree }, fresh: Vec::new(), dropped: Vec::new() };
        let old_lists =
            old.filter(|old| old.contents.has_lists()).map_or(&[][..], |old| &old.contents.pieces);
        let mut pieces = Vec::new();
        let mut dropped_lists = Vec::new();
        // Each round covers the chunks of one list, up to the end of the longer version. `pieces` collects what the
        // inode will refer to.
        for at in 0..count.max(old.map_or(0, |old| old.contents.chunks())).div_ceil(PIECES_IN_LIST) {
            let first = at * PIECES_IN_LIST;
            let old_list = old_lists.get(at).copied();
            let list = if has_lists && old_list.is_some() && is_same(content, first, PIECES_IN_LIST) {
                old_list
            } else {
                let chunks = plan.chunks(folder, content, old, first)?;
                if has_lists && !chunks.is_empty() {
                    let bytes = Arc::new(encode(&chunks));
                    Some(plan.piece(bytes, old_list, |list| list.as_list(number, at)))
                } else {
                    pieces.extend(chunks);
                    None
                }
            };
            pieces.extend(list);
            dropped_lists
                .extend(old_list.filter(|old| list != Some(*old)).map(|old| old.as_list(number, at)));
        }
        plan.dropped.extend(dropped_lists);
        plan.version.contents.pieces = List::new(pieces).map_err(|_| FileError::TooBig)?;
        if plan.version.contents.is_sound() { Ok(plan) } else { Err(FileError::TooBig) }
    }

    /// Returns the references for the chunk list that begins with the chunk at index `first`, and records
    /// which chunks are new or dropped.
    fn chunks(
        &mut self,
        folder: &Folder,
        content: &Content,
        old: Option<&Version>,
        first: usize,
    ) -> Result<Vec<Piece>> {
        let number = self.version.number;
        let places = first..first + PIECES_IN_LIST;
        let before = old.map(|old| folder.pieces(old, places.clone())).transpose()?.unwrap_or_default();
        let mut after = Vec::new();
        for place in first..places.end.min(self.version.contents.chunks()) {
            after.push(match before.get(place - first).copied() {
                Some(same) if is_same(content, place, 1) => same,
                old => self.piece(content.chunk(folder, place)?, old, |chunk| chunk.as_chunk(number, place)),
            });
        }
        let replaced = before.iter().enumerate().filter(|(at, old)| after.get(*at) != Some(*old));
        self.dropped.extend(replaced.map(|(at, old)| old.as_chunk(number, first + at)));
        Ok(after)
    }

    /// Returns `old` if it has these bytes. Otherwise it adds a new piece to those that must be uploaded.
    fn piece(&mut self, bytes: Arc<Vec<u8>>, old: Option<Piece>, key_of: impl Fn(Piece) -> Key) -> Piece {
        let new = Piece { generation: self.version.contents.generation, digest: digest(&bytes) };
        old.filter(|old| old.digest == new.digest).unwrap_or_else(|| {
            self.fresh.push((key_of(new), bytes));
            new
        })
    }
}

/// Checks whether `count` chunks from index `first` are exactly those of the stored file version on which
/// `content` is based.
fn is_same(content: &Content, first: usize, count: usize) -> bool {
    let end_in = |length: u64| ((first + count) * CHUNK_BYTES).min(length as usize);
    let start = first * CHUNK_BYTES;
    let end = end_in(content.len());
    start < end
        && content.base.as_ref().is_some_and(|base| end_in(base.contents.size) == end)
        && content.is_unchanged(start..end)
}
