//! Checks the content type of request bodies, limits their memory, and builds the errors for bodies that cannot be read.

use crate::errors::ApiError;
use axum::body::Body;
use axum::extract::rejection::BytesRejection;
use axum::http::{HeaderMap, StatusCode, header};
use futures::StreamExt;
use parking_lot::Mutex;
use quorate_types::rejection::Rejection;
use std::collections::HashMap;
use std::net::IpAddr;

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
pub(crate) struct LargeBodies {
    total_bytes: usize,
    address_bytes: usize,
    used: Mutex<BytesInUse>,
}

/// The bytes that requests hold, in total and by the client's address. An address that holds none has no entry.
#[derive(Debug, Default)]
struct BytesInUse {
    total: usize,
    by_address: HashMap<Option<IpAddr>, usize>,
}

/// One request's share of the memory for large bodies. It is released when this is dropped.
#[derive(Debug)]
pub(crate) struct BodyShare<'a> {
    bodies: &'a LargeBodies,
    address: Option<IpAddr>,
    bytes: usize,
}

impl LargeBodies {
    /// Creates a memory of `total_bytes`, of which one address may hold `address_bytes`.
    pub(crate) fn new(total_bytes: usize, address_bytes: usize) -> Self {
        Self { total_bytes, address_bytes, used: Mutex::default() }
    }

    /// Reads a body of up to `limit` bytes. The share accounts for the bytes beyond `free`.
    ///
    /// If the memory is used up, the rest of the body is discarded, so that the client receives the error.
    pub(crate) async fn read(
        &self,
        address: Option<IpAddr>,
        body: Body,
        free: usize,
        limit: usize,
    ) -> Result<(Body, BodyShare<'_>), ApiError> {
        let mut chunks = body.into_data_stream();
        let mut length = 0;
        let mut kept = Some((Vec::new(), BodyShare { bodies: self, address, bytes: 0 }));
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.map_err(|_| incomplete())?;
            length += chunk.len();
            if length > limit {
                return Err(ApiError::BodyTooLarge(limit));
            }
            kept = kept.and_then(|(mut bytes, share)| {
                let share = share.grow_to(length.saturating_sub(free))?;
                bytes.extend_from_slice(&chunk);
                Some((bytes, share))
            });
        }
        kept.map(|(bytes, share)| (bytes.into(), share)).ok_or_else(|| Rejection::Busy.into())
    }
}

impl BodyShare<'_> {
    /// Enlarges the share, or releases it if there is no room.
    fn grow_to(mut self, bytes: usize) -> Option<Self> {
        let bodies = self.bodies;
        let more = bytes - self.bytes;
        if more > 0 {
            let mut used = bodies.used.lock();
            let of_address = used.by_address.get(&self.address).copied().unwrap_or(0) + more;
            if used.total + more > bodies.total_bytes || of_address > bodies.address_bytes {
                // Dropping the share takes the lock.
                drop(used);
                return None;
            }
            used.total += more;
            used.by_address.insert(self.address, of_address);
            self.bytes = bytes;
        }
        Some(self)
    }
}

impl Drop for BodyShare<'_> {
    fn drop(&mut self) {
        let mut used = self.bodies.used.lock();
        used.total -= self.bytes;
        let left = used.by_address.remove(&self.address).unwrap_or(0) - self.bytes;
        if left > 0 {
            used.by_address.insert(self.address, left);
        }
    }
}
