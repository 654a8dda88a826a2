//! Stores and reads the summaries of transactions.
//!
//! The summary of a transaction with actions, references or calls is followed by the logs from which the actions are decoded,
//! and by its gross steps.

use crate::error::Result;
use crate::keys::{Position, Table, damaged};
use crate::store::{Batch, Store};
use borsh::BorshDeserialize;
use quorate_rpc_types::movements::TransactionRow;
use quorate_rpc_types::movements::{Action, GrossStep};
use quorate_types::contracts::{ESCROW, Log, REGISTRY};
use quorate_types::receipt::Receipt;

/// Everything that the index stores about one transaction.
pub(crate) struct Entry {
    pub(crate) row: TransactionRow,
    pub(crate) steps: Vec<GrossStep>,
}

pub(crate) fn put(batch: &mut Batch, position: Position, entry: &Entry, receipt: &Receipt) {
    let row = &entry.row;
    if !row.actions.is_empty() || !entry.steps.is_empty() {
        let is_system = |log: &&Log| log.address.is_asset() || [ESCROW, REGISTRY].contains(&log.address);
        let events = if row.actions.is_empty() { &[] } else { &receipt.events[..] };
        let logs: Vec<_> = events.iter().flat_map(|event| event.logs()).filter(is_system).collect();
        return batch.put(Table::Rows, &[&position.bytes()], &(row, logs, &entry.steps));
    }
    batch.put(Table::Rows, &[&position.bytes()], row);
}

/// Reads the summary of an indexed transaction, whose actions are not identified yet. Returns `None` if it has been pruned.
pub(crate) fn get(store: &Store, position: Position) -> Result<Option<TransactionRow>> {
    Ok(entry(store, position)?.map(|entry| entry.row))
}

/// Reads a summary as [`get`] does, together with its gross steps.
pub(crate) fn entry(store: &Store, position: Position) -> Result<Option<Entry>> {
    let key = Table::Rows.key(&[&position.bytes()]);
    let entry = match store.find(&key, key.len(), position.height())? {
        Some(bytes) => decode(&bytes).ok_or_else(|| damaged("an entry cannot be decoded")),
        None if position.height() <= store.coverage().floor => return Ok(None),
        None => Err(damaged("an indexed transaction is missing")),
    };
    store.note_damage(entry).map(Some)
}

fn decode(mut bytes: &[u8]) -> Option<Entry> {
    let row = TransactionRow::deserialize(&mut bytes).ok()?;
    if !bytes.is_empty() {
        let (logs, steps) = <(Vec<Log>, Vec<GrossStep>)>::try_from_slice(bytes).ok()?;
        let mut row = row;
        row.actions = Action::of_logs(&logs);
        return Some(Entry { row, steps });
    }
    bytes.is_empty().then_some(Entry { row, steps: Vec::new() })
}
