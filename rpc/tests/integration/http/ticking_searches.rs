//! An explorer whose searches stop at a known transaction, however fast the machine is.

use axum::Router;
use axum::response::Response;
use quorate_access::ServerConfig;
use quorate_explorer::Pages;
use quorate_rpc::{Api, Calls, ExplorerPages};
use std::cell::Cell;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The explorer with a search clock that advances by a millisecond each time it is read.
#[derive(Debug, Default)]
pub(crate) struct TickingSearches(Pages);

impl ExplorerPages for TickingSearches {
    fn routes(&self, api: Api, calls: Arc<Calls>, config: &ServerConfig) -> Router<Api> {
        // A search runs on one thread, so other tests cannot advance its clock.
        thread_local!(static NOW: Cell<Instant> = Cell::new(Instant::now()));
        self.0.routes(
            api.with_search_clock(|| NOW.replace(NOW.get() + Duration::from_millis(1))),
            calls,
            config,
        )
    }

    fn login_page(&self, message: &str, start: &str, provider_logout: Option<&str>) -> Response {
        self.0.login_page(message, start, provider_logout)
    }

    fn is_login_stylesheet(&self, path: &str) -> bool {
        self.0.is_login_stylesheet(path)
    }
}
