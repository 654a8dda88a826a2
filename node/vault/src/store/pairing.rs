//! Keeps the key file and the database in step, and refuses two files that were not saved together.
//!
//! A transaction that adds keys writes a new random *stamp* to both files, in three steps:
//!
//! 1. The key file gets the new stamp beside the database's current one, and is synced with its new keys.
//! 2. The database commits the new stamp with the new records.
//! 3. The key file drops the previous stamp.
//!
//! After a crash at any point, the database's stamp is one of the two in the key file. Any other stamp means that
//! one file has records or keys that the other one lacks, and the vault would overwrite them.

use super::database::{ACCEPT_MISMATCH, Store, damaged_row, decoded};
use super::keys::FileId;
use crate::error::{Result, VaultError};
use quorate_types::codec::encode;

fn random<const BYTES: usize>() -> Result<[u8; BYTES]> {
    let mut bytes = [0; BYTES];
    getrandom::fill(&mut bytes)?;
    Ok(bytes)
}

fn unrelated() -> VaultError {
    let problem = "the file `record-keys` is missing or belongs to another database. Restore it together with \
                   `records.sqlite`, or move the vault's directory away so that the vault fetches its records from \
                   the other members";
    VaultError::Storage(problem.into())
}

fn out_of_step() -> VaultError {
    VaultError::Storage(format!(
        "`record-keys` is truncated, or was not saved at the same time as `records.sqlite` and its `-wal` file. \
         Restore these files together. If you have no matching ones, copy the directory, and create the empty file \
         `{ACCEPT_MISMATCH}` in it to start with the records that are still readable"
    ))
}

impl Store {
    /// Checks that the key file belongs to the database, and only then replaces all unused keys. A transaction
    /// that failed may have left contents in the database's log under one of those keys.
    pub(crate) fn prepare_keys(&self) -> Result<()> {
        let accepts_mismatch = self.accepts_mismatch.take();
        let last_slot = self.last_slot()?;
        if last_slot.is_some() || self.keys.has_slot(0)? {
            self.check_pair(last_slot, accepts_mismatch)?;
        } else {
            let stamp = random()?;
            let id = FileId { vault: random()?, previous_stamp: stamp, stamp };
            self.keys.set_id(id)?;
            self.save_file_id(id)?;
        }
        let sql = "SELECT slot FROM free_slots WHERE slot < ?";
        let free: Vec<i64> = self.all(sql, [last_slot.unwrap_or(0)], |row| Ok(row.get(0)?))?;
        self.keys.replace(&free)?;
        self.keys.replace_from(last_slot.map_or(0, |last| last + 1))
    }

    fn check_pair(&self, last_slot: Option<i64>, accepts_mismatch: bool) -> Result<()> {
        let ids = self.file_id()?.zip(self.keys.id()?);
        let (expected, found) =
            ids.filter(|(expected, found)| expected.vault == found.vault).ok_or_else(unrelated)?;
        let is_whole = self.keys.has_slot(last_slot.unwrap_or(0))?;
        let is_in_step = is_whole && [found.previous_stamp, found.stamp].contains(&expected.stamp);
        if !is_in_step && !accepts_mismatch {
            return Err(out_of_step());
        }
        if !is_whole {
            // This extends the file. The records whose keys it lacked then count as damaged.
            self.keys.replace(last_slot.as_slice())?;
        }
        self.needs_stamp.set(found != expected);
        Ok(())
    }

    /// Commits a transaction that has added keys, with a new stamp in both files.
    pub(super) fn commit_with_stamp(&self) -> Result<()> {
        let before = self.file_id()?.ok_or_else(damaged_row)?;
        let prepared = FileId { previous_stamp: before.stamp, stamp: random()?, ..before };
        let committed = FileId { previous_stamp: prepared.stamp, ..prepared };
        self.keys.set_id(prepared)?;
        self.keys.sync()?;
        self.save_file_id(committed)?;
        self.execute("COMMIT", [])?;
        // The files are also in step if this write fails or is lost.
        let _ = self.keys.set_id(committed);
        Ok(())
    }

    fn file_id(&self) -> Result<Option<FileId>> {
        Ok(self.first("SELECT id FROM key_file", [], |row| decoded(row, 0))?.flatten())
    }

    fn save_file_id(&self, id: FileId) -> Result<()> {
        self.execute("DELETE FROM key_file", [])?;
        self.execute("INSERT INTO key_file VALUES (?)", [encode(&id)])
    }
}
