//! Checks the content type of request bodies, limits their memory, and builds the errors for bodies that cannot be read.

use crate::errors::ApiError;
use axum::body::Body;
use axum::extract::rejection::BytesRejection;
use axum::http::{HeaderMap, StatusCode, header};
use futures::StreamExt;
use quorate_types::rejection::Rejection;
use tokio::sync::{Semaphore, SemaphorePermit};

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

/// The memory that the large bodies of all requests in progress share.
///
/// A request that finds no room is rejected and not delayed, because the unread body of a waiting HTTP/2 request
/// would block the other requests of its connection.
#[derive(Debug)]
pub(crate) struct LargeBodies(Semaphore);

impl LargeBodies {
    pub(crate) fn new(bytes: usize) -> Self {
        Self(Semaphore::new(bytes.min(Semaphore::MAX_PERMITS)))
    }

    /// Reads a body of up to `limit` bytes. The permit accounts for the bytes beyond `free`, until it is dropped.
    ///
    /// If the memory is used up, the rest of the body is discarded, so that the client receives the error.
    pub(crate) async fn read(
        &self,
        body: Body,
        free: usize,
        limit: usize,
    ) -> Result<(Body, SemaphorePermit<'_>), ApiError> {
        let (mut chunks, mut length) = (body.into_data_stream(), 0);
        let mut kept = self.0.try_acquire_many(0).ok().map(|permit| (Vec::new(), permit));
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.map_err(|_| incomplete())?;
            length += chunk.len();
            if length > limit {
                return Err(ApiError::BodyTooLarge(limit));
            }
            kept = kept.and_then(|(mut bytes, mut permit)| {
                let excess = length.saturating_sub(free) - permit.num_permits();
                permit.merge(self.0.try_acquire_many(u32::try_from(excess).ok()?).ok()?);
                bytes.extend_from_slice(&chunk);
                Some((bytes, permit))
            });
        }
        kept.map(|(bytes, permit)| (bytes.into(), permit)).ok_or_else(|| Rejection::Busy.into())
    }
}
