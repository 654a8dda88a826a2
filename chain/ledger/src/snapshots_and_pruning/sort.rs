//! An external merge sort of state changes by key hash, which keeps the last change of each key. Runs are
//! sorted in memory, written in chunks and then merged. The temporary file has no checksums, because the
//! state root verifies the result.

use crate::error::{LedgerError, damaged};
use crate::snapshot::{File, Throttle, pause_or_cancel};
use quorate_types::Height;
use quorate_types::codec::{decode, encode};
use quorate_types::state::tree::KeyHash;
use std::collections::{BTreeMap, VecDeque};

/// Size in bytes of the chunk of each sorted run that is in memory during the external merge sort.
const CHUNK_BYTES: usize = 32 * 1024;
/// Estimated memory of a change in addition to its entry, in bytes.
const CHANGE_BYTES: usize = 96;

/// A key hash with the entry's encoding, or with `None` if the entry is removed.
pub(super) type Change = (KeyHash, Option<Vec<u8>>);

fn weight(entry: Option<&Vec<u8>>) -> usize {
    CHANGE_BYTES + entry.map_or(0, Vec::len)
}

/// One sorted sequence of changes in the temporary file.
#[derive(Default)]
struct Run {
    /// The file offset and length of each chunk that has not been read yet.
    chunks: VecDeque<(u64, usize)>,
    read: std::vec::IntoIter<Change>,
}

pub(super) struct Sorter {
    file: File,
    end: u64,
    runs: Vec<Run>,
    held: BTreeMap<KeyHash, Option<Vec<u8>>>,
    held_bytes: usize,
    bytes_max: usize,
}

impl Sorter {
    pub(super) const fn new(file: File, bytes_max: usize) -> Self {
        Self { file, end: 0, runs: Vec::new(), held: BTreeMap::new(), held_bytes: 0, bytes_max }
    }

    /// Adds a change, which overrides any earlier change of the same key.
    pub(super) fn push(&mut self, (key, mut entry): Change, pace: Throttle<'_>) -> Result<(), LedgerError> {
        entry.iter_mut().for_each(Vec::shrink_to_fit);
        self.held_bytes += weight(entry.as_ref());
        self.held_bytes -= self.held.insert(key, entry).map_or(0, |old| weight(old.as_ref()));
        if self.held_bytes >= self.bytes_max { self.spill(pace) } else { Ok(()) }
    }

    fn spill(&mut self, pace: Throttle<'_>) -> Result<(), LedgerError> {
        let mut run = Run::default();
        let mut chunk = Vec::new();
        let mut bytes = 0;
        while let Some(change) = self.held.pop_first() {
            bytes += weight(change.1.as_ref());
            chunk.push(change);
            if bytes >= CHUNK_BYTES || self.held.is_empty() {
                let encoded = encode(&std::mem::take(&mut chunk));
                self.file.write(self.end, &encoded)?;
                run.chunks.push_back((self.end, encoded.len()));
                (self.end, bytes) = (self.end + encoded.len() as u64, 0);
                pause_or_cancel(pace)?;
            }
        }
        self.held_bytes = 0;
        self.runs.push(run);
        Ok(())
    }

    pub(super) fn finish(mut self) -> Result<Sorted, LedgerError> {
        self.runs.push(Run { chunks: VecDeque::new(), read: Vec::from_iter(self.held).into_iter() });
        let mut sorted = Sorted { file: self.file, runs: self.runs, heads: BTreeMap::new() };
        (0..sorted.runs.len()).try_for_each(|run| sorted.advance(run))?;
        Ok(sorted)
    }
}

pub(super) struct Sorted {
    file: File,
    runs: Vec<Run>,
    /// The next change of each run, by key and run.
    heads: BTreeMap<(KeyHash, usize), Option<Vec<u8>>>,
}

impl Sorted {
    fn advance(&mut self, number: usize) -> Result<(), LedgerError> {
        let run = &mut self.runs[number];
        if run.read.len() == 0
            && let Some((offset, length)) = run.chunks.pop_front()
        {
            let chunk = decode::<Vec<Change>>(&self.file.read(offset, length)?);
            run.read = chunk
                .map_err(|_| {
                    damaged(Height::ZERO, "the temporary file for a new state snapshot was damaged on disk")
                })?
                .into_iter();
        }
        self.heads.extend(run.read.next().map(|(key, entry)| ((key, number), entry)));
        Ok(())
    }

    fn peek(&self) -> Option<KeyHash> {
        self.heads.first_key_value().map(|((key, _), _)| *key)
    }

    /// Returns the next change in key order, unless its key is greater than `last`.
    pub(super) fn next_up_to(&mut self, last: KeyHash) -> Result<Option<Change>, LedgerError> {
        while self.peek().is_some_and(|key| key <= last)
            && let Some(((key, run), entry)) = self.heads.pop_first()
        {
            self.advance(run)?;
            if self.peek() != Some(key) {
                return Ok(Some((key, entry)));
            }
        }
        Ok(None)
    }
}
