//! Reading all entries of a run, for tools that must not change the store.

use super::file::{RunFile, Visit};
use super::legacy;
use crate::error::StoreError;
use crate::store::{Run, RunDirectory, Store, Table};

/// Visits the entries of a run in ascending order, whether it has been migrated to a file or not.
///
/// # Errors
/// Fails if the run is damaged or incomplete, or if `visit` fails.
pub(crate) fn walk(store: &dyn Store, run: &Run, visit: Visit<'_>) -> Result<(), StoreError> {
    if store.get(Table::Runs, &run.name())?.is_some() {
        legacy::walk_rows(store, run, visit)
    } else {
        RunFile::open(&RunDirectory::of(store)?, *run)?.walk(visit)
    }
}
