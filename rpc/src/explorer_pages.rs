//! The interface through which the server serves the explorer, whose crate `quorate-explorer` depends on this one.

use crate::handlers::Api;
use crate::route_table::Calls;
use axum::Router;
use axum::response::Response;
use quorate_access::ServerConfig;
use std::fmt::Debug;
use std::sync::Arc;

/// The HTML pages that [`Server::bind`](crate::Server::bind) serves beside the API.
pub trait ExplorerPages: Debug + Send + Sync {
    /// Builds the routes, which the server nests under `/explorer`.
    ///
    /// A request reaches them only after it has passed the checks of every other request, and only with the permission to read.
    /// Its extensions contain its [`Grant`](quorate_access::Grant). The routes must apply that grant's account limit themselves.
    fn routes(&self, api: Api, calls: Arc<Calls>, config: &ServerConfig) -> Router<Api>;

    /// Renders the page for visitors without a login, which must show nothing about the node or its chain.
    ///
    /// `start` is the URL at which a login begins. `provider_logout` is the URL at which the visitor can also end their
    /// session with the identity provider.
    fn login_page(&self, message: &str, start: &str, provider_logout: Option<&str>) -> Response;

    /// Returns whether a URL path is that of the login page's stylesheet, which is then served without a credential.
    fn is_login_stylesheet(&self, path: &str) -> bool;
}
