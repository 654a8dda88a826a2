//! Keeps one opened store up to date, and saves it.

use super::backfill::Backfill;
use super::{POLL, Worker};
use crate::Indexed;
use crate::error::{HistoryError, Result};
use crate::indexer::{Indexer, stored_calls_floor};
use crate::old_index;
use crate::store::{Coverage, Store};
use quorate_types::Height;
use std::io::ErrorKind;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread;
use std::time::{Duration, Instant};

/// The longest time for which indexed blocks stay in memory only. After a crash, they are indexed again.
const FLUSH_EVERY: Duration = Duration::from_secs(60);
/// The interval at which an index that cannot be saved checks for free disk space.
const SPACE_POLL: Duration = Duration::from_secs(1);

/// The work on one opened store, until the node stops or something fails.
pub(super) struct Pass<'a> {
    pub(super) worker: &'a Worker,
    pub(super) store: &'a Arc<Store>,
    /// The thread that merges the store's files.
    pub(super) merger: &'a thread::Thread,
    pub(super) is_over: &'a dyn Fn() -> bool,
}

impl Pass<'_> {
    /// Makes the blocks up to `height` visible to queries. Contract calls are indexed above `calls_floor`.
    fn publish(&self, height: Height, calls_floor: Height) {
        self.worker.indexed.send_replace(Some(Indexed {
            store: Arc::clone(self.store),
            height,
            calls_floor,
        }));
    }

    /// Makes pruning wait for the blocks that a rebuild from the previous index has not saved yet.
    fn hold_unread_blocks(&self) {
        let Coverage { floor, durable, .. } = self.store.coverage();
        let is_rebuilding = self.worker.options.history && old_index::exists(&self.worker.options.directory);
        self.worker.reader.hold_blocks_from(is_rebuilding.then(|| durable.unwrap_or(floor).next()));
    }

    /// Lets pruning free space on a full disk, which the ledger needs too. The previous index stays, so that the
    /// rebuild can start again if blocks that it needs are pruned.
    fn release_blocks(&self) {
        self.worker.reader.hold_blocks_from(None);
    }

    /// Saves the indexed entries. Returns `false` if that must wait for disk space or a merge.
    fn try_flush(&self, height: Option<Height>) -> Result<bool> {
        if self.store.is_crowded() {
            // The merge may wait for space too.
            if !self.store.has_room(0)? {
                self.release_blocks();
            }
            return Ok(false);
        }
        match self.store.flush(height, self.worker.block_hash(height)?) {
            Err(HistoryError::Io(error)) if error.kind() == ErrorKind::StorageFull => {
                self.release_blocks();
                return Ok(false);
            }
            flushed => flushed?,
        }
        self.merger.unpark();
        // Pruning never passes the oldest snapshot, so from there on it cannot force a rebuild to start again.
        if self.worker.reader.snapshot_headers().first().is_some_and(|oldest| Some(oldest.height) <= height) {
            old_index::remove(&self.worker.options, &self.worker.reader);
        }
        self.hold_unread_blocks();
        Ok(true)
    }

    /// Saves the indexed entries, and waits as long as that is impossible. Queries are answered meanwhile.
    pub(super) fn flush(&self, height: Option<Height>) -> Result<()> {
        let mut is_reported = false;
        while !self.try_flush(height)? && !(self.is_over)() {
            self.store.check()?;
            if !is_reported {
                tracing::warn!(
                    "the index of lists and history pauses until a merge has ended or more disk space is free"
                );
                if !self.store.is_crowded() && old_index::exists(&self.worker.options.directory) {
                    tracing::warn!(
                        "the previous index takes up space in data/history/old. If you cannot free other space, stop \
                         the node and remove that directory, which can cost the history before the oldest state snapshot"
                    );
                }
                is_reported = true;
            }
            self.worker.pause(if self.store.is_crowded() { POLL } else { SPACE_POLL });
        }
        Ok(())
    }

    /// Indexes new blocks until the pass is over. A new store first imports the state at `floor`, its lowest height.
    /// `durable` is the last height that is saved on disk, or `None` until that import is complete.
    pub(super) fn follow(&self) -> Result<()> {
        self.hold_unread_blocks();
        let Coverage { floor, durable, .. } = self.store.coverage();
        let mut height = durable.unwrap_or(floor);
        let calls_floor = stored_calls_floor(self.store, height)?;
        if durable.is_some() {
            self.publish(height, calls_floor);
        }
        let mut indexer = Indexer::new(self.store, calls_floor)?;
        if durable.is_none() && !self.import(&mut indexer, floor)? {
            return Ok(());
        }
        self.publish(height, calls_floor);
        let mut backfill = Backfill::default();
        let mut attempted = Instant::now();
        let mut is_unsaved = false;
        while !(self.is_over)() {
            self.store.check()?;
            let mut is_due = attempted.elapsed() >= FLUSH_EVERY;
            let has_advanced = if let Some(block) = self.worker.reader.block_with_changes(height.next())? {
                indexer.apply(&block, self.worker.reader.at(block.height().previous()).ok().as_ref())?;
                height = height.next();
                // Frequent saves would slow down a rebuild, so they begin near the tip.
                let interval = u64::from(self.worker.options.save_blocks);
                is_due |= height.0.is_multiple_of(interval)
                    && self.worker.reader.tip().height.0 <= height.0 + interval;
                true
            } else {
                self.worker.flags.is_damaged.store(false, Ordering::Relaxed);
                // No new block waits, so index the contract calls of the old blocks that lack them.
                backfill.step(&self.worker.reader, &mut indexer, height)
            };
            if has_advanced {
                is_unsaved = true;
                self.publish(height, indexer.calls_floor);
            } else {
                thread::park_timeout(POLL);
            }
            if is_unsaved && self.store.is_full() {
                self.flush(Some(height))?;
                is_unsaved = false;
                attempted = Instant::now();
            } else if is_unsaved && is_due {
                // Without disk space, indexing continues until the memory is full.
                is_unsaved = !self.try_flush(Some(height))?;
                attempted = Instant::now();
            }
        }
        if is_unsaved { self.flush(Some(height)) } else { Ok(()) }
    }
}
