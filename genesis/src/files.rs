//! File operations that are durable: after a power failure, a completed operation is still in effect.

use crate::{Genesis, GenesisError, KeyFileError};
use quorate_input::FileKind;
use quorate_journal::{Disk, FsDisk};
use std::fs::{DirBuilder, File, OpenOptions};
use std::io::{ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::Path;

impl GenesisError {
    /// Returns a closure for `map_err` that wraps the I/O error of `action` on `path`.
    pub(crate) fn file(action: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Self {
        move |source| Self::File { action, path: path.to_owned(), source }
    }

    /// Wraps this error with the path of the file whose content caused it.
    pub(crate) fn in_file(self, path: &Path) -> Self {
        Self::InFile { path: path.to_owned(), source: Box::new(self) }
    }
}

/// Writes a file that must not exist yet, and syncs the file and its directory.
pub(crate) fn write_new(path: &Path, mode: u32, bytes: &[u8]) -> Result<(), GenesisError> {
    let mut file =
        OpenOptions::new().write(true).create_new(true).mode(mode).open(path).map_err(|error| {
            if error.kind() == ErrorKind::AlreadyExists {
                GenesisError::Key(KeyFileError::Exists { path: path.to_owned() })
            } else {
                GenesisError::file("create", path)(error)
            }
        })?;
    if let Err(error) = file.write_all(bytes).and_then(|()| file.sync_all()) {
        // A partial file would make the next attempt fail too.
        let _ = std::fs::remove_file(path);
        return Err(GenesisError::file("write", path)(error));
    }
    sync_parent(path)
}

/// Creates a directory and its missing parents, and syncs each new entry in its parent.
pub(crate) fn create_directory(path: &Path, mode: u32) -> Result<(), GenesisError> {
    if path.as_os_str().is_empty() || path.is_dir() {
        return Ok(());
    }
    if let Some(parent) = path.parent() {
        create_directory(parent, 0o755)?;
    }
    match DirBuilder::new().mode(mode).create(path) {
        Err(error) if error.kind() != ErrorKind::AlreadyExists => {
            Err(GenesisError::file("create the directory", path)(error))
        }
        _ => sync_parent(path),
    }
}

/// Durably renames a file within its directory.
pub(crate) fn rename(from: &Path, to: &Path) -> Result<(), GenesisError> {
    std::fs::rename(from, to).map_err(GenesisError::file("rename", from))?;
    sync_parent(to)
}

/// Removes a directory and its content. Does nothing if it does not exist.
pub(crate) fn remove_directory(path: &Path) -> Result<(), GenesisError> {
    match std::fs::remove_dir_all(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        Err(error) => Err(GenesisError::file("remove the directory", path)(error)),
        Ok(()) => sync_parent(path),
    }
}

/// Syncs the directory that contains `path`, so that the creation, renaming or removal of `path` is durable.
pub(crate) fn sync_parent(path: &Path) -> Result<(), GenesisError> {
    let Some(parent) = path.parent() else { return Ok(()) };
    let parent = if parent.as_os_str().is_empty() { Path::new(".") } else { parent };
    FsDisk.sync_dir(parent).map_err(GenesisError::file("sync the directory", parent))
}

/// Reads a text file within the limits of its kind.
pub(crate) fn read_text(path: &Path, kind: FileKind) -> Result<String, GenesisError> {
    File::open(path).and_then(|file| kind.read_text(&file)).map_err(GenesisError::file("read", path))
}

impl Genesis {
    /// Reads a document from a file.
    ///
    /// # Errors
    /// Fails like [`Self::from_json`], with the file's name.
    pub fn load(path: &Path) -> Result<Self, GenesisError> {
        Self::from_json(&read_text(path, FileKind::GENESIS)?).map_err(|error| error.in_file(path))
    }
}
