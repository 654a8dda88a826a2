//! [`HeldFiles`], which keeps journal segments readable after the running node has pruned them.

use parking_lot::Mutex;
use quorate_journal::{Disk, DiskFile, DiskLock, FsDisk, ResourceShortage};
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

type Files = BTreeMap<PathBuf, Arc<dyn DiskFile>>;

/// A read-only view of the file system. After [`Self::start_holding`], every file that is opened stays open, so
/// it can be opened again even if another process has removed or replaced it.
#[derive(Debug, Default)]
pub(super) struct HeldFiles(Mutex<Option<Files>>);

impl HeldFiles {
    pub(super) fn start_holding(&self) {
        *self.0.lock() = Some(Files::new());
    }
}

fn read_only<T>() -> io::Result<T> {
    Err(io::ErrorKind::ReadOnlyFilesystem.into())
}

impl Disk for HeldFiles {
    fn open(&self, path: &Path) -> io::Result<Arc<dyn DiskFile>> {
        let mut files = self.0.lock();
        let Some(held) = files.as_mut() else { return FsDisk.open(path) };
        if let Some(file) = held.get(path) {
            return Ok(Arc::clone(file));
        }
        match FsDisk.open(path) {
            Ok(file) => Ok(Arc::clone(held.entry(path.to_owned()).or_insert(file))),
            // With too few file descriptors, a backup still succeeds unless the node prunes its blocks.
            Err(error) if ResourceShortage::from_io_error(&error) == Some(ResourceShortage::Files) => {
                *files = None;
                FsDisk.open(path)
            }
            Err(error) => Err(error),
        }
    }

    fn list(&self, dir: &Path) -> io::Result<Vec<String>> {
        FsDisk.list(dir)
    }

    fn free_bytes(&self, dir: &Path) -> io::Result<u64> {
        FsDisk.free_bytes(dir)
    }

    fn create_dir_all(&self, _: &Path) -> io::Result<()> {
        read_only()
    }

    fn create(&self, _: &Path, _: u64) -> io::Result<Arc<dyn DiskFile>> {
        read_only()
    }

    fn remove(&self, _: &Path) -> io::Result<()> {
        read_only()
    }

    fn sync_dir(&self, _: &Path) -> io::Result<()> {
        read_only()
    }

    fn lock(&self, _: &Path) -> io::Result<DiskLock> {
        read_only()
    }

    fn fresh_identity(&self) -> io::Result<[u8; 16]> {
        read_only()
    }
}
