//! Searches and iterates over one index run (an immutable file of sorted index entries). A missing or damaged
//! page causes an error and marks the file for a rebuild. It is never treated as an absent key.

use super::page::{Address, Header, PAGE_BYTES};
use crate::error::StoreError;
use crate::sorted_runs::{Cursor, ForwardCursor, PageReader, Pages, ReverseCursor};
use crate::store::{Run, RunDirectory};
use quorate_journal::{DiskFile, ResourceShortage, read_exact_at};
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

/// A callback that receives the key and the value of an index entry.
pub(super) type EntryVisitor<'a> = &'a mut dyn FnMut(&[u8], &[u8]) -> Result<(), StoreError>;

/// A failure to read an index run (a file of sorted index entries).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RunError {
    /// The file is missing or damaged, and is now marked for a rebuild.
    Damaged { path: PathBuf, what: String },
    /// The operation failed for another reason, such as a resource shortage.
    Failed(StoreError),
}

impl From<StoreError> for RunError {
    fn from(error: StoreError) -> Self {
        Self::Failed(error)
    }
}

impl From<RunError> for StoreError {
    fn from(error: RunError) -> Self {
        match error {
            RunError::Damaged { what, .. } => Self::Failed(what),
            RunError::Failed(error) => error,
        }
    }
}

/// The open file of a complete index run, a B-tree of sorted index entries. Its last page is the root.
#[derive(Debug)]
pub(crate) struct RunFile {
    pub(super) run: Run,
    pub(super) directory: RunDirectory,
    /// The file, or `None` if it is missing or has no valid root.
    file: Option<Arc<dyn DiskFile>>,
    pages: u64,
    root: Result<Vec<u8>, RunError>,
    /// The first damage that a read has met. The other pages remain usable.
    damage: OnceLock<String>,
}

impl RunFile {
    /// Opens the file of an index run (a sorted set of index entries) that is not empty.
    pub(super) fn open(directory: &RunDirectory, run: Run) -> Result<Arc<Self>, StoreError> {
        Self::open_or_mark(directory, run)?.usable()
    }

    /// Opens the file of an index run like [`Self::open`]. If the file is missing or has no valid root, the
    /// result is marked as damaged, and every search in it fails.
    pub(super) fn open_or_mark(directory: &RunDirectory, run: Run) -> Result<Arc<Self>, StoreError> {
        Self::with_root(directory, run, directory.open(&run)?)
    }

    /// Reads and checks the B-tree root page of an open index file.
    pub(super) fn new(
        directory: &RunDirectory,
        run: Run,
        file: Arc<dyn DiskFile>,
    ) -> Result<Arc<Self>, StoreError> {
        Self::with_root(directory, run, Some(file))?.usable()
    }

    fn with_root(
        directory: &RunDirectory,
        run: Run,
        file: Option<Arc<dyn DiskFile>>,
    ) -> Result<Arc<Self>, StoreError> {
        let bytes = file.as_ref().map_or(Ok(0), |file| file.len());
        let pages = bytes.map_err(|error| directory.failed(&run, error))? / PAGE_BYTES as u64;
        let mut opened = Self {
            run,
            directory: directory.clone(),
            file,
            pages,
            root: Ok(Vec::new()),
            damage: OnceLock::new(),
        };
        let mut root = vec![0; PAGE_BYTES];
        opened.root = opened.read(pages.saturating_sub(1), &mut root).map(|_| root);
        match &opened.root {
            Ok(_) => {}
            // Closing the file lets its replacement use its disk space.
            Err(RunError::Damaged { .. }) => opened.file = None,
            Err(RunError::Failed(error)) => return Err(error.clone()),
        }
        Ok(Arc::new(opened))
    }

    fn usable(self: Arc<Self>) -> Result<Arc<Self>, StoreError> {
        self.root()?;
        Ok(self)
    }

    fn root(&self) -> Result<&[u8], RunError> {
        self.root.as_deref().map_err(RunError::clone)
    }

    /// Returns a description of the first damage that a read has met, if there is any.
    pub(super) fn damage(&self) -> Option<&str> {
        self.damage.get().map(String::as_str)
    }

    pub(super) const fn disk_bytes(&self) -> u64 {
        self.pages * PAGE_BYTES as u64
    }

    /// Visits all entries in ascending order, and verifies every page.
    pub(super) fn walk(&self, visit: EntryVisitor<'_>) -> Result<(), StoreError> {
        let mut cursor = ForwardCursor::seek(self, &[])?;
        let mut seen = 0;
        while let Some(key) = cursor.key() {
            visit(key, cursor.value().unwrap_or_default())?;
            seen += 1;
            cursor.advance()?;
        }
        let expected = self.run.entries;
        if seen == expected {
            Ok(())
        } else {
            Err(self.mark_damaged(&format!("has {seen} entries instead of {expected}")).into())
        }
    }

    pub(super) fn sync(&self) -> Result<(), StoreError> {
        let synced = self.file.as_ref().map_or(Ok(()), |file| file.sync_data());
        synced.map_err(|error| self.directory.failed(&self.run, error))
    }

    /// Marks the file for a rebuild, and returns the error.
    pub(super) fn mark_damaged(&self, what: &str) -> RunError {
        let what = format!("the file of {} {what}", self.run);
        self.damage.get_or_init(|| what.clone());
        RunError::Damaged { path: self.directory.path_of(&self.run), what }
    }

    /// Reads a page, verifies its checksum, and returns its header.
    fn read(&self, number: u64, into: &mut [u8]) -> Result<Header, RunError> {
        let file = self.file.as_deref().ok_or_else(|| self.mark_damaged("is missing"))?;
        read_exact_at(file, number * PAGE_BYTES as u64, into).map_err(|error| match error.kind() {
            ErrorKind::UnexpectedEof => self.mark_damaged("is truncated"),
            // A rebuild writes a new file, which does not use the unreadable sector.
            _ if ResourceShortage::from_io_error(&error) == Some(ResourceShortage::DiskFailure) => {
                self.mark_damaged(&format!("cannot be read: {error}"))
            }
            _ => RunError::Failed(self.directory.failed(&self.run, error)),
        })?;
        if (Address { run: &self.run, number, is_root: number + 1 == self.pages }).matches(into) {
            Ok(Header::of(into))
        } else {
            Err(self.mark_damaged(&format!("has a wrong checksum in page {number}")))
        }
    }

    /// Returns the value at a key.
    pub(super) fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, RunError> {
        let mut page = PageReader::default();
        self.find(key, &mut page)?;
        Ok(self.seek_exactly(key, &mut page)?.then(|| page.value().unwrap_or_default().to_vec()))
    }

    /// Returns the keys that this run does not have. If they ascend, no page is read twice.
    pub(super) fn absent<'a>(&self, keys: Vec<&'a [u8]>) -> Result<Vec<&'a [u8]>, RunError> {
        // The number and the content of the last page at each depth.
        let mut path: BTreeMap<u8, (u64, Vec<u8>)> = BTreeMap::new();
        let mut read = |number, into: &mut [u8]| {
            if let Some((_, content)) = path.values().find(|(known, _)| *known == number) {
                into.copy_from_slice(content);
                return Ok(Header::of(into));
            }
            let header = self.read(number, into)?;
            path.insert(header.depth, (number, into.to_vec()));
            Ok(header)
        };
        let mut page = PageReader::default();
        let mut absent = Vec::new();
        for key in keys {
            self.descend(key, &mut page, &mut read)?;
            if !self.seek_exactly(key, &mut page)? {
                absent.push(key);
            }
        }
        Ok(absent)
    }

    /// Loads the leaf that may hold `key`, and returns its number. `read` supplies the pages below the root.
    fn descend(
        &self,
        key: &[u8],
        page: &mut PageReader,
        mut read: impl FnMut(u64, &mut [u8]) -> Result<Header, RunError>,
    ) -> Result<u64, RunError> {
        let root = self.root()?;
        page.buffer(PAGE_BYTES).copy_from_slice(root);
        let mut header = Header::of(root);
        let mut number = self.pages - 1;
        loop {
            header.start(self.run.index, page);
            if header.depth == 0 {
                return Ok(number);
            }
            // A child is written before its parent, so the descent always ends.
            number = child_for(key, page).filter(|child| *child < number).ok_or_else(|| self.malformed())?;
            header = read(number, page.buffer(PAGE_BYTES))?;
        }
    }

    /// Moves from the start of a leaf to `key`, and returns whether the leaf has it.
    fn seek_exactly(&self, key: &[u8], page: &mut PageReader) -> Result<bool, RunError> {
        Ok(page.seek(key).ok_or_else(|| self.malformed())? && page.key() == key)
    }

    /// Appends the keys from `last` down to `first`, both included, until `into` has `max` keys.
    pub(super) fn latest(
        &self,
        (first, last): (&[u8], &[u8]),
        max: usize,
        into: &mut Vec<Vec<u8>>,
    ) -> Result<(), RunError> {
        if into.len() >= max {
            return Ok(());
        }
        let mut cursor = ReverseCursor::seek(self, last)?;
        while let Some(key) = cursor.key().filter(|key| *key >= first) {
            into.push(key.to_vec());
            if into.len() == max {
                break;
            }
            cursor.advance()?;
        }
        Ok(())
    }
}

impl Pages for RunFile {
    type Error = RunError;

    fn count(&self) -> u64 {
        self.pages
    }

    fn load(&self, number: u64, page: &mut PageReader) -> Result<(), RunError> {
        let header = self.read(number, page.buffer(PAGE_BYTES))?;
        if header.depth == 0 {
            header.start(self.run.index, page);
        }
        Ok(())
    }

    fn find(&self, key: &[u8], page: &mut PageReader) -> Result<u64, RunError> {
        self.descend(key, page, |number, into| self.read(number, into))
    }

    fn malformed(&self) -> RunError {
        self.mark_damaged("has a malformed page")
    }
}

/// Returns the number of an inner page's last child that starts at or below `key`, or else of its first child.
/// Returns `None` if the page is malformed.
fn child_for(key: &[u8], page: &mut PageReader) -> Option<u64> {
    let mut child = None;
    while page.has_next() {
        page.advance()?;
        if child.is_some() && page.key() > key {
            break;
        }
        child = Some(u64::from_le_bytes(*page.value()?.first_chunk()?));
    }
    child
}
