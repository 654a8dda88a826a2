//! Assembles the routes of the API servers, and runs them.

use crate::api_monitor::ApiMonitor;
use crate::authentication::Port;
use crate::errors::ApiError;
use crate::explorer_pages::ExplorerPages;
use crate::handlers::{Api, recent_activity};
use crate::json_rpc_transport::{JsonRpc, Methods};
use crate::listener::{Listener, ServeError};
use crate::middleware::{self, Guard};
use crate::openapi::Documents;
use crate::route_table::Calls;
use crate::service::JsonRpcService;
use crate::sources::Sources;
use crate::view::NodeView;
use crate::{
    admin_server, api_requests, json_rpc_transport, login_routes, metrics, probes, rest_transport, websocket,
};
use axum::Router;
use axum::http::Uri;
use axum::response::Redirect;
use axum::routing::{get, post};
use quorate_access::{LiveTokens, ServerConfig};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tower_http::catch_panic::CatchPanicLayer;

/// How often the rate limiter removes addresses without recent requests.
const EVICT_EVERY: Duration = Duration::from_secs(60);

/// An API server that is bound to its address. It serves no requests until [`Server::run`] is called.
#[derive(Debug)]
pub struct Server {
    listener: Listener,
    /// The port's name in metrics and in the audit log.
    name: &'static str,
    guard: Arc<Guard>,
    stopping: watch::Sender<bool>,
}

/// The set of routes that a server offers.
#[derive(Debug)]
enum Kind {
    Clients(Arc<dyn ExplorerPages>),
    Operator,
    Probes,
    Service(Arc<dyn JsonRpcService>, LiveTokens),
}

impl Server {
    /// Binds the server of the public API and the explorer.
    ///
    /// # Errors
    /// Fails if the address cannot be bound, or if the genesis document or the TLS files are invalid.
    pub async fn bind(
        config: ServerConfig,
        view: NodeView,
        sources: Sources,
        explorer: Arc<dyn ExplorerPages>,
    ) -> Result<Self, ServeError> {
        Self::start(config, view, Kind::Clients(explorer), sources).await
    }

    /// Binds the admin API, which is for the operator and not for clients.
    ///
    /// # Errors
    /// As [`Self::bind`].
    pub async fn bind_admin(config: ServerConfig, view: NodeView) -> Result<Self, ServeError> {
        Self::start(config, view, Kind::Operator, Sources::default()).await
    }

    /// Binds a server that offers only `/livez` and `/readyz`.
    ///
    /// # Errors
    /// As [`Self::bind`].
    pub async fn bind_probes(config: ServerConfig, view: NodeView) -> Result<Self, ServeError> {
        Self::start(config, view, Kind::Probes, Sources::default()).await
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
        Self::start(config, view, Kind::Service(service, tokens), Sources::default()).await
    }

    async fn start(
        config: ServerConfig,
        view: NodeView,
        kind: Kind,
        sources: Sources,
    ) -> Result<Self, ServeError> {
        let (stopping, stops) = watch::channel(false);
        let (port, tokens) = match &kind {
            Kind::Service(_, tokens) => (Port::Service, tokens.clone()),
            Kind::Operator => (Port::Admin, LiveTokens::new(config.tokens.clone())),
            Kind::Clients(_) | Kind::Probes => (Port::Native, LiveTokens::new(config.tokens.clone())),
        };
        let api = Api::new(&config, view, sources, stops)?;
        let mut guard = Guard::new(&config, port, tokens, api.monitor.clone());
        let name = match &kind {
            Kind::Clients(_) => "rpc",
            Kind::Operator => "admin",
            Kind::Probes => "probe",
            Kind::Service(service, _) => service.namespace(),
        };
        let routes = match kind {
            Kind::Clients(explorer) => {
                tokio::spawn(recent_activity::follow(api.clone()));
                guard.authenticator.offer_login(Arc::clone(&explorer));
                routes(&config, &api, &*explorer)?
            }
            Kind::Operator => admin_server::routes(),
            Kind::Probes => probes::routes(),
            Kind::Service(service, _) => service_routes(&config, &api, service),
        };
        let guard = Arc::new(guard);
        let router = routes
            .method_not_allowed_fallback(|| async { ApiError::MethodNotAllowed })
            .with_state(api)
            .layer(axum::middleware::from_fn_with_state(Arc::clone(&guard), middleware::check_request))
            .layer(middleware::cors(&guard))
            .layer(CatchPanicLayer::custom(middleware::panicked))
            .layer(axum::middleware::from_fn_with_state(guard.monitor.clone(), api_requests::observe));
        let mut listener = Listener::bind(config, router)?;
        listener.monitor = guard.monitor.clone();
        Ok(Self { listener, name, guard, stopping })
    }

    /// Counts this server's requests in the metrics of `monitor`, and writes to its audit log. Only the first
    /// call has an effect.
    #[must_use]
    pub fn with_monitor(self, monitor: &ApiMonitor) -> Self {
        self.guard.monitor.attach(monitor, self.name);
        self
    }

    /// Returns the bound address, with the actual port if port 0 was configured.
    #[must_use]
    pub const fn local_addr(&self) -> SocketAddr {
        self.listener.local_addr()
    }

    /// Returns the handle with which the API tokens can be replaced while the server runs.
    #[must_use]
    pub fn tokens(&self) -> LiveTokens {
        self.guard.authenticator.tokens.clone()
    }

    /// Serves requests until `shutdown` completes, and then waits up to `stop_timeout` for those in progress.
    pub async fn run(self, shutdown: impl Future<Output = ()>) {
        let evict = async {
            let mut every = tokio::time::interval(EVICT_EVERY);
            loop {
                every.tick().await;
                self.guard.evict_idle_addresses();
            }
        };
        let stop = async {
            tokio::select! {
                () = shutdown => {}
                () = evict => {}
            }
            self.stopping.send_replace(true);
        };
        self.listener.run(stop).await;
    }
}

fn routes(
    config: &ServerConfig,
    api: &Api,
    explorer: &dyn ExplorerPages,
) -> Result<Router<Api>, serde_json::Error> {
    let calls = Arc::new(Calls::new());
    let documents = Arc::new(Documents::new(&calls, api.view.version)?);
    let methods = Methods::Native(Arc::clone(&calls), Arc::clone(&documents));
    let json_rpc = JsonRpc::new(config, api.clone(), methods);
    let root = get(|| async { Redirect::to("/explorer") })
        .merge(post(json_rpc_transport::handle).with_state(json_rpc.clone()));
    Ok(Router::new()
        .route("/", root)
        .route("/websocket", get(websocket::upgrade).with_state(json_rpc))
        .nest("/v1", rest_transport::routes(&calls, documents, config.body_bytes_max))
        .route("/explorer/", get(|| async { Redirect::to("/explorer") }))
        .nest("/explorer", explorer.routes(api.clone(), calls, config))
        .merge(login_routes::routes())
        .merge(metrics::routes())
        .merge(probes::routes())
        // The SDKs recognise a wrong URL by the words "API path".
        .fallback(|uri: Uri| async move { ApiError::UnknownMethod(format!("API path {}", uri.path())) }))
}

/// Serves JSON-RPC on every path except those of the probes, because the path may be an API token.
fn service_routes(config: &ServerConfig, api: &Api, service: Arc<dyn JsonRpcService>) -> Router<Api> {
    let json_rpc = JsonRpc::new(config, api.clone(), Methods::Service(service));
    let both = post(json_rpc_transport::handle).get(websocket::upgrade).with_state(json_rpc);
    probes::service_routes().route("/", both.clone()).route("/{*token}", both)
}
