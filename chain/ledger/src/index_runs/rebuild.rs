//! Sorts the entries of a damaged index run into a new file, in small steps and with little memory.
//!
//! ```text
//!   the entries of each block ──► sorted in memory ──► pieces ──eight at a time──► larger pieces ──► the run
//! ```
//!
//! A piece is a temporary run. Its name is removed as soon as it is complete, so it disappears when it is closed.
//! The last merge writes under the run's own name. If a crash interrupts it, the run is found damaged again.

use super::MERGED_RUNS;
use super::build::{FinishedRun, RunBuilder};
use super::file::RunFile;
use super::merge::Merge;
use super::space::RequiredSpace;
use crate::error::StoreError;
use crate::store::{Run, RunDirectory};
use quorate_types::ids::Height;
use std::sync::Arc;

/// Size in bytes of the largest key with its value.
const ENTRY_BYTES: usize = 44;
/// Number of entries that are sorted in memory and then written as one piece. Tests use small pieces, so that
/// short chains need several merges.
const PIECE_ENTRIES: usize = if cfg!(test) { 16 } else { 65_536 };
/// The lowest merge level of a piece. No listed run with entries has such a level, so their file names differ.
const PIECE_LEVEL: u8 = 128;

/// The unfinished rebuild of one index run (a file of sorted index entries). Dropping it frees its disk space.
#[derive(Debug)]
pub(crate) struct Rebuild {
    directory: RunDirectory,
    damaged: Run,
    /// The height of the first block whose entries have not been added.
    next: Height,
    /// The entries that are in no piece yet. Each is a key, its value and padding.
    entries: Vec<[u8; ENTRY_BYTES]>,
    /// The pieces that are not being merged, in descending order of level.
    pieces: Vec<Arc<RunFile>>,
    merge: Option<Merge>,
}

impl Rebuild {
    pub(super) fn new(directory: &RunDirectory, damaged: Run) -> Self {
        Self {
            directory: directory.clone(),
            damaged,
            next: damaged.first,
            entries: Vec::new(),
            pieces: Vec::new(),
            merge: None,
        }
    }

    /// Returns the free disk space in bytes that the rebuild needs, if too little is free for its next step. It then
    /// frees its own files, and starts again later.
    pub(crate) fn yield_space(&mut self) -> Option<u64> {
        let need = self.need();
        let needed =
            if self.next == self.damaged.first { need.to_start() } else { need.to_continue(u64::MAX) };
        if self.directory.free_bytes() >= needed {
            return None;
        }
        *self = Self::new(&self.directory, self.damaged);
        Some(need.to_start())
    }

    /// Returns the disk space for the pieces and the new file, with the margin of a merge.
    fn need(&self) -> RequiredSpace {
        RequiredSpace::new(self.damaged.live_bytes().saturating_mul(2), false)
    }

    /// Returns the height of the next block to add, which is at least `first_kept`. Returns `None` if
    /// [`Self::work`] must come first.
    pub(crate) fn wanted(&mut self, first_kept: Height) -> Option<Height> {
        self.next = self.next.max(first_kept);
        let has_room = self.merge.is_none() && self.entries.len() < PIECE_ENTRIES;
        (has_room && self.next <= self.damaged.last).then_some(self.next)
    }

    /// Adds the keys and values of the wanted block.
    pub(crate) fn add_block<'a>(&mut self, entries: impl Iterator<Item = (&'a [u8], &'a [u8])>) {
        for (key, value) in entries {
            let mut entry = [0; ENTRY_BYTES];
            entry[..key.len()].copy_from_slice(key);
            entry[key.len()..][..value.len()].copy_from_slice(value);
            self.entries.push(entry);
        }
        self.next = self.next.next();
    }

    /// Writes a piece or merges at most `max` entries, while no block is wanted. Returns the new run when it is
    /// complete. That run leaves out the blocks below `first_kept`.
    ///
    /// # Errors
    /// Fails if a file cannot be written or read back. The rebuild must then be dropped.
    pub(crate) fn work(&mut self, max: usize, first_kept: Height) -> Result<Option<FinishedRun>, StoreError> {
        if let Some(mut merge) = self.merge.take() {
            if !merge.step(max)? {
                self.merge = Some(merge);
                return Ok(None);
            }
            let built = merge.output.finish()?;
            if built.0.level < PIECE_LEVEL {
                return Ok(Some(built));
            }
            self.add_piece(built)?;
        } else if self.entries.is_empty() {
            let first = first_kept.clamp(self.damaged.first, self.damaged.last);
            self.start_merge(0, Run { first, ..self.damaged })?;
        } else {
            let piece = self.write_piece()?;
            self.add_piece(piece)?;
        }
        Ok(None)
    }

    fn write_piece(&mut self) -> Result<FinishedRun, StoreError> {
        let (key_bytes, value_bytes) = self.damaged.index.widths();
        let mut build = RunBuilder::new(&self.directory, Run { level: PIECE_LEVEL, ..self.damaged });
        self.entries.sort_unstable();
        for entry in self.entries.drain(..) {
            build.push(&entry[..key_bytes], &entry[key_bytes..][..value_bytes])?;
        }
        build.finish()
    }

    fn add_piece(&mut self, (piece, file): FinishedRun) -> Result<(), StoreError> {
        self.directory.remove(&piece)?;
        self.pieces.extend(file);
        match self.pieces.len().checked_sub(MERGED_RUNS) {
            Some(from) if self.pieces[from].run.level == piece.level => {
                self.start_merge(from, Run { level: piece.level + 1, ..piece })
            }
            _ => Ok(()),
        }
    }

    /// Starts to merge the pieces at and after the position `from`.
    fn start_merge(&mut self, from: usize, output: Run) -> Result<(), StoreError> {
        let files = self.pieces.split_off(from);
        let inputs = files.iter().map(|file| file.run).collect();
        self.merge = Some(Merge::new(&self.directory, &files, inputs, output, self.need())?);
        Ok(())
    }
}
