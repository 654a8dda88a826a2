//! Merges runs (sorted index files) of similar size so that their number stays logarithmic, and rewrites old
//! runs to drop pruned history. A run whose file was deleted is rewritten from the open file.

use super::run::Run;
use super::run_writer::RunWriter;
use super::{RUNS_MAX, Store};
use crate::error::Result;
use crate::keys::Pruner;
use quorate_ledger::sorted_runs::{ForwardCursor, Listing, Merged};
use quorate_types::Height;
use std::ops::Range;
use std::sync::Arc;

/// The number of runs (sorted index files) of similar size that triggers a merge.
const FAN_IN: usize = 4;
/// The base size in bytes by which runs (sorted index files) are classed into size tiers. Tier 0 holds the
/// runs below [`FAN_IN`] times this size, and each further tier raises the limit by the same factor.
const TIER_BYTES: u64 = 64 * 1024;
/// Old runs (sorted index files) are rewritten when pruned history is estimated to take one part in this many
/// of the index.
const PRUNED_PARTS: u64 = 4;

/// Selects adjacent runs (sorted index files) to merge, given their sizes in bytes. Runs are classed into
/// tiers by size: below 256 KiB, below 1 MiB, below 4 MiB, and so on. The selection has at least [`FAN_IN`]
/// runs of one tier and no run of a higher tier. If there is no such group although half of `RUNS_MAX` runs
/// exist, the [`FAN_IN`] adjacent runs with the smallest total size are selected.
fn choose(sizes: &[u64]) -> Option<Range<usize>> {
    let tiers: Vec<_> = sizes.iter().map(|bytes| (bytes / TIER_BYTES).max(1).ilog(FAN_IN as u64)).collect();
    for tier in 0..=*tiers.iter().max()? {
        let mut start = 0;
        for group in tiers.split(|other| *other > tier) {
            if group.iter().filter(|other| **other == tier).count() >= FAN_IN {
                return Some(start..start + group.len());
            }
            start += group.len() + 1;
        }
    }
    let groups = sizes.windows(FAN_IN).enumerate().filter(|_| sizes.len() >= RUNS_MAX / 2);
    groups.min_by_key(|(_, group)| group.iter().sum::<u64>()).map(|(start, _)| start..start + FAN_IN)
}

/// Selects the oldest runs for rewriting if enough of their history is below `floor`. `starts` has the first
/// height of each run, and then the height after the last run.
///
/// The estimate assumes that the blocks of a run have equal sizes. The oldest run also holds the state at its first height,
/// which stays, so its blocks are assumed to be no larger than those of the other runs.
fn choose_pruned(sizes: &[u64], starts: &[u64], floor: u64) -> Option<Range<usize>> {
    let part = |bytes: u64, blocks: u64, of_blocks: u64| {
        u64::try_from(u128::from(bytes) * u128::from(blocks) / u128::from(of_blocks.max(1)))
            .unwrap_or(u64::MAX)
    };
    let total: u64 = sizes.iter().sum();
    let count = starts[..sizes.len()].iter().rposition(|start| *start < floor)? + 1;
    let pruned = |run: usize| {
        let blocks = floor.min(starts[run + 1]).saturating_sub(starts[run]);
        let bytes = part(sizes[run], blocks, starts[run + 1].saturating_sub(starts[run]));
        let later_blocks = starts[sizes.len()].saturating_sub(starts[1]);
        if run == 0 { bytes.min(part(total - sizes[0], blocks, later_blocks)) } else { bytes }
    };
    ((0..count).map(pruned).sum::<u64>() > total / PRUNED_PARTS).then_some(0..count)
}

impl Store {
    /// Merges one group of runs if that is due, and drops the history below `floor` from them. Returns whether it did.
    /// Only one thread may call this.
    pub(crate) fn merge(&self, floor: Height, is_stopping: &dyn Fn() -> bool) -> Result<bool> {
        let (coverage, runs) = self.committed.read().clone();
        let durable = coverage.durable.unwrap_or_default();
        // A merge keeps the version of each entry that was valid at `floor`. The runs are sure to hold that version only if
        // `floor` is not above `durable`, the last height whose entries are all in runs.
        let floor = floor.min(durable);
        let sizes: Vec<_> = runs.iter().map(|run| run.bytes).collect();
        let starts: Vec<_> = runs.iter().map(|run| run.id.first_height).chain([durable.next().0]).collect();
        let pruned = choose_pruned(&sizes, &starts, floor.0).filter(|_| coverage.history);
        let listing = Listing::of(self.disk.as_ref(), &self.directory);
        let deleted =
            runs.iter().position(|run| listing.lacks(&run.id.path(&self.directory))).map(|at| at..at + 1);
        // A group that is too large for the disk must not keep another one from being merged.
        for chosen in deleted.into_iter().chain(pruned).chain(choose(&sizes)) {
            if self.has_room(sizes[chosen.clone()].iter().sum())? {
                return self.merge_runs(&runs, chosen, floor, is_stopping);
            }
        }
        Ok(false)
    }

    /// Replaces the chosen runs by one. Returns `false` if it was interrupted.
    fn merge_runs(
        &self,
        runs: &[Arc<Run>],
        chosen: Range<usize>,
        floor: Height,
        is_stopping: &dyn Fn() -> bool,
    ) -> Result<bool> {
        let inputs = &runs[chosen.clone()];
        let is_oldest = chosen.start == 0;
        let first_height = inputs[0].id.first_height.max(if is_oldest { floor.0 } else { 0 });
        let mut writer = RunWriter::new(self, first_height);
        let cursors =
            inputs.iter().map(|run| ForwardCursor::seek(run.as_ref(), &[])).collect::<Result<_>>()?;
        let mut entries = Merged::new(cursors, false)?;
        let mut pruner = Pruner::new(floor, is_oldest);
        let mut count = 0_u64;
        while let Some((key, value)) = entries.entry() {
            if pruner.keeps(key, value) {
                writer.push(key, value)?;
            }
            entries.advance()?;
            count += 1;
            // The ledger fills the disk too while a long merge runs.
            if (count.is_multiple_of(64) && is_stopping())
                || (count.is_multiple_of(100_000) && !self.has_room(0)?)
            {
                return Ok(false);
            }
        }
        let merged = Arc::new(writer.finish()?);
        self.commit(|coverage, runs| {
            coverage.floor = coverage.floor.max(floor);
            runs.splice(chosen, [merged]);
        })?;
        let listing = Listing::of(self.disk.as_ref(), &self.directory);
        for run in inputs {
            if listing.lacks(&run.id.path(&self.directory)) {
                tracing::warn!(
                    file = run.id.name(),
                    "a file of the index of lists and history was deleted, and has been written again"
                );
            }
            self.remove_file(run)?;
        }
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_state_is_not_rewritten_for_a_little_pruned_history() {
        assert_eq!(choose_pruned(&[9_000, 10], &[0, 100, 200], 100), None);
        assert_eq!(choose_pruned(&[9_000, 9_000], &[0, 100, 200], 100), Some(0..1));
        assert_eq!(choose_pruned(&[9_000, 9_000], &[0, 100, 200], 10), None);
    }

    #[test]
    fn runs_of_alternating_sizes_are_merged_before_the_store_is_crowded() {
        let mut sizes = Vec::new();
        for number in 1..=256_u64 {
            sizes.push(TIER_BYTES << (number.trailing_zeros() / 2 * 2));
            while let Some(chosen) = choose(&sizes) {
                let merged = sizes[chosen.clone()].iter().sum();
                sizes.splice(chosen, [merged]);
            }
            assert!(sizes.len() < RUNS_MAX / 2);
        }
    }
}
