//! Helpers for the results of file operations.

use crate::error::LedgerError;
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
    found(std::fs::remove_dir_all(path)).map(drop).map_err(failed(path))
}
