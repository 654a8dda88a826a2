//! Reads the state as releases before 0.7 stored it, and moves it into the pages.
//!
//! Those releases read an entry from a *log* of recent changes, else from a *row* of its own, and else from the pages. So the rows
//! are moved first, and each layer is removed from its start, after the pages have its content. No step changes what is read here,
//! and a crash loses only sled's last writes. The next opening therefore continues an interrupted migration (rule R73d in
//! `docs/internals/protocol.md`).

use super::files::{CheckpointFile, Layout};
use super::{LOG, PAGES, SledStore, cache_accounting, pages};
use crate::error::StoreError;
use crate::store::{Pair, Store, StoreBug, Table, checked, key_after, key_hash, open};
use borsh::BorshDeserialize;
use sled::IVec;
use std::collections::BTreeMap;

/// The number of entries that are moved at once.
const BATCH: usize = 1_024;

/// A change of one state entry, as the log records it.
#[derive(BorshDeserialize)]
enum LoggedChange {
    Removed,
    Set(Vec<u8>),
    /// The entry was written directly to its page, which makes its earlier changes void.
    Folded,
}

/// The start of each row of the log, which tells which changes the pages have already. Repeating those does no harm.
type Progress = (u64, u64, Option<(u64, Vec<u8>)>);

/// A key with its value, or with `None` if the entry is removed.
type Change = (Vec<u8>, Option<Vec<u8>>);

#[derive(Debug)]
pub(super) struct OldState {
    layout: Layout,
    /// The last change of each key in the log.
    logged: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
}

/// Verifies a row. An empty one hides an entry of the pages.
fn open_row((key, sealed): &(IVec, IVec)) -> Result<Change, StoreError> {
    Ok((key.to_vec(), (!sealed.is_empty()).then(|| open(Table::State, key, sealed)).transpose()?))
}

impl SledStore {
    /// Reads the log, if the last checkpoint is that of an earlier release.
    pub(super) fn read_old_state(&self) -> Result<Option<OldState>, StoreError> {
        let layout = self.checkpoint_file.lock().layout;
        let logged = if layout == Layout::Logged { self.logged_changes()? } else { BTreeMap::new() };
        Ok((layout < Layout::Compact).then_some(OldState { layout, logged }))
    }

    /// Returns at most `max` entries from `first` to `last` of a state that is not migrated.
    pub(super) fn old_entries(
        &self,
        old: &OldState,
        first: &[u8],
        last: &[u8],
        max: usize,
    ) -> Result<Vec<Pair>, StoreError> {
        let mut found = Vec::new();
        let mut from = first.to_vec();
        while found.len() < max && *from <= *last {
            let wanted = max - found.len();
            let paged = if old.layout >= Layout::Paged {
                pages::entries(self, &from, last, wanted)?
            } else {
                Vec::new()
            };
            let mut changes: BTreeMap<_, _> =
                paged.into_iter().map(|(key, value)| (key, Some(value))).collect();
            let rows = cache_accounting::scan(self.table(Table::State.name())?, &from).take(wanted);
            for row in rows.take_while(|row| !row.as_ref().is_ok_and(|(key, _)| **key > *last)) {
                changes.extend([open_row(&row.map_err(|error| self.failed(error))?)?]);
            }
            let logged = old.logged.range(from..=last.to_vec()).take(wanted);
            changes.extend(logged.map(|(key, value)| (key.clone(), value.clone())));
            // Only the first keys are complete, because each layer may have more.
            let changes: Vec<_> = changes.into_iter().take(wanted).collect();
            let Some((key, _)) = changes.last() else { break };
            from = key_after(key);
            found.extend(changes.into_iter().filter_map(|(key, value)| Some((key, value?))));
        }
        Ok(found)
    }

    /// Migrates the state of an earlier release, unless the store is to be rebuilt.
    pub(super) fn migrate_state(&mut self) -> Result<(), StoreError> {
        let Some(old) = self.old_state.take().filter(|_| self.damaged().is_none()) else { return Ok(()) };
        let declared = self.checkpoint_file.lock().clone();
        // A release that has rebuilt the store has left the tables that it does not know.
        for (table, layout) in [(PAGES, Layout::Paged), (LOG, Layout::Logged)] {
            if declared.layout < layout {
                self.drain(table, |_| Ok(()))?;
            }
        }
        if declared.layout == Layout::Rows {
            // The record of the log's durable position (`floor.rs`) is invalid while the checkpoint file is replaced, so the
            // whole log must be durable first.
            self.sync()?;
            self.replace_checkpoint_file(CheckpointFile { layout: Layout::Paged, ..declared })?;
        }
        self.drain(Table::State.name(), |rows| {
            self.copy(&rows.iter().map(open_row).collect::<Result<Vec<_>, _>>()?)
        })?;
        if StoreBug::LogRemovedFirst.is_injected() {
            self.drain(LOG, |_| Ok(()))?;
        }
        Vec::from_iter(old.logged).chunks(BATCH).try_for_each(|changes| self.copy(changes))?;
        self.drain(LOG, |_| Ok(()))
    }

    /// Returns the next rows of a table, starting at the key `from`.
    fn rows(&self, table: &str, from: &[u8]) -> Result<Vec<(IVec, IVec)>, StoreError> {
        let rows = cache_accounting::scan(self.table(table)?, from).take(BATCH);
        self.call(|| rows.map(|row| row.map_err(|error| self.failed(error))).collect())
    }

    /// Removes all rows of a table in ascending order, each after it has been passed to `copy`.
    fn drain(
        &self,
        table: &str,
        copy: impl Fn(&[(IVec, IVec)]) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let mut rows = self.rows(table, &[])?;
        if !rows.is_empty() {
            tracing::info!(table, "migrating the state store: emptying a table");
        }
        while let Some((last, _)) = rows.last() {
            copy(&rows)?;
            rows.iter().try_for_each(|(key, _)| {
                self.call(|| self.write(table, key, None).and_then(|()| self.keep_floor()))
            })?;
            rows = self.rows(table, &key_after(last))?;
        }
        Ok(())
    }

    fn copy(&self, changes: &[Change]) -> Result<(), StoreError> {
        let changes = changes.iter().map(|(key, value)| Ok((key_hash(key)?, value.as_deref())));
        self.change_state(&changes.collect::<Result<Vec<_>, StoreError>>()?)
    }

    fn logged_changes(&self) -> Result<BTreeMap<Vec<u8>, Option<Vec<u8>>>, StoreError> {
        let mut changes = BTreeMap::new();
        let mut expected = None;
        self.visit_rows(LOG, |number, sealed| {
            let damaged = || StoreError::Damaged { table: LOG, key: hex::encode(number) };
            let row = u64::from_be_bytes(number.try_into().map_err(|_| damaged())?);
            if expected.replace(row.wrapping_add(1)).is_some_and(|expected| expected != row) {
                return Err(damaged());
            }
            let mut rest = checked(Table::State, number, sealed).map_err(|_| damaged())?;
            Progress::deserialize(&mut rest).map_err(|_| damaged())?;
            while !rest.is_empty() {
                let (key, change) =
                    <(Vec<u8>, LoggedChange)>::deserialize(&mut rest).map_err(|_| damaged())?;
                match change {
                    LoggedChange::Removed => changes.insert(key, None),
                    LoggedChange::Set(value) => changes.insert(key, Some(value)),
                    LoggedChange::Folded => changes.remove(&key),
                };
            }
            Ok(())
        })?;
        Ok(changes)
    }
}

#[cfg(test)]
#[path = "old_state_tests.rs"]
pub(super) mod tests;
