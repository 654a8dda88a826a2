//! [`RunWriter`], which writes a run (sorted index file) in a fixed amount of memory.

use super::Store;
use super::checksum::seal;
use super::directory::read_range;
use super::run::{Run, RunId};
use crate::error::Result;
use quorate_ledger::sorted_runs::{Encoding, NewFile};
use std::io::BufRead;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// The target size in bytes of a page in a run (sorted index file). The writer appends whole entries to a
/// page until the page is at least this large, and then starts the next one.
const PAGE_BYTES: usize = 8 * 1024;

/// Writes a run. If it is dropped before [`Self::finish`] succeeds, it removes the file.
#[derive(Debug)]
pub(super) struct RunWriter<'a> {
    store: &'a Store,
    id: RunId,
    output: NewFile,
    /// The size of the finished pages.
    bytes: u64,
    page: Vec<u8>,
    previous: Vec<u8>,
    pages: u32,
    /// A temporary file that collects the last key and the end offset of each page. This list becomes the
    /// directory at the end of the run, and can be too large for memory.
    items: NewFile,
}

impl<'a> RunWriter<'a> {
    pub(super) fn new(store: &'a Store, first_height: u64) -> Self {
        let id = RunId { number: store.next_number.fetch_add(1, Ordering::Relaxed), first_height };
        let path = id.path(&store.directory);
        // After a crash, the next start removes this file like any run that the manifest does not name.
        let items = NewFile::new(Arc::clone(&store.disk), path.with_extension("directory.run"));
        let output = NewFile::new(Arc::clone(&store.disk), path);
        Self { store, id, output, bytes: 0, page: Vec::new(), previous: Vec::new(), pages: 0, items }
    }

    /// Appends an entry. Keys must ascend and be shorter than 256 bytes.
    #[inline]
    pub(super) fn push(&mut self, key: &[u8], value: Option<&[u8]>) -> Result<()> {
        debug_assert!(key.len() < 256 && *key > *self.previous);
        Encoding::Variable.append(&mut self.page, &self.previous, key, value);
        self.previous.clear();
        self.previous.extend_from_slice(key);
        if self.page.len() >= PAGE_BYTES { self.end_page() } else { Ok(()) }
    }

    fn end_page(&mut self) -> Result<()> {
        // This appends the page's checksum.
        seal(&mut self.page);
        self.output.append(&self.page)?;
        self.bytes += self.page.len() as u64;
        self.items.append(&borsh::to_vec(&(&self.previous, self.bytes))?)?;
        self.pages += 1;
        self.page.clear();
        Ok(())
    }

    fn write_directory(&mut self) -> Result<()> {
        let file = self.items.flush()?;
        let item_bytes = self.items.written_bytes();
        let mut checksum = crc32fast::Hasher::new();
        checksum.update(&self.pages.to_le_bytes());
        self.output.append(&self.pages.to_le_bytes())?;
        let mut items = read_range(file.as_ref(), 0..item_bytes);
        while let bytes @ [_, ..] = items.fill_buf()? {
            checksum.update(bytes);
            self.output.append(bytes)?;
            let length = bytes.len();
            items.consume(length);
        }
        self.output.append(&checksum.finalize().to_le_bytes())?;
        // The directory's length includes its 4-byte count and its 4-byte checksum.
        Ok(self.output.append(&(4 + item_bytes + 4).to_le_bytes())?)
    }

    /// Completes the file, makes its content and its name durable, and opens it for reading.
    pub(super) fn finish(mut self) -> Result<Run> {
        if !self.page.is_empty() {
            self.end_page()?;
        }
        self.write_directory()?;
        drop(self.items);
        self.output.flush()?.sync_all()?;
        let Store { disk, directory, sections, .. } = self.store;
        disk.sync_dir(directory)?;
        let run = Run::open(disk.as_ref(), &self.id.path(directory), self.id, sections)?;
        self.output.keep();
        Ok(run)
    }
}
