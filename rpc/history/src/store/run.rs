//! Runs, which are immutable files of entries in ascending order of key.
//!
//! ```text
//! run = page… directory length     `length` is the size of the directory (u64)
//! ```

use super::cursor::Cursor;
use super::directory::{Directory, SectionCache};
use super::page::PageReader;
use crate::error::{HistoryError, Result};
use borsh::{BorshDeserialize, BorshSerialize};
use std::fs::File;
use std::io::{self, ErrorKind};
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The manifest's description of a run (sorted index file).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct RunId {
    pub(super) number: u64,
    /// The lowest height that can be read from the run. In the oldest run, it rises when pruned history is dropped.
    pub(super) first_height: u64,
}

impl RunId {
    pub(super) fn path(self, directory: &Path) -> PathBuf {
        directory.join(format!("{:010}.run", self.number))
    }
}

#[derive(Debug)]
pub(super) struct Run {
    pub(super) id: RunId,
    pub(super) bytes: u64,
    file: File,
    directory: Directory,
}

impl Run {
    pub(super) fn open(path: &Path, id: RunId, cache: &Arc<SectionCache>) -> Result<Self> {
        let open = || -> io::Result<Self> {
            let file = File::open(path)?;
            let bytes = file.metadata()?.len();
            let end = bytes.checked_sub(8).ok_or(ErrorKind::InvalidData)?;
            let mut length = [0; 8];
            file.read_exact_at(&mut length, end)?;
            let start = end.checked_sub(u64::from_le_bytes(length)).ok_or(ErrorKind::InvalidData)?;
            let directory = Directory::open(&file, start..end, id.number, Arc::clone(cache))?;
            Ok(Self { id, bytes, file, directory })
        };
        open().map_err(|error| match error.kind() {
            ErrorKind::NotFound | ErrorKind::InvalidData | ErrorKind::UnexpectedEof => {
                HistoryError::Unusable(format!("the run {} is missing or damaged", id.number))
            }
            _ => error.into(),
        })
    }

    pub(super) const fn memory_bytes(&self) -> usize {
        self.directory.memory_bytes
    }

    /// Turns the `None` of a failed read into an error.
    #[inline]
    fn intact<T>(&self, read: Option<T>) -> Result<T> {
        read.ok_or_else(|| HistoryError::Unusable(format!("a page of the run {} is damaged", self.id.number)))
    }

    fn load(&self, number: usize, page: &mut PageReader) -> Option<()> {
        let range = self.directory.range_of(&self.file, number).filter(|range| range.end <= self.bytes)?;
        let length = usize::try_from(range.end.checked_sub(range.start)?).ok()?;
        page.load(length, |bytes| self.file.read_exact_at(bytes, range.start).ok())
    }
}

/// A position in a run that moves towards higher keys.
pub(super) struct ForwardCursor<'a> {
    run: &'a Run,
    /// The number of the current page. It equals the number of pages after the last entry.
    number: usize,
    page: PageReader,
}

impl<'a> ForwardCursor<'a> {
    /// Starts at the first entry at or after `key`.
    pub(super) fn seek(run: &'a Run, key: &[u8]) -> Result<Self> {
        let number = run.intact(run.directory.page_of(&run.file, key))?;
        let mut page = PageReader::default();
        if number < run.directory.pages {
            run.intact(run.load(number, &mut page).and_then(|()| page.seek(key)))?;
        }
        Ok(Self { run, number, page })
    }
}

impl Cursor for ForwardCursor<'_> {
    #[inline]
    fn key(&self) -> Option<&[u8]> {
        (self.number < self.run.directory.pages).then_some(&self.page.key)
    }

    #[inline]
    fn value(&self) -> Option<&[u8]> {
        self.page.value.clone().map(|range| self.page.bytes(range))
    }

    #[inline]
    fn advance(&mut self) -> Result<()> {
        if !self.page.has_next() {
            self.number += 1;
            if self.number == self.run.directory.pages {
                return Ok(());
            }
            self.run.intact(self.run.load(self.number, &mut self.page))?;
        }
        self.run.intact(self.page.advance())
    }
}

/// A position in a run that moves towards lower keys. A page can only be decoded forwards, so this keeps its keys.
pub(super) struct ReverseCursor<'a> {
    run: &'a Run,
    number: usize,
    page: PageReader,
    keys: Vec<u8>,
    /// The start of each remaining key in `keys`, and the range of its value on the page. The current entry is the last.
    entries: Vec<(usize, Option<Range<usize>>)>,
}

impl<'a> ReverseCursor<'a> {
    /// Starts at the last entry at or before `key`.
    pub(super) fn seek(run: &'a Run, key: &[u8]) -> Result<Self> {
        let number = run.intact(run.directory.page_of(&run.file, key))?;
        let (keys, entries) = (Vec::with_capacity(16 * 1024), Vec::with_capacity(512));
        let mut cursor = Self { run, number, page: PageReader::default(), keys, entries };
        if number < run.directory.pages {
            run.intact(cursor.decode(Some(key)))?;
        }
        cursor.leave_exhausted_page()?;
        Ok(cursor)
    }

    /// Reads the entries of the current page, up to the key `last` if one is given.
    fn decode(&mut self, last: Option<&[u8]>) -> Option<()> {
        self.run.load(self.number, &mut self.page)?;
        while self.page.has_next() {
            self.page.advance()?;
            if last.is_some_and(|last| *self.page.key > *last) {
                break;
            }
            self.entries.push((self.keys.len(), self.page.value.clone()));
            self.keys.extend_from_slice(&self.page.key);
        }
        Some(())
    }

    fn leave_exhausted_page(&mut self) -> Result<()> {
        if self.entries.is_empty() && self.number > 0 {
            self.number -= 1;
            self.run.intact(self.decode(None))?;
        }
        Ok(())
    }
}

impl Cursor for ReverseCursor<'_> {
    fn key(&self) -> Option<&[u8]> {
        Some(&self.keys[self.entries.last()?.0..])
    }

    fn value(&self) -> Option<&[u8]> {
        self.entries.last()?.1.clone().map(|range| self.page.bytes(range))
    }

    fn advance(&mut self) -> Result<()> {
        if let Some((start, _)) = self.entries.pop() {
            self.keys.truncate(start);
        }
        self.leave_exhausted_page()
    }
}
