//! The larger body and the longer time that a request gets if its token may write private records.

use quorate_access::{PrivateGrant, PrivateRight};
use quorate_rpc_types::Call;
use quorate_rpc_types::private::{PrivateImport, PrivatePut};
use quorate_types::private::CONTENTS_BYTES_MAX;
use std::time::Duration;

/// Maximum size of a request that writes private records. JSON needs up to six bytes to escape one byte of a
/// value.
pub(crate) const PRIVATE_BODY_BYTES_MAX: usize = 6 * CONTENTS_BYTES_MAX + 1024 * 1024;
/// Maximum bytes by which all requests in progress may together exceed the ordinary size limit.
pub(crate) const EXCESS_BYTES_MAX: usize = 64 * 1024 * 1024;
/// The time that writing a private record gets on top of the ordinary limit of a request, which is 20 s by default. The
/// node's vault (record store) waits up to 31 s for the other member organisations to fetch the largest record.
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::body::LargeBodies;
    use crate::errors::ApiError;
    use quorate_types::rejection::Rejection;

    #[tokio::test]
    async fn large_bodies_share_a_memory_limit_that_small_ones_do_not_need() {
        let bodies = LargeBodies::new(EXCESS_BYTES_MAX, EXCESS_BYTES_MAX);
        let read = |bytes: usize| bodies.read(None, vec![0_u8; bytes].into(), 10, EXCESS_BYTES_MAX + 10);
        let largest = read(EXCESS_BYTES_MAX + 10).await.unwrap();
        assert!(read(10).await.is_ok());
        assert_eq!(read(11).await.err(), Some(Rejection::Busy.into()));
        drop(largest);
        assert!(read(11).await.is_ok());
        let error = read(EXCESS_BYTES_MAX + 11).await.err();
        assert_eq!(error, Some(ApiError::BodyTooLarge(EXCESS_BYTES_MAX + 10)));
    }
}
