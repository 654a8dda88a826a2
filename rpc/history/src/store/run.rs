//! The layout of a run, which is an immutable file of entries in ascending order of key.
//!
//! ```text
//! run  = page… directory length     `length` is the size of the directory (u64)
//! page = entry… crc32               the entries have `Encoding::Variable`
//! ```

use super::checksum::unseal;
use super::directory::{Directory, SectionCache};
use crate::error::{HistoryError, Result};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_ledger::journal::{Disk, DiskFile, ResourceShortage, read_exact_at};
use quorate_ledger::sorted_runs::{Encoding, PageReader, Pages};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// The manifest's description of a run (sorted index file).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct RunId {
    pub(super) number: u64,
    /// The lowest height that can be read from the run. In the oldest run, it rises when pruned history is dropped.
    pub(super) first_height: u64,
}

impl RunId {
    pub(super) fn name(self) -> String {
        format!("{:010}.run", self.number)
    }

    pub(super) fn path(self, directory: &Path) -> PathBuf {
        directory.join(self.name())
    }
}

#[derive(Debug)]
pub(super) struct Run {
    pub(super) id: RunId,
    pub(super) bytes: u64,
    file: Arc<dyn DiskFile>,
    pub(super) directory: Directory,
    /// Whether a read has met damage.
    pub(super) is_damaged: AtomicBool,
    /// Whether the disk has failed a read, in which case the file may be intact.
    pub(super) has_read_error: AtomicBool,
}

impl Run {
    pub(super) fn open(disk: &dyn Disk, path: &Path, id: RunId, cache: &Arc<SectionCache>) -> Result<Self> {
        let open = || -> io::Result<Self> {
            let file = disk.open(path)?;
            let bytes = file.len()?;
            let end = bytes.checked_sub(8).ok_or(ErrorKind::InvalidData)?;
            let mut length = [0; 8];
            read_exact_at(file.as_ref(), end, &mut length)?;
            let start = end.checked_sub(u64::from_le_bytes(length)).ok_or(ErrorKind::InvalidData)?;
            let directory = Directory::open(file.as_ref(), start..end, id.number, Arc::clone(cache))?;
            Ok(Self {
                id,
                bytes,
                file,
                directory,
                is_damaged: AtomicBool::new(false),
                has_read_error: AtomicBool::new(false),
            })
        };
        open().map_err(|error| classify_open_error(&format!("the run {}", id.number), error))
    }

    fn read(&self, number: usize, page: &mut PageReader) -> io::Result<()> {
        let file = self.file.as_ref();
        let range = self.directory.range_of(file, number)?;
        let length = range.end.checked_sub(range.start).filter(|_| range.end <= self.bytes);
        let length = length.and_then(|length| usize::try_from(length).ok());
        let bytes = page.buffer(length.ok_or(ErrorKind::InvalidData)?);
        read_exact_at(file, range.start, bytes)?;
        let length = unseal(bytes).ok_or(ErrorKind::InvalidData)?.len();
        page.start(Encoding::Variable, 0..length, usize::MAX);
        Ok(())
    }

    /// Marks the run as damaged after a failed read.
    fn read_failure(&self, error: &io::Error) -> HistoryError {
        self.has_read_error.fetch_or(ResourceShortage::from_io_error(error).is_some(), Ordering::Relaxed);
        self.malformed()
    }
}

impl Pages for Run {
    type Error = HistoryError;

    fn count(&self) -> u64 {
        self.directory.pages as u64
    }

    fn load(&self, number: u64, page: &mut PageReader) -> Result<()> {
        self.read(number as usize, page).map_err(|error| self.read_failure(&error))
    }

    fn find(&self, key: &[u8], page: &mut PageReader) -> Result<u64> {
        let number =
            self.directory.page_of(self.file.as_ref(), key).map_err(|error| self.read_failure(&error))?
                as u64;
        if number < self.count() {
            self.load(number, page)?;
        }
        Ok(number)
    }

    fn malformed(&self) -> HistoryError {
        self.is_damaged.store(true, Ordering::Relaxed);
        HistoryError::Unusable(format!("the run {} is damaged", self.id.number))
    }
}

/// Tells certain damage to a file of the index from an error of the system, which may pass.
pub(super) fn classify_open_error(file: &str, error: io::Error) -> HistoryError {
    match error.kind() {
        ErrorKind::NotFound | ErrorKind::InvalidData | ErrorKind::UnexpectedEof => {
            HistoryError::Unusable(format!("{file} is missing or damaged"))
        }
        _ => error.into(),
    }
}
