//! What an orchestrator asks: `/livez`, does the process answer; `/readyz`, should clients be sent here. Both answer whoever
//! asks, whatever the load, and if wanted on a listener of their own: an orchestrator has no certificate.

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
