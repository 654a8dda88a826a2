//! The pages of a large state. Each is a sled row with consecutive entries, under the last key that it may hold.
//!
//! The lower part of a split page is written before the upper. After an interrupted split, a page may therefore still hold
//! copies of entries that belong to the previous page. Readers ignore them.

use super::{Change, Layer, Layers};
use crate::error::StoreError;
use crate::store::{Pair, Table, checked, key_after, seal};
use quorate_types::codec::encode;

/// Target size of a page, in bytes. A page is split when it reaches twice this size.
pub(super) const PAGE_BYTES: usize = 1_536;
/// The key of the last page, which is greater than every key hash.
pub(super) const END: [u8; 33] = [0xff; 33];

/// A key and a value within a page.
type Entry<'a> = (&'a [u8], &'a [u8]);

/// Iterates over the entries from `first` to `last`. No page may be written during the iteration.
pub(super) fn entries(
    layers: &impl Layers,
    first: &[u8],
    last: &[u8],
) -> impl Iterator<Item = Result<Pair, StoreError>> {
    let mut pages = layers.scan(Layer::Pages, first);
    let mut from = first.to_vec();
    let pages = std::iter::from_fn(move || {
        let row = (*from <= *last).then(|| pages.next())??;
        Some(row.and_then(|(key, sealed)| {
            let wanted =
                decode(&key, &sealed)?.into_iter().filter(|(key, _)| (&from[..]..=last).contains(key));
            let entries: Vec<_> = wanted.map(|(key, value)| (key.to_vec(), value.to_vec())).collect();
            from = key_after(&key);
            Ok(entries)
        }))
    });
    pages.flat_map(|page| {
        let (entries, error) = page.map_or_else(|error| (Vec::new(), Some(error)), |entries| (entries, None));
        entries.into_iter().map(Ok).chain(error.map(Err))
    })
}

/// Verifies a page, and returns its entries without copying them.
fn decode<'a>(key: &[u8], sealed: &'a [u8]) -> Result<Vec<Entry<'a>>, StoreError> {
    let mut rest = checked(Table::State, key, sealed)?;
    let count = take_length(&mut rest);
    let entry = |_| Some((take_bytes(&mut rest)?, take_bytes(&mut rest)?));
    let entries: Option<Vec<_>> = count.and_then(|count| (0..count).map(entry).collect());
    let damaged = || StoreError::Damaged { table: Table::State.name(), key: hex::encode(key) };
    entries.filter(|_| rest.is_empty()).ok_or_else(damaged)
}

fn take_length(rest: &mut &[u8]) -> Option<usize> {
    usize::try_from(u32::from_le_bytes(rest.split_off(..size_of::<u32>())?.try_into().ok()?)).ok()
}

fn take_bytes<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = take_length(rest)?;
    rest.split_off(..length)
}

/// Creates the last page, without entries.
pub(super) fn create_last(layers: &impl Layers) -> Result<(), StoreError> {
    write(layers, &END, &[])
}

/// Applies sorted changes to the pages.
pub(super) fn fold(layers: &impl Layers, mut changes: &[Change]) -> Result<(), StoreError> {
    while let Some((first, _)) = changes.first() {
        let page = layers.scan(Layer::Pages, first).next().transpose()?;
        let (key, mut entries) = match &page {
            Some((key, sealed)) => (&key[..], decode(key, sealed)?),
            None => (&END[..], Vec::new()),
        };
        let own;
        (own, changes) = changes.split_at(changes.partition_point(|(changed, _)| **changed <= *key));
        for (changed, value) in own {
            match (entries.binary_search_by(|(key, _)| (*key).cmp(changed)), value) {
                (Ok(at), Some(value)) => entries[at].1 = value,
                (Ok(at), None) => drop(entries.remove(at)),
                (Err(at), Some(value)) => entries.insert(at, (changed, value)),
                (Err(_), None) => {}
            }
        }
        // Before this page is split, drop the copies that an interrupted split has left, so that they get no page of their own.
        if (entries.iter().map(size).sum::<usize>() >= 2 * PAGE_BYTES || entries.iter().any(is_large))
            && let Some((before, _)) = layers.before(Layer::Pages, key)?
        {
            entries.retain(|(key, _)| **key > *before);
        }
        if entries.is_empty() && *key != END { remove(layers, key)? } else { write(layers, key, &entries)? }
    }
    Ok(())
}

const fn size((key, value): &Entry<'_>) -> usize {
    key.len() + value.len()
}

/// Checks whether an entry needs a page of its own, so that changes of its neighbours do not rewrite it.
const fn is_large((_, value): &Entry<'_>) -> bool {
    value.len() >= PAGE_BYTES
}

/// Removes an empty page, which leaves its keys to the next page. Otherwise, pages would pile up when entries come and go.
fn remove(layers: &impl Layers, key: &[u8]) -> Result<(), StoreError> {
    if let Some((next, sealed)) = layers.scan(Layer::Pages, &key_after(key)).next().transpose()? {
        // An interrupted split may have left copies of this page's former entries there, which would become visible.
        let mut entries = decode(&next, &sealed)?;
        if entries.first().is_some_and(|(first, _)| *first <= key) {
            entries.retain(|(other, _)| *other > key);
            write(layers, &next, &entries)?;
        }
    }
    layers.put(Layer::Pages, key, None).map(drop)
}

/// Writes entries to the page at `key`. If they are too large for one page, the lower ones go into new pages before it.
fn write(layers: &impl Layers, key: &[u8], entries: &[Entry<'_>]) -> Result<(), StoreError> {
    let put = |key: &[u8], entries: &[Entry<'_>]| {
        layers.put(Layer::Pages, key, Some(seal(Table::State, key, &encode(&entries)))).map(drop)
    };
    let mut from = 0;
    let mut bytes = 0;
    let mut left = entries.iter().map(size).sum::<usize>();
    for (at, entry) in entries.iter().enumerate() {
        (bytes, left) = (bytes + size(entry), left - size(entry));
        let is_beside_large = entries.get(at + 1).is_some_and(|next| is_large(entry) || is_large(next));
        if is_beside_large || bytes >= PAGE_BYTES && left >= PAGE_BYTES {
            put(entry.0, &entries[from..=at])?;
            (from, bytes) = (at + 1, 0);
        }
    }
    put(key, &entries[from..])
}
