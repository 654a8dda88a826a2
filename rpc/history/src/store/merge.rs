//! Reads several runs as one, and merges runs of similar size so that their number stays logarithmic.

use super::run::{Run, RunCursor, RunId, RunWriter};
use super::{RUNS_MAX, Store};
use crate::error::Result;
use crate::keys::Pruner;
use quorate_types::Height;
use std::ops::Range;
use std::sync::Arc;

/// The number of runs of one tier that are merged into one.
const FAN_IN: usize = 4;
/// The size of the runs in the lowest tier. Each further tier is [`FAN_IN`] times as large.
const TIER_BYTES: u64 = 64 * 1024;

/// The entries of several runs in key order. Of equal keys, only the entry of the newest run is returned.
pub(super) struct Merged<'a> {
    /// The cursors, newest run first.
    cursors: Vec<RunCursor<'a>>,
    reverse: bool,
    key: Vec<u8>,
}

impl<'a> Merged<'a> {
    /// Starts at `key` in `runs`, which are ordered from oldest to newest.
    pub(super) fn seek(runs: &'a [Arc<Run>], key: &[u8], reverse: bool) -> Result<Self> {
        let cursors =
            runs.iter().rev().map(|run| RunCursor::seek(run, key, reverse)).collect::<Result<_>>()?;
        Ok(Self { cursors, reverse, key: Vec::new() })
    }

    /// Passes the next entry to `visit`. Returns `None` after the last one.
    pub(super) fn next<T>(&mut self, visit: impl FnOnce(&[u8], Option<&[u8]>) -> T) -> Result<Option<T>> {
        let entries = self.cursors.iter().filter_map(RunCursor::entry);
        let next =
            entries.min_by(|one, other| if self.reverse { other.0.cmp(one.0) } else { one.0.cmp(other.0) });
        let Some((key, value)) = next else { return Ok(None) };
        let visited = visit(key, value);
        self.key.clear();
        self.key.extend_from_slice(key);
        for cursor in &mut self.cursors {
            if cursor.entry().is_some_and(|(key, _)| *key == *self.key) {
                cursor.advance()?;
            }
        }
        Ok(Some(visited))
    }
}

/// Finds neighbouring runs that include [`FAN_IN`] of one tier and none of a higher one. Runs of alternating sizes can
/// have no such group, so beyond a certain number the smallest neighbours are merged instead.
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

impl Store {
    /// Merges one group of runs if that is due, and drops the history below `floor` from them. Returns whether it did.
    /// Only one thread may call this.
    pub(crate) fn merge(&self, floor: Height, is_stopping: &dyn Fn() -> bool) -> Result<bool> {
        let runs = self.runs();
        let sizes: Vec<_> = runs.iter().map(|run| run.bytes).collect();
        let Some(chosen) = choose(&sizes) else { return Ok(false) };
        let inputs = &runs[chosen.clone()];
        if !self.has_room(inputs.iter().map(|run| run.bytes).sum())? {
            return Ok(false);
        }
        // A run may hold the newest version of an entry only if the floor is not above the indexed blocks.
        let floor = floor.min(self.coverage().durable.unwrap_or_default());
        let id = RunId { number: self.next_number(), first_height: inputs[0].id.first_height };
        let mut writer = RunWriter::create(&self.directory, id)?;
        let mut entries = Merged::seek(inputs, &[], false)?;
        let mut pruner = Pruner::new(floor);
        let mut copy = |key: &[u8], value: Option<&[u8]>| {
            // A deletion must stay for as long as an older run may have the entry.
            let keep = value.map_or(chosen.start > 0, |value| pruner.keeps(key, value));
            if keep { writer.push(key, value) } else { Ok(()) }
        };
        let mut count = 0_u64;
        while entries.next(&mut copy)?.transpose()?.is_some() {
            count += 1;
            // The ledger fills the disk too while a long merge runs.
            if is_stopping() || (count.is_multiple_of(100_000) && !self.has_room(0)?) {
                return Ok(false);
            }
        }
        let merged = Arc::new(writer.finish()?);
        self.commit(|coverage, runs| {
            coverage.floor = coverage.floor.max(floor);
            runs.splice(chosen, [merged]);
        })?;
        for run in inputs {
            std::fs::remove_file(run.id.path(&self.directory))?;
        }
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
