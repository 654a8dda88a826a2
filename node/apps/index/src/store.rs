//! The operations that each database provides.

use crate::error::{IndexError, Result};
use crate::tables::{Row, Table};
use std::collections::HashMap;
use std::hash::Hash;
use std::str::FromStr;

/// Parses a value that a query has returned as text.
pub(crate) fn parsed<T: FromStr>(text: Option<&String>) -> Result<T> {
    let value = text.and_then(|text| text.parse().ok());
    value.ok_or_else(|| IndexError::Inconsistent("a stored number or hash is missing or invalid".to_owned()))
}

/// Reads a column of the rows that exist for some keys. `key_row` converts a key to the columns of the primary key.
pub(crate) fn stored<K: Copy + Hash + Ord, V: FromStr>(
    store: &mut dyn Store,
    table: &Table,
    column: &str,
    keys: impl IntoIterator<Item = K>,
    key_row: impl Fn(K) -> Row,
) -> Result<HashMap<K, V>> {
    let mut keys = Vec::from_iter(keys);
    keys.sort_unstable();
    keys.dedup();
    let rows: Vec<_> = keys.iter().copied().map(key_row).collect();
    let texts = if rows.is_empty() { Vec::new() } else { store.look_up(table, column, &rows)? };
    let found = keys.into_iter().zip(texts).filter(|(_, text)| text.is_some());
    found.map(|(key, text)| Ok((key, parsed(text.as_ref())?))).collect()
}

/// A change to rows that are identified by their primary key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Change {
    /// Inserts the row, or replaces it.
    Put,
    /// Sets the columns whose new value is not null.
    Update,
    Delete,
}

/// A connection. After an error it must be dropped, which rolls back its transaction.
///
/// SQL text comes only from this crate. Values from the chain are passed as parameters or bulk data, except for the
/// parsed numbers and ids at which a query continues.
pub(crate) trait Store {
    /// Returns the statements of all migrations, starting with version 1.
    fn migrations(&self) -> &'static [&'static str];

    /// Returns a query for the triggers and foreign keys on `movements` and `balances`, which only a user can have added.
    fn dependants_query(&self) -> &'static str;

    /// Tries to become the database's only indexer until this connection ends. Returns `false` if there is another one.
    fn claim(&mut self) -> Result<bool>;

    /// Fails if the database that this indexer has locked is no longer the one at its location. Call it
    /// outside a transaction. The default, which PostgreSQL uses, checks nothing.
    fn check_in_place(&mut self) -> Result<()> {
        Ok(())
    }

    /// Starts a transaction, and waits until no other indexer has one.
    fn begin(&mut self) -> Result<()>;

    /// Runs statements that have no parameters.
    fn execute(&mut self, sql: &str) -> Result<()>;

    /// Returns a query's rows as text. The values must not be null.
    fn rows(&mut self, sql: &str) -> Result<Vec<Vec<String>>>;

    /// Returns a query's first row as text, or nothing if there is no row. The values must not be null.
    fn first_row(&mut self, sql: &str) -> Result<Vec<String>> {
        Ok(self.rows(sql)?.into_iter().next().unwrap_or_default())
    }

    /// Inserts new rows.
    fn append(&mut self, table: &Table, rows: &[Row]) -> Result<()>;

    /// Applies a change to rows with distinct keys, and returns how many rows it affected.
    fn change(&mut self, table: &Table, change: Change, rows: &[Row]) -> Result<usize>;

    /// Returns a column as text for each key, in the same order, or `None` where there is no such row.
    fn look_up(&mut self, table: &Table, column: &str, keys: &[Row]) -> Result<Vec<Option<String>>>;
}
