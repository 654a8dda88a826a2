//! The state table. A small state has one sled *row* per entry. A large one is packed into *pages* of about sixteen entries,
//! and its recent changes wait in a *buffer* in memory, which a *log* in sled makes durable.
//!
//! ```text
//!   set ──► buffer   a₃    c₃ d✝          h₃ │     k₃     m₃      ──► log        ✝ removed
//!           rows        b₂                   │  j₂                    left from when the state was small
//!                    └────── one fold ───────┘ next fold ─►
//!   fill ─► pages    [a b c d e] [f g h i j] [k l m n]                each under the last key that it may hold
//! ```
//!
//! An insertion costs sled about the same whatever its size, and several times more if its node is not cached. A row of the
//! log holds many changes, and a *pass* over the keys then *folds* all of a page's changes into it at once.
//!
//! No single write of a fold changes what readers see (rule R73 in `docs/internals/protocol.md`). A page is written before
//! the changes that it absorbs are removed, and the log is trimmed after a whole pass. A crash loses only sled's last
//! writes, so a fold may stop at any point.

mod change_log;
mod pages;

use crate::error::StoreError;
use crate::locks::RwLock;
use crate::store::{Pair, Table, key_after, open, seal};
use arrayvec::ArrayVec;
use change_log::{ChangeLog, LoggedChange};
use pages::{END, PAGE_BYTES};
use sled::IVec;
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::ops::Bound;

/// The number of entries that are folded at once, and from which the size of the state is estimated.
const FOLD_BATCH_ENTRIES: usize = 256;
/// A state is large if it has more entries than the cache has bytes, divided by this.
const CACHE_BYTES_PER_ROW: u64 = 2_048;
/// A pass begins when the log has grown by the size of the cache, divided by this.
const CACHE_BYTES_PER_LOGGED: u64 = 4;
/// A pass begins at this many bytes whatever the cache is, because opening the store reads up to twice as many.
const PASS_BYTES_AT_LATEST: u64 = 128 * 1024 * 1024;

/// One of the three sled tables that hold the state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Layer {
    Rows,
    Pages,
    Log,
}

/// The storage of the state table. Values are in their stored form, including checksums.
pub(super) trait Layers {
    /// Iterates over a layer in ascending order, starting at the key `from`.
    fn scan(&self, layer: Layer, from: &[u8]) -> impl Iterator<Item = Result<(IVec, IVec), StoreError>>;

    /// Returns the last row of a layer whose key is less than `key`.
    fn before(&self, layer: Layer, key: &[u8]) -> Result<Option<(IVec, IVec)>, StoreError>;

    /// Runs one short part of a long task, which must not look like a call that never returns.
    fn watched<T>(&self, part: impl FnOnce() -> Result<T, StoreError>) -> Result<T, StoreError> {
        part()
    }

    /// Sets or removes a value, and returns whether the key had one. It locks the buffer to change a page.
    fn put(&self, layer: Layer, key: &[u8], value: Option<Vec<u8>>) -> Result<bool, StoreError>;

    /// Returns the buffer. Readers hold its lock, so that no page changes while they read.
    fn buffer(&self) -> &RwLock<Buffer>;

    /// Returns whether a test has injected this bug.
    fn has_bug(&self, _bug: FoldBug) -> bool {
        false
    }
}

/// A bug that a test can inject, with which a crash during a fold changes what readers see (R73).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FoldBug {
    /// The log is trimmed when a pass begins.
    TrimsEarly,
    /// An entry that is written directly to its page leaves its earlier changes valid in the log.
    KeepsOvertakenChanges,
}

/// The hash of a state entry's key.
type Key = ArrayVec<u8, 32>;
/// A key with its new value, or with `None` if the entry was removed.
type Change = (Vec<u8>, Option<Vec<u8>>);
/// The last change of each key, as in a [`Change`].
type Changes = BTreeMap<Key, Option<Box<[u8]>>>;

/// The changes that are not in the pages yet, and which other layers a reader needs.
#[derive(Debug, Default)]
pub(super) struct Buffer {
    changes: Changes,
    /// Whether the state is large, so that it has pages.
    is_paged: bool,
    /// Whether the state is large, and all its rows have been folded.
    is_without_rows: bool,
}

impl Buffer {
    fn from(&self, first: &[u8]) -> impl Iterator<Item = Change> {
        let changes = self.changes.range::<[u8], _>((Bound::Included(first), Bound::Unbounded));
        changes.map(|(key, value)| (key.to_vec(), value.as_deref().map(<[u8]>::to_vec)))
    }
}

/// Returns at most `max` state entries from `first` to `last`, both included.
pub(super) fn entries(
    layers: &impl Layers,
    first: &[u8],
    last: &[u8],
    max: usize,
) -> Result<Vec<Pair>, StoreError> {
    let buffer = layers.buffer().read();
    let mut buffered = buffer.from(first).take_while(|(key, _)| **key <= *last).map(Ok).peekable();
    let is_answered = first == last && buffered.peek().is_some();
    let paged = (buffer.is_paged && !is_answered).then(|| pages::entries(layers, first, last));
    let rows = (!buffer.is_without_rows && !is_answered).then(|| rows(layers, first));
    let rows = rows.into_iter().flatten().take_while(|row| !row.as_ref().is_ok_and(|(key, _)| **key > *last));
    let paged = paged.into_iter().flatten().map(|entry| entry.map(|(key, value)| (key, Some(value))));
    let present = |(key, value): Change| Some((key, value?));
    overlaid(overlaid(paged, rows), buffered)
        .filter_map(|change| change.map(present).transpose())
        .take(max)
        .collect()
}

/// Iterates over the rows from a key on. An empty one is a removal, which earlier releases wrote above a page.
fn rows(layers: &impl Layers, from: &[u8]) -> impl Iterator<Item = Result<Change, StoreError>> {
    layers.scan(Layer::Rows, from).map(|row| {
        let (key, sealed) = row?;
        let value = (!sealed.is_empty()).then(|| open(Table::State, &key, &sealed)).transpose()?;
        Ok((key.to_vec(), value))
    })
}

/// Merges two sorted lists of changes. If both have a key, the newer list wins.
fn overlaid(
    older: impl Iterator<Item = Result<Change, StoreError>>,
    newer: impl Iterator<Item = Result<Change, StoreError>>,
) -> impl Iterator<Item = Result<Change, StoreError>> {
    let mut older = older.fuse().peekable();
    let mut newer = newer.fuse().peekable();
    std::iter::from_fn(move || {
        let order = match (older.peek(), newer.peek()) {
            (Some(Ok((old, _))), Some(Ok((new, _)))) => old.cmp(new),
            (Some(Err(_)), _) | (_, None) => Ordering::Less,
            (_, Some(_)) => Ordering::Greater,
        };
        let old = if order.is_le() { older.next() } else { None };
        if order.is_lt() { old } else { newer.next() }
    })
}

/// The writer of the state table. It folds as it writes.
#[derive(Debug)]
pub(super) struct StateWriter {
    cache_bytes: u64,
    log: ChangeLog,
    /// The number of entries that were added to a small state, or changed in a large one that has rows, since the last fold or estimate.
    written: usize,
}

impl StateWriter {
    /// Creates the writer of an empty table.
    pub(super) fn new(cache_bytes: u64) -> Self {
        // The first change estimates the size, because an earlier release may have left a large state in rows.
        Self { cache_bytes, log: ChangeLog::default(), written: FOLD_BATCH_ENTRIES }
    }

    /// Restores the buffer from the log.
    pub(super) fn load(&mut self, layers: &impl Layers) -> Result<(), StoreError> {
        let is_paged = !is_empty(layers, Layer::Pages)?;
        let is_without_rows = is_paged && is_empty(layers, Layer::Rows)?;
        let (log, changes) = ChangeLog::read(layers)?;
        self.log = log;
        *layers.buffer().write() = Buffer { changes, is_paged, is_without_rows };
        Ok(())
    }

    /// Sets or removes an entry. The change can be lost until [`Self::flush`] is called.
    pub(super) fn set(
        &mut self,
        layers: &impl Layers,
        key: &[u8],
        value: Option<&[u8]>,
    ) -> Result<(), StoreError> {
        if !layers.buffer().read().is_paged {
            return self.set_row(layers, key, value);
        }
        let hash = Key::try_from(key)
            .map_err(|_| StoreError::Failed("the key of a state entry is not a 32-byte hash".into()))?;
        let bytes = match value {
            Some(value) => value.len(),
            None => pages::entries(layers, key, key).next().transpose()?.map_or(0, |(_, old)| old.len()),
        };
        if bytes < PAGE_BYTES {
            layers.buffer().write().changes.insert(hash, value.map(Box::from));
            self.log.push(key, value.map_or(LoggedChange::Removed, LoggedChange::Set));
        } else {
            // Waiting would save no write, and a removed value would keep its space.
            fold(layers, &[(key.to_vec(), value.map(<[u8]>::to_vec))])?;
            if !layers.has_bug(FoldBug::KeepsOvertakenChanges) {
                self.log.push(key, LoggedChange::Folded);
            }
        }
        self.advance_pass(layers)?;
        self.log.write_if_full(layers)
    }

    /// Writes all changes so far to sled.
    pub(super) fn flush(&mut self, layers: &impl Layers) -> Result<(), StoreError> {
        self.log.write(layers)
    }

    /// Adds sorted entries whose keys are greater than all existing ones. They are written as pages, unless the
    /// state appears to be small.
    pub(super) fn fill(&mut self, layers: &impl Layers, entries: Vec<Pair>) -> Result<(), StoreError> {
        let (Some((first, _)), Some((last, _))) = (entries.first(), entries.last()) else { return Ok(()) };
        // `END` is the key of the last page, which is greater than every key hash.
        if entries.len() < FOLD_BATCH_ENTRIES
            || **last > END[..]
            || !self.is_large(entries.len(), first, last)
        {
            return entries.iter().try_for_each(|(key, value)| self.set(layers, key, Some(value)));
        }
        begin_paging(layers)?;
        pages::fold(layers, &entries.into_iter().map(|(key, value)| (key, Some(value))).collect::<Vec<_>>())
    }

    /// Changes a small state, and checks from time to time whether it has become large.
    fn set_row(&mut self, layers: &impl Layers, key: &[u8], value: Option<&[u8]>) -> Result<(), StoreError> {
        let was_there = layers.put(Layer::Rows, key, value.map(|value| seal(Table::State, key, value)))?;
        self.written += usize::from(!was_there);
        if self.written < FOLD_BATCH_ENTRIES {
            return Ok(());
        }
        self.written = 0;
        match layers.scan(Layer::Rows, key).nth(FOLD_BATCH_ENTRIES).transpose()? {
            Some((last, _)) if self.is_large(FOLD_BATCH_ENTRIES, key, &last) => begin_paging(layers),
            _ => Ok(()),
        }
    }

    /// Estimates whether the state is large from the number of entries between two keys. Keys are uniformly distributed
    /// hashes, so nothing has to be counted. An attacker who searches for similar hashes can only make paging begin early.
    fn is_large(&self, count: usize, first: &[u8], last: &[u8]) -> bool {
        let width = u64::from(key_position(last).saturating_sub(key_position(first))) + 1;
        (count as u64).saturating_mul(1 << 32) / width >= self.cache_bytes / CACHE_BYTES_PER_ROW
    }

    /// Begins a pass if one is due, and folds its next entries if it is behind schedule. When the log has grown by some fraction
    /// of the bytes that make the next pass due, this pass must have covered the same fraction of the key space. That bounds the
    /// log and the buffer, whatever they hold.
    fn advance_pass(&mut self, layers: &impl Layers) -> Result<(), StoreError> {
        let has_rows = !layers.buffer().read().is_without_rows;
        let due_at = (self.cache_bytes / CACHE_BYTES_PER_LOGGED).min(PASS_BYTES_AT_LATEST);
        if has_rows || self.log.bytes_since_pass() >= due_at {
            self.log.begin_pass(layers);
        }
        let Some(from) = self.log.cursor() else { return Ok(()) };
        let is_behind = (u64::from(key_position(from)) * due_at) >> u32::BITS < self.log.bytes_since_pass();
        // Rows make every read slower, so they are folded at least twice as fast as changes arrive.
        self.written += usize::from(has_rows);
        if !is_behind && 2 * self.written < FOLD_BATCH_ENTRIES {
            return Ok(());
        }
        self.written = 0;
        let batch: Vec<_> = {
            let buffer = layers.buffer().read();
            let rows = has_rows.then(|| rows(layers, from)).into_iter().flatten();
            let rows = rows.take_while(|row| !row.as_ref().is_ok_and(|(key, _)| **key > END[..]));
            overlaid(rows, buffer.from(from).map(Ok)).take(FOLD_BATCH_ENTRIES).collect::<Result<_, _>>()?
        };
        fold(layers, &batch)?;
        let next = batch.get(FOLD_BATCH_ENTRIES - 1).map(|(last, _)| key_after(last));
        if next.is_none() && has_rows {
            let is_without_rows = is_empty(layers, Layer::Rows)?;
            layers.buffer().write().is_without_rows = is_without_rows;
        }
        self.log.move_cursor(next);
        Ok(())
    }
}

/// Returns a key's first four bytes as a number, which gives its position in the key space in units of 2⁻³².
fn key_position(key: &[u8]) -> u32 {
    u32::from_be_bytes(std::array::from_fn(|at| key.get(at).copied().unwrap_or(0)))
}

/// Checks whether a layer has no rows.
pub(super) fn is_empty(layers: &impl Layers, layer: Layer) -> Result<bool, StoreError> {
    layers.watched(|| Ok(layers.scan(layer, &[]).next().transpose()?.is_none()))
}

/// Creates the last page, which marks the state as large, unless it exists.
fn begin_paging(layers: &impl Layers) -> Result<(), StoreError> {
    if !layers.buffer().read().is_paged {
        pages::create_last(layers)?;
        let is_without_rows = is_empty(layers, Layer::Rows)?;
        *layers.buffer().write() = Buffer { changes: BTreeMap::new(), is_paged: true, is_without_rows };
    }
    Ok(())
}

/// Writes sorted changes to the pages, and then removes their keys from the layers above.
fn fold(layers: &impl Layers, changes: &[Change]) -> Result<(), StoreError> {
    pages::fold(layers, changes)?;
    if !layers.buffer().read().is_without_rows {
        changes.iter().try_for_each(|(key, _)| layers.put(Layer::Rows, key, None).map(drop))?;
    }
    let mut buffer = layers.buffer().write();
    changes.iter().for_each(|(key, _)| drop(buffer.changes.remove(&key[..])));
    Ok(())
}

#[cfg(test)]
#[path = "state_tests.rs"]
mod tests;
