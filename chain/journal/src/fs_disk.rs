//! The implementation of `Disk` on the real file system.
//!
//! Syncs must go through the standard library, not `rustix`. On macOS it uses `F_FULLFSYNC`, whereas a plain
//! `fsync` would leave the data in the drive's volatile cache.

use std::fs::{DirBuilder, File, OpenOptions, TryLockError};
use std::io;
use std::os::unix::fs::{DirBuilderExt, FileExt, MetadataExt};
use std::path::Path;
use std::sync::Arc;

use rustix::fs::{FallocateFlags, StatVfs, fallocate, statvfs};
use rustix::io::{Errno, retry_on_intr};

use super::disk::{Disk, DiskFile, DiskLock, is_at};

/// Errors from a file system that cannot reserve space. The first two are equal on Linux, but differ on macOS.
const CANNOT_RESERVE: [Errno; 4] = [Errno::OPNOTSUPP, Errno::NOTSUP, Errno::NOSYS, Errno::INVAL];

/// A file system with fewer free inodes than this counts as full, so that a node pauses before it fails to create a file.
const INODES_RESERVED: u64 = 64;

/// The file system of the operating system.
#[derive(Debug, Clone, Copy, Default)]
pub struct FsDisk;

impl FsDisk {
    /// Works like [`Disk::create_dir_all`], and gives new directories the permissions `mode`, less the umask.
    ///
    /// # Errors
    /// Returns the file system's error.
    pub fn create_dir_all_with_mode(&self, dir: &Path, mode: u32) -> io::Result<()> {
        if !dir.is_dir() {
            if let Some(parent) = dir.parent().filter(|parent| !parent.as_os_str().is_empty()) {
                self.create_dir_all_with_mode(parent, mode)?;
            }
            match DirBuilder::new().mode(mode).create(dir) {
                Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(error),
                _ => {}
            }
        }
        // A killed process may have created the directory without syncing its name. Its ancestors are durable, because
        // each level is synced before the next is created.
        self.sync_dir_if_possible(&dir.join(".."))
    }

    /// Works like [`Disk::sync_dir`] for a directory that the user has provided. It does nothing if this process may not
    /// read the directory, or if its file system is read-only or cannot sync directories.
    ///
    /// # Errors
    /// Returns any other error of the file system.
    pub fn sync_dir_if_possible(&self, dir: &Path) -> io::Result<()> {
        use io::ErrorKind::{InvalidInput, PermissionDenied, ReadOnlyFilesystem, Unsupported};
        self.sync_dir(dir).or_else(|error| match error.kind() {
            PermissionDenied | ReadOnlyFilesystem | InvalidInput | Unsupported => Ok(()),
            _ => Err(error),
        })
    }
}

impl Disk for FsDisk {
    fn create_dir_all(&self, dir: &Path) -> io::Result<()> {
        // These directories hold a node's data, which other users must not read.
        self.create_dir_all_with_mode(dir, 0o700)
    }

    fn list(&self, dir: &Path) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in std::fs::read_dir(dir)? {
            // The journal never creates a name that is not UTF-8.
            if let Ok(name) = entry?.file_name().into_string() {
                names.push(name);
            }
        }
        Ok(names)
    }

    fn create(&self, path: &Path, bytes: u64) -> io::Result<Arc<dyn DiskFile>> {
        match std::fs::remove_file(path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
        let file = OpenOptions::new().read(true).write(true).create_new(true).open(path)?;
        match retry_on_intr(|| fallocate(&file, FallocateFlags::empty(), 0, bytes)) {
            Ok(()) => {}
            // Some file systems can't reserve; a sparse file works, but may meet a full disk later.
            Err(errno) if CANNOT_RESERVE.contains(&errno) => file.set_len(bytes)?,
            Err(errno) => return Err(errno.into()),
        }
        Ok(Arc::new(FsFile(file)))
    }

    fn open(&self, path: &Path) -> io::Result<Arc<dyn DiskFile>> {
        let file = OpenOptions::new().read(true).write(true).open(path)?;
        Ok(Arc::new(FsFile(file)))
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        std::fs::remove_file(path)
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        std::fs::rename(from, to)
    }

    fn sync_dir(&self, dir: &Path) -> io::Result<()> {
        File::open(dir)?.sync_all()
    }

    fn lock(&self, path: &Path) -> io::Result<DiskLock> {
        let file = OpenOptions::new().read(true).write(true).create(true).truncate(false).open(path)?;
        match file.try_lock() {
            Ok(()) => Ok(DiskLock { file: Some(file) }),
            Err(TryLockError::WouldBlock) => Err(io::ErrorKind::WouldBlock.into()),
            Err(TryLockError::Error(error)) => Err(error),
        }
    }

    fn free_bytes(&self, dir: &Path) -> io::Result<u64> {
        Ok(usable_bytes(&statvfs(dir)?))
    }

    fn fresh_identity(&self) -> io::Result<[u8; 16]> {
        let mut identity = [0; 16];
        getrandom::fill(&mut identity)?;
        Ok(identity)
    }
}

/// Returns the free space that new files can use. A file system without a limit on inodes reports a total (`f_files`) of 0.
const fn usable_bytes(stat: &StatVfs) -> u64 {
    if stat.f_files > 0 && stat.f_favail < INODES_RESERVED {
        0
    } else {
        stat.f_bavail.saturating_mul(stat.f_frsize)
    }
}

#[derive(Debug)]
struct FsFile(File);

impl DiskFile for FsFile {
    fn len(&self) -> io::Result<u64> {
        Ok(self.0.metadata()?.len())
    }

    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        self.0.read_at(into, offset)
    }

    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<usize> {
        self.0.write_at(bytes, offset)
    }

    fn sync_data(&self) -> io::Result<()> {
        self.0.sync_data()
    }

    fn sync_all(&self) -> io::Result<()> {
        self.0.sync_all()
    }

    fn is_at(&self, path: &Path) -> bool {
        is_at(&self.0, path)
    }

    fn is_deleted(&self) -> bool {
        self.0.metadata().is_ok_and(|own| own.nlink() == 0)
    }

    #[cfg(target_os = "linux")]
    fn drop_cache(&self) {
        // After a failure, reads only come from the cache.
        let _ = rustix::fs::fadvise(&self.0, 0, None, rustix::fs::Advice::DontNeed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_without_inodes_is_full() {
        for (f_files, f_favail, expected) in
            [(1_000, INODES_RESERVED, 6), (1_000, INODES_RESERVED - 1, 0), (0, 0, 6)]
        {
            let stat = StatVfs { f_files, f_favail, f_bavail: 2, f_frsize: 3, ..statvfs("/").unwrap() };
            assert_eq!(usable_bytes(&stat), expected);
        }
    }
}
