//! Index lookups, which search the unwritten commits first and then the store.
//!
//! sled can silently lose pages of a damaged file, so absence is always cross-checked. A state entry is
//! compared with the Merkle tree. Every block and epoch up to the tip must be present, and an account records
//! how many balances it has. The other indexes are files with checksummed pages, which the store's checkpoint
//! lists (`index_runs/`).

use super::Shared;
use crate::error::{LedgerError, StoreError};
use crate::index_runs::{RunError, RunSet};
use crate::journal_records::segment_damage;
use crate::options::IndexLevel;
use crate::state_and_index_updates::{BlockPlace, EpochStart, IndexKey, RunKey, TransactionPlace, decoded};
use crate::store::{Index, Table};
use quorate_types::ids::{BlockHash, Epoch, Height, TransactionId};
use std::sync::Arc;

impl Shared {
    /// Returns the value at a key of an index table, including unwritten updates.
    pub(crate) fn indexed(&self, key: &IndexKey) -> Result<Option<Vec<u8>>, LedgerError> {
        if let Some(value) = self.inner().unwritten_index(key) {
            return Ok(value.clone());
        }
        self.store.get(key.0, &key.1).map_err(|error| self.unreadable(error))
    }

    /// Stops the ledger because the store could not be read, and returns the error.
    fn unreadable(&self, error: StoreError) -> LedgerError {
        self.fail(&error.to_string());
        error.into()
    }

    fn index<T: borsh::BorshDeserialize>(&self, table: Table, key: &[u8]) -> Result<Option<T>, LedgerError> {
        let bytes = self.indexed(&(table, key.to_vec()))?;
        decoded(bytes, table.name(), key).map_err(|error| self.unreadable(error))
    }

    /// Returns the current index runs (files of sorted index entries). A caller that also searches the
    /// commits that are not in the store yet must do that first.
    pub(crate) fn runs(&self) -> Arc<RunSet> {
        Arc::clone(&self.runs.read())
    }

    /// Publishes the current index runs (files of sorted index entries) to readers.
    pub(crate) fn publish_runs(&self, runs: &Arc<RunSet>) {
        if !Arc::ptr_eq(&self.runs(), runs) {
            *self.runs.write() = Arc::clone(runs);
        }
    }

    /// Searches the current index files, none of which is removed until `read` returns. A damaged file fails only
    /// this search, and is then rebuilt. Any other error stops the ledger.
    pub(crate) fn read_runs<T>(
        &self,
        read: impl FnOnce(&RunSet) -> Result<T, RunError>,
    ) -> Result<T, LedgerError> {
        read(&self.runs()).map_err(|error| match error {
            RunError::Damaged { path, what } => LedgerError::index_rebuilding(path, what),
            RunError::Failed(error) => self.unreadable(error),
        })
    }

    /// Returns the value at a key of an index that is stored in sorted files (runs), including unwritten
    /// entries.
    fn run_value<T: borsh::BorshDeserialize>(
        &self,
        index: Index,
        key: &[u8],
    ) -> Result<Option<T>, LedgerError> {
        let unwritten = self.inner().unwritten_entry(&RunKey::new(index, key)).map(|value| value.to_vec());
        let bytes = match unwritten {
            Some(value) => Some(value),
            None => self.read_runs(|runs| runs.get(index, key))?,
        };
        decoded(bytes, index.name(), key).map_err(|error| self.unreadable(error))
    }

    pub(crate) fn block_place(&self, height: Height) -> Result<Option<BlockPlace>, LedgerError> {
        let tip = self.tip().height;
        let place = self.index(Table::Blocks, &height.0.to_be_bytes())?;
        // Check this after the lookup, because pruning raises the first height before it removes anything.
        if height < self.catalog.first() {
            return Ok(None);
        }
        if place.is_none() && height <= tip {
            return Err(self.missing(format!("the index entry for block {height} is missing")));
        }
        Ok(place)
    }

    /// Calls `read` with a block's journal positions. Returns `None` above the tip and for a pruned block,
    /// even if it is pruned during the call.
    pub(crate) fn read_block<T>(
        &self,
        height: Height,
        read: impl FnOnce(BlockPlace) -> Result<T, LedgerError>,
    ) -> Result<Option<T>, LedgerError> {
        let Some(place) = self.block_place(height)? else { return Ok(None) };
        match read(place) {
            Err(_) if height < self.catalog.first() => Ok(None),
            Err(error @ LedgerError::Damaged { .. }) => {
                let damage = |position| segment_damage(&self.journal, position);
                Err(damage(place.body).or_else(|| damage(place.commit)).unwrap_or(error))
            }
            read => read.map(Some),
        }
    }

    pub(crate) fn block_height(&self, hash: BlockHash) -> Result<Option<Height>, LedgerError> {
        self.run_value(Index::Hashes, &hash.0)
    }

    pub(crate) fn transaction_place(
        &self,
        id: TransactionId,
    ) -> Result<Option<TransactionPlace>, LedgerError> {
        self.needs(IndexLevel::Tx, "transactions by id")?;
        self.run_value(Index::Transactions, &id.0)
    }

    /// Returns the ids that the transaction index does not have, in their given order.
    pub(crate) fn unindexed(&self, ids: &[TransactionId]) -> Result<Vec<TransactionId>, LedgerError> {
        self.needs(IndexLevel::Tx, "transactions by id")?;
        let mut keys: Vec<&[u8]> = ids.iter().map(|id| &id.0[..]).collect();
        keys.retain(|key| self.inner().unwritten_entry(&RunKey::new(Index::Transactions, key)).is_none());
        let absent = self.read_runs(|runs| runs.absent(Index::Transactions, keys))?;
        Ok(ids.iter().copied().filter(|id| absent.binary_search(&&id.0[..]).is_ok()).collect())
    }

    pub(crate) fn epoch_start(&self, epoch: Epoch) -> Result<Option<EpochStart>, LedgerError> {
        let last = self.tip().epoch;
        let start = self.index(Table::Epochs, &epoch.0.to_be_bytes())?;
        if start.is_none() && epoch <= last {
            return Err(self.missing(format!("the index entry for epoch {epoch} is missing")));
        }
        Ok(start)
    }

    /// Fails with `NotIndexed` if this node's index level (its choice of transaction indexes) is below
    /// `level`.
    pub(crate) fn needs(&self, level: IndexLevel, what: &'static str) -> Result<(), LedgerError> {
        let own = self.options.index;
        if own >= level { Ok(()) } else { Err(LedgerError::NotIndexed { what, level, own }) }
    }

    /// Stops the ledger because a required entry is missing from the store, and returns the error.
    pub(crate) fn missing(&self, what: String) -> LedgerError {
        self.fail(&what);
        StoreError::Failed(what).into()
    }
}
