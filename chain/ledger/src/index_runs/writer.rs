//! Writes the index runs, which are the sorted, immutable files that hold the indexes.
//!
//! A run's *merge level* is the number of times that its entries have been merged. An `IndexLevel` is unrelated, and selects
//! the indexes that the node keeps.
//!
//! A checkpoint of the store lists a run only after its file and its name are durable (rule R64 in
//! `docs/internals/protocol.md`). A file is removed only after a checkpoint without it is durable, and when no reader has it
//! open.

use super::build::{FinishedRun, RunBuilder};
use super::file::{RunError, RunFile};
use super::merge::Merge;
use super::rebuild::Rebuild;
use super::set::RunSet;
use super::space::{PostponedMerges, RequiredSpace};
use super::{MERGED_RUNS, RUNS_A_LEVEL_MAX};
use crate::error::StoreError;
use crate::options::IndexLevel;
use crate::store::{Index, Manifest, Run, RunDirectory, Store, StoreBug, StoreCheckpoint};
use quorate_types::ids::Height;
use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

/// An index file is rewritten once the pruned share of its blocks reaches 1 divided by this value.
const PRUNED_SHARE: u64 = 3;
/// Bytes of entries in replaced index runs that justify an early store checkpoint, which allows their files
/// to be removed.
const RECLAIM_BYTES: u64 = 16 * 1024 * 1024;

/// Writes an index run (a file of sorted index entries) for each batch of blocks, merges runs, and removes
/// the files that were replaced.
#[derive(Debug)]
pub(crate) struct Writer {
    directory: RunDirectory,
    runs: Arc<RunSet>,
    /// The list of index files that the last store checkpoint recorded.
    durable: Manifest,
    /// The unfinished index files for the batch of blocks that is being written.
    builds: Vec<RunBuilder>,
    merges: Vec<Merge>,
    postponed: PostponedMerges,
    /// Replaced index files that the last store checkpoint or a reader may still need.
    retired: BTreeMap<Run, Weak<RunFile>>,
    /// The first height that is not pruned.
    first_kept: Height,
}

impl Writer {
    /// Creates a writer of index files that continues from a store checkpoint's manifest (its list of those
    /// files), with the same or fewer indexes. Removes all files that the manifest does not list, and marks the
    /// runs whose files are missing or have no valid root as damaged.
    ///
    /// # Errors
    /// Fails if a file cannot be accessed.
    pub(crate) fn new(store: &dyn Store, durable: Manifest, level: IndexLevel) -> Result<Self, StoreError> {
        let directory = RunDirectory::of(store)?;
        directory.keep_only(&durable)?;
        let mut manifest = durable.clone();
        let retired = manifest.lower(level).into_iter().map(|run| (run, Weak::new())).collect();
        let files = manifest.stored().map(|run| Ok((*run, RunFile::open_or_mark(&directory, *run)?)));
        let files = files.collect::<Result<_, StoreError>>()?;
        let mut writer = Self {
            directory,
            runs: Arc::new(RunSet { manifest, files }),
            durable,
            builds: Vec::new(),
            merges: Vec::new(),
            postponed: PostponedMerges::default(),
            retired,
            first_kept: Height::ZERO,
        };
        writer.plan()?;
        Ok(writer)
    }

    /// Returns the complete index runs (files of sorted index entries), which readers may search.
    pub(crate) const fn runs(&self) -> &Arc<RunSet> {
        &self.runs
    }

    /// Adds an index entry of the batch of blocks that ends at the height `last`. The entries of an index
    /// must ascend.
    ///
    /// # Errors
    /// Fails if the file cannot be written or the entry is out of order.
    pub(crate) fn push(
        &mut self,
        last: Height,
        index: Index,
        key: &[u8],
        value: &[u8],
    ) -> Result<(), StoreError> {
        self.build(index, last).push(key, value)
    }

    fn build(&mut self, index: Index, last: Height) -> &mut RunBuilder {
        let at = self.builds.iter().position(|build| build.run.index == index);
        let at = at.unwrap_or_else(|| {
            let first = self.runs.manifest.last(index).next();
            self.builds
                .push(RunBuilder::new(&self.directory, Run { index, first, last, level: 0, entries: 0 }));
            self.builds.len() - 1
        });
        &mut self.builds[at]
    }

    /// Ends a batch of blocks, which adds one run (a sorted file) to each index that `level` keeps.
    ///
    /// # Errors
    /// Fails if a file cannot be read or written.
    pub(crate) fn seal(&mut self, level: IndexLevel, last: Height) -> Result<(), StoreError> {
        for index in Index::ALL {
            // While one index is rebuilt, the others already cover this height.
            if index.is_kept(level) && self.runs.manifest.last(index) < last {
                self.build(index, last);
            }
        }
        for build in std::mem::take(&mut self.builds) {
            self.add(build.finish()?);
        }
        self.plan()?;
        while let Some(at) = self.merges.iter().position(|merge| self.is_level_full(merge)) {
            self.step(at, usize::MAX)?;
            self.plan()?;
        }
        Ok(())
    }

    fn is_level_full(&self, merge: &Merge) -> bool {
        self.runs.manifest.runs().iter().filter(|run| merge.is_at_level_of(run)).count() > RUNS_A_LEVEL_MAX
    }

    fn add(&mut self, (run, file): FinishedRun) {
        let runs = Arc::make_mut(&mut self.runs);
        runs.manifest.add(run);
        runs.files.extend(file.map(|file| (run, file)));
    }

    /// Takes index runs out of the set that readers search, and schedules the removal of their files.
    fn retire(&mut self, gone: &[Run]) {
        let runs = Arc::make_mut(&mut self.runs);
        runs.manifest.remove(gone);
        let files = gone.iter().filter_map(|run| runs.files.remove(run));
        self.retired.extend(files.map(|file| (file.run, Arc::downgrade(&file))));
    }

    /// Schedules the removal of an index's runs (sorted files) that end at or below a height.
    fn retire_up_to(&mut self, index: Index, last: Height) {
        let gone = Arc::make_mut(&mut self.runs).manifest.prune(index, last);
        self.retire(&gone);
    }

    /// Schedules the removal of the index files whose blocks are all pruned, and starts the merges that are
    /// due, at most one for each level. A merge that has no room is considered again after the next batch,
    /// merge or pruning. A damaged run is left out, and the runs on either side of it are merged separately.
    fn plan(&mut self) -> Result<(), StoreError> {
        for index in Index::ALL {
            let is_merged = |run: &Run| self.merges.iter().any(|merge| merge.inputs.contains(run));
            let runs = self.runs.manifest.retained(index);
            let pruned = runs.take_while(|run| run.last < self.first_kept && !is_merged(run));
            if let Some(last) = pruned.last().map(|run| run.last) {
                self.retire_up_to(index, last);
            }
            let runs: Vec<Run> = self.runs.manifest.retained(index).copied().collect();
            let levels: Vec<_> = runs.split(|run| self.runs.is_damaged(run)).flat_map(levels).collect();
            for level in levels {
                if self.merges.iter().flat_map(|merge| &merge.inputs).any(|run| level.contains(run)) {
                    continue;
                }
                // Only the oldest run can lose heights without leaving a gap in the manifest.
                let first_kept = if level[0] == runs[0] { self.first_kept } else { Height::ZERO };
                let is_urgent = level.len() > RUNS_A_LEVEL_MAX;
                for (inputs, output) in due_merges(level, first_kept) {
                    if self.start(inputs, output, is_urgent)? {
                        break;
                    }
                }
            }
        }
        Ok(())
    }

    /// Starts a merge of index files if the disk has room for it beside the running merges, and returns
    /// whether it has started.
    fn start(&mut self, inputs: &[Run], output: Run, is_urgent: bool) -> Result<bool, StoreError> {
        let files: Vec<_> = inputs.iter().filter_map(|run| self.runs.files.get(run)).cloned().collect();
        let need = RequiredSpace::new(files.iter().map(|file| file.disk_bytes()).sum(), is_urgent);
        let running = self.merges.iter().map(|merge| merge.need.remaining(merge.output.file.written_bytes()));
        // An urgent merge is finished, and its inputs are retired, before the others continue.
        let needed = need.to_start() + if is_urgent { 0 } else { running.sum() };
        let free = self.directory.free_bytes();
        if free < needed {
            self.postponed.insert(&inputs[0], needed, free);
            return Ok(false);
        }
        match Merge::new(&self.directory, &files, inputs.to_vec(), output, need) {
            Ok(merge) => self.merges.push(merge),
            Err(RunError::Damaged { .. }) => return Ok(false),
            Err(RunError::Failed(error)) => return Err(error),
        }
        Ok(true)
    }

    /// Abandons the merges of index files for which the disk no longer has room, which removes their
    /// unfinished files.
    fn abandon_merges_without_room(&mut self) {
        self.merges.retain(|merge| {
            let needed = merge.need.to_continue(merge.output.file.written_bytes());
            let free = self.directory.free_bytes();
            if free < needed {
                self.postponed.insert(&merge.inputs[0], merge.need.to_start(), free);
            }
            free >= needed
        });
    }

    /// Abandons all merges of index files after a failure, so that their unfinished files do not occupy the
    /// disk until the ledger closes.
    pub(crate) fn abandon_merges(&mut self) {
        self.merges.clear();
    }

    /// Advances one merge of index files by at most `max` entries, and returns whether it has ended. Its output
    /// has then replaced the inputs, unless one of them turned out to be damaged.
    fn step(&mut self, at: usize, max: usize) -> Result<bool, StoreError> {
        match self.merges[at].step(max) {
            Ok(true) => {}
            Ok(false) => return Ok(false),
            Err(RunError::Damaged { .. }) => {
                self.merges.swap_remove(at);
                return Ok(true);
            }
            Err(RunError::Failed(error)) => {
                self.abandon_merges();
                return Err(error);
            }
        }
        let Merge { inputs, output, .. } = self.merges.swap_remove(at);
        let (run, file) = output.finish()?;
        if run.level > inputs[0].level {
            self.postponed.remove(&inputs[0]);
        }
        self.replace(&inputs, (run, file));
        Ok(true)
    }

    /// Puts a new run in the place of consecutive old ones. If it begins later, all blocks before it are pruned.
    fn replace(&mut self, old: &[Run], (run, file): FinishedRun) {
        self.retire(old);
        if run.first > old[0].first {
            self.retire_up_to(run.index, run.first.previous());
        }
        self.add((run, file));
    }

    /// Prepares the rebuild of a damaged run, and abandons the merge that reads it.
    pub(crate) fn begin_rebuild(&mut self, damaged: Run) -> Rebuild {
        self.merges.retain(|merge| !merge.inputs.contains(&damaged));
        Rebuild::new(&self.directory, damaged)
    }

    /// Replaces a damaged run with the result of its rebuild.
    ///
    /// # Errors
    /// Fails if the new file cannot be synced.
    pub(crate) fn finish_rebuild(
        &mut self,
        damaged: Run,
        (run, file): FinishedRun,
    ) -> Result<(), StoreError> {
        // Sync now, because the last checkpoint may already list this name, so that the next one would not sync it (R64).
        file.as_ref().map_or(Ok(()), |file| file.sync())?;
        self.directory.sync()?;
        let has_same_name = file.is_some() && run.first == damaged.first;
        self.replace(&[damaged], (run, file));
        if has_same_name {
            self.retired.remove(&damaged);
        }
        // Older runs may have turned out to be pruned.
        self.merges.retain(|merge| merge.inputs.iter().all(|input| self.runs.manifest.has(input)));
        self.plan()
    }

    /// Starts to drop the index entries of the blocks below `first`.
    ///
    /// # Errors
    /// Fails if a file that must be rewritten cannot be read.
    pub(crate) fn prune(&mut self, first: Height) -> Result<(), StoreError> {
        self.first_kept = first;
        self.plan()
    }

    /// Makes the indexes of `level` that have no run (sorted file) yet begin at the height `first`.
    pub(crate) fn begin_at(&mut self, first: Height, level: IndexLevel) {
        for index in Index::ALL {
            if index.is_kept(level) && self.runs.manifest.last(index) == Height::ZERO {
                self.retire_up_to(index, first.previous());
            }
        }
    }

    fn removable(&self) -> impl Iterator<Item = Run> {
        let is_needed = |run| self.durable.has(run) && !StoreBug::RunRemovedBeforeCheckpoint.is_injected();
        let unneeded =
            self.retired.iter().filter(move |(run, file)| file.strong_count() == 0 && !is_needed(run));
        unneeded.map(|(run, _)| *run)
    }

    fn remove_unneeded(&mut self) -> Result<(), StoreError> {
        for run in self.removable().collect::<Vec<_>>() {
            self.directory.remove(&run)?;
            self.retired.remove(&run);
        }
        Ok(())
    }

    /// Checks whether [`Self::work`] has any index files to merge or remove.
    pub(crate) fn is_busy(&self) -> bool {
        !self.merges.is_empty() || self.removable().next().is_some()
    }

    /// Checks whether a store checkpoint would release enough replaced index files to be worth taking early.
    pub(crate) fn is_checkpoint_due(&self) -> bool {
        self.retired.keys().map(Run::live_bytes).sum::<u64>() >= RECLAIM_BYTES
    }

    /// Advances every merge of index runs (sorted index files) by at most `max` entries, passes the current
    /// runs to `publish`, and removes the files that are no longer needed. Merges keep pace if `max` is the
    /// number of entries that batches add in the same time.
    ///
    /// # Errors
    /// Fails if a file cannot be read or written.
    pub(crate) fn work(&mut self, max: usize, publish: impl FnOnce(&Arc<RunSet>)) -> Result<(), StoreError> {
        self.abandon_merges_without_room();
        let mut is_any_done = false;
        for at in (0..self.merges.len()).rev() {
            is_any_done |= self.step(at, max)?;
        }
        if is_any_done {
            self.plan()?;
        }
        publish(&self.runs);
        self.remove_unneeded()
    }

    /// Syncs the new index files, takes a checkpoint of the store that lists the current ones, and removes
    /// the replaced files.
    ///
    /// # Errors
    /// Fails if anything cannot be synced.
    pub(crate) fn checkpoint(
        &mut self,
        store: &dyn Store,
        applied: StoreCheckpoint,
    ) -> Result<(), StoreError> {
        let new: Vec<_> = self.runs.files.values().filter(|file| !self.durable.has(&file.run)).collect();
        if !new.is_empty() {
            if !StoreBug::RunNotSynced.is_injected() {
                new.iter().try_for_each(|file| file.sync())?;
            }
            self.directory.sync()?;
        }
        store.checkpoint(applied, &self.runs.manifest)?;
        self.durable.clone_from(&self.runs.manifest);
        self.remove_unneeded()
    }
}

/// Divides consecutive index runs into their merge levels, the oldest first. A damaged run is not merged, so newer
/// runs can reach a higher level than it has. It then counts as a run of their level.
fn levels(mut runs: &[Run]) -> Vec<&[Run]> {
    let mut levels = Vec::new();
    while let Some(newest) = runs.last() {
        let start = runs.iter().rposition(|run| run.level > newest.level).map_or(0, |at| at + 1);
        let (older, level) = runs.split_at(start);
        levels.insert(0, level);
        runs = older;
    }
    levels
}

/// Returns the inputs and the output of each merge that is due among the index runs (sorted index files) of
/// one merge level, the preferred one first. The oldest run alone is rewritten if enough of its heights lie
/// below `first_kept`. `level` must not be empty.
fn due_merges(level: &[Run], first_kept: Height) -> impl Iterator<Item = (&[Run], Run)> {
    let oldest = level[0];
    let first = oldest.first.max(first_kept);
    let merge = level.get(..MERGED_RUNS).map(|inputs| {
        let highest = inputs.iter().map(|run| run.level).fold(0, u8::max);
        (inputs, Run { first, last: inputs[MERGED_RUNS - 1].last, level: highest + 1, ..oldest })
    });
    let pruned_heights = first.0 - oldest.first.0;
    let rewrite = (pruned_heights.saturating_mul(PRUNED_SHARE) > oldest.last.0 - oldest.first.0)
        .then(|| (&level[..1], Run { first, ..oldest }));
    merge.into_iter().chain(rewrite)
}
