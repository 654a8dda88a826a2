//! Reads and decodes the values of versioned tables.

use super::Store;
use crate::error::Result;
use crate::keys::{Table, damaged};
use borsh::BorshDeserialize;
use quorate_types::Height;

impl Store {
    /// Reads the version of `id` that was valid after the block at `height`.
    pub(crate) fn version(&self, table: Table, id: &[u8], height: Height) -> Result<Option<Vec<u8>>> {
        self.find(&table.versioned(id, height), 1 + id.len(), height)
    }

    pub(crate) fn decode<T: BorshDeserialize>(&self, bytes: &[u8]) -> Result<T> {
        self.note_damage(T::try_from_slice(bytes).map_err(|_| damaged("an entry cannot be decoded")))
    }
}
