//! Stores the member organisations' consent to erase private records, which counts only under a collection's current
//! terms (P23). Rules such as P23 are in `docs/internals/private-data.md`.

// The columns of `consents` are the collection, `own` (1 for this vault's consent), the record, the organisation and the
// signature. `own IN (0, 1)` matches every row, but lets SQLite use the primary key, which has that order.

use super::database::{Store, decoded, integer};
use super::records::Record;
use crate::error::Result;
use quorate_types::codec::encode;
use quorate_types::private::VaultSignature;
use quorate_types::{Commitment, OrganisationId};
use rusqlite::params;

impl Store {
    pub(crate) fn save_own_consent(&self, record: &Record, own: OrganisationId) -> Result<()> {
        self.execute(
            "REPLACE INTO consents VALUES (?, 1, ?, ?, NULL)",
            params![record.collection, record.row, own.0],
        )
    }

    /// Saves another vault's verified signature of consent to erase a record, in place of an earlier one of
    /// its organisation.
    pub(crate) fn save_consent(&self, record: &Record, signed: &VaultSignature) -> Result<()> {
        let values = params![record.collection, record.row, signed.organisation.0, encode(signed)];
        self.execute("REPLACE INTO consents VALUES (?, 0, ?, ?, ?)", values)
    }

    /// Returns the members' signatures of consent to erase a record. `None` stands for this vault's own
    /// consent, which comes first.
    pub(crate) fn consents(&self, record: &Record) -> Result<Vec<Option<VaultSignature>>> {
        let sql = "SELECT signature FROM consents WHERE collection = ? AND own IN (0, 1) AND record = ? ORDER BY own DESC";
        self.all(sql, params![record.collection, record.row], |row| decoded(row, 0))
    }

    pub(crate) fn remove_consents(&self, record: &Record) -> Result<()> {
        let sql = "DELETE FROM consents WHERE collection = ? AND own IN (0, 1) AND record = ?";
        self.execute(sql, params![record.collection, record.row])
    }

    /// Returns up to `limit` records whose erasure this vault has agreed to.
    pub(crate) fn own_consents(&self, collection: i64, limit: u64) -> Result<Vec<Commitment>> {
        let sql = "SELECT commitment FROM consents JOIN records ON records.row = consents.record
                   WHERE consents.collection = ? AND own = 1 LIMIT ?";
        self.all(sql, [collection, integer(limit)], |row| Ok(Commitment(row.get(0)?)))
    }
}
