//! Iterates over all entries of a table in order, continuing past damaged ones.

use crate::error::StoreError;
use crate::store::{PAGE, Pair, Store, Table, guarded, key_after};

/// A key that is greater than every key of every table.
const ABOVE: [u8; 80] = [0xff; 80];

/// An iterator over a table's entries in ascending key order. It yields an error for a damaged entry and
/// continues, but ends after any other failure of the store.
pub(super) struct Pages<'a> {
    store: &'a dyn Store,
    table: Table,
    from: Option<Vec<u8>>,
    page: std::vec::IntoIter<Pair>,
    /// The error for a damaged entry that follows the current page of table entries.
    damaged: Option<StoreError>,
}

impl<'a> Pages<'a> {
    pub(super) fn new(store: &'a dyn Store, table: Table) -> Self {
        Self { store, table, from: Some(Vec::new()), page: Vec::new().into_iter(), damaged: None }
    }

    /// Loads the next page of table entries, which ends early at the end of the table or at a damaged entry.
    fn load_page(&mut self, from: &[u8]) -> Result<(), StoreError> {
        // `guarded` turns a panic into an error, because the database engine (sled) panics on some kinds of damage.
        let page = match guarded(|| self.store.range(self.table, from, &ABOVE, PAGE)) {
            Err(StoreError::Damaged { table, key }) => {
                let damaged = StoreError::Damaged { table, key: key.clone() };
                let key = hex::decode(&key).map_err(|_| damaged.clone())?;
                self.from = Some(key_after(&key));
                self.damaged = Some(damaged);
                if key.as_slice() <= from { Vec::new() } else { self.before(from, &key)? }
            }
            Err(error) => return Err(error),
            Ok(page) => {
                self.from = page.last().filter(|_| page.len() == PAGE).map(|(key, _)| key_after(key));
                page
            }
        };
        self.page = page.into_iter();
        Ok(())
    }

    /// Reads the entries from `from` up to, but excluding, the damaged `key`. They are fewer than a page.
    fn before(&self, from: &[u8], key: &[u8]) -> Result<Vec<Pair>, StoreError> {
        let mut pairs = Vec::new();
        let mut first = from.to_vec();
        // Read one entry at a time, because the range is inclusive and the key just below `key` is unknown.
        while first.as_slice() < key {
            let next = match guarded(|| self.store.range(self.table, &first, key, 1)) {
                Err(StoreError::Damaged { .. }) => None,
                read => read?.pop(),
            };
            let Some(pair) = next else { break };
            first = key_after(&pair.0);
            pairs.push(pair);
        }
        Ok(pairs)
    }
}

impl Iterator for Pages<'_> {
    type Item = Result<Pair, StoreError>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(pair) = self.page.next() {
                return Some(Ok(pair));
            }
            if let Some(damaged) = self.damaged.take() {
                return Some(Err(damaged));
            }
            let from = self.from.take()?;
            if let Err(error) = self.load_page(&from) {
                self.from = None;
                return Some(Err(error));
            }
        }
    }
}
