//! Applies a caller's permissions to a response: who may cache it, and for how long it may stream.

use crate::errors::ApiError;
use axum::body::{Body, HttpBody};
use axum::http::HeaderValue;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::Response;
use futures::future::BoxFuture;
use futures::{FutureExt, StreamExt, stream};
use quorate_access::Grant;

/// Keeps a response out of the caches that might give it to other callers, and makes a streamed body end when the
/// grant is withdrawn.
pub(crate) fn restrict(grant: Grant, mut response: Response) -> Response {
    // `is_personal` means that a browser's next user might have other rights. `is_open` means that the caller has the
    // permissions that the server gives to everyone.
    if grant.is_personal {
        response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    } else if !grant.is_open
        && let Some(caching) = response.headers_mut().get_mut(CACHE_CONTROL)
        && let Some(rest) = caching.as_bytes().strip_prefix(b"public")
        && let Ok(private) = HeaderValue::from_bytes(&[b"private", rest].concat())
    {
        *caching = private;
    }
    if HttpBody::size_hint(response.body()).exact().is_some() {
        return response;
    }
    let is_endless = response.headers().get(CONTENT_TYPE).is_some_and(|kind| kind == "text/event-stream");
    response.map(|body| cut_off(body, grant.withdrawn().boxed(), is_endless))
}

/// Ends a body when `withdrawn` completes. A download ends with an error, so that no client takes a part for the whole.
fn cut_off(body: Body, withdrawn: BoxFuture<'static, ()>, is_endless: bool) -> Body {
    let chunks = stream::unfold(Some((body.into_data_stream(), withdrawn)), move |state| async move {
        let (mut chunks, mut withdrawn) = state?;
        let next = tokio::select! {
            biased;
            () = &mut withdrawn => None,
            chunk = chunks.next() => Some(chunk?),
        };
        match next {
            Some(chunk) => Some((chunk, Some((chunks, withdrawn)))),
            None if is_endless => None,
            None => Some((Err(axum::Error::new(ApiError::Unauthenticated)), None)),
        }
    });
    Body::from_stream(chunks.fuse())
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_access::{AccountLimit, LiveTokens, Rights, Token, Tokens};
    use quorate_types::OrganisationId;
    use std::time::SystemTime;

    fn with_rights(rights: Rights) -> LiveTokens {
        LiveTokens::new(Tokens::default().with_rights(&Token::new("teller", "a", false, false), rights))
    }

    fn granted(live: &LiveTokens) -> Grant {
        Grant::from_token(live, Some("Bearer a"), false, SystemTime::now()).unwrap()
    }

    #[test]
    fn only_a_response_that_everybody_may_read_stays_in_shared_caches() {
        let caching = |live: LiveTokens| {
            let cached = Response::builder().header(CACHE_CONTROL, "public, immutable").body(Body::empty());
            restrict(granted(&live), cached.unwrap()).headers()[CACHE_CONTROL].clone()
        };
        assert_eq!(caching(LiveTokens::new(Tokens::default())), "public, immutable");
        assert_eq!(caching(with_rights(Rights::new(true, true))), "private, immutable");
        let limit = Some(AccountLimit::Organisation(OrganisationId([1; 32])));
        assert_eq!(caching(with_rights(Rights { limit, ..Rights::new(true, false) })), "no-store");
    }

    #[tokio::test]
    async fn a_download_fails_when_its_token_is_removed() {
        let live = with_rights(Rights::new(true, false));
        let rows = stream::repeat_with(|| Ok::<_, std::io::Error>("row\n"));
        let response = restrict(granted(&live), Response::new(Body::from_stream(rows)));
        let mut chunks = response.into_body().into_data_stream();
        assert!(chunks.next().await.unwrap().is_ok());
        live.replace(Tokens::only(&[]));
        assert!(chunks.next().await.unwrap().is_err());
    }
}
