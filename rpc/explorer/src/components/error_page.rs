//! Renders an error as an HTML page with the matching HTTP status.

use crate::components::layout;
use crate::error::ExplorerError;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};

/// The error type of page handlers.
pub(crate) struct PageError(pub(crate) ExplorerError);

impl<E: Into<ExplorerError>> From<E> for PageError {
    fn from(error: E) -> Self {
        Self(error.into())
    }
}

impl IntoResponse for PageError {
    fn into_response(self) -> Response {
        let status = self.0.status();
        let title = match status {
            StatusCode::NOT_FOUND => "Not found",
            status if status.is_client_error() => "Cannot process this request",
            _ => "The request failed",
        };
        (status, layout::message_page(title, &self.0.to_string())).into_response()
    }
}
