//! The chain that this one replaced in a disaster recovery (R49), and the history file that holds its blocks.
//!
//! The file is opened on first use, and again whenever the operator has replaced it.

use quorate_ledger::tools::{History, HistoryError, LastBlock};
use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

/// Tells one file from another, and from what it was before: inode, length, last change.
type Stamp = (u64, u64, i64, i64);

/// What the explorer of a successor shows of the chain before it.
#[derive(Debug)]
pub struct Before {
    pub(crate) name: String,
    pub(crate) last: LastBlock,
    pub(crate) is_complete: bool,
    path: PathBuf,
    /// Also a failure is kept: visitors cannot make the node read all headers again and again.
    opened: Mutex<Option<(Stamp, Opened)>>,
}

type Opened = Result<Arc<History>, Arc<HistoryError>>;

impl Before {
    /// By the genesis document: the old chain's name, its end, and whether enough had sealed. `history` is opened when somebody
    /// asks, and may be brought or replaced while the node runs.
    #[must_use]
    pub const fn new(name: String, last: LastBlock, is_complete: bool, history: PathBuf) -> Self {
        Self { name, last, is_complete, path: history, opened: Mutex::new(None) }
    }

    /// Blocks on the disk.
    pub(crate) fn history(&self) -> Opened {
        let file = File::open(&self.path).map_err(HistoryError::from)?;
        let found = file.metadata().map_err(HistoryError::from)?;
        let stamp = (found.ino(), found.len(), found.ctime(), found.ctime_nsec());
        let mut opened = self.opened.lock().unwrap_or_else(PoisonError::into_inner);
        opened.take_if(|(known, _)| *known != stamp);
        let open = || (stamp, History::open(file, self.last).map(Arc::new).map_err(Arc::new));
        opened.get_or_insert_with(open).1.clone()
    }
}
