//! [`RunWriter`], which writes a run (sorted index file) in a fixed amount of memory.

use super::directory::{SectionCache, write_item};
use super::page::{append, seal};
use super::run::{Run, RunId};
use crate::error::Result;
use std::fs::File;
use std::io::{BufRead, BufReader, BufWriter, Seek, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The target size in bytes of a page in a run (sorted index file). The writer appends whole entries to a
/// page until the page is at least this large, and then starts the next one.
const PAGE_BYTES: usize = 8 * 1024;
/// A run (sorted index file) is synced after this many bytes, so that a large one never delays a sync of the
/// ledger's block journal for long.
const SYNC_BYTES: u64 = 8 * 1024 * 1024;

/// Writes a run. If it is dropped before [`Self::finish`] succeeds, it removes the file.
#[derive(Debug)]
pub(super) struct RunWriter {
    id: RunId,
    path: PathBuf,
    is_finished: bool,
    file: BufWriter<File>,
    written: u64,
    synced: u64,
    page: Vec<u8>,
    previous: Vec<u8>,
    pages: u32,
    /// An unlinked temporary file that collects the last key and the end offset of each page. This list
    /// becomes the directory at the end of the run, and can be too large for memory.
    items: BufWriter<File>,
}

impl RunWriter {
    pub(super) fn create(directory: &Path, id: RunId) -> Result<Self> {
        let create = |path: &Path| File::options().read(true).write(true).create_new(true).open(path);
        let path = id.path(directory);
        // After a crash, the next start removes this file like any run that the manifest does not name.
        let items_path = path.with_extension("directory.run");
        let items = BufWriter::new(create(&items_path)?);
        std::fs::remove_file(items_path)?;
        Ok(Self {
            id,
            file: BufWriter::with_capacity(256 * 1024, create(&path)?),
            path,
            is_finished: false,
            written: 0,
            synced: 0,
            page: Vec::new(),
            previous: Vec::new(),
            pages: 0,
            items,
        })
    }

    /// Appends an entry. Keys must ascend and be shorter than 256 bytes.
    #[inline]
    pub(super) fn push(&mut self, key: &[u8], value: Option<&[u8]>) -> Result<()> {
        debug_assert!(key.len() < 256 && *key > *self.previous);
        append(&mut self.page, &self.previous, key, value);
        self.previous.clear();
        self.previous.extend_from_slice(key);
        if self.page.len() >= PAGE_BYTES { self.end_page() } else { Ok(()) }
    }

    fn end_page(&mut self) -> Result<()> {
        seal(&mut self.page);
        self.file.write_all(&self.page)?;
        self.written += self.page.len() as u64;
        write_item(&mut self.items, &self.previous, self.written)?;
        self.pages += 1;
        self.page.clear();
        if self.written - self.synced >= SYNC_BYTES {
            self.file.get_ref().sync_data()?;
            self.synced = self.written;
        }
        Ok(())
    }

    fn write_directory(&mut self) -> Result<()> {
        let item_bytes = self.items.stream_position()?;
        self.items.rewind()?;
        let mut checksum = crc32fast::Hasher::new();
        checksum.update(&self.pages.to_le_bytes());
        self.file.write_all(&self.pages.to_le_bytes())?;
        let mut items = BufReader::new(self.items.get_ref());
        while let bytes @ [_, ..] = items.fill_buf()? {
            checksum.update(bytes);
            self.file.write_all(bytes)?;
            let length = bytes.len();
            items.consume(length);
        }
        self.file.write_all(&checksum.finalize().to_le_bytes())?;
        Ok(self.file.write_all(&(4 + item_bytes + 4).to_le_bytes())?)
    }

    /// Completes the file, makes its content durable, and opens it for reading.
    pub(super) fn finish(mut self, cache: &Arc<SectionCache>) -> Result<Run> {
        if !self.page.is_empty() {
            self.end_page()?;
        }
        self.write_directory()?;
        self.file.flush()?;
        self.file.get_ref().sync_all()?;
        let run = Run::open(&self.path, self.id, cache)?;
        self.is_finished = true;
        Ok(run)
    }
}

impl Drop for RunWriter {
    fn drop(&mut self) {
        if !self.is_finished {
            // The next start removes the file if this fails.
            let _ = std::fs::remove_file(&self.path);
        }
    }
}
