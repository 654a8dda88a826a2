//! Reading the indexes: tail, then store. What the store does not have was never there, though sled loses pages where a
//! file rots and says nothing.
//!
//! An entry of the state is compared with the tree. A block or epoch up to the tip must be there, and an account says
//! how much it holds. The other indexes are files that the manifest lists, with checksummed pages (`index_runs/`).

use super::Shared;
use crate::error::{LedgerError, StoreError};
use crate::index_runs::RunSet;
use crate::options::IndexLevel;
use crate::state_and_index_updates::{BlockPlace, EpochStart, IndexKey, RunKey, TransactionPlace, decoded};
use crate::store::{Index, Table};
use quorate_types::ids::{BlockHash, Epoch, Height, TransactionId};
use std::sync::Arc;

impl Shared {
    /// What an index has at a key.
    fn indexed(&self, key: &IndexKey) -> Result<Option<Vec<u8>>, LedgerError> {
        if let Some(value) = self.inner().unwritten_index(key) {
            return Ok(value.clone());
        }
        self.store.get(key.0, &key.1).map_err(|error| self.unreadable(error))
    }

    /// The store could not be read: the ledger stops.
    fn unreadable(&self, error: StoreError) -> LedgerError {
        self.fail(&error.to_string());
        error.into()
    }

    fn index<T: borsh::BorshDeserialize>(&self, table: Table, key: &[u8]) -> Result<Option<T>, LedgerError> {
        let bytes = self.indexed(&(table, key.to_vec()))?;
        self.decoded(bytes, table.name(), key)
    }

    fn decoded<T: borsh::BorshDeserialize>(
        &self,
        bytes: Option<Vec<u8>>,
        index: &'static str,
        key: &[u8],
    ) -> Result<Option<T>, LedgerError> {
        decoded(bytes, index, key).map_err(|error| self.unreadable(error))
    }

    /// Returns the current runs. A caller that also searches the tail must do that first.
    pub(crate) fn runs(&self) -> Arc<RunSet> {
        Arc::clone(&self.runs.read())
    }

    /// Publishes the current runs to readers.
    pub(crate) fn show_runs(&self, runs: &Arc<RunSet>) {
        if !Arc::ptr_eq(&self.runs(), runs) {
            *self.runs.write() = Arc::clone(runs);
        }
    }

    /// Searches the current runs, whose files stay until `read` returns. An error stops the ledger.
    pub(crate) fn read_runs<T>(
        &self,
        read: impl FnOnce(&RunSet) -> Result<T, StoreError>,
    ) -> Result<T, LedgerError> {
        read(&self.runs()).map_err(|error| self.unreadable(error))
    }

    /// What an index whose entries are set once has at a key.
    fn entered<T: borsh::BorshDeserialize>(
        &self,
        index: Index,
        key: &[u8],
    ) -> Result<Option<T>, LedgerError> {
        let unwritten = self.inner().unwritten_entry(&RunKey::new(index, key)).map(|value| value.to_vec());
        let bytes = match unwritten {
            Some(value) => Some(value),
            None => self.read_runs(|runs| runs.get(index, key))?,
        };
        self.decoded(bytes, index.name(), key)
    }

    pub(crate) fn block_place(&self, height: Height) -> Result<Option<BlockPlace>, LedgerError> {
        let tip = self.tip().height;
        let place = self.index(Table::Blocks, &height.0.to_be_bytes())?;
        // Afterwards: pruning says where the blocks begin before it removes anything.
        if height < self.shelf.first() {
            return Ok(None);
        }
        self.there(place, height <= tip, || format!("the index entry for block {height} is missing"))
    }

    /// Reads something of a block; `None` above the tip and for what is pruned, meanwhile too.
    pub(crate) fn read_block<T>(
        &self,
        height: Height,
        read: impl FnOnce(BlockPlace) -> Result<T, LedgerError>,
    ) -> Result<Option<T>, LedgerError> {
        match self.block_place(height)?.map(read).transpose() {
            Err(_) if height < self.shelf.first() => Ok(None),
            read => read,
        }
    }

    pub(crate) fn block_height(&self, hash: BlockHash) -> Result<Option<Height>, LedgerError> {
        self.entered(Index::Hashes, &hash.0)
    }

    pub(crate) fn transaction_place(
        &self,
        id: TransactionId,
    ) -> Result<Option<TransactionPlace>, LedgerError> {
        self.needs(IndexLevel::Tx, "transactions by id")?;
        self.entered(Index::Transactions, &id.0)
    }

    pub(crate) fn epoch_start(&self, epoch: Epoch) -> Result<Option<EpochStart>, LedgerError> {
        let last = self.tip().epoch;
        let start = self.index(Table::Epochs, &epoch.0.to_be_bytes())?;
        self.there(start, epoch <= last, || format!("the index entry for epoch {epoch} is missing"))
    }

    /// Refuses what this node does not index.
    pub(crate) fn needs(&self, level: IndexLevel, what: &'static str) -> Result<(), LedgerError> {
        let own = self.options.index;
        if own >= level { Ok(()) } else { Err(LedgerError::NotIndexed { what, level, own }) }
    }

    /// What an index must have, or may.
    fn there<T>(
        &self,
        found: Option<T>,
        must_be: bool,
        what: impl FnOnce() -> String,
    ) -> Result<Option<T>, LedgerError> {
        if found.is_none() && must_be { Err(self.missing(what())) } else { Ok(found) }
    }

    /// Something is missing in the store: the ledger stops.
    pub(crate) fn missing(&self, what: String) -> LedgerError {
        self.fail(&what);
        StoreError::Failed(what).into()
    }
}
