//! Opens the store, and distinguishes damage from a resource shortage or a held lock.

use super::files::{self, CheckpointFile, found};
use super::floor::{self, Floor};
use super::stuck_calls::{WHEN_STUCK, Watchdog, checker};
use super::{DAMAGED, LOG, OPEN, OpenError, PAGES, SLED, SledStore, Tables, failed, rewrite, waker};
use crate::locks::{Mutex, Rank, RwLock};
use crate::store::run_directory::RUNS;
use crate::store::{RunDirectory, StoreCheckpoint, StoreError, Table, guarded};
use crate::thread_limit::check_threads;
use quorate_journal::FsDisk;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::Arc;

/// The number of threads that sled starts for its I/O. It ignores a failure to start them, and then waits forever.
const SLED_THREADS: usize = 7;

impl SledStore {
    /// Deletes the saved Merkle tree of a store that is not open, and returns whether there was one.
    pub(crate) fn remove_saved_tree(directory: &Path) -> io::Result<bool> {
        Ok(found(fs::remove_file(directory.join(super::TREE)))?.is_some())
    }

    /// Opens or creates the store in `directory`.
    ///
    /// # Errors
    /// Fails if sled cannot open the existing files, or panics on them.
    pub fn open(directory: &Path, cache_bytes: u64) -> Result<Self, StoreError> {
        Self::try_open(directory, cache_bytes).map_err(|why| match why {
            OpenError::Refused(error) => failed(error),
            OpenError::Damaged(error) => error,
        })
    }

    /// Opens the store in `directory` and closes it again, to check that its files are usable. A resource
    /// shortage does not count as a failure.
    ///
    /// # Errors
    /// Fails if the store is damaged.
    pub fn probe(directory: &Path, cache_bytes: u64) -> Result<(), StoreError> {
        match Self::open_unmigrated(directory, cache_bytes) {
            Err(OpenError::Damaged(error)) => Err(error),
            Ok(_) | Err(OpenError::Refused(_)) => Ok(()),
        }
    }

    /// Sets the process-wide handler for a call into a damaged store that never returns. The store is already
    /// marked for a rebuild when the handler runs, but only exiting the process ends the stuck call. Only the
    /// first handler that is set is used.
    pub fn on_stuck_call(then: impl Fn(StoreError) + Send + Sync + 'static) {
        let _ = WHEN_STUCK.set(Box::new(then));
    }

    /// Opens the store like [`Self::open`], with an error that distinguishes damage from other failures.
    pub(crate) fn try_open(directory: &Path, cache_bytes: u64) -> Result<Self, OpenError> {
        let mut store = Self::open_unmigrated(directory, cache_bytes)?;
        guarded(|| store.migrate_state()).map_err(|error| store.open_error(error))?;
        Ok(store)
    }

    /// Opens the store for reading. The state of an earlier release stays as it is.
    pub(crate) fn open_unmigrated(directory: &Path, cache_bytes: u64) -> Result<Self, OpenError> {
        let path = directory.join(SLED);
        files::check_unlocked(&path)?;
        let content = files::read_checkpoint_file(directory)?;
        rewrite::finish_or_undo(directory, &content)?;
        floor::remove_unfinished_database(directory)?;
        fs::create_dir_all(&path)?;
        if Self::was_left_open(directory) {
            // Opening overwrites data that a killed process had replaced, so the replacements must be durable
            // first.
            files::sync_directory(&path)?;
        }
        fs::write(directory.join(OPEN), b"")?;
        files::remove_unfinished_snapshots(&path)?;
        let checkpoint_file = Mutex::new(Rank::Store, content);
        // Fail now if the damage mark cannot be opened, because it would later appear to be absent.
        found(File::open(directory.join(DAMAGED)))?;
        // The *floor* is the position up to which sled's log is durable. The log is truncated there.
        // Later changes are replayed from the journal.
        floor::cut_back(directory)?;
        let (database, tables) = open_sled(&path, cache_bytes)?;
        // Make the directory name of a new store durable.
        File::open(directory.join(".."))?.sync_all()?;
        let floor = Floor::new(directory, &database)?;
        let watch = Arc::new(Watchdog::new());
        // After a failed write, sled can leave threads waiting until its next call. This background thread makes such calls.
        let waker = waker::start(&database, checker(Arc::clone(&watch), directory.to_path_buf()))
            .map_err(no_threads)?;
        let runs = RunDirectory::new(Arc::new(FsDisk), directory.join(RUNS));
        let mut store = Self {
            directory: directory.to_path_buf(),
            database: Some(database),
            tables,
            state_writer: Mutex::new(Rank::StateWriter, ()),
            pages: RwLock::new(Rank::Pages, ()),
            floor,
            checkpoint_file,
            runs,
            watch,
            waker: Some(waker),
            old_state: None,
        };
        store.old_state = guarded(|| store.read_old_state()).map_err(|error| store.open_error(error))?;
        Ok(store)
    }

    /// Removes the index files that a killed process has left and that its last checkpoint does not list. An
    /// unfinished merge may occupy the space that sled needs in order to open. The caller must hold the lock
    /// of the data directory.
    pub(crate) fn remove_unlisted_runs(directory: &Path) -> Result<(), OpenError> {
        if !Self::was_left_open(directory) {
            return Ok(());
        }
        files::check_unlocked(&directory.join(SLED))?;
        let CheckpointFile { checkpoint: Some((_, manifest)), has_run_files: true, .. } =
            files::read_checkpoint_file(directory)?
        else {
            return Ok(());
        };
        // The process may have replaced the checkpoint without a sync, and it must be durable before files are removed (rule
        // R64 in `docs/internals/protocol.md`).
        File::open(directory)?.sync_all()?;
        RunDirectory::new(Arc::new(FsDisk), directory.join(RUNS))
            .keep_only(&manifest)
            .map_err(OpenError::Damaged)
    }

    /// Classifies a failure during opening as either a resource shortage or damage.
    pub(super) fn open_error(&self, error: StoreError) -> OpenError {
        self.refusal().map_or(OpenError::Damaged(error), OpenError::Refused)
    }

    /// Whether the store in `directory` was left open: by a crash, or by a process that still runs.
    #[must_use]
    pub fn was_left_open(directory: &Path) -> bool {
        directory.join(OPEN).try_exists().unwrap_or(true)
    }

    /// Reads the last checkpoint of the store in `directory` without opening the store.
    #[must_use]
    pub fn read_checkpoint(directory: &Path) -> Option<StoreCheckpoint> {
        files::read_checkpoint_file(directory).ok()?.checkpoint.map(|(applied, _)| applied)
    }
}

/// Reports a refused thread as a resource shortage. Its own error has the kind `WouldBlock`, which stands for a held lock.
fn no_threads(error: io::Error) -> OpenError {
    let text = format!("cannot start a thread for the state store: {error}");
    OpenError::Refused(io::Error::new(io::ErrorKind::OutOfMemory, text))
}

fn open_sled(path: &Path, cache_bytes: u64) -> Result<(sled::Db, Tables), OpenError> {
    check_threads(SLED_THREADS).map_err(no_threads)?;
    let config = sled::Config::new()
        .path(path)
        .cache_capacity(cache_bytes)
        .flush_every_ms(None)
        .mode(sled::Mode::HighThroughput);
    let open = || -> Result<_, sled::Error> {
        let database = config.open()?;
        let mut tables = BTreeMap::new();
        for name in Table::ALL.map(Table::name).into_iter().chain([PAGES, LOG]) {
            tables.insert(name, database.open_tree(name)?);
        }
        Ok((database, tables))
    };
    let opened = catch_unwind(AssertUnwindSafe(open));
    // Check for an I/O error first, because a resource shortage in one of sled's threads may have caused a
    // panic.
    config.global_error()?;
    Ok(opened.map_err(|_| {
        OpenError::Damaged(failed("the database engine (sled) panicked while opening its files"))
    })??)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_journal::ResourceShortage;

    #[test]
    fn a_store_whose_creation_was_interrupted_is_not_damaged() {
        let cut_short = &b"segment_size: 524288\nuse_compression: false\nversion: 0.34\n"[..];
        for (configuration, log) in [(cut_short, &[][..]), (&[0; 62], &[0; 4_096])] {
            let directory = tempfile::tempdir().unwrap();
            let sled = directory.path().join(SLED);
            fs::create_dir(&sled).unwrap();
            fs::write(sled.join("conf"), configuration).unwrap();
            fs::write(sled.join("db"), log).unwrap();
            SledStore::probe(directory.path(), 1 << 20).unwrap();
            assert!(fs::metadata(sled.join("db")).unwrap().len() > 0);
        }
    }

    #[test]
    fn a_refused_thread_is_a_shortage_and_neither_damage_nor_a_lock() {
        let error = no_threads(io::ErrorKind::WouldBlock.into()).into_error(Path::new("state"));
        assert_eq!(error.resource_shortage(), Some(ResourceShortage::Memory), "{error}");
    }
}
