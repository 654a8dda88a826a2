//! The larger body and the longer time that a request gets if its token may write private records.

use crate::body::incomplete;
use crate::errors::ApiError;
use crate::private_access::{PrivateGrant, PrivateRight};
use axum::body::Body;
use futures::StreamExt;
use quorate_rpc_types::Call;
use quorate_rpc_types::private::{PrivateImport, PrivatePut};
use quorate_types::private::CONTENTS_BYTES_MAX;
use quorate_types::rejection::Rejection;
use std::time::Duration;
use tokio::sync::{Semaphore, SemaphorePermit};

/// Maximum size of a request that writes private records. JSON needs up to six bytes to escape one byte of a
/// value.
pub(crate) const PRIVATE_BODY_BYTES_MAX: usize = 6 * CONTENTS_BYTES_MAX + 1024 * 1024;
/// Maximum bytes by which all requests in progress may together exceed the ordinary size limit.
const EXCESS_BYTES_MAX: usize = 64 * 1024 * 1024;
/// The additional time for writing a private record. The node's vault (record store) waits up to 31 s for the
/// other member organisations to fetch the largest record.
pub(crate) const WRITE_TIME: Duration = Duration::from_secs(25);

/// Returns whether a JSON-RPC method carries private records.
pub(crate) fn carries_records(method: &str) -> bool {
    [PrivatePut::METHOD, PrivateImport::METHOD].contains(&method)
}

/// Returns whether a request to this path may write private records.
pub(crate) fn may_write(grant: &PrivateGrant, path: &str) -> bool {
    matches!(path, "/" | "/v1/private/put" | "/v1/private/import")
        && grant.access.is_some()
        && grant.check(PrivateRight::Write, None).is_ok()
}

/// Returns whether the response to a request for this path may contain private data.
pub(crate) fn may_return_contents(grant: &PrivateGrant, path: &str) -> bool {
    path.starts_with("/v1/private/") || (path == "/" && grant.access.is_some())
}

/// The memory for request bodies beyond the ordinary size limit.
#[derive(Debug)]
pub(crate) struct LargeBodies(Semaphore);

impl Default for LargeBodies {
    fn default() -> Self {
        Self(Semaphore::new(EXCESS_BYTES_MAX))
    }
}

impl LargeBodies {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn large_bodies_share_a_memory_limit_that_small_ones_do_not_need() {
        let bodies = LargeBodies::default();
        let read = |bytes: usize| bodies.read(vec![0_u8; bytes].into(), 10, EXCESS_BYTES_MAX + 10);
        let largest = read(EXCESS_BYTES_MAX + 10).await.unwrap();
        assert!(read(10).await.is_ok());
        assert_eq!(read(11).await.err(), Some(Rejection::Busy.into()));
        drop(largest);
        assert!(read(11).await.is_ok());
        let error = read(EXCESS_BYTES_MAX + 11).await.err();
        assert_eq!(error, Some(ApiError::BodyTooLarge(EXCESS_BYTES_MAX + 10)));
    }
}
