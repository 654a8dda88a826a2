//! Replaces the API tokens of a running server, and ends the streams whose credential is no longer valid.

use crate::audit::Actor;
use crate::client_certificate::ClientCertificate;
use crate::errors::ApiError;
use crate::permission::Allowed;
use crate::private_access::PrivateGrant;
use crate::rights::{AccountLimit, Rights};
use crate::tokens::{KnownToken, Tokens};
use axum::body::{Body, HttpBody};
use axum::http::HeaderValue;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::Response;
use futures::future::{BoxFuture, Shared};
use futures::stream::{self, FuturesUnordered};
use futures::{FutureExt, StreamExt};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};
use tokio::sync::watch;

/// How often an open stream counts as a use of its token, and notices a change of the system's clock.
const LOOK_EVERY: Duration = Duration::from_secs(60);

/// The API tokens that a running server accepts. A clone is another handle to the same server.
#[derive(Clone, Debug)]
pub struct LiveTokens {
    current: watch::Sender<Tokens>,
    /// The time of each token's latest use, by the token's hash.
    uses: Arc<Mutex<BTreeMap<String, SystemTime>>>,
}

/// The reason why a request is not authenticated by an API token.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum TokenRefusal {
    Missing,
    Unknown,
    /// The token with this name has expired.
    Expired(String),
}

impl LiveTokens {
    pub(crate) fn new(tokens: Tokens) -> Self {
        Self { current: watch::Sender::new(tokens), uses: Arc::default() }
    }

    /// Replaces the tokens for all later requests. Event streams, downloads and WebSocket connections end if their token
    /// is gone or has other permissions now. Other calls that are under way are completed.
    pub fn replace(&self, tokens: Tokens) {
        self.uses().retain(|hash, _| tokens.get(hash).is_some());
        self.current.send_replace(tokens);
    }

    /// Returns the hash of every current token in lower-case hex, with the time of its latest use since the server
    /// started. A token is in use as long as it has an open stream.
    #[must_use]
    pub fn last_uses(&self) -> BTreeMap<String, Option<SystemTime>> {
        let tokens = self.current.borrow().clone();
        let uses = self.uses();
        tokens.hashes().map(|hash| (hash.clone(), uses.get(hash).copied())).collect()
    }

    /// Returns whether the current tokens make calls that do not concern private data require a token.
    #[must_use]
    pub fn are_wanted(&self) -> bool {
        self.current.borrow().are_wanted()
    }

    /// Returns the reason why the tokens are [suspended](Tokens::suspended), if they are.
    pub(crate) fn suspension(&self) -> Option<&'static str> {
        self.current.borrow().suspension
    }

    fn uses(&self) -> MutexGuard<'_, BTreeMap<String, SystemTime>> {
        self.uses.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn note_use(&self, token: &KnownToken, now: SystemTime) {
        let mut uses = self.uses();
        if let Some(used) = uses.get_mut(&token.hash) {
            *used = now;
        } else {
            uses.insert(token.hash.clone(), now);
        }
    }

    /// Authenticates a request by the API token in its `Authorization` header. With `is_closed`, the request needs a
    /// token even if the tokens leave public calls open.
    pub(crate) fn grant(
        &self,
        header: Option<&str>,
        is_closed: bool,
        now: SystemTime,
    ) -> Result<Grant, TokenRefusal> {
        let tokens = self.current.borrow().clone();
        let is_open = !is_closed && !tokens.are_wanted();
        let token = match header.map(|header| tokens.find(header)) {
            None => Err(TokenRefusal::Missing),
            Some(None) => Err(TokenRefusal::Unknown),
            Some(Some(token)) if token.rights.is_expired(now) => {
                Err(TokenRefusal::Expired(token.name.clone()))
            }
            Some(Some(token)) => Ok(token),
        };
        let mut grant = match token {
            Ok(token) => {
                self.note_use(token, now);
                let grant = Grant::new(self, &token.rights, Actor::token(&token.name));
                Grant { token: Some(Arc::clone(token)), ..grant }
            }
            Err(_) if is_open => Grant::nothing(self),
            Err(refusal) => return Err(refusal),
        };
        if is_open {
            grant.allowed = Allowed { read: true, submit: true, narrow: false };
            grant.may_read_metrics = true;
            grant.is_open = true;
        }
        Ok(grant)
    }
}

/// The caller of a request and its permissions, which hold until they are [withdrawn](Self::withdrawn).
#[derive(Clone, Debug)]
pub(crate) struct Grant {
    pub(crate) allowed: Allowed,
    /// The accounts to which a narrow credential is limited.
    pub(crate) limit: Option<Arc<AccountLimit>>,
    pub(crate) may_read_metrics: bool,
    pub(crate) private: PrivateGrant,
    /// Whether no cache may keep the response, because a browser's next user might have other rights.
    is_personal: bool,
    /// Whether the public permissions are those that the server gives to everyone.
    is_open: bool,
    actor: Actor,
    token: Option<Arc<KnownToken>>,
    expires: Option<SystemTime>,
    /// The futures that complete when the login or the client certificate is no longer valid.
    endings: Vec<Shared<BoxFuture<'static, ()>>>,
    tokens: LiveTokens,
}

impl Grant {
    pub(crate) fn new(tokens: &LiveTokens, rights: &Rights, actor: Actor) -> Self {
        let narrow = rights.limit.is_some();
        Self {
            allowed: Allowed { read: rights.read, submit: rights.submit, narrow },
            limit: rights.limit.clone().map(Arc::new),
            may_read_metrics: !narrow && (rights.read || rights.metrics),
            private: PrivateGrant {
                access: rights.private.clone().filter(|_| !narrow).map(Arc::new),
                ..PrivateGrant::default()
            },
            is_personal: narrow,
            is_open: false,
            actor,
            token: None,
            expires: rights.expires,
            endings: Vec::new(),
            tokens: tokens.clone(),
        }
    }

    /// Creates the grant of an anonymous caller without any permission.
    pub(crate) fn nothing(tokens: &LiveTokens) -> Self {
        Self::new(tokens, &Rights::default(), Actor::default())
    }

    /// Makes the grant end when `ending` completes.
    pub(crate) fn until(mut self, ending: impl Future<Output = ()> + Send + 'static) -> Self {
        self.endings.push(ending.boxed().shared());
        self
    }

    /// Keeps the response out of every cache.
    pub(crate) fn personal(self) -> Self {
        Self { is_personal: true, ..self }
    }

    /// Adds the client's address and certificate to the caller's identity. The grant ends with that certificate.
    pub(crate) fn with_peer(
        mut self,
        address: Option<IpAddr>,
        certificate: Option<&ClientCertificate>,
    ) -> Self {
        let name = certificate.map(|certificate| Arc::clone(&certificate.name));
        self.actor = self.actor.at(address).with_certificate(name);
        self.endings.extend(certificate.map(|certificate| certificate.refused.clone()));
        self
    }

    /// Returns the caller's identity for the audit log.
    pub(crate) fn actor(&self) -> Actor {
        self.actor.clone()
    }

    /// Waits until the request's token is removed, changed or expired, or its login or certificate has ended.
    pub(crate) async fn withdrawn(self) {
        let changed = async {
            // The channel cannot close, because this grant holds a sender.
            let _ = self.tokens.current.subscribe().wait_for(|tokens| self.is_outdated(tokens)).await;
        };
        let mut endings: FuturesUnordered<_> = self.endings.iter().cloned().collect();
        tokio::select! {
            () = changed => {}
            () = self.expired() => {}
            Some(()) = endings.next() => {}
        }
    }

    fn is_outdated(&self, tokens: &Tokens) -> bool {
        (self.is_open && tokens.are_wanted())
            || self.token.as_ref().is_some_and(|token| tokens.get(&token.hash) != Some(token))
    }

    /// Waits until the credential expires, and meanwhile counts the token as in use.
    async fn expired(&self) {
        loop {
            let now = SystemTime::now();
            let left = self.expires.map_or(LOOK_EVERY, |end| end.duration_since(now).unwrap_or_default());
            if left.is_zero() {
                return;
            }
            if let Some(token) = &self.token {
                self.tokens.note_use(token, now);
            }
            tokio::time::sleep(left.min(LOOK_EVERY)).await;
        }
    }

    /// Keeps a response out of the caches that might give it to other callers, and makes a streamed body end when the
    /// grant is withdrawn.
    pub(crate) fn restrict(self, mut response: Response) -> Response {
        if self.is_personal {
            response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
        } else if !self.is_open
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
        response.map(|body| cut_off(body, self.withdrawn().boxed(), is_endless))
    }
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
    use crate::permission::Scope;
    use crate::tokens::Token;
    use quorate_types::OrganisationId;

    fn with_rights(rights: Rights) -> LiveTokens {
        LiveTokens::new(Tokens::default().with_rights(&Token::new("teller", "a", false, false), rights))
    }

    fn granted(live: &LiveTokens) -> Grant {
        live.grant(Some("Bearer a"), false, SystemTime::now()).unwrap()
    }

    fn is_withdrawn(grant: &Grant) -> bool {
        grant.clone().withdrawn().now_or_never().is_some()
    }

    fn caching(grant: Grant) -> HeaderValue {
        let cached = Response::builder().header(CACHE_CONTROL, "public, immutable").body(Body::empty());
        grant.restrict(cached.unwrap()).headers()[CACHE_CONTROL].clone()
    }

    #[tokio::test]
    async fn a_grant_is_withdrawn_only_if_its_own_token_changes() {
        let teller = Token::new("teller", "a", true, true);
        let other = Token::new("other", "b", true, true);
        let live = LiveTokens::new(Tokens::default());
        let anonymous = live.grant(None, false, SystemTime::now()).unwrap();
        assert_eq!(caching(anonymous.clone()), "public, immutable");
        live.replace(Tokens::only(&[teller.clone(), other]));
        let grant = granted(&live);
        assert!(is_withdrawn(&anonymous));
        live.replace(Tokens::only(std::slice::from_ref(&teller)));
        assert!(!is_withdrawn(&grant));
        assert_eq!(caching(grant.clone()), "private, immutable");
        live.replace(Tokens::only(&[Token { submit: false, ..teller }]));
        assert!(is_withdrawn(&grant));
    }

    #[tokio::test]
    async fn an_expired_token_is_refused_and_ends_its_streams_without_opening_the_api() {
        let start = SystemTime::now();
        let end = start + Duration::from_millis(20);
        let live = with_rights(Rights { expires: Some(end), ..Rights::new(true, true) });
        live.grant(Some("Bearer a"), false, start).unwrap().withdrawn().await;
        assert!(SystemTime::now() >= end);
        let refusal = |header| live.grant(header, false, end).unwrap_err();
        assert_eq!(refusal(Some("Bearer a")), TokenRefusal::Expired("teller".to_owned()));
        assert_eq!(
            [refusal(None), refusal(Some("Bearer b"))],
            [TokenRefusal::Missing, TokenRefusal::Unknown]
        );
    }

    #[test]
    fn a_narrow_token_passes_only_the_checks_that_expect_a_limit() {
        let limit = Some(AccountLimit::Organisation(OrganisationId([1; 32])));
        let grant = granted(&with_rights(Rights { limit, metrics: true, ..Rights::new(true, false) }));
        assert_eq!(grant.allowed.check(Scope::Read), Err(ApiError::Forbidden));
        assert_eq!(grant.allowed.check_narrowed(Scope::Read), Ok(()));
        assert_eq!(grant.allowed.check_narrowed(Scope::Submit), Err(ApiError::Forbidden));
        assert!(!grant.may_read_metrics);
        assert_eq!(caching(grant), "no-store");
    }

    #[tokio::test]
    async fn a_download_fails_when_its_token_is_removed() {
        let live = with_rights(Rights::new(true, false));
        let rows = stream::repeat_with(|| Ok::<_, std::io::Error>("row\n"));
        let response = granted(&live).restrict(Response::new(Body::from_stream(rows)));
        let mut chunks = response.into_body().into_data_stream();
        assert!(chunks.next().await.unwrap().is_ok());
        live.replace(Tokens::only(&[]));
        assert!(chunks.next().await.unwrap().is_err());
    }

    #[test]
    fn only_the_uses_of_current_tokens_are_kept() {
        let live = with_rights(Rights::new(true, false));
        let now = SystemTime::now();
        let times = || live.last_uses().into_values().collect::<Vec<_>>();
        assert!(live.grant(Some("Bearer b"), false, now).is_err());
        assert_eq!(times(), [None]);
        live.grant(Some("Bearer a"), false, now).unwrap();
        assert_eq!(times(), [Some(now)]);
        live.replace(Tokens::only(&[]));
        assert!(times().is_empty() && live.uses().is_empty());
    }
}
