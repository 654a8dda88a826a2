//! [`HistoryError`], the error type of this crate.

use quorate_ledger::{LedgerError, ResourceShortage, StreamError};
use quorate_types::Height;
use quorate_types::state::{StateError, tree};

/// The reason why a query has no result, or why the index cannot follow the chain.
#[derive(Debug, thiserror::Error)]
pub enum HistoryError {
    /// A parameter of the request is invalid.
    #[error("{0}")]
    Invalid(String),
    /// The account, asset or organisation does not exist.
    #[error("there is no {what} at height {height}")]
    NotFound {
        /// A description of the missing item.
        what: String,
        /// The height at which the node looked for it.
        height: Height,
    },
    /// The node does not maintain the index that the query needs.
    #[error("{0}")]
    NotIndexed(&'static str),
    /// The index has not reached the height that the query needs.
    #[error("the index is at height {height}, and has not reached height {wanted}")]
    Behind {
        /// The height that the query needs.
        wanted: Height,
        /// The last indexed height.
        height: Height,
    },
    /// The query concerns heights that the node does not keep.
    #[error("the requested data is stored only for heights {first} to {last}")]
    Pruned {
        /// The lowest height that can be read.
        first: Height,
        /// The highest height that can be read.
        last: Height,
    },
    /// The index is damaged or does not belong to the ledger, so it must be rebuilt.
    #[error("{0}")]
    Unusable(String),
    /// A file of the index cannot be read or written.
    #[error("cannot read or write the index: {0}")]
    Io(#[from] std::io::Error),
    /// The ledger cannot be read.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// The state cannot be read.
    #[error("{0}")]
    State(String),
    /// Pruning has overtaken every attempt of the query. A later one may succeed.
    #[error("the node has pruned blocks during each attempt of the query")]
    Overtaken,
}

pub(crate) type Result<T> = std::result::Result<T, HistoryError>;

impl HistoryError {
    /// Returns whether the disk has reported a failure, which may pass or may be a bad sector.
    pub(crate) fn is_disk_failure(&self) -> bool {
        matches!(self, Self::Io(error) if ResourceShortage::from_io_error(error) == Some(ResourceShortage::DiskFailure))
    }
}

impl From<StateError> for HistoryError {
    fn from(error: StateError) -> Self {
        match error {
            StateError::Pruned { first, last } => Self::Pruned { first, last },
            error => Self::State(error.to_string()),
        }
    }
}

impl From<HistoryError> for StateError {
    fn from(error: HistoryError) -> Self {
        match error {
            HistoryError::Pruned { first, last } => Self::Pruned { first, last },
            error => Self::Store(error.to_string()),
        }
    }
}

impl From<StreamError> for HistoryError {
    fn from(error: StreamError) -> Self {
        match error {
            StreamError::Pruned { .. } => Self::Unusable("its next block is no longer stored".to_owned()),
            error => Self::State(error.to_string()),
        }
    }
}

impl From<tree::Error> for HistoryError {
    fn from(error: tree::Error) -> Self {
        match error {
            tree::Error::Corrupt { .. } => Self::Unusable(error.to_string()),
            error => Self::State(error.to_string()),
        }
    }
}
