//! The state table, in two layers. *Recent* entries are stored one by one, and override *pages* of about
//! sixteen entries. *Folding* moves recent entries into the pages.
//!
//! ```text
//!   set ──► recent   a₂    c₂ d✝          h₂ │     k₂     m₂          ✝ removed: an empty value
//!                   └─ folded when too dense ┘ next fold ─►
//!   fill ─► pages   [a b c d e] [f g h i j] [k l m n]                 each under the last key that it may hold
//! ```
//!
//! An insertion costs sled about the same whatever its size, and several times more if its node is not
//! cached. The layers keep frequently changed entries close together, however large the state is, and write
//! the rest one page at a time. A small state has no pages.
//!
//! No single write of a fold changes what readers see. A page is written before the recent entries that it
//! absorbs are removed, and the lower part of a split page before the upper. A crash loses only sled's last
//! writes, so a fold may stop at any point.

use crate::error::StoreError;
use crate::store::{Pair, Table, behind, open, seal};
use quorate_types::codec::{decode, encode};
use sled::IVec;
use std::cmp::Ordering;

/// Target size of a page (a sled row that packs many state entries), in bytes. A page is split when it
/// reaches twice this size.
const PAGE_BYTES: usize = 1_536;
/// Bytes of recently written state entries that are folded (merged) into multi-entry pages at once, which is
/// about 250 accounts.
const STRETCH_BYTES: usize = 32 * 1024;
/// Maximum bytes of multi-entry state pages that may be rewritten per byte of recently written entries that
/// are merged into them.
const REWRITTEN_PER_BYTE: usize = 8;
/// The key of the last page of state entries, which is greater than every key hash.
const END: [u8; 33] = [0xff; 33];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Layer {
    Recent,
    Pages,
}

/// The storage of the state table's two layers: single recent entries, and pages of many entries. Values are
/// in their stored form, including checksums.
pub(super) trait Layers {
    /// Iterates over the rows of one layer of the state table (recent entries or pages) in ascending order,
    /// starting at the key `from`.
    fn scan(&self, layer: Layer, from: &[u8]) -> impl Iterator<Item = Result<(IVec, IVec), StoreError>>;

    /// Returns the key of the last page (a row of many state entries) whose key is less than `key`.
    fn page_before(&self, key: &[u8]) -> Result<Option<IVec>, StoreError>;

    /// Sets or removes a value, and returns whether the key had one.
    fn put(&self, layer: Layer, key: &[u8], value: Option<Vec<u8>>) -> Result<bool, StoreError>;
}

/// A key with its new value, or with `None` if the entry was removed.
type Change = (Vec<u8>, Option<Vec<u8>>);

/// Iterates over the state entries from `first` to `last`, both included. No page may be written during the
/// iteration.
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

/// Iterates over the entries from `first` to `last` that the state's multi-entry pages hold, ignoring newer
/// entries that are not merged into them yet.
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

/// Decodes a page (a row of many state entries), and returns its entries from the key `from` on. After an
/// interrupted page split, a page may still hold entries that belong to the previous page.
fn page(key: &[u8], sealed: &[u8], from: &[u8]) -> Result<Vec<Pair>, StoreError> {
    let damaged = |_| StoreError::Damaged { table: Table::State.name(), key: hex::encode(key) };
    let mut entries: Vec<Pair> = decode(&open(Table::State, key, sealed)?).map_err(damaged)?;
    entries.retain(|(key, _)| **key >= *from);
    Ok(entries)
}

/// Applies sorted changes to sorted entries, and returns the resulting entries in order.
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

/// The writer of the state table. It also cycles through the key space to fold (merge) recently written
/// entries into pages, which are rows of many entries.
#[derive(Debug)]
pub(super) struct StateWriter {
    /// The estimated size of the recently written state entries, in bytes, at which merging them into
    /// multi-entry pages starts.
    room: u64,
    /// The key at which the next fold (a merge of recent state entries into multi-entry pages) starts. It
    /// starts at a key that was just written, so that a node that restarts often does not always fold the
    /// same keys.
    at: Option<Vec<u8>>,
    /// Bytes of state entries written since the last check whether recent entries should be merged into
    /// multi-entry pages.
    added: usize,
}

impl StateWriter {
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
        // Checking after half a stretch lets folding run twice as fast as new entries arrive.
        if 2 * self.added >= STRETCH_BYTES {
            self.added = 0;
            let from = self.at.take().unwrap_or_else(|| key.to_vec());
            self.at = Some(self.look(layers, from)?);
        }
        Ok(())
    }

    /// Adds sorted entries whose keys are greater than all existing ones. They are written as pages (rows of
    /// many entries), unless the state appears to be small.
    pub(super) fn fill(&mut self, layers: &impl Layers, entries: Vec<Pair>) -> Result<(), StoreError> {
        let (Some((first, _)), Some((last, _))) = (entries.first(), entries.last()) else { return Ok(()) };
        let bytes = entries.iter().map(size).sum();
        if bytes >= STRETCH_BYTES && **last <= END[..] && everywhere(bytes, first, last) >= self.room / 8 {
            return fold(layers, entries.into_iter().map(|(key, value)| (key, Some(value))).collect());
        }
        entries.iter().try_for_each(|(key, value)| self.set(layers, key, Some(value)))
    }

    /// Merges the next `STRETCH_BYTES` of recently written state entries into multi-entry pages, if that is
    /// due. Returns the key at which to continue.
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
        // Count the last stretch as a full one, or folding would never get past it.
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

/// Estimates the total size of a layer of the state table (recent entries or pages) from the `bytes` that lie
/// between two keys. Keys are uniformly distributed hashes, so nothing has to be counted. An attacker who
/// searches for similar hashes can only shift the time of a merge of the layers.
fn everywhere(bytes: usize, first: &[u8], last: &[u8]) -> u64 {
    let place = |key: &[u8]| u32::from_be_bytes(std::array::from_fn(|at| key.get(at).copied().unwrap_or(0)));
    (bytes as u64).saturating_mul(1 << 32) / (u64::from(place(last).saturating_sub(place(first))) + 1)
}

/// Returns whether the pages (rows of many state entries) that lie entirely between two keys are larger than
/// `bytes` in total.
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

/// Applies sorted changes to the state's pages, which are rows of many entries each.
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

/// Removes a state entry that fills most of its multi-entry page, and rewrites the page at once. Tombstones
/// are too small to trigger such a rewrite, so the value could otherwise stay on the disk indefinitely.
fn remove_large(layers: &impl Layers, key: &[u8]) -> Result<(), StoreError> {
    layers.put(Layer::Recent, key, Some(Vec::new()))?;
    fold(layers, vec![(key.to_vec(), None)])?;
    layers.put(Layer::Recent, key, None).map(drop)
}

/// Removes an empty page (a row of many state entries), which leaves its keys to the next page. Otherwise,
/// pages would pile up when entries come and go.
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

/// Writes state entries to the page (a multi-entry row) at `key`. If they are too large for one page, the
/// lower ones go into new pages before it.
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
