//! Verifies a complete new journal, and puts it in the place of the old one. Its directory's name records the step, which
//! can be repeated.
//!
//! The new journal, or *successor*, has older blocks that were fetched from peers, and then the ledger's own. Its directory
//! is named `merged` once it is complete and durable, and `moving` once the old segments are removed.

use super::{MERGED, MOVING, abandon, discard};
use crate::data_directory::{journal_directory, store_directory};
use crate::error::{LedgerError, damaged};
use crate::file_io::{failed, remove_directory};
use crate::journal_records::{decode_front, first_commit, is_commit, starts_above};
use crate::snapshot::{Kind, SnapshotCatalog};
use crate::store::SledStore;
use quorate_journal::{DamageScan, Disk, FsDisk, Owner, Position, Reader, segment_number};
use quorate_types::genesis::GenesisState;
use quorate_types::{BlockHash, Height};
use std::fs;
use std::io::{self, ErrorKind};
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

/// The height and the hash of a committed block.
type Commit = (Height, BlockHash);

/// Checks whether the replacement of the journal in `directory` has begun and not ended. Its segments may then be incomplete.
pub(crate) fn is_replacing(directory: &Path) -> bool {
    is_directory(&directory.join(MERGED)) || is_directory(&directory.join(MOVING))
}

/// Replaces the journal of a data directory if [`merge`](super::merge) has completed its successor, and removes the store, which
/// holds positions in the old journal. A successor that fails verification is discarded. The ledger must not be open.
pub(crate) fn replace_journal(data: &Path, genesis: &GenesisState) -> Result<(), LedgerError> {
    let directory = journal_directory(data);
    if !is_replacing(&directory) {
        return Ok(());
    }
    let _lock = FsDisk.lock(&directory.join("lock")).map_err(|error| match error.kind() {
        ErrorKind::WouldBlock => LedgerError::Locked(directory.clone()),
        _ => failed(&directory)(error),
    })?;
    let catalog = SnapshotCatalog::open_with(Arc::new(FsDisk), &directory, genesis)?;
    let merged = directory.join(MERGED);
    let moving = directory.join(MOVING);
    if is_directory(&merged) {
        if let Some(error) = reason_to_keep(&directory, &merged, &catalog)? {
            return abandon(&merged, &error);
        }
        let store = store_directory(data);
        SledStore::delete(&store).map_err(failed(&store))?;
        // The journal may be on another file system.
        FsDisk.sync_dir(data).map_err(failed(data))?;
        remove_segments(&directory, &merged, &moving).map_err(failed(&directory))?;
    }
    move_segments(&moving, &directory).map_err(failed(&moving))?;
    // If the new journal's start is unreadable by now, the fetched blocks count as pruned, and are fetched again.
    if let Some(journal) = read(&directory, &catalog)?
        && let Ok(first) = fetched_start(&journal, &catalog)
    {
        catalog.lower_first(first)?;
    }
    discard(&catalog)?;
    remove_directory(&moving)?;
    FsDisk.sync_dir(&directory).map_err(failed(&directory))
}

/// Returns the reason why the old journal in `directory` must stay, if there is one. Fails if the old journal is unreadable.
fn reason_to_keep(
    directory: &Path,
    merged: &Path,
    catalog: &SnapshotCatalog,
) -> Result<Option<LedgerError>, LedgerError> {
    let Some(old) = read(directory, catalog)? else { return Ok(None) };
    let Err(error) = verify(merged, last_commit(&old)?, catalog) else { return Ok(None) };
    // After a crash during the removal of the old segments, even a damaged successor has more blocks.
    let has_segments = !segment_names(merged).map_err(failed(merged))?.is_empty();
    let is_too_late = has_segments && starts_above(&old, catalog.first())?;
    Ok((!is_too_late).then_some(error))
}

/// Reads the whole successor, and checks that it reaches the old journal's last commit and that a store can be rebuilt.
fn verify(merged: &Path, old_last: Option<Commit>, catalog: &SnapshotCatalog) -> Result<(), LedgerError> {
    let incomplete = || damaged(catalog.first(), "the new journal lacks blocks of the old one");
    let successor = read(merged, catalog)?.ok_or_else(incomplete)?;
    fetched_start(&successor, catalog)?;
    let last = last_commit_from(&successor, successor.first())?.ok_or_else(incomplete)?;
    // The old journal ends earlier if no block has followed a state sync.
    if last.0.next() < catalog.first() || old_last.is_some_and(|old| old != last && old.0 >= last.0) {
        return Err(incomplete());
    }
    catalog.check(&mut || ControlFlow::Continue(()))?;
    if catalog.cannot_rebuild_state() { Err(catalog.no_snapshot()) } else { Ok(()) }
}

/// Opens a journal without changing it. Returns `None` if it has no segments.
fn read(directory: &Path, catalog: &SnapshotCatalog) -> Result<Option<Reader>, LedgerError> {
    if segment_names(directory).map_err(failed(directory))?.is_empty() {
        return Ok(None);
    }
    Ok(Some(DamageScan::open_unlocked(Arc::new(FsDisk), directory, Owner::Chain(catalog.chain()))?))
}

/// Returns the height of the lowest fetched block. Fails unless the journal starts with it.
fn fetched_start(journal: &Reader, catalog: &SnapshotCatalog) -> Result<Height, LedgerError> {
    let lowest = catalog.directory.list(Kind::Blocks)?.first().copied().map(Height);
    first_commit(journal)?
        .filter(|first| Some(*first) == lowest)
        .ok_or_else(|| damaged(catalog.first(), "the new journal does not start with the fetched blocks"))
}

/// Returns a journal's last commit, and reads as few segments as possible.
fn last_commit(journal: &Reader) -> Result<Option<Commit>, LedgerError> {
    let segments = (journal.first().segment..=journal.end().segment).rev();
    segments.map(Position::start_of).find_map(|from| last_commit_from(journal, from).transpose()).transpose()
}

/// Reads all records from a position on, and returns the last commit among them.
fn last_commit_from(journal: &Reader, from: Position) -> Result<Option<Commit>, LedgerError> {
    let mut last = None;
    for entry in journal.scan(from) {
        let entry = entry?;
        if is_commit(entry.kind) {
            last = Some(decode_front(&entry.payload, entry.position)?);
        }
    }
    Ok(last)
}

/// Checks for a directory without following a link, which an intruder may have planted.
fn is_directory(path: &Path) -> bool {
    path.symlink_metadata().is_ok_and(|found| found.is_dir())
}

/// Returns the names of the segments in a directory, in ascending order.
fn segment_names(directory: &Path) -> io::Result<Vec<String>> {
    let mut names = FsDisk.list(directory)?;
    names.retain(|name| segment_number(name).is_some());
    names.sort_unstable();
    Ok(names)
}

/// Durably removes the old segments, and then records that by renaming `merged` to `moving`.
fn remove_segments(directory: &Path, merged: &Path, moving: &Path) -> io::Result<()> {
    segment_names(directory)?.into_iter().try_for_each(|name| fs::remove_file(directory.join(name)))?;
    FsDisk.sync_dir(directory)?;
    fs::rename(merged, moving)?;
    FsDisk.sync_dir(directory)
}

fn move_segments(from: &Path, to: &Path) -> io::Result<()> {
    segment_names(from)?.into_iter().try_for_each(|name| fs::rename(from.join(&name), to.join(&name)))?;
    FsDisk.sync_dir(to)
}
