//! The [`Host`] for Tokio, which sends requests with hyper and rustls.

use crate::causes::RequestError;
use crate::error::Error;
use crate::host::{BoxFuture, Host, RESPONSE_BYTES_MAX, Request, Response};
use crate::proxy::Proxy;
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::{Bytes, Incoming};
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HOST, HeaderValue, PROXY_AUTHORIZATION};
use hyper::http::uri::Authority;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::proxy::Tunnel;
use hyper_util::client::legacy::connect::{Connect, HttpConnector};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use quorate_system::tls::{Identity, RejectedCertificate, TlsError, TlsSettings};
use rustls::ClientConfig;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};
use tokio::net::TcpStream;
use tokio::sync::oneshot;

/// How long a request goes on after its caller has stopped waiting. Cancelling a request closes its connection. A query to
/// a quorum never waits for the slowest validators, and would otherwise have to reconnect to them every time.
const LINGER: Duration = Duration::from_millis(250);

type BoxError = Box<dyn std::error::Error + Send + Sync>;
type Post = hyper::Request<Full<Bytes>>;
type Pool<C> = Client<HttpsConnector<C>, Full<Bytes>>;

/// The PEM texts that configure TLS.
#[derive(Default)]
pub(super) struct Tls {
    pub(super) authorities: Option<Vec<u8>>,
    pub(super) identity: Option<Vec<u8>>,
}

impl Tls {
    fn config(&self) -> Result<ClientConfig, TlsError> {
        let mut settings = TlsSettings::trusting(self.authorities.as_deref())?;
        if let Some(file) = &self.identity {
            settings.identity = Some(Identity::from_pem(file, file)?);
        }
        settings.client_config()
    }
}

/// The way in which requests reach one node.
enum Route {
    Direct,
    /// A proxy that receives each `http` request on a new connection.
    Forward(Proxy),
    /// A pool of `https` connections, each of which is a tunnel through a proxy.
    Tunnel(Box<Pool<Tunnel<HttpConnector>>>),
}

struct Node {
    url: String,
    authorization: Option<HeaderValue>,
    route: Route,
}

struct Connections {
    direct: Pool<HttpConnector>,
    nodes: Vec<Node>,
}

pub(super) struct TokioHost {
    connections: Arc<Connections>,
    started: Instant,
}

fn tcp() -> HttpConnector {
    let mut tcp = HttpConnector::new();
    tcp.set_nodelay(true);
    tcp.enforce_http(false);
    tcp
}

/// Creates a pool of connections. It repeats only requests of which nothing was sent.
fn pool<C>(tls: &ClientConfig, connector: C) -> Pool<C>
where
    HttpsConnector<C>: Connect + Clone,
{
    let builder = HttpsConnectorBuilder::new().with_tls_config(tls.clone()).https_or_http().enable_http1();
    Client::builder(TokioExecutor::new())
        .pool_timer(TokioTimer::new())
        .build(builder.wrap_connector(connector))
}

fn tunnel(proxy: &Proxy) -> Result<Tunnel<HttpConnector>, BoxError> {
    let Proxy { host, port, authorization } = proxy;
    let url =
        if host.contains(':') { format!("http://[{host}]:{port}") } else { format!("http://{host}:{port}") };
    let tunnel = Tunnel::new(url.parse()?, tcp());
    Ok(match authorization {
        Some(value) => tunnel.with_auth(value.parse()?),
        None => tunnel,
    })
}

async fn forward(proxy: &Proxy, mut post: Post) -> Result<hyper::Response<Incoming>, BoxError> {
    let host = post.uri().authority().map_or("", Authority::as_str).parse()?;
    post.headers_mut().insert(HOST, host);
    if let Some(value) = &proxy.authorization {
        post.headers_mut().insert(PROXY_AUTHORIZATION, value.parse()?);
    }
    let stream = TcpStream::connect((&*proxy.host, proxy.port))
        .await
        .map_err(|error| format!("cannot connect to the proxy {}:{}: {error}", proxy.host, proxy.port))?;
    stream.set_nodelay(true)?;
    let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    tokio::spawn(connection);
    Ok(sender.send_request(post).await?)
}

impl TokioHost {
    /// Creates the host. `variable` reads the environment variables that select proxies.
    pub(super) fn new(
        urls: &[String],
        tokens: Vec<Option<String>>,
        tls: &Tls,
        variable: impl Fn(&str) -> Option<String>,
    ) -> Result<Self, Error> {
        let config = tls.config().map_err(|error| {
            Error::invalid(format_args!("cannot use the TLS certificate or key: {error}"))
        })?;
        let mut nodes = Vec::new();
        for (url, token) in urls.iter().zip(tokens) {
            let header =
                token.map(|token| HeaderValue::try_from(format!("Bearer {}", token.trim()))).transpose();
            let authorization = header
                .map_err(|_| Error::invalid("an API token contains characters that HTTP does not allow"))?;
            let route = match Proxy::for_url(url, &variable)? {
                None => Route::Direct,
                Some(proxy) if url.starts_with("http://") => Route::Forward(proxy),
                Some(proxy) => {
                    let tunnel = tunnel(&proxy).map_err(|error| {
                        Error::invalid(format_args!("cannot use the proxy {}: {error}", proxy.host))
                    })?;
                    Route::Tunnel(Box::new(pool(&config, tunnel)))
                }
            };
            nodes.push(Node { url: url.trim_end_matches('/').to_owned(), authorization, route });
        }
        let direct = pool(&config, tcp());
        let connections = Connections { direct, nodes };
        Ok(Self { connections: Arc::new(connections), started: Instant::now() })
    }
}

impl Connections {
    async fn exchange(&self, request: Request) -> Result<Response, BoxError> {
        let Node { url, authorization, route } = &self.nodes[request.node];
        let mut post =
            hyper::Request::post(format!("{url}{}", request.path)).header(CONTENT_TYPE, request.content_type);
        if let Some(token) = authorization {
            post = post.header(AUTHORIZATION, token);
        }
        let post = post.body(Full::from(request.body))?;
        let response = match route {
            Route::Tunnel(pool) => pool.request(post).await?,
            Route::Forward(proxy) => forward(proxy, post).await?,
            Route::Direct => self.direct.request(post).await?,
        };
        let (head, body) = response.into_parts();
        Ok(Response::new(
            head.status.as_u16(),
            Limited::new(body, RESPONSE_BYTES_MAX).collect().await?.to_bytes().into(),
        ))
    }
}

/// Describes a failed request with all of its causes, because hyper's own message names only the kind of failure.
fn describe(error: &(dyn std::error::Error + 'static)) -> String {
    if let Some(rejected) = RejectedCertificate::find(error) {
        return rejected.with_remedy("tls_ca");
    }
    let causes = std::iter::successors(Some(error), |error| error.source());
    causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}

impl Host for TokioHost {
    fn is_concurrent(&self) -> bool {
        true
    }

    fn request(&self, request: Request) -> BoxFuture<'_, Result<Response, RequestError>> {
        Box::pin(async move {
            let connections = Arc::clone(&self.connections);
            let timeout = request.timeout;
            let (mut respond, responded) = oneshot::channel();
            tokio::spawn(async move {
                let abandoned = async {
                    respond.closed().await;
                    tokio::time::sleep(LINGER).await;
                };
                tokio::select! {
                    response = connections.exchange(request) => drop(respond.send(response)),
                    () = abandoned => {}
                }
            });
            let response =
                tokio::time::timeout(timeout, responded).await.map_err(|_| "the request timed out")?;
            let response = response.map_err(|_| "the request was interrupted")?;
            Ok(response.map_err(|error| describe(&*error))?)
        })
    }

    fn sleep(&self, time: Duration) -> BoxFuture<'_, ()> {
        Box::pin(tokio::time::sleep(time))
    }

    fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }

    fn unix_ms(&self) -> u64 {
        quorate_system::now().0
    }

    fn random(&self) -> u64 {
        getrandom::u64().unwrap_or_else(|_| RandomState::new().hash_one(SystemTime::now()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Settings;
    use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
    use tokio::net::TcpListener;

    /// Returns a listener, and a client of the URL whose variable `ALL_PROXY` names that listener.
    async fn behind_proxy(url: &str) -> (TcpListener, crate::Client) {
        let proxy = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let value = format!("http://ann:pass@{}", proxy.local_addr().unwrap());
        let urls = vec![url.to_owned()];
        let variable = |name: &str| (name == "ALL_PROXY").then(|| value.clone());
        let host = TokioHost::new(&urls, vec![Some("token".to_owned())], &Tls::default(), variable).unwrap();
        (proxy, crate::Client::with_host(Settings::new(urls), host).unwrap())
    }

    /// Accepts one request, responds with an empty result, and returns the request's head in lower case.
    async fn serve(listener: &TcpListener) -> String {
        let mut stream = BufReader::new(listener.accept().await.unwrap().0);
        let mut head = String::new();
        while stream.read_line(&mut head).await.unwrap() > "\r\n".len() {}
        stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 13\r\n\r\n{\"result\":{}}").await.unwrap();
        head.to_lowercase()
    }

    /// Returns the head of the first request that a listener receives while a call runs.
    async fn head_of<T>(listener: &TcpListener, call: impl Future<Output = T>) -> String {
        tokio::select! {
            head = serve(listener) => head,
            _ = call => panic!("the call ended without a request to this listener"),
        }
    }

    #[tokio::test]
    async fn http_is_forwarded_and_https_is_tunnelled_without_the_token() {
        for (url, start, has_token) in [
            ("http://node.invalid:1/api", "post http://node.invalid:1/api/ http/1.1\r\n", true),
            ("https://node.invalid:1/api", "connect node.invalid:1 http/1.1\r\n", false),
        ] {
            let (proxy, client) = behind_proxy(url).await;
            let head = head_of(&proxy, client.chain_id()).await;
            assert!(head.starts_with(start) && head.contains("host: node.invalid:1\r\n"), "{head}");
            assert!(head.contains("proxy-authorization: basic yw5uonbhc3m="), "{head}");
            assert_eq!(head.contains("bearer token"), has_token, "{head}");
        }
    }

    #[tokio::test]
    async fn an_abandoned_request_keeps_its_connection_for_a_limited_time() {
        let node = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client =
            crate::Client::builder([format!("http://{}", node.local_addr().unwrap())]).build().unwrap();
        let received = async {
            let mut stream = node.accept().await.unwrap().0;
            stream.read_u8().await.unwrap();
            (stream, Instant::now())
        };
        let (mut stream, abandoned) = tokio::select! {
            received = received => received,
            _ = client.chain_id() => panic!("the call ended without a response"),
        };
        stream.read_to_end(&mut Vec::new()).await.unwrap();
        assert!(abandoned.elapsed() >= LINGER);
    }

    #[test]
    fn a_rejected_certificate_is_explained() {
        let rejection = rustls::Error::from(rustls::CertificateError::UnknownIssuer);
        // hyper-rustls wraps the I/O error of the handshake in another.
        let error = std::io::Error::other(std::io::Error::other(rejection));
        let message = describe(&error);
        assert!(message.contains("no trusted authority") && message.contains("tls_ca"), "{message}");
    }

    #[tokio::test]
    async fn a_node_on_loopback_is_reached_directly() {
        let node = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (_proxy, client) = behind_proxy(&format!("http://{}", node.local_addr().unwrap())).await;
        let head = head_of(&node, client.chain_id()).await;
        assert!(head.starts_with("post / http/1.1") && !head.contains("proxy"), "{head}");
    }
}
