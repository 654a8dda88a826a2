//! The table of the state, in two layers: *recent* entries one by one, over *pages* of some sixteen.
//!
//! ```text
//!   set ──► recent   a₂    c₂ d✝          h₂ │     k₂     m₂          ✝ removed: an empty value
//!                   └─ folded when crowded ──┘ hand ─►
//!   fill ─► pages   [a b c d e] [f g h i j] [k l m n]                 each under the last key that it may hold
//! ```
//!
//! An insertion costs sled about the same whatever its size, and several times that if its node is not cached. So what changes
//! lies close together, however large the state is, and the rest is written a page at a time. A small state has no pages.
//!
//! No write of a fold changes what is read: a page before the entries that it takes over, the lower part of a page before the
//! upper. sled loses only the end of what was written, so a fold may stop anywhere.

use crate::error::StoreError;
use crate::store::{Pair, Table, behind, open, seal};
use quorate_types::codec::{decode, encode};
use sled::IVec;
use std::cmp::Ordering;

/// A page is divided when it has twice as much.
const PAGE_BYTES: usize = 1_536;
/// Bytes of recent entries that are folded at once, about 250 accounts.
const STRETCH_BYTES: usize = 32 * 1024;
/// Bytes of pages that are written again for a byte of recent entries, at most.
const REWRITTEN_PER_BYTE: usize = 8;
/// The key of the last page: above every hash.
const END: [u8; 33] = [0xff; 33];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Layer {
    Recent,
    Pages,
}

/// Where the layers are kept. Values are as they are stored, with their checksums.
pub(super) trait Layers {
    /// Ascending, from this key on.
    fn scan(&self, layer: Layer, from: &[u8]) -> impl Iterator<Item = Result<(IVec, IVec), StoreError>>;

    /// The key of the last page below this one.
    fn page_before(&self, key: &[u8]) -> Result<Option<IVec>, StoreError>;

    /// Sets or removes a value; whether there was one.
    fn put(&self, layer: Layer, key: &[u8], value: Option<Vec<u8>>) -> Result<bool, StoreError>;
}

/// A key and its value, or that it was removed.
type Change = (Vec<u8>, Option<Vec<u8>>);

/// The entries from `first` to `last`, both included. No page may be written meanwhile.
pub(super) fn entries(
    layers: &impl Layers,
    first: &[u8],
    last: &[u8],
) -> impl Iterator<Item = Result<Pair, StoreError>> {
    let recent = layers.scan(Layer::Recent, first);
    let recent = recent.take_while(move |row| !row.as_ref().is_ok_and(|(key, _)| **key > *last));
    overlaid(paged(layers, first, last), recent.map(|row| change(row?)))
}

fn change((key, sealed): (IVec, IVec)) -> Result<Change, StoreError> {
    let value = (!sealed.is_empty()).then(|| open(Table::State, &key, &sealed)).transpose()?;
    Ok((key.to_vec(), value))
}

/// Those of them that pages have.
fn paged(layers: &impl Layers, first: &[u8], last: &[u8]) -> impl Iterator<Item = Result<Pair, StoreError>> {
    let (mut pages, mut from) = (layers.scan(Layer::Pages, first), first.to_vec());
    let pages = std::iter::from_fn(move || {
        let row = (*from <= *last).then(|| pages.next())??;
        Some(row.and_then(|(key, sealed)| {
            let mut entries = page(&key, &sealed, &from)?;
            entries.retain(|(key, _)| **key <= *last);
            from = behind(&key);
            Ok(entries)
        }))
    });
    pages.flat_map(|page| {
        let (entries, error) = page.map_or_else(|error| (Vec::new(), Some(error)), |entries| (entries, None));
        entries.into_iter().map(Ok).chain(error.map(Err))
    })
}

/// A page's entries from a key on. Those that belong to the page before may still be in it, if a fold has stopped.
fn page(key: &[u8], sealed: &[u8], from: &[u8]) -> Result<Vec<Pair>, StoreError> {
    let damaged = |_| StoreError::Damaged { table: Table::State.name(), key: hex::encode(key) };
    let mut entries: Vec<Pair> = decode(&open(Table::State, key, sealed)?).map_err(damaged)?;
    entries.retain(|(key, _)| **key >= *from);
    Ok(entries)
}

/// Ascending entries after ascending changes.
fn overlaid(
    entries: impl Iterator<Item = Result<Pair, StoreError>>,
    changes: impl Iterator<Item = Result<Change, StoreError>>,
) -> impl Iterator<Item = Result<Pair, StoreError>> {
    let (mut entries, mut changes) = (entries.fuse().peekable(), changes.fuse().peekable());
    let next = move || {
        let order = match (entries.peek(), changes.peek()) {
            (Some(Ok((old, _))), Some(Ok((new, _)))) => old.cmp(new),
            (Some(Err(_)), _) | (_, None) => Ordering::Less,
            (_, Some(_)) => Ordering::Greater,
        };
        let entry = if order.is_le() { entries.next() } else { None };
        if order.is_lt() { Some(entry?.map(|(key, value)| (key, Some(value)))) } else { changes.next() }
    };
    let present = |(key, value): Change| Some((key, value?));
    std::iter::from_fn(next).filter_map(move |change| change.map(present).transpose())
}

/// Writes the state, and goes round the keys to fold what is recent.
#[derive(Debug)]
pub(super) struct Hand {
    /// Bytes of recent entries from which on they are crowded.
    room: u64,
    /// It begins where the first look finds the writer, so that a node that starts often does not always fold the same keys.
    at: Option<Vec<u8>>,
    /// Bytes of entries that have become recent since the last look.
    added: usize,
}

impl Hand {
    pub(super) const fn new(room: u64) -> Self {
        Self { room, at: None, added: 0 }
    }

    pub(super) fn set(
        &mut self,
        layers: &impl Layers,
        key: &[u8],
        value: Option<&[u8]>,
    ) -> Result<(), StoreError> {
        let sealed = match value {
            Some(value) => Some(seal(Table::State, key, value)),
            None => match paged(layers, key, key).next().transpose()? {
                Some(entry) if size(&entry) >= PAGE_BYTES => return remove_large(layers, key),
                entry => entry.map(|_| Vec::new()),
            },
        };
        let bytes = sealed.as_ref().map_or(0, |sealed| key.len() + sealed.len());
        if !layers.put(Layer::Recent, key, sealed)? {
            self.added += bytes;
        }
        // So it can fold twice as fast as entries come.
        if 2 * self.added >= STRETCH_BYTES {
            self.added = 0;
            let from = self.at.take().unwrap_or_else(|| key.to_vec());
            self.at = Some(self.look(layers, from)?);
        }
        Ok(())
    }

    /// Adds ascending entries above all that there are: as pages, unless the state seems small.
    pub(super) fn fill(&mut self, layers: &impl Layers, entries: Vec<Pair>) -> Result<(), StoreError> {
        let (Some((first, _)), Some((last, _))) = (entries.first(), entries.last()) else { return Ok(()) };
        let bytes = entries.iter().map(size).sum();
        if bytes >= STRETCH_BYTES && **last <= END[..] && everywhere(bytes, first, last) >= self.room / 8 {
            return fold(layers, entries.into_iter().map(|(key, value)| (key, Some(value))).collect());
        }
        entries.iter().try_for_each(|(key, value)| self.set(layers, key, Some(value)))
    }

    /// Folds the next stretch of recent entries if that is due; gives where to look next.
    fn look(&self, layers: &impl Layers, from: Vec<u8>) -> Result<Vec<u8>, StoreError> {
        let (mut stretch, mut bytes, mut to) = (Vec::new(), 0, IVec::from(&END[..]));
        for row in layers.scan(Layer::Recent, &from) {
            let (key, sealed) = row?;
            if *key > END[..] {
                break;
            }
            bytes += key.len() + sealed.len();
            stretch.push((key.clone(), sealed));
            if bytes >= STRETCH_BYTES {
                to = key;
                break;
            }
        }
        // The last stretch counts as a whole one, or the hand would never get past it.
        let bytes = bytes.max(STRETCH_BYTES);
        if everywhere(bytes, &from, &to) < self.room
            || pages_exceed(layers, &from, &to, REWRITTEN_PER_BYTE * bytes)?
        {
            return Ok(from);
        }
        fold(layers, stretch.iter().cloned().map(change).collect::<Result<_, _>>()?)?;
        stretch.iter().try_for_each(|(key, _)| layers.put(Layer::Recent, key, None).map(drop))?;
        Ok(if *to == END { Vec::new() } else { behind(&to) })
    }
}

fn size((key, value): &Pair) -> usize {
    key.len() + value.len()
}

/// The bytes of a layer that is everywhere as dense as between two keys. Keys are hashes, so nothing need be counted; and whoever
/// grinds keys gets a fold early or late, no more.
fn everywhere(bytes: usize, first: &[u8], last: &[u8]) -> u64 {
    let place = |key: &[u8]| u32::from_be_bytes(std::array::from_fn(|at| key.get(at).copied().unwrap_or(0)));
    (bytes as u64).saturating_mul(1 << 32) / (u64::from(place(last).saturating_sub(place(first))) + 1)
}

/// Whether the pages that lie wholly between two keys have more bytes.
fn pages_exceed(layers: &impl Layers, first: &[u8], last: &[u8], bytes: usize) -> Result<bool, StoreError> {
    let mut found = 0;
    for row in layers.scan(Layer::Pages, first).skip(1) {
        let (key, sealed) = row?;
        found += sealed.len();
        if *key >= *last {
            break;
        } else if found > bytes {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Makes ascending changes in the pages.
fn fold(layers: &impl Layers, changes: Vec<Change>) -> Result<(), StoreError> {
    let mut changes = changes.into_iter().peekable();
    while let Some((first, _)) = changes.peek() {
        let (key, held) = match layers.scan(Layer::Pages, first).next().transpose()? {
            Some((key, sealed)) => {
                let from = layers.page_before(&key)?.map(|before| behind(&before)).unwrap_or_default();
                (key.to_vec(), page(&key, &sealed, &from)?)
            }
            None => (END.to_vec(), Vec::new()),
        };
        let its_own = std::iter::from_fn(|| changes.next_if(|(changed, _)| *changed <= key));
        let entries: Vec<_> =
            overlaid(held.into_iter().map(Ok), its_own.map(Ok)).collect::<Result<_, _>>()?;
        if entries.is_empty() && key != END {
            remove_page(layers, &key)?;
        } else {
            write_page(layers, &key, &entries)?;
        }
    }
    Ok(())
}

/// Removes an entry that fills most of its page, and folds the removal at once. Tombstones are too small to make a fold due, so
/// the value could otherwise stay on the disk indefinitely.
fn remove_large(layers: &impl Layers, key: &[u8]) -> Result<(), StoreError> {
    layers.put(Layer::Recent, key, Some(Vec::new()))?;
    fold(layers, vec![(key.to_vec(), None)])?;
    layers.put(Layer::Recent, key, None).map(drop)
}

/// Removes an empty page, which leaves its keys to the next page. Otherwise, pages would pile up when entries come and go.
fn remove_page(layers: &impl Layers, key: &[u8]) -> Result<(), StoreError> {
    let above = behind(key);
    if let Some((next, sealed)) = layers.scan(Layer::Pages, &above).next().transpose()? {
        // An interrupted division may have left copies of this page's former entries there, which would become visible.
        let mut entries = page(&next, &sealed, &[])?;
        if entries.first().is_some_and(|(first, _)| *first < above) {
            entries.retain(|(key, _)| *key >= above);
            write_page(layers, &next, &entries)?;
        }
    }
    layers.put(Layer::Pages, key, None).map(drop)
}

/// What is too much goes into new pages below it.
fn write_page(layers: &impl Layers, key: &[u8], entries: &[Pair]) -> Result<(), StoreError> {
    let put = |key: &[u8], entries: &[Pair]| {
        layers.put(Layer::Pages, key, Some(seal(Table::State, key, &encode(&entries)))).map(drop)
    };
    let (mut from, mut bytes, mut left) = (0, 0, entries.iter().map(size).sum::<usize>());
    for (at, entry) in entries.iter().enumerate() {
        (bytes, left) = (bytes + size(entry), left - size(entry));
        if bytes >= PAGE_BYTES && left >= PAGE_BYTES {
            put(&entry.0, &entries[from..=at])?;
            (from, bytes) = (at + 1, 0);
        }
    }
    put(key, &entries[from..])
}

#[cfg(test)]
#[path = "state_tests.rs"]
mod tests;
