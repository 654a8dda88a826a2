//! Replaces the API tokens of a running server, and ends the streams that the old tokens had opened.

use crate::errors::ApiError;
use crate::permission::Allowed;
#[cfg(feature = "v0_5")]
use crate::private_access::PrivateGrant;
use crate::tokens::Tokens;
use axum::body::Body;
use axum::http::HeaderValue;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::Response;
use futures::StreamExt;
use std::sync::Arc;
use tokio::sync::watch;

/// The API tokens that a running server accepts. A clone is another handle to the same server.
#[derive(Clone, Debug)]
pub struct LiveTokens(watch::Sender<Tokens>);

impl LiveTokens {
    pub(crate) fn new(tokens: Tokens) -> Self {
        Self(watch::Sender::new(tokens))
    }

    /// Replaces the tokens for all later requests. Event streams and WebSocket connections end if their token is gone or
    /// has other permissions now. Calls that are under way are completed.
    pub fn replace(&self, tokens: Tokens) {
        self.0.send_replace(tokens);
    }

    /// Authenticates a request by its `Authorization` header.
    pub(crate) fn grant(&self, header: Option<&str>) -> Result<Grant, ApiError> {
        let tokens = self.0.borrow();
        Ok(Grant {
            allowed: tokens.allow(header)?,
            #[cfg(feature = "v0_5")]
            private: PrivateGrant {
                access: tokens.private(header),
                has_token: header.is_some(),
                is_confidential: false,
            },
            header: header.map(Arc::from),
            tokens: self.clone(),
        })
    }
}

/// The permissions that a request was given, which hold until the server's API tokens change.
#[derive(Clone, Debug)]
pub(crate) struct Grant {
    pub(crate) allowed: Allowed,
    #[cfg(feature = "v0_5")]
    pub(crate) private: PrivateGrant,
    header: Option<Arc<str>>,
    tokens: LiveTokens,
}

impl Grant {
    /// Waits until the request's token no longer has exactly these permissions.
    pub(crate) async fn withdrawn(self) {
        let has_changed = |tokens: &Tokens| {
            #[cfg(feature = "v0_5")]
            if tokens.private(self.header.as_deref()) != self.private.access {
                return true;
            }
            tokens.allow(self.header.as_deref()) != Ok(self.allowed)
        };
        // The channel cannot close, because this grant holds a sender.
        let _ = self.tokens.0.subscribe().wait_for(has_changed).await;
    }

    /// Makes a stream of server-sent events end when the grant is withdrawn. Also keeps a response out of shared caches if
    /// tokens are required, which they may not have been when the server started.
    pub(crate) fn limit(self, mut response: Response) -> Response {
        if let Some(caching) = response.headers_mut().get_mut(CACHE_CONTROL)
            && let Some(rest) = caching.as_bytes().strip_prefix(b"public")
            && self.tokens.0.borrow().are_wanted()
            && let Ok(private) = HeaderValue::from_bytes(&[b"private", rest].concat())
        {
            *caching = private;
        }
        if response.headers().get(CONTENT_TYPE).is_none_or(|kind| kind != "text/event-stream") {
            return response;
        }
        response.map(|body| Body::from_stream(body.into_data_stream().take_until(self.withdrawn())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tokens::Token;
    use futures::FutureExt;

    #[test]
    fn a_grant_is_withdrawn_only_if_its_own_token_changes() {
        let (teller, other) = (Token::new("teller", "a", true, true), Token::new("other", "b", true, true));
        let live = LiveTokens::new(Tokens::default());
        let anonymous = live.grant(None).unwrap();
        live.replace(Tokens::only(&[teller.clone(), other]));
        let grant = live.grant(Some("Bearer a")).unwrap();
        let is_withdrawn = |grant: &Grant| grant.clone().withdrawn().now_or_never().is_some();
        assert!(is_withdrawn(&anonymous));
        live.replace(Tokens::only(std::slice::from_ref(&teller)));
        assert!(!is_withdrawn(&grant));

        let cached =
            Response::builder().header(CACHE_CONTROL, "public, immutable").body(Body::empty()).unwrap();
        assert_eq!(grant.clone().limit(cached).headers()[CACHE_CONTROL], "private, immutable");
        live.replace(Tokens::only(&[Token { submit: false, ..teller }]));
        assert!(is_withdrawn(&grant));
    }
}
