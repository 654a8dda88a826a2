//! The vault's position in the chain, and the collection terms and vault descriptors that it has adopted. Rules such as
//! P14 are in `docs/internals/private-data.md`.

use super::database::{Store, damaged_row, decoded, integer, number};
use crate::error::{Result, VaultError};
use quorate_types::codec::encode;
use quorate_types::private::{CollectionEntry, VaultsEntry};
use quorate_types::{ChainId, CollectionId, Height, OrganisationId, TimestampMs};
use rusqlite::params;

/// A row of the table `collections`.
pub(crate) struct StoredCollection {
    pub(crate) row: i64,
    pub(crate) id: CollectionId,
    pub(crate) entry: CollectionEntry,
    /// Whether the collection's records have yet to be compared with the chain state.
    pub(crate) is_comparing: bool,
}

impl Store {
    /// Binds the vault's database to an organisation and a chain. Returns the last height that was applied,
    /// and the block time that was saved with it. It leaves its earlier chain only if `continues` accepts that one.
    pub(crate) fn bind(
        &self,
        organisation: OrganisationId,
        chain: ChainId,
        continues: impl FnOnce(ChainId) -> Result<bool>,
    ) -> Result<(Option<Height>, TimestampMs)> {
        let read = |row: &rusqlite::Row<'_>| {
            let position = (number(row, 2)?.map(Height), TimestampMs(number(row, 3)?.unwrap_or(0)));
            Ok((OrganisationId(row.get(0)?), ChainId(row.get(1)?), position))
        };
        match self.first("SELECT organisation, chain, height, time_ms FROM vault", [], read)? {
            Some((owner, ..)) if owner != organisation => {
                return Err(VaultError::Storage(format!("it belongs to the organisation {owner}")));
            }
            Some((_, stored, position)) if stored == chain => return Ok(position),
            Some((_, stored, _)) if continues(stored)? => self.change_chain(chain)?,
            Some((_, stored, _)) => {
                return Err(VaultError::Storage(format!(
                    "it holds the records of the chain {stored}, which is unrelated to this node's chain. Check \
                     genesis.json, or give this chain its own `directory` in the table [vault]"
                )));
            }
            None => self.execute("INSERT INTO vault VALUES (?, ?, NULL, 0)", [organisation.0, chain.0])?,
        }
        Ok((None, TimestampMs::ZERO))
    }

    /// Moves the store to a successor chain after disaster recovery. That chain may lack the last blocks of
    /// its predecessor, so each record counts as pending until the new state confirms it (P14). It stays due
    /// at its expiry or erasure.
    fn change_chain(&self, chain: ChainId) -> Result<()> {
        self.database.execute_batch(
            "DELETE FROM descriptors; DELETE FROM consents; UPDATE collections SET comparing = 1;",
        )?;
        self.execute("UPDATE records SET number = NULL, wanted = 0, claim = NULL", [])?;
        self.execute("UPDATE vault SET chain = ?, height = NULL, time_ms = 0", [chain.0])
    }

    pub(crate) fn set_position(&self, height: Option<Height>, time_ms: TimestampMs) -> Result<()> {
        let sql = "UPDATE vault SET height = ?1, time_ms = ?2 WHERE height IS NOT ?1 OR time_ms != ?2";
        self.execute(sql, params![height.map(|height| integer(height.0)), integer(time_ms.0)])
    }

    pub(crate) fn collections(&self) -> Result<Vec<StoredCollection>> {
        self.all("SELECT row, id, entry, comparing FROM collections", [], |row| {
            Ok(StoredCollection {
                row: row.get(0)?,
                id: CollectionId(row.get(1)?),
                entry: decoded(row, 2)?.ok_or_else(damaged_row)?,
                is_comparing: row.get(3)?,
            })
        })
    }

    /// Saves a collection's new terms (members and rules), and drops the consent to erasures that was given
    /// under earlier ones. Returns the collection's row id.
    pub(crate) fn save_terms(&self, id: CollectionId, entry: &CollectionEntry) -> Result<i64> {
        let sql =
            "INSERT INTO collections VALUES (NULL, ?1, ?2, 0) ON CONFLICT (id) DO UPDATE SET entry = ?2";
        self.execute(sql, params![id.0, encode(entry)])?;
        let row = self.first("SELECT row FROM collections WHERE id = ?", [id.0], |row| Ok(row.get(0)?))?;
        let row = row.ok_or_else(damaged_row)?;
        self.execute("DELETE FROM consents WHERE collection = ?", [row])?;
        Ok(row)
    }

    pub(crate) fn set_comparing(&self, collection: i64, is_comparing: bool) -> Result<()> {
        self.execute("UPDATE collections SET comparing = ? WHERE row = ?", params![is_comparing, collection])
    }

    pub(crate) fn descriptor(&self, organisation: OrganisationId) -> Result<Option<VaultsEntry>> {
        let sql = "SELECT entry FROM descriptors WHERE organisation = ?";
        Ok(self.first(sql, [organisation.0], |row| decoded(row, 0))?.flatten())
    }

    pub(crate) fn save_descriptor(&self, entry: &VaultsEntry) -> Result<()> {
        self.execute(
            "REPLACE INTO descriptors VALUES (?, ?)",
            params![entry.descriptor.organisation.0, encode(entry)],
        )
    }
}
