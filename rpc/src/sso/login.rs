//! The routes of the explorer's login, which uses the authorization code flow with PKCE.
//!
//! The node stores nothing for a login that is under way, so strangers cannot fill its memory. The browser holds a secret in a
//! cookie, from which the state, the nonce and the code verifier are derived.

use crate::api_monitor::{Credential, PortMonitor};
use crate::audit::{Actor, Event};
use crate::errors::ApiError;
use crate::sso::authenticator::{
    CALLBACK, ExplorerClient, LOGIN, LOGOUT, START, Sso, TokenKind, url_encoded,
};
use crate::sso::cookies::Cookie;
use crate::sso::error::Refusal;
use crate::sso::identity::Identity;
use crate::sso::provider::{blocking, shortened};
use axum::Router;
use axum::extract::{FromRequestParts, Query, Request};
use axum::http::header::{CACHE_CONTROL, SET_COOKIE};
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method, StatusCode};
use axum::middleware::Next;
use axum::response::{AppendHeaders, IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use serde::Deserialize;
use sha2::{Digest, Sha256};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use url::Url;

/// The time that a visitor has for logging in at the provider, in seconds.
const LOGIN_SECONDS: u64 = 900;
/// The length up to which the page of a visitor is remembered during the login, so that it fits into a cookie.
const PAGE_BYTES: usize = 2048;
/// The maximum length of an ID token in the link to the provider's logout, in bytes. Common web servers reject a URL of 8 KiB.
const HINT_BYTES_MAX: usize = 7 * 1024;
/// The page that a visitor sees after the login, if they have not asked for another.
const FIRST_PAGE: &str = "/explorer";

pub(crate) fn routes<S: Clone + Send + Sync + 'static>() -> Router<S> {
    Router::new()
        .route(LOGIN, get(invite))
        .route(START, get(start))
        .route(CALLBACK, get(callback))
        .route(LOGOUT, post(logout))
}

/// Makes the explorer's pages show the name of a visitor who has logged in.
pub(crate) async fn show_visitor(request: Request, next: Next) -> Response {
    let name = request.extensions().get::<Identity>().map(|identity| Arc::clone(&identity.name));
    match name {
        Some(name) => quorate_explorer::login::as_visitor(name, next.run(request)).await,
        None => next.run(request).await,
    }
}

/// The query parameters of all routes of the login.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Parameters {
    next: String,
    state: String,
    code: String,
    error: Option<String>,
}

/// A request to a route of the login. The routes do not exist on a node without a login.
struct Visit {
    sso: Sso,
    client: Arc<ExplorerClient>,
    monitor: PortMonitor,
    address: Option<IpAddr>,
    method: Method,
    headers: HeaderMap,
    parameters: Parameters,
}

impl<S: Send + Sync> FromRequestParts<S> for Visit {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, ApiError> {
        let missing = || ApiError::UnknownMethod("login on this node".to_owned());
        let sso = parts.extensions.get::<Sso>().ok_or_else(missing)?;
        let query = Query::<Parameters>::try_from_uri(&parts.uri);
        Ok(Self {
            sso: sso.clone(),
            client: sso.0.explorer.clone().ok_or_else(missing)?,
            monitor: parts.extensions.get::<PortMonitor>().cloned().unwrap_or_default(),
            address: parts.extensions.get::<IpAddr>().copied(),
            method: parts.method.clone(),
            headers: parts.headers.clone(),
            parameters: query.map_err(|error| ApiError::BadParameters(error.body_text()))?.0,
        })
    }
}

/// A login that is under way, as the value of its cookie. That is a secret and the encoded page to return to.
struct Attempt(String);

impl Attempt {
    fn new(page: &str) -> Result<Self, ApiError> {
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

/// The reason why a login failed.
enum Failure {
    /// The reason, and the ID token that was refused.
    Token(Refusal, String),
    /// The status of the page, the reason for the audit log, and the message for the visitor.
    Other(StatusCode, &'static str, String),
}

impl Visit {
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

    /// Renders the login page, with a link to `logout` if there is one. That link contains a token, so the page is never cached.
    async fn page(&self, message: &str, next: &str, logout: Option<Url>) -> Response {
        let start = self.url(&format!("{START}?next={}", url_encoded(explorer_page(next))));
        let page = quorate_explorer::login::page(message, &start, logout.as_ref().map(Url::as_str)).await;
        ([(CACHE_CONTROL, "no-store")], page).into_response()
    }

    /// Records a failed login, and explains it to the visitor.
    async fn fail(&self, failure: Failure, next: &str) -> Response {
        let (status, reason, subject, message) = match &failure {
            Failure::Token(refusal, _) => {
                (StatusCode::FORBIDDEN, refusal.reason(), refusal.subject(), refusal.to_string())
            }
            Failure::Other(status, reason, message) => (*status, *reason, None, message.clone()),
        };
        self.monitor.refused(Credential::Sso, reason, subject, self.address);
        let logout = match &failure {
            // A user without rights may want to log in under another name.
            Failure::Token(_, jwt) if subject.is_some() => self.provider_logout(logout_hint(jwt)),
            _ => None,
        };
        let page = self.page(&format!("The login failed: {message}."), next, logout).await;
        (status, page).into_response()
    }

    /// Exchanges the provider's code for an ID token.
    async fn id_token(&self, attempt: &Attempt) -> Result<String, Failure> {
        if let Some(error) = &self.parameters.error {
            let message = format!("the identity provider returned the error {:?}", shortened(error));
            return Err(Failure::Other(StatusCode::FORBIDDEN, "denied_by_provider", message));
        }
        let endpoint = self.sso.0.keys.current().token.clone().ok_or_else(unavailable)?;
        let place = self.client.waiting.enter(self.address).ok_or_else(|| {
            let message = "too many logins are under way. Try again shortly".to_owned();
            Failure::Other(StatusCode::SERVICE_UNAVAILABLE, "busy", message)
        })?;
        let mut form = vec![
            ("grant_type", "authorization_code".to_owned()),
            ("code", self.parameters.code.clone()),
            ("redirect_uri", self.url(CALLBACK)),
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
        exchange
            .await
            .map_err(|error| Failure::Other(StatusCode::BAD_GATEWAY, "code_refused", error.to_string()))
    }

    /// Verifies the ID token of a login, and returns the identity for its session.
    async fn identify(&self, attempt: &Attempt, jwt: &str) -> Result<Identity, Refusal> {
        let settings = &self.client.settings;
        let token = self.sso.verified(jwt, TokenKind::Id { client_id: &settings.client_id }).await?;
        if token.claims.get("nonce").is_none_or(|nonce| *nonce != attempt.nonce()) {
            return Err(Refusal::Nonce);
        }
        if token.claims.get("azp").is_some_and(|client| *client != settings.client_id) {
            return Err(Refusal::Audience);
        }
        let mut identity = Identity::new(token, &self.sso.0.settings.rules)?;
        if !identity.rights.read {
            return Err(Refusal::NoRights(identity.subject));
        }
        identity.rights.expires = Some(SystemTime::now() + Duration::from_secs(settings.session_s));
        Ok(identity)
    }

    /// Ends the visitor's session if they have one, and returns its hint for the provider's logout.
    fn end_session(&self) -> Option<String> {
        let session = self.client.sessions.end(self.cookie(Cookie::Session)?)?;
        self.record("logged_out", &session.identity);
        session.logout_hint
    }

    fn record(&self, event: &'static str, identity: &Identity) {
        self.monitor.note(Event::new(event).by(&Actor::login(&identity.subject).at(self.address)));
    }
}

async fn invite(visit: Visit) -> Response {
    visit.page("This node requires a login.", &visit.parameters.next, None).await
}

async fn start(visit: Visit) -> Result<Response, ApiError> {
    let keys = &visit.sso.0.keys;
    // A waiting request occupies one of the server's places, so a provider that hangs must not make all of them wait.
    let published = match visit.client.waiting.enter(visit.address) {
        Some(_place) => keys.current_or_fetched(|published| published.authorization.is_some()).await,
        None => keys.current(),
    };
    let Some(mut url) = published.authorization.clone() else {
        return Ok(visit.fail(unavailable(), &visit.parameters.next).await);
    };
    let attempt = Attempt::new(&visit.parameters.next)?;
    url.query_pairs_mut()
        .append_pair("response_type", "code")
        .append_pair("client_id", &visit.client.settings.client_id)
        .append_pair("redirect_uri", &visit.url(CALLBACK))
        .append_pair("scope", &visit.client.settings.scope)
        .append_pair("state", &attempt.state())
        .append_pair("nonce", &attempt.nonce())
        .append_pair("code_challenge", &BASE64_URL_SAFE_NO_PAD.encode(Sha256::digest(attempt.verifier())))
        .append_pair("code_challenge_method", "S256");
    Ok(redirect(url.as_str(), [visit.client.site.set(Cookie::Login, &attempt.0, LOGIN_SECONDS)]))
}

async fn callback(visit: Visit) -> Result<Response, ApiError> {
    let attempt = visit.cookie(Cookie::Login).map(|value| Attempt(value.to_owned()));
    let Some(attempt) = attempt.filter(|attempt| attempt.state() == visit.parameters.state) else {
        let message = "it took too long, or it was not started in this browser tab. Log in again".to_owned();
        return Ok(visit
            .fail(Failure::Other(StatusCode::BAD_REQUEST, "wrong_state", message), FIRST_PAGE)
            .await);
    };
    let jwt = match visit.id_token(&attempt).await {
        Ok(jwt) => jwt,
        Err(failure) => return Ok(visit.fail(failure, &attempt.page()).await),
    };
    let identity = match visit.identify(&attempt, &jwt).await {
        Ok(identity) => identity,
        Err(refusal) => return Ok(visit.fail(Failure::Token(refusal, jwt), &attempt.page()).await),
    };
    let secret = new_secret()?;
    visit.end_session();
    visit.record("logged_in", &identity);
    let client = &visit.client;
    client.sessions.start(&secret, identity, logout_hint(&jwt), SystemTime::now());
    let session = client.site.set(Cookie::Session, &secret, client.settings.session_s);
    Ok(redirect(&visit.url(&attempt.page()), [session, client.site.set(Cookie::Login, "", 0)]))
}

async fn logout(visit: Visit) -> Result<Response, ApiError> {
    if !visit.client.site.is_intended(&visit.method, &visit.headers) {
        return Err(ApiError::BadParameters(
            "only the explorer's own pages can log a visitor out".to_owned(),
        ));
    }
    let logout = visit.provider_logout(visit.end_session());
    let page = visit.page("You have logged out.", FIRST_PAGE, logout).await;
    Ok(([(SET_COOKIE, visit.client.site.set(Cookie::Session, "", 0))], page).into_response())
}

/// Returns an ID token for the parameter `id_token_hint`, unless it is too long for a URL.
fn logout_hint(jwt: &str) -> Option<String> {
    (jwt.len() <= HINT_BYTES_MAX).then(|| jwt.to_owned())
}

fn redirect<const N: usize>(url: &str, cookies: [String; N]) -> Response {
    let cookies = AppendHeaders(cookies.map(|cookie| (SET_COOKIE, cookie)));
    (cookies, [(CACHE_CONTROL, "no-store")], Redirect::to(url)).into_response()
}

fn unavailable() -> Failure {
    let message = "the node cannot reach the identity provider, or the provider offers no login over HTTPS. Try again later";
    Failure::Other(StatusCode::SERVICE_UNAVAILABLE, Refusal::NoKeys.reason(), message.to_owned())
}

fn new_secret() -> Result<String, ApiError> {
    let mut bytes = [0_u8; 32];
    getrandom::fill(&mut bytes).map_err(|error| {
        tracing::error!(%error, "cannot generate the secret of a login");
        ApiError::Internal
    })?;
    Ok(BASE64_URL_SAFE_NO_PAD.encode(bytes))
}

/// Returns `path` if it is a page of the explorer, and otherwise the first page. A link can therefore send nobody to another
/// site through the login.
fn explorer_page(path: &str) -> &str {
    let is_page = path.strip_prefix(FIRST_PAGE).is_some_and(|rest| rest.starts_with(['/', '?']))
        && !path.starts_with(LOGIN)
        && path.len() <= PAGE_BYTES
        && path.bytes().all(|byte| byte.is_ascii_graphic());
    if is_page { path } else { FIRST_PAGE }
}
