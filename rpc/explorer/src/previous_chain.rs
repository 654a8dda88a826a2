//! The chain that this one replaced in a disaster recovery, and the history file that holds its blocks.
//!
//! The file is opened on first use, and again whenever the operator has replaced it.

use parking_lot::Mutex;
use quorate_ledger::tools::{History, HistoryError, LastBlock};
use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;
use std::sync::Arc;

/// A file's inode, length and change time, by which a replaced or modified file is detected.
type FileVersion = (u64, u64, i64, i64);

/// The chain that this one replaced in a disaster recovery, as the explorer shows it.
#[derive(Debug)]
pub struct PreviousChain {
    pub(crate) name: String,
    pub(crate) last: LastBlock,
    pub(crate) is_complete: bool,
    pub(crate) is_import: bool,
    path: PathBuf,
    /// The cached result of opening the history file. Failures are cached too, so that visitors cannot make
    /// the node read all headers repeatedly.
    opened: Mutex<Option<(FileVersion, Opened)>>,
}

type Opened = Result<Arc<History>, Arc<HistoryError>>;

impl PreviousChain {
    /// Describes the chain that a disaster recovery replaced, with values from the genesis document: its
    /// name, its last block, and whether enough validators signed a final statement of their last block. The
    /// file `history` is opened on first use, and may be added or replaced while the node runs.
    #[must_use]
    pub const fn new(name: String, last: LastBlock, is_complete: bool, history: PathBuf) -> Self {
        Self { name, last, is_complete, is_import: false, path: history, opened: Mutex::new(None) }
    }

    /// States whether the previous chain is an Ethereum chain whose state was imported. Such a chain has no history file.
    #[must_use]
    pub const fn imported(mut self, is_import: bool) -> Self {
        self.is_import = is_import;
        self
    }

    /// Returns the previous chain's history, and opens the file if it is new or has changed. This does
    /// blocking disk I/O.
    pub(crate) fn history(&self) -> Opened {
        let file = File::open(&self.path).map_err(HistoryError::from)?;
        let found = file.metadata().map_err(HistoryError::from)?;
        let version = (found.ino(), found.len(), found.ctime(), found.ctime_nsec());
        let mut opened = self.opened.lock();
        opened.take_if(|(known, _)| *known != version);
        let open = || (version, History::open(file, self.last).map(Arc::new).map_err(Arc::new));
        opened.get_or_insert_with(open).1.clone()
    }
}
