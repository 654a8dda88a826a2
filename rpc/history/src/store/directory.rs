//! The directory at the end of a run (a sorted index file), which finds the page of a key.
//!
//! ```text
//! directory = count(u32) item… crc32
//! item      = length(u32) last_key[length] end_offset(u64)     one for each page
//! ```
//!
//! The directory takes about 0.5 % of a run, which is too much to keep in memory for an index of many years. It is
//! therefore read in *sections* through a cache, and only the last key of each section stays in memory.

use super::cache::Cache;
use quorate_ledger::journal::{DiskFile, read_exact_at};
use std::io::{self, BufRead, BufReader, ErrorKind, Read};
use std::ops::Range;
use std::sync::Arc;

/// The number of pages in a section, which is the part of an index file's page directory that is loaded and
/// cached as a unit.
const SECTION_PAGES: usize = 64;

/// Recently used sections of page directories, by the numbers of the run (sorted index file) and of the
/// section.
pub(super) type SectionCache = Cache<(u64, usize), Arc<Section>>;

/// The directory items of consecutive pages of a run (sorted index file).
#[derive(Debug)]
pub(super) struct Section {
    bytes: Vec<u8>,
    /// The range of each page's last key in `bytes`, and the page's end offset.
    pages: Vec<(Range<u16>, u64)>,
}

impl Section {
    fn decode(bytes: Vec<u8>) -> Option<Self> {
        let mut pages = Vec::with_capacity(SECTION_PAGES);
        let mut at = 0;
        while at < bytes.len() {
            let end = at + 4 + u32::from_le_bytes(*bytes[at..].first_chunk()?) as usize;
            let key = u16::try_from(at + 4).ok()?..u16::try_from(end).ok()?;
            pages.push((key, u64::from_le_bytes(*bytes.get(end..)?.first_chunk()?)));
            at = end + 8;
        }
        Some(Self { bytes, pages })
    }
}

/// The part of a section of an index file's page directory that stays in memory.
#[derive(Debug)]
struct Summary {
    last_key: Box<[u8]>,
    /// The offset of the section's first page.
    first_page: u64,
    offset: u64,
    length: u32,
    checksum: u32,
}

/// The page directory of an open run (sorted index file). Its methods report damage as [`ErrorKind::InvalidData`].
#[derive(Debug)]
pub(super) struct Directory {
    run: u64,
    /// The number of pages.
    pub(super) pages: usize,
    /// The memory that the directory takes outside the cache, in bytes.
    pub(super) memory_bytes: usize,
    summaries: Vec<Summary>,
    cache: Arc<SectionCache>,
}

/// The unread rest of a range of a file.
struct FileRange<'a>(&'a dyn DiskFile, Range<u64>);

impl Read for FileRange<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let Self(file, range) = self;
        let length = (range.end - range.start).min(into.len() as u64) as usize;
        let count = file.read_at(range.start, &mut into[..length])?;
        range.start += count as u64;
        Ok(count)
    }
}

/// Reads a range of a file from its start to its end.
pub(super) fn read_range(file: &dyn DiskFile, range: Range<u64>) -> impl BufRead {
    BufReader::with_capacity(64 * 1024, FileRange(file, range))
}

fn read_array<const N: usize>(input: &mut impl Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    input.read_exact(&mut bytes).map(|()| bytes)
}

impl Directory {
    /// Reads and verifies the directory in `range` of a run's file. Damage causes [`ErrorKind::InvalidData`] or
    /// [`ErrorKind::UnexpectedEof`].
    pub(super) fn open(
        file: &dyn DiskFile,
        range: Range<u64>,
        run: u64,
        cache: Arc<SectionCache>,
    ) -> io::Result<Self> {
        let mut input = read_range(file, range.clone());
        let count = read_array(&mut input)?;
        let pages = u32::from_le_bytes(count) as usize;
        let mut whole = crc32fast::Hasher::new();
        whole.update(&count);

        let mut summaries = Vec::new();
        let mut section = Vec::new();
        let mut offset = range.start + 4;
        let mut first_page = 0;
        for page in 1..=pages {
            let length = read_array(&mut input)?;
            section.extend(length);
            let length = u8::try_from(u32::from_le_bytes(length)).map_err(|_| ErrorKind::InvalidData)?;
            let key = section.len()..section.len() + usize::from(length);
            section.resize(key.end, 0);
            input.read_exact(&mut section[key.clone()])?;
            let end = read_array(&mut input)?;
            section.extend(end);
            if page % SECTION_PAGES == 0 || page == pages {
                whole.update(&section);
                let length = section.len() as u32;
                let checksum = crc32fast::hash(&section);
                summaries.push(Summary {
                    last_key: section[key].into(),
                    first_page,
                    offset,
                    length,
                    checksum,
                });
                offset += u64::from(length);
                first_page = u64::from_le_bytes(end);
                section.clear();
            }
        }
        if read_array(&mut input)? != whole.finalize().to_le_bytes() || offset + 4 != range.end {
            return Err(ErrorKind::InvalidData.into());
        }
        summaries.shrink_to_fit();
        let memory_bytes = summaries.iter().map(|it| size_of::<Summary>() + it.last_key.len()).sum();
        Ok(Self { run, pages, memory_bytes, summaries, cache })
    }

    fn section(&self, file: &dyn DiskFile, number: usize) -> io::Result<Arc<Section>> {
        if let Some(section) = self.cache.get(&(self.run, number)) {
            return Ok(section);
        }
        let summary = self.summaries.get(number).ok_or(ErrorKind::InvalidData)?;
        let mut bytes = vec![0; summary.length as usize];
        read_exact_at(file, summary.offset, &mut bytes)?;
        if crc32fast::hash(&bytes) != summary.checksum {
            return Err(ErrorKind::InvalidData.into());
        }
        let section = Arc::new(Section::decode(bytes).ok_or(ErrorKind::InvalidData)?);
        let memory_bytes = section.bytes.len() + size_of_val(section.pages.as_slice());
        self.cache.insert((self.run, number), Arc::clone(&section), memory_bytes);
        Ok(section)
    }

    /// Returns the number of the first page whose last key is not below `key`, or the number of pages if there is none.
    pub(super) fn page_of(&self, file: &dyn DiskFile, key: &[u8]) -> io::Result<usize> {
        let number = self.summaries.partition_point(|summary| *summary.last_key < *key);
        if number == self.summaries.len() {
            return Ok(self.pages);
        }
        let Section { bytes, pages } = &*self.section(file, number)?;
        let before = pages.partition_point(|(last, _)| bytes[last.start.into()..last.end.into()] < *key);
        Ok(number * SECTION_PAGES + before)
    }

    /// Returns the range of a page in the file.
    pub(super) fn range_of(&self, file: &dyn DiskFile, page: usize) -> io::Result<Range<u64>> {
        let number = page / SECTION_PAGES;
        let at = page % SECTION_PAGES;
        let pages = &self.section(file, number)?.pages;
        let end = pages.get(at).ok_or(ErrorKind::InvalidData)?.1;
        Ok(at.checked_sub(1).map_or(self.summaries[number].first_page, |before| pages[before].1)..end)
    }
}
