//! Fills in the references, call transfers, display addresses and display names of schema version 6.

use super::stored::{IDS_PER_PAGE, for_each_id, from_json};
use crate::batch::Rows;
use crate::error::IndexError;
use crate::payments::add_details;
use crate::store::{Store, parsed};
use crate::tables::Value::{Bytes, Id, Text};
use crate::tables::{ACCOUNTS, DATA_ENTRIES};
use crate::writer::write;
use quorate_rpc_client::types::account_names::{DisplayName, NAME_PREFIX};
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::idempotency::ENTRY_PREFIX;
use quorate_types::receipt::Event;
use quorate_types::{AccountId, ChainId, Height, Nonce, TransactionBody};
use std::collections::BTreeMap;

/// The schema version whose migration needs this backfill.
pub(super) const SCHEMA_VERSION: u64 = 6;
/// The number of transactions that are read at a time. One can have 4 MiB of logs.
const TRANSACTIONS_PER_PAGE: usize = 100;

/// A transaction's height and its index in the block.
type Place = (u64, usize);

pub(super) fn run(store: &mut dyn Store) -> Result<(), IndexError> {
    for_each_id(store, "accounts", "address", |rows, id| {
        rows.changes.update(
            &ACCOUNTS,
            vec![Id(id.0)],
            &[("display_address", Text(visible(AccountId(id.0))))],
        );
    })?;
    add_display_names(store)?;
    add_payments(store)
}

fn add_display_names(store: &mut dyn Store) -> Result<(), IndexError> {
    // A key is a user's text, so it cannot stand in the query as the start of the next page.
    for offset in (0..usize::MAX).step_by(IDS_PER_PAGE) {
        let page = store.rows(&format!(
            "SELECT namespace, key_text, value_text FROM data_entries \
             WHERE key_text LIKE '{NAME_PREFIX}%' AND value_text IS NOT NULL \
             ORDER BY namespace, key LIMIT {IDS_PER_PAGE} OFFSET {offset}"
        ))?;
        if page.is_empty() {
            break;
        }
        let mut rows = Rows::default();
        for row in page {
            if let [namespace, key, value] = &row[..]
                && let Some(name) = DisplayName::of_entry(key.as_bytes(), value.as_bytes())
            {
                let namespace: AccountId = parsed(Some(namespace))?;
                let key = vec![Id(namespace.0), Bytes(key.clone().into_bytes())];
                rows.changes.update(&DATA_ENTRIES, key, &[("display_name", Text(name.to_string()))]);
            }
        }
        write(store, rows)?;
    }
    Ok(())
}

/// Reads the stored transactions again that may have a reference or a contract call.
fn add_payments(store: &mut dyn Store) -> Result<(), IndexError> {
    let guard = hex::encode(ENTRY_PREFIX);
    let mut after: Place = (0, 0);
    loop {
        let page = format!(
            "SELECT height, tx_index, sender, instructions FROM transactions WHERE (height, tx_index) > ({}, {}) AND succeeded \
             AND (CAST(instructions AS TEXT) LIKE '%{guard}%' OR CAST(instructions AS TEXT) LIKE '%\"call_contract\"%' \
             OR CAST(instructions AS TEXT) LIKE '%\"ethereum\"%') ORDER BY height, tx_index LIMIT {TRANSACTIONS_PER_PAGE}",
            after.0, after.1
        );
        let transactions = store.rows(&page)?;
        let Some(last) = transactions.last() else { return Ok(()) };
        let last = place(last)?;
        let mut events = BTreeMap::<Place, Vec<Event>>::new();
        for row in store.rows(&format!(
            "SELECT e.height, e.tx_index, e.data FROM ({page}) AS t \
             JOIN events AS e ON e.height = t.height AND e.tx_index = t.tx_index \
             WHERE e.height BETWEEN {} AND {} ORDER BY t.height, t.tx_index, e.event_index",
            after.0, last.0
        ))? {
            events.entry(place(&row)?).or_default().push(from_json(row.get(2))?);
        }
        let mut rows = Rows::default();
        for row in &transactions {
            let (height, index) = place(row)?;
            let events = events.remove(&(height, index)).unwrap_or_default();
            add_details(&mut rows, Height(height), index, &body(row)?, &events);
        }
        write(store, rows)?;
        after = last;
    }
}

fn place(row: &[String]) -> Result<Place, IndexError> {
    Ok((parsed(row.first())?, parsed(row.get(1))?))
}

/// Returns a body with a stored transaction's sender and instructions. References and transfers depend on nothing else in it.
fn body(row: &[String]) -> Result<TransactionBody, IndexError> {
    Ok(TransactionBody {
        chain: ChainId([0; 32]).into(),
        account: parsed(row.get(2))?,
        nonce: Nonce::ZERO,
        valid_until: Height::ZERO,
        sponsor: None,
        instructions: from_json(row.get(3))?,
    })
}
