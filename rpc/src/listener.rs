//! Accepts HTTP connections within their limits, with or without TLS, and shuts down gracefully.

use crate::api_monitor::{Credential, PortMonitor};
use crate::connections::{Connection, Connections};
use crate::middleware::Client;
use axum::Router;
use futures::future::OptionFuture;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use hyper_util::server::graceful::{GracefulShutdown, Watcher};
use hyper_util::service::TowerToHyperService;
use quorate_access::audit::Event;
use quorate_access::{
    ALPN_HTTP2, ClientCertificate, CurrentTls, ServerConfig, Tls, TlsError, TlsPoll, handshake_refusal,
};
use quorate_system::listener::listen;
use std::future::pending;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use tokio_io_timeout::TimeoutStream;
use tokio_rustls::TlsAcceptor;
use tower_http::add_extension::AddExtension;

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
/// The size to which the headers of an HTTP/2 request may grow, in bytes. It holds the longest token of single sign-on.
const HEADER_LIST_BYTES: u32 = 40 * 1024;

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
    /// A TLS certificate, the key or a revocation list cannot be loaded.
    #[error("cannot load the API server's TLS files: {0}")]
    Tls(#[from] TlsError),
}

/// A bound socket that serves a set of routes. It applies the TLS files and the connection limits of a
/// [`ServerConfig`], but checks neither tokens nor request bodies.
///
/// It is public only for Quorate's other servers, and may change with the version of `axum`.
#[derive(Debug)]
pub struct Listener {
    socket: TcpListener,
    address: SocketAddr,
    router: Router,
    config: ServerConfig,
    tls: Option<Tls>,
    /// Receives the connections, the refused client certificates and the reloads of the TLS files.
    pub(crate) monitor: PortMonitor,
}

/// The routes of one connection, with the extensions that all its requests have.
type Routes = AddExtension<AddExtension<Router, Client>, Arc<Connection>>;

/// An accepted connection before its TLS handshake.
struct Accepted {
    stream: Pin<Box<TimeoutStream<TcpStream>>>,
    client: SocketAddr,
    routes: Routes,
    head_timeout: Duration,
    watcher: Watcher,
}

impl Listener {
    /// Binds the configured address. It must be called within a Tokio runtime.
    ///
    /// # Errors
    /// Fails if the address cannot be bound, or if the TLS files are invalid.
    pub fn bind(config: ServerConfig, router: Router) -> Result<Self, ServeError> {
        let tls = config.tls.clone().map(Tls::load).transpose()?;
        let bind = |source| ServeError::Bind { address: config.listen, source };
        let socket = listen(config.listen).map_err(bind)?;
        let address = socket.local_addr().map_err(bind)?;
        Ok(Self { socket, address, router, config, tls, monitor: PortMonitor::default() })
    }

    /// Returns the bound address, with the actual port if port 0 was configured.
    #[must_use]
    pub const fn local_addr(&self) -> SocketAddr {
        self.address
    }

    /// Serves requests until `shutdown` completes, and then waits up to `stop_timeout` for those in progress.
    pub async fn run(self, shutdown: impl Future<Output = ()>) {
        let connections = Connections::new(self.config.connections_max, self.config.response_bytes_max);
        let graceful = GracefulShutdown::new();
        let report = |poll: TlsPoll| {
            if poll.has_reloaded {
                self.monitor.note(Event::new("tls_reloaded"));
            }
            self.monitor.set_tls_stale(poll.is_stale);
        };
        let reload = async {
            match &self.tls {
                Some(tls) => tls.follow_files(report).await,
                None => pending().await,
            }
        };
        tokio::select! {
            () = shutdown => {}
            () = reload => {}
            () = self.accept(&connections, &graceful) => {}
        }
        drop(self.socket);
        if timeout(self.config.stop_timeout, graceful.shutdown()).await.is_err() {
            tracing::warn!("the API server stopped before all requests in progress had finished");
        }
    }

    /// Accepts connections, and waits for a free slot before it serves each one.
    async fn accept(&self, connections: &Arc<Connections>, graceful: &GracefulShutdown) {
        loop {
            match self.socket.accept().await {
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
        connection.count(self.monitor.connection());
        let routes = AddExtension::new(self.router.clone(), Client(client));
        let routes = AddExtension::new(routes, Arc::clone(&connection));
        let head_timeout = self.config.head_timeout;
        let accepted = Accepted { stream: Box::pin(stream), client, routes, head_timeout, watcher };
        let tls = self.tls.as_ref().map(Tls::current);
        let monitor = self.monitor.clone();
        tokio::spawn(async move {
            let served = async {
                match tls {
                    None => {
                        let Accepted { stream, routes, watcher, .. } = accepted;
                        serve(stream, routes, None, head_timeout, false, watcher).await;
                    }
                    Some(tls) => Box::pin(serve_tls(accepted, tls, monitor)).await,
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

/// Answers the requests of one TLS connection for as long as its client certificate, if it has one, is valid.
async fn serve_tls(accepted: Accepted, tls: CurrentTls, monitor: PortMonitor) {
    let Accepted { stream, client, routes, head_timeout, watcher } = accepted;
    let address = client.ip();
    let acceptor = TlsAcceptor::from(tls.handshake_config());
    let mut stream = match timeout(TLS_TIMEOUT, acceptor.accept(stream)).await {
        Ok(Ok(stream)) => stream,
        Ok(Err(error)) => {
            tracing::debug!(%error, "the TLS handshake with an API client failed");
            if let Some(reason) = handshake_refusal(&error) {
                monitor.refused(Credential::Certificate, reason, None, Some(address));
            }
            return;
        }
        Err(_) => {
            tracing::debug!("the TLS handshake with an API client timed out");
            return;
        }
    };
    let http2 = stream.get_ref().1.alpn_protocol() == Some(ALPN_HTTP2);
    // Keep-alive pings start only after the client's HTTP/2 preface, so a read timeout must end a silent client.
    let silence = http2.then_some(head_timeout.max(2 * PING_EVERY));
    stream.get_mut().0.as_mut().set_read_timeout_pinned(silence);
    let chain = stream.get_ref().1.peer_certificates();
    let report = move |reason: &'static str, name: &str| {
        tracing::info!(%address, reason, "closed an API connection whose client certificate is no longer valid");
        monitor.refused(Credential::Certificate, reason, Some(name), Some(address));
    };
    let certificate = chain.and_then(|chain| ClientCertificate::watch(chain, tls, report));
    let refused = OptionFuture::from(certificate.as_ref().map(|certificate| certificate.refused.clone()));
    tokio::select! {
        // The certificate comes first, because the handshake of a resumed session does not verify it.
        biased;
        Some(()) = refused => {}
        () = serve(stream, routes, certificate, head_timeout, http2, watcher) => {}
    }
}

/// Answers the requests of one connection.
async fn serve(
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    routes: Routes,
    certificate: Option<ClientCertificate>,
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
    of_http2.max_header_list_size(HEADER_LIST_BYTES);
    let service = TowerToHyperService::new(AddExtension::new(routes, certificate));
    let connection = builder.serve_connection_with_upgrades(TokioIo::new(stream), service).into_owned();
    if let Err(error) = watcher.watch(connection).await {
        tracing::debug!(%error, "an API client connection ended with an error");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::routing::get;
    use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream};
    use tokio::sync::watch;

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
        tokio::spawn(serve(server, service, None, Duration::from_secs(60), true, graceful.watcher()));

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
