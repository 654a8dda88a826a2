//! The error type of an import.

use std::fmt::Display;
use std::path::{Path, PathBuf};

/// The reason why an import failed. Each message names the next step.
#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    /// An input file cannot be read, or its content is invalid.
    #[error("{}: {cause}", path.display())]
    File {
        /// The input file.
        path: PathBuf,
        /// A description of the problem.
        cause: String,
    },
    /// The source node cannot be reached, or its response is not JSON-RPC.
    #[error(
        "cannot read from the source node: {0}. Check --source and run the command again, which continues where it stopped"
    )]
    Node(String),
    /// The source node returned an error or an unexpected result.
    #[error("the source node failed {method}: {message}. {advice}")]
    Refused {
        /// The JSON-RPC method.
        method: &'static str,
        /// The node's message, with control characters escaped.
        message: String,
        /// The next step.
        advice: &'static str,
    },
    /// The work file or SQLite's temporary files cannot be used.
    #[error(
        "cannot use the work file or the temporary files: {0}. Check the free space beside the work file and in TMPDIR \
         (by default /var/tmp). If the work file is damaged, delete it"
    )]
    Work(String),
    /// The state file cannot be written.
    #[error("cannot write the state file: {0}")]
    Write(#[from] std::io::Error),
    /// The state is not that of the source block, or the options do not fit it.
    #[error("{0}")]
    Invalid(String),
}

impl ImportError {
    pub(crate) fn file(path: &Path, cause: impl Display) -> Self {
        Self::File { path: path.to_owned(), cause: cause.to_string() }
    }
}

impl From<rusqlite::Error> for ImportError {
    fn from(error: rusqlite::Error) -> Self {
        Self::Work(error.to_string())
    }
}

pub(crate) type Result<T, E = ImportError> = std::result::Result<T, E>;

pub(crate) fn invalid<T>(why: impl Into<String>) -> Result<T> {
    Err(ImportError::Invalid(why.into()))
}
