//! The explorer's error type. Its messages and HTTP statuses match those of the API.

use axum::http::StatusCode;
use quorate_ledger::LedgerError;
use quorate_rpc::ApiError;
use quorate_types::Height;

pub(crate) type Result<T, E = ExplorerError> = std::result::Result<T, E>;

/// The reason why a page cannot be shown. Visitors see the message, so it must not contain internal details.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ExplorerError {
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
    pub(crate) const fn status(&self) -> StatusCode {
        match self {
            Self::UnknownPage(_) | Self::NotFound { .. } => StatusCode::NOT_FOUND,
            Self::BadParameters(_) => StatusCode::BAD_REQUEST,
            Self::Internal => StatusCode::INTERNAL_SERVER_ERROR,
            Self::Other { status, .. } => *status,
        }
    }
}

impl From<ApiError> for ExplorerError {
    /// Keeps the error's HTTP status and its public message.
    fn from(error: ApiError) -> Self {
        match error {
            ApiError::NotFound { what, height, .. } => Self::NotFound { what, height },
            ApiError::BadParameters(message) => Self::BadParameters(message),
            error => {
                Self::Other { status: error.kind().status(), message: error.object().message().to_owned() }
            }
        }
    }
}

impl From<LedgerError> for ExplorerError {
    fn from(error: LedgerError) -> Self {
        ApiError::from(error).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_ledger::IndexLevel;
    use quorate_types::rejection::Rejection;

    #[test]
    fn the_explorer_reports_errors_with_the_status_and_message_of_the_api() {
        let pruned = || LedgerError::Pruned { first: Height(5), last: Height(9) };
        let not_indexed =
            || LedgerError::NotIndexed { what: "transactions", level: IndexLevel::Tx, own: IndexLevel::None };
        let mut pairs = vec![
            (ExplorerError::from(pruned()), ApiError::from(pruned())),
            (ExplorerError::from(not_indexed()), ApiError::from(not_indexed())),
            (ExplorerError::Internal, ApiError::Internal),
            (ExplorerError::UnknownPage("page /x".to_owned()), ApiError::UnknownMethod("page /x".to_owned())),
        ];
        let converted = [
            ApiError::NotFound { what: "block".to_owned(), height: Height(3), proof: None, stale: None },
            ApiError::BadParameters("id: too short".to_owned()),
            Rejection::Internal("/secret/path".into()).into(),
            Rejection::NonceTaken(quorate_types::Nonce(1)).into(),
        ];
        pairs.extend(converted.map(|error| (ExplorerError::from(error.clone()), error)));
        for (explorer, api) in pairs {
            assert_eq!(explorer.status(), api.kind().status(), "{api}");
            assert_eq!(explorer.to_string(), api.object().message());
        }
    }
}
