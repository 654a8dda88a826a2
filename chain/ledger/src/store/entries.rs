//! Iterates over a table's entries between two keys, reading one page at a time.

use super::{Pair, Store, StoreError, Table};

/// Entries that are read at once.
pub(crate) const PAGE: usize = 1_000;

/// The first key above `key`.
pub(crate) fn behind(key: &[u8]) -> Vec<u8> {
    [key, &[0]].concat()
}

/// An iterator over a table's entries in ascending key order. It ends after the first error.
pub(crate) struct Entries<'a> {
    store: &'a dyn Store,
    table: Table,
    from: Option<Vec<u8>>,
    last: Vec<u8>,
    page: std::vec::IntoIter<Pair>,
}

impl<'a> Entries<'a> {
    /// Creates an iterator over the keys from `first` to `last`, both included.
    pub(crate) fn new(store: &'a dyn Store, table: Table, first: &[u8], last: &[u8]) -> Self {
        Self { store, table, from: Some(first.to_vec()), last: last.to_vec(), page: Vec::new().into_iter() }
    }
}

impl Iterator for Entries<'_> {
    type Item = Result<Pair, StoreError>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.page.len() == 0 {
            let from = self.from.take()?;
            match self.store.range(self.table, &from, &self.last, PAGE) {
                Ok(page) => {
                    self.from = page.last().filter(|_| page.len() == PAGE).map(|(key, _)| behind(key));
                    self.from.take_if(|from| *from > self.last);
                    self.page = page.into_iter();
                }
                Err(error) => return Some(Err(error)),
            }
        }
        self.page.next().map(Ok)
    }
}
