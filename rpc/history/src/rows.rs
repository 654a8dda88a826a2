//! Stores and reads the summaries of transactions.
//!
//! A summary is stored with the [net changes](Effects::net) in place of its movements. The summary of a transaction
//! with actions (such as holds), payment references or contract calls is followed by the logs from which the actions
//! are decoded, and by the effects of its steps.

use crate::error::Result;
use crate::keys::{Position, Table, damaged};
use crate::store::{Batch, Store};
use borsh::BorshDeserialize;
use quorate_rpc_types::movements::{Action, Effects, StepEffects, TransactionRow};
use quorate_types::contracts::{ESCROW, Log, REGISTRY};
use quorate_types::receipt::Receipt;

pub(crate) fn put(
    batch: &mut Batch,
    position: Position,
    mut row: TransactionRow,
    effects: Effects,
    receipt: &Receipt,
) {
    let is_plain = effects.is_plain();
    row.movements = effects.net;
    if row.actions.is_empty() && is_plain {
        return batch.put(Table::Rows, &[&position.bytes()], &row);
    }
    let is_system = |log: &&Log| log.address.is_asset() || [ESCROW, REGISTRY].contains(&log.address);
    let events = if row.actions.is_empty() { &[] } else { &receipt.events[..] };
    let logs: Vec<_> = events.iter().flat_map(|event| event.logs()).filter(is_system).collect();
    batch.put(Table::Rows, &[&position.bytes()], &(row, logs, effects.steps));
}

/// Reads the summary of an indexed transaction, whose movements and actions are not identified yet. Returns `None` if it has
/// been pruned.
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
    let mut row = TransactionRow::deserialize(&mut bytes).ok()?;
    if !bytes.is_empty() {
        let (logs, steps) = <(Vec<Log>, Vec<StepEffects>)>::try_from_slice(bytes).ok()?;
        row.actions = Action::of_logs(&logs);
        row.movements = Effects { net: row.movements, steps }.movements(row.sender);
    }
    Some(row)
}
