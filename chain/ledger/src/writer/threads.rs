//! The ledger's own threads, and what they do done by explicit calls.

use super::Ledger;
use crate::error::LedgerError;
use crate::options::LedgerOptions;
use crate::scrub::Scrub;
use crate::tail::Batch;
use crate::write_behind::WriteBehind;
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};
use std::thread::JoinHandle;

/// The threads; they end when this is dropped, after the slice or step that they are at.
pub(super) struct Threads {
    write_behind: Arc<WriteBehind>,
    /// Dropped to end the scrub.
    scrubs: Option<Sender<()>>,
    running: Vec<JoinHandle<()>>,
}

impl Threads {
    /// Starts them, if the ledger is to have any.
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
                let (scrub, interval) = (Arc::clone(scrub), options.scrub_interval);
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
            // A panic of sled's was caught and is remembered already.
            let _ = thread.join();
        }
    }
}

impl Ledger {
    /// Writes at most `entries` of what the store lacks; whether there is more. A ledger with threads of its
    /// own does that by itself.
    ///
    /// # Errors
    /// When the store fails; the node must then stop.
    pub fn write_behind(&self, entries: usize) -> Result<bool, LedgerError> {
        self.write_behind.write_slice(entries)
    }

    /// Makes the store durable up to the tip, so that opening starts there.
    ///
    /// # Errors
    /// When anything could not be synced; the node must then stop.
    pub fn checkpoint(&mut self) -> Result<(), LedgerError> {
        self.sync()?;
        let tree = self.version.tree().clone();
        self.write_behind.checkpoint(Batch::new(self.applied(), tree, self.journal_bytes))
    }

    /// The next step of a scrub, a leaf or a block; whether the walk goes on after it. A ledger with threads
    /// of its own does that by itself.
    ///
    /// # Errors
    /// What is damaged; the node must then stop.
    pub fn scrub(&self) -> Result<bool, LedgerError> {
        self.scrub.step()
    }
}
