//! Syncing a journal, from the writer's thread or from another one.

use super::catalog::Shared;
use super::disk::{DiskFile, DiskLock};
use super::error::{Corruption, Error};
use super::format::segment_path;
use super::owner::Owner;
use super::restore::copy_last_segment;
use parking_lot::{Mutex, RwLock};
use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

/// Records how much of a journal is durable.
#[derive(Debug)]
pub(super) struct Durability {
    /// Held during a sync. The kernel reports a write error to only one caller, so a concurrent sync could succeed
    /// although the data was lost. It holds the directory's lock until the journal is closed.
    pub(super) syncing: Mutex<Option<DiskLock>>,
    /// The file of the last segment. An append holds the read lock, and only the holder of `syncing` replaces the file.
    pub(super) file: RwLock<Arc<dyn DiskFile>>,
    owner: Owner,
    /// The sequence number of the last durable record. Only the holder of `syncing` changes it.
    pub(super) synced: AtomicU64,
    /// The segment whose sync failed, and the error.
    failure: OnceLock<(u64, io::Error)>,
}

impl Durability {
    pub(super) fn new(synced: u64, file: Arc<dyn DiskFile>, owner: Owner, lock: DiskLock) -> Arc<Self> {
        Arc::new(Self {
            syncing: Mutex::new(Some(lock)),
            file: RwLock::new(file),
            owner,
            synced: AtomicU64::new(synced),
            failure: OnceLock::new(),
        })
    }

    pub(super) fn synced(&self) -> u64 {
        self.synced.load(Ordering::Acquire)
    }

    /// Checks that the last segment's open file is still at its path. If it was deleted, a chain's journal writes it
    /// again (`restore.rs`), and a vote log fails. `held` is the content of the locked `syncing`.
    pub(super) fn keep_in_place(&self, shared: &Shared, held: &mut Option<DiskLock>) -> Result<(), Error> {
        let path = segment_path(&shared.dir, shared.end().segment);
        if self.file.read().is_at(&path) {
            return Ok(());
        }
        let Some(held) = held.as_mut().filter(|_| matches!(self.owner, Owner::Chain(_))) else {
            return Err(Error::corrupt(&path, 0, Corruption::MissingSegment));
        };
        let mut file = self.file.write();
        *file = copy_last_segment(shared, held, file.as_ref())?;
        Ok(())
    }
}

/// A sync of the records that were appended before [`Journal::prepare_sync`](super::Journal::prepare_sync). Any thread
/// can run it, while the writer goes on appending.
#[derive(Clone, Debug)]
#[must_use = "nothing is synced until `run` is called"]
pub struct PendingSync {
    pub(super) shared: Arc<Shared>,
    pub(super) durability: Arc<Durability>,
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
        let mut held = self.durability.syncing.lock();
        self.shared.check_poison()?;
        if self.is_done() {
            return Ok(());
        }
        // Each earlier segment was synced before its successor was created.
        let file = Arc::clone(&self.durability.file.read());
        if let Err(source) = file.sync_data() {
            let failure = self.durability.failure.get_or_init(|| (self.shared.end().segment, source));
            self.shared.poisoned.store(true, Ordering::Release);
            return Err(self.describe(failure));
        }
        self.durability.keep_in_place(&self.shared, &mut held)?;
        // Records that were appended after `prepare_sync` may have missed this sync, so they do not count as durable (rule
        // R61 in `docs/internals/protocol.md`).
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
