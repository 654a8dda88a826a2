//! Handles the files of runs (immutable, sorted lists of entries). It writes a new file, finds deleted ones, and removes those that
//! the manifest (the durable list of an index's runs) does not name.

use quorate_journal::{Disk, DiskFile, write_all_at};
use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Number of bytes that are collected before they are written.
const WRITE_BYTES: usize = 64 * 1024;
/// Number of bytes after which a long file is synced, so that it never delays a sync of the block journal or a
/// checkpoint for long.
const SYNC_BYTES: u64 = 8 * 1024 * 1024;

/// A file that is being written from its start. Dropping it before [`Self::keep`] removes the file.
#[derive(Debug)]
pub struct NewFile {
    disk: Arc<dyn Disk>,
    path: PathBuf,
    /// The file, which the first write creates.
    file: Option<Arc<dyn DiskFile>>,
    buffer: Vec<u8>,
    written: u64,
    synced: u64,
}

impl NewFile {
    /// Prepares a file, which will replace any file at this path.
    pub fn new(disk: Arc<dyn Disk>, path: PathBuf) -> Self {
        Self { disk, path, file: None, buffer: Vec::new(), written: 0, synced: 0 }
    }

    /// Returns the size of the file on disk, which excludes the bytes that are only collected.
    #[must_use]
    pub const fn written_bytes(&self) -> u64 {
        self.written
    }

    /// Appends bytes to the file.
    pub fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.buffer.extend_from_slice(bytes);
        if self.buffer.len() >= WRITE_BYTES { self.flush().map(drop) } else { Ok(()) }
    }

    /// Writes the collected bytes, and returns the file. It is not durable yet.
    pub fn flush(&mut self) -> io::Result<Arc<dyn DiskFile>> {
        let file = self.file.clone().map_or_else(|| self.disk.create(&self.path, 0), Ok)?;
        self.file = Some(Arc::clone(&file));
        write_all_at(file.as_ref(), self.written, &self.buffer).map_err(|(_, error)| error)?;
        self.written += self.buffer.len() as u64;
        self.buffer.clear();
        if self.written - self.synced >= SYNC_BYTES {
            file.sync_data()?;
            self.synced = self.written;
        }
        Ok(file)
    }

    /// Leaves the flushed file on disk.
    pub fn keep(mut self) {
        self.file = None;
    }
}

impl Drop for NewFile {
    fn drop(&mut self) {
        if self.file.take().is_some() {
            // If this fails, the next opening removes the file.
            let _ = self.disk.remove(&self.path);
        }
    }
}

/// The files of a directory at one moment. It reveals the deletion of an open file, which reads do not notice.
#[derive(Debug)]
pub struct Listing(Option<BTreeSet<PathBuf>>);

impl Listing {
    /// Lists a directory. A directory that does not exist counts as empty.
    #[must_use]
    pub fn of(disk: &dyn Disk, directory: &Path) -> Self {
        Self(match disk.list(directory) {
            Ok(names) => Some(names.iter().map(|name| directory.join(name)).collect()),
            Err(error) => (error.kind() == io::ErrorKind::NotFound).then(BTreeSet::new),
        })
    }

    /// Returns whether the file at `path` was absent, or `false` if the directory could not be listed.
    #[must_use]
    pub fn lacks(&self, path: &Path) -> bool {
        self.0.as_ref().is_some_and(|paths| !paths.contains(path))
    }
}

/// Removes the files in a directory whose names end with `.run` and are not listed. The manifest that lists the
/// others must be durable (rule R64 in `docs/internals/protocol.md`). Other files stay, because the directory may be a mount
/// point.
pub fn remove_unlisted(disk: &dyn Disk, directory: &Path, listed: &BTreeSet<String>) -> io::Result<()> {
    let names = disk.list(directory)?;
    let mut unlisted = names.iter().filter(|name| name.ends_with(".run") && !listed.contains(*name));
    unlisted.try_for_each(|name| disk.remove(&directory.join(name)))
}
