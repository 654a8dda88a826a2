//! The errors of a board (a store of payment requests that await approval), and their form in HTTP responses.

use crate::limits::BOARD_REQUESTS_MAX;
use axum::Json;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use quorate_platform::PlatformError;
use quorate_sdk::types::Digest;
use serde_json::json;

/// The reason why a board could not be read or written.
#[derive(Debug, thiserror::Error)]
pub enum BoardError {
    /// The board's directory or one of its files could not be used.
    #[error(transparent)]
    File(#[from] PlatformError),
    /// A posted request is invalid, or cannot be merged with the board's copy.
    #[error(transparent)]
    Invalid(#[from] quorate_sdk::Error),
    /// The board has no copy of the request.
    #[error("the board has no request {0}")]
    NotFound(Digest),
    /// The board has no valid copy of a request. The text names the damaged files.
    #[error("{0}")]
    Damaged(String),
    /// The board has reached its maximum number of requests.
    #[error(
        "the board is full, because it holds {BOARD_REQUESTS_MAX} requests. Approve or cancel some of them, and then run \
         `quorate inbox list --genesis FILE` on its directory, which moves the finished ones aside"
    )]
    Full,
    /// The paying account's keys could not be read.
    #[error(
        "the request has too many signers, and the paying account's keys cannot be read to drop the others: {0}"
    )]
    Keys(String),
    /// The inbox server could not be reached, or has rejected the call.
    #[error("cannot use the inbox server at {url}: {cause}")]
    Server {
        /// The server's URL.
        url: String,
        /// The cause and the next step.
        cause: String,
    },
}

/// Returns an error response in the format of a node's API, so that the SDKs can read it too.
pub(crate) fn refusal(status: StatusCode, reason: &str, message: &str) -> Response {
    let error = json!({ "code": status.as_u16(), "message": message, "data": { "reason": reason } });
    (status, Json(json!({ "error": error }))).into_response()
}

impl IntoResponse for BoardError {
    fn into_response(self) -> Response {
        let (status, reason) = match self {
            Self::Invalid(_) => (StatusCode::BAD_REQUEST, "invalid"),
            Self::NotFound(_) => (StatusCode::NOT_FOUND, "not_found"),
            Self::Damaged(_) => (StatusCode::UNPROCESSABLE_ENTITY, "damaged"),
            Self::Full => (StatusCode::INSUFFICIENT_STORAGE, "board_full"),
            Self::File(_) | Self::Keys(_) | Self::Server { .. } => {
                tracing::error!(error = %self, "cannot use the board");
                (StatusCode::INTERNAL_SERVER_ERROR, "internal")
            }
        };
        refusal(status, reason, &self.to_string())
    }
}
