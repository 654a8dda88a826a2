//! The state table, which is packed into *pages* because an insertion costs sled about the same whatever its size. A page is
//! a sled row with consecutive entries, under the last key that it may hold.
//!
//! No single write changes what readers see of any other entry (rule R73 in `docs/internals/protocol.md`). The lower part of a
//! split page is written before the upper, and a crash loses only sled's last writes. After an interrupted split, a page may
//! therefore still hold copies of entries that belong to the previous page. Readers ignore them.
//!
//! Nothing here scans backwards, because `get_lt` of sled 0.34.7 panics on some keys, for which senders can search.

use crate::error::StoreError;
use crate::store::{Pair, StateChange, StoreBug, Table, checked, key_after, seal};
use borsh::BorshDeserialize;
use quorate_types::codec::encode_into;
use quorate_types::state::StateKey;
use quorate_types::state::tree::KeyHash;
use sled::IVec;

/// Target size of a page, in bytes. A page is split when it reaches twice this size.
pub(super) const PAGE_BYTES: usize = 1_536;
/// The key of the last page, which is greater than every key hash.
pub(super) const END: [u8; 33] = [0xff; 33];

/// The storage of the pages, which are in their stored form, including checksums.
pub(super) trait Pages {
    /// Iterates over the pages in ascending order, starting at the key `from`.
    fn scan(&self, from: &[u8]) -> impl Iterator<Item = Result<(IVec, IVec), StoreError>>;

    /// Sets or removes a page.
    fn put(&self, key: &[u8], page: Option<Vec<u8>>) -> Result<(), StoreError>;

    /// Returns whether a page may leave out the key hashes that follow from its entries.
    fn is_compact(&self) -> bool;
}

/// An entry of a page.
struct Entry<'a> {
    key: KeyHash,
    value: &'a [u8],
    /// Whether the page leaves out the key.
    is_key_derived: bool,
}

impl Entry<'_> {
    const fn size(&self) -> usize {
        size_of::<KeyHash>() + self.value.len()
    }

    /// Checks whether the entry needs a page of its own, so that changes of its neighbours do not rewrite it.
    const fn is_large(&self) -> bool {
        self.value.len() >= PAGE_BYTES
    }
}

/// Computes the hash of the state key with which an entry's bytes begin.
fn derived_key(mut value: &[u8]) -> Option<KeyHash> {
    StateKey::deserialize(&mut value).ok().map(|key| key.hash())
}

/// Returns at most `max` entries from `first` to `last`. No page may be written meanwhile.
pub(super) fn entries(
    pages: &impl Pages,
    first: &[u8],
    last: &[u8],
    max: usize,
) -> Result<Vec<Pair>, StoreError> {
    let mut found = Vec::new();
    let mut from = first.to_vec();
    let mut rows = pages.scan(first);
    while *from <= *last
        && found.len() < max
        && let Some((key, sealed)) = rows.next().transpose()?
    {
        let wanted =
            decode(&key, &sealed)?.into_iter().filter(|entry| (&from[..]..=last).contains(&&entry.key.0[..]));
        found.extend(wanted.map(|entry| (entry.key.0.to_vec(), entry.value.to_vec())));
        from = key_after(&key);
    }
    found.truncate(max);
    Ok(found)
}

/// Verifies a page, and returns its entries without copying them.
fn decode<'a>(key: &[u8], sealed: &'a [u8]) -> Result<Vec<Entry<'a>>, StoreError> {
    let mut rest = checked(Table::State, key, sealed)?;
    let count = take_length(&mut rest);
    let entry = |_| {
        let key = take_bytes(&mut rest)?;
        let value = take_bytes(&mut rest)?;
        let is_key_derived = key.is_empty();
        let key = if is_key_derived { derived_key(value)? } else { KeyHash(key.try_into().ok()?) };
        Some(Entry { key, value, is_key_derived })
    };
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

/// Applies sorted changes, and writes each affected page once.
pub(super) fn apply(pages: &impl Pages, mut changes: &[StateChange<'_>]) -> Result<(), StoreError> {
    let is_compact = pages.is_compact();
    while let Some((first, _)) = changes.first() {
        let page = pages.scan(&first.0).next().transpose()?;
        let (key, mut entries) = match &page {
            Some((key, sealed)) => (&key[..], decode(key, sealed)?),
            None => (&END[..], Vec::new()),
        };
        let own;
        (own, changes) = changes.split_at(changes.partition_point(|(changed, _)| changed.0[..] <= *key));
        for &(key, value) in own {
            let entry = value.map(|value| Entry {
                key,
                value,
                is_key_derived: is_compact && derived_key(value) == Some(key),
            });
            match (entries.binary_search_by_key(&key, |entry| entry.key), entry) {
                (Ok(at), Some(entry)) => entries[at] = entry,
                (Ok(at), None) => drop(entries.remove(at)),
                (Err(at), Some(entry)) => entries.insert(at, entry),
                (Err(_), None) => {}
            }
        }
        if entries.iter().map(Entry::size).sum::<usize>() >= 2 * PAGE_BYTES
            || entries.iter().any(Entry::is_large)
        {
            drop_copies(pages, key, &mut entries)?;
        }
        if entries.is_empty() && *key != END { remove(pages, key)? } else { write(pages, key, &entries)? }
    }
    Ok(())
}

/// Drops the copies that an interrupted split has left in the page at `key`, so that its next split gives them no page.
fn drop_copies(pages: &impl Pages, key: &[u8], entries: &mut Vec<Entry<'_>>) -> Result<(), StoreError> {
    while let Some(first) = entries.first().map(|entry| entry.key)
        && let Some((owner, _)) = pages.scan(&first.0).next().transpose()?.filter(|(owner, _)| **owner < *key)
    {
        entries.retain(|entry| entry.key.0[..] > *owner);
    }
    Ok(())
}

/// Removes an empty page, which leaves its keys to the next page. Otherwise, pages would pile up when entries come and go.
fn remove(pages: &impl Pages, key: &[u8]) -> Result<(), StoreError> {
    if let Some((next, sealed)) = pages.scan(&key_after(key)).next().transpose()? {
        // An interrupted split may have left copies of this page's former entries there, which would become visible.
        let mut entries = decode(&next, &sealed)?;
        if entries.first().is_some_and(|first| first.key.0[..] <= *key) {
            entries.retain(|entry| entry.key.0[..] > *key);
            write(pages, &next, &entries)?;
        }
    }
    pages.put(key, None)
}

/// Writes entries to the page at `key`. If they are too large for one page, the lower ones go into new pages before it.
fn write(pages: &impl Pages, key: &[u8], entries: &[Entry<'_>]) -> Result<(), StoreError> {
    let mut parts = Vec::new();
    let mut from = 0;
    let mut bytes = 0;
    let mut left = entries.iter().map(Entry::size).sum::<usize>();
    for (at, entry) in entries.iter().enumerate() {
        bytes += entry.size();
        left -= entry.size();
        let is_beside_large = entries.get(at + 1).is_some_and(|next| entry.is_large() || next.is_large());
        if is_beside_large || bytes >= PAGE_BYTES && left >= PAGE_BYTES {
            parts.push((&entry.key.0[..], &entries[from..=at]));
            from = at + 1;
            bytes = 0;
        }
    }
    parts.push((key, &entries[from..]));
    if StoreBug::UpperPageFirst.is_injected() {
        parts.reverse();
    }
    parts.into_iter().try_for_each(|(key, entries)| pages.put(key, Some(encode(key, entries))))
}

fn encode(key: &[u8], entries: &[Entry<'_>]) -> Vec<u8> {
    let mut page = Vec::with_capacity(2 * PAGE_BYTES);
    encode_into(&(entries.len() as u32), &mut page);
    for entry in entries {
        let key = if entry.is_key_derived { &[] } else { &entry.key.0[..] };
        encode_into(&(key, entry.value), &mut page);
    }
    seal(Table::State, key, &page)
}

#[cfg(test)]
#[path = "pages_tests.rs"]
mod tests;
