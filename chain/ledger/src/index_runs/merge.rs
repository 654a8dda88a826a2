//! Merges index runs (files of sorted index entries) into one in small steps, and drops the entries of pruned
//! blocks.

use super::build::Build;
use super::file::{Cursor, RunError, RunFile};
use super::page::Decoder;
use super::space::Need;
use crate::store::{Index, Run, RunDirectory};
use std::sync::Arc;

/// Index runs (files of sorted index entries) for consecutive block heights that are being merged into one.
/// Their files do not change.
#[derive(Debug)]
pub(super) struct Merge {
    pub(super) inputs: Vec<Run>,
    pub(super) output: Build,
    pub(super) need: Need,
    /// One cursor for each input file that has entries left.
    cursors: Vec<Cursor>,
}

impl Merge {
    /// Starts to merge the index runs `inputs`, whose entries are in `files`, into `output`. Entries below the
    /// first height of `output` are dropped.
    pub(super) fn new(
        directory: &RunDirectory,
        files: &[Arc<RunFile>],
        inputs: Vec<Run>,
        output: Run,
        need: Need,
    ) -> Result<Self, RunError> {
        let mut cursors = Vec::new();
        for file in files {
            let mut cursor = Cursor::new(Arc::clone(file));
            if cursor.advance()? {
                cursors.push(cursor);
            }
        }
        Ok(Self { inputs, output: Build::new(directory, output), need, cursors })
    }

    /// Checks whether this merge's inputs belong to the same index and merge level as `run`.
    pub(super) fn is_of(&self, run: &Run) -> bool {
        self.inputs.first().is_some_and(|input| (input.index, input.level) == (run.index, run.level))
    }

    /// Merges at most `max` entries, and returns whether none are left.
    pub(super) fn step(&mut self, max: usize) -> Result<bool, RunError> {
        let Run { index, first, .. } = *self.output.run();
        for _ in 0..max {
            let lowest = self.cursors.iter_mut().enumerate().min_by(|(_, one), (_, other)| {
                let by_prefix = one.entry.key_prefix().cmp(&other.entry.key_prefix());
                by_prefix.then_with(|| one.entry.key().cmp(other.entry.key()))
            });
            let Some((at, lowest)) = lowest else { break };
            if height_of(index, &lowest.entry) >= first.0 {
                self.output.push(lowest.entry.key(), lowest.entry.value())?;
            }
            if !lowest.advance()? {
                self.cursors.swap_remove(at);
            }
        }
        Ok(self.cursors.is_empty())
    }
}

/// Returns the height of the block that added an entry (see `state_and_index_updates.rs`).
fn height_of(index: Index, entry: &Decoder) -> u64 {
    let height = match index {
        Index::Hashes | Index::Transactions => entry.value().first_chunk().copied().map(u64::from_le_bytes),
        Index::History => entry.key()[32..].first_chunk().copied().map(u64::from_be_bytes),
    };
    height.unwrap_or(u64::MAX)
}
