//! The ledger's background threads, and the calls that do the same work in a ledger without them.

use super::Ledger;
use crate::error::LedgerError;
use crate::options::LedgerOptions;
use crate::scrub::Scrub;
use crate::unwritten_commits::Batch;
use crate::write_behind::WriteBehind;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Sender, channel};
use std::thread::JoinHandle;

/// The ledger's background threads. Dropping this value stops them after their current step of work.
pub(super) struct Threads {
    write_behind: Arc<WriteBehind>,
    /// A sender that is dropped to end the scrub, the background check of stored data.
    scrubs: Option<Sender<()>>,
    running: Vec<JoinHandle<()>>,
}

impl Threads {
    /// Starts the background threads, if the options enable them.
    pub(super) fn start(
        options: &LedgerOptions,
        write_behind: &Arc<WriteBehind>,
        scrub: &Arc<Scrub>,
    ) -> Result<Self, LedgerError> {
        let (scrubs, closes) = channel();
        let mut threads =
            Self { write_behind: Arc::clone(write_behind), scrubs: Some(scrubs), running: Vec::new() };
        if options.background {
            let write_behind = Arc::clone(write_behind);
            threads.spawn("write-behind", move || write_behind.run())?;
            if !options.scrub_interval.is_zero() {
                let scrub = Arc::clone(scrub);
                let interval = options.scrub_interval;
                threads.spawn("scrub", move || scrub.run(interval, &closes))?;
            }
        }
        Ok(threads)
    }

    fn spawn(&mut self, name: &str, run: impl FnOnce() + Send + 'static) -> Result<(), LedgerError> {
        self.running.push(spawn(name, run)?);
        Ok(())
    }
}

/// Starts a named background thread.
pub(super) fn spawn(name: &str, run: impl FnOnce() + Send + 'static) -> Result<JoinHandle<()>, LedgerError> {
    let spawned = std::thread::Builder::new().name(name.into()).spawn(run);
    spawned.map_err(|error| LedgerError::Failed(format!("cannot start a background thread: {error}")))
}

impl Drop for Threads {
    fn drop(&mut self) {
        self.write_behind.close();
        drop(self.scrubs.take());
        for thread in self.running.drain(..) {
            // Any panic in sled has already been caught and recorded.
            let _ = thread.join();
        }
    }
}

impl Ledger {
    /// Writes at most `entries` pending entries into the state store, and returns whether more remain. A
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
        self.sync()?;
        self.keep_journal_in_place()?;
        let tree = self.version.tree().clone();
        self.write_behind.checkpoint(Batch::new(self.applied(), tree, self.journal_bytes))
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
