//! Fills in the display addresses and display names of schema version 6.

use super::stored::{IDS_PER_PAGE, for_each_id};
use crate::batch::Rows;
use crate::error::Result;
use crate::store::{Store, parsed};
use crate::tables::Value::{Bytes, Id, Text};
use crate::tables::{ACCOUNTS, DATA_ENTRIES};
use crate::writer::write;
use quorate_rpc_client::types::account_names::{DisplayName, NAME_PREFIX};
use quorate_rpc_client::types::address::visible;
use quorate_types::AccountId;

/// The schema version whose migration needs this backfill.
pub(super) const SCHEMA_VERSION: u64 = 6;

pub(super) fn run(store: &mut dyn Store) -> Result<()> {
    for_each_id(store, "accounts", "address", |rows, id| {
        rows.changes.update(
            &ACCOUNTS,
            vec![Id(id.0)],
            &[("display_address", Text(visible(AccountId(id.0))))],
        );
    })?;
    add_display_names(store)
}

fn add_display_names(store: &mut dyn Store) -> Result<()> {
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
