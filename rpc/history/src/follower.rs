//! The threads that keep the index up to date. They never delay a commit, and a failure never stops the node.

use crate::error::{HistoryError, Result};
use crate::indexer::Indexer;
use crate::keys::damaged;
use crate::memory::MemoryLimit;
use crate::store::{Coverage, Store};
use crate::{History, Indexed, Options};
use quorate_ledger::Reader;
use quorate_types::state::Changes;
use quorate_types::{BlockHash, Height, TimestampMs};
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
/// The number of genesis entries that are indexed at a time.
const GENESIS_BATCH: usize = 10_000;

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
        let worker = Worker { reader, options, indexed, stop: Arc::clone(&stop) };
        let thread = thread::Builder::new().name("index".to_owned()).spawn(move || worker.run())?;
        let history = History { indexed: receiver, with_history, thread: thread.thread().clone() };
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

    fn run(&self) {
        let mut pause = POLL;
        let mut rebuild = false;
        while !self.is_stopping() {
            let started = Instant::now();
            let Err(error) = guarded(|| self.follow_with_merges(rebuild)) else { break };
            self.indexed.send_replace(None);
            rebuild = matches!(error, HistoryError::Unusable(_));
            if rebuild {
                tracing::warn!(reason = %error, "rebuilding the index of lists and history");
            } else if !self.is_stopping() {
                tracing::warn!(%error, "cannot update the index of lists and history, retrying");
            }
            pause = if started.elapsed() > LONGEST_PAUSE { POLL } else { LONGEST_PAUSE.min(2 * pause) };
            let until = Instant::now() + pause;
            while !self.is_stopping() && Instant::now() < until {
                thread::park_timeout(POLL);
            }
        }
    }

    fn block_hash(&self, height: Option<Height>) -> Result<Option<BlockHash>> {
        let Some(height) = height.filter(|height| *height > Height::ZERO) else { return Ok(None) };
        Ok(self.reader.header(height)?.map(|header| header.hash()))
    }

    /// Opens the index if it fits the ledger and the settings.
    fn open(&self) -> Result<Store> {
        let store = Store::open(&self.options.directory, self.options.reserve_bytes, self.memory_limit())?;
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

    fn create(&self) -> Result<Store> {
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
        let floor = snapshot.map_or(Height::ZERO, |header| header.height);
        let coverage = Coverage {
            chain: self.reader.chain(),
            history: self.options.history,
            floor,
            durable: None,
            block: None,
        };
        Store::create(&self.options.directory, self.options.reserve_bytes, self.memory_limit(), coverage)
    }

    fn follow_with_merges(&self, rebuild: bool) -> Result<()> {
        let store = Arc::new(match (!rebuild).then(|| self.open()) {
            None => self.create()?,
            Some(Err(HistoryError::Unusable(reason))) => {
                tracing::info!(
                    reason,
                    history = self.options.history,
                    "building the index of lists and history"
                );
                self.create()?
            }
            Some(opened) => opened?,
        });
        let done = AtomicBool::new(false);
        let is_done = || done.load(Ordering::Relaxed) || self.is_stopping();
        let failure = OnceLock::new();
        let merge = || {
            while !is_done() {
                if !store.merge(self.reader.first_block().previous(), &is_done)? {
                    thread::park_timeout(Duration::from_secs(1));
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
        store.check().and(failure.into_inner().map_or(followed, Err))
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

    fn flush(&self, height: Option<Height>) -> Result<()> {
        if self.store.is_crowded() {
            tracing::warn!("the index of lists and history waits for a merge, which needs free disk space");
        }
        while self.store.is_crowded() {
            if (self.is_over)() {
                return Ok(());
            }
            thread::park_timeout(POLL);
        }
        self.store.flush(height, self.worker.block_hash(height)?)?;
        self.merger.unpark();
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
        let mut flushed = (height, Instant::now());
        self.publish(height);
        while !(self.is_over)() {
            self.store.check()?;
            if let Some(block) = self.worker.reader.block_with_changes(height.next())? {
                indexer.apply(&block)?;
                height = height.next();
                self.publish(height);
            } else {
                thread::park_timeout(POLL);
            }
            if height > flushed.0 && (self.store.is_full() || flushed.1.elapsed() >= FLUSH_EVERY) {
                self.flush(Some(height))?;
                flushed = (height, Instant::now());
            }
        }
        if height > flushed.0 { self.flush(Some(height)) } else { Ok(()) }
    }

    /// Indexes the state at `height` from genesis or a snapshot. Returns `false` if it was interrupted.
    fn import(&self, indexer: &mut Indexer<'_>, height: Height) -> Result<bool> {
        let reader = &self.worker.reader;
        let add = |indexer: &mut Indexer<'_>, time: TimestampMs, entries: Vec<_>| {
            let changes: Changes = entries.into_iter().map(|(key, value)| (key, Some(value))).collect();
            indexer.import(height, time, &changes)?;
            if self.store.is_full() { self.flush(None) } else { Ok(()) }
        };
        if height == Height::ZERO {
            let genesis = (self.worker.options.genesis)().map_err(HistoryError::State)?;
            let mut entries = genesis.entries.into_iter().peekable();
            while entries.peek().is_some() && !(self.is_over)() {
                add(indexer, genesis.timestamp_ms, entries.by_ref().take(GENESIS_BATCH).collect())?;
            }
        } else {
            let gone =
                || HistoryError::State("the state snapshot was replaced while it was indexed".to_owned());
            let certified = reader.certified(height)?.ok_or_else(gone)?;
            for entries in reader.snapshot_entries(height)?.take_while(|_| !(self.is_over)()) {
                add(indexer, certified.header.timestamp_ms, entries?)?;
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
}
