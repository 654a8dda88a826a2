//! Helpers for file operations and their errors.

use crate::error::LedgerError;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::Path;

/// Returns a function for `map_err` that reports a failed operation on `path`.
pub(crate) fn failed(path: &Path) -> impl Fn(io::Error) -> LedgerError + '_ {
    |source| LedgerError::Io { path: path.to_owned(), source }
}

/// Converts a `NotFound` error into `None`.
pub(crate) fn found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}

/// Removes a directory with its content, if it exists.
pub(crate) fn remove_directory(path: &Path) -> Result<(), LedgerError> {
    found(fs::remove_dir_all(path)).map(drop).map_err(failed(path))
}

/// Replaces the file `name` in `directory` atomically and durably. `write` fills the new file.
pub(crate) fn replace(
    directory: &Path,
    name: &str,
    write: impl FnOnce(&File) -> io::Result<()>,
) -> io::Result<()> {
    let new = directory.join(format!("{name}.new"));
    let file = File::create(&new)?;
    write(&file)?;
    file.sync_all()?;
    fs::rename(&new, directory.join(name))?;
    File::open(directory)?.sync_all()
}
