//! The steps of the explorer's login, which uses the authorization code flow with PKCE.
//!
//! The node stores nothing for a login that is under way, so strangers cannot fill its memory. The browser holds a secret in a
//! cookie, from which the state, the nonce and the code verifier are derived.

use crate::sso::authenticator::{ExplorerClient, Sso, TokenKind, url_encoded};
use crate::sso::cookies::Cookie;
use crate::sso::error::{JwtRefusal, LoginError};
use crate::sso::identity::Identity;
use crate::sso::provider::{blocking, shortened};
use crate::sso::sessions::Session;
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use http::request::Parts;
use http::{HeaderMap, Method};
use serde::Deserialize;
use sha2::{Digest, Sha256};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use url::Url;

/// The page for visitors without a session.
pub const LOGIN_PATH: &str = "/explorer/login";
/// The route that sends a browser to the provider.
pub const START_PATH: &str = "/explorer/login/start";
/// The route to which the provider sends a browser back.
pub const CALLBACK_PATH: &str = "/explorer/login/callback";
/// The route that ends a session.
pub const LOGOUT_PATH: &str = "/explorer/logout";

/// The time that a visitor has for logging in at the provider, in seconds.
const LOGIN_SECONDS: u64 = 900;
/// The length up to which the page of a visitor is remembered during the login, so that it fits into a cookie.
const PAGE_BYTES: usize = 2048;
/// The maximum length of an ID token in the link to the provider's logout, in bytes. Common web servers reject a URL of 8 KiB.
const HINT_BYTES_MAX: usize = 7 * 1024;
/// The page that a visitor sees after the login, if they have not asked for another.
const FIRST_PAGE: &str = "/explorer";

/// The query parameters with which the provider sends a browser back.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Callback {
    state: String,
    code: String,
    error: Option<String>,
}

/// The response that takes a browser to the next step of its login.
pub struct LoginRedirect {
    /// The absolute URL to open.
    pub url: String,
    /// The values of the `Set-Cookie` headers, which contain secrets.
    pub cookies: Vec<String>,
}

/// The result of a successful login.
pub struct CompletedLogin {
    /// The user of the new session.
    pub identity: Identity,
    /// The user of the browser's previous session, which has now ended.
    pub replaced: Option<Identity>,
    /// The redirect to the page that the visitor has asked for.
    pub redirect: LoginRedirect,
}

/// The result of a logout.
pub struct Logout {
    /// The user of the session that has ended, if there was one.
    pub identity: Option<Identity>,
    /// The URL at which the visitor can also log out at the provider. It may contain their ID token.
    pub provider_logout: Option<Url>,
    /// The value of the `Set-Cookie` header that deletes the session's cookie.
    pub cookie: String,
}

/// A browser's request to a route of the login.
pub struct LoginRequest {
    sso: Sso,
    client: Arc<ExplorerClient>,
    address: Option<IpAddr>,
    method: Method,
    headers: HeaderMap,
}

/// A login that is under way, as the value of its cookie. That is a secret and the encoded page to return to.
struct Attempt(String);

impl Attempt {
    fn new(page: &str) -> Result<Self, LoginError> {
        Ok(Self(format!("{}.{}", new_secret()?, BASE64_URL_SAFE_NO_PAD.encode(explorer_page(page)))))
    }

    fn page(&self) -> String {
        let page = self.0.split_once('.').and_then(|(_, page)| BASE64_URL_SAFE_NO_PAD.decode(page).ok());
        explorer_page(&String::from_utf8_lossy(&page.unwrap_or_default())).to_owned()
    }

    fn state(&self) -> String {
        self.derived("quorate explorer login state")
    }

    fn nonce(&self) -> String {
        self.derived("quorate explorer login nonce")
    }

    fn verifier(&self) -> String {
        self.derived("quorate explorer login code verifier")
    }

    fn derived(&self, purpose: &str) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(blake3::derive_key(purpose, self.0.as_bytes()))
    }
}

impl LoginRequest {
    /// Reads a request from `address`. Returns `None` if the explorer has no login.
    #[must_use]
    pub fn new(sso: &Sso, request: &Parts, address: Option<IpAddr>) -> Option<Self> {
        Some(Self {
            sso: sso.clone(),
            client: sso.0.explorer.clone()?,
            address,
            method: request.method.clone(),
            headers: request.headers.clone(),
        })
    }

    /// Returns the URL at which a login begins that leads to the page `next`.
    #[must_use]
    pub fn start_url(&self, next: &str) -> String {
        self.url(&format!("{START_PATH}?next={}", url_encoded(explorer_page(next))))
    }

    /// Begins a login that leads to the page `next`, and sends the browser to the provider.
    ///
    /// # Errors
    /// Fails if the provider is unavailable.
    pub async fn start(&self, next: &str) -> Result<LoginRedirect, LoginError> {
        let keys = &self.sso.0.keys;
        // A waiting request occupies one of the server's request permits, so a provider that hangs must not make all of
        // them wait.
        let published = match self.client.waiting.enter(self.address) {
            Some(_place) => keys.current_or_fetched(|published| published.authorization.is_some()).await,
            None => keys.current(),
        };
        let mut url = published.authorization.clone().ok_or(LoginError::ProviderUnavailable)?;
        let attempt = Attempt::new(next)?;
        url.query_pairs_mut()
            .append_pair("response_type", "code")
            .append_pair("client_id", &self.client.settings.client_id)
            .append_pair("redirect_uri", &self.url(CALLBACK_PATH))
            .append_pair("scope", &self.client.settings.scope)
            .append_pair("state", &attempt.state())
            .append_pair("nonce", &attempt.nonce())
            .append_pair("code_challenge", &BASE64_URL_SAFE_NO_PAD.encode(Sha256::digest(attempt.verifier())))
            .append_pair("code_challenge_method", "S256");
        let cookies = vec![self.client.site.set(Cookie::Login, &attempt.0, LOGIN_SECONDS)];
        Ok(LoginRedirect { url: url.into(), cookies })
    }

    /// Completes a login with the provider's response, and starts a session.
    ///
    /// # Errors
    /// Fails if this browser has not started the login, or if the provider issues no ID token that allows reading.
    pub async fn complete(&self, callback: &Callback) -> Result<CompletedLogin, LoginError> {
        let attempt = self.attempt(callback).ok_or(LoginError::WrongState)?;
        let jwt = self.id_token(&attempt, callback).await?;
        let identity = self.identify(&attempt, &jwt).await.map_err(|refusal| {
            let provider_logout = refusal.subject().and_then(|_| self.provider_logout(logout_hint(&jwt)));
            LoginError::Token { refusal, provider_logout: provider_logout.map(Box::new) }
        })?;
        let secret = new_secret()?;
        let ExplorerClient { sessions, site, settings, .. } = &*self.client;
        let replaced = self.end_session().map(|session| session.identity);
        sessions.start(&secret, identity.clone(), logout_hint(&jwt), SystemTime::now());
        let cookies =
            vec![site.set(Cookie::Session, &secret, settings.session_s), site.set(Cookie::Login, "", 0)];
        Ok(CompletedLogin {
            identity,
            replaced,
            redirect: LoginRedirect { url: self.url(&attempt.page()), cookies },
        })
    }

    /// Returns the page to which the login of a callback was meant to lead, so that the visitor can try again.
    #[must_use]
    pub fn requested_page(&self, callback: &Callback) -> String {
        self.attempt(callback).map_or_else(|| FIRST_PAGE.to_owned(), |attempt| attempt.page())
    }

    /// Ends the visitor's session if they have one. Returns `None` if a page of another site has caused the request.
    #[must_use]
    pub fn log_out(&self) -> Option<Logout> {
        if !self.client.site.is_intended(&self.method, &self.headers) {
            return None;
        }
        let (identity, hint) =
            self.end_session().map(|session| (session.identity, session.logout_hint)).unzip();
        Some(Logout {
            identity,
            provider_logout: self.provider_logout(hint.flatten()),
            cookie: self.client.site.set(Cookie::Session, "", 0),
        })
    }

    /// Returns the login that this browser has started, if the callback belongs to it.
    fn attempt(&self, callback: &Callback) -> Option<Attempt> {
        let attempt = Attempt(self.cookie(Cookie::Login)?.to_owned());
        (attempt.state() == callback.state).then_some(attempt)
    }

    fn cookie(&self, cookie: Cookie) -> Option<&str> {
        self.client.site.get(cookie, &self.method, &self.headers)
    }

    /// Returns the absolute URL of a path, because the cookies work only with the configured host name.
    fn url(&self, path: &str) -> String {
        format!("{}{path}", self.client.site.origin)
    }

    /// Returns the URL at which the visitor can end their session with the provider.
    fn provider_logout(&self, hint: Option<String>) -> Option<Url> {
        let mut url = self.sso.0.keys.current().logout.clone()?;
        url.query_pairs_mut()
            .append_pair("client_id", &self.client.settings.client_id)
            .extend_pairs(hint.map(|hint| ("id_token_hint", hint)));
        Some(url)
    }

    /// Exchanges the provider's code for an ID token.
    async fn id_token(&self, attempt: &Attempt, callback: &Callback) -> Result<String, LoginError> {
        if let Some(error) = &callback.error {
            return Err(LoginError::DeniedByProvider(shortened(error)));
        }
        let endpoint = self.sso.0.keys.current().token.clone().ok_or(LoginError::ProviderUnavailable)?;
        let place = self.client.waiting.enter(self.address).ok_or(LoginError::Busy)?;
        let mut form = vec![
            ("grant_type", "authorization_code".to_owned()),
            ("code", callback.code.clone()),
            ("redirect_uri", self.url(CALLBACK_PATH)),
            ("code_verifier", attempt.verifier()),
        ];
        let provider = self.sso.0.provider.clone();
        let authorization = self.client.authorization.clone();
        if authorization.is_none() {
            form.push(("client_id", self.client.settings.client_id.clone()));
        }
        let exchange = blocking(move || {
            let _place = place;
            provider.id_token(&endpoint, authorization.as_deref(), form)
        });
        exchange.await.map_err(LoginError::CodeRefused)
    }

    /// Verifies the ID token of a login, and returns the identity for its session.
    async fn identify(&self, attempt: &Attempt, jwt: &str) -> Result<Identity, JwtRefusal> {
        let settings = &self.client.settings;
        let token = self.sso.verified(jwt, TokenKind::Id { client_id: &settings.client_id }).await?;
        if token.claims.get("nonce").is_none_or(|nonce| *nonce != attempt.nonce()) {
            return Err(JwtRefusal::Nonce);
        }
        if token.claims.get("azp").is_some_and(|client| *client != settings.client_id) {
            return Err(JwtRefusal::Audience);
        }
        let mut identity = Identity::new(token, &self.sso.0.settings.rules)?;
        if !identity.rights.read {
            return Err(JwtRefusal::NoRights(identity.subject));
        }
        identity.rights.expires = Some(SystemTime::now() + Duration::from_secs(settings.session_s));
        Ok(identity)
    }

    fn end_session(&self) -> Option<Session> {
        self.client.sessions.end(self.cookie(Cookie::Session)?)
    }
}

/// Returns the path and query of the login page for a visitor who has asked for the page `next`.
#[must_use]
pub fn login_path(next: &str) -> String {
    format!("{LOGIN_PATH}?next={}", url_encoded(next))
}

/// Returns an ID token for the parameter `id_token_hint`, unless it is too long for a URL.
fn logout_hint(jwt: &str) -> Option<String> {
    (jwt.len() <= HINT_BYTES_MAX).then(|| jwt.to_owned())
}

fn new_secret() -> Result<String, LoginError> {
    let mut bytes = [0_u8; 32];
    getrandom::fill(&mut bytes).map_err(|error| {
        tracing::error!(%error, "cannot generate the secret of a login");
        LoginError::NoRandomness
    })?;
    Ok(BASE64_URL_SAFE_NO_PAD.encode(bytes))
}

/// Returns `path` if it is a page of the explorer, and otherwise the first page. A link can therefore send nobody to another
/// site through the login.
fn explorer_page(path: &str) -> &str {
    let is_page = path.strip_prefix(FIRST_PAGE).is_some_and(|rest| rest.starts_with(['/', '?']))
        && !path.starts_with(LOGIN_PATH)
        && path.len() <= PAGE_BYTES
        && path.bytes().all(|byte| byte.is_ascii_graphic());
    if is_page { path } else { FIRST_PAGE }
}
