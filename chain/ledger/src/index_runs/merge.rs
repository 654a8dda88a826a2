//! Merges index runs (files of sorted index entries) into one in small steps, and drops the entries of pruned
//! blocks.

use super::build::RunBuilder;
use super::file::{RunError, RunFile};
use super::space::RequiredSpace;
use crate::sorted_runs::{ForwardCursor, Merged};
use crate::store::{Index, Run, RunDirectory};
use std::sync::Arc;

/// Index runs (files of sorted index entries) for consecutive block heights that are being merged into one.
/// Their files do not change.
#[derive(Debug)]
pub(super) struct Merge {
    pub(super) inputs: Vec<Run>,
    pub(super) output: RunBuilder,
    pub(super) need: RequiredSpace,
    /// The entries that are still to be merged.
    entries: Merged<ForwardCursor<Arc<RunFile>>>,
}

impl Merge {
    /// Starts to merge the index runs `inputs`, whose entries are in `files`, into `output`. Entries below the
    /// first height of `output` are dropped.
    pub(super) fn new(
        directory: &RunDirectory,
        files: &[Arc<RunFile>],
        inputs: Vec<Run>,
        output: Run,
        need: RequiredSpace,
    ) -> Result<Self, RunError> {
        let cursors = files.iter().map(|file| ForwardCursor::seek(Arc::clone(file), &[]));
        let reverse = false;
        let entries = Merged::new(cursors.collect::<Result<_, _>>()?, reverse)?;
        Ok(Self { inputs, output: RunBuilder::new(directory, output), need, entries })
    }

    /// Checks whether this merge's inputs belong to the same index and merge level as `run`.
    pub(super) fn is_at_level_of(&self, run: &Run) -> bool {
        self.inputs.first().is_some_and(|input| (input.index, input.level) == (run.index, run.level))
    }

    /// Merges at most `max` entries, and returns whether none are left.
    pub(super) fn step(&mut self, max: usize) -> Result<bool, RunError> {
        let Run { index, first, .. } = self.output.run;
        for _ in 0..max {
            let Some((key, value)) = self.entries.entry() else { break };
            let value = value.unwrap_or_default();
            if height_of(index, key, value) >= first.0 {
                self.output.push(key, value)?;
            }
            self.entries.advance()?;
        }
        Ok(self.entries.entry().is_none())
    }
}

/// Returns the height of the block that added an entry (see `state_and_index_updates.rs`).
fn height_of(index: Index, key: &[u8], value: &[u8]) -> u64 {
    // A history key has the height after a 32-byte account id. The other indexes have it at the start of the value.
    let height = match index {
        Index::Hashes | Index::Transactions => value.first_chunk().copied().map(u64::from_le_bytes),
        Index::History => key[32..].first_chunk().copied().map(u64::from_be_bytes),
    };
    height.unwrap_or(u64::MAX)
}
