//! The [`Host`] for Tokio, which sends requests with hyper and rustls.

use crate::error::Error;
use crate::host::{BoxFuture, Host, RESPONSE_BYTES_MAX, Request, Response};
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Bytes;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HeaderValue};
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::{TokioExecutor, TokioTimer};
use quorate_input::pem;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, RootCertStore};
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

type Failure = Box<dyn std::error::Error + Send + Sync>;

/// The PEM texts that configure TLS.
#[derive(Default)]
pub(super) struct Tls {
    pub(super) authorities: Option<Vec<u8>>,
    pub(super) identity: Option<Vec<u8>>,
}

impl Tls {
    fn config(&self) -> Result<ClientConfig, Failure> {
        let certificates = |file| {
            pem::certificates(file).map(|all| all.into_iter().map(CertificateDer::from).collect::<Vec<_>>())
        };
        let mut roots = RootCertStore::empty();
        match &self.authorities {
            Some(file) => {
                certificates(file)?.into_iter().try_for_each(|certificate| roots.add(certificate))?
            }
            None => roots.extend(webpki_roots::TLS_SERVER_ROOTS.iter().cloned()),
        }
        let builder = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()));
        let builder = builder.with_safe_default_protocol_versions()?.with_root_certificates(roots);
        let Some(file) = &self.identity else { return Ok(builder.with_no_client_auth()) };
        Ok(builder.with_client_auth_cert(
            certificates(file)?,
            PrivateKeyDer::from_pem_slice(pem::private_key(file)?.as_bytes())?,
        )?)
    }
}

pub(super) struct TokioHost {
    http: Client<HttpsConnector<HttpConnector>, Full<Bytes>>,
    /// The URL and the `Authorization` header of each node.
    nodes: Vec<(String, Option<HeaderValue>)>,
    started: Instant,
}

impl TokioHost {
    pub(super) fn new(urls: &[String], tokens: Vec<Option<String>>, tls: &Tls) -> Result<Self, Error> {
        let config = tls.config().map_err(|error| {
            Error::invalid(format_args!("cannot use the TLS certificate or key: {error}"))
        })?;
        let mut tcp = HttpConnector::new();
        tcp.set_nodelay(true);
        tcp.enforce_http(false);
        let connector = HttpsConnectorBuilder::new()
            .with_tls_config(config)
            .https_or_http()
            .enable_http1()
            .wrap_connector(tcp);
        let mut nodes = Vec::new();
        for (url, token) in urls.iter().zip(tokens) {
            let header =
                token.map(|token| HeaderValue::try_from(format!("Bearer {}", token.trim()))).transpose();
            let header = header
                .map_err(|_| Error::invalid("an API token contains characters that HTTP does not allow"))?;
            nodes.push((url.trim_end_matches('/').to_owned(), header));
        }
        let http = Client::builder(TokioExecutor::new()).pool_timer(TokioTimer::new()).build(connector);
        Ok(Self { http, nodes, started: Instant::now() })
    }

    async fn exchange(&self, request: Request) -> Result<Response, Failure> {
        let (url, token) = &self.nodes[request.node];
        let mut post =
            hyper::Request::post(format!("{url}{}", request.path)).header(CONTENT_TYPE, request.content_type);
        if let Some(token) = token {
            post = post.header(AUTHORIZATION, token);
        }
        let (head, body) = self.http.request(post.body(Full::from(request.body))?).await?.into_parts();
        Ok(Response::new(
            head.status.as_u16(),
            Limited::new(body, RESPONSE_BYTES_MAX).collect().await?.to_bytes().into(),
        ))
    }
}

impl Host for TokioHost {
    fn request(&self, request: Request) -> BoxFuture<'_, Result<Response, String>> {
        Box::pin(async move {
            let response = tokio::time::timeout(request.timeout, self.exchange(request))
                .await
                .map_err(|_| "the request timed out")?;
            response.map_err(|error| {
                let causes =
                    std::iter::successors(Some(&*error as &dyn std::error::Error), |error| error.source());
                causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
            })
        })
    }

    fn sleep(&self, time: Duration) -> BoxFuture<'_, ()> {
        Box::pin(tokio::time::sleep(time))
    }

    fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }

    fn unix_ms(&self) -> u64 {
        u64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis())
            .unwrap_or(u64::MAX)
    }

    fn random(&self) -> u64 {
        getrandom::u64().unwrap_or_else(|_| RandomState::new().hash_one(SystemTime::now()))
    }
}
