//! The threads that keep the index up to date. They never delay a commit, and a failure never stops the node.
//!
//! The index has *lists* of the current state entries, and optionally *history* (past states and transactions). A rebuild
//! may move the *previous* (old) index aside, because on a pruned node nothing else has the state at the oldest block.

mod backfill;
mod initial_state;
mod pass;

use crate::error::{HistoryError, Result};
use crate::keys::damaged;
use crate::memory::MemoryLimit;
use crate::old_index::{self, OldIndex};
use crate::store::{self, Coverage, Scrub, Store};
use crate::{Flags, History, Indexed, Options, damaged_index};
use pass::Pass;
use quorate_ledger::Reader;
use quorate_types::{BlockHash, Height};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The interval at which the indexing thread polls the ledger. A query wakes the thread earlier.
const POLL: Duration = Duration::from_millis(100);
/// The longest pause after a failure. Pauses start at [`POLL`] and double.
const LONGEST_PAUSE: Duration = Duration::from_secs(300);

/// The running threads of an index. Dropping this value saves the index and waits for the threads, which blocks.
#[derive(Debug)]
pub struct Follower {
    history: History,
    thread: Option<JoinHandle<()>>,
}

impl Follower {
    /// Starts to index the ledger in the background.
    ///
    /// # Errors
    /// Fails if the thread cannot be created.
    pub fn start(reader: Reader, options: Options) -> std::io::Result<Self> {
        let (indexed, receiver) = watch::channel(None);
        let flags = Arc::default();
        let with_history = options.history;
        let worker = Worker { reader, options, indexed, flags: Arc::clone(&flags) };
        let thread = thread::Builder::new().name("index".to_owned()).spawn(move || worker.run())?;
        let history = History { indexed: receiver, with_history, flags, thread: thread.thread().clone() };
        Ok(Self { history, thread: Some(thread) })
    }

    /// Returns a handle for queries.
    #[must_use]
    pub fn history(&self) -> History {
        self.history.clone()
    }
}

impl Drop for Follower {
    fn drop(&mut self) {
        self.history.flags.is_stopping.store(true, Ordering::Relaxed);
        self.history.thread.unpark();
        drop(self.thread.take().map(JoinHandle::join));
    }
}

struct Worker {
    reader: Reader,
    options: Options,
    indexed: watch::Sender<Option<Indexed>>,
    flags: Arc<Flags>,
}

/// How the work on the index begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Start {
    /// Continue the existing index, or rebuild it if it does not fit.
    Open,
    /// Rebuild the index. With history and a pruned ledger, the initial state comes from the previous index, and lies
    /// `margin` blocks above the oldest one.
    Rebuild { margin: u64 },
    /// Rebuild the index from the ledger alone, because a rebuild from the previous index has failed.
    FromLedger,
}

impl Start {
    const fn margin(self) -> u64 {
        if let Self::Rebuild { margin } = self { margin } else { 0 }
    }

    /// Returns the next attempt after a rebuild from the previous index has failed while `pruned` blocks were pruned.
    fn after_failed_rebuild(self, pruned: u64) -> Self {
        // If the node pruned the rebuild's first blocks while the rebuild waited for disk space, the next attempt
        // starts further above the oldest block. The margin at least doubles, so it eventually reaches the oldest
        // snapshot, which pruning never passes. Any other failure would only be repeated.
        if pruned > self.margin() {
            Self::Rebuild { margin: pruned.saturating_mul(2) }
        } else {
            Self::FromLedger
        }
    }
}

/// Runs `work`, and treats a panic as a reason to rebuild the index.
fn guarded(work: impl FnOnce() -> Result<()>) -> Result<()> {
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|_| Err(damaged("indexing panicked, which is a bug")))
}

impl Worker {
    fn is_stopping(&self) -> bool {
        self.flags.is_stopping.load(Ordering::Relaxed)
    }

    const fn memory_limit(&self) -> MemoryLimit {
        MemoryLimit(self.options.memory_bytes)
    }

    fn pause(&self, time: Duration) {
        let until = Instant::now() + time;
        while !self.is_stopping() && Instant::now() < until {
            thread::park_timeout(POLL);
        }
    }

    fn run(&self) {
        let mut pause = POLL;
        let mut start = Start::Open;
        while !self.is_stopping() {
            let started = Instant::now();
            let first_block = self.reader.first_block();
            self.reader.hold_blocks_from(Some(first_block));
            let followed = guarded(|| self.follow_with_merges(start));
            // A lasting failure must not stop pruning.
            self.reader.hold_blocks_from(None);
            let Err(error) = followed else { break };
            if matches!(error, HistoryError::Unusable(_)) {
                self.indexed.send_replace(None);
                tracing::warn!(reason = %error, "rebuilding the index of lists and history");
                start = if old_index::exists(&self.options.directory) {
                    start.after_failed_rebuild(self.reader.first_block().0.saturating_sub(first_block.0))
                } else {
                    Start::Rebuild { margin: 0 }
                };
            } else {
                // The indexed blocks stay available to queries meanwhile.
                if !self.is_stopping() {
                    tracing::warn!(%error, "cannot update the index of lists and history, retrying");
                }
                start = Start::Open;
            }
            pause = if started.elapsed() > LONGEST_PAUSE { POLL } else { LONGEST_PAUSE.min(2 * pause) };
            self.pause(pause);
        }
    }

    fn block_hash(&self, height: Option<Height>) -> Result<Option<BlockHash>> {
        let Some(height) = height.filter(|height| *height > Height::ZERO) else { return Ok(None) };
        Ok(self.reader.header(height)?.map(|header| header.hash()))
    }

    /// Opens the index if it fits the ledger and the settings.
    fn open(&self) -> Result<Store> {
        let recorded = store::recorded_coverage(&self.options.directory);
        let Options { directory, reserve_bytes, .. } = &self.options;
        let format = store::check_format(directory);
        if let Err(outdated @ HistoryError::Unusable(_)) = format {
            return Err(outdated);
        }
        let opened = format.and_then(|()| {
            Store::open(directory, *reserve_bytes, self.memory_limit(), self.reader.first_block())
        });
        // A rebuild replaces a bad sector, and keeps the files from which a pruned node needs its oldest state.
        let opened = opened.map_err(|error| {
            if error.is_disk_failure() { HistoryError::Unusable(error.to_string()) } else { error }
        });
        let lacks_run = recorded.is_some_and(|recorded| match &opened {
            Ok(store) => store.coverage() != recorded,
            Err(error) => matches!(error, HistoryError::Unusable(_)),
        });
        self.flags.is_damaged.fetch_or(lacks_run, Ordering::Relaxed);
        let store = opened?;
        let Coverage { chain, history, floor, durable, block } = store.coverage();
        let first = self.reader.first_block().previous();
        let problem = match durable {
            _ if chain != self.reader.chain() => "it belongs to another chain",
            _ if history != self.options.history => "the setting `history` has changed",
            None => "it was not completed",
            Some(height) if height > self.reader.tip().height => "it is ahead of the ledger",
            Some(height) if height < first => "its next block is no longer stored",
            Some(_) if block.zip(self.block_hash(durable)?).is_some_and(|(own, other)| own != other) => {
                "its last block differs from the ledger's"
            }
            Some(_) if history && self.could_start_below(floor) => "the ledger has earlier blocks",
            Some(_) => return Ok(store),
        };
        Err(damaged(problem))
    }

    /// Checks whether a rebuild would have history below `floor`, from genesis or from the previous index.
    fn could_start_below(&self, floor: Height) -> bool {
        let first_block = self.reader.first_block();
        if first_block == Height(1) {
            return floor > Height::ZERO;
        }
        let old = OldIndex::open(&self.options.directory, self.memory_limit(), first_block).ok().flatten();
        let lowest = old.and_then(|old| old.first_height(self.reader.chain(), first_block));
        lowest.is_some_and(|lowest| lowest < floor)
    }

    /// Sets the index aside, and returns the lowest height whose state can be taken from it and that lies at least `margin`
    /// blocks above the oldest one.
    fn first_height_of_old_index(&self, margin: u64) -> Result<Option<Height>> {
        old_index::move_aside(&self.options.directory)?;
        let first_block = Height(self.reader.first_block().0.saturating_add(margin));
        let old = OldIndex::open(&self.options.directory, self.memory_limit(), first_block)?;
        Ok(old.and_then(|old| old.first_height(self.reader.chain(), first_block)))
    }

    /// Creates an empty index, and chooses the height of its initial state (its *floor*).
    fn create(&self, start: Start) -> Result<Store> {
        self.indexed.send_replace(None);
        if old_index::must_stay(&self.options.directory, &self.options, &self.reader) {
            old_index::move_aside(&self.options.directory)?;
        }
        let snapshots = self.reader.snapshot_headers();
        let has_all_blocks = self.reader.first_block() <= Height(1);
        let snapshot = match self.options.history {
            true if has_all_blocks => None,
            true => snapshots.first(),
            false => snapshots.last(),
        };
        if snapshot.is_none() && !has_all_blocks {
            return Err(HistoryError::State(
                "the ledger is pruned and has no intact state snapshot".to_owned(),
            ));
        }
        let in_ledger = snapshot.map_or(Height::ZERO, |header| header.height);
        let mut floor = in_ledger;
        if self.options.history && !has_all_blocks && start != Start::FromLedger {
            floor = self.first_height_of_old_index(start.margin())?.map_or(floor, |height| height.min(floor));
        }
        if floor == in_ledger {
            damaged_index::keep(&self.options, &self.reader, floor)?;
            old_index::remove(&self.options, &self.reader);
        }
        let coverage = Coverage {
            chain: self.reader.chain(),
            history: self.options.history,
            floor,
            durable: None,
            block: None,
        };
        Store::create(&self.options.directory, self.options.reserve_bytes, self.memory_limit(), coverage)
    }

    /// Opens or creates the index, and updates it beside a thread that merges its runs (sorted files).
    fn follow_with_merges(&self, start: Start) -> Result<()> {
        let store = Arc::new(match (start == Start::Open).then(|| self.open()) {
            None => self.create(start)?,
            Some(Err(HistoryError::Unusable(reason))) => {
                tracing::info!(
                    reason,
                    history = self.options.history,
                    "building the index of lists and history"
                );
                self.create(start)?
            }
            Some(opened) => opened?,
        });
        let done = AtomicBool::new(false);
        let is_done = || done.load(Ordering::Relaxed) || self.is_stopping();
        let failure = OnceLock::new();
        let merge = || {
            let mut scrub = Scrub::new(self.options.scrub_interval);
            while !is_done() {
                let first_retained = self.reader.snapshot_catalog().first_retained();
                let is_kept = damaged_index::review(&self.options, store.coverage(), first_retained);
                self.flags.keeps_damaged.store(is_kept, Ordering::Relaxed);
                if !store.merge(first_retained.previous(), &is_done)? {
                    store.repair_manifest();
                    scrub.step(&store)?;
                    thread::park_timeout(scrub.pause().min(Duration::from_secs(1)));
                }
            }
            Ok(())
        };
        let followed = thread::scope(|scope| {
            let merger = thread::Builder::new().name("index-merge".to_owned());
            let merger = merger.spawn_scoped(scope, || guarded(merge).map_err(|error| failure.set(error)))?;
            let is_over = || self.is_stopping() || failure.get().is_some();
            let pass = Pass { worker: self, store: &store, merger: merger.thread(), is_over: &is_over };
            let followed = guarded(|| pass.follow());
            done.store(true, Ordering::Relaxed);
            merger.thread().unpark();
            followed
        });
        let is_damaged = store.check().is_err() || matches!(failure.get(), Some(HistoryError::Unusable(_)));
        self.flags.is_damaged.fetch_or(is_damaged, Ordering::Relaxed);
        let ended = store.check().and(failure.into_inner().map_or(followed, Err));
        match ended {
            // The older runs are intact, so the next opening continues from them.
            Err(HistoryError::Unusable(reason)) if store.remove_damaged_run(self.reader.first_block()) => {
                Err(HistoryError::State(reason))
            }
            // The previous index is not at fault, so the next attempt starts from it again instead of giving it up.
            Err(HistoryError::Unusable(reason))
                if store.has_read_error() && old_index::exists(&self.options.directory) =>
            {
                self.indexed.send_replace(None);
                let incomplete = Coverage { durable: None, block: None, ..store.coverage() };
                Store::create(&self.options.directory, 0, self.memory_limit(), incomplete)?;
                Err(HistoryError::State(reason))
            }
            ended => ended,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rebuild_gets_ahead_of_pruning_and_repeats_no_other_failure() {
        let second = Start::Open.after_failed_rebuild(100);
        assert_eq!(second, Start::Rebuild { margin: 200 });
        assert_eq!(second.after_failed_rebuild(201), Start::Rebuild { margin: 402 });
        // Pruning has not reached the block at which these attempts began.
        assert_eq!(second.after_failed_rebuild(200), Start::FromLedger);
        assert_eq!(Start::Open.after_failed_rebuild(0), Start::FromLedger);
    }
}
