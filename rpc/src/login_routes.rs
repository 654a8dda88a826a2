//! The routes of the explorer's login. They call the steps in [`quorate_access::sso`], and record each outcome in the audit log.

use crate::api_monitor::{Credential, PortMonitor};
use crate::errors::ApiError;
use crate::explorer_pages::ExplorerPages;
use axum::Router;
use axum::extract::{FromRequestParts, Query};
use axum::http::header::{ACCEPT, AUTHORIZATION, CACHE_CONTROL, REFERER, SET_COOKIE, WWW_AUTHENTICATE};
use axum::http::request::Parts;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{AppendHeaders, IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use quorate_access::audit::{Actor, Event};
use quorate_access::sso::{
    CALLBACK_PATH, Callback, Identity, LOGIN_PATH, LOGOUT_PATH, LoginError, LoginRedirect, LoginRequest,
    START_PATH, Sso, login_path,
};
use serde::Deserialize;
use std::net::IpAddr;
use std::sync::Arc;

/// The explorer's login on one port. The middleware adds it to the extensions of each request.
#[derive(Clone, Debug)]
pub(crate) struct Login {
    pub(crate) sso: Sso,
    pub(crate) pages: Arc<dyn ExplorerPages>,
    pub(crate) monitor: PortMonitor,
}

impl Login {
    /// Returns whether a path belongs to the login, and therefore needs no credential.
    pub(crate) fn is_public(&self, path: &str) -> bool {
        [LOGIN_PATH, START_PATH, CALLBACK_PATH, LOGOUT_PATH].contains(&path)
            || self.pages.is_login_stylesheet(path)
    }
}

/// Returns the response for a browser without a session, which would otherwise ask for a password. A page is redirected to
/// the login. Other clients get `None`.
pub(crate) fn without_session(request: &Parts) -> Option<Response> {
    let Parts { method, uri, headers, .. } = request;
    if headers.contains_key(AUTHORIZATION) {
        return None;
    }
    let accepted = headers.get(ACCEPT).and_then(|value| value.to_str().ok()).unwrap_or_default();
    if accepted.contains("text/html") && (uri.path() == "/" || uri.path().starts_with("/explorer")) {
        let page = uri.path_and_query().filter(|_| method.is_safe()).map_or("", |page| page.as_str());
        return Some(Redirect::to(&login_path(page)).into_response());
    }
    // A page's own requests get an error that opens no password prompt. `/` is left out, because JSON-RPC has its own
    // form of errors.
    (headers.contains_key(REFERER) && uri.path() != "/").then(|| {
        let mut response = ApiError::Unauthenticated.into_response();
        response.headers_mut().insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        response
    })
}

pub(crate) fn routes<S: Clone + Send + Sync + 'static>() -> Router<S> {
    Router::new()
        .route(LOGIN_PATH, get(login_page))
        .route(START_PATH, get(start))
        .route(CALLBACK_PATH, get(callback))
        .route(LOGOUT_PATH, post(logout))
}

/// The query parameters of all routes of the login.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Parameters {
    /// The page to open after the login.
    next: String,
    #[serde(flatten)]
    callback: Callback,
}

/// A request to a route of the login. The routes do not exist on a node without a login.
struct Visit {
    login: Login,
    request: LoginRequest,
    address: Option<IpAddr>,
    parameters: Parameters,
}

impl<S: Send + Sync> FromRequestParts<S> for Visit {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, ApiError> {
        let missing = || ApiError::UnknownMethod("login on this node".to_owned());
        let login = parts.extensions.get::<Login>().ok_or_else(missing)?;
        let address = parts.extensions.get::<IpAddr>().copied();
        let query = Query::<Parameters>::try_from_uri(&parts.uri);
        Ok(Self {
            login: login.clone(),
            request: LoginRequest::new(&login.sso, parts, address).ok_or_else(missing)?,
            address,
            parameters: query.map_err(|error| ApiError::BadParameters(error.body_text()))?.0,
        })
    }
}

impl Visit {
    /// Renders the login page. The link to the provider's logout contains a token, so the page is never cached.
    fn page(&self, message: &str, next: &str, provider_logout: Option<&str>) -> Response {
        let page = self.login.pages.login_page(message, &self.request.start_url(next), provider_logout);
        ([(CACHE_CONTROL, "no-store")], page).into_response()
    }

    /// Records a failed login, and explains it to the visitor.
    fn fail(&self, error: &LoginError, next: &str) -> Response {
        let status = match error {
            LoginError::WrongState => StatusCode::BAD_REQUEST,
            LoginError::DeniedByProvider(_) | LoginError::Token { .. } => StatusCode::FORBIDDEN,
            LoginError::ProviderUnavailable | LoginError::Busy => StatusCode::SERVICE_UNAVAILABLE,
            LoginError::CodeRefused(_) => StatusCode::BAD_GATEWAY,
            LoginError::NoRandomness => return ApiError::Internal.into_response(),
        };
        let (subject, provider_logout) = match error {
            LoginError::Token { refusal, provider_logout } => {
                (refusal.subject(), provider_logout.as_ref().map(|url| url.as_str()))
            }
            _ => (None, None),
        };
        self.login.monitor.refused(Credential::Sso, error.reason(), subject, self.address);
        (status, self.page(&format!("The login failed: {error}."), next, provider_logout)).into_response()
    }

    fn record(&self, event: &'static str, identity: &Identity) {
        self.login.monitor.note(Event::new(event).by(&Actor::login(&identity.subject).at(self.address)));
    }
}

async fn login_page(visit: Visit) -> Response {
    visit.page("This node requires a login.", &visit.parameters.next, None)
}

async fn start(visit: Visit) -> Response {
    let next = &visit.parameters.next;
    visit.request.start(next).await.map_or_else(|error| visit.fail(&error, next), redirect)
}

async fn callback(visit: Visit) -> Response {
    let callback = &visit.parameters.callback;
    let login = match visit.request.complete(callback).await {
        Ok(login) => login,
        Err(error) => return visit.fail(&error, &visit.request.requested_page(callback)),
    };
    if let Some(replaced) = &login.replaced {
        visit.record("logged_out", replaced);
    }
    visit.record("logged_in", &login.identity);
    redirect(login.redirect)
}

async fn logout(visit: Visit) -> Result<Response, ApiError> {
    let foreign =
        || ApiError::BadParameters("only the explorer's own pages can log a visitor out".to_owned());
    let logout = visit.request.log_out().ok_or_else(foreign)?;
    if let Some(identity) = &logout.identity {
        visit.record("logged_out", identity);
    }
    let provider_logout = logout.provider_logout.as_ref().map(|url| url.as_str());
    let page = visit.page("You have logged out.", "/explorer", provider_logout);
    Ok(([(SET_COOKIE, logout.cookie)], page).into_response())
}

fn redirect(LoginRedirect { url, cookies }: LoginRedirect) -> Response {
    let cookies = AppendHeaders(cookies.into_iter().map(|cookie| (SET_COOKIE, cookie)));
    (cookies, [(CACHE_CONTROL, "no-store")], Redirect::to(&url)).into_response()
}
