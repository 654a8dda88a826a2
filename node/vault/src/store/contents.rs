//! Stores, reads and destroys the encrypted contents of records. Each has its own key, in a *slot* of the key file.

use super::database::{Store, integer};
use super::records::Record;
use crate::checked::CheckedContents;
use crate::error::Result;
use rusqlite::params;
use zeroize::Zeroizing;

/// The bytes that a record takes beside its contents, for its rows, indexes and key.
const OVERHEAD_BYTES: u64 = 512;

/// Returns the bytes that contents of this size count towards a storage limit.
pub(crate) const fn charged_bytes(contents: usize) -> u64 {
    contents as u64 + OVERHEAD_BYTES
}

impl Store {
    /// Stores the contents of a record that has none or damaged ones, and saves the record.
    pub(crate) fn save_with_contents(&self, record: &mut Record, contents: &CheckedContents) -> Result<()> {
        let slot = record.slot.map_or_else(|| self.take_slot(), Ok)?;
        // A new key is written, so the commit must mark the key file and the database as a pair (`pairing.rs`).
        self.needs_stamp.set(true);
        let sealed = self.keys.seal(slot, &contents.commitment().0, contents.encoded())?;
        (record.slot, record.bytes, record.wanted) =
            (Some(slot), charged_bytes(contents.encoded().len()), false);
        self.save(record)?;
        self.execute("REPLACE INTO contents VALUES (?, ?, ?)", params![slot, record.row, sealed])
    }

    /// Allocates a slot in the key file. Every slot up to the highest one is either in use or in
    /// `free_slots`.
    fn take_slot(&self) -> Result<i64> {
        if let Some(slot) = self.first("SELECT slot FROM free_slots LIMIT 1", [], |row| Ok(row.get(0)?))? {
            self.execute("DELETE FROM free_slots WHERE slot = ?", [slot])?;
            return Ok(slot);
        }
        Ok(self.last_slot()?.map_or(0, |last| last + 1))
    }

    pub(super) fn last_slot(&self) -> Result<Option<i64>> {
        Ok(self.first("SELECT max(slot) FROM contents", [], |row| Ok(row.get(0)?))?.flatten())
    }

    /// Returns a record's encoded contents, or `None` if they are absent or damaged.
    pub(crate) fn contents(&self, record: &Record) -> Result<Option<Zeroizing<Vec<u8>>>> {
        let Some(slot) = record.slot else { return Ok(None) };
        match self.first("SELECT sealed FROM contents WHERE slot = ?", [slot], |row| Ok(row.get(0).ok()))? {
            Some(Some(sealed)) => self.keys.unseal(slot, &record.commitment.0, sealed),
            _ => Ok(None),
        }
    }

    /// Destroys the contents of these records with one sync. The caller then saves or removes the records.
    ///
    /// The keys are overwritten first, so a crash leaves records that look damaged and are destroyed again.
    pub(crate) fn destroy_contents(&self, records: &mut [Record]) -> Result<usize> {
        let slots: Vec<i64> = records.iter().filter_map(|record| record.slot).collect();
        if !slots.is_empty() {
            self.keys.replace(&slots)?;
            // The database's log may still contain the encrypted contents after their rows are deleted.
            self.has_stale_log.set(true);
        }
        for slot in &slots {
            self.execute("DELETE FROM contents WHERE slot = ?", [slot])?;
            self.execute("INSERT OR IGNORE INTO free_slots VALUES (?)", [slot])?;
        }
        records.iter_mut().for_each(|record| (record.slot, record.bytes) = (None, 0));
        Ok(slots.len())
    }

    /// Returns up to `limit` records with contents, in the order of their slots in the encryption key file,
    /// starting from `first_slot`.
    pub(crate) fn stored_from(&self, first_slot: i64, limit: u64) -> Result<Vec<Record>> {
        let sql = "SELECT records.* FROM contents JOIN records ON records.row = contents.record
                   WHERE contents.slot >= ? ORDER BY contents.slot LIMIT ?";
        self.all(sql, [first_slot, integer(limit)], Record::read)
    }
}
