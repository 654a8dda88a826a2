//! Accepts connections, assembles the routes, and shuts the server down gracefully.

use crate::config::ServerConfig;
use crate::connections::{Connection, Connections};
use crate::diagnosis::Diagnosis;
use crate::errors::ApiError;
use crate::handlers::Api;
use crate::handlers::recent_activity;
use crate::json_rpc_transport::{JsonRpc, Methods};
use crate::live_tokens::LiveTokens;
use crate::mempool_access::MempoolAccess;
use crate::middleware::{self, Client, Guard};
use crate::openapi::Documents;
use crate::previous_chain::Before;
use crate::route_table::Calls;
use crate::service::JsonRpcService;
use crate::tls::{self, Tls, TlsError};
use crate::view::{NodeView, Recoveries};
use crate::websocket::{self, Door};
use crate::{admin_server, explorer_backend, json_rpc_transport, metrics, probes, rest_transport};
use axum::Router;
use axum::http::Uri;
use axum::response::Redirect;
use axum::routing::get;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use hyper_util::server::graceful::{GracefulShutdown, Watcher};
use hyper_util::service::TowerToHyperService;
use quorate_history::History;
use quorate_system::listener::listen;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::timeout;
use tokio_io_timeout::TimeoutStream;
use tower_http::add_extension::AddExtension;
use tower_http::catch_panic::CatchPanicLayer;

/// Pause after a failed accept, for instance when the process has no file descriptors left.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);
/// The time limit for a TLS handshake.
const TLS_TIMEOUT: Duration = Duration::from_secs(30);
/// The interval of HTTP/2 keep-alive pings.
const PING_EVERY: Duration = Duration::from_secs(60);
/// The maximum number of concurrent requests on one HTTP/2 connection.
const STREAMS_MAX: u32 = 128;
/// The size to which an HTTP/1 connection's read buffer may grow, in bytes. It holds the longest URL and ordinary headers.
const READ_BUFFER_BYTES: usize = 80 * 1024;
/// How often the rate limiter removes addresses without recent requests.
const FORGET_EVERY: Duration = Duration::from_secs(60);

/// The reason why the server cannot start.
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    /// The listen address is in use or does not belong to this machine.
    #[error(
        "cannot listen on {address}: {source}. Check the settings `rpc_listen`, `ethereum_listen` and `admin_listen`"
    )]
    Bind {
        /// The configured listen address.
        address: SocketAddr,
        /// The operating system's error.
        source: io::Error,
    },
    /// The genesis document is not JSON.
    #[error("cannot start the API server, because the genesis document is not valid JSON: {0}")]
    Genesis(#[from] serde_json::Error),
    /// The TLS certificates or the key cannot be loaded.
    #[error("cannot load the API server's TLS certificate or key: {0}")]
    Tls(#[from] TlsError),
}

/// An API server that is bound to its address. It serves no requests until [`Server::run`] is called.
#[derive(Debug)]
pub struct Server {
    listener: TcpListener,
    address: SocketAddr,
    router: Router,
    config: ServerConfig,
    tls: Option<Tls>,
    guard: Arc<Guard>,
    stopping: watch::Sender<bool>,
    diagnosis: Arc<OnceLock<watch::Receiver<Diagnosis>>>,
    mempool: Arc<OnceLock<Box<dyn MempoolAccess>>>,
    history: Arc<OnceLock<History>>,
    #[cfg(feature = "v0_5")]
    traces: Arc<OnceLock<Box<dyn crate::trace_source::TraceSource>>>,
    #[cfg(feature = "v0_5")]
    vault: Arc<OnceLock<Box<dyn crate::vault_access::VaultAccess>>>,
}

/// The set of routes that a server offers.
#[derive(Debug)]
enum Kind {
    Clients(Option<Arc<Before>>, watch::Receiver<Recoveries>),
    Operator,
    Probes,
    Service(Arc<dyn JsonRpcService>, LiveTokens),
}

impl Server {
    /// Binds the server of the public API and the explorer.
    ///
    /// # Errors
    /// Fails if the address cannot be bound, or if the genesis document or the TLS files are invalid.
    pub async fn bind(config: ServerConfig, view: NodeView) -> Result<Self, ServeError> {
        Self::bind_after(config, view, None).await
    }

    /// Binds the public API like [`Self::bind`]. The explorer also shows `before`, the chain that this one
    /// replaced in a disaster recovery.
    ///
    /// # Errors
    /// As [`Self::bind`].
    pub async fn bind_after(
        config: ServerConfig,
        view: NodeView,
        before: Option<Before>,
    ) -> Result<Self, ServeError> {
        Self::bind_with(config, view, before, watch::channel(Recoveries::default()).1).await
    }

    /// Binds the public API like [`Self::bind_after`], and also serves the validators' proactive recovery
    /// reports (on their scheduled clean restarts) from `recoveries`.
    ///
    /// # Errors
    /// As [`Self::bind`].
    pub async fn bind_with(
        config: ServerConfig,
        view: NodeView,
        before: Option<Before>,
        recoveries: watch::Receiver<Recoveries>,
    ) -> Result<Self, ServeError> {
        Self::start(config, view, Kind::Clients(before.map(Arc::new), recoveries)).await
    }

    /// Binds the admin API, which is for the operator and not for clients.
    ///
    /// # Errors
    /// As [`Self::bind`].
    pub async fn bind_admin(config: ServerConfig, view: NodeView) -> Result<Self, ServeError> {
        Self::start(config, view, Kind::Operator).await
    }

    /// Binds a server that offers only `/livez` and `/readyz`, without tokens or TLS.
    ///
    /// # Errors
    /// As [`Self::bind`].
    pub async fn bind_probes(listen: SocketAddr, view: NodeView) -> Result<Self, ServeError> {
        Self::start(ServerConfig::new(listen), view, Kind::Probes).await
    }

    /// Listens for clients of another set of JSON-RPC methods, over HTTP and WebSocket. The server accepts `tokens`
    /// instead of those in `config`. A client can send its token in a header or as the URL path.
    ///
    /// # Errors
    /// As [`Self::bind`].
    pub async fn bind_service(
        config: ServerConfig,
        view: NodeView,
        service: Arc<dyn JsonRpcService>,
        tokens: LiveTokens,
    ) -> Result<Self, ServeError> {
        Self::start(config, view, Kind::Service(service, tokens)).await
    }

    async fn start(config: ServerConfig, view: NodeView, kind: Kind) -> Result<Self, ServeError> {
        let (stopping, stops) = watch::channel(false);
        let guard = Arc::new(match &kind {
            Kind::Service(_, tokens) => Guard::for_service(&config, tokens.clone()),
            _ => Guard::new(&config),
        });
        let recoveries = match &kind {
            Kind::Clients(_, recoveries) => recoveries.clone(),
            Kind::Operator | Kind::Probes | Kind::Service(..) => watch::channel(Recoveries::default()).1,
        };
        let api = Api::new(&config, view, recoveries, stops)?;
        let diagnosis = Arc::clone(&api.diagnosis);
        let mempool = Arc::clone(&api.mempool);
        let history = Arc::clone(&api.history);
        #[cfg(feature = "v0_5")]
        let traces = Arc::clone(&api.traces);
        #[cfg(feature = "v0_5")]
        let vault = Arc::clone(&api.vault);
        let routes = match kind {
            Kind::Clients(before, _) => {
                tokio::spawn(recent_activity::follow(api.clone()));
                routes(&config, &api, before)?
            }
            Kind::Operator => admin_server::routes(),
            Kind::Probes => probes::routes(),
            Kind::Service(service, _) => service_routes(&config, &api, service),
        };
        let router = routes
            .method_not_allowed_fallback(|| async { ApiError::MethodNotAllowed })
            .with_state(api)
            .layer(axum::middleware::from_fn_with_state(Arc::clone(&guard), middleware::pass))
            .layer(middleware::cors(&guard))
            .layer(CatchPanicLayer::custom(middleware::panicked));
        let tls = config.tls.clone().map(Tls::start).transpose()?;
        let bind = |source| ServeError::Bind { address: config.listen, source };
        let listener = listen(config.listen).map_err(bind)?;
        let address = listener.local_addr().map_err(bind)?;
        Ok(Self {
            listener,
            address,
            router,
            config,
            tls,
            guard,
            stopping,
            diagnosis,
            mempool,
            history,
            #[cfg(feature = "v0_5")]
            traces,
            #[cfg(feature = "v0_5")]
            vault,
        })
    }

    /// Adds the node's diagnosis of validator and configuration faults to health reports and metrics. Only
    /// the first call has an effect.
    #[must_use]
    pub fn with_diagnosis(self, diagnosis: watch::Receiver<Diagnosis>) -> Self {
        let _ = self.diagnosis.set(diagnosis);
        self
    }

    /// Lets the API report pending transactions and nonces. Without it, the mempool appears to be empty to `tx_status`,
    /// `pending_nonce` and `check_tx`. Only the first call has an effect.
    #[must_use]
    pub fn with_mempool(self, mempool: impl MempoolAccess + 'static) -> Self {
        let _ = self.mempool.set(Box::new(mempool));
        self
    }

    /// Lets the API use an index. Without it, the lists of assets, accounts and data entries, statements and historical
    /// state fail with `not_indexed`. Only the first call has an effect.
    #[must_use]
    pub fn with_history(self, history: History) -> Self {
        let _ = self.history.set(history);
        self
    }

    /// Lets the API trace transactions and read contracts. Without it, `trace_tx` and `contract_read` fail
    /// with `not_indexed`. Only the first call has an effect.
    #[cfg(feature = "v0_5")]
    #[must_use]
    pub fn with_traces(self, traces: impl crate::trace_source::TraceSource + 'static) -> Self {
        let _ = self.traces.set(Box::new(traces));
        self
    }

    /// Lets the API answer calls for private data from the node's vault (its store of private records).
    /// Without it, they fail with `no_vault`. Only the first call has an effect.
    #[cfg(feature = "v0_5")]
    #[must_use]
    pub fn with_vault(self, vault: impl crate::vault_access::VaultAccess + 'static) -> Self {
        let _ = self.vault.set(Box::new(vault));
        self
    }

    /// Limits the total size of the bodies of all HTTP requests in progress to `bytes`, not counting the first
    /// 8 KiB of each. One address may use half of that. Further requests fail with `busy`.
    /// Only the first call has an effect.
    #[must_use]
    pub fn with_body_memory(self, bytes: usize) -> Self {
        self.guard.limit_bodies(bytes);
        self
    }

    /// Returns the bound address, with the actual port if port 0 was configured.
    #[must_use]
    pub const fn local_addr(&self) -> SocketAddr {
        self.address
    }

    /// Returns the handle with which the API tokens can be replaced while the server runs.
    #[must_use]
    pub fn tokens(&self) -> LiveTokens {
        self.guard.tokens.clone()
    }

    /// Serves requests until `shutdown` completes, and then waits up to `stop_timeout` for those in progress.
    pub async fn run(self, shutdown: impl Future<Output = ()>) {
        let connections = Connections::new(self.config.connections_max, self.config.response_bytes_max);
        let graceful = GracefulShutdown::new();
        let forget = async {
            let mut every = tokio::time::interval(FORGET_EVERY);
            loop {
                every.tick().await;
                self.guard.forget_quiet();
            }
        };
        tokio::select! {
            () = shutdown => {}
            () = self.accept(&connections, &graceful) => {}
            () = forget => {}
        }
        self.stopping.send_replace(true);
        drop(self.listener);
        if timeout(self.config.stop_timeout, graceful.shutdown()).await.is_err() {
            tracing::warn!("the API server stopped before all requests in progress had finished");
        }
    }

    /// Accepts connections, and waits for a free slot before it serves each one.
    async fn accept(&self, connections: &Arc<Connections>, graceful: &GracefulShutdown) {
        loop {
            match self.listener.accept().await {
                Ok((stream, client)) => {
                    let Some(connection) = connections.enter(client.ip()).await else { return };
                    self.spawn_connection(stream, client, connection, graceful.watcher());
                }
                Err(error) => {
                    tracing::warn!(%error, "cannot accept an API client connection, retrying");
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            }
        }
    }

    fn spawn_connection(
        &self,
        stream: TcpStream,
        client: SocketAddr,
        connection: Arc<Connection>,
        watcher: Watcher,
    ) {
        // Responses are small and written whole, so Nagle's algorithm would only delay them.
        let _ = stream.set_nodelay(true);
        let mut stream = TimeoutStream::new(stream);
        stream.set_write_timeout(Some(self.config.write_timeout));
        let service = AddExtension::new(self.router.clone(), Client(client));
        let service = AddExtension::new(service, Arc::clone(&connection));
        let (head_timeout, tls) = (self.config.head_timeout, self.tls.as_ref().map(Tls::acceptor));
        tokio::spawn(async move {
            let stream = Box::pin(stream);
            let served = async {
                match tls {
                    None => serve(stream, service, head_timeout, false, watcher).await,
                    Some(tls) => match timeout(TLS_TIMEOUT, tls.accept(stream)).await {
                        Ok(Ok(mut stream)) => {
                            let http2 = stream.get_ref().1.alpn_protocol() == Some(tls::HTTP2);
                            // Pings start only after the client's preface, for which HTTP/2 has no time-out.
                            let silence = http2.then_some(head_timeout.max(2 * PING_EVERY));
                            stream.get_mut().0.as_mut().set_read_timeout_pinned(silence);
                            serve(stream, service, head_timeout, http2, watcher).await;
                        }
                        Ok(Err(error)) => {
                            tracing::debug!(%error, "the TLS handshake with an API client failed");
                        }
                        Err(_) => tracing::debug!("the TLS handshake with an API client timed out"),
                    },
                }
            };
            tokio::select! {
                () = served => {}
                () = connection.ended() => {
                    tracing::debug!(%client, "closed an idle or slow API connection to serve other clients");
                }
            }
        });
    }
}

/// Answers the requests of one connection.
async fn serve(
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    service: AddExtension<AddExtension<Router, Client>, Arc<Connection>>,
    head_timeout: Duration,
    http2: bool,
    watcher: Watcher,
) {
    let builder = Builder::new(TokioExecutor::new());
    let mut builder = if http2 { builder.http2_only() } else { builder.http1_only() };
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(head_timeout)
        .max_buf_size(READ_BUFFER_BYTES);
    let mut of_http2 = builder.http2();
    of_http2.timer(TokioTimer::new()).keep_alive_interval(PING_EVERY).max_concurrent_streams(STREAMS_MAX);
    let service = TowerToHyperService::new(service);
    let connection = builder.serve_connection_with_upgrades(TokioIo::new(stream), service).into_owned();
    if let Err(error) = watcher.watch(connection).await {
        tracing::debug!(%error, "an API client connection ended with an error");
    }
}

fn routes(
    config: &ServerConfig,
    api: &Api,
    before: Option<Arc<Before>>,
) -> Result<Router<Api>, serde_json::Error> {
    let calls = Arc::new(Calls::new());
    let documents = Arc::new(Documents::new(&calls, api.view.version)?);
    let json_rpc = JsonRpc::new(config, api.clone(), Arc::clone(&calls), Arc::clone(&documents));
    let root = get(|| async { Redirect::to("/explorer") })
        .merge(axum::routing::post(json_rpc_transport::handle).with_state(json_rpc.clone()));
    Ok(Router::new()
        .route("/", root)
        .route("/websocket", get(websocket::upgrade).with_state(Door::new(config, json_rpc)))
        .nest("/v1", rest_transport::routes(&calls, documents, config.body_bytes_max))
        .route("/explorer/", get(|| async { Redirect::to("/explorer") }))
        .nest("/explorer", explorer_backend::routes(config, api, &calls, before))
        .merge(metrics::routes())
        .merge(probes::routes())
        .fallback(|uri: Uri| async move { ApiError::UnknownMethod(format!("API path {}", uri.path())) }))
}

/// Serves JSON-RPC on every path, because the path may be an API token.
fn service_routes(config: &ServerConfig, api: &Api, service: Arc<dyn JsonRpcService>) -> Router<Api> {
    let json_rpc = JsonRpc::with_methods(config, api.clone(), Methods::Service(service));
    let http = axum::routing::post(json_rpc_transport::handle).with_state(json_rpc.clone());
    let both = http.merge(get(websocket::upgrade).with_state(Door::new(config, json_rpc)));
    Router::new().route("/", both.clone()).route("/{*token}", both)
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream};

    // HTTP/2 frame types, flags and error codes (RFC 9113). A client library would respect the limit under test.
    const HEADERS: u8 = 1;
    const RST_STREAM: u8 = 3;
    const SETTINGS: u8 = 4;
    const END_STREAM_AND_HEADERS: u8 = 0b101;
    const REFUSED_STREAM: u32 = 7;
    /// The HPACK encoding of `GET http://a/`.
    const GET_ROOT: &[u8] = b"\x82\x86\x84\x01\x01a";

    async fn write_frame(client: &mut DuplexStream, kind: u8, flags: u8, stream: u32, payload: &[u8]) {
        let length = u32::try_from(payload.len()).unwrap().to_be_bytes();
        let frame = [&length[1..], &[kind, flags], &stream.to_be_bytes(), payload].concat();
        client.write_all(&frame).await.unwrap();
    }

    /// Skips other frames, and returns the stream and payload of the next frame of type `kind`.
    async fn read_frame(client: &mut DuplexStream, kind: u8) -> (u32, Vec<u8>) {
        let read = async {
            loop {
                let [a, b, c, found] = client.read_u32().await.unwrap().to_be_bytes();
                let _flags = client.read_u8().await.unwrap();
                let stream = client.read_u32().await.unwrap();
                let mut payload = vec![0; u32::from_be_bytes([0, a, b, c]) as usize];
                client.read_exact(&mut payload).await.unwrap();
                if found == kind {
                    return (stream, payload);
                }
            }
        };
        timeout(Duration::from_secs(1), read).await.expect("the server sends the frame")
    }

    #[tokio::test(start_paused = true)]
    async fn an_http2_request_beyond_the_stream_limit_is_refused() {
        let (release, released) = watch::channel(false);
        let handler = move || {
            let mut released = released.clone();
            async move { drop(released.wait_for(|released| *released).await) }
        };
        let address = SocketAddr::from(([127, 0, 0, 1], 1));
        let connection = Connections::new(1, 0).enter(address.ip()).await.unwrap();
        let service = AddExtension::new(Router::new().route("/", get(handler)), Client(address));
        let service = AddExtension::new(service, connection);
        let (mut client, server) = tokio::io::duplex(64 * 1024);
        let graceful = GracefulShutdown::new();
        tokio::spawn(serve(server, service, Duration::from_secs(60), true, graceful.watcher()));

        client.write_all(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n").await.unwrap();
        write_frame(&mut client, SETTINGS, 0, 0, &[]).await;
        // Clients use odd stream ids.
        let stream = |request: u32| 2 * request + 1;
        for request in 0..=STREAMS_MAX {
            write_frame(&mut client, HEADERS, END_STREAM_AND_HEADERS, stream(request), GET_ROOT).await;
        }
        let reset = read_frame(&mut client, RST_STREAM).await;
        assert_eq!(reset, (stream(STREAMS_MAX), REFUSED_STREAM.to_be_bytes().to_vec()));

        release.send_replace(true);
        for _ in 0..STREAMS_MAX {
            assert!(read_frame(&mut client, HEADERS).await.0 < stream(STREAMS_MAX));
        }
        let retry = stream(STREAMS_MAX + 1);
        write_frame(&mut client, HEADERS, END_STREAM_AND_HEADERS, retry, GET_ROOT).await;
        assert_eq!(read_frame(&mut client, HEADERS).await.0, retry, "the connection is still usable");
    }
}
