//! The vault's position in the chain, and the highest terms and descriptors that it has seen.

use super::{Store, damaged_row, decoded, integer, number};
use crate::error::{Result, VaultError};
use quorate_types::codec::encode;
use quorate_types::private::{CollectionEntry, VaultDescriptor};
use quorate_types::{ChainId, CollectionId, Height, OrganisationId};
use rusqlite::params;

/// A row of the table `collections`.
pub(crate) struct StoredCollection {
    pub(crate) row: i64,
    pub(crate) id: CollectionId,
    pub(crate) entry: CollectionEntry,
    pub(crate) is_inherited: bool,
    pub(crate) is_comparing: bool,
}

/// After disaster recovery, the successor chain may lack the last blocks of its predecessor. The contents stay, and each
/// record counts as committed again once the new state confirms it (P14).
const LEAVE_CHAIN: &str = "DELETE FROM descriptors; DELETE FROM consents;
    UPDATE collections SET inherited = 1, comparing = 1;
    UPDATE records SET number = NULL, wanted = 0, claim = NULL;";

impl Store {
    /// Binds the store to an organisation and a chain. Returns the height of the last block that was applied.
    pub(crate) fn bind(&self, organisation: OrganisationId, chain: ChainId) -> Result<Option<Height>> {
        let read = |row: &rusqlite::Row<'_>| {
            Ok((OrganisationId(row.get(0)?), ChainId(row.get(1)?), number(row, 2)?))
        };
        match self.first("SELECT organisation, chain, height FROM vault", [], read)? {
            Some((owner, ..)) if owner != organisation => {
                return Err(VaultError::Storage(format!("it belongs to the organisation {owner}")));
            }
            Some((_, stored, height)) if stored == chain => return Ok(height.map(Height)),
            Some(_) => {
                self.database.execute_batch(LEAVE_CHAIN)?;
                self.execute("UPDATE vault SET chain = ?, height = NULL", [chain.0])?;
            }
            None => self.execute("INSERT INTO vault VALUES (?, ?, NULL)", [organisation.0, chain.0])?,
        }
        Ok(None)
    }

    pub(crate) fn set_height(&self, height: Option<Height>) -> Result<()> {
        self.execute(
            "UPDATE vault SET height = ?1 WHERE height IS NOT ?1",
            [height.map(|height| integer(height.0))],
        )
    }

    pub(crate) fn collections(&self) -> Result<Vec<StoredCollection>> {
        self.all("SELECT row, id, entry, inherited, comparing FROM collections", [], |row| {
            Ok(StoredCollection {
                row: row.get(0)?,
                id: CollectionId(row.get(1)?),
                entry: decoded(row, 2)?.ok_or_else(damaged_row)?,
                is_inherited: row.get(3)?,
                is_comparing: row.get(4)?,
            })
        })
    }

    /// Saves new terms, and drops the consent that was given under earlier ones. Returns the collection's row.
    pub(crate) fn save_terms(&self, id: CollectionId, entry: &CollectionEntry) -> Result<i64> {
        let sql = "INSERT INTO collections VALUES (NULL, ?1, ?2, 0, 0) ON CONFLICT (id) DO UPDATE SET entry = ?2, inherited = 0";
        self.execute(sql, params![id.0, encode(entry)])?;
        let row = self.first("SELECT row FROM collections WHERE id = ?", [id.0], |row| Ok(row.get(0)?))?;
        let row = row.ok_or_else(damaged_row)?;
        self.execute("DELETE FROM consents WHERE collection = ?", [row])?;
        Ok(row)
    }

    pub(crate) fn set_comparing(&self, collection: i64, is_comparing: bool) -> Result<()> {
        self.execute("UPDATE collections SET comparing = ? WHERE row = ?", params![is_comparing, collection])
    }

    pub(crate) fn descriptor(&self, organisation: OrganisationId) -> Result<Option<VaultDescriptor>> {
        let sql = "SELECT descriptor FROM descriptors WHERE organisation = ?";
        Ok(self.first(sql, [organisation.0], |row| decoded(row, 0))?.flatten())
    }

    pub(crate) fn save_descriptor(&self, descriptor: &VaultDescriptor) -> Result<()> {
        self.execute(
            "REPLACE INTO descriptors VALUES (?, ?)",
            params![descriptor.organisation.0, encode(descriptor)],
        )
    }
}
