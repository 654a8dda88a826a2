//! Stores and reads the summaries of transactions.
//!
//! The summary of a transaction with actions is followed by the logs from which they are decoded. Only protocol version 4 has
//! actions, so the summaries of all blocks that earlier releases can execute keep their encoding.

use crate::error::Result;
use crate::keys::{Position, Table, damaged};
use crate::store::{Batch, Store};
use borsh::BorshDeserialize;
#[cfg(feature = "v0_5")]
use quorate_rpc_types::movements::Action;
use quorate_rpc_types::movements::TransactionRow;
#[cfg(feature = "v0_5")]
use quorate_types::contracts::{ESCROW, Log, REGISTRY};
use quorate_types::receipt::Receipt;

#[cfg_attr(not(feature = "v0_5"), allow(unused_variables, reason = "only actions need the receipt"))]
pub(crate) fn put(batch: &mut Batch, position: Position, row: &TransactionRow, receipt: &Receipt) {
    #[cfg(feature = "v0_5")]
    if !row.actions.is_empty() {
        let is_system = |log: &&Log| log.address.is_asset() || [ESCROW, REGISTRY].contains(&log.address);
        let logs: Vec<_> = receipt.events.iter().flat_map(|event| event.logs()).filter(is_system).collect();
        return batch.put(Table::Rows, &[&position.bytes()], &(row, logs));
    }
    batch.put(Table::Rows, &[&position.bytes()], row);
}

/// Reads the summary of an indexed transaction, whose actions are not identified yet. Returns `None` if it has been pruned.
pub(crate) fn get(store: &Store, position: Position) -> Result<Option<TransactionRow>> {
    let key = Table::Rows.key(&[&position.bytes()]);
    let row = match store.find(&key, key.len(), position.height())? {
        Some(bytes) => decode(&bytes).ok_or_else(|| damaged("an entry cannot be decoded")),
        None if position.height() <= store.coverage().floor => return Ok(None),
        None => Err(damaged("an indexed transaction is missing")),
    };
    store.note_damage(row).map(Some)
}

fn decode(mut bytes: &[u8]) -> Option<TransactionRow> {
    let row = TransactionRow::deserialize(&mut bytes).ok()?;
    #[cfg(feature = "v0_5")]
    if !bytes.is_empty() {
        let mut row = row;
        row.actions = Action::of_logs(&Vec::try_from_slice(bytes).ok()?);
        return Some(row);
    }
    bytes.is_empty().then_some(row)
}
