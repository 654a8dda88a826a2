//! The file system interface that a journal uses.

use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::Arc;
use std::{fmt, io};

/// A file system with directories and files. [`FsDisk`](super::FsDisk) is the real one, and
/// [`MemDisk`](super::MemDisk) simulates one that can lose power.
///
/// A name that was created or removed is durable only after [`sync_dir`](Self::sync_dir) of its directory.
pub trait Disk: Send + Sync + fmt::Debug {
    /// Durably creates a directory and its parents. If it exists, this only makes its name durable.
    ///
    /// # Errors
    /// Returns the file system's error.
    fn create_dir_all(&self, dir: &Path) -> io::Result<()>;

    /// The names of the files in a directory, in no order.
    ///
    /// # Errors
    /// Returns the file system's error.
    fn list(&self, dir: &Path) -> io::Result<Vec<String>>;

    /// Creates a file of `bytes` zero bytes and reserves its space. An existing file of that name is removed
    /// first.
    ///
    /// # Errors
    /// Returns `StorageFull` if there is not enough space, which may leave a file behind, or another I/O
    /// error.
    fn create(&self, path: &Path, bytes: u64) -> io::Result<Arc<dyn DiskFile>>;

    /// Opens an existing file for reading and writing.
    ///
    /// # Errors
    /// Returns `NotFound` if the file does not exist, or another I/O error.
    fn open(&self, path: &Path) -> io::Result<Arc<dyn DiskFile>>;

    /// Removes a file.
    ///
    /// # Errors
    /// Returns `NotFound` if the file does not exist, or another I/O error.
    fn remove(&self, path: &Path) -> io::Result<()>;

    /// Atomically gives a file another name in the same directory, replacing any file of that name. Open handles of both
    /// files stay usable.
    ///
    /// # Errors
    /// Fails with the file system's errors. The default implementation returns `Unsupported`, so that segments on such a
    /// disk are never compressed.
    fn rename(&self, _from: &Path, _to: &Path) -> io::Result<()> {
        Err(io::ErrorKind::Unsupported.into())
    }

    /// Makes the names in a directory durable.
    ///
    /// # Errors
    /// Returns the file system's error. It is then unknown whether the names are durable.
    fn sync_dir(&self, dir: &Path) -> io::Result<()>;

    /// Takes the lock file at `path` for this process, until the result is dropped.
    ///
    /// # Errors
    /// Returns `WouldBlock` if the lock is already held, or another I/O error.
    fn lock(&self, path: &Path) -> io::Result<DiskLock>;

    /// Returns the free space in the file system of `dir`, in bytes. It is 0 if the inodes are nearly used up.
    ///
    /// # Errors
    /// Returns the file system's error.
    fn free_bytes(&self, dir: &Path) -> io::Result<u64>;

    /// Returns unique random bytes to identify a new journal.
    ///
    /// # Errors
    /// Fails if the source of randomness fails.
    fn fresh_identity(&self) -> io::Result<[u8; 16]>;
}

/// An open file of a [`Disk`].
#[allow(clippy::len_without_is_empty)]
pub trait DiskFile: Send + Sync + fmt::Debug {
    /// Length in bytes.
    ///
    /// # Errors
    /// Returns the file system's error.
    fn len(&self) -> io::Result<u64>;

    /// Reads at an offset, and returns the number of bytes read, which is 0 at the end of the file.
    ///
    /// # Errors
    /// Returns the file system's error.
    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize>;

    /// Writes at an offset, and returns the number of bytes written, which may be fewer than given.
    ///
    /// # Errors
    /// Returns the file system's error.
    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<usize>;

    /// Makes the content durable.
    ///
    /// # Errors
    /// Returns the file system's error. Data written since the last sync may then be lost, even if a second
    /// sync succeeds.
    fn sync_data(&self) -> io::Result<()>;

    /// Makes content and metadata durable.
    ///
    /// # Errors
    /// Fails like [`sync_data`](Self::sync_data).
    fn sync_all(&self) -> io::Result<()>;

    /// Returns whether `path` still names this file. The default implementation is for disks that nobody else changes.
    fn is_at(&self, _path: &Path) -> bool {
        true
    }

    /// Returns whether the file is known to have no name left, in any directory.
    fn is_deleted(&self) -> bool {
        false
    }

    /// Makes later reads fetch the synced content from the medium, where the operating system supports that.
    fn drop_cache(&self) {}
}

/// An exclusive lock on a directory, which is released on drop.
#[derive(Debug)]
pub struct DiskLock {
    /// The locked file, or `None` if nothing is locked, as on a simulated disk.
    pub(super) file: Option<File>,
}

impl DiskLock {
    /// Returns whether `path` still names the locked file, so that no other process can lock it.
    pub(super) fn is_at(&self, path: &Path) -> bool {
        self.file.as_ref().is_none_or(|file| is_at(file, path))
    }
}

/// Returns whether `path` names an open file. If the path cannot be examined, it suffices that the file has any name.
pub(super) fn is_at(file: &File, path: &Path) -> bool {
    match (file.metadata(), path.metadata()) {
        (Ok(own), Ok(named)) => (own.dev(), own.ino()) == (named.dev(), named.ino()),
        (_, Err(error)) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) => {
            false
        }
        (own, _) => own.map_or(true, |own| own.nlink() > 0),
    }
}

/// Reads exactly `into.len()` bytes.
///
/// # Errors
/// Returns `UnexpectedEof` if the file ends too early, or another I/O error.
pub fn read_exact_at(file: &dyn DiskFile, mut offset: u64, mut into: &mut [u8]) -> io::Result<()> {
    while !into.is_empty() {
        match file.read_at(offset, into) {
            Ok(0) => return Err(io::ErrorKind::UnexpectedEof.into()),
            Ok(read) => {
                into = into.split_at_mut(read).1;
                offset += read as u64;
            }
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Writes all of `bytes`.
///
/// # Errors
/// Returns the number of bytes that were written, together with the I/O error.
pub fn write_all_at(file: &dyn DiskFile, offset: u64, bytes: &[u8]) -> Result<(), (usize, io::Error)> {
    let mut written = 0;
    while written < bytes.len() {
        match file.write_at(offset + written as u64, &bytes[written..]) {
            Ok(0) => return Err((written, io::ErrorKind::WriteZero.into())),
            Ok(count) => written += count,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err((written, error)),
        }
    }
    Ok(())
}
