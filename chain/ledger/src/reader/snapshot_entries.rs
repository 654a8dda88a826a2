//! Reads the entries of a state snapshot, for indexes that cannot start from genesis.

use super::Reader;
use crate::error::{LedgerError, damaged};
use quorate_types::codec::decode;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::{Header, Height};

impl Reader {
    /// Returns the last header of each intact state snapshot from which the stored blocks continue, oldest first.
    #[must_use]
    pub fn snapshot_headers(&self) -> Vec<Header> {
        let heights = self.first_block().previous()..=self.tip().height;
        let intact = self.snapshot_catalog().intact();
        let usable = intact.iter().filter(|snapshot| heights.contains(&snapshot.id.height));
        usable.map(|snapshot| snapshot.manifest.certified.header.clone()).collect()
    }

    /// Opens the state snapshot at `height`, and returns its entries in batches of at most 1 MiB. Each batch is verified
    /// against the certified state root.
    ///
    /// # Errors
    /// Fails if the snapshot does not exist any more, is damaged or cannot be read.
    pub fn snapshot_entries(
        &self,
        height: Height,
    ) -> Result<impl Iterator<Item = Result<Vec<(StateKey, StateValue)>, LedgerError>> + use<>, LedgerError>
    {
        let pruned = || LedgerError::Pruned { first: self.first_block(), last: self.tip().height };
        let snapshot = self.snapshot_catalog().at(height).ok_or_else(pruned)?;
        let file = self.snapshot_catalog().file(&snapshot)?;
        let rows = snapshot.mark_if_damaged(file.table())?;
        Ok(rows.into_iter().map(move |row| {
            let undecodable = |_| damaged(height, "a snapshot entry cannot be decoded");
            let items = snapshot.mark_if_damaged(file.items(&row))?;
            items.iter().map(|item| decode(&item.bytes).map_err(undecodable)).collect()
        }))
    }
}
