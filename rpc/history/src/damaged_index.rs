//! Keeps a previous index from which a rebuild could not take the oldest state of a pruned ledger.
//!
//! Nothing else has that history, and a copy of one file may repair it. The index therefore stays in a subdirectory of
//! `damaged/` until the history is complete again, pruning has passed the gap, or the operator removes it.

use crate::Options;
use crate::old_index::{self, is_directory};
use crate::store::{self, Coverage, has_runs};
use quorate_ledger::Reader;
use quorate_types::Height;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

/// The name of the subdirectory of the index that holds the damaged indexes.
pub const DAMAGED_DIRECTORY: &str = "damaged";

/// Keeps the previous index if it has history of retained blocks that a new index will lack, because its first state is
/// at height `floor`.
pub(crate) fn keep(options: &Options, reader: &Reader, floor: Height) -> io::Result<()> {
    let old = options.directory.join(old_index::NAME);
    let first_block = reader.snapshot_catalog().first_retained();
    let has_more = |coverage: Coverage| {
        coverage.history
            && coverage.chain == reader.chain()
            && coverage.floor < floor
            && coverage.durable >= Some(first_block)
    };
    if !options.history
        || floor <= first_block
        || old_index::must_stay(&old, options, reader)
        || !store::recorded_coverage(&old).map_or_else(|| has_runs(&old), has_more)
    {
        return Ok(());
    }
    let damaged = options.directory.join(DAMAGED_DIRECTORY);
    let target = damaged.join(floor.to_string());
    // An index that was kept earlier already has the history before this height.
    if target.symlink_metadata().is_ok() {
        return Ok(());
    }
    fs::create_dir_all(&damaged)?;
    fs::rename(old, &target)?;
    tracing::error!(
        kept = %target.display(),
        "the previous index cannot supply its oldest state, so the history starts at height {floor}. Check the disk"
    );
    File::open(damaged)?.sync_all()?;
    File::open(&options.directory)?.sync_all()
}

/// Marks the damaged indexes in `directory` as possibly forged. [`set_aside`](crate::set_aside) marks the previous
/// index in the same way, and the operator may replace that with one of these.
/// Returns the subdirectory that holds them, if there is one.
///
/// # Errors
/// Fails if that subdirectory cannot be read or written.
pub fn distrust_damaged(directory: &Path) -> io::Result<Option<PathBuf>> {
    let damaged = directory.join(DAMAGED_DIRECTORY);
    if !is_directory(&damaged) {
        return Ok(None);
    }
    for entry in fs::read_dir(&damaged)? {
        let kept = entry?.path();
        if is_directory(&kept) {
            old_index::distrust(&kept)?;
        }
    }
    Ok(Some(damaged))
}

/// Removes the damaged indexes once the index with `coverage` has no gap, or the history is turned off. Returns whether
/// any is kept.
pub(crate) fn review(options: &Options, coverage: Coverage, first_block: Height) -> bool {
    let damaged = options.directory.join(DAMAGED_DIRECTORY);
    if !is_directory(&damaged) {
        return false;
    }
    let is_whole = coverage.history && coverage.durable.is_some() && coverage.floor <= first_block;
    if is_whole || (options.deletes_history && !options.history) {
        // The next review repeats a failed removal.
        let _ = fs::remove_dir_all(damaged);
        return false;
    }
    true
}
