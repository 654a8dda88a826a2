//! Indexes the state from which a new index starts. It comes from genesis, a state snapshot or the previous index.

use super::pass::Pass;
use crate::error::{HistoryError, Result};
use crate::indexer::Indexer;
use crate::old_index::{OldIndex, possible_keys};
use quorate_types::certificate::CertifiedHeader;
use quorate_types::state::{Changes, StateKey, StateValue};
use quorate_types::{Height, TimestampMs};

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
            let reader = &self.worker.reader;
            let certified = reader.certified(height)?.ok_or_else(gone)?;
            match reader.snapshot_headers().first().filter(|oldest| oldest.height > height) {
                Some(oldest) => self.import_from_old_index(indexer, &certified, oldest.height)?,
                None => self.import_snapshot(indexer, &certified)?,
            }
            if !(self.is_over)() {
                indexer.check_root(height, certified.result.state_root)?;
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

    fn import_snapshot(&self, indexer: &mut Indexer<'_>, certified: &CertifiedHeader) -> Result<()> {
        let header = &certified.header;
        for entries in self.worker.reader.snapshot_entries(header.height)?.take_while(|_| !(self.is_over)()) {
            self.add(indexer, header.height, header.timestamp_ms, entries?)?;
        }
        Ok(())
    }

    /// Indexes the state after a block that is older than the oldest state snapshot, which is at `snapshot`.
    fn import_from_old_index(
        &self,
        indexer: &mut Indexer<'_>,
        certified: &CertifiedHeader,
        snapshot: Height,
    ) -> Result<()> {
        let (worker, header) = (self.worker, &certified.header);
        let old = OldIndex::open(&worker.options.directory, worker.memory_limit(), header.height)?
            .ok_or_else(gone)?;
        for keys in possible_keys(&worker.reader, header.height, snapshot)? {
            for keys in keys?.chunks(OLD_INDEX_BATCH).take_while(|_| !(self.is_over)()) {
                self.add(indexer, header.height, header.timestamp_ms, old.entries(keys, header.height)?)?;
            }
            // Once the state is complete, the remaining blocks need not be searched for keys.
            if (self.is_over)() || indexer.check_root(header.height, certified.result.state_root).is_ok() {
                break;
            }
        }
        Ok(())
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
