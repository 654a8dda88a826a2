//! Derives the movements (amounts transferred, minted or burned) of schema version 7 from the stored transactions.
//! Earlier schemas have only the net effect of a contract call, and no payment references.

use super::stored::{IDS_PER_PAGE, from_json};
use crate::batch::Rows;
use crate::error::{IndexError, Result};
use crate::rows::add_movements;
use crate::store::{Store, parsed};
use crate::tables::ASSETS;
use crate::tables::Value::{Id, Number};
use crate::writer::write;
use quorate_types::receipt::Event;
use quorate_types::{AssetId, ChainId, Height, Nonce, TransactionBody};
use std::collections::BTreeMap;

/// The schema version whose migration needs this backfill.
pub(super) const SCHEMA_VERSION: u64 = 7;
/// The number of transactions that are read at a time. One can have 4 MiB of logs.
const TRANSACTIONS_PER_PAGE: usize = 100;

/// A transaction's height and its index in the block.
type TransactionPosition = (u64, usize);

pub(super) fn run(store: &mut dyn Store) -> Result<()> {
    // Refuse if a user has added triggers or foreign keys on `movements` or `balances`, whose rows are about to be replaced.
    let dependants = store.rows(store.dependants_query())?.concat();
    if !dependants.is_empty() {
        return Err(IndexError::Dependants(dependants.join(", ")));
    }
    return_to_genesis(store)?;
    replay(store)
}

/// Deletes all later movements, and sets the balances and supplies to those at height 0.
fn return_to_genesis(store: &mut dyn Store) -> Result<()> {
    store.execute(
        "DELETE FROM movements WHERE height > 0; UPDATE assets SET supply = 0; DELETE FROM balances; \
         INSERT INTO balances (account, asset, amount) SELECT recipient, asset, amount FROM movements",
    )?;
    let mut supplies = BTreeMap::<AssetId, u128>::new();
    let mut after = 0_u64;
    loop {
        let page = store.rows(&format!(
            "SELECT id, asset, amount FROM movements WHERE id > {after} ORDER BY id LIMIT {IDS_PER_PAGE}"
        ))?;
        if page.is_empty() {
            break;
        }
        for row in page {
            after = parsed(row.first())?;
            let supply = supplies.entry(parsed(row.get(1))?).or_default();
            *supply = supply.saturating_add(parsed(row.get(2))?);
        }
    }
    let mut rows = Rows::default();
    for (asset, supply) in supplies {
        rows.changes.update(&ASSETS, vec![Id(asset.0)], &[("supply", Number(supply))]);
    }
    write(store, rows)
}

fn replay(store: &mut dyn Store) -> Result<()> {
    // The `Debug` form of a position, such as `(7, 2)`, is also an SQL row value.
    let mut after: TransactionPosition = (0, 0);
    loop {
        let transactions = store.rows(&format!(
            "SELECT height, tx_index, sender, instructions FROM transactions WHERE (height, tx_index) > {after:?} AND succeeded \
             ORDER BY height, tx_index LIMIT {TRANSACTIONS_PER_PAGE}"
        ))?;
        let Some(last) = transactions.last() else { return Ok(()) };
        let last = position(last)?;
        let mut events = BTreeMap::<TransactionPosition, Vec<Event>>::new();
        for row in store.rows(&format!(
            "SELECT height, tx_index, data FROM events WHERE (height, tx_index) > {after:?} AND (height, tx_index) <= {last:?} \
             ORDER BY height, tx_index, event_index"
        ))? {
            events.entry(position(&row)?).or_default().push(from_json(row.get(2))?);
        }
        let mut rows = Rows::default();
        for row in &transactions {
            let (height, index) = position(row)?;
            let events = events.remove(&(height, index)).unwrap_or_default();
            add_movements(&mut rows, Height(height), index, &body(row)?, &events);
        }
        write(store, rows)?;
        after = last;
    }
}

fn position(row: &[String]) -> Result<TransactionPosition> {
    Ok((parsed(row.first())?, parsed(row.get(1))?))
}

/// Returns a body with a stored transaction's sender and instructions. Its movements depend on nothing else in it.
fn body(row: &[String]) -> Result<TransactionBody> {
    Ok(TransactionBody {
        chain: ChainId([0; 32]).into(),
        account: parsed(row.get(2))?,
        nonce: Nonce::ZERO,
        valid_until: Height::ZERO,
        sponsor: None,
        instructions: from_json(row.get(3))?,
    })
}
