//! Writes committed blocks into the store in the background, in small slices. Between slices, it merges index files, rebuilds
//! damaged ones, and looks for deleted files.
//!
//! The index entries of new commits collect in the `active` batch. *Sealing* closes that batch, which is then written as the
//! `sealed` one. The state is written in passes (`checkpoints.rs`).

mod checkpoints;
mod index_repair;

use crate::background::{Urgency, sleep_time};
use crate::error::{LedgerError, StoreError};
use crate::index_runs::Writer;
use crate::locks::{Mutex, Rank};
use crate::shared::Shared;
use crate::store::{Table, guarded};
use crate::unwritten_commits::{Batch, Cursor, Slice};
use checkpoints::{CHECKPOINT_HEIGHTS, PASS_AT_PERCENT, PASS_ENTRIES, Progress};
use index_repair::IndexRepair;
use quorate_types::Height;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

/// The size of one step of writing commits to the state store, which takes about a millisecond.
const SLICE: Slice = Slice { rows: 128, run_entries: 2_048 };
/// The pause between two steps of writing to the state store while commits are not waiting, which leaves the
/// disk and the CPU to other work.
const PAUSE: Duration = Duration::from_millis(1);
/// The time for which a batch waits for more commits before it is written to the state store. Larger batches
/// create fewer index files to merge.
const LINGER: Duration = Duration::from_secs(2);
/// The shortest time between two searches for a damaged index file that can be rebuilt.
const REPAIR_POLL: Duration = Duration::from_secs(1);
/// The time between two checks that the journal segments and index files still exist.
const FILES_POLL: Duration = Duration::from_secs(3);
/// While commits wait to be written, they get this multiple of the time that the rebuild of an index file gets.
const REPAIR_PAUSE_FACTOR: u32 = 4;

/// The next task of the background thread that writes the state store.
enum Work {
    /// Write a small part of a batch of commits to the state store.
    Write,
    /// Advance the merges of index files and the pass over the state, while the next batch of commits still grows.
    Merge,
}

/// The state of writing into the store. Only the holder of its lock may write.
struct WriteState {
    /// The position up to which the current batch of commits has been written.
    at: Cursor,
    runs: Writer,
    repair: IndexRepair,
    progress: Progress,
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
    /// Whether a pass over the state is running or should begin.
    passing: AtomicBool,
    /// The memory of the unwritten state entries when the last commit was admitted.
    admitted_at_bytes: AtomicUsize,
    closing: AtomicBool,
    /// The number of blocks after which a checkpoint is due.
    pub(super) checkpoint_heights: AtomicU64,
}

impl WriteBehind {
    /// Creates the background writer of the state store, which writes index files through `runs`. `stored` is an empty batch
    /// that describes the store's checkpoint.
    pub(super) fn new(shared: Arc<Shared>, runs: Writer, stored: Batch) -> Self {
        let merging = AtomicBool::new(runs.is_busy());
        let repair = IndexRepair::default();
        let state = WriteState { at: Cursor::Start, runs, repair, progress: Progress::new(stored) };
        Self {
            write_state: Mutex::new(Rank::WriteState, state),
            shared,
            merging,
            passing: AtomicBool::new(false),
            admitted_at_bytes: AtomicUsize::new(0),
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
        let is_passing = self.advance_state(max, false)?;
        let is_repairing = self.repair(max)?;
        Ok(is_writing || is_passing || is_repairing)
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
        write_state.progress.indexed = Batch::new(batch.applied, batch.tree.clone(), batch.journal_bytes);
        let more = {
            let mut inner = self.shared.inner();
            inner.sealed = None;
            merges || inner.active.is_some()
        };
        self.shared.room.notify_all();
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

    /// Writes all pending batches of commits, and the state for at most `time`, and takes a checkpoint. `current` is an empty
    /// batch that describes the tip.
    pub(super) fn checkpoint(&self, current: Batch, time: Duration) -> Result<(), LedgerError> {
        while self.shared.inner().batches().next().is_some() {
            self.write(SLICE)?;
        }
        self.checkpoint_at_tip(current, time)
    }

    /// Blocks until the unwritten commits leave room for another one. Without a background thread, it writes
    /// them itself.
    pub(super) fn make_room(&self) -> Result<(), LedgerError> {
        loop {
            self.shared.check()?;
            let unwritten_percent = self.shared.unwritten_percent();
            let unwritten_bytes = self.shared.state.read().leaves.unwritten_bytes();
            let mut inner = self.shared.inner();
            if unwritten_percent >= PASS_AT_PERCENT {
                self.passing.store(true, Ordering::Relaxed);
                self.shared.work.notify_all();
            }
            if inner.is_full(&self.shared.options) && inner.sealed.is_none() {
                inner.seal();
                self.shared.work.notify_all();
            }
            let is_tail_full = inner.is_full(&self.shared.options);
            // The limit can fall suddenly. Commits then slow down to the pace of the pass, and do not wait for all of it.
            let is_shrinking = unwritten_bytes < self.admitted_at_bytes.load(Ordering::Relaxed);
            if !is_tail_full && (unwritten_percent < 100 || is_shrinking) {
                self.admitted_at_bytes.store(unwritten_bytes, Ordering::Relaxed);
                return Ok(());
            }
            if self.shared.options.background {
                // The state may have been written since it was measured, and then no signal comes.
                drop(inner.wait_timeout(&self.shared.room, if is_tail_full { LINGER } else { PAUSE }));
                continue;
            }
            drop(inner);
            if is_tail_full {
                self.write(SLICE)?;
            }
            self.advance_state(PASS_ENTRIES, false)?;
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
            if is_repairing || self.merging.load(Ordering::Relaxed) || self.passing.load(Ordering::Relaxed) {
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
            let Ok(is_passing) = self.advance_state(PASS_ENTRIES, self.shared.is_idle_for(LINGER)) else {
                break;
            };
            if Instant::now() >= files_at {
                self.shared.look_for_deleted_files();
                self.shared.measure_disk();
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
            let is_optional = matches!(work, Work::Merge) && !is_repairing && !is_passing;
            let rest = is_optional
                .then(|| sleep_time(step_began.elapsed().min(PAUSE), Urgency::OnTime, self.shared.is_idle()));
            if self.shared.unwritten_percent() < 100 && !self.shared.inner().is_full(&self.shared.options) {
                std::thread::sleep(rest.unwrap_or_default().max(PAUSE));
            }
        }
        self.write_state.lock().runs.abandon_merges();
    }
}
