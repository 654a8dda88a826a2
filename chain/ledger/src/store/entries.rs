//! Iterates over a table's entries between two keys, reading one page at a time.

use super::{Pair, Store, StoreError, Table};

/// Entries that are read at once.
pub(crate) const PAGE: usize = 1_000;

/// Returns the smallest key that is greater than `key`.
pub(crate) fn key_after(key: &[u8]) -> Vec<u8> {
    [key, &[0]].concat()
}

/// Iterates over the entries of a table from the key `first` to `last`, both included. It ends after the first error.
pub(crate) fn entries<'a>(
    store: &'a dyn Store,
    table: Table,
    first: &[u8],
    last: &[u8],
) -> impl Iterator<Item = Result<Pair, StoreError>> + use<'a> {
    let mut from = Some(first.to_vec());
    let last = last.to_vec();
    let mut page = Vec::<Pair>::new().into_iter();
    std::iter::from_fn(move || {
        if page.len() == 0 {
            page = match store.range(table, &from.take()?, &last, PAGE) {
                Ok(pairs) => pairs.into_iter(),
                Err(error) => return Some(Err(error)),
            };
            // Only a full page can have a successor.
            from = page.as_slice().get(PAGE - 1).map(|(key, _)| key_after(key)).filter(|from| *from <= last);
        }
        page.next().map(Ok)
    })
}
