//! Opens the store, and tells damage from a refusal by the operating system.

use super::files::{self, Note, found};
use super::floor::{self, Floor};
use super::state::{Hand, Layer, Layers};
use super::stuck_calls::{WHEN_STUCK, Watch, lookout};
use super::waker::Waker;
use super::{DAMAGED, OPEN, PAGES, SLED, SledStore, Tables, failed, original, rewrite};
use crate::locks::{Mutex, Rank, RwLock};
use crate::store::run_directory::RUNS;
use crate::store::{Applied, RunDirectory, StoreError, Table, guarded};
use quorate_journal::{FsDisk, Lack};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Why a store does not open.
#[derive(Debug)]
pub(crate) enum Unopened {
    /// The system refused something. It says nothing about the store.
    Refused(io::Error),
    /// The store's files are damaged.
    Damaged(StoreError),
}

impl From<io::Error> for Unopened {
    fn from(error: io::Error) -> Self {
        let error = original(error);
        let refused = Lack::of(&error).is_some() || error.kind() == io::ErrorKind::WouldBlock;
        if refused { Self::Refused(error) } else { Self::Damaged(failed(error)) }
    }
}

impl From<sled::Error> for Unopened {
    fn from(error: sled::Error) -> Self {
        if let sled::Error::Io(error) = error { error.into() } else { Self::Damaged(failed(error)) }
    }
}

impl SledStore {
    /// Opens or makes the store in `folder`.
    ///
    /// # Errors
    /// When sled does not open what is there, a panic of its included.
    pub fn open(folder: &Path, cache_bytes: u64) -> Result<Self, StoreError> {
        Self::try_open(folder, cache_bytes).map_err(|why| match why {
            Unopened::Refused(error) => failed(error),
            Unopened::Damaged(error) => error,
        })
    }

    /// Opens the store in `folder` and closes it again, to see whether that does harm. Where the system refuses something
    /// there is nothing to be said against the store.
    ///
    /// # Errors
    /// When it is damaged.
    pub fn probe(folder: &Path, cache_bytes: u64) -> Result<(), StoreError> {
        match Self::try_open(folder, cache_bytes) {
            Err(Unopened::Damaged(error)) => Err(error),
            Ok(_) | Err(Unopened::Refused(_)) => Ok(()),
        }
    }

    /// Says what this process does when a call into a damaged store never comes back. The store is noted as damaged by then, and
    /// the next opening makes it again; but only the end of the process ends that call. What is said first counts.
    pub fn when_stuck(then: impl Fn(StoreError) + Send + Sync + 'static) {
        let _ = WHEN_STUCK.set(Box::new(then));
    }

    /// The same as [`Self::open`], telling damage from everything else.
    pub(crate) fn try_open(folder: &Path, cache_bytes: u64) -> Result<Self, Unopened> {
        let path = folder.join(SLED);
        files::check_unlocked(&path)?;
        let note = files::read_note(folder)?;
        rewrite::settle(folder, &note)?;
        fs::create_dir_all(&path)?;
        if Self::was_left_open(folder) {
            // Opening writes over what a killed process had replaced: that must be durable.
            files::sync_folder(&path)?;
        }
        fs::write(folder.join(OPEN), b"")?;
        files::remove_unfinished_snapshots(&path)?;
        let noted = Mutex::new(Rank::Store, note);
        // Whether there is a note on damage must not depend on it either.
        found(File::open(folder.join(DAMAGED)))?;
        floor::cut_back(folder)?;
        let (database, tables) = open_sled(&path, cache_bytes)?;
        // The name of a new store.
        File::open(folder.join(".."))?.sync_all()?;
        let (floor, watch) = (Floor::new(folder, &database)?, Arc::new(Watch::new()));
        let waker = Waker::start(&database, lookout(Arc::clone(&watch), folder.to_path_buf()))?;
        let runs = RunDirectory::new(Arc::new(FsDisk), folder.join(RUNS));
        // The other half is for pages, indexes, and what sled keeps of a node's past.
        let (hand, pages) =
            (Mutex::new(Rank::Hand, Hand::new(cache_bytes / 2)), RwLock::new(Rank::Pages, ()));
        let store = Self {
            folder: folder.to_path_buf(),
            database: Some(database),
            tables,
            hand,
            pages,
            floor,
            noted,
            runs,
            watch,
            waker,
        };
        guarded(|| store.settle_pages()).map_err(|error| store.unopened(error))?;
        Ok(store)
    }

    /// Removes the run files that a killed process has left and that its last checkpoint does not list. An unfinished merge
    /// may occupy the space that sled needs in order to open. The caller must hold the lock of the data directory.
    pub(crate) fn remove_unlisted_runs(folder: &Path) -> Result<(), Unopened> {
        if !Self::was_left_open(folder) {
            return Ok(());
        }
        files::check_unlocked(&folder.join(SLED))?;
        let Note { checkpoint: Some((_, manifest)), has_run_files: true, .. } = files::read_note(folder)?
        else {
            return Ok(());
        };
        // R64: the process may have replaced the checkpoint without making that durable.
        File::open(folder)?.sync_all()?;
        RunDirectory::new(Arc::new(FsDisk), folder.join(RUNS)).keep_only(&manifest).map_err(Unopened::Damaged)
    }

    /// Tells a refusal by the operating system from damage.
    pub(super) fn unopened(&self, error: StoreError) -> Unopened {
        self.refusal().map_or(Unopened::Damaged(error), Unopened::Refused)
    }

    /// Pages that a checkpoint does not name were left by an older program, which has made the store again without them.
    fn settle_pages(&self) -> Result<(), StoreError> {
        let has_pages = self.call(|| self.scan(Layer::Pages, &[]).next().transpose())?.is_some();
        let mut noted = self.noted.lock();
        if has_pages && noted.checkpoint.is_some() && !noted.is_paged {
            self.table(PAGES)?.clear().map_err(|error| self.failed(error))?;
            return self.sync();
        }
        noted.is_paged = has_pages;
        Ok(())
    }

    /// Whether the store in `folder` was left open: by a crash, or by a process that still runs.
    #[must_use]
    pub fn was_left_open(folder: &Path) -> bool {
        folder.join(OPEN).try_exists().unwrap_or(true)
    }

    /// The last checkpoint of the store in `folder`, which stays closed.
    #[must_use]
    pub fn noted_in(folder: &Path) -> Option<Applied> {
        files::read_note(folder).ok()?.checkpoint.map(|(applied, _)| applied)
    }

    /// Moves a folder that does not open aside, keeping it for inspection; gives its new name.
    ///
    /// # Errors
    /// When it can't be renamed.
    pub fn move_aside(folder: &Path) -> io::Result<PathBuf> {
        for number in 1..1000 {
            let aside = folder.with_extension(format!("damaged-{number}"));
            if !aside.exists() {
                fs::rename(folder, &aside)?;
                return Ok(aside);
            }
        }
        Err(io::Error::other(
            "cannot move the damaged state store aside, because 999 state.damaged-N directories already \
             exist. Delete some of them",
        ))
    }
}

fn open_sled(path: &Path, cache_bytes: u64) -> Result<(sled::Db, Tables), Unopened> {
    let config = sled::Config::new()
        .path(path)
        .cache_capacity(cache_bytes)
        .flush_every_ms(None)
        .mode(sled::Mode::HighThroughput);
    let open = || -> Result<_, sled::Error> {
        let database = config.open()?;
        let mut tables = BTreeMap::new();
        for name in Table::ALL.map(Table::name).into_iter().chain([PAGES]) {
            tables.insert(name, database.open_tree(name)?);
        }
        Ok((database, tables))
    };
    let opened = catch_unwind(AssertUnwindSafe(open));
    // It may have panicked over what the system refused a thread of its.
    config.global_error()?;
    Ok(opened.map_err(|_| {
        Unopened::Damaged(failed("the database engine (sled) panicked while opening its files"))
    })??)
}
