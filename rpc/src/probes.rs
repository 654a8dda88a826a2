//! The liveness and readiness probes. `/livez` shows that the process responds, and `/readyz` that clients
//! may be sent to this node. Both need no token and bypass the load limits. They can also have their own
//! listener, because an orchestrator has no client certificate.

use crate::handlers::Api;
use axum::Router;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;

/// Whether this is the path of a probe.
pub(crate) fn is_probe(path: &str) -> bool {
    matches!(path, "/livez" | "/readyz")
}

pub(crate) fn routes() -> Router<Api> {
    Router::new().route("/livez", get(async || "ok\n")).route("/readyz", get(ready))
}

async fn ready(
    State(api): State<Api>,
    query: Result<Query<crate::handlers::Ready>, QueryRejection>,
) -> Result<Response, crate::ApiError> {
    let Query(wanted) = query.map_err(|error| crate::ApiError::BadParameters(error.body_text()))?;
    Ok(match api.not_ready(wanted) {
        None => "ok\n".into_response(),
        Some(why) => {
            (StatusCode::SERVICE_UNAVAILABLE, [(header::RETRY_AFTER, "1")], why + "\n").into_response()
        }
    })
}
