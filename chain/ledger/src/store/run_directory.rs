//! The directory in which a store keeps its index runs, which are immutable files of sorted index entries.

use super::first_shortage::FirstShortage;
use super::{Manifest, Run, Store};
use crate::error::{LedgerError, StoreError};
use crate::file_io::found;
use crate::sorted_runs::{NewFile, remove_unlisted};
use quorate_journal::{Disk, DiskFile};
use std::collections::BTreeSet;
use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The name of the directory of index files inside a store's directory, or inside the journal's for a store
/// that has none.
pub(super) const RUNS: &str = "runs";

/// The directory with a store's index runs, which are immutable files of sorted index entries. The ledger
/// creates it and manages its content.
#[derive(Clone, Debug)]
pub struct RunDirectory {
    disk: Arc<dyn Disk>,
    path: PathBuf,
    pub(super) refused: FirstShortage,
}

fn file_name(run: &Run) -> String {
    format!("{}-{}-{}-{}.run", run.index.name(), run.first.0, run.last.0, run.level)
}

impl RunDirectory {
    /// Names a directory on a disk. It need not exist yet.
    #[must_use]
    pub fn new(disk: Arc<dyn Disk>, path: PathBuf) -> Self {
        Self { disk, path, refused: FirstShortage::default() }
    }

    /// Returns the disk that holds the directory.
    #[must_use]
    pub fn disk(&self) -> &dyn Disk {
        self.disk.as_ref()
    }

    /// Returns the path of the file of an index run (a sorted set of index entries). A run without entries
    /// has no file.
    #[must_use]
    pub fn path_of(&self, run: &Run) -> PathBuf {
        self.path.join(file_name(run))
    }

    /// Returns the path of the directory.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the free bytes of the directory's disk, or the maximum if they are unknown, so that writes go on until one fails.
    pub(crate) fn free_bytes(&self) -> u64 {
        self.disk.free_bytes(&self.path).unwrap_or(u64::MAX)
    }

    pub(crate) fn of(store: &dyn Store) -> Result<Self, StoreError> {
        store
            .run_directory()
            .ok_or_else(|| StoreError::Failed("the store has no directory for its indexes".into()))
    }

    /// Returns the first error in which the operating system refused a resource.
    pub(crate) fn refusal(&self) -> Option<LedgerError> {
        Some(LedgerError::Io { path: self.path.clone(), source: self.refused.get()? })
    }

    /// Converts an I/O error about `subject` into a store error, and remembers it if it is a resource
    /// shortage.
    pub(crate) fn failed(&self, subject: &dyn Display, error: io::Error) -> StoreError {
        let message = format!("cannot access {subject}: {error}");
        self.refused.remember(error);
        StoreError::Failed(message)
    }

    pub(crate) fn create(&self, run: &Run) -> NewFile {
        NewFile::new(Arc::clone(&self.disk), self.path_of(run))
    }

    /// Opens the file of an index run (a sorted set of index entries), or returns `None` if it is missing.
    pub(crate) fn open(&self, run: &Run) -> Result<Option<Arc<dyn DiskFile>>, StoreError> {
        found(self.disk.open(&self.path_of(run))).map_err(|error| self.failed(run, error))
    }

    /// Removes the file of an index run (a sorted set of index entries), if it has one.
    pub(crate) fn remove(&self, run: &Run) -> Result<(), StoreError> {
        found(self.disk.remove(&self.path_of(run))).map(drop).map_err(|error| self.failed(run, error))
    }

    /// Makes the names of the files durable.
    pub(crate) fn sync(&self) -> Result<(), StoreError> {
        self.disk.sync_dir(&self.path).map_err(|error| self.failed(&self.path.display(), error))
    }

    /// Creates the directory if necessary, and removes the index files that `manifest` does not list.
    pub(crate) fn keep_only(&self, manifest: &Manifest) -> Result<(), StoreError> {
        let listed: BTreeSet<_> = manifest.stored().map(file_name).collect();
        let failed = |error| self.failed(&self.path.display(), error);
        self.disk.create_dir_all(&self.path).map_err(failed)?;
        remove_unlisted(self.disk(), &self.path, &listed).map_err(failed)
    }
}
