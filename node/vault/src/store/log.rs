//! Runs the checkpoints of SQLite's write-ahead log, and repairs the log after a failed sync.
//!
//! A failed sync marks pages as clean that never reached the disk. SQLite keeps appending behind that gap, and its
//! recovery after a power loss would drop every later transaction. The log is therefore written again before its next use.

use crate::error::{Result, VaultError};
use rusqlite::Connection;
use std::cell::Cell;
use std::fs::{File, OpenOptions};
use std::os::unix::fs::FileExt;
use std::path::Path;

/// The size above which the log is copied into the database. The next write then shortens the log to this size.
const CHECKPOINT_BYTES: u64 = 4 * 1024 * 1024;
/// The number of bytes of the log that one write of a repair covers.
const REWRITE_BYTES: usize = 64 * 1024;

/// The write-ahead log of an open database. Use it only outside a transaction, or after a failed commit.
pub(super) struct Log {
    file: File,
    /// Whether a sync may have failed since the last repair.
    needs_repair: Cell<bool>,
}

impl Log {
    /// Opens the log of a database that this process has locked.
    pub(super) fn open(path: &Path, database: &Connection) -> Result<Self> {
        // SQLite's automatic checkpoints do not report a failed sync.
        database.execute_batch(&format!(
            "PRAGMA wal_autocheckpoint = 0; PRAGMA journal_size_limit = {CHECKPOINT_BYTES};"
        ))?;
        let file = OpenOptions::new().read(true).write(true).open(path)?;
        // A sync may have failed in an earlier process.
        Ok(Self { file, needs_repair: Cell::new(true) })
    }

    /// Writes the log's bytes again and syncs them, if a sync may have failed.
    pub(super) fn repair(&self) -> Result<()> {
        if !self.needs_repair.get() {
            return Ok(());
        }
        let length = self.file.metadata()?.len();
        for at in (0..length).step_by(REWRITE_BYTES) {
            let mut bytes = vec![0; (length - at).min(REWRITE_BYTES as u64) as usize];
            self.file.read_exact_at(&mut bytes, at)?;
            self.file.write_all_at(&bytes, at)?;
        }
        self.file.sync_all()?;
        self.needs_repair.set(false);
        Ok(())
    }

    /// Passes on the result of a statement that syncs the log. After an error, it repairs the log while the page cache
    /// still has its contents.
    pub(super) fn repair_after<T>(&self, result: Result<T>) -> Result<T> {
        if result.is_err() {
            self.needs_repair.set(true);
            // After a failure, the next transaction or checkpoint tries again first.
            let _ = self.repair();
        }
        result
    }

    /// Copies the log into the database if it has grown beyond [`CHECKPOINT_BYTES`].
    pub(super) fn checkpoint_if_due(&self, database: &Connection) -> Result<()> {
        if self.file.metadata()?.len() > CHECKPOINT_BYTES {
            self.checkpoint(database, "PRAGMA wal_checkpoint(PASSIVE)")?;
        }
        Ok(())
    }

    /// Copies the log into the database, and durably empties it.
    pub(super) fn empty(&self, database: &Connection) -> Result<()> {
        self.checkpoint(database, "PRAGMA wal_checkpoint(TRUNCATE)")?;
        Ok(self.file.sync_all()?)
    }

    fn checkpoint(&self, database: &Connection, sql: &str) -> Result<()> {
        self.repair()?;
        let is_blocked = database.query_row(sql, [], |row| row.get::<_, bool>(0));
        if self.repair_after(is_blocked.map_err(VaultError::from))? {
            return Err(VaultError::Storage("the log of its database is in use".into()));
        }
        Ok(())
    }
}
