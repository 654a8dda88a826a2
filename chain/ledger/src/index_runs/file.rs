//! Searches and iterates over one index run (an immutable file of sorted index entries). A missing or damaged
//! page causes an error and marks the file for a rebuild. It is never treated as an absent key.

use super::page::{Address, Decoder, Malformed, PAGE_BYTES};
use crate::error::StoreError;
use crate::store::{Run, RunDirectory};
use quorate_journal::{DiskFile, read_exact_at};
use std::io::ErrorKind;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

/// A callback that receives the key and the value of an index entry.
pub(super) type Visit<'a> = &'a mut dyn FnMut(&[u8], &[u8]) -> Result<(), StoreError>;

/// Number of pages that a [`Cursor`] reads at once.
const READ_AHEAD_PAGES: u64 = 4;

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
    directory: RunDirectory,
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
        Self::load(directory, run, directory.open(&run)?)
    }

    /// Reads and checks the B-tree root page of an open index file.
    pub(super) fn new(
        directory: &RunDirectory,
        run: Run,
        file: Arc<dyn DiskFile>,
    ) -> Result<Arc<Self>, StoreError> {
        Self::load(directory, run, Some(file))?.usable()
    }

    fn load(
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
        opened.root = opened.page(pages.saturating_sub(1));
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

    /// Visits all entries in ascending order.
    pub(super) fn walk(self: &Arc<Self>, visit: Visit<'_>) -> Result<(), StoreError> {
        let mut cursor = Cursor::new(Arc::clone(self));
        while cursor.advance()? {
            visit(cursor.entry.key(), cursor.entry.value())?;
        }
        Ok(())
    }

    pub(super) fn sync(&self) -> Result<(), StoreError> {
        let synced = self.file.as_ref().map_or(Ok(()), |file| file.sync_data());
        synced.map_err(|error| self.directory.failed(&self.run, error))
    }

    /// Marks the file for a rebuild, and returns the error.
    fn damaged(&self, what: &str) -> RunError {
        let what = format!("the file of {} {what}", self.run);
        self.damage.get_or_init(|| what.clone());
        RunError::Damaged { path: self.directory.path_of(&self.run), what }
    }

    fn malformed(&self, _: Malformed) -> RunError {
        self.damaged("has a malformed page")
    }

    /// Fills `into` with the pages from `first` on, and verifies their checksums.
    fn read(&self, first: u64, into: &mut [u8]) -> Result<(), RunError> {
        let file = self.file.as_deref().ok_or_else(|| self.damaged("is missing"))?;
        read_exact_at(file, first * PAGE_BYTES as u64, into).map_err(|error| match error.kind() {
            ErrorKind::UnexpectedEof => self.damaged("is truncated"),
            _ => RunError::Failed(self.directory.failed(&self.run, error)),
        })?;
        for (number, page) in (first..).zip(into.chunks(PAGE_BYTES)) {
            if !(Address { run: &self.run, number, is_root: number + 1 == self.pages }).matches(page) {
                return Err(self.damaged(&format!("has a wrong checksum in page {number}")));
            }
        }
        Ok(())
    }

    fn page(&self, number: u64) -> Result<Vec<u8>, RunError> {
        let mut page = vec![0; PAGE_BYTES];
        self.read(number, &mut page)?;
        Ok(page)
    }

    /// Finds the last B-tree leaf that starts at or below `last`, and visits its entries up to that key.
    fn visit_leaf(&self, last: &[u8], mut visit: impl FnMut(&Decoder)) -> Result<(), RunError> {
        let root = self.root()?;
        let mut number = self.pages - 1;
        let mut below_root = None;
        loop {
            let page: &[u8] = below_root.as_deref().unwrap_or(root);
            let mut entries = Decoder::new(self.run.index, page);
            let mut child = None;
            while entries.advance(page).map_err(|error| self.malformed(error))? && entries.key() <= last {
                if entries.depth == 0 {
                    visit(&entries);
                } else {
                    child = entries.value().first_chunk().copied().map(u64::from_le_bytes);
                }
            }
            match child {
                None => return Ok(()),
                // A child is written before its parent, so the descent always ends.
                Some(child) if child < number => number = child,
                Some(_) => return Err(self.malformed(Malformed)),
            }
            below_root = Some(self.page(number)?);
        }
    }

    /// Returns the value at a key.
    pub(super) fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, RunError> {
        let mut found = None;
        self.visit_leaf(key, |entry| {
            if entry.key() == key {
                found = Some(entry.value().to_vec());
            }
        })?;
        Ok(found)
    }

    /// Appends the keys from `last` down to `first`, both included, until `into` has `max` keys.
    pub(super) fn latest(
        &self,
        (first, last): (&[u8], &[u8]),
        max: usize,
        into: &mut Vec<Vec<u8>>,
    ) -> Result<(), RunError> {
        let mut next = Some(last.to_vec());
        while let Some(last) = next.take().filter(|_| into.len() < max) {
            let mut keys = Vec::new();
            let mut is_first_passed = false;
            self.visit_leaf(&last, |entry| {
                is_first_passed |= entry.key() <= first;
                keys.extend((entry.key() >= first).then(|| entry.key().to_vec()));
            })?;
            next = keys.first().filter(|_| !is_first_passed).and_then(|key| key_before(key));
            into.extend(keys.into_iter().rev().take(max - into.len()));
        }
        Ok(())
    }
}

/// Returns the next lower key of the same length, if there is one.
fn key_before(key: &[u8]) -> Option<Vec<u8>> {
    let at = key.iter().rposition(|byte| *byte > 0)?;
    let mut below = key.to_vec();
    below[at] -= 1;
    below[at + 1..].fill(u8::MAX);
    Some(below)
}

/// A walk over the entries of one index file in ascending order. It starts before the first entry and
/// verifies every page.
#[derive(Debug)]
pub(super) struct Cursor {
    file: Arc<RunFile>,
    /// Pages that were read ahead.
    buffer: Vec<u8>,
    /// Offset of the current page in the buffer.
    offset: usize,
    /// Number of the first page after the buffer.
    next_page: u64,
    seen: u64,
    /// The current entry.
    pub(super) entry: Decoder,
}

impl Cursor {
    pub(super) fn new(file: Arc<RunFile>) -> Self {
        let entry = Decoder::new(file.run.index, &[]);
        Self { file, buffer: Vec::new(), offset: 0, next_page: 0, seen: 0, entry }
    }

    /// Moves to the next entry, or returns `false` after the last one.
    pub(super) fn advance(&mut self) -> Result<bool, RunError> {
        loop {
            let page = self.buffer.get(self.offset..self.offset + PAGE_BYTES).unwrap_or_default();
            if self.entry.depth == 0
                && self.entry.advance(page).map_err(|error| self.file.malformed(error))?
            {
                self.seen += 1;
                return Ok(true);
            }
            if !self.turn_page()? {
                break;
            }
        }
        let expected = self.file.run.entries;
        if self.seen == expected {
            Ok(false)
        } else {
            Err(self.file.damaged(&format!("has {} entries instead of {expected}", self.seen)))
        }
    }

    fn turn_page(&mut self) -> Result<bool, RunError> {
        self.offset += PAGE_BYTES;
        if self.offset >= self.buffer.len() {
            let pages = (self.file.pages - self.next_page).min(READ_AHEAD_PAGES);
            if pages == 0 {
                return Ok(false);
            }
            self.buffer.resize(pages as usize * PAGE_BYTES, 0);
            self.file.read(self.next_page, &mut self.buffer)?;
            self.next_page += pages;
            self.offset = 0;
        }
        self.entry = Decoder::new(self.file.run.index, &self.buffer[self.offset..]);
        Ok(true)
    }
}
