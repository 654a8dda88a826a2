//! The rows that describe committed and pending records. Rules such as P22 are in `docs/internals/private-data.md`.

use super::database::{Store, decoded, integer, number};
use crate::error::Result;
use quorate_types::codec::encode;
use quorate_types::private::{StorageClaim, is_expired};
use quorate_types::{Commitment, OrganisationId, TimestampMs};
use rusqlite::{Row, params};

/// Whether the chain has erased a record, and whether the vault carries that out (P22).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Erasure {
    #[default]
    None = 0,
    /// The record was erased while the organisation was not a member of its collection, so the vault keeps
    /// it.
    Retained = 1,
    Erased = 2,
}

/// A row of the table `records`, which `schema.sql` describes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Record {
    /// The record's row id, or `None` until the record is saved.
    pub(crate) row: Option<i64>,
    pub(crate) collection: i64,
    pub(crate) commitment: Commitment,
    pub(crate) writer: OrganisationId,
    /// The record's position in its collection on the chain, or `None` while it is not committed (pending).
    pub(crate) number: Option<u64>,
    pub(crate) time_ms: Option<TimestampMs>,
    pub(crate) expiry_ms: TimestampMs,
    /// The last statement that this vault has signed to confirm that it stores the pending record.
    pub(crate) claim: Option<StorageClaim>,
    pub(crate) erasure: Erasure,
    /// Whether the vault may read the record, but has yet to fetch its contents.
    pub(crate) wanted: bool,
    /// The time from which the contents are deleted or no longer fetched.
    pub(crate) due_ms: Option<TimestampMs>,
    /// The position of the contents' encryption key in the key file, if contents are stored.
    pub(crate) slot: Option<i64>,
    pub(crate) bytes: u64,
}

impl Record {
    pub(crate) fn new(collection: i64, commitment: Commitment, writer: OrganisationId) -> Self {
        Self { collection, commitment, writer, ..Self::default() }
    }

    /// Returns whether the record has contents that are not known to be damaged. Damaged contents keep their
    /// slot, but count no bytes.
    pub(crate) const fn has_contents(&self) -> bool {
        self.slot.is_some() && self.bytes > 0
    }

    pub(crate) fn is_expired(&self, at: TimestampMs) -> bool {
        is_expired(self.expiry_ms, at)
    }

    /// Returns the expiry time, if the record has one.
    pub(crate) fn expiry(&self) -> Option<TimestampMs> {
        (self.expiry_ms != TimestampMs::ZERO).then_some(self.expiry_ms)
    }

    pub(super) fn read(row: &Row<'_>) -> Result<Self> {
        Ok(Self {
            row: row.get(0)?,
            collection: row.get(1)?,
            commitment: Commitment(row.get(2)?),
            writer: OrganisationId(row.get(3)?),
            number: number(row, 4)?,
            time_ms: number(row, 5)?.map(TimestampMs),
            expiry_ms: TimestampMs(number(row, 6)?.unwrap_or(0)),
            claim: decoded(row, 7)?,
            erasure: match row.get(8)? {
                0_i64 => Erasure::None,
                1 => Erasure::Retained,
                _ => Erasure::Erased,
            },
            wanted: row.get(9)?,
            due_ms: number(row, 10)?.map(TimestampMs),
            slot: row.get(11)?,
            bytes: number(row, 12)?.unwrap_or(0),
        })
    }
}

impl Store {
    pub(crate) fn record(&self, collection: i64, commitment: Commitment) -> Result<Option<Record>> {
        let sql = "SELECT * FROM records WHERE collection = ? AND commitment = ?";
        self.first(sql, params![collection, commitment.0], Record::read)
    }

    /// Inserts or updates a record.
    pub(crate) fn save(&self, record: &mut Record) -> Result<()> {
        let sql = "INSERT INTO records VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13)
                   ON CONFLICT (row) DO UPDATE SET number = ?5, time_ms = ?6, expiry_ms = ?7, claim = ?8, erased = ?9,
                       wanted = ?10, due_ms = ?11, slot = ?12, bytes = ?13";
        let time = |time: Option<TimestampMs>| time.map(|time| integer(time.0));
        let values = params![
            record.row,
            record.collection,
            record.commitment.0,
            record.writer.0,
            record.number.map(integer),
            time(record.time_ms),
            integer(record.expiry_ms.0),
            record.claim.as_ref().map(encode),
            record.erasure as i64,
            record.wanted,
            time(record.due_ms),
            record.slot,
            integer(record.bytes),
        ];
        self.execute(sql, values)?;
        record.row.get_or_insert_with(|| self.database.last_insert_rowid());
        Ok(())
    }

    /// Removes a record that has no contents.
    pub(crate) fn remove(&self, record: &Record) -> Result<()> {
        self.execute("DELETE FROM records WHERE row = ?", [record.row])
    }

    /// Returns up to `limit` committed records with numbers above `after`, in ascending order.
    pub(crate) fn records_after(&self, collection: i64, after: u64, limit: u64) -> Result<Vec<Record>> {
        let sql = "SELECT * FROM records INDEXED BY records_in_order
                   WHERE collection = ? AND number > ? ORDER BY number LIMIT ?";
        self.all(sql, [collection, integer(after), integer(limit)], Record::read)
    }

    /// Returns up to `limit` records that the vault still has to fetch, with numbers below `before`, newest
    /// first.
    pub(crate) fn wanted_before(&self, collection: i64, before: u64, limit: u64) -> Result<Vec<Record>> {
        let sql = "SELECT * FROM records INDEXED BY records_wanted
                   WHERE wanted = 1 AND collection = ? AND number < ? ORDER BY number DESC LIMIT ?";
        self.all(sql, [collection, integer(before), integer(limit)], Record::read)
    }

    /// Returns up to `limit` records that are due for deletion at the time `at`, oldest first.
    pub(crate) fn due(&self, at: TimestampMs, limit: u64) -> Result<Vec<Record>> {
        let sql = "SELECT * FROM records INDEXED BY records_due WHERE due_ms <= ? ORDER BY due_ms LIMIT ?";
        self.all(sql, [integer(at.0), integer(limit)], Record::read)
    }
}
