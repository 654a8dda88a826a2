//! The last step of moving the index runs (sorted sets of index entries) from sled to files. It replaces
//! sled's directory by a copy without their table.
//!
//! sled does not shrink when rows are removed, so the remaining tables are copied to `sled.new`. The old directory stays valid
//! until that copy and the run files are durable (rule R66 in `docs/internals/protocol.md`). Replacing the checkpoint file
//! `applied` then commits the migration. An opening removes the copy if it finds the old `applied`, and puts the copy in
//! place if it finds the new one.

use super::files::{self, CheckpointFile, found};
use super::{LOG, OpenError, PAGES, SLED, SledStore, cache_accounting};
use crate::error::{NoRoomToMigrate, StoreError};
use crate::store::{Store, Table, guarded};
use quorate_journal::{Disk, FsDisk};
use std::fs::{self, File};
use std::io;
use std::path::Path;

/// The directory name of the temporary store into which the migration of indexes to files copies the other
/// tables.
pub(super) const SCRATCH: &str = "migration";
/// The name of the complete copy of sled's directory, which replaces the original once the indexes have moved
/// to files.
pub(super) const COPY: &str = "sled.new";
/// Cache size of the temporary store into which a migration copies the database. Keys arrive in order, so it
/// needs few pages.
const SCRATCH_CACHE_BYTES: u64 = 8 * 1024 * 1024;
/// Number of copied rows between two progress messages.
const PROGRESS_ROWS: u64 = 250_000;
/// Bytes that sled's files take for each byte of a copied row, at most. sled rewrites a node several times while it grows.
const COPY_FACTOR: u64 = 4;
/// Free bytes that the migration of indexes from sled to files needs beyond its estimate, for sled's open
/// segments, dead blobs and snapshot.
const MARGIN_BYTES: u64 = 64 * 1024 * 1024;

/// Returns the names of the tables that are copied to the new database when the indexes move from sled to
/// files.
fn copied_tables() -> impl Iterator<Item = &'static str> {
    Table::ALL.into_iter().filter(|table| *table != Table::Runs).map(Table::name).chain([PAGES, LOG])
}

/// Finishes a migration of the indexes from sled to files that was committed, or removes the remains of one
/// that was not.
pub(super) fn finish_or_undo(directory: &Path, content: &CheckpointFile) -> io::Result<()> {
    found(fs::remove_dir_all(directory.join(SCRATCH)))?;
    let copy = directory.join(COPY);
    if !copy.try_exists()? {
        return Ok(());
    }
    let sync = || File::open(directory)?.sync_all();
    // A process that was killed may have replaced `applied` without making that durable.
    sync()?;
    if content.has_run_files {
        found(fs::remove_dir_all(directory.join(SLED)))?;
        sync()?;
        fs::rename(copy, directory.join(SLED))?;
    } else {
        fs::remove_dir_all(copy)?;
    }
    sync()
}

impl SledStore {
    /// Checks whether `directory` holds a database, including one whose migration was interrupted.
    pub(crate) fn exists_in(directory: &Path) -> bool {
        [SLED, COPY].iter().any(|name| directory.join(name).is_dir())
    }

    /// Moves the index runs (sorted sets of index entries) to files if the last checkpoint still has them in
    /// sled. `copy_runs` must write their files durably.
    pub(crate) fn migrated(
        self,
        cache_bytes: u64,
        copy_runs: impl FnOnce(&dyn Store) -> Result<(), StoreError>,
    ) -> Result<Self, OpenError> {
        let old = self.checkpoint_file.lock().clone();
        if old.has_run_files || old.checkpoint.is_none() || self.damaged().is_some() {
            return Ok(self);
        }
        let copied = self.check_space();
        let copied =
            copied.and_then(|()| guarded(|| copy_runs(&self)).map_err(|error| self.open_error(error)));
        let copied = copied.and_then(|()| self.copy_database());
        let directory = self.directory.clone();
        let runs = self.runs.path().to_path_buf();
        drop(self);
        if let Err(OpenError::Refused(error)) = &copied {
            tracing::error!(
                %error,
                "cannot migrate the state store, so its indexes are left unchanged. The migration needs free disk space \
                 for one compact copy of the store, and starts again at the next start"
            );
            // The disk may be full, so give the space back. Whatever stays is removed by the next attempt.
            let _ = (finish_or_undo(&directory, &old), fs::remove_dir_all(runs));
        }
        copied?;
        files::check_unlocked(&directory.join(SLED))?;
        files::write_checkpoint_file(&directory, &CheckpointFile { has_run_files: true, ..old })?;
        let store = Self::try_open(&directory, cache_bytes)?;
        tracing::info!("migrated the state store");
        Ok(store)
    }

    /// Fails with a full-disk error if the migrated index files and the copy of the database would not fit on
    /// the disk.
    fn check_space(&self) -> Result<(), OpenError> {
        // If the free space is unknown, the migration runs until a write fails.
        let free = FsDisk.free_bytes(&self.directory).unwrap_or(u64::MAX);
        let entries = self.manifest().stored().fold(0, |sum, run| run.live_bytes().saturating_add(sum));
        // Inner pages, headers and padding add less than a sixteenth to the entries.
        let beside_copy = entries.saturating_add(entries / 16 + MARGIN_BYTES);
        // This bound saves reading all rows when there is plenty of space.
        if free >= beside_copy.saturating_add(self.database_bytes()) {
            return Ok(());
        }
        let needed = beside_copy.saturating_add(self.copy_bytes().map_err(|error| self.open_error(error))?);
        if free >= needed {
            return Ok(());
        }
        Err(OpenError::Refused(io::Error::new(io::ErrorKind::StorageFull, NoRoomToMigrate { needed, free })))
    }

    /// Estimates the size of the database copy that the migration makes, which is assumed to be no larger
    /// than the database.
    pub(super) fn copy_bytes(&self) -> Result<u64, StoreError> {
        let mut bytes = 0;
        for table in copied_tables() {
            self.visit_rows(table, |key, value| {
                bytes += (key.len() + value.len()) as u64;
                Ok(())
            })?;
        }
        Ok((bytes * COPY_FACTOR).min(self.database_bytes()))
    }

    /// Writes a durable copy of all sled tables except the one whose index entries move to files.
    fn copy_database(&self) -> Result<(), OpenError> {
        let scratch = self.directory.join(SCRATCH);
        let target = Self::try_open(&scratch, SCRATCH_CACHE_BYTES)?;
        let copied = copied_tables().try_for_each(|table| self.copy_table(table, &target));
        copied
            .and_then(|()| target.sync())
            .map_err(|error| target.refusal().map_or_else(|| self.open_error(error), OpenError::Refused))?;
        drop(target);
        files::check_unlocked(&scratch.join(SLED))?;
        files::sync_directory(&scratch.join(SLED))?;
        fs::rename(scratch.join(SLED), self.directory.join(COPY))?;
        File::open(&scratch)?.sync_all()?;
        Ok(File::open(&self.directory)?.sync_all()?)
    }

    /// Copies the rows as they are stored, so that their checksums still reveal any damage.
    fn copy_table(&self, table: &str, target: &Self) -> Result<(), StoreError> {
        let mut rows = 0u64;
        self.visit_rows(table, |key, value| {
            if rows.is_multiple_of(PROGRESS_ROWS) {
                tracing::info!(table, rows, "migrating the state store: copying a table");
            }
            rows += 1;
            target.call(|| {
                target.write(table, key, Some(value.to_vec()))?;
                cache_accounting::written(target.table(table)?, key, value.len());
                // The floor is the recorded position up to which sled's log is durable.
                target.keep_floor()
            })
        })
    }

    /// Passes the key and the stored value of each row of a table to `visit`.
    pub(super) fn visit_rows(
        &self,
        table: &str,
        mut visit: impl FnMut(&[u8], &[u8]) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let tree = self.table(table)?;
        let mut rows = cache_accounting::scan(tree, &[]);
        while let Some((key, value)) =
            self.call(|| rows.next().transpose().map_err(|error| self.failed(error)))?
        {
            visit(&key, &value)?;
        }
        Ok(())
    }
}
