//! Reads the rows that an earlier release has written.

use crate::batch::Rows;
use crate::error::{IndexError, Result};
use crate::store::{Store, parsed};
use crate::writer::write;
use quorate_types::Digest;
use serde::de::DeserializeOwned;

/// The number of accounts, assets or data entries that are read at a time.
pub(super) const IDS_PER_PAGE: usize = 5_000;

/// Writes the rows that `add` derives from each id in the column `key` of a table.
pub(super) fn for_each_id(
    store: &mut dyn Store,
    table: &str,
    key: &str,
    add: fn(&mut Rows, Digest),
) -> Result<()> {
    let mut after = String::new();
    loop {
        let page = store.rows(&format!(
            "SELECT {key} FROM {table} WHERE {key} > '{after}' ORDER BY {key} LIMIT {IDS_PER_PAGE}"
        ))?;
        if page.is_empty() {
            return Ok(());
        }
        let mut rows = Rows::default();
        for row in page {
            let id: Digest = parsed(row.first())?;
            after = id.to_string();
            add(&mut rows, id);
        }
        write(store, rows)?;
    }
}

/// Parses the stored JSON of an event or of a transaction's instructions.
pub(super) fn from_json<T: DeserializeOwned>(text: Option<&String>) -> Result<T> {
    let value = text.and_then(|json| serde_json::from_str(json).ok());
    value.ok_or_else(|| IndexError::Inconsistent("a stored event or instruction is invalid".to_owned()))
}
