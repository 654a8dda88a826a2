//! The ledger's background threads, and the calls that do the same work in a ledger without them.

use super::Ledger;
use crate::background::{BackgroundThread, pause};
use crate::error::LedgerError;
use crate::options::LedgerOptions;
use crate::scrub::Scrub;
use crate::unwritten_commits::Batch;
use crate::write_behind::WriteBehind;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::Receiver;
use std::time::{Duration, Instant};

/// The ledger's background threads. Dropping this value stops them after their current step of work.
pub(super) struct Threads {
    /// The thread of the scrub, the background check of stored data.
    _scrub: Option<BackgroundThread>,
    /// The thread that loads the state after a start.
    _preloader: Option<BackgroundThread>,
    /// The thread that runs `write_behind`.
    _store_writer: Option<BackgroundThread>,
    write_behind: Arc<WriteBehind>,
}

impl Threads {
    /// Starts the background threads, if the options enable them.
    pub(super) fn start(
        options: &LedgerOptions,
        write_behind: &Arc<WriteBehind>,
        scrub: &Arc<Scrub>,
    ) -> Result<Self, LedgerError> {
        let mut threads = Self {
            _scrub: None,
            _preloader: None,
            _store_writer: None,
            write_behind: Arc::clone(write_behind),
        };
        if options.background {
            let write_behind = Arc::clone(write_behind);
            threads._store_writer = Some(spawn("write-behind", move |_| write_behind.run())?);
            if !options.scrub_interval.is_zero() {
                let scrub = Arc::clone(scrub);
                let interval = options.scrub_interval;
                threads._scrub = Some(spawn("scrub", move |stop| scrub.run(interval, stop))?);
            }
        }
        Ok(threads)
    }
}

/// Starts a named background thread.
pub(super) fn spawn(
    name: &str,
    run: impl FnOnce(&Receiver<()>) + Send + 'static,
) -> Result<BackgroundThread, LedgerError> {
    BackgroundThread::spawn(name, run)
        .map_err(|error| LedgerError::Failed(format!("cannot start a background thread: {error}")))
}

impl Drop for Threads {
    fn drop(&mut self) {
        // The store's writer waits on a condition variable, so it needs its own signal before its thread is joined.
        self.write_behind.close();
    }
}

impl Ledger {
    /// Loads as much of the state as fits into memory, on a thread that takes at most half a core. Otherwise, each part is loaded
    /// on its first use. A ledger without background threads ignores the call.
    ///
    /// # Errors
    /// Fails if the thread cannot be started.
    pub fn preload_state(&mut self) -> Result<(), LedgerError> {
        let shared = Arc::clone(&self.shared);
        let preload = move |stop: &Receiver<()>| {
            let mut since = Instant::now();
            // A failure has stopped the ledger, which reports it.
            let _ = shared.preload(&mut || {
                let continues = pause(stop, since.elapsed());
                since = Instant::now();
                if continues { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            });
        };
        self.threads._preloader =
            self.shared.options.background.then(|| spawn("load-state", preload)).transpose()?;
        Ok(())
    }

    /// Writes about `entries` of the entries that are due into the store, and returns whether more remain. A
    /// ledger with background threads does this by itself.
    ///
    /// # Errors
    /// Fails if the store cannot be written. The node must then stop.
    pub fn write_behind(&self, entries: usize) -> Result<bool, LedgerError> {
        self.write_behind.write_slice(entries)
    }

    /// Makes the store durable up to the tip, so that opening starts there.
    ///
    /// # Errors
    /// Fails if anything could not be synced. The node must then stop.
    pub fn checkpoint(&mut self) -> Result<(), LedgerError> {
        self.checkpoint_within(Duration::MAX)
    }

    /// Takes a checkpoint like [`Self::checkpoint`], but writes the state for at most `time`, unless the journal is damaged. If that is
    /// too short, the next opening replays the blocks since the last complete pass.
    ///
    /// # Errors
    /// Fails like [`Self::checkpoint`].
    pub fn checkpoint_within(&mut self, time: Duration) -> Result<(), LedgerError> {
        self.sync()?;
        self.keep_journal_in_place()?;
        let needs_damaged_blocks = self.would_replay(&self.shared.journal.damaged_segments());
        let time = if needs_damaged_blocks { Duration::MAX } else { time };
        let tree = self.version.tree().clone();
        self.write_behind.checkpoint(Batch::new(self.applied(), tree, self.journal_bytes), time)
    }

    /// Sets the number of blocks after which the store takes a checkpoint by itself, once it has written them. It is
    /// 2,000 after opening. The store lags by up to [`LedgerOptions::lag_heights`] blocks, so keep that no higher.
    pub fn set_checkpoint_blocks(&self, blocks: u32) {
        self.write_behind.checkpoint_heights.store(u64::from(blocks), Ordering::Relaxed);
    }

    /// Advances the scrub (the check of all stored data) by one Merkle tree leaf or block, and returns
    /// `false` when the pass is complete. A ledger with background threads does this by itself.
    ///
    /// # Errors
    /// Returns the damage that was found. The node must then stop, unless the damage is in the journal. That is
    /// added to [`Reader::journal_damage`](crate::Reader::journal_damage), and the next call continues after it.
    pub fn scrub(&self) -> Result<bool, LedgerError> {
        self.scrub.step()
    }
}
