//! Uploads the chunks of a file version before the transaction that publishes it, possibly while the file is
//! still being written.
//!
//! Each transaction increments the counter in the upload's cleanup slot (the data entry that tracks its
//! chunks) and requires its previous value, so none takes effect after a failed one.

use super::Folder;
use super::attempt::{Attempt, RECIPIENTS};
use super::content::Content;
use super::loose::{Loose, LooseKind};
use super::plan::NewPiece;
use super::queue::Mode;
use super::read::Version;
use crate::error::{FileError, Result};
use crate::now;
use crate::threads::spawn_on_pool;
use parking_lot::Mutex;
use quorate_rpc_types::folder::{CHUNK_BYTES, Entries, InodeNumber, Key, Piece, digest};
use quorate_types::Digest;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The bytes that one chunk takes in a transaction, including its share of the signatures and the other
/// instructions.
const CHUNK_ROOM: usize = CHUNK_BYTES + 640;

/// An upload of a file's chunks. If it is dropped before the file version is published, its chunks are
/// removed in the background.
#[derive(Debug)]
pub(crate) struct Transfer {
    folder: Folder,
    pub(super) number: InodeNumber,
    /// The random id of the new file version, which is part of its chunks' keys.
    pub(super) generation: u64,
    /// The cleanup slot (a data entry) that tracks this upload's chunks, with its value after the latest
    /// queued transaction. A `Loose` is the record of an unfinished upload or removal.
    pub(super) slot: Option<(Key, Loose)>,
    sent: BTreeMap<Key, Digest>,
    /// The index of the first chunk that [`Self::stream`] has not considered yet.
    next_place: usize,
    /// The first error of any of the upload's transactions.
    failure: Arc<Mutex<Option<FileError>>>,
}

impl Transfer {
    pub(crate) fn new(folder: &Folder, number: InodeNumber) -> Self {
        Self {
            folder: folder.clone(),
            number,
            generation: rand::random(),
            slot: None,
            sent: BTreeMap::new(),
            next_place: 0,
            failure: Arc::default(),
        }
    }

    /// Returns the number of chunks in one transaction, which is four from protocol version 3 and two before.
    fn chunks_at_once(&self) -> usize {
        (self.folder.store.transaction_bytes_max() / CHUNK_ROOM).max(1)
    }

    pub(super) fn failure(&self) -> Option<FileError> {
        self.failure.lock().clone()
    }

    /// Queues the written chunks below the offset `end` that differ from those of `old`. It waits while the queue is full.
    ///
    /// An error only ends the streaming, because publishing the version uploads whatever is missing.
    pub(crate) fn stream(&mut self, content: &Content, end: u64, old: Option<&Version>) {
        let at_once = self.chunks_at_once();
        let end = end as usize / CHUNK_BYTES / at_once * at_once;
        if end <= self.next_place || self.failure().is_some() {
            return;
        }
        let places = std::mem::replace(&mut self.next_place, end)..end;
        let mut stream = || {
            if self.folder.encrypts(old)? {
                return Ok(());
            }
            let before =
                old.map(|old| self.folder.pieces(old, places.clone())).transpose()?.unwrap_or_default();
            let key = |place| {
                Piece { generation: self.generation, digest: Digest::default() }.as_chunk(self.number, place)
            };
            let fresh = content.chunks.range(places.clone()).filter(|(place, chunk)| {
                chunk.len() == CHUNK_BYTES
                    && before.get(**place - places.start).is_none_or(|old| old.digest != digest(chunk))
            });
            let fresh: Vec<_> = fresh.map(|(place, chunk)| (key(*place), Arc::clone(chunk))).collect();
            self.send(&fresh, end, true)
        };
        if let Err(error) = stream() {
            self.failure.lock().get_or_insert(error);
        }
    }

    /// Removes the chunks and chunk lists that are already uploaded from `fresh`. Returns false if the upload
    /// has failed, or has sent pieces that the file version no longer needs.
    pub(super) fn skip_sent(&self, fresh: &mut Vec<NewPiece>) -> bool {
        let is_useful =
            fresh.iter().filter(|(key, _)| self.sent.contains_key(key)).count() == self.sent.len();
        fresh.retain(|(key, bytes)| self.sent.get(key).is_none_or(|sent| *sent != digest(bytes)));
        is_useful && self.failure().is_none()
    }

    /// Queues the upload of chunks and chunk lists of a file version that has at least `chunks` chunks. If they are not
    /// encrypted (`is_plain`), the upload fails once the folder requires encryption.
    pub(super) fn send(&mut self, fresh: &[NewPiece], chunks: usize, is_plain: bool) -> Result<()> {
        // Only the first transaction has a condition on the folder's marker entry, which says whether files must be
        // encrypted. It carries one chunk, because a transaction that is full of chunks has no space for that
        // condition.
        let (first, rest) = fresh.split_at(usize::from(self.slot.is_none()).min(fresh.len()));
        for some in first.chunks(1).chain(rest.chunks(self.chunks_at_once())) {
            self.failure().map_or(Ok(()), Err)?;
            let (slot, before) = match self.slot.clone() {
                Some((slot, loose)) => (slot, Some(loose)),
                None => {
                    (Attempt::run(self.folder.queue.writers_view(), |attempt| attempt.free_slot())?, None)
                }
            };
            let (so_far, done) = match before {
                Some(Loose { what: LooseKind::Upload { chunks, done, .. }, .. }) => (chunks, done),
                _ => (0, 0),
            };
            let what = LooseKind::Upload {
                generation: self.generation,
                chunks: so_far.max(chunks as u16),
                done: done + 1,
            };
            let after = Loose { inode: self.number, since_ms: now(), what };
            let pieces = some.to_vec();
            let written = after.clone();
            let failure = Arc::clone(&self.failure);
            let work = move |attempt: &mut Attempt<'_>| {
                if attempt.loose(slot)? != before {
                    return Err(FileError::Stale);
                } else if is_plain && attempt.get(RECIPIENTS)?.is_some() {
                    return Err(FileError::Conflict);
                }
                attempt.requires_mark = before.is_none();
                attempt.put(slot, &written);
                pieces.iter().for_each(|(key, bytes)| attempt.put_bytes(*key, bytes.to_vec()));
                Ok(())
            };
            let finish = move |outcome: Result<()>| {
                drop(outcome.map_err(|error| failure.lock().get_or_insert(error).clone()))
            };
            self.folder.queue.submit(Mode::Upload, work, finish)?;
            self.slot = Some((slot, after));
            self.sent.extend(some.iter().map(|(key, bytes)| (*key, digest(bytes))));
        }
        Ok(())
    }

    /// Returns the work that removes the uploaded chunks. If it fails, a later cleanup of abandoned uploads
    /// removes them.
    fn clean_up(&mut self) -> Option<impl FnOnce() + Send + use<>> {
        let (slot, _) = self.slot.take()?;
        let folder = self.folder.clone();
        let own = self.generation;
        let is_own = move |loose: &Loose| matches!(loose.what, LooseKind::Upload { generation, .. } if generation == own);
        Some(move || drop(folder.queue.barrier().and_then(|()| folder.sweep_slot(slot, is_own))))
    }

    /// Removes the uploaded chunks now.
    pub(super) fn abandon(mut self) {
        self.clean_up().into_iter().for_each(|work| work());
    }
}

impl Drop for Transfer {
    fn drop(&mut self) {
        self.clean_up().into_iter().for_each(spawn_on_pool);
    }
}
