//! Indexes the state from which a new index starts. It comes from genesis, a state snapshot or the previous index.

use super::Worker;
use super::pass::Pass;
use crate::error::{HistoryError, Result};
use crate::indexer::Indexer;
use crate::old_index::{OldIndex, possible_keys};
use quorate_types::state::{Changes, StateKey, StateValue};
use quorate_types::{Height, StateRoot, TimestampMs};

/// The number of genesis entries that are indexed at a time.
const GENESIS_BATCH: usize = 10_000;
/// The number of keys that are read from the previous index at a time. Their values may be large.
const OLD_INDEX_BATCH: usize = 512;

fn gone() -> HistoryError {
    HistoryError::State("its initial state was pruned or replaced while it was indexed".to_owned())
}

impl Pass<'_> {
    /// Indexes the state at `height`. Returns `false` if it was interrupted.
    pub(super) fn import(&self, indexer: &mut Indexer<'_>, height: Height) -> Result<bool> {
        if height == Height::ZERO {
            self.import_genesis(indexer)?;
        } else {
            let root =
                match self.worker.reader.snapshot_headers().first().filter(|oldest| oldest.height > height) {
                    Some(oldest) => self.import_from_old_index(indexer, height, oldest.height)?,
                    None => self.import_snapshot(indexer, height)?,
                };
            if !(self.is_over)() {
                indexer.check_root(height, root)?;
            }
        }
        if !(self.is_over)() {
            self.flush(Some(height))?;
        }
        Ok(self.store.coverage().durable.is_some())
    }

    fn import_genesis(&self, indexer: &mut Indexer<'_>) -> Result<()> {
        let genesis = (self.worker.options.genesis)().map_err(HistoryError::State)?;
        let mut entries = genesis.entries.into_iter().peekable();
        while entries.peek().is_some() && !(self.is_over)() {
            let batch = entries.by_ref().take(GENESIS_BATCH).collect();
            self.add(indexer, Height::ZERO, genesis.timestamp_ms, batch)?;
        }
        Ok(())
    }

    /// Indexes the state snapshot at `height`, and returns the root that it must have.
    fn import_snapshot(&self, indexer: &mut Indexer<'_>, height: Height) -> Result<StateRoot> {
        let certified = self.worker.reader.certified(height)?.ok_or_else(gone)?;
        for entries in self.worker.reader.snapshot_entries(height)?.take_while(|_| !(self.is_over)()) {
            self.add(indexer, height, certified.header.timestamp_ms, entries?)?;
        }
        Ok(certified.result.state_root)
    }

    /// Indexes the state after a block that is older than the oldest state snapshot, which is at `snapshot`. Returns the root
    /// that it must have.
    fn import_from_old_index(
        &self,
        indexer: &mut Indexer<'_>,
        height: Height,
        snapshot: Height,
    ) -> Result<StateRoot> {
        let Worker { reader, options, .. } = self.worker;
        let old = OldIndex::open(&options.directory, self.worker.memory_limit(), height)?.ok_or_else(gone)?;
        let (time, root) = match reader.certified(height)? {
            Some(certified) => (certified.header.timestamp_ms, certified.result.state_root),
            None if height.next() == reader.first_block() => old.time_and_root(height)?.ok_or_else(gone)?,
            None => return Err(gone()),
        };
        for keys in possible_keys(reader, height, snapshot)? {
            for keys in keys?.chunks(OLD_INDEX_BATCH).take_while(|_| !(self.is_over)()) {
                self.add(indexer, height, time, old.entries(keys, height)?)?;
            }
            // Once the state is complete, the remaining blocks need not be searched for keys.
            if (self.is_over)() || indexer.check_root(height, root).is_ok() {
                break;
            }
        }
        Ok(root)
    }

    fn add(
        &self,
        indexer: &mut Indexer<'_>,
        height: Height,
        time: TimestampMs,
        entries: Vec<(StateKey, StateValue)>,
    ) -> Result<()> {
        let changes: Changes = entries.into_iter().map(|(key, value)| (key, Some(value))).collect();
        indexer.import(height, time, &changes)?;
        if self.store.is_full() { self.flush(None) } else { Ok(()) }
    }
}
