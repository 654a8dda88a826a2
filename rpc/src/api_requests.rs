//! The outermost layer of every API port, which counts HTTP requests. The JSON-RPC dispatcher counts its calls
//! itself, so this layer counts a JSON-RPC request only if it is rejected as a whole.

use crate::api_monitor::{Label, OTHER, PortMonitor, UNKNOWN};
use crate::errors::ErrorKind;
use crate::route_table::Calls;
use axum::extract::{MatchedPath, Request, State};
use axum::http::{Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::Response;
use quorate_access::audit::Actor;
use std::collections::BTreeMap;
use std::sync::LazyLock;
use std::time::Instant;

/// The label of an HTTP request that carries JSON-RPC calls.
const JSON_RPC: &str = "json_rpc";

/// The method of each REST route by its pattern, first for GET and then for POST.
static METHODS: LazyLock<[BTreeMap<String, &'static str>; 2]> = LazyLock::new(|| {
    let mut methods = [BTreeMap::new(), BTreeMap::new()];
    for entry in Calls::new().entries.values() {
        // The route also matches without its last parameter `key`, because the key of a data entry may be empty.
        for path in [entry.path, entry.path.trim_end_matches("{key}")] {
            methods[usize::from(entry.posted)].insert(format!("/v1{path}"), entry.method);
        }
    }
    methods
});

/// Returns the label of a request. It is never taken from the URL, which can contain anything, even a token.
fn method(request: &Request) -> Label {
    let is_posted = request.method() == Method::POST;
    match request.extensions().get::<MatchedPath>().map(MatchedPath::as_str) {
        Some("/" | "/{*token}") if is_posted => JSON_RPC.into(),
        Some("/" | "/{*token}" | "/websocket") if request.headers().contains_key(header::UPGRADE) => {
            "websocket".into()
        }
        _ if request.uri().path().starts_with("/explorer") => "explorer".into(),
        Some(route) if route.starts_with("/v1/") => match METHODS[usize::from(is_posted)].get(route) {
            Some(method) => (*method).into(),
            None => route.to_owned().into(),
        },
        Some(route) => route.to_owned().into(),
        None => UNKNOWN.into(),
    }
}

/// Returns the reason of a response's error. The explorer's error pages have only a status.
fn reason(response: &Response) -> Option<&'static str> {
    match (response.extensions().get::<ErrorKind>(), response.status()) {
        (Some(kind), _) => Some(kind.reason()),
        (None, StatusCode::FORBIDDEN) => Some(ErrorKind::Forbidden.reason()),
        (None, StatusCode::INTERNAL_SERVER_ERROR) => Some(ErrorKind::Internal.reason()),
        (None, status) => (status.as_u16() >= 400).then_some(OTHER),
    }
}

pub(crate) async fn observe(State(monitor): State<PortMonitor>, request: Request, next: Next) -> Response {
    let method = method(&request);
    let started = Instant::now();
    let response = next.run(request).await;
    let is_json_rpc = method == JSON_RPC;
    if !is_json_rpc || response.extensions().get::<ErrorKind>().is_some() {
        // A JSON-RPC request may contain private calls, which must not be timed.
        let duration = (!is_json_rpc).then(|| started.elapsed());
        monitor.request(method, duration, reason(&response), response.extensions().get::<Actor>());
    }
    response
}
