//! Reading all entries of an index run (a sorted set of index entries), for tools that must not change the
//! store.

use super::file::{EntryVisitor, RunFile};
use super::legacy;
use crate::error::StoreError;
use crate::store::{Run, RunDirectory, Store, Table};

/// Visits the entries of an index run in ascending order, whether it is in a file or still in the database
/// rows of an older release.
///
/// # Errors
/// Fails if the run is damaged or incomplete, or if `visit` fails.
pub(crate) fn walk(store: &dyn Store, run: &Run, visit: EntryVisitor<'_>) -> Result<(), StoreError> {
    if store.get(Table::Runs, &run.name())?.is_some() {
        legacy::walk_rows(store, run, visit)
    } else {
        RunFile::open(&RunDirectory::of(store)?, *run)?.walk(visit)
    }
}
