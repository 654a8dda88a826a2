//! Syncing a journal, from the writer's thread or from another one.

use super::catalog::Shared;
use super::disk::DiskFile;
use super::error::Error;
use super::format::segment_path;
use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

/// Records how much of a journal is durable.
#[derive(Debug)]
pub(super) struct Durability {
    /// Held during a sync. The kernel reports a write error to only one caller, so a concurrent sync could succeed
    /// although the data was lost.
    syncing: Mutex<()>,
    /// The sequence number of the last durable record.
    synced: AtomicU64,
    /// The segment whose sync failed, and the error.
    failure: OnceLock<(u64, io::Error)>,
}

impl Durability {
    pub(super) fn new(synced: u64) -> Arc<Self> {
        Arc::new(Self { syncing: Mutex::new(()), synced: AtomicU64::new(synced), failure: OnceLock::new() })
    }

    pub(super) fn synced(&self) -> u64 {
        self.synced.load(Ordering::Acquire)
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, ()> {
        self.syncing.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A sync of the records that were appended before [`Journal::prepare_sync`](super::Journal::prepare_sync). Any thread
/// can run it, while the writer goes on appending.
#[derive(Clone, Debug)]
#[must_use = "nothing is synced until `run` is called"]
pub struct PendingSync {
    pub(super) shared: Arc<Shared>,
    pub(super) durability: Arc<Durability>,
    /// The segment that holds the last record to sync. Earlier segments were synced before it was created.
    pub(super) segment: (u64, Arc<dyn DiskFile>),
    /// The sequence number of the last record to sync.
    pub(super) sequence: u64,
}

impl PendingSync {
    /// Returns whether the records are already durable.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.durability.synced() >= self.sequence
    }

    /// Makes the records durable, unless another sync has done so.
    ///
    /// # Errors
    /// Returns the errors of [`Journal::sync`](super::Journal::sync), with the same consequences.
    pub fn run(&self) -> Result<(), Error> {
        self.shared.check_poison()?;
        if self.is_done() {
            return Ok(());
        }
        let _syncing = self.durability.lock();
        self.shared.check_poison()?;
        if self.is_done() {
            return Ok(());
        }
        let (number, file) = &self.segment;
        if let Err(source) = file.sync_data() {
            let failure = self.durability.failure.get_or_init(|| (*number, source));
            self.shared.poisoned.store(true, Ordering::Release);
            return Err(self.describe(failure));
        }
        // R61: records that were appended meanwhile may have missed this sync.
        self.durability.synced.store(self.sequence, Ordering::Release);
        Ok(())
    }

    /// Returns the error of the failed sync that has poisoned the journal, on whichever thread it ran.
    #[must_use]
    pub fn failure(&self) -> Option<Error> {
        self.durability.failure.get().map(|failure| self.describe(failure))
    }

    fn describe(&self, (segment, error): &(u64, io::Error)) -> Error {
        let copy = error.raw_os_error().map(io::Error::from_raw_os_error);
        let copy = copy.unwrap_or_else(|| io::Error::new(error.kind(), error.to_string()));
        Error::io("sync", &segment_path(&self.shared.dir, *segment))(copy)
    }
}
