//! Index runs (sorted sets of index entries) that releases before 0.5 kept in [`Table::Runs`], and their
//! migration to files.
//!
//! A row of that table is one page. Its key is the run's name, followed by the page's first key except in the first page.
//! Its value is 1 and the first key of the next page, or 0 in the last page, followed by the keys and values.
//!
//! The rows are removed only after all run files are durable (rule R66 in `docs/internals/protocol.md`).

use super::build::RunBuilder;
use super::file::{EntryVisitor, RunFile};
use crate::error::StoreError;
use crate::store::{Run, RunDirectory, Store, StoreBug, Table};
use std::sync::Arc;

/// A key that is greater than the key of every row in the database table in which releases before 0.5 kept
/// their index runs.
const END: [u8; 80] = [u8::MAX; 80];
/// Number of rows of the old index table that are read at once, to be removed after the migration to files.
const REMOVED_ROWS: usize = 64;
/// Number of index entries that are migrated to files between two progress messages.
const PROGRESS_ENTRIES: u64 = 1 << 22;

/// Visits the entries of an index run in ascending order, whether it is in a file or still in database rows. It changes
/// nothing, so the tools can use it on a store that has not been migrated.
///
/// # Errors
/// Fails if the run is damaged or incomplete, or if `visit` fails.
pub(crate) fn walk(store: &dyn Store, run: &Run, visit: EntryVisitor<'_>) -> Result<(), StoreError> {
    if store.get(Table::Runs, &run.name())?.is_some() {
        walk_rows(store, run, visit)
    } else {
        RunFile::open(&RunDirectory::of(store)?, *run)?.walk(visit)
    }
}

/// Visits the entries of an index run that is still in database rows, as releases before 0.5 kept it, in
/// ascending order.
pub(super) fn walk_rows(store: &dyn Store, run: &Run, visit: EntryVisitor<'_>) -> Result<(), StoreError> {
    let damaged = || StoreError::Failed(format!("a page of {run} is missing or damaged"));
    let (key_bytes, value_bytes) = run.index.widths();
    let mut first_key = Some(Vec::new());
    let mut left = run.entries;
    while let Some(key) = first_key.take() {
        let row = store.get(Table::Runs, &[&run.name()[..], &key].concat())?.ok_or_else(damaged)?;
        let (next, entries) = match row.split_first() {
            Some((0, entries)) => (None, entries),
            Some((1, rest)) if rest.len() > key_bytes => (Some(&rest[..key_bytes]), &rest[key_bytes..]),
            _ => return Err(damaged()),
        };
        for entry in entries.chunks(key_bytes + value_bytes) {
            left =
                left.checked_sub(1).filter(|_| entry.len() == key_bytes + value_bytes).ok_or_else(damaged)?;
            visit(&entry[..key_bytes], &entry[key_bytes..])?;
        }
        first_key = next.map(<[u8]>::to_vec);
    }
    if left == 0 { Ok(()) } else { Err(damaged()) }
}

/// Copies each index run of the last store checkpoint from database rows to a durable file, and keeps the
/// complete files of an earlier attempt.
///
/// # Errors
/// Fails if the rows are damaged or a file cannot be written. The rows are unchanged in either case.
pub(crate) fn copy_to_files(store: &dyn Store) -> Result<(), StoreError> {
    let directory = RunDirectory::of(store)?;
    let manifest = store.manifest();
    directory.keep_only(&manifest)?;
    let total: u64 = manifest.stored().map(|run| run.entries).sum();
    tracing::info!(entries = total, "migrating the state store: copying the indexes to files");
    let mut done = 0;
    for run in manifest.stored() {
        let mut file = complete_file(&directory, run)?;
        if file.is_none() {
            let mut build = RunBuilder::new(&directory, *run);
            walk_rows(store, run, &mut |key, value| {
                let entries = done + build.run.entries + 1;
                if entries.is_multiple_of(PROGRESS_ENTRIES) {
                    tracing::info!(
                        entries,
                        of = total,
                        "migrating the state store: copying the indexes to files"
                    );
                }
                build.push(key, value)
            })?;
            file = build.finish()?.1;
        }
        if !StoreBug::OldRunsDroppedBeforeSync.is_injected() {
            file.map_or(Ok(()), |file| file.sync())?;
        }
        done += run.entries;
    }
    directory.sync()
}

/// Returns the file of an index run if all its pages are intact.
fn complete_file(directory: &RunDirectory, run: &Run) -> Result<Option<Arc<RunFile>>, StoreError> {
    let read = RunFile::open(directory, *run).and_then(|file| file.walk(&mut |_, _| Ok(())).map(|()| file));
    // A file that merely cannot be read now may be the only copy, so it must not be overwritten.
    if directory.refusal().is_some() { read.map(Some) } else { Ok(read.ok()) }
}

/// Moves the index runs (sorted sets of index entries) of any store from database rows to files, if it still
/// has such rows. A node's own store is migrated earlier, in a way that also shrinks its database.
///
/// # Errors
/// Fails if the rows are damaged or anything cannot be written. The next call continues the migration.
pub(crate) fn migrate(store: &dyn Store) -> Result<(), StoreError> {
    let rows = || store.range(Table::Runs, &[], &END, REMOVED_ROWS);
    let mut batch = rows()?;
    let Some(applied) = store.applied().filter(|_| !batch.is_empty()) else { return Ok(()) };
    copy_to_files(store)?;
    store.checkpoint(applied, &store.manifest())?;
    while !batch.is_empty() {
        batch.iter().try_for_each(|(key, _)| store.set(Table::Runs, key, None))?;
        batch = rows()?;
    }
    Ok(())
}

/// Moves the index runs of a store from files back to the database rows of releases before 0.5, so that tests
/// can migrate it.
///
/// # Errors
/// Fails if the store is damaged or cannot be written.
#[cfg(any(test, debug_assertions))]
pub fn move_runs_to_table(store: &dyn Store) -> Result<(), StoreError> {
    let directory = RunDirectory::of(store)?;
    let manifest = store.manifest();
    for run in manifest.stored() {
        let mut entries = Vec::new();
        RunFile::open(&directory, *run)?.walk(&mut |key, value| {
            entries.push([key, value].concat());
            Ok(())
        })?;
        let pages: Vec<_> = entries.chunks(8_192 / entries[0].len()).collect();
        let first_key = |at: usize| pages.get(at).map(|page| &page[0][..run.index.widths().0]);
        for (at, page) in pages.iter().enumerate() {
            let key = [&run.name()[..], first_key(at).filter(|_| at > 0).unwrap_or_default()].concat();
            let next = first_key(at + 1);
            let row = [&[u8::from(next.is_some())], next.unwrap_or_default(), &page.concat()].concat();
            store.set(Table::Runs, &key, Some(&row))?;
        }
    }
    store.applied().map_or(Ok(()), |applied| store.checkpoint(applied, &manifest))?;
    directory.keep_only(&crate::store::Manifest::default())?;
    directory.sync()
}
