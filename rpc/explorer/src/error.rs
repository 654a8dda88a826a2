//! The explorer's error type. Its messages and HTTP statuses match those of the API.

use axum::http::StatusCode;
use quorate_ledger::LedgerError;
use quorate_types::Height;

/// The reason why a page cannot be shown. Visitors see the message, so it must not contain internal details.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExplorerError {
    /// The URL names no page of this node.
    #[error("there is no {0}")]
    UnknownPage(String),
    /// A parameter in the path, query or form is invalid.
    #[error("{0}")]
    BadParameters(String),
    /// The requested item is not in the ledger.
    #[error("there is no {what} at this node, which is at height {height}")]
    NotFound {
        /// A description of the item.
        what: String,
        /// The height at which the node looked for the item.
        height: Height,
    },
    /// The node failed, and has logged the cause.
    #[error("the node had an internal error. Its log has the details")]
    Internal,
    /// The node cannot serve the request for another reason, such as overload or a pruned block.
    #[error("{message}")]
    Other {
        /// The HTTP status of the error page.
        status: StatusCode,
        /// The text of the error page.
        message: String,
    },
}

impl ExplorerError {
    /// Returns the HTTP status of the error page.
    #[must_use]
    pub const fn status(&self) -> StatusCode {
        match self {
            Self::UnknownPage(_) | Self::NotFound { .. } => StatusCode::NOT_FOUND,
            Self::BadParameters(_) => StatusCode::BAD_REQUEST,
            Self::Internal => StatusCode::INTERNAL_SERVER_ERROR,
            Self::Other { status, .. } => *status,
        }
    }
}

impl From<LedgerError> for ExplorerError {
    fn from(error: LedgerError) -> Self {
        match error {
            LedgerError::NotIndexed { .. } => {
                Self::Other { status: StatusCode::NOT_IMPLEMENTED, message: error.to_string() }
            }
            LedgerError::Pruned { first, last } => Self::Other {
                status: StatusCode::GONE,
                message: format!("this node stores the requested data only for heights {first} to {last}"),
            },
            error if error.is_under_repair() => Self::Other {
                status: StatusCode::SERVICE_UNAVAILABLE,
                message: "the node is repairing a damaged file. Retry later, or use another node".to_owned(),
            },
            error => {
                tracing::error!(%error, "cannot read the ledger for an explorer page");
                Self::Internal
            }
        }
    }
}
