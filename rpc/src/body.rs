//! Checks the content type of request bodies, and builds the errors for bodies that cannot be read.

use crate::errors::ApiError;
use axum::extract::rejection::BytesRejection;
use axum::http::{HeaderMap, StatusCode, header};

pub(crate) fn is_json(headers: &HeaderMap) -> bool {
    let declared = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or("");
    declared.split(';').next().unwrap_or("").trim().eq_ignore_ascii_case("application/json")
}

pub(crate) fn read_error(rejection: &BytesRejection, body_bytes_max: usize) -> ApiError {
    if rejection.status() == StatusCode::PAYLOAD_TOO_LARGE {
        ApiError::BodyTooLarge(body_bytes_max)
    } else {
        incomplete()
    }
}

/// Returns the error for a body that could not be read to its end.
pub(crate) fn incomplete() -> ApiError {
    ApiError::BadParameters(
        "the request body is incomplete, because reading it from the connection failed. Send the request again"
            .to_owned(),
    )
}
