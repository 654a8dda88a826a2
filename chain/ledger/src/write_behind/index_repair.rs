//! Rebuilds damaged index runs (files of sorted index entries) from the journal, while the ledger stays in use.
//!
//! A read that meets damage marks the run. The marks are not stored, because reads find the damage again after a
//! restart. The smallest run is rebuilt first. One that waits for disk space or for a block holds up no other.

use crate::error::{LedgerError, StoreError};
use crate::index_runs::{Rebuild, Writer};
use crate::journal_records::{read_body, read_commit};
use crate::options::IndexLevel;
use crate::shared::Shared;
use crate::state_and_index_updates::{BlockPlace, RunKey, RunValue, hash_entry, run_entries};
use crate::store::{Index, Run};
use quorate_types::Height;
use std::collections::BTreeMap;

/// The work of looking up one block, as a number of index entries that take as long.
const BLOCK_WORK: usize = 16;
/// Number of transaction bytes that take as long to read as one index entry takes to add.
const WORK_BYTES: usize = 256;

/// The rebuilds of a ledger's damaged index runs.
#[derive(Debug, Default)]
pub(super) struct IndexRepair(BTreeMap<Run, Job>);

#[derive(Debug)]
struct Job {
    rebuild: Rebuild,
    /// The reason why the last step had to wait, if it did.
    obstacle: Option<String>,
}

/// The outcome of one step of a rebuild.
enum Step {
    Advanced,
    Finished,
    /// The reason for the health report, which names no file, and its details for the log.
    Waits(String, Option<LedgerError>),
}

impl IndexRepair {
    /// Advances one rebuild by the work of about `max` entries. Returns `false` if no run is damaged, or if all
    /// rebuilds have to wait.
    pub(super) fn step(
        &mut self,
        shared: &Shared,
        runs: &mut Writer,
        max: usize,
    ) -> Result<bool, StoreError> {
        let has_advanced = self.advance_any(shared, runs, max)?;
        *shared.index_obstacle.lock() = self.0.values().find_map(|job| job.obstacle.clone());
        Ok(has_advanced)
    }

    fn advance_any(&mut self, shared: &Shared, runs: &mut Writer, max: usize) -> Result<bool, StoreError> {
        for run in self.update_jobs(shared, runs) {
            // A job that fails is dropped, which removes its files.
            let Some(mut job) = self.0.remove(&run) else { continue };
            match advance(shared, runs, run, &mut job.rebuild, max)? {
                Step::Advanced => {
                    self.0.insert(run, Job { obstacle: None, ..job });
                    return Ok(true);
                }
                Step::Finished => {
                    tracing::info!(file = %run, "rebuilt a damaged index file");
                    return Ok(true);
                }
                Step::Waits(cause, error) => {
                    if job.obstacle.as_ref() != Some(&cause) {
                        let error = error.map(tracing::field::display);
                        tracing::warn!(file = %run, cause, error, "the rebuild of a damaged index file has to wait");
                    }
                    self.0.insert(run, Job { obstacle: Some(cause), ..job });
                }
            }
        }
        Ok(false)
    }

    /// Keeps one job for each damaged run. Returns those runs in the order in which to try them.
    fn update_jobs(&mut self, shared: &Shared, runs: &mut Writer) -> Vec<Run> {
        let damaged: BTreeMap<_, _> =
            runs.runs().damaged().map(|(run, what)| (run, what.to_owned())).collect();
        // Pruning may have removed a damaged run.
        self.0.retain(|run, _| damaged.contains_key(run));
        for (run, what) in damaged {
            self.0.entry(run).or_insert_with(|| {
                tracing::warn!(what, "an index file is damaged, so it is being rebuilt from the journal");
                shared.repair.lock().files_found += 1;
                Job { rebuild: runs.begin_rebuild(run), obstacle: None }
            });
        }
        let mut order: Vec<_> = self.0.keys().copied().collect();
        order.sort_by_key(|run| run.entries);
        order
    }
}

fn advance(
    shared: &Shared,
    runs: &mut Writer,
    run: Run,
    rebuild: &mut Rebuild,
    max: usize,
) -> Result<Step, StoreError> {
    if let Some(needed) = rebuild.yield_space() {
        let cause = format!("the rebuild needs {} MiB of free disk space", needed.div_ceil(1024 * 1024));
        return Ok(Step::Waits(cause, None));
    }
    let mut work = 0;
    while let Some(height) = rebuild.wanted(shared.catalog.first()) {
        if work > max {
            return Ok(Step::Advanced);
        }
        match shared.read_block(height, |place| BlockEntries::read(shared, run.index, height, place)) {
            Ok(Some(block)) => {
                work += block.work;
                let own = block.entries.iter().filter(|(key, _)| key.index == run.index);
                rebuild.add_block(own.map(|(key, value)| (key.key.as_slice(), value.as_slice())));
            }
            Ok(None) if height < shared.catalog.first() => {}
            unread => return Ok(Step::Waits(format!("block {height} cannot be read"), unread.err())),
        }
    }
    let Some(built) = rebuild.work(max, shared.catalog.first())? else { return Ok(Step::Advanced) };
    runs.finish_rebuild(run, built)?;
    Ok(Step::Finished)
}

/// The index entries of one block.
struct BlockEntries {
    entries: Vec<(RunKey, RunValue)>,
    /// The work of reading the block, as a number of entries.
    work: usize,
}

impl BlockEntries {
    /// Computes a block's entries for `index`, and possibly for other indexes.
    fn read(shared: &Shared, index: Index, height: Height, place: BlockPlace) -> Result<Self, LedgerError> {
        if index == Index::Hashes {
            return Ok(Self { entries: vec![hash_entry(place.hash, height)], work: BLOCK_WORK });
        }
        // A pruned node cannot repair every commit, so only the index that needs the receipts waits for them.
        let commit =
            (index == Index::History).then(|| read_commit(&shared.journal, place.commit)).transpose()?;
        let block = read_body(&shared.journal, place.body)?;
        if commit.as_ref().is_some_and(|commit| commit.block != place.hash) || block.hash() != place.hash {
            let what = "the journal holds a different block than the index expects".to_owned();
            return Err(LedgerError::Damaged { height, what });
        }
        let entries = match commit {
            Some(commit) => run_entries(place.hash, &block, &commit.receipts, IndexLevel::Full),
            None => run_entries(place.hash, &block, &[], IndexLevel::Tx),
        };
        let bytes: usize = block.transactions.iter().map(|transaction| transaction.bytes().len()).sum();
        Ok(Self { work: BLOCK_WORK + entries.len() + bytes / WORK_BYTES, entries })
    }
}
