//! The scrub's checks of the indexes. Each looks up the entries that must exist, because a damaged store can lose
//! entries silently.

use crate::error::{LedgerError, damaged};
use crate::shared::Shared;
use crate::state_and_index_updates::{holding, run_entries};
use crate::store::Table;
use borsh::BorshDeserialize;
use quorate_types::block::Block;
use quorate_types::ids::Epoch;
use quorate_types::receipt::Receipt;
use quorate_types::state::StateKey;
use quorate_types::state::tree::{KeyHash, LEAF_KEYS_MAX};

/// Checks that the index of epochs has every epoch up to the tip's.
pub(super) fn check_epochs(shared: &Shared) -> Result<(), LedgerError> {
    (0..=shared.tip().epoch.0).try_for_each(|epoch| shared.epoch_start(Epoch(epoch)).map(drop))
}

/// Checks that the index of each account's assets has the balances in the Merkle tree leaf from `first` up to `next`.
pub(super) fn check_holdings(
    shared: &Shared,
    first: KeyHash,
    next: Option<KeyHash>,
) -> Result<(), LedgerError> {
    let last = next.map_or([u8::MAX; 32], |next| next.0);
    for (_, entry) in shared.store.range(Table::State, &first.0, &last, LEAF_KEYS_MAX)? {
        let Ok(key) = StateKey::deserialize(&mut &entry[..]) else { continue };
        let Some((row, _)) = holding(&key, true) else { continue };
        let height = shared.state.read().history.last();
        // A block may remove the balance and its row at any time.
        if shared.indexed(&row)?.is_none()
            && shared.read(None, &key)?.is_some()
            && shared.state.read().history.last() == height
        {
            return Err(damaged(height, "the index of the assets that each account holds lacks an entry"));
        }
    }
    Ok(())
}

/// Checks a block's entries in the indexes of block hashes, transactions and accounts' histories.
pub(super) fn check_entries(shared: &Shared, block: &Block, receipts: &[Receipt]) -> Result<(), LedgerError> {
    for (entry, value) in run_entries(block.hash(), block, receipts, shared.options.index) {
        if shared.inner().unwritten_entry(&entry).is_some() {
            continue;
        }
        if shared.read_runs(|runs| runs.get(entry.index, &entry.key))?.as_deref() != Some(&value[..]) {
            let what =
                format!("the {} index has a missing or wrong entry for this block", entry.index.name());
            return Err(damaged(block.header.height, &what));
        }
    }
    Ok(())
}
