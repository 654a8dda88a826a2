//! The log of recent changes to a large state, from which their in-memory buffer is restored after a restart.
//!
//! The state is stored in pages of many entries (`pages.rs`). A *pass* walks through all keys and *folds* (merges) the buffered
//! changes into those pages, after which the log's older rows are obsolete. Each row has a number, the progress of the pass, and
//! changes in the order in which they were made.

use super::{Changes, END, FoldBug, Key, Layer, Layers};
use crate::error::StoreError;
use crate::store::sled_store::LOG;
use crate::store::{Table, checked, seal};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::encode;

/// The bytes of changes at which a row is written. sled's cache needs extra work for values of 4 KiB (`cache_accounting.rs`).
const ROW_BYTES: usize = 3_584;
/// The bytes that a change counts for at least, because a small one takes more in the buffer than in the log.
const CHANGE_BYTES: u64 = 128;
/// The number of obsolete rows that are removed for each new one.
const TRIMMED_PER_ROW: u64 = 2;

/// A change of one state entry, as the log records it.
#[derive(BorshSerialize, BorshDeserialize)]
pub(super) enum LoggedChange<V> {
    Removed,
    Set(V),
    /// The entry was written directly to its page, which makes its earlier changes void.
    Folded,
}

#[derive(Debug, Default, BorshSerialize, BorshDeserialize)]
struct Progress {
    /// The first row that is needed. All changes in earlier ones are in the pages.
    first_needed: u64,
    /// The bytes that were logged since the last pass began.
    bytes_since_pass: u64,
    pass: Option<Pass>,
}

/// A pass over the keys that is under way.
#[derive(Debug, BorshSerialize, BorshDeserialize)]
struct Pass {
    /// The first row that was written after the pass began.
    first_row: u64,
    /// The key at which the pass continues.
    cursor: Vec<u8>,
}

#[derive(Debug, Default)]
pub(super) struct ChangeLog {
    /// The numbers of the rows in sled.
    rows: std::ops::Range<u64>,
    progress: Progress,
    /// The encoded changes for the next row.
    pending: Vec<u8>,
}

fn damaged(key: &[u8]) -> StoreError {
    StoreError::Damaged { table: LOG, key: hex::encode(key) }
}

fn number_of(key: &[u8]) -> Result<u64, StoreError> {
    Ok(u64::from_be_bytes(key.try_into().map_err(|_| damaged(key))?))
}

/// Verifies a row, and returns its progress and its encoded changes.
fn open_row<'a>(key: &[u8], sealed: &'a [u8]) -> Result<(Progress, &'a [u8]), StoreError> {
    let mut rest = checked(Table::State, key, sealed).map_err(|_| damaged(key))?;
    Ok((Progress::deserialize(&mut rest).map_err(|_| damaged(key))?, rest))
}

impl ChangeLog {
    /// Reads the log, and returns it with the changes that may be missing from the pages.
    pub(super) fn read(layers: &impl Layers) -> Result<(Self, Changes), StoreError> {
        let ends =
            || Ok(layers.scan(Layer::Log, &[]).next().transpose()?.zip(layers.before(Layer::Log, &END)?));
        let Some(((first, _), (last, sealed))) = layers.watched(ends)? else { return Ok(Default::default()) };
        let rows = number_of(&first)?..number_of(&last)?.saturating_add(1);
        let log = Self { rows, progress: open_row(&last, &sealed)?.0, pending: Vec::new() };
        let Progress { first_needed, pass, .. } = &log.progress;
        let is_passed =
            |key: &Key, row| pass.as_ref().is_some_and(|pass| row < pass.first_row && **key < *pass.cursor);
        let start = first_needed.to_be_bytes();
        let mut changes = Changes::new();
        let mut needed = layers.scan(Layer::Log, &start);
        for number in *first_needed..log.rows.end {
            let wanted = number.to_be_bytes();
            let row = layers.watched(|| needed.next().transpose())?.filter(|(key, _)| **key == wanted);
            let (_, sealed) = row.ok_or_else(|| damaged(&wanted))?;
            let (_, mut rest) = open_row(&wanted, &sealed)?;
            while !rest.is_empty() {
                let (key, change) = <(Vec<u8>, LoggedChange<Box<[u8]>>)>::deserialize(&mut rest)
                    .map_err(|_| damaged(&wanted))?;
                let key = Key::try_from(&key[..]).map_err(|_| damaged(&wanted))?;
                match change {
                    _ if is_passed(&key, number) => None,
                    LoggedChange::Removed => changes.insert(key, None),
                    LoggedChange::Set(value) => changes.insert(key, Some(value)),
                    LoggedChange::Folded => changes.remove(&key),
                };
            }
        }
        Ok((log, changes))
    }

    pub(super) fn push(&mut self, key: &[u8], change: LoggedChange<&[u8]>) {
        let encoded = encode(&(key, change));
        self.progress.bytes_since_pass += CHANGE_BYTES.max(encoded.len() as u64);
        self.pending.extend(encoded);
    }

    pub(super) fn write_if_full(&mut self, layers: &impl Layers) -> Result<(), StoreError> {
        if self.pending.len() < ROW_BYTES { Ok(()) } else { self.write(layers) }
    }

    /// Writes the pending changes as a row, and removes the oldest rows that are no longer needed.
    pub(super) fn write(&mut self, layers: &impl Layers) -> Result<(), StoreError> {
        if self.pending.is_empty() {
            return Ok(());
        }
        let key = self.rows.end.to_be_bytes();
        let row = [&encode(&self.progress)[..], &self.pending].concat();
        layers.put(Layer::Log, &key, Some(seal(Table::State, &key, &row)))?;
        self.rows.end += 1;
        self.pending.clear();
        for number in self.rows.start..self.progress.first_needed.min(self.rows.start + TRIMMED_PER_ROW) {
            layers.put(Layer::Log, &number.to_be_bytes(), None)?;
            self.rows.start += 1;
        }
        Ok(())
    }

    pub(super) const fn bytes_since_pass(&self) -> u64 {
        self.progress.bytes_since_pass
    }

    /// Begins a pass, unless one is under way.
    pub(super) fn begin_pass(&mut self, layers: &impl Layers) {
        if self.progress.pass.is_none() {
            self.progress.pass = Some(Pass { first_row: self.rows.end, cursor: Vec::new() });
            self.progress.bytes_since_pass = 0;
            if layers.has_bug(FoldBug::TrimsEarly) {
                self.progress.first_needed = self.rows.end;
            }
        }
    }

    /// Returns the key at which the current pass continues.
    pub(super) fn cursor(&self) -> Option<&[u8]> {
        self.progress.pass.as_ref().map(|pass| &pass.cursor[..])
    }

    /// Records that the pass has folded all keys below `next`, or all keys for `None`.
    pub(super) fn move_cursor(&mut self, next: Option<Vec<u8>>) {
        let Some(Pass { first_row, .. }) = self.progress.pass.take() else { return };
        match next {
            Some(cursor) => self.progress.pass = Some(Pass { first_row, cursor }),
            None => self.progress.first_needed = first_row,
        }
    }
}
