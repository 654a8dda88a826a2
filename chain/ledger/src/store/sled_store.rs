//! The state store on sled 0.34.7. Only this file and those in `sled_store/` use sled.
//!
//! The store works around the following measured behaviour of sled:
//!
//! - Large batches leak, so values are small and are inserted one by one.
//! - An insertion costs the same whatever its size, so the state is written in pages (`pages.rs`).
//! - `flush` never syncs, so the store syncs the files through its own handles before it records the applied
//!   height.
//! - sled does not sync the name of the snapshot that it writes at opening, and a power loss can leave holes
//!   in its log (`floor.rs`).
//! - sled leaks the files that hold large records (`blobs.rs`), and never shrinks by much (`rewrite.rs`).
//! - A leftover `snap.*.generating` file makes every later `open` fail, so the store removes it.
//! - sled writes at nearly every opening, so it cannot open on a full disk. The store therefore distinguishes
//!   resource shortages from damage everywhere (`refused`). The caller moves only a damaged store aside and
//!   rebuilds it from the journal.
//! - A thread that waits for a failed write may never be woken (`waker.rs`).
//! - Some kinds of damage make a call loop forever (`stuck_calls.rs`).
//! - The cache evicts late, which matters for large values (`cache_accounting.rs`).

mod blobs;
#[cfg(test)]
mod blobs_tests;
mod cache_accounting;
mod discard;
mod files;
mod floor;
#[cfg(test)]
mod floor_tests;
mod log_format;
mod old_state;
mod opening;
mod pages;
mod rewrite;
#[cfg(test)]
mod rewrite_tests;
mod stuck_calls;
mod waker;

use super::key_hash;
use super::{
    Manifest, Pair, RunDirectory, StateChange, Store, StoreCheckpoint, StoreError, Table, TreeFile,
    drop_guarded, guarded, open, seal,
};
use crate::background::BackgroundThread;
use crate::error::LedgerError;
use crate::file_io::{found, replace};
use crate::locks::{Mutex, RwLock};
use files::{APPLIED, CheckpointFile, Layout};
use floor::Floor;
#[cfg(debug_assertions)]
pub(crate) use log_format::decode_sled_files;
use pages::Pages;
use quorate_journal::ResourceShortage;
use sled::IVec;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufReader, BufWriter, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use stuck_calls::Watchdog;

/// The directory with sled's own files.
const SLED: &str = "sled";
/// The name of the marker file that exists while the store is open, and remains after a crash.
const OPEN: &str = "open";
/// The name of the file that marks the store as damaged and describes the damage.
const DAMAGED: &str = "damaged";
/// The name of the file with the saved Merkle tree.
const TREE: &str = "tree";
/// The name of the sled table with the state's pages, which are rows that each pack many state entries.
const PAGES: &str = "pages";
/// The name of the sled table in which release 0.6.0 kept the changes that were not in the pages yet.
const LOG: &str = "changes";
/// Maximum size of the description in the `damaged` file, in bytes.
const DAMAGED_BYTES_MAX: usize = 1_000;

type Tables = BTreeMap<&'static str, sled::Tree>;

/// The on-disk state store of a node, built on sled.
#[derive(Debug)]
pub struct SledStore {
    directory: PathBuf,
    /// The sled database. It is `None` only while the store is being dropped.
    database: Option<sled::Db>,
    /// The sled trees, by table name.
    tables: Tables,
    /// The right to change the state, which reads a page and then writes it.
    state_writer: Mutex<()>,
    /// Readers of the state hold this lock, so that no entry moves to a page that they have passed.
    pages: RwLock<()>,
    /// The state of an earlier release, until it is migrated.
    old_state: Option<old_state::OldState>,
    /// Tracks the position up to which sled's log is durable.
    floor: Floor,
    /// The content of the checkpoint file.
    checkpoint_file: Mutex<CheckpointFile>,
    /// The directory of the index files. It also remembers the store's first resource shortage.
    runs: RunDirectory,
    watch: Arc<Watchdog>,
    /// The thread of `waker.rs`. It is `None` only while the store is being dropped.
    waker: Option<BackgroundThread>,
}

/// The reason why a store could not be opened.
#[derive(Debug)]
pub(crate) enum OpenError {
    /// A resource shortage or a lock prevented the opening. The store may well be intact.
    Refused(io::Error),
    /// The store's files are damaged.
    Damaged(StoreError),
}

impl OpenError {
    /// Returns the ledger's error for the store in `directory`. A held lock becomes `Locked`.
    pub(crate) fn into_error(self, directory: &Path) -> LedgerError {
        match self {
            Self::Refused(error) if error.kind() == io::ErrorKind::WouldBlock => {
                LedgerError::Locked(directory.into())
            }
            Self::Refused(source) => LedgerError::Io { path: directory.into(), source },
            Self::Damaged(error) => error.into(),
        }
    }
}

impl From<io::Error> for OpenError {
    fn from(error: io::Error) -> Self {
        let error = os_error(error);
        let refused =
            ResourceShortage::from_io_error(&error).is_some() || error.kind() == io::ErrorKind::WouldBlock;
        if refused { Self::Refused(error) } else { Self::Damaged(failed(error)) }
    }
}

impl From<sled::Error> for OpenError {
    fn from(error: sled::Error) -> Self {
        if let sled::Error::Io(error) = error { error.into() } else { Self::Damaged(failed(error)) }
    }
}

fn failed(error: impl std::fmt::Display) -> StoreError {
    StoreError::Failed(error.to_string())
}

/// Recovers the operating system's error from one of sled's copies, which keep the error code only in their
/// text.
fn os_error(error: io::Error) -> io::Error {
    let text = error.to_string();
    let code = text.split_once("Os { code: ").and_then(|(_, rest)| rest.split_once(',')?.0.parse().ok());
    code.map_or(error, io::Error::from_raw_os_error)
}

impl SledStore {
    fn remove(&self, name: &str) -> Result<(), StoreError> {
        found(fs::remove_file(self.directory.join(name))).map(drop).map_err(|error| self.io_failed(error))
    }

    fn database(&self) -> Result<&sled::Db, StoreError> {
        self.database.as_ref().ok_or_else(|| failed("the database is closed"))
    }

    fn table(&self, name: &str) -> Result<&sled::Tree, StoreError> {
        self.tables.get(name).ok_or_else(|| failed("a database table is missing"))
    }

    /// Runs a bounded read or write on sled, guarded against the panics and endless loops that damaged files
    /// can cause.
    fn call<T>(&self, call: impl FnOnce() -> Result<T, StoreError>) -> Result<T, StoreError> {
        self.watch.track(|| guarded(call))
    }

    /// Sets or removes a value that is already in its stored form.
    fn write(&self, table: &str, key: &[u8], sealed: Option<Vec<u8>>) -> Result<(), StoreError> {
        #[cfg(test)]
        old_state::tests::count_write()?;
        let tree = self.table(table)?;
        let new_bytes = sealed.as_ref().map_or(0, Vec::len);
        let old = sealed.map_or_else(|| tree.remove(key), |sealed| tree.insert(key, sealed));
        let old = old.map_err(|error| self.failed(error))?;
        self.floor.count_change(new_bytes + old.as_ref().map_or(0, |old| old.len()));
        Ok(())
    }

    /// Makes everything so far durable.
    fn sync(&self) -> Result<(), StoreError> {
        let database = self.database()?;
        guarded(|| database.flush().map_err(|error| self.failed(error)))?;
        self.raise_floor()
    }

    /// Durably replaces the checkpoint file.
    fn replace_checkpoint_file(&self, content: CheckpointFile) -> Result<(), StoreError> {
        files::write_checkpoint_file(&self.directory, &content).map_err(|error| self.io_failed(error))?;
        *self.checkpoint_file.lock() = content;
        self.raise_floor()
    }

    /// Returns the resource shortage that this store or one of sled's threads has met, if any.
    fn refusal(&self) -> Option<io::Error> {
        self.runs.refused.get().or_else(|| match self.database.as_ref()?.context.global_error() {
            Err(sled::Error::Io(error)) => {
                Some(os_error(error)).filter(|error| ResourceShortage::from_io_error(error).is_some())
            }
            _ => None,
        })
    }

    /// Converts an I/O error into a store error, and remembers it if it is a resource shortage.
    fn io_failed(&self, error: io::Error) -> StoreError {
        let error = os_error(error);
        let converted = failed(&error);
        self.runs.refused.remember(error);
        converted
    }

    /// Converts an error of sled into a store error, and remembers it if it is a resource shortage.
    fn failed(&self, error: sled::Error) -> StoreError {
        if let sled::Error::Io(error) = error { self.io_failed(error) } else { failed(error) }
    }

    /// Raises the floor if a segment of sled's log has been filled, or if many bytes have changed.
    fn keep_floor(&self) -> Result<(), StoreError> {
        self.floor.keep(self.database()?).map_err(|error| self.failed(error))
    }

    /// Syncs everything that sled has written, and records the new floor, which is the durable position in sled's log.
    fn raise_floor(&self) -> Result<(), StoreError> {
        self.floor.raise(self.database()?).map_err(|error| self.io_failed(error))
    }
}

impl Pages for SledStore {
    fn scan(&self, from: &[u8]) -> impl Iterator<Item = Result<(IVec, IVec), StoreError>> {
        let rows = self.tables.get(PAGES).map(|tree| cache_accounting::scan(tree, from));
        rows.into_iter().flatten().map(|row| row.map_err(|error| self.failed(error)))
    }

    fn put(&self, key: &[u8], page: Option<Vec<u8>>) -> Result<(), StoreError> {
        let bytes = page.as_ref().map_or(0, Vec::len);
        let readers_excluded = self.pages.write();
        self.write(PAGES, key, page)?;
        drop(readers_excluded);
        cache_accounting::written(self.table(PAGES)?, key, bytes);
        self.keep_floor()
    }

    fn is_compact(&self) -> bool {
        self.checkpoint_file.lock().layout == Layout::Compact
    }
}

impl Store for SledStore {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        if table == Table::State {
            return Ok(self.range(table, key, key, 1)?.pop().map(|(_, value)| value));
        }
        let tree = self.table(table.name())?;
        let sealed = self.call(|| tree.get(key).map_err(|error| self.failed(error)))?;
        // A stored value is sealed with a checksum, which `open` verifies and removes.
        sealed.map(|sealed| open(table, key, &sealed)).transpose()
    }

    fn set(&self, table: Table, key: &[u8], value: Option<&[u8]>) -> Result<(), StoreError> {
        if table == Table::State {
            return self.change_state(&[(key_hash(key)?, value)]);
        }
        self.call(|| {
            self.write(table.name(), key, value.map(|value| seal(table, key, value)))?;
            self.keep_floor()
        })
    }

    fn change_state(&self, changes: &[StateChange<'_>]) -> Result<(), StoreError> {
        let _writer = self.state_writer.lock();
        self.call(|| pages::apply(self, changes))
    }

    fn range(&self, table: Table, first: &[u8], last: &[u8], max: usize) -> Result<Vec<Pair>, StoreError> {
        if table == Table::State {
            let _writer_excluded = self.pages.read();
            return self.call(|| match &self.old_state {
                Some(old) => self.old_entries(old, first, last, max),
                None => pages::entries(self, first, last, max),
            });
        }
        let tree = self.table(table.name())?;
        let verified = |row: sled::Result<(IVec, IVec)>| {
            let (key, sealed) = row.map_err(|error| self.failed(error))?;
            Ok((key.to_vec(), open(table, &key, &sealed)?))
        };
        self.call(|| tree.range(first.to_vec()..=last.to_vec()).take(max).map(verified).collect())
    }

    fn checkpoint(&self, applied: StoreCheckpoint, manifest: &Manifest) -> Result<(), StoreError> {
        self.sync()?;
        self.replace_checkpoint_file(CheckpointFile {
            checkpoint: Some((applied, manifest.clone())),
            layout: Layout::Compact,
            has_run_files: true,
        })
    }

    fn applied(&self) -> Option<StoreCheckpoint> {
        self.checkpoint_file.lock().checkpoint.as_ref().map(|(applied, _)| *applied)
    }

    fn manifest(&self) -> Manifest {
        self.checkpoint_file
            .lock()
            .checkpoint
            .as_ref()
            .map(|(_, manifest)| manifest.clone())
            .unwrap_or_default()
    }

    fn save_tree(&self, tree: &TreeFile) -> Result<(), StoreError> {
        let saved = replace(&self.directory, TREE, |file| tree.write(BufWriter::new(file)));
        saved.map_err(|error| self.io_failed(error))
    }

    fn saved_tree(&self) -> Option<TreeFile> {
        let read = || {
            found(File::open(self.directory.join(TREE)))?.map(BufReader::new).map(TreeFile::read).transpose()
        };
        let warn = |error: &io::Error| {
            tracing::warn!(%error, "cannot read the saved Merkle tree, so it is rebuilt from the state");
        };
        read().inspect_err(warn).ok()?
    }

    fn mark_damaged(&self, what: &str) -> Result<(), StoreError> {
        if self.refusal().is_some() {
            return Ok(());
        }
        files::write_damaged(&self.directory, what).map_err(|error| self.io_failed(error))
    }

    fn damaged(&self) -> Option<String> {
        if files::is_deleted(&self.directory) {
            return Some("its directory was deleted".to_owned());
        }
        let mut content = Vec::new();
        let file = File::open(self.directory.join(DAMAGED)).ok()?;
        // The store counts as damaged even if the description cannot be read.
        let _ = file.take(DAMAGED_BYTES_MAX as u64).read_to_end(&mut content);
        Some(String::from_utf8_lossy(&content).into_owned())
    }

    fn clear(&self) -> Result<(), StoreError> {
        self.remove(APPLIED)?;
        *self.checkpoint_file.lock() = CheckpointFile::default();
        self.remove(TREE)?;
        // This records the log's durable position again, because the checksum of that record covers the checkpoint file.
        self.sync()?;
        for (name, tree) in &self.tables {
            for key in tree.iter().keys() {
                self.write(name, &key.map_err(|error| self.failed(error))?, None)?;
                self.keep_floor()?;
            }
        }
        self.remove(DAMAGED)
    }

    fn refused(&self) -> Option<LedgerError> {
        Some(LedgerError::Io { path: self.directory.clone(), source: self.refusal()? })
    }

    fn run_directory(&self) -> Option<RunDirectory> {
        Some(self.runs.clone())
    }

    fn database_bytes(&self) -> u64 {
        self.floor.disk_bytes()
    }
}

impl Drop for SledStore {
    fn drop(&mut self) {
        // Once the flush returns, sled has either written everything or failed, so nothing below can block
        // forever.
        let flushed = self.database().map(|database| guarded(|| database.flush().map_err(failed)));
        let flushed = flushed.map(|flushed| flushed.and_then(|_| self.raise_floor()));
        drop(self.waker.take());
        let closed = drop_guarded((std::mem::take(&mut self.tables), self.database.take()));
        // If the marker stays, the only cost is an extra check at the next opening.
        if flushed.is_ok_and(|flushed| flushed.is_ok()) && closed.is_ok() {
            let _ = self.remove(OPEN);
        }
    }
}
