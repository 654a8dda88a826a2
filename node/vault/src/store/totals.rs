//! Counts of records and bytes, for limits, reports and metrics. Rules such as P14 are in
//! `docs/internals/private-data.md`.

use super::database::{Store, integer, number};
use crate::error::Result;
use quorate_types::{OrganisationId, TimestampMs};
use rusqlite::{Params, params};

/// The sums over a set of records.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Totals {
    /// The number of private records whose contents the vault stores.
    pub(crate) stored: u64,
    pub(crate) bytes: u64,
    /// The number of stored records that are not committed on this chain.
    pub(crate) pending: u64,
    pub(crate) pending_bytes: u64,
    /// The number of records that the vault may read, but has yet to fetch.
    pub(crate) missing: u64,
    /// The number of erased records that the vault keeps, because its organisation was no longer a member at their erasure.
    pub(crate) retained: u64,
}

const SUMS: &str = "SELECT sum(stored), sum(bytes), sum(pending), sum(pending_bytes), sum(missing), sum(retained) FROM totals";

impl Store {
    /// Installs the index of orphaned records, and the trigger that maintains the sums. The trigger replaces that of an
    /// earlier release, which would count damaged contents as stored.
    pub(crate) fn prepare_totals(&self) -> Result<()> {
        Ok(self.database.execute_batch(include_str!("tally.sql"))?)
    }

    fn sums(&self, condition: &str, params: impl Params) -> Result<Totals> {
        let totals = self.first(&format!("{SUMS} {condition}"), params, |row| {
            let sum = |column| number(row, column).map(Option::unwrap_or_default);
            Ok(Totals {
                stored: sum(0)?,
                bytes: sum(1)?,
                pending: sum(2)?,
                pending_bytes: sum(3)?,
                missing: sum(4)?,
                retained: sum(5)?,
            })
        })?;
        Ok(totals.unwrap_or_default())
    }

    pub(crate) fn totals(&self) -> Result<Totals> {
        self.sums("", [])
    }

    pub(crate) fn totals_of_writer(&self, writer: OrganisationId) -> Result<Totals> {
        self.sums("WHERE writer = ?", [writer.0])
    }

    /// Returns the bytes of a writer's *orphaned* records. They were committed before a disaster recovery, but the
    /// successor chain lacks them, so they count as pending (P14).
    pub(crate) fn orphaned_bytes(&self, writer: OrganisationId) -> Result<u64> {
        let sql = "SELECT sum(bytes) FROM records INDEXED BY records_orphaned
                   WHERE writer = ? AND number ISNULL AND time_ms NOTNULL";
        Ok(self.first(sql, [writer.0], |row| number(row, 0))?.flatten().unwrap_or(0))
    }

    pub(crate) fn totals_of_largest_writer(&self) -> Result<Totals> {
        self.sums("GROUP BY writer ORDER BY 2 DESC", [])
    }

    pub(crate) fn totals_of_collection(&self, collection: i64) -> Result<Totals> {
        self.sums("WHERE collection = ?", [collection])
    }

    /// Returns the number of committed records whose contents are due for deletion at the block time `at`, and the time
    /// at which the oldest became due. Without a collection, it covers all of them.
    pub(crate) fn to_delete(
        &self,
        collection: Option<i64>,
        at: TimestampMs,
    ) -> Result<(u64, Option<TimestampMs>)> {
        let sql = "SELECT count(*), min(due_ms) FROM records INDEXED BY records_due
                   WHERE due_ms <= ?1 AND slot NOTNULL AND time_ms NOTNULL AND (?2 ISNULL OR collection = ?2)";
        let read =
            |row: &rusqlite::Row<'_>| Ok((number(row, 0)?.unwrap_or(0), number(row, 1)?.map(TimestampMs)));
        Ok(self.first(sql, params![integer(at.0), collection], read)?.unwrap_or_default())
    }
}
