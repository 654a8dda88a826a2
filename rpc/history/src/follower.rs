//! The threads that keep the index up to date. They never delay a commit, and a failure never stops the node.

mod initial_state;

use crate::error::{HistoryError, Result};
use crate::indexer::Indexer;
use crate::keys::damaged;
use crate::memory::MemoryLimit;
use crate::old_index::{self, OldIndex};
use crate::store::{Coverage, Scrub, Store};
use crate::{History, Indexed, Options};
use quorate_ledger::Reader;
use quorate_types::{BlockHash, Height};
use std::io::ErrorKind;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The interval at which the indexing thread polls the ledger. A query wakes the thread earlier.
const POLL: Duration = Duration::from_millis(100);
/// The longest time for which indexed blocks stay in memory only. After a crash, they are indexed again.
const FLUSH_EVERY: Duration = Duration::from_secs(60);
/// The longest pause after a failure. Pauses start at [`POLL`] and double.
const LONGEST_PAUSE: Duration = Duration::from_secs(300);
/// The interval at which an index that cannot be saved checks for free disk space.
const SPACE_POLL: Duration = Duration::from_secs(1);

/// The running threads of an index. Dropping this value saves the index and waits for the threads, which blocks.
#[derive(Debug)]
pub struct Follower {
    history: History,
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Follower {
    /// Starts to index the ledger in the background.
    ///
    /// # Errors
    /// Fails if the thread cannot be created.
    pub fn start(reader: Reader, options: Options) -> std::io::Result<Self> {
        let (indexed, receiver) = watch::channel(None);
        let stop = Arc::new(AtomicBool::new(false));
        let with_history = options.history;
        let is_damaged = Arc::new(AtomicBool::new(false));
        let worker =
            Worker { reader, options, indexed, stop: Arc::clone(&stop), is_damaged: Arc::clone(&is_damaged) };
        let thread = thread::Builder::new().name("index".to_owned()).spawn(move || worker.run())?;
        let history =
            History { indexed: receiver, with_history, is_damaged, thread: thread.thread().clone() };
        Ok(Self { history, stop, thread: Some(thread) })
    }

    /// Returns a handle for queries.
    #[must_use]
    pub fn history(&self) -> History {
        self.history.clone()
    }
}

impl Drop for Follower {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        self.history.thread.unpark();
        drop(self.thread.take().map(JoinHandle::join));
    }
}

struct Worker {
    reader: Reader,
    options: Options,
    indexed: watch::Sender<Option<Indexed>>,
    stop: Arc<AtomicBool>,
    is_damaged: Arc<AtomicBool>,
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
        // Pruning may have overtaken the rebuild, so the next one gets a larger lead. The lead at least doubles, so it
        // ends at the oldest snapshot, which pruning never passes. Any other failure would only be repeated.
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
        self.stop.load(Ordering::Relaxed)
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
            let Err(error) = guarded(|| self.follow_with_merges(start)) else { break };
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
        let recorded = Store::recorded_coverage(&self.options.directory);
        let Options { directory, reserve_bytes, .. } = &self.options;
        let format = Store::check_format(directory);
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
        self.is_damaged.fetch_or(lacks_run, Ordering::Relaxed);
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
            Some(_) if history && first == Height::ZERO && floor > first => "the ledger has earlier blocks",
            Some(_) => return Ok(store),
        };
        Err(damaged(problem))
    }

    /// Sets the index aside, and returns the lowest height whose state can be taken from it and that lies at least `margin`
    /// blocks above the oldest one.
    fn first_height_of_old_index(&self, margin: u64) -> Result<Option<Height>> {
        old_index::set_aside(&self.options.directory)?;
        // The ledger has no state root for a height below its oldest block.
        let lowest = Height(self.reader.first_block().0.saturating_add(margin));
        let old = OldIndex::open(&self.options.directory, self.memory_limit(), lowest)?;
        Ok(old.and_then(|old| old.first_height(self.reader.chain(), lowest)))
    }

    fn create(&self, start: Start) -> Result<Store> {
        self.indexed.send_replace(None);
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
            old_index::remove(&self.options.directory);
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
                if !store.merge(self.reader.first_block().previous(), &is_done)? {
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
        self.is_damaged.fetch_or(is_damaged, Ordering::Relaxed);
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

/// The work on one opened store, until the node stops or something fails.
struct Pass<'a> {
    worker: &'a Worker,
    store: &'a Arc<Store>,
    merger: &'a thread::Thread,
    is_over: &'a dyn Fn() -> bool,
}

impl Pass<'_> {
    fn publish(&self, height: Height) {
        self.worker.indexed.send_replace(Some(Indexed { store: Arc::clone(self.store), height }));
    }

    /// Saves the indexed entries. Returns `false` if that must wait for disk space or a merge.
    fn try_flush(&self, height: Option<Height>) -> Result<bool> {
        if self.store.is_crowded() {
            return Ok(false);
        }
        match self.store.flush(height, self.worker.block_hash(height)?) {
            Err(HistoryError::Io(error)) if error.kind() == ErrorKind::StorageFull => return Ok(false),
            flushed => flushed?,
        }
        self.merger.unpark();
        // Pruning never passes the oldest snapshot, so from there on it cannot force a rebuild to start again.
        if self.worker.reader.snapshot_headers().first().is_some_and(|oldest| Some(oldest.height) <= height) {
            old_index::remove(&self.worker.options.directory);
        }
        Ok(true)
    }

    /// Saves the indexed entries, and waits as long as that is impossible. Queries are answered meanwhile.
    fn flush(&self, height: Option<Height>) -> Result<()> {
        let mut is_reported = false;
        while !self.try_flush(height)? && !(self.is_over)() {
            self.store.check()?;
            if !is_reported {
                tracing::warn!(
                    "the index of lists and history pauses until a merge has ended or more disk space is free"
                );
                if self.store.coverage().durable.is_none()
                    && old_index::exists(&self.worker.options.directory)
                {
                    tracing::warn!(
                        "the previous index takes up space in data/history/old. If you cannot free other space, stop \
                         the node and remove that directory, which gives up the history before the oldest state snapshot"
                    );
                }
                is_reported = true;
            }
            // Once its state is imported, the previous index must not take the space that the new one needs.
            if self.store.coverage().durable.is_some() {
                old_index::remove(&self.worker.options.directory);
            }
            self.worker.pause(if self.store.is_crowded() { POLL } else { SPACE_POLL });
        }
        Ok(())
    }

    fn follow(&self) -> Result<()> {
        let Coverage { floor, durable, .. } = self.store.coverage();
        if let Some(height) = durable {
            self.publish(height);
        }
        let mut indexer = Indexer::new(self.store)?;
        if durable.is_none() && !self.import(&mut indexer, floor)? {
            return Ok(());
        }
        let mut height = durable.unwrap_or(floor);
        let mut attempted = Instant::now();
        let is_unsaved = |height: Height| self.store.coverage().durable < Some(height);
        self.publish(height);
        while !(self.is_over)() {
            self.store.check()?;
            let mut is_due = attempted.elapsed() >= FLUSH_EVERY;
            if let Some(block) = self.worker.reader.block_with_changes(height.next())? {
                indexer.apply(&block, self.worker.reader.at(block.height().previous()).ok().as_ref())?;
                height = height.next();
                // Frequent saves would slow down a rebuild, so they begin near the tip.
                let interval = u64::from(self.worker.options.save_blocks);
                is_due |= height.0.is_multiple_of(interval)
                    && self.worker.reader.tip().height.0 <= height.0 + interval;
                self.publish(height);
            } else {
                self.worker.is_damaged.store(false, Ordering::Relaxed);
                thread::park_timeout(POLL);
            }
            if is_unsaved(height) && self.store.is_full() {
                self.flush(Some(height))?;
                attempted = Instant::now();
            } else if is_unsaved(height) && is_due {
                // Without disk space, indexing continues until the memory is full.
                self.try_flush(Some(height))?;
                attempted = Instant::now();
            }
        }
        if is_unsaved(height) { self.flush(Some(height)) } else { Ok(()) }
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
