//! Cursors, which move in one direction through a run (an immutable file of entries that are sorted by key).

use super::page::PageReader;
use std::ops::{Deref, Range};

/// The numbered pages of an open run, in ascending order of their keys.
pub trait Pages {
    /// A failure to read the run. A damaged page is such a failure, and never appears to be empty.
    type Error;

    /// Returns the number of pages.
    fn count(&self) -> u64;

    /// Loads and verifies a page. One that only describes other pages has no entries.
    fn load(&self, number: u64, page: &mut PageReader) -> Result<(), Self::Error>;

    /// Loads the page that may hold `key`, and returns its number. Earlier pages have only lower keys, and later
    /// ones only higher keys. If all keys are lower, this may load nothing and return the number of pages.
    fn find(&self, key: &[u8], page: &mut PageReader) -> Result<u64, Self::Error>;

    /// Returns the error for a page whose entries cannot be decoded.
    fn malformed(&self) -> Self::Error;
}

/// A position in a sorted sequence of entries that moves in one direction.
pub trait Cursor {
    /// A failure to read the sequence.
    type Error;

    /// Returns the current key, or `None` after the last entry.
    fn key(&self) -> Option<&[u8]>;

    /// Returns the current value, or `None` for a deletion. There must be a current key.
    fn value(&self) -> Option<&[u8]>;

    /// Moves to the next entry. There must be a current key.
    fn advance(&mut self) -> Result<(), Self::Error>;
}

/// A position in a run that moves towards higher keys. `R` is a pointer to the run.
#[derive(Debug)]
pub struct ForwardCursor<R> {
    run: R,
    /// The number of the current page.
    number: u64,
    page: PageReader,
    is_finished: bool,
}

impl<P: Pages, R: Deref<Target = P>> ForwardCursor<R> {
    /// Starts at the first entry at or after `key`.
    pub fn seek(run: R, key: &[u8]) -> Result<Self, P::Error> {
        let mut page = PageReader::default();
        let number = run.find(key, &mut page)?;
        let is_on_page = page.seek(key).ok_or_else(|| run.malformed())?;
        let mut cursor = Self { run, number, page, is_finished: false };
        if !is_on_page {
            cursor.advance()?;
        }
        Ok(cursor)
    }
}

impl<P: Pages, R: Deref<Target = P>> Cursor for ForwardCursor<R> {
    type Error = P::Error;

    #[inline]
    fn key(&self) -> Option<&[u8]> {
        (!self.is_finished).then_some(self.page.key())
    }

    #[inline]
    fn value(&self) -> Option<&[u8]> {
        self.page.value()
    }

    #[inline]
    fn advance(&mut self) -> Result<(), P::Error> {
        while !self.page.has_next() {
            self.number += 1;
            if self.number >= self.run.count() {
                self.is_finished = true;
                return Ok(());
            }
            self.run.load(self.number, &mut self.page)?;
        }
        self.page.advance().ok_or_else(|| self.run.malformed())
    }
}

/// A position in a run that moves towards lower keys. A page can only be decoded forwards, so this keeps its keys.
#[derive(Debug)]
pub struct ReverseCursor<'a, P> {
    run: &'a P,
    /// The number of the current page.
    number: u64,
    page: PageReader,
    keys: Vec<u8>,
    /// The start of each remaining key in `keys`, and the range of its value on the page. The current entry is the last.
    entries: Vec<(usize, Option<Range<usize>>)>,
}

impl<'a, P: Pages> ReverseCursor<'a, P> {
    /// Starts at the last entry at or before `key`.
    pub fn seek(run: &'a P, key: &[u8]) -> Result<Self, P::Error> {
        let mut page = PageReader::default();
        let number = run.find(key, &mut page)?;
        let keys = Vec::with_capacity(16 * 1024);
        let entries = Vec::with_capacity(512);
        let mut cursor = Self { run, number, page, keys, entries };
        cursor.decode(Some(key))?;
        cursor.leave_exhausted_page()?;
        Ok(cursor)
    }

    /// Reads the entries of the current page, up to the key `last` if one is given.
    fn decode(&mut self, last: Option<&[u8]>) -> Result<(), P::Error> {
        while self.page.has_next() {
            self.page.advance().ok_or_else(|| self.run.malformed())?;
            if last.is_some_and(|last| self.page.key() > last) {
                break;
            }
            self.entries.push((self.keys.len(), self.page.value.clone()));
            self.keys.extend_from_slice(self.page.key());
        }
        Ok(())
    }

    fn leave_exhausted_page(&mut self) -> Result<(), P::Error> {
        while self.entries.is_empty() && self.number > 0 {
            self.number -= 1;
            self.run.load(self.number, &mut self.page)?;
            self.decode(None)?;
        }
        Ok(())
    }
}

impl<P: Pages> Cursor for ReverseCursor<'_, P> {
    type Error = P::Error;

    fn key(&self) -> Option<&[u8]> {
        Some(&self.keys[self.entries.last()?.0..])
    }

    fn value(&self) -> Option<&[u8]> {
        self.entries.last()?.1.clone().map(|range| &self.page.content[range])
    }

    fn advance(&mut self) -> Result<(), P::Error> {
        if let Some((start, _)) = self.entries.pop() {
            self.keys.truncate(start);
        }
        self.leave_exhausted_page()
    }
}
