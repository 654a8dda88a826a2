//! The checks that every request except a probe (`probes.rs`) passes first: host name, origin,
//! rate, credential (`authentication.rs`), body size, concurrency and timeout.

use crate::api_monitor::PortMonitor;
use crate::authentication::{Authenticator, Port};
use crate::body::{BodyShare, LargeBodies};
use crate::connections::{Connection, ResponseReservation};
use crate::errors::ApiError;
use crate::forwarding::{has_tls_before_proxy, is_confidential};
use crate::private_requests::{self, EXCESS_BYTES_MAX, PRIVATE_BODY_BYTES_MAX, WRITE_TIME};
use crate::restricted_response::restrict;
use crate::time_limit::TimeLimit;
use crate::{json_rpc_transport, login_routes, probes};
use axum::body::{Body, HttpBody, to_bytes};
use axum::extract::{DefaultBodyLimit, Request, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, Uri, Version, header, request};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use governor::{DefaultKeyedRateLimiter, Quota, RateLimiter};
use quorate_access::{Grant, LiveTokens, Scope, ServerConfig, client_network, is_password};
use quorate_types::rejection::Rejection;
use std::any::Any;
use std::net::{IpAddr, SocketAddr};
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;
use tower_http::cors::{AllowOrigin, Any as AnyOf, CorsLayer};

/// The remote address of a connection.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Client(pub(crate) SocketAddr);

/// The header in which a browser sends the last event id when it reconnects to an event stream.
const LAST_EVENT_ID: HeaderName = HeaderName::from_static("last-event-id");

/// The schemes of the origins of browser extensions.
const EXTENSION_SCHEMES: [&str; 3] = ["chrome-extension", "moz-extension", "safari-web-extension"];

/// The size up to which a response does not count towards the memory budget, because it fits into the socket
/// buffers.
const UNCOUNTED_BYTES_MAX: usize = 4 * 1024;

/// The size up to which a request body needs no share of the memory for bodies, so that payments always find room.
const SMALL_BODY_BYTES: usize = 8 * 1024;

/// The access checks and limits that the middleware applies to requests.
#[derive(Debug)]
pub(crate) struct Guard {
    request_permits: Semaphore,
    body_bytes_max: usize,
    /// The memory for ordinary request bodies, if it is limited.
    bodies: Option<LargeBodies>,
    timeout: Duration,
    names: AllowedHosts,
    pub(crate) authenticator: Authenticator,
    pub(crate) monitor: PortMonitor,
    rate: Option<DefaultKeyedRateLimiter<IpAddr>>,
    has_tls: bool,
    /// The separate memory for the large bodies of requests that write private records.
    private_bodies: LargeBodies,
}

/// The accepted host names of the server, and the origins of the web pages that may use it.
#[derive(Clone, Debug)]
struct AllowedHosts {
    hosts: Arc<[String]>,
    origins: Arc<[String]>,
    /// Whether browser extensions are accepted, as wallets need. No web page can send their origins.
    allows_extensions: bool,
}

impl AllowedHosts {
    /// Checks a `Host` header to prevent DNS rebinding. IP addresses and localhost are always accepted. Any
    /// other name must be configured, with or without its port.
    fn has_host(&self, host: &str) -> bool {
        let name = without_port(host);
        is_local(name)
            || name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
            || self
                .hosts
                .iter()
                .any(|known| known.eq_ignore_ascii_case(name) || known.eq_ignore_ascii_case(host))
    }

    fn has_origin(&self, origin: &str, host: Option<&str>) -> bool {
        let (scheme, authority) = origin.split_once("://").unwrap_or_default();
        is_local(without_port(authority))
            || (self.allows_extensions && EXTENSION_SCHEMES.contains(&scheme))
            || host.is_some_and(|host| host.eq_ignore_ascii_case(authority))
            || self.origins.iter().any(|known| known == origin || known == "*")
    }
}

/// Removes the port and the trailing dot of a fully qualified name from a `Host` header.
fn without_port(host: &str) -> &str {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => name,
        _ => host,
    };
    name.strip_suffix('.').unwrap_or(name)
}

fn is_local(name: &str) -> bool {
    ["localhost", "127.0.0.1", "[::1]"].iter().any(|local| name.eq_ignore_ascii_case(local))
}

fn text(headers: &HeaderMap, name: header::HeaderName) -> Option<&str> {
    headers.get(name).and_then(|value| value.to_str().ok())
}

fn host<'a>(headers: &'a HeaderMap, uri: &'a Uri) -> Option<&'a str> {
    uri.authority().map(|authority| authority.as_str()).or_else(|| text(headers, header::HOST))
}

impl Guard {
    pub(crate) fn new(config: &ServerConfig, port: Port, tokens: LiveTokens, monitor: PortMonitor) -> Self {
        let rate = NonZeroU32::new(config.requests_per_second);
        let rate = rate.map(|rate| RateLimiter::keyed(Quota::per_second(rate)));
        // One address may use half of the memory for bodies, and the largest body always fits into that half.
        let half = config.body_memory_bytes.map(|bytes| (bytes / 2).max(config.body_bytes_max));
        Self {
            request_permits: Semaphore::new(config.requests_max),
            body_bytes_max: config.body_bytes_max,
            bodies: half.map(|half| LargeBodies::new(half.saturating_mul(2), half)),
            timeout: config.request_timeout,
            names: AllowedHosts {
                hosts: config.hosts.clone().into(),
                origins: config.origins.clone().into(),
                allows_extensions: port == Port::Service,
            },
            authenticator: Authenticator::new(port, tokens, config, monitor.clone()),
            monitor,
            rate,
            has_tls: config.tls.is_some(),
            private_bodies: LargeBodies::new(EXCESS_BYTES_MAX, EXCESS_BYTES_MAX),
        }
    }

    /// Returns whether the port serves an added JSON-RPC service, such as Ethereum's, instead of Quorate's own API.
    fn is_service(&self) -> bool {
        self.authenticator.port == Port::Service
    }

    /// Removes addresses without recent requests from the rate limiter.
    pub(crate) fn evict_idle_addresses(&self) {
        if let Some(rate) = &self.rate {
            rate.retain_recent();
        }
    }

    /// Rejects a request whose `Content-Length` exceeds the limit, before any of the body is read. The
    /// extractors apply the same limit to a body without that header.
    fn check_length(&self, request: &request::Parts, grant: Option<&Grant>) -> Result<(), ApiError> {
        let limit = match grant {
            Some(grant) if self.may_write_records(&request.uri, grant) => self.private_body_bytes_max(),
            _ => self.body_bytes_max,
        };
        match text(&request.headers, header::CONTENT_LENGTH).and_then(|text| text.parse::<u64>().ok()) {
            Some(length) if length > limit as u64 => Err(ApiError::BodyTooLarge(limit)),
            _ => Ok(()),
        }
    }

    fn may_write_records(&self, uri: &Uri, grant: &Grant) -> bool {
        !self.is_service() && private_requests::may_write(&grant.private, uri.path())
    }

    fn private_body_bytes_max(&self) -> usize {
        PRIVATE_BODY_BYTES_MAX.max(self.body_bytes_max)
    }

    /// Runs a request within its limits on size and time.
    async fn run(&self, mut request: Request, next: Next) -> Result<Response, ApiError> {
        let time_limit = TimeLimit::default();
        request.extensions_mut().insert(time_limit.clone());
        if request.extensions().get().is_some_and(|grant| self.may_write_records(request.uri(), grant)) {
            let run = async {
                let limit = self.private_body_bytes_max();
                let body = std::mem::take(request.body_mut());
                let (body, _memory) =
                    self.private_bodies.read(None, body, self.body_bytes_max, limit).await?;
                *request.body_mut() = body;
                DefaultBodyLimit::max(limit).apply(&mut request);
                Ok(next.run(request).await)
            };
            return time_limit.enforce(self.timeout + WRITE_TIME, run).await?;
        }
        DefaultBodyLimit::max(self.body_bytes_max).apply(&mut request);
        let run = async {
            let _memory = self.reserve_body(&mut request).await?;
            Ok(next.run(request).await)
        };
        time_limit.enforce(self.timeout, run).await?
    }

    /// Reads a body that may be large, and returns its share of the memory for bodies.
    async fn reserve_body(&self, request: &mut Request) -> Result<Option<BodyShare<'_>>, ApiError> {
        let is_small =
            request.body().size_hint().upper().is_some_and(|bytes| bytes <= SMALL_BODY_BYTES as u64);
        let Some(bodies) = self.bodies.as_ref().filter(|_| !is_small) else { return Ok(None) };
        let body = std::mem::take(request.body_mut());
        let address = request.extensions().get().map(|Client(client)| client_network(client.ip()));
        let (body, memory) = bodies.read(address, body, SMALL_BODY_BYTES, self.body_bytes_max).await?;
        *request.body_mut() = body;
        Ok(Some(memory))
    }

    /// Checks the host name, the origin and the rate, which need no credential.
    fn admit(&self, request: &request::Parts, address: Option<IpAddr>) -> Result<(), ApiError> {
        let headers = &request.headers;
        let host = host(headers, &request.uri);
        // With two `Host` headers, a proxy and this server could each use a different one.
        let hosts = headers.get_all(header::HOST).iter().count();
        if hosts > 1 || (host.is_none() && request.version == Version::HTTP_11) {
            return Err(ApiError::BadParameters(format!(
                "the request must have exactly one Host header, but it has {hosts}"
            )));
        }
        if let Some(name) = host.filter(|host| !self.names.has_host(host)) {
            return Err(ApiError::HostRefused(shortened(without_port(name))));
        }
        if let Some(origin) = headers.get(header::ORIGIN) {
            let origin = origin.to_str().unwrap_or_default();
            if !self.names.has_origin(origin, host) {
                return Err(ApiError::OriginRefused(shortened(origin)));
            }
        }
        if let (Some(rate), Some(address)) = (&self.rate, address)
            && rate.check_key(&client_network(address)).is_err()
        {
            return Err(ApiError::RateLimited);
        }
        Ok(())
    }

    async fn check(&self, request: &mut request::Parts) -> Result<Grant, ApiError> {
        let address = request.extensions.get().map(|Client(client)| client.ip());
        self.admit(request, address)?;
        let grant = self.authenticator.authenticate(request, address).await;
        let headers = &request.headers;
        let grant = grant.map(|mut grant| {
            grant.private.is_confidential = is_confidential(self.has_tls, address, headers);
            grant
        });
        self.check_length(request, grant.as_ref().ok())?;
        let grant = grant?;
        // Browsers attach Basic credentials automatically, whichever page causes the request.
        if let Some(origin) = text(headers, header::ORIGIN)
            && text(headers, header::AUTHORIZATION).is_some_and(is_password)
            && host(headers, &request.uri).is_none_or(|host| !origin.ends_with(&format!("://{host}")))
        {
            return Err(ApiError::OriginRefused(shortened(origin)));
        }
        Ok(grant)
    }

    /// Checks the permission for the metrics and the explorer. All other routes check their own.
    fn authorise(&self, path: &str, grant: &Grant) -> Result<(), ApiError> {
        if path == "/metrics" && !grant.may_read_metrics {
            return Err(ApiError::Forbidden);
        }
        if path.starts_with("/explorer") && !self.authenticator.is_public(path) {
            grant.allowed.check_narrowed(Scope::Read)?;
        }
        Ok(())
    }

    /// Replaces the error that makes a browser ask for a token as a password, if the network could read that password.
    fn without_unsafe_prompt(&self, request: &request::Parts, error: ApiError) -> ApiError {
        if error != ApiError::Unauthenticated {
            return error;
        }
        let host = host(&request.headers, &request.uri).unwrap_or_default();
        let peer = request.extensions.get().map(|Client(client)| client.ip());
        // Behind a container's port mapping, only the host name shows that the browser is on loopback.
        let is_protected = has_tls_before_proxy(&request.headers).unwrap_or_else(|| {
            is_local(without_port(host)) || is_confidential(self.has_tls, peer, &request.headers)
        });
        if is_protected || self.names.origins.contains(&format!("http://{host}")) {
            return error;
        }
        ApiError::unauthenticated(&format!(
            "{error}. A browser is asked for a token only over TLS, on loopback, or if rpc_origins lists this http:// site"
        ))
    }

    /// Returns the response that sends a browser without a valid credential to the login page, if there is one.
    fn login_redirect(&self, request: &request::Parts, error: &ApiError) -> Option<Response> {
        if self.authenticator.login.is_none() || *error != ApiError::Unauthenticated {
            return None;
        }
        login_routes::without_session(request)
    }
}

/// Shortens a header's value for an error message.
fn shortened(text: &str) -> String {
    text.chars().take(128).collect()
}

/// Builds the CORS layer, which tells browsers which web pages may read the responses.
pub(crate) fn cors(guard: &Guard) -> CorsLayer {
    let names = guard.names.clone();
    let allowed = move |origin: &HeaderValue, request: &request::Parts| {
        origin.to_str().is_ok_and(|text| names.has_origin(text, host(&request.headers, &request.uri)))
    };
    CorsLayer::new()
        .allow_origin(AllowOrigin::predicate(allowed))
        .allow_methods(AnyOf)
        .allow_headers([header::CONTENT_TYPE, header::AUTHORIZATION, header::IF_NONE_MATCH, LAST_EVENT_ID])
        .expose_headers([header::ETAG, header::RETRY_AFTER, header::WWW_AUTHENTICATE])
}

pub(crate) async fn check_request(State(guard): State<Arc<Guard>>, request: Request, next: Next) -> Response {
    // An orchestrator kills a node that fails its probes, so they bypass all limits.
    if probes::is_probe(request.uri().path(), guard.is_service()) {
        return next.run(request).await;
    }
    // A JSON-RPC request must be rejected with a JSON-RPC response.
    let refuse: fn(&ApiError) -> Response = if guard.is_service() || request.uri().path() == "/" {
        json_rpc_transport::refuse
    } else {
        |error| error.clone().into_response()
    };
    let (mut head, body) = request.into_parts();
    let grant = match guard.check(&mut head).await {
        Ok(grant) => grant,
        Err(error) => {
            let login = guard.login_redirect(&head, &error);
            return login.unwrap_or_else(|| refuse(&guard.without_unsafe_prompt(&head, error)));
        }
    };
    // The login needs no body. Strangers could send one slowly, and so use up the request permits of all clients.
    let body = if guard.authenticator.is_public(head.uri.path()) { Body::empty() } else { body };
    let actor = grant.actor.clone();
    let answer = serve(&guard, grant, Request::from_parts(head, body), next).await;
    let mut answer = answer.unwrap_or_else(|error| refuse(&error));
    if answer.status().as_u16() >= 400 {
        answer.extensions_mut().insert(actor);
    }
    answer
}

/// Runs the request of an authenticated caller.
async fn serve(guard: &Guard, grant: Grant, mut request: Request, next: Next) -> Result<Response, ApiError> {
    guard.authorise(request.uri().path(), &grant)?;
    request.extensions_mut().insert(grant.allowed);
    request.extensions_mut().insert(grant.clone());
    let _permit = guard.request_permits.try_acquire().map_err(|_| Rejection::Busy)?;
    let connection = request.extensions().get::<Arc<Connection>>().cloned();
    let _active = connection.as_ref().map(Connection::begin_request);
    // Unless a handler sets another policy, a response must be revalidated before reuse.
    let is_private = private_requests::may_return_contents(&grant.private, request.uri().path());
    let caching = if is_private { "no-store" } else { "no-cache" };
    let mut answer = restrict(grant, guard.run(request, next).await?);
    answer.headers_mut().entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static(caching));
    match connection {
        Some(connection) => hold(answer, &connection).await,
        None => Ok(answer),
    }
}

/// Counts a response towards the memory budget until it has been sent. A streamed response has no known
/// length and is not counted.
async fn hold(mut answer: Response, connection: &Arc<Connection>) -> Result<Response, ApiError> {
    let length = answer.body().size_hint().exact().and_then(|length| usize::try_from(length).ok());
    let Some(length) = length.filter(|length| *length > UNCOUNTED_BYTES_MAX) else { return Ok(answer) };
    // A batch has already reserved its memory while its response grew.
    let held = answer.extensions_mut().remove::<Arc<ResponseReservation>>().and_then(Arc::into_inner);
    let held = held.map_or_else(|| connection.hold(length), Ok)?;
    let (head, body) = answer.into_parts();
    let body = to_bytes(body, length).await.map_err(|_| ApiError::Internal)?;
    Ok(Response::from_parts(head, held.around(body).into()))
}

/// Logs a handler's panic and returns `internal` without details. Other requests are not affected.
pub(crate) fn panicked(panic: Box<dyn Any + Send>) -> Response {
    let text = panic.downcast_ref::<&str>().copied().or(panic.downcast_ref::<String>().map(String::as_str));
    tracing::error!(
        panic = text.unwrap_or("no panic message"),
        "an API request handler panicked, which is a bug. The request failed, and the node continues to run"
    );
    ApiError::Internal.into_response()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_and_known_names_are_served_and_no_others() {
        let names = AllowedHosts {
            hosts: Arc::new(["node.bank.example".to_owned()]),
            origins: Arc::new(["https://wallet.example".to_owned()]),
            allows_extensions: false,
        };
        assert!(!names.has_origin("chrome-extension://abc", None));
        for good in [
            "127.0.0.1:26600",
            "localhost",
            "[::1]:80",
            "10.0.0.7:1",
            "Node.Bank.example:443",
            "node.bank.example.",
        ] {
            assert!(names.has_host(good), "{good}");
        }
        for bad in ["evil.example:26600", "localhost.evil.example", "127.0.0.1.evil.example", ""] {
            assert!(!names.has_host(bad), "{bad}");
        }
        let host = Some("node.bank.example");
        for good in ["http://localhost:3000", "https://wallet.example", "https://node.bank.example"] {
            assert!(names.has_origin(good, host), "{good}");
        }
        for bad in
            ["https://evil.example", "null", "http://localhost.evil.example", "https://wallet.example.evil"]
        {
            assert!(!names.has_origin(bad, host), "{bad}");
        }
        assert_eq!(
            client_network("2001:db8::1".parse().unwrap()),
            client_network("2001:db8::2".parse().unwrap())
        );
    }

    #[test]
    fn a_browser_is_asked_for_a_token_only_where_the_network_cannot_read_it() {
        let mut config = ServerConfig::new(SocketAddr::from(([0, 0, 0, 0], 0)));
        config.origins = vec!["http://trusted.example".to_owned(), "*".to_owned()];
        let guard =
            Guard::new(&config, Port::Native, LiveTokens::new(config.tokens.clone()), PortMonitor::default());
        for (peer, host, scheme, is_asked) in [
            ([192, 0, 2, 1], "node.example", None, false),
            ([192, 0, 2, 1], "node.example", Some("https"), true),
            ([192, 0, 2, 1], "trusted.example", None, true),
            ([192, 0, 2, 1], "localhost:26600", None, true),
            ([127, 0, 0, 1], "node.example", None, true),
            ([127, 0, 0, 1], "127.0.0.1:26600", Some("http"), false),
        ] {
            let mut request = Request::builder().header("host", host).extension(Client((peer, 1).into()));
            if let Some(scheme) = scheme {
                request = request.header("x-forwarded-proto", scheme);
            }
            let (head, ()) = request.body(()).unwrap().into_parts();
            let response = guard.without_unsafe_prompt(&head, ApiError::Unauthenticated).into_response();
            let challenge = response.headers()[header::WWW_AUTHENTICATE].to_str().unwrap();
            assert_eq!(challenge.starts_with("Basic"), is_asked, "{peer:?} {host} {scheme:?}");
        }
    }

    #[tokio::test]
    async fn an_address_gets_half_of_the_memory_for_bodies_and_small_ones_need_none() {
        let mut config = ServerConfig::new(SocketAddr::from(([127, 0, 0, 1], 0)));
        config.body_memory_bytes = Some(0);
        let tokens = LiveTokens::new(config.tokens.clone());
        let guard = Guard::new(&config, Port::Native, tokens, PortMonitor::default());
        let largest = config.body_bytes_max;
        let read = async |host: u8, bytes: usize| {
            // A streamed body has no known length.
            let chunks = futures::stream::iter([Ok::<_, std::io::Error>(vec![1_u8; bytes])]);
            let mut request = Request::new(Body::from_stream(chunks));
            request.extensions_mut().insert(Client(SocketAddr::from(([10, 0, 0, host], 1))));
            let memory = guard.reserve_body(&mut request).await?;
            assert_eq!(to_bytes(request.into_body(), largest).await.unwrap().len(), bytes);
            Ok::<_, ApiError>(memory)
        };
        let busy = Some(ApiError::from(Rejection::Busy));
        let first = read(1, largest).await.unwrap();
        assert_eq!(read(1, 3 * SMALL_BODY_BYTES).await.err(), busy);
        let _second = read(2, largest).await.unwrap();
        assert_eq!(read(3, 4 * SMALL_BODY_BYTES).await.err(), busy);
        let _rest = read(3, 3 * SMALL_BODY_BYTES).await.unwrap();
        assert!(read(1, SMALL_BODY_BYTES).await.is_ok());
        drop(first);
        assert!(read(1, largest).await.is_ok());
    }

    #[tokio::test]
    async fn only_short_answers_are_sent_while_the_response_budget_is_used_up() {
        let connections = crate::connections::Connections::new(1, 0);
        let connection = connections.enter(IpAddr::from([127, 0, 0, 1])).await.unwrap();
        let mut budget = connection.hold(0).unwrap();
        for step in [1024 * 1024, 1024, 1] {
            while budget.grow(step).is_ok() {}
        }
        let send = async |bytes| hold(vec![0_u8; bytes].into_response(), &connection).await.map(drop);
        assert_eq!(send(UNCOUNTED_BYTES_MAX).await, Ok(()));
        assert_eq!(send(UNCOUNTED_BYTES_MAX + 1).await, Err(Rejection::Busy.into()));
        drop(budget);
        assert_eq!(send(UNCOUNTED_BYTES_MAX + 1).await, Ok(()));
    }
}
