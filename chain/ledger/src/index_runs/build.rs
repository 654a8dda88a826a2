//! Writing one index run (an immutable file of sorted index entries) from its entries in ascending order.

use super::file::RunFile;
use super::page::{Address, Encoder};
use crate::error::StoreError;
use crate::sorted_runs::NewFile;
use crate::store::{Run, RunDirectory};
use std::sync::Arc;

/// A complete index run (a sorted set of index entries), and its file if it has entries. The file is not
/// durable yet.
pub(crate) type FinishedRun = (Run, Option<Arc<RunFile>>);

/// An index run (a file of sorted index entries) that is being written. Its block heights are known from the
/// start. Dropping it removes the unfinished file.
#[derive(Debug)]
pub(super) struct RunBuilder {
    /// The run, with the number of entries so far.
    pub(super) run: Run,
    directory: RunDirectory,
    pub(super) file: NewFile,
    /// The unfinished page of each B-tree depth, starting with the leaf.
    open_pages: Vec<Encoder>,
    /// Number of finished pages.
    pages: u64,
}

impl RunBuilder {
    pub(super) fn new(directory: &RunDirectory, run: Run) -> Self {
        Self {
            run: Run { entries: 0, ..run },
            directory: directory.clone(),
            file: directory.create(&run),
            open_pages: vec![Encoder::new(run.index, 0)],
            pages: 0,
        }
    }

    /// Adds the next entry, and fails if its key does not follow the previous one.
    pub(super) fn push(&mut self, key: &[u8], value: &[u8]) -> Result<(), StoreError> {
        if (key.len(), value.len()) != self.run.index.widths() || self.open_pages[0].last_key() >= key {
            return Err(StoreError::Failed(format!(
                "cannot add the key {} to {}: it is out of order or has the wrong length",
                hex::encode(key),
                self.run
            )));
        }
        self.run.entries += 1;
        self.push_at(0, key, value)
    }

    fn push_at(&mut self, depth: usize, key: &[u8], value: &[u8]) -> Result<(), StoreError> {
        if depth == self.open_pages.len() {
            self.open_pages.push(Encoder::new(self.run.index, depth as u8));
        }
        while !self.open_pages[depth].push(key, value) {
            self.finish_child(depth)?;
        }
        Ok(())
    }

    /// Finishes the unfinished page at one depth of the index file's B-tree, and adds it to its parent.
    fn finish_child(&mut self, depth: usize) -> Result<(), StoreError> {
        let first_key = self.open_pages[depth].first_key().to_vec();
        let number = self.pages;
        self.finish_page(depth, false)?;
        self.push_at(depth + 1, &first_key, &number.to_le_bytes())
    }

    fn finish_page(&mut self, depth: usize, is_root: bool) -> Result<(), StoreError> {
        let address = Address { run: &self.run, number: self.pages, is_root };
        let page = self.open_pages[depth].finish(address);
        self.pages += 1;
        self.file.append(&page).map_err(|error| self.directory.failed(&self.run, error))
    }

    /// Writes the remaining pages of the index file's B-tree, with the root last.
    pub(super) fn finish(mut self) -> Result<FinishedRun, StoreError> {
        if self.run.entries == 0 {
            return Ok((self.run, None));
        }
        let mut depth = 0;
        while depth + 1 < self.open_pages.len() {
            self.finish_child(depth)?;
            depth += 1;
        }
        self.finish_page(depth, true)?;
        let file = self.file.flush().map_err(|error| self.directory.failed(&self.run, error))?;
        let file = RunFile::new(&self.directory, self.run, file)?;
        self.file.keep();
        Ok((self.run, Some(file)))
    }
}
