//! Runs, which are immutable files of entries in ascending order of key.
//!
//! ```text
//! run   = page… directory length     the directory lists each page's last key and end, and `length` is its size (u64)
//! page  = entry… crc32
//! entry = shared(u8) rest(u8) key_bytes[rest] size(LEB128) value_bytes[size − 1]     size 0 marks a deletion
//! ```
//!
//! `shared` is the number of leading bytes that a key has in common with the previous key on its page.

use super::Entry;
use crate::error::{HistoryError, Result};
use borsh::{BorshDeserialize, BorshSerialize};
use std::fs::File;
use std::io::{BufWriter, Write};
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

/// A page ends with the first entry that reaches this size.
const PAGE_BYTES: usize = 8 * 1024;
/// A run is synced after this many bytes, so that a large one never delays a sync of the journal for long.
const SYNC_BYTES: u64 = 8 * 1024 * 1024;

/// The manifest's description of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct RunId {
    pub(super) number: u64,
    /// The lowest height of the blocks whose entries the run contains.
    pub(super) first_height: u64,
}

impl RunId {
    pub(super) fn path(self, directory: &Path) -> PathBuf {
        directory.join(format!("{:010}.run", self.number))
    }
}

/// The last key and the end offset of each page.
type Directory = Vec<(Box<[u8]>, u64)>;

#[derive(Debug)]
pub(super) struct Run {
    pub(super) id: RunId,
    pub(super) bytes: u64,
    file: File,
    pages: Directory,
}

/// Appends a checksum.
pub(super) fn seal(bytes: &mut Vec<u8>) {
    bytes.extend(crc32fast::hash(bytes).to_le_bytes());
}

/// Returns the bytes before a valid checksum.
pub(super) fn unseal(bytes: &[u8]) -> Option<&[u8]> {
    let (content, checksum) = bytes.split_last_chunk()?;
    (crc32fast::hash(content).to_le_bytes() == *checksum).then_some(content)
}

impl Run {
    pub(super) fn open(directory: &Path, id: RunId) -> Result<Self> {
        let damaged = || HistoryError::Unusable(format!("the run {} is missing or damaged", id.number));
        let file = match File::open(id.path(directory)) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Err(damaged()),
            file => file?,
        };
        let bytes = file.metadata()?.len();
        let end = bytes.checked_sub(8).ok_or_else(damaged)?;
        let mut length = [0; 8];
        file.read_exact_at(&mut length, end)?;
        let start = end.checked_sub(u64::from_le_bytes(length)).ok_or_else(damaged)?;
        let mut sealed = vec![0; usize::try_from(end - start).map_err(|_| damaged())?];
        file.read_exact_at(&mut sealed, start)?;
        let pages = unseal(&sealed).and_then(|bytes| Directory::try_from_slice(bytes).ok());
        Ok(Self { id, bytes, file, pages: pages.ok_or_else(damaged)? })
    }

    fn damaged(&self, number: usize) -> HistoryError {
        HistoryError::Unusable(format!("page {number} of the run {} is damaged", self.id.number))
    }

    fn page(&self, number: usize) -> Result<Page> {
        Page::decode(self.read(number)?).ok_or_else(|| self.damaged(number))
    }

    /// Returns the first entry at or after `key` if it shares the key's first `shared` bytes. Unlike a cursor, this does not
    /// decode the whole page.
    pub(super) fn find(&self, key: &[u8], shared: usize) -> Result<Option<Entry>> {
        let number = self.pages.partition_point(|(last, _)| **last < *key);
        if number == self.pages.len() {
            return Ok(None);
        }
        let bytes = self.read(number)?;
        let content = unseal(&bytes).ok_or_else(|| self.damaged(number))?;
        // The keys before the result are lower than `key`, and the last of them has `equal` bytes in common with it.
        let (mut at, mut equal) = (0, 0);
        loop {
            let entry = Stored::at(content, &mut at).ok_or_else(|| self.damaged(number))?;
            if entry.shared > equal {
                continue;
            }
            let (rest, wanted) = (&content[entry.rest], &key[entry.shared..]);
            if rest >= wanted {
                let found = [&key[..entry.shared], rest].concat();
                let value = entry.value.map(|value| content[value].to_vec());
                return Ok(found.starts_with(&key[..shared]).then_some((found, value)));
            }
            equal = entry.shared + rest.iter().zip(wanted).take_while(|(one, other)| one == other).count();
        }
    }

    fn read(&self, number: usize) -> Result<Vec<u8>> {
        let damaged = || self.damaged(number);
        let start = number.checked_sub(1).map_or(0, |previous| self.pages[previous].1);
        let length = self.pages[number].1.checked_sub(start).filter(|length| *length <= self.bytes);
        let mut bytes = vec![0; length.and_then(|length| usize::try_from(length).ok()).ok_or_else(damaged)?];
        self.file.read_exact_at(&mut bytes, start).map_err(|_| damaged())?;
        Ok(bytes)
    }
}

/// An entry as it is stored, with ranges of its page.
struct Stored {
    shared: usize,
    rest: Range<usize>,
    value: Option<Range<usize>>,
}

impl Stored {
    /// Reads the entry at `at`, and moves `at` behind it. Returns `None` unless the whole entry is on the page.
    fn at(content: &[u8], at: &mut usize) -> Option<Self> {
        let &[shared, length] = content.get(*at..)?.first_chunk()?;
        let rest = *at + 2..*at + 2 + usize::from(length);
        *at = rest.end;
        let mut size = 0;
        for shift in [0, 7, 14, 21] {
            let byte = *content.get(*at)?;
            *at += 1;
            size |= usize::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                break;
            }
        }
        let value = size.checked_sub(1).map(|length| *at..*at + length);
        *at += size.saturating_sub(1);
        (*at <= content.len()).then_some(Self { shared: shared.into(), rest, value })
    }
}

#[derive(Debug, Default)]
struct Page {
    bytes: Vec<u8>,
    keys: Vec<u8>,
    /// The range of each key in `keys`, and of its value in `bytes`.
    entries: Vec<(Range<usize>, Option<Range<usize>>)>,
}

impl Page {
    fn decode(bytes: Vec<u8>) -> Option<Self> {
        let content = unseal(&bytes)?;
        let mut keys = Vec::with_capacity(2 * content.len());
        let mut entries = Vec::with_capacity(content.len() / 24);
        let (mut at, mut previous) = (0, 0..0);
        while at < content.len() {
            let Stored { shared, rest, value } = Stored::at(content, &mut at)?;
            let start = keys.len();
            keys.extend_from_within(
                (shared <= previous.len()).then_some(previous.start..previous.start + shared)?,
            );
            keys.extend_from_slice(&content[rest]);
            previous = start..keys.len();
            entries.push((previous.clone(), value));
        }
        (!entries.is_empty()).then_some(Self { bytes, keys, entries })
    }
}

/// A position in a run that moves in one direction.
#[derive(Debug)]
pub(super) struct RunCursor<'a> {
    run: &'a Run,
    reverse: bool,
    number: usize,
    page: Page,
    /// The position on the page. It is out of range once the cursor has left the run.
    at: usize,
}

impl<'a> RunCursor<'a> {
    /// Starts at the first entry at or after `key` in the given direction.
    pub(super) fn seek(run: &'a Run, key: &[u8], reverse: bool) -> Result<Self> {
        let mut number = run.pages.partition_point(|(last, _)| **last < *key);
        if reverse {
            number = number.min(run.pages.len().saturating_sub(1));
        }
        let page = if number < run.pages.len() { run.page(number)? } else { Page::default() };
        let is_before = |found: &[u8]| if reverse { found <= key } else { found < key };
        let at = page.entries.partition_point(|(found, _)| is_before(&page.keys[found.clone()]));
        let mut cursor = Self { run, reverse, number, page, at };
        if reverse {
            cursor.advance()?;
        }
        Ok(cursor)
    }

    pub(super) fn entry(&self) -> Option<(&[u8], Option<&[u8]>)> {
        let (key, value) = self.page.entries.get(self.at)?;
        Some((&self.page.keys[key.clone()], value.clone().map(|value| &self.page.bytes[value])))
    }

    pub(super) fn advance(&mut self) -> Result<()> {
        if !self.reverse {
            self.at += 1;
            if self.at == self.page.entries.len() && self.number + 1 < self.run.pages.len() {
                self.number += 1;
                self.page = self.run.page(self.number)?;
                self.at = 0;
            }
        } else if self.at > 0 {
            self.at -= 1;
        } else if self.number > 0 {
            self.number -= 1;
            self.page = self.run.page(self.number)?;
            self.at = self.page.entries.len() - 1;
        } else {
            self.page = Page::default();
        }
        Ok(())
    }
}

/// Writes a run. If it is dropped before [`Self::finish`] succeeds, it removes the file.
#[derive(Debug)]
pub(super) struct RunWriter {
    id: RunId,
    unfinished: Option<PathBuf>,
    file: BufWriter<File>,
    written: u64,
    synced: u64,
    page: Vec<u8>,
    previous: Vec<u8>,
    pages: Directory,
}

impl RunWriter {
    pub(super) fn create(directory: &Path, id: RunId) -> Result<Self> {
        let path = id.path(directory);
        let file = File::options().read(true).write(true).create_new(true).open(&path)?;
        Ok(Self {
            id,
            unfinished: Some(path),
            file: BufWriter::with_capacity(256 * 1024, file),
            written: 0,
            synced: 0,
            page: Vec::new(),
            previous: Vec::new(),
            pages: Vec::new(),
        })
    }

    /// Appends an entry. Keys must ascend and be shorter than 256 bytes.
    pub(super) fn push(&mut self, key: &[u8], value: Option<&[u8]>) -> Result<()> {
        debug_assert!(key.len() < 256 && *key > *self.previous);
        let previous = if self.page.is_empty() { &[][..] } else { &self.previous };
        let shared = key.iter().zip(previous).take_while(|(one, other)| one == other).count();
        self.page.extend([shared as u8, (key.len() - shared) as u8]);
        self.page.extend_from_slice(&key[shared..]);
        let mut size = value.map_or(0, |value| value.len() + 1);
        while size >= 0x80 {
            self.page.push(size as u8 | 0x80);
            size >>= 7;
        }
        self.page.push(size as u8);
        self.page.extend_from_slice(value.unwrap_or_default());
        self.previous.clear();
        self.previous.extend_from_slice(key);
        if self.page.len() >= PAGE_BYTES { self.end_page() } else { Ok(()) }
    }

    fn end_page(&mut self) -> Result<()> {
        seal(&mut self.page);
        self.file.write_all(&self.page)?;
        self.written += self.page.len() as u64;
        self.pages.push((self.previous.as_slice().into(), self.written));
        self.page.clear();
        if self.written - self.synced >= SYNC_BYTES {
            self.file.get_ref().sync_data()?;
            self.synced = self.written;
        }
        Ok(())
    }

    /// Completes the file and makes its content durable.
    pub(super) fn finish(mut self) -> Result<Run> {
        if !self.page.is_empty() {
            self.end_page()?;
        }
        let mut directory = borsh::to_vec(&self.pages)?;
        seal(&mut directory);
        directory.extend((directory.len() as u64).to_le_bytes());
        self.file.write_all(&directory)?;
        self.file.flush()?;
        let file = self.file.get_ref().try_clone()?;
        file.sync_all()?;
        self.unfinished = None;
        let bytes = self.written + directory.len() as u64;
        Ok(Run { id: self.id, bytes, file, pages: std::mem::take(&mut self.pages) })
    }
}

impl Drop for RunWriter {
    fn drop(&mut self) {
        if let Some(path) = &self.unfinished {
            // The next start removes the file if this fails.
            let _ = std::fs::remove_file(path);
        }
    }
}
