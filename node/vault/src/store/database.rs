//! Opens a vault's files, and runs transactions and queries.

use super::keys::{ID_BYTES, KeyFile};
use super::log::Log;
use crate::error::{Result, VaultError};
use borsh::BorshDeserialize;
use quorate_journal::FsDisk;
use quorate_types::codec::decode;
use rusqlite::{Connection, ErrorCode, Params, Row};
use std::cell::Cell;
use std::fs::{self, File, OpenOptions, Permissions};
use std::io::ErrorKind;
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;
use std::time::Duration;

/// The version of the database's format.
const FORMAT: i64 = 1;

/// The name of the file with which an operator lets the vault start once although the database and the key file
/// were not saved together.
pub(super) const ACCEPT_MISMATCH: &str = "accept-mismatch";

/// The SQLite settings. The exclusive lock keeps other processes out. Temporary data stays in memory, and the
/// page cache has 16 MiB.
const PRAGMAS: &str = "PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
    PRAGMA fullfsync = ON; PRAGMA secure_delete = ON; PRAGMA temp_store = MEMORY; PRAGMA cache_size = -16384;";

/// The open files of a vault. All changes happen between [`Self::begin`] and [`Self::commit`].
pub(crate) struct Store {
    pub(super) database: Connection,
    pub(super) keys: KeyFile,
    log: Log,
    directory: File,
    /// Whether a commit currently syncs the database's log.
    is_durable: bool,
    /// Whether the current transaction has added keys, or found that the key file and the database have different *stamps*,
    /// the random values that show that they were saved together (`pairing.rs`). It stays set if that transaction fails.
    pub(super) needs_stamp: Cell<bool>,
    /// Whether the operator has created [`ACCEPT_MISMATCH`], and the files have not been checked since.
    pub(super) accepts_mismatch: Cell<bool>,
    /// Whether the database's log may still contain the encrypted contents of a deleted record.
    pub(super) has_stale_log: Cell<bool>,
}

/// Returns the size of a file of the vault, or 0 if it does not exist.
fn size(directory: &Path, name: &str) -> Result<u64> {
    match fs::metadata(directory.join(name)) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(0),
        found => Ok(found?.len()),
    }
}

fn has_keys(directory: &Path) -> Result<bool> {
    Ok(size(directory, "record-keys")? > ID_BYTES)
}

fn database_is_lost() -> VaultError {
    let problem = "`records.sqlite` is missing or empty, but other files of the vault exist. Put it back, or move \
                   the vault's directory away so that the vault fetches its records from the other members";
    VaultError::Storage(problem.into())
}

/// Fails if the database is missing or empty, although other files show that it has existed. SQLite would delete
/// the log of a new database, and the vault would reuse all keys.
fn check_database_is_present(directory: &Path) -> Result<()> {
    // SQLite treats a file of one byte as empty too.
    let is_empty = size(directory, "records.sqlite")? <= 1;
    if is_empty && (size(directory, "records.sqlite-wal")? > 0 || has_keys(directory)?) {
        return Err(database_is_lost());
    }
    Ok(())
}

impl Store {
    /// Opens or creates the files in a directory that only this user can read.
    pub(crate) fn open(path: &Path) -> Result<Self> {
        FsDisk.create_dir_all_with_mode(path, 0o700)?;
        if fs::metadata(path)?.permissions().mode() & 0o077 != 0 {
            fs::set_permissions(path, Permissions::from_mode(0o700))?;
        }
        check_database_is_present(path)?;
        let file = path.join("records.sqlite");
        if !file.try_exists()? {
            // SQLite gives its log the permissions of the database.
            OpenOptions::new().write(true).create_new(true).mode(0o600).open(&file)?;
        }
        let database = Connection::open(&file)?;
        database.busy_timeout(Duration::ZERO)?;
        database.set_prepared_statement_cache_capacity(64);
        database.execute_batch(PRAGMAS).map_err(|error| match error.sqlite_error_code() {
            Some(ErrorCode::DatabaseBusy) => VaultError::Storage("another process is using it".into()),
            _ => error.into(),
        })?;
        match database.query_row("PRAGMA user_version", [], |row| row.get(0))? {
            // Another program, such as `sqlite3`, has replaced the lost database with one without tables.
            0 if has_keys(path)? => return Err(database_is_lost()),
            0 => {
                let schema = include_str!("schema.sql");
                database
                    .execute_batch(&format!("BEGIN; {schema} PRAGMA user_version = {FORMAT}; COMMIT;"))?;
            }
            FORMAT => {}
            other => {
                return Err(VaultError::Storage(format!(
                    "it has the format {other}. Install a newer release"
                )));
            }
        }
        let keys = KeyFile::open(&path.join("record-keys"))?;
        let log = Log::open(&path.join("records.sqlite-wal"), &database)?;
        let accepts_mismatch = fs::remove_file(path.join(ACCEPT_MISMATCH)).is_ok();
        let directory = File::open(path)?;
        directory.sync_all()?;
        Ok(Self {
            database,
            keys,
            log,
            directory,
            is_durable: true,
            needs_stamp: Cell::new(false),
            accepts_mismatch: Cell::new(accepts_mismatch),
            has_stale_log: Cell::new(true),
        })
    }

    /// Starts a transaction. A power loss can undo the last ones that are not `durable`, but only whole and in order.
    /// A transaction that stores contents must be `durable`, or the key file could get too far ahead of the database.
    pub(crate) fn begin(&mut self, durable: bool) -> Result<()> {
        if durable != self.is_durable {
            self.database.pragma_update(None, "synchronous", if durable { "FULL" } else { "NORMAL" })?;
            self.is_durable = durable;
        }
        self.log.repair()?;
        if self.needs_stamp.get() {
            // A crash could recover the failed commit from the log, after the key file has dropped its stamp.
            self.log.empty(&self.database)?;
            self.needs_stamp.set(false);
        }
        self.execute("BEGIN", [])
    }

    pub(crate) fn commit(&self) -> Result<()> {
        let committed = if self.needs_stamp.get() {
            debug_assert!(self.is_durable, "a transaction that adds keys must be durable");
            self.commit_with_stamp()
        } else {
            self.execute("COMMIT", [])
        };
        self.log.repair_after(committed)?;
        self.needs_stamp.set(false);
        // After a failure, as on a full disk, the next commit tries again.
        let _ = self.log.checkpoint_if_due(&self.database);
        Ok(())
    }

    /// Empties the database's log if it may contain deleted contents, so that a copy of their keys is of no use.
    /// Call it outside a transaction. After a failure, as on a full disk, the next call tries again.
    pub(crate) fn empty_stale_log(&self) {
        if self.has_stale_log.get() {
            self.has_stale_log.set(self.log.empty(&self.database).is_err());
        }
    }

    pub(crate) fn roll_back(&self) {
        // It fails if SQLite has already rolled back, as it does when the disk is full.
        let _ = self.execute("ROLLBACK", []);
    }

    /// Returns the free space of the vault's file system, in bytes.
    pub(crate) fn free_bytes(&self) -> Result<u64> {
        let space = rustix::fs::fstatvfs(&self.directory).map_err(std::io::Error::from)?;
        Ok(space.f_bavail.saturating_mul(space.f_frsize))
    }

    pub(super) fn execute(&self, sql: &str, params: impl Params) -> Result<()> {
        self.database.prepare_cached(sql)?.execute(params)?;
        Ok(())
    }

    pub(super) fn all<T>(
        &self,
        sql: &str,
        params: impl Params,
        read: impl Fn(&Row<'_>) -> Result<T>,
    ) -> Result<Vec<T>> {
        self.database.prepare_cached(sql)?.query_and_then(params, read)?.collect()
    }

    pub(super) fn first<T>(
        &self,
        sql: &str,
        params: impl Params,
        read: impl Fn(&Row<'_>) -> Result<T>,
    ) -> Result<Option<T>> {
        self.database.prepare_cached(sql)?.query_and_then(params, read)?.next().transpose()
    }
}

/// Converts a number to an SQLite integer, saturating at the maximum. A time beyond that range is never
/// reached anyway.
pub(super) fn integer(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

pub(super) fn number(row: &Row<'_>, column: usize) -> Result<Option<u64>> {
    Ok(row.get::<_, Option<i64>>(column)?.map(i64::cast_unsigned))
}

pub(super) fn decoded<T: BorshDeserialize>(row: &Row<'_>, column: usize) -> Result<Option<T>> {
    let bytes: Option<Vec<u8>> = row.get(column)?;
    bytes.map(|bytes| decode(&bytes).map_err(|_| damaged_row())).transpose()
}

pub(super) fn damaged_row() -> VaultError {
    VaultError::Storage("a row of its database is damaged".into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::SystemTime;

    #[test]
    fn the_log_is_written_again_after_opening_and_after_a_failed_commit() {
        let directory = tempfile::tempdir().unwrap();
        let mut store = Store::open(directory.path()).unwrap();
        let path = directory.path().join("records.sqlite-wal");
        let log = File::options().write(true).open(&path).unwrap();
        let take_was_written = || {
            let modified = log.metadata().unwrap().modified().unwrap();
            log.set_modified(SystemTime::UNIX_EPOCH).unwrap();
            modified != SystemTime::UNIX_EPOCH
        };
        let before = fs::read(&path).unwrap();
        take_was_written();
        for is_first in [true, false] {
            store.begin(true).unwrap();
            store.commit().unwrap();
            assert_eq!(take_was_written(), is_first);
        }
        // No transaction is open.
        store.commit().unwrap_err();
        assert!(take_was_written() && fs::read(&path).unwrap() == before);
    }

    #[test]
    fn the_log_is_emptied_after_a_failed_transaction_that_added_keys() {
        let directory = tempfile::tempdir().unwrap();
        let mut store = Store::open(directory.path()).unwrap();
        store.begin(true).unwrap();
        store.needs_stamp.set(true);
        store.roll_back();
        assert!(size(directory.path(), "records.sqlite-wal").unwrap() > 0);
        store.begin(true).unwrap();
        assert_eq!(size(directory.path(), "records.sqlite-wal"), Ok(0));
    }

    #[test]
    fn checkpoints_keep_the_log_short() {
        let directory = tempfile::tempdir().unwrap();
        let mut store = Store::open(directory.path()).unwrap();
        store.execute("CREATE TABLE filler (bytes BLOB)", []).unwrap();
        for _ in 0..12 {
            store.begin(false).unwrap();
            store.execute("INSERT INTO filler VALUES (zeroblob(1000000))", []).unwrap();
            store.commit().unwrap();
            assert!(size(directory.path(), "records.sqlite-wal").unwrap() < 6_000_000);
        }
    }
}
