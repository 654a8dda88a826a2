//! Finds the caller of a request: by an API token, by a JWT of single sign-on, or by the explorer's session cookie.

use crate::api_monitor::{Credential, PortMonitor};
use crate::errors::ApiError;
use crate::explorer_pages::ExplorerPages;
use crate::forwarding::is_forwarded;
use crate::login_routes::Login;
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use quorate_access::audit::Actor;
use quorate_access::sso::{Identity, Sso};
use quorate_access::{
    ClientCertificate, Grant, LiveTokens, Lockout, Rights, ServerConfig, TokenRefusal, bearer_jwt,
    is_password,
};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::SystemTime;

/// The reason for rejecting a proxy's request on a port that is open only because it is on loopback.
const FORWARDED: &str = "the API is closed to requests that a proxy has forwarded, because the node has no credentials for its \
                         clients. Its operator must run `quorate token add`. To serve every client, set `rpc_open = true` or \
                         QUORATE_RPC_OPEN=true, and restart the node";

/// The kind of a server's port, which decides the credentials that it accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Port {
    /// The port of the native API. Only this one accepts the explorer's session cookie.
    Native,
    /// The port of an added JSON-RPC service, such as Ethereum's. Its URL path may be a credential, and must never be
    /// logged or echoed.
    Service,
    /// The port of the admin API, on which a login needs the right `admin`.
    Admin,
}

/// The credentials that one port accepts.
#[derive(Debug)]
pub(crate) struct Authenticator {
    pub(crate) port: Port,
    pub(crate) tokens: LiveTokens,
    /// Single sign-on, if it is configured. The port then serves no anonymous client.
    sso: Option<Sso>,
    /// The explorer's login, if browsers can log in on this port.
    pub(crate) login: Option<Login>,
    /// Set if the port rejects anonymous clients, or all clients, because the node's settings lack credentials.
    lockout: Option<Lockout>,
    /// Whether a forwarded request needs a token even if others do not.
    distrusts_proxies: bool,
    monitor: PortMonitor,
}

impl Authenticator {
    pub(crate) fn new(port: Port, tokens: LiveTokens, config: &ServerConfig, monitor: PortMonitor) -> Self {
        let distrusts_proxies = !config.is_open_to_proxies && !config.requires_certificates();
        Self {
            port,
            tokens,
            sso: config.sso.clone(),
            login: None,
            lockout: config.lockout.clone(),
            distrusts_proxies,
            monitor,
        }
    }

    /// Lets browsers log in to these pages, if single sign-on is configured for the explorer.
    pub(crate) fn offer_login(&mut self, pages: Arc<dyn ExplorerPages>) {
        let sso = self.sso.clone().filter(Sso::has_explorer_login);
        self.login = sso.map(|sso| Login { sso, pages, monitor: self.monitor.clone() });
    }

    /// Returns whether a path belongs to the login pages, which need no credential.
    pub(crate) fn is_public(&self, path: &str) -> bool {
        self.login.as_ref().is_some_and(|login| login.is_public(path))
    }

    /// Returns the caller's identity and permissions, and reports a refused credential. It adds the extensions that the
    /// login pages need to the request.
    pub(crate) async fn authenticate(
        &self,
        request: &mut Parts,
        address: Option<IpAddr>,
    ) -> Result<Grant, ApiError> {
        if let Some(Lockout::All(reason)) = &self.lockout {
            return Err(ApiError::unauthenticated(reason));
        }
        if let Some(login) = &self.login {
            request.extensions.insert(login.clone());
            if let Some(address) = address {
                request.extensions.insert(address);
            }
        }
        let header = self.authorization(request);
        let is_closed = self.sso.is_some()
            || self.lockout.is_some()
            || (self.distrusts_proxies && is_forwarded(&request.headers));
        let grant = match Grant::from_token(&self.tokens, header.as_deref(), is_closed, SystemTime::now()) {
            Ok(grant) => grant,
            Err(refusal) => match (self.sso.as_ref(), header.as_deref().and_then(bearer_jwt)) {
                (Some(sso), Some(jwt)) => self.by_jwt(sso, &jwt, address).await?,
                _ => self.by_browser(request, &refusal).ok_or_else(|| self.refuse(&refusal, address))?,
            },
        };
        let grant = with_private_rules(grant, header.as_deref());
        let certificate = request.extensions.get::<Option<ClientCertificate>>();
        Ok(grant.with_peer(address, certificate.and_then(Option::as_ref)))
    }

    /// Returns the request's `Authorization` header, or its equivalent for a credential in the URL path.
    fn authorization(&self, request: &Parts) -> Option<String> {
        let header = request.headers.get(AUTHORIZATION).and_then(|value| value.to_str().ok());
        let path = request.uri.path();
        // Wallets cannot send headers.
        let is_in_path = self.port == Port::Service && path != "/";
        header.map(str::to_owned).or_else(|| is_in_path.then(|| format!("Bearer {}", path.trim_matches('/'))))
    }

    async fn by_jwt(&self, sso: &Sso, jwt: &str, address: Option<IpAddr>) -> Result<Grant, ApiError> {
        match sso.verify(jwt).await {
            Ok(identity) => Ok(self.logged_in(sso, identity)),
            Err(refusal) => {
                self.monitor.refused(Credential::Sso, refusal.reason(), refusal.subject(), address);
                Err(ApiError::unauthenticated(&refusal))
            }
        }
    }

    /// Returns the grant of a browser that has a session cookie, or that is on its way to log in.
    fn by_browser(&self, request: &mut Parts, refusal: &TokenRefusal) -> Option<Grant> {
        let login = self.login.as_ref()?;
        if *refusal == TokenRefusal::Missing
            && let Some(identity) = login.sso.session(&request.method, &request.headers)
        {
            request.extensions.insert(identity.clone());
            let mut grant = self.logged_in(&login.sso, identity);
            grant.is_personal = true;
            return Some(grant);
        }
        login.is_public(request.uri.path()).then(|| Grant::nothing(&self.tokens))
    }

    fn logged_in(&self, sso: &Sso, identity: Identity) -> Grant {
        let actor = Actor::login(&identity.subject);
        let grant = if self.port == Port::Admin {
            let is_admin = identity.rights.admin && identity.rights.limit.is_none();
            let rights = Rights { expires: identity.rights.expires, ..Rights::new(is_admin, is_admin) };
            Grant::new(&self.tokens, &rights, actor)
        } else {
            Grant::new(&self.tokens, &identity.rights, actor)
        };
        let sso = sso.clone();
        grant.until(async move { sso.ended(&identity).await })
    }

    fn refuse(&self, refusal: &TokenRefusal, address: Option<IpAddr>) -> ApiError {
        let (credential, reason, name) = match refusal {
            TokenRefusal::Missing => (Credential::None, "missing", None),
            TokenRefusal::Unknown => (Credential::Token, "unknown", None),
            TokenRefusal::Expired(name) => (Credential::Token, "expired", Some(name.as_str())),
        };
        self.monitor.refused(credential, reason, name, address);
        let cause = match &self.lockout {
            // The two causes below mean that the node started without credentials. They end once it has a token.
            _ if self.tokens.are_required() => self.tokens.suspension(),
            Some(lockout) => Some(lockout.reason()),
            None => self.sso.is_none().then_some(FORWARDED),
        };
        cause.map_or(ApiError::Unauthenticated, |cause| ApiError::unauthenticated(&cause))
    }
}

/// Removes the rights to private data from a password or a cookie, because a browser sends those by itself.
fn with_private_rules(mut grant: Grant, header: Option<&str>) -> Grant {
    grant.private.has_token = header.is_some();
    if header.is_none_or(is_password) {
        grant.private.access = None;
    }
    grant
}
