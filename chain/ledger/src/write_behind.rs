//! Writes committed blocks into the state store in the background, in small slices. Between
//! slices, it merges index files, rebuilds damaged ones, and looks for deleted files.
//!
//! New commits collect in the `active` batch. *Sealing* closes that batch, which is then written as the `sealed` one.

mod index_repair;

use crate::background::{Urgency, sleep_time};
use crate::error::{LedgerError, StoreError};
use crate::index_runs::Writer;
use crate::locks::{Mutex, Rank};
use crate::shared::Shared;
use crate::store::{Table, TreeFile, guarded};
use crate::unwritten_commits::{Batch, Cursor, Slice};
use index_repair::IndexRepair;
use quorate_types::Height;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// The size of one step of writing commits to the state store, which takes about a millisecond.
const SLICE: Slice = Slice { rows: 128, run_entries: 2_048 };
/// The pause between two steps of writing to the state store while commits are not waiting, which leaves the
/// disk and the CPU to other work.
const PAUSE: Duration = Duration::from_millis(1);
/// The time for which a batch waits for more commits before it is written to the state store. Larger batches
/// write a frequently changed entry only once, and create fewer index files to merge.
const LINGER: Duration = Duration::from_secs(2);
/// The shortest time between two searches for a damaged index file that can be rebuilt.
const REPAIR_POLL: Duration = Duration::from_secs(1);
/// The time between two checks that the journal segments and index files still exist.
const FILES_POLL: Duration = Duration::from_secs(3);
/// While commits wait to be written, they get this multiple of the time that the rebuild of an index file gets.
const REPAIR_PAUSE_FACTOR: u32 = 4;
/// Default number of blocks after which a checkpoint (a sync) of the state store is due.
pub(super) const CHECKPOINT_HEIGHTS: u64 = 2_000;
/// Journal bytes after which a checkpoint (a sync) of the state store is due.
pub(super) const CHECKPOINT_BYTES: u64 = 64 * 1024 * 1024;
/// A checkpoint of the state store also saves the Merkle tree if its file is at most this many bytes, or at
/// most the bytes committed since the tree was last saved.
const TREE_FILE_BYTES: u64 = 1024 * 1024;
/// Approximate bytes per key in the Merkle tree's file. A leaf takes 33 bytes, and is about a third full.
const TREE_KEY_BYTES: u64 = 4;

/// The next task of the background thread that writes the state store.
enum Work {
    /// Write a small part of a batch of commits to the state store.
    Write,
    /// Advance the merges of index files by one small step, while the next batch of commits still grows.
    Merge,
}

/// The state of writing into the store. Only the holder of its lock may write.
#[derive(Debug)]
struct WriteState {
    /// The position up to which the current batch of commits has been written.
    at: Cursor,
    runs: Writer,
    repair: IndexRepair,
    /// Height and journal bytes of the state store's last checkpoint.
    checkpointed: (u64, u64),
    /// The count of committed journal bytes when the Merkle tree was last saved.
    tree_at: Option<u64>,
}

/// Writes committed blocks into the state store. The background thread or any caller can do the work, one at
/// a time.
pub(super) struct WriteBehind {
    /// The writing state. It is dropped first, because it removes unfinished files and needs the store's lock
    /// for that.
    write_state: Mutex<WriteState>,
    shared: Arc<Shared>,
    /// Whether index files are to be merged or removed.
    merging: AtomicBool,
    closing: AtomicBool,
    /// The number of blocks after which a checkpoint is due.
    pub(super) checkpoint_heights: AtomicU64,
}

impl WriteBehind {
    /// Creates the background writer of the state store, which writes index files through `runs`.
    pub(super) fn new(shared: Arc<Shared>, runs: Writer) -> Self {
        let merging = AtomicBool::new(runs.is_busy());
        let repair = IndexRepair::default();
        let state = WriteState { at: Cursor::Start, runs, repair, checkpointed: (0, 0), tree_at: None };
        Self {
            write_state: Mutex::new(Rank::WriteState, state),
            shared,
            merging,
            closing: AtomicBool::new(false),
            checkpoint_heights: AtomicU64::new(CHECKPOINT_HEIGHTS),
        }
    }

    /// Runs work on the store, and stops the ledger if it fails or panics.
    fn run_or_stop<T>(&self, work: impl FnOnce() -> Result<T, StoreError>) -> Result<T, StoreError> {
        guarded(work).inspect_err(|error| self.shared.fail(&error.to_string()))
    }

    /// Writes at most `max` pending entries into the store, and advances the merges and rebuilds of index
    /// files. Returns whether work remains.
    pub(super) fn write_slice(&self, max: usize) -> Result<bool, LedgerError> {
        let is_writing = self.write(Slice { rows: max, run_entries: max })?;
        let is_repairing = self.repair(max)?;
        Ok(is_writing || is_repairing)
    }

    /// Advances the rebuild of a damaged index file by about `max` entries. Returns `false` if none could advance.
    fn repair(&self, max: usize) -> Result<bool, LedgerError> {
        self.shared.check()?;
        let mut write_state = self.write_state.lock();
        let WriteState { runs, repair, .. } = &mut *write_state;
        let has_advanced = self.run_or_stop(|| repair.step(&self.shared, runs, max))?;
        if has_advanced {
            // This publishes a finished file.
            self.merge(&mut write_state, 0)?;
        }
        Ok(has_advanced)
    }

    fn write(&self, slice: Slice) -> Result<bool, LedgerError> {
        self.shared.check()?;
        let mut write_state = self.write_state.lock();
        let batch = {
            let mut inner = self.shared.inner();
            inner.seal();
            inner.sealed.clone()
        };
        let Some(batch) = batch else { return self.merge(&mut write_state, slice.run_entries) };
        let WriteState { at, runs, .. } = &mut *write_state;
        let done = self.run_or_stop(|| batch.write(self.shared.store.as_ref(), runs, at, slice))?;
        let merges = self.merge(&mut write_state, slice.run_entries)?;
        if !done {
            return Ok(true);
        }
        write_state.at = Cursor::Start;
        let more = {
            let mut inner = self.shared.inner();
            inner.sealed = None;
            merges || inner.active.is_some()
        };
        self.shared.room.notify_all();
        let (height, bytes) = write_state.checkpointed;
        let interval = self.checkpoint_heights.load(Ordering::Relaxed);
        let due = batch.applied.height.0 >= height.saturating_add(interval)
            || batch.journal_bytes >= bytes + CHECKPOINT_BYTES
            || write_state.runs.is_checkpoint_due();
        if due {
            self.checkpoint_at(&mut write_state, &batch)?;
        }
        Ok(more)
    }

    /// Advances each merge of index files by at most `max` entries, and publishes the current files to
    /// readers. Returns whether files remain to be merged or removed.
    fn merge(&self, write_state: &mut WriteState, max: usize) -> Result<bool, LedgerError> {
        let publish = |runs: &Arc<_>| self.shared.publish_runs(runs);
        self.run_or_stop(|| write_state.runs.work(max, publish))?;
        let busy = write_state.runs.is_busy();
        self.merging.store(busy, Ordering::Relaxed);
        Ok(busy)
    }

    /// Removes a bounded number of the index entries of the blocks below `first`. Returns whether more
    /// remain.
    pub(super) fn prune_slice(&self, first: Height) -> Result<bool, LedgerError> {
        self.shared.check()?;
        let mut write_state = self.write_state.lock();
        let store = self.shared.store.as_ref();
        let removed = self.run_or_stop(|| {
            let places = store.range(Table::Blocks, &[], &first.previous().0.to_be_bytes(), SLICE.rows)?;
            places.iter().try_for_each(|(key, _)| store.set(Table::Blocks, key, None))?;
            Ok(places.len())
        })?;
        if removed == SLICE.rows {
            return Ok(true);
        }
        write_state.runs.prune(first).inspect_err(|error| self.shared.fail(&error.to_string()))?;
        self.merge(&mut write_state, SLICE.run_entries).map(|_| false)
    }

    /// Takes a checkpoint of the state store at a batch of commits that has been written completely, and
    /// saves the Merkle tree if that is due.
    fn checkpoint_at(&self, write_state: &mut WriteState, batch: &Batch) -> Result<(), LedgerError> {
        let bytes = batch.tree.len().saturating_mul(TREE_KEY_BYTES);
        let since = write_state.tree_at.map_or(u64::MAX, |at| batch.journal_bytes - at);
        let tree = (bytes <= since.max(TREE_FILE_BYTES))
            .then_some(TreeFile { applied: batch.applied, tree: batch.tree.clone() });
        self.run_or_stop(|| {
            write_state.runs.checkpoint(self.shared.store.as_ref(), batch.applied)?;
            tree.as_ref().map_or(Ok(()), |tree| self.shared.store.save_tree(tree))
        })?;
        write_state.checkpointed = (batch.applied.height.0, batch.journal_bytes);
        if tree.is_some() {
            write_state.tree_at = Some(batch.journal_bytes);
        }
        Ok(())
    }

    /// Writes all pending batches of commits to the state store and takes a checkpoint. `current` is an empty
    /// batch that describes the tip.
    pub(super) fn checkpoint(&self, current: Batch) -> Result<(), LedgerError> {
        while self.shared.inner().batches().next().is_some() {
            self.write(SLICE)?;
        }
        self.checkpoint_at(&mut self.write_state.lock(), &current)
    }

    /// Blocks until the unwritten commits leave room for another one. Without a background thread, it writes
    /// them itself.
    pub(super) fn make_room(&self) -> Result<(), LedgerError> {
        loop {
            self.shared.check()?;
            let mut inner = self.shared.inner();
            if !inner.is_full(&self.shared.options) {
                return Ok(());
            }
            if inner.sealed.is_none() {
                inner.seal();
                self.shared.work.notify_all();
                return Ok(());
            }
            if self.shared.options.background {
                drop(inner.wait_timeout(&self.shared.room, LINGER));
            } else {
                drop(inner);
                self.write(SLICE)?;
            }
        }
    }

    /// Waits for the next task. Returns `None` when the ledger closes or fails. There is a task at least
    /// every [`LINGER`], so that an idle ledger also rebuilds its damaged index files.
    fn wait_for_work(&self, is_repairing: bool) -> Option<Work> {
        let mut inner = self.shared.inner();
        while !self.closing.load(Ordering::Relaxed) && self.shared.failure().is_none() {
            if inner.sealed.is_some() || inner.is_full(&self.shared.options) {
                return Some(Work::Write);
            }
            if is_repairing || self.merging.load(Ordering::Relaxed) {
                return Some(Work::Merge);
            }
            let (next, is_over) = inner.wait_timeout(&self.shared.work, LINGER);
            inner = next;
            if is_over && !self.closing.load(Ordering::Relaxed) {
                return Some(if inner.active.is_some() { Work::Write } else { Work::Merge });
            }
        }
        None
    }

    /// Stops the background thread after its current step of writing to the state store.
    pub(super) fn close(&self) {
        // Hold the lock that the thread waits with, so that it either sees the flag before waiting or is
        // woken.
        let inner = self.shared.inner();
        self.closing.store(true, Ordering::Relaxed);
        drop(inner);
        self.shared.work.notify_all();
    }

    /// Writes commits to the state store until the ledger closes or fails.
    pub(super) fn run(&self) {
        let mut is_repairing = self.shared.runs().damaged().next().is_some();
        let mut repair_at = Instant::now();
        let mut files_at = Instant::now();
        while let Some(work) = self.wait_for_work(is_repairing) {
            let step_began = Instant::now();
            let done = match work {
                Work::Write => self.write(SLICE),
                Work::Merge => self.merge(&mut self.write_state.lock(), SLICE.run_entries),
            };
            // The failed call has already recorded the error and stopped the ledger.
            let Ok(_) = done else { break };
            if Instant::now() >= files_at {
                self.shared.look_for_deleted_files();
                files_at = Instant::now() + FILES_POLL;
            }
            let began = Instant::now();
            if began >= repair_at {
                let Ok(has_advanced) = self.repair(SLICE.run_entries) else { break };
                is_repairing = has_advanced;
                let pause = match work {
                    _ if !is_repairing => REPAIR_POLL,
                    Work::Write => began.elapsed() * REPAIR_PAUSE_FACTOR,
                    Work::Merge => Duration::ZERO,
                };
                repair_at = Instant::now() + pause;
            }
            // Each write advances the merges faster than it adds to them, so a further step is never urgent.
            let is_optional = matches!(work, Work::Merge) && !is_repairing;
            let rest = is_optional
                .then(|| sleep_time(step_began.elapsed().min(PAUSE), Urgency::OnTime, self.shared.is_idle()));
            if !self.shared.inner().is_full(&self.shared.options) {
                std::thread::sleep(rest.unwrap_or_default().max(PAUSE));
            }
        }
        self.write_state.lock().runs.abandon_merges();
    }
}
