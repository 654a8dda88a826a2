//! Writes the state into the store, and takes checkpoints (rule R73a in `docs/internals/protocol.md`).
//!
//! The journal is the state's only log. A *pass* goes through all keys and writes the entries that the store lacks. The store
//! then has the state of the height at which the pass began, mixed with later values that a replay overwrites again. A pass
//! rewrites most pages, so the larger the state, the rarer passes are, and the further it lags behind the indexes.

use super::{WriteBehind, WriteState};
use crate::error::LedgerError;
use crate::leaves::FIRST_KEY;
use crate::store::{StoreBug, StoreCheckpoint, TreeFile};
use crate::unwritten_commits::Batch;
use quorate_types::state::tree::KeyHash;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

/// The number of entries that one step of a pass writes, which takes about a millisecond.
pub(super) const PASS_ENTRIES: usize = 1_024;
/// A pass begins when the unwritten entries take this share of their memory limit, in percent.
pub(super) const PASS_AT_PERCENT: u64 = 75;
/// A pass begins when the journal has grown by this many bytes for each entry of the state. A transfer takes about twice as much
/// and changes two entries. This bounds the time of a replay.
const PASS_BYTES_PER_ENTRY: u64 = 256;
/// Default number of blocks after which a checkpoint (a sync) of the store is due.
pub(super) const CHECKPOINT_HEIGHTS: u64 = 2_000;
/// Journal bytes after which a checkpoint of the store is due.
const CHECKPOINT_BYTES: u64 = 64 * 1024 * 1024;
/// A checkpoint after a pass also saves the Merkle tree if its file is at most this many bytes, or at most the bytes committed
/// since the tree was last saved.
const TREE_FILE_BYTES: u64 = 1024 * 1024;
/// Approximate bytes per key in the Merkle tree's file. A leaf takes 33 bytes, and is about a third full.
const TREE_KEY_BYTES: u64 = 4;

/// A commit, with the number of bytes that had been committed to the journal since it was opened.
#[derive(Clone, Copy)]
struct Mark {
    applied: StoreCheckpoint,
    journal_bytes: u64,
}

#[derive(Clone, Copy)]
struct Pass {
    /// A commit that the leaves had when the pass began.
    began: Mark,
    /// The key at which the pass continues.
    next: KeyHash,
}

/// How far the indexes and the state have been written, and how far they are durable.
pub(super) struct Progress {
    /// An empty batch that describes the last commit whose index entries are all written.
    pub(super) indexed: Batch,
    /// The commit at which the last complete pass began.
    passed: Mark,
    pass: Option<Pass>,
    /// The store's last checkpoint.
    durable: Mark,
    /// The count of committed journal bytes when the Merkle tree was last saved.
    tree_at: Option<u64>,
}

impl Progress {
    pub(super) fn new(indexed: Batch) -> Self {
        let durable = Mark { applied: indexed.applied, journal_bytes: indexed.journal_bytes };
        Self { indexed, passed: durable, pass: None, durable, tree_at: None }
    }

    fn begin_pass(&mut self) {
        let began = Mark { applied: self.indexed.applied, journal_bytes: self.indexed.journal_bytes };
        self.pass = Some(Pass { began, next: FIRST_KEY });
    }

    /// Returns the checkpoint that a sync of the store would reach.
    fn checkpoint(&self) -> StoreCheckpoint {
        let indexed = self.indexed.applied;
        let passed =
            if StoreBug::CheckpointAheadOfPass.is_injected() { indexed } else { self.passed.applied };
        let state_lag = indexed.height.0 - passed.state_height().0;
        StoreCheckpoint { scan_from: passed.scan_from.min(indexed.scan_from), state_lag, ..indexed }
    }
}

impl WriteBehind {
    /// Writes about `max` entries of the running pass, or begins a pass or takes a checkpoint if one is due. An idle ledger
    /// makes everything durable. Returns whether a pass is running.
    pub(crate) fn advance_state(&self, max: usize, is_idle: bool) -> Result<bool, LedgerError> {
        self.shared.check()?;
        let mut write_state = self.write_state.lock();
        let WriteState { progress, runs, .. } = &mut *write_state;
        let Batch { applied, tree, journal_bytes, .. } = &progress.indexed;
        let interval = self.checkpoint_heights.load(Ordering::Relaxed);
        let is_checkpoint_due = is_idle
            || applied.height.0 >= progress.durable.applied.height.0.saturating_add(interval)
            || *journal_bytes >= progress.durable.journal_bytes + CHECKPOINT_BYTES
            || runs.is_checkpoint_due();
        let pass_bytes = tree.len().saturating_mul(PASS_BYTES_PER_ENTRY);
        // A small state is written before every checkpoint, and one that is n times as large before every n-th at the latest.
        let checkpoints = pass_bytes.div_ceil(CHECKPOINT_BYTES);
        let passed = progress.passed.applied.state_height();
        let is_pass_due = is_idle
            || journal_bytes - progress.passed.journal_bytes >= pass_bytes
            || is_checkpoint_due
                && (checkpoints <= 1 || applied.height.0 - passed.0 >= interval.saturating_mul(checkpoints));
        let is_behind = passed < applied.height;
        if progress.pass.is_none()
            && (is_pass_due && is_behind || self.shared.unwritten_percent() >= PASS_AT_PERCENT)
        {
            progress.begin_pass();
        }
        self.continue_pass(progress, max)?;
        let is_passing = progress.pass.is_some();
        self.passing.store(is_passing, Ordering::Relaxed);
        if is_checkpoint_due && !is_passing && progress.checkpoint() != progress.durable.applied {
            self.take_checkpoint(&mut write_state)?;
        }
        Ok(is_passing)
    }

    /// Writes the unwritten state entries for at most `time`, and takes a checkpoint at `current`, whose index entries must be written.
    pub(super) fn checkpoint_at_tip(&self, current: Batch, time: Duration) -> Result<(), LedgerError> {
        self.shared.check()?;
        let mut write_state = self.write_state.lock();
        write_state.progress.indexed = current;
        let began = Instant::now();
        // Only a complete pass shortens the next replay, so a running one is finished and recorded before the last begins.
        loop {
            let progress = &mut write_state.progress;
            let is_last = progress.pass.is_none();
            if is_last {
                progress.begin_pass();
            }
            while progress.pass.is_some() && began.elapsed() < time {
                self.continue_pass(progress, PASS_ENTRIES)?;
            }
            let has_timed_out = progress.pass.is_some();
            self.take_checkpoint(&mut write_state)?;
            if is_last || has_timed_out {
                return Ok(());
            }
        }
    }

    fn continue_pass(&self, progress: &mut Progress, max: usize) -> Result<(), LedgerError> {
        let Some(Pass { began, next }) = progress.pass else { return Ok(()) };
        let (items, next) = self.shared.state.read().leaves.unwritten(next, max);
        if !items.is_empty() {
            // The store must never hold a change that the journal could lose.
            if !StoreBug::UnsyncedStateWritten.is_injected() {
                self.shared.sync_commits().inspect_err(|error| _ = self.shared.stop(&error.to_string()))?;
            }
            let changes: Vec<_> = items.iter().map(|item| (item.key, item.bytes.as_deref())).collect();
            self.run_or_stop(|| self.shared.store.change_state(&changes))?;
            let leaves = &mut self.shared.state.write().leaves;
            items.iter().for_each(|item| leaves.mark_written(&item.key, item.hash));
            leaves.evict();
        }
        progress.pass = next.map(|next| Pass { began, next });
        if next.is_none() {
            progress.passed = began;
        }
        Ok(())
    }

    /// Makes what has been written durable, and saves the Merkle tree if that is due.
    fn take_checkpoint(&self, WriteState { progress, runs, .. }: &mut WriteState) -> Result<(), LedgerError> {
        let applied = progress.checkpoint();
        let Batch { applied: tree_applied, tree, journal_bytes, .. } = &progress.indexed;
        let has_passed =
            applied.state_lag == 0 || applied.state_height() > progress.durable.applied.state_height();
        let since = progress.tree_at.map_or(u64::MAX, |at| journal_bytes - at);
        let store = self.shared.store.as_ref();
        self.run_or_stop(|| runs.checkpoint(store, applied))?;
        progress.durable = Mark { applied, journal_bytes: *journal_bytes };
        if has_passed && tree.len().saturating_mul(TREE_KEY_BYTES) <= since.max(TREE_FILE_BYTES) {
            self.run_or_stop(|| store.save_tree(&TreeFile { applied: *tree_applied, tree: tree.clone() }))?;
            progress.tree_at = Some(*journal_bytes);
        }
        Ok(())
    }
}
