//! The entries that are not on disk yet.
//!
//! A transfer causes about a dozen entries, so an entry must cost no allocation and few comparisons. The entries of a block
//! are collected in a [`Batch`] and sorted once. The [`Memtable`] keeps sorted batches as *levels*, and merges small
//! levels so that a reader has few to search.

use crate::error::{HistoryError, Result};
use crate::keys::Table;
use borsh::BorshSerialize;
use quorate_ledger::sorted_runs::Cursor;
use quorate_types::Height;
use quorate_types::codec::encode_into;
use std::cmp::Ordering;
use std::ops::Range;

/// The number of key bytes that a memtable entry (slot) stores inline. The frequent keys, which are those of
/// search terms and state entries, fit completely.
const HEAD_BYTES: usize = 43;
/// The memtable's sorted levels are merged up to this number of entries, which keeps the time for which
/// readers wait below a millisecond.
const LEVEL_ENTRIES: usize = 64 * 1024;
/// The value length that marks a deletion.
const DELETED: u32 = u32::MAX;

/// An entry of the memtable, whose value is in a shared buffer. A key that is longer than the inline `head`
/// field precedes the value there.
#[derive(Clone, Copy, Debug)]
struct Slot {
    /// The start of the key, padded with zeros.
    head: [u8; HEAD_BYTES],
    key_length: u8,
    value_start: u32,
    value_length: u32,
}

impl Slot {
    fn key<'a>(&'a self, buffer: &'a [u8]) -> &'a [u8] {
        let length = usize::from(self.key_length);
        let end = self.value_start as usize;
        self.head.get(..length).unwrap_or_else(|| &buffer[end - length..end])
    }

    fn value<'a>(&self, buffer: &'a [u8]) -> Option<&'a [u8]> {
        (self.value_length != DELETED)
            .then(|| &buffer[self.value_start as usize..][..self.value_length as usize])
    }

    /// Returns 16 bytes of the key's inline prefix as a number.
    fn number(&self, start: usize) -> u128 {
        self.head[start..].first_chunk().copied().map_or(0, u128::from_be_bytes)
    }

    #[inline]
    fn compare(&self, other: &Self, buffer: &[u8]) -> Ordering {
        let at = |start| self.number(start).cmp(&other.number(start));
        // Three overlapping 16-byte numbers cover the inline part of the key.
        at(0).then_with(|| at(16)).then_with(|| at(HEAD_BYTES - 16)).then_with(|| {
            let lengths = self.key_length.cmp(&other.key_length);
            let are_long = usize::from(self.key_length.min(other.key_length)) > HEAD_BYTES;
            if are_long { self.key(buffer).cmp(other.key(buffer)) } else { lengths }
        })
    }
}

/// Entries in the order in which they were added. Of equal keys, the last one counts.
#[derive(Debug, Default)]
pub(crate) struct Batch {
    bytes: Vec<u8>,
    slots: Vec<Slot>,
    /// For each slot, its first 12 key bytes followed by its index in the lowest 32 bits. Sorting these numbers is
    /// several times faster than sorting slots.
    ranks: Vec<u128>,
    sorted: Vec<Slot>,
}

impl Batch {
    /// Adds an entry whose key consists of `table` and `parts`, and must be shorter than 256 bytes. `write` appends the value.
    #[inline]
    pub(crate) fn put_with(&mut self, table: Table, parts: &[&[u8]], write: impl FnOnce(&mut Vec<u8>)) {
        let key_length = 1 + parts.iter().map(|part| part.len()).sum::<usize>();
        debug_assert!(key_length < 256);
        let mut head = [0; HEAD_BYTES];
        if key_length <= HEAD_BYTES {
            head[0] = table as u8;
            let mut at = 1;
            for part in parts {
                head[at..at + part.len()].copy_from_slice(part);
                at += part.len();
            }
        } else {
            let start = self.bytes.len();
            self.bytes.push(table as u8);
            parts.iter().for_each(|part| self.bytes.extend_from_slice(part));
            head.copy_from_slice(&self.bytes[start..start + HEAD_BYTES]);
        }
        let value_start = self.bytes.len() as u32;
        write(&mut self.bytes);
        let value_length = self.bytes.len() as u32 - value_start;
        self.slots.push(Slot { head, key_length: key_length as u8, value_start, value_length });
    }

    /// Adds an entry with the encoding of `value`. The encoding of `()` is empty.
    #[inline]
    pub(crate) fn put(&mut self, table: Table, parts: &[&[u8]], value: &impl BorshSerialize) {
        self.put_with(table, parts, |bytes| encode_into(value, bytes));
    }

    pub(crate) fn delete(&mut self, table: Table, parts: &[&[u8]]) {
        self.put(table, parts, &());
        if let Some(slot) = self.slots.last_mut() {
            slot.value_length = DELETED;
        }
    }

    /// Orders the entries by key, and removes those that a later one replaces.
    pub(super) fn sort(&mut self) {
        let Self { bytes, slots, ranks, sorted } = self;
        ranks.clear();
        ranks.extend(
            slots.iter().zip(0_u32..).map(|(slot, index)| slot.number(0) >> 32 << 32 | u128::from(index)),
        );
        ranks.sort_unstable();
        sorted.clear();
        // Slots with the same rank prefix are in the order in which they were added, which is usually that of their keys.
        for group in ranks.chunk_by(|one, other| one >> 32 == other >> 32) {
            let start = sorted.len();
            sorted.extend(group.iter().map(|rank| slots[*rank as u32 as usize]));
            if !sorted[start..].is_sorted_by(|one, other| one.compare(other, bytes).is_lt()) {
                let mut group = sorted.split_off(start);
                group.reverse();
                group.sort_by(|one, other| one.compare(other, bytes));
                group.dedup_by(|one, other| one.compare(other, bytes).is_eq());
                sorted.append(&mut group);
            }
        }
    }

    /// Removes all entries. The batch keeps its memory, unless they used little of it.
    pub(super) fn clear(&mut self) {
        let used = self.bytes.len() + self.slots.len() * (2 * size_of::<Slot>() + size_of::<u128>());
        if used < self.memory_bytes() / 4 {
            *self = Self::default();
        }
        self.bytes.clear();
        self.slots.clear();
    }

    pub(crate) const fn memory_bytes(&self) -> usize {
        let slots = self.slots.capacity() + self.sorted.capacity();
        self.bytes.capacity() + slots * size_of::<Slot>() + self.ranks.capacity() * size_of::<u128>()
    }
}

/// A vector that keeps its memory from one flush to the next, because faulting it in again takes a fifth of the indexing time.
#[derive(Debug)]
struct Arena<T> {
    items: Vec<T>,
    /// The greatest length before a flush. The capacity beyond it has never been touched, and so takes no memory.
    touched: usize,
}

impl<T> Arena<T> {
    fn new(capacity_bytes: usize) -> Self {
        Self { items: Vec::with_capacity(capacity_bytes / size_of::<T>()), touched: 0 }
    }

    fn resident_bytes(&self) -> usize {
        self.touched.max(self.items.len()) * size_of::<T>()
    }

    /// Removes all items. Releases the memory if `release` is set, or if the items left over 1/16 of it unused.
    fn clear(&mut self, release: bool) {
        self.touched = self.touched.max(self.items.len());
        if release || self.items.len() < self.touched / 16 * 15 {
            *self = Self::new(self.items.capacity() * size_of::<T>());
        }
        self.items.clear();
    }
}

/// The entries of consecutive batches in ascending order, with distinct keys.
#[derive(Debug)]
struct Level {
    first_height: Height,
    slots: Range<usize>,
}

#[derive(Debug)]
pub(super) struct Memtable {
    /// The buffer that holds all values and the keys that do not fit into a slot.
    buffer: Arena<u8>,
    slots: Arena<Slot>,
    /// The levels, oldest first. They are consecutive parts of `slots`.
    levels: Vec<Level>,
}

impl Memtable {
    /// Reserves address space, so that up to `capacity_bytes` of entries are never moved.
    pub(super) fn new(capacity_bytes: usize) -> Self {
        Self { buffer: Arena::new(capacity_bytes), slots: Arena::new(capacity_bytes), levels: Vec::new() }
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.levels.is_empty()
    }

    /// Returns the size of the entries, in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.buffer.items.len() + size_of_val(self.slots.items.as_slice())
    }

    /// Returns the memory that the memtable occupies, in bytes.
    pub(super) fn resident_bytes(&self) -> usize {
        self.buffer.resident_bytes() + self.slots.resident_bytes()
    }

    /// Removes all entries, and keeps less than `limit_bytes` of memory for the next ones.
    pub(super) fn clear(&mut self, limit_bytes: usize) {
        let release = self.resident_bytes() >= limit_bytes;
        self.buffer.clear(release);
        self.slots.clear(release);
        self.levels.clear();
    }

    /// Adds the entries of the block at `height`. The batch must be sorted, and must be cleared afterwards.
    pub(super) fn add(&mut self, mut height: Height, batch: &mut Batch) {
        if batch.sorted.is_empty() {
            return;
        }
        let buffer = &mut self.buffer.items;
        let slots = &mut self.slots.items;
        batch.sorted.iter_mut().for_each(|slot| slot.value_start += buffer.len() as u32);
        buffer.extend_from_slice(&batch.bytes);
        let mut start = slots.len();
        slots.extend_from_slice(&batch.sorted);
        // The new level absorbs each older one that is at most twice as large.
        while let Some(older) = self.levels.pop_if(|older| {
            older.slots.len() <= 2 * (slots.len() - start) && slots.len() - older.slots.start <= LEVEL_ENTRIES
        }) {
            batch.sorted.clear();
            batch.sorted.extend_from_slice(&slots[start..]);
            (height, start) = (older.first_height, older.slots.start);
            merge(slots, older.slots, &batch.sorted, buffer);
        }
        self.levels.push(Level { first_height: height, slots: start..slots.len() });
    }

    /// Returns a cursor at `key` for each level that has blocks up to `height`, oldest first.
    pub(super) fn seek<'a>(
        &'a self,
        key: &[u8],
        reverse: bool,
        height: Height,
    ) -> impl DoubleEndedIterator<Item = LevelCursor<'a>> {
        self.levels.iter().filter(move |level| level.first_height <= height).map(move |level| {
            let is_before = |found: &[u8]| if reverse { found <= key } else { found < key };
            let buffer = self.buffer.items.as_slice();
            let slots = &self.slots.items[level.slots.clone()];
            let at = slots.partition_point(|slot| is_before(slot.key(buffer)));
            let mut rest = if reverse { &slots[..at] } else { &slots[at..] }.iter();
            let current = if reverse { rest.next_back() } else { rest.next() };
            LevelCursor { buffer, reverse, current, rest }
        })
    }
}

/// Merges the last two levels of `slots` in place, starting with the highest keys. `newer` is a copy of the last level.
fn merge(slots: &mut Vec<Slot>, mut older: Range<usize>, mut newer: &[Slot], buffer: &[u8]) {
    let mut merged = slots.len();
    while let Some(new) = newer.last() {
        let order = slots[older.clone()].last().map_or(Ordering::Less, |old| old.compare(new, buffer));
        merged -= 1;
        slots[merged] = if order.is_gt() { slots[older.end - 1] } else { *new };
        older.end -= usize::from(order.is_ge());
        newer = &newer[..newer.len() - usize::from(order.is_le())];
    }
    // Replaced entries leave a gap.
    slots.drain(older.end..merged);
}

/// A position in one level of the memtable.
pub(super) struct LevelCursor<'a> {
    buffer: &'a [u8],
    reverse: bool,
    current: Option<&'a Slot>,
    rest: std::slice::Iter<'a, Slot>,
}

impl Cursor for LevelCursor<'_> {
    type Error = HistoryError;

    fn key(&self) -> Option<&[u8]> {
        Some(self.current?.key(self.buffer))
    }

    fn value(&self) -> Option<&[u8]> {
        self.current?.value(self.buffer)
    }

    fn advance(&mut self) -> Result<()> {
        self.current = if self.reverse { self.rest.next_back() } else { self.rest.next() };
        Ok(())
    }
}
