//! The caller of one request and its permissions, which end when its credential is no longer valid.

use crate::account_limit::AccountLimit;
use crate::audit::Actor;
use crate::client_certificate::ClientCertificate;
use crate::live_tokens::LiveTokens;
use crate::permission::Allowed;
use crate::private_access::PrivateGrant;
use crate::rights::Rights;
use crate::tokens::{KnownToken, Tokens};
use futures::future::{BoxFuture, Shared};
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

/// How often an open stream counts as a use of its token, and notices a change of the system's clock.
const CHECK_EVERY: Duration = Duration::from_secs(60);

/// The reason why a request is not authenticated by an API token.
#[derive(Debug, PartialEq, Eq)]
pub enum TokenRefusal {
    /// The request has no `Authorization` header.
    Missing,
    /// The header has no token that the server accepts.
    Unknown,
    /// The token with this name has expired.
    Expired(String),
}

/// The caller of a request and its permissions, which hold until they are [withdrawn](Self::withdrawn).
#[derive(Clone, Debug)]
pub struct Grant {
    /// The permissions for the calls that do not concern private data.
    pub allowed: Allowed,
    /// The accounts to which the credential is limited, if it is. Such a credential is *narrow*.
    pub limit: Option<Arc<AccountLimit>>,
    /// Whether the caller may read `/metrics`.
    pub may_read_metrics: bool,
    /// The access to private data.
    pub private: PrivateGrant,
    /// Whether no cache may keep the response, because a browser's next user might have other rights.
    pub is_personal: bool,
    /// Whether the public permissions are those that the server gives to everyone.
    pub is_open: bool,
    /// The caller's identity for the audit log.
    pub actor: Actor,
    token: Option<Arc<KnownToken>>,
    expires: Option<SystemTime>,
    /// The futures that complete when the login or the client certificate is no longer valid.
    endings: Vec<Shared<BoxFuture<'static, ()>>>,
    tokens: LiveTokens,
}

impl Grant {
    /// Creates the grant of a caller with these rights, on the server that accepts `tokens`.
    #[must_use]
    pub fn new(tokens: &LiveTokens, rights: &Rights, actor: Actor) -> Self {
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
    #[must_use]
    pub fn nothing(tokens: &LiveTokens) -> Self {
        Self::new(tokens, &Rights::default(), Actor::default())
    }

    /// Authenticates a request by the API token in its `Authorization` header. With `is_closed`, the request needs a
    /// token even if the tokens leave public calls open.
    ///
    /// # Errors
    /// Fails if the request needs a token and has no valid one.
    pub fn from_token(
        live: &LiveTokens,
        header: Option<&str>,
        is_closed: bool,
        now: SystemTime,
    ) -> Result<Self, TokenRefusal> {
        let tokens = live.current.borrow().clone();
        let is_open = !is_closed && !tokens.are_required();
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
                live.note_use(token, now);
                let grant = Self::new(live, &token.rights, Actor::token(&token.name));
                Self { token: Some(Arc::clone(token)), ..grant }
            }
            Err(_) if is_open => Self::nothing(live),
            Err(refusal) => return Err(refusal),
        };
        if is_open {
            grant.allowed = Allowed { read: true, submit: true, narrow: false };
            grant.may_read_metrics = true;
            grant.is_open = true;
        }
        Ok(grant)
    }

    /// Makes the grant end when `ending` completes.
    #[must_use]
    pub fn until(mut self, ending: impl Future<Output = ()> + Send + 'static) -> Self {
        self.endings.push(ending.boxed().shared());
        self
    }

    /// Adds the client's address and certificate to the caller's identity. The grant ends with that certificate.
    #[must_use]
    pub fn with_peer(mut self, address: Option<IpAddr>, certificate: Option<&ClientCertificate>) -> Self {
        let name = certificate.map(|certificate| Arc::clone(&certificate.name));
        self.actor = self.actor.at(address).with_certificate(name);
        self.endings.extend(certificate.map(|certificate| certificate.refused.clone()));
        self
    }

    /// Waits until the request's token is removed, changed or expired, or its login or certificate has ended.
    pub async fn withdrawn(self) {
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
        (self.is_open && tokens.are_required())
            || self.token.as_ref().is_some_and(|token| tokens.by_hash.get(&token.hash) != Some(token))
    }

    /// Waits until the credential expires, and meanwhile counts the token as in use.
    async fn expired(&self) {
        loop {
            let now = SystemTime::now();
            let left = self.expires.map_or(CHECK_EVERY, |end| end.duration_since(now).unwrap_or_default());
            if left.is_zero() {
                return;
            }
            if let Some(token) = &self.token {
                self.tokens.note_use(token, now);
            }
            tokio::time::sleep(left.min(CHECK_EVERY)).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::permission::{Forbidden, Scope};
    use crate::tokens::Token;
    use quorate_types::OrganisationId;

    fn with_rights(rights: Rights) -> LiveTokens {
        LiveTokens::new(Tokens::default().with_rights(&Token::new("teller", "a", false, false), rights))
    }

    fn granted(live: &LiveTokens) -> Grant {
        Grant::from_token(live, Some("Bearer a"), false, SystemTime::now()).unwrap()
    }

    fn is_withdrawn(grant: &Grant) -> bool {
        grant.clone().withdrawn().now_or_never().is_some()
    }

    #[tokio::test]
    async fn a_grant_is_withdrawn_only_if_its_own_token_changes() {
        let teller = Token::new("teller", "a", true, true);
        let other = Token::new("other", "b", true, true);
        let live = LiveTokens::new(Tokens::default());
        let anonymous = Grant::from_token(&live, None, false, SystemTime::now()).unwrap();
        live.replace(Tokens::only(&[teller.clone(), other]));
        let grant = granted(&live);
        assert!(is_withdrawn(&anonymous));
        live.replace(Tokens::only(std::slice::from_ref(&teller)));
        assert!(!is_withdrawn(&grant));
        live.replace(Tokens::only(&[Token { submit: false, ..teller }]));
        assert!(is_withdrawn(&grant));
    }

    #[tokio::test]
    async fn an_expired_token_is_refused_and_ends_its_streams_without_opening_the_api() {
        let start = SystemTime::now();
        let end = start + Duration::from_millis(20);
        let live = with_rights(Rights { expires: Some(end), ..Rights::new(true, true) });
        Grant::from_token(&live, Some("Bearer a"), false, start).unwrap().withdrawn().await;
        assert!(SystemTime::now() >= end);
        let refusal = |header| Grant::from_token(&live, header, false, end).unwrap_err();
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
        assert_eq!(grant.allowed.check(Scope::Read), Err(Forbidden));
        assert_eq!(grant.allowed.check_narrowed(Scope::Read), Ok(()));
        assert_eq!(grant.allowed.check_narrowed(Scope::Submit), Err(Forbidden));
        assert!(!grant.may_read_metrics);
    }

    #[test]
    fn only_the_uses_of_current_tokens_are_kept() {
        let live = with_rights(Rights::new(true, false));
        let now = SystemTime::now();
        let times = || live.last_uses().into_values().collect::<Vec<_>>();
        assert!(Grant::from_token(&live, Some("Bearer b"), false, now).is_err());
        assert_eq!(times(), [None]);
        Grant::from_token(&live, Some("Bearer a"), false, now).unwrap();
        assert_eq!(times(), [Some(now)]);
        live.replace(Tokens::only(&[]));
        assert!(times().is_empty() && live.uses.lock().is_empty());
    }
}
