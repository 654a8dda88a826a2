//! Writes rows inside a transaction. It first completes those that depend on stored values, such as running balances.

use crate::batch::{Changes, NO_ORGANISATION, Rows};
use crate::error::{IndexError, Result};
use crate::private_data::{PrivateChange, PrivateChangeKind, collection_row, record_row};
use crate::store::{Change, Store, stored};
use crate::tables::Value::{self, Bool, Id};
use crate::tables::{ACCOUNTS, BLOCKS, COLLECTIONS, EVENTS, MOVEMENTS, PRIVATE_RECORDS, TRANSACTIONS};
use crate::{actions, implicit_accounts, movements};
use quorate_types::private::RecordEntry;
use quorate_types::{CollectionId, Commitment, TimestampMs};

pub(crate) fn write(store: &mut dyn Store, rows: Rows) -> Result<()> {
    let Rows { blocks, transactions, events, movements, mut changes, implicit, private, actions } = rows;
    implicit_accounts::write(store, &implicit)?;
    let movements = movements::rows(store, movements, &actions, &mut changes)?;
    add_private_rows(store, &private, &mut changes)?;
    actions::add_rows(store, actions, &mut changes)?;
    for (table, rows) in
        [(&BLOCKS, blocks), (&TRANSACTIONS, transactions), (&EVENTS, events), (&MOVEMENTS, movements)]
    {
        if !rows.is_empty() {
            store.append(table, &rows)?;
        }
    }
    for ((table, change), rows) in changes.into_groups() {
        if store.change(table, change, &rows)? != rows.len() && change == Change::Update {
            return Err(IndexError::Inconsistent(format!("a row of the table {} is missing", table.name)));
        }
        // Null means "unchanged" in an update, so a cleared organisation is first written as the empty `NO_ORGANISATION`.
        if *table == ACCOUNTS && rows.iter().any(|row| row.contains(&NO_ORGANISATION)) {
            store.execute("UPDATE accounts SET organisation = NULL WHERE organisation = ''")?;
        }
    }
    Ok(())
}

/// Adds the rows of private data collections and private records to `changes`. It numbers new records and
/// sets their expiry times.
fn add_private_rows(store: &mut dyn Store, all: &[PrivateChange], changes: &mut Changes) -> Result<()> {
    let ids = || all.iter().map(|change| change.collection);
    let key = |id: CollectionId| vec![Id(id.0)];
    let mut counts = stored::<_, u128>(store, &COLLECTIONS, "records", ids(), key)?;
    let mut lifetimes = stored::<_, u128>(store, &COLLECTIONS, "lifetime_ms", ids(), key)?;
    let narrow = |number: u128| u64::try_from(number).unwrap_or(u64::MAX);
    for &PrivateChange { collection, height, ref kind } in all {
        let count = counts.entry(collection).or_default();
        let lifetime_ms = lifetimes.entry(collection).or_default();
        let record_key = |commitment: Commitment| vec![Id(collection.0), Id(commitment.0)];
        match *kind {
            PrivateChangeKind::Terms(ref terms) => {
                *lifetime_ms = terms.lifetime_ms.into();
                changes.put(&COLLECTIONS, collection_row(collection, terms, narrow(*count), height));
            }
            PrivateChangeKind::Put { commitment, writer, time_ms, replaces } => {
                *count += 1;
                let expiry_ms = if *lifetime_ms == 0 { 0 } else { u128::from(time_ms.0) + *lifetime_ms };
                let record = RecordEntry {
                    number: narrow(*count),
                    previous: Commitment::NONE,
                    writer,
                    time_ms,
                    expiry_ms: TimestampMs(narrow(expiry_ms)),
                    replaced_by: Commitment::NONE,
                    erased: false,
                };
                changes.put(&PRIVATE_RECORDS, record_row(collection, commitment, &record, height));
                changes.update(&COLLECTIONS, key(collection), &[("records", Value::integer(*count))]);
                if let Some(replaced) = replaces {
                    let columns = [("replaced_by", Id(commitment.0))];
                    changes.update(&PRIVATE_RECORDS, record_key(replaced), &columns);
                }
            }
            PrivateChangeKind::Erased(commitment) => {
                changes.update(&PRIVATE_RECORDS, record_key(commitment), &[("erased", Bool(true))]);
            }
        }
    }
    Ok(())
}
