//! The error type of this crate.

use quorate_journal::ResourceShortage;
use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};

/// A failure to use a file or another operating system resource.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum PlatformError {
    /// An operation on a file or directory failed.
    #[error("cannot {action} {}: {source}{}", path.display(), ResourceShortage::advice(source))]
    File {
        /// The operation, such as `read` or `write`.
        action: &'static str,
        /// The file or directory.
        path: PathBuf,
        /// The operating system's error.
        source: io::Error,
    },
    /// An operation without a path failed, such as starting a thread.
    #[error("{what}: {source}")]
    System {
        /// The failure, such as `cannot start a thread`.
        what: &'static str,
        /// The operating system's error.
        source: io::Error,
    },
    /// A file was read, but its content is invalid.
    #[error("{}: {message}", path.display())]
    InvalidFile {
        /// The file.
        path: PathBuf,
        /// The problem and its position in the file.
        message: String,
    },
    /// An output file exists and was not overwritten.
    #[error(
        "{} already exists and was not overwritten. Choose another output file, or remove this one",
        .0.display()
    )]
    OutputExists(PathBuf),
}

/// Constructors for [`PlatformError`], available on every error type that can wrap one.
pub trait ErrorContext: From<PlatformError> {
    /// Returns a function for `map_err` that reports a failed operation on `path`.
    fn file(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> Self {
        move |source| PlatformError::File { action, path: path.to_owned(), source }.into()
    }

    /// Returns a function for `map_err` that reports a failed operation without a path.
    fn system(what: &'static str) -> impl FnOnce(io::Error) -> Self {
        move |source| PlatformError::System { what, source }.into()
    }

    /// Reports that the content of a file is invalid.
    fn in_file(path: &Path, problem: impl Display) -> Self {
        PlatformError::InvalidFile { path: path.to_owned(), message: problem.to_string() }.into()
    }
}

impl<E: From<PlatformError>> ErrorContext for E {}
