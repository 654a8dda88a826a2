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
use quorate_ledger::journal::{Disk, DiskFile, Lack, read_exact_at};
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
    directory: Directory,
    is_damaged: AtomicBool,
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
            Ok(Self { id, bytes, file, directory, is_damaged: AtomicBool::new(false) })
        };
        open().map_err(|error| unopened(&format!("the run {}", id.number), error))
    }

    pub(super) const fn memory_bytes(&self) -> usize {
        self.directory.memory_bytes
    }

    /// Returns whether a read has met damage.
    pub(super) fn is_damaged(&self) -> bool {
        self.is_damaged.load(Ordering::Relaxed)
    }

    /// Reads a page, or returns `None` if it is damaged or unreadable.
    fn read(&self, number: usize, page: &mut PageReader) -> Option<()> {
        let file = self.file.as_ref();
        let range = self.directory.range_of(file, number).filter(|range| range.end <= self.bytes)?;
        let bytes = page.buffer(usize::try_from(range.end.checked_sub(range.start)?).ok()?);
        read_exact_at(file, range.start, bytes).ok()?;
        let length = unseal(bytes)?.len();
        page.start(Encoding::Variable, 0..length, usize::MAX);
        Some(())
    }
}

impl Pages for Run {
    type Error = HistoryError;

    fn count(&self) -> u64 {
        self.directory.pages as u64
    }

    fn load(&self, number: u64, page: &mut PageReader) -> Result<()> {
        self.read(number as usize, page).ok_or_else(|| self.malformed())
    }

    fn find(&self, key: &[u8], page: &mut PageReader) -> Result<u64> {
        let number = self.directory.page_of(self.file.as_ref(), key).ok_or_else(|| self.malformed())? as u64;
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

/// Tells damage to a file of the index, which indexing heals, from a shortage of resources, after which opening is repeated.
pub(super) fn unopened(file: &str, error: io::Error) -> HistoryError {
    let is_lost =
        matches!(error.kind(), ErrorKind::NotFound | ErrorKind::InvalidData | ErrorKind::UnexpectedEof);
    if is_lost || Lack::of(&error) == Some(Lack::Disk) {
        HistoryError::Unusable(format!("{file} is missing or damaged"))
    } else {
        error.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unreadable_sector_is_damage_but_a_lack_of_memory_is_not() {
        const EIO: i32 = 5;
        assert!(matches!(unopened("it", io::Error::from_raw_os_error(EIO)), HistoryError::Unusable(_)));
        assert!(matches!(unopened("it", ErrorKind::OutOfMemory.into()), HistoryError::Io(_)));
    }
}
