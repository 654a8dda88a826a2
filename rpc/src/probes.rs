//! The liveness and readiness probes. `/livez` shows that the process responds, and `/readyz` that clients
//! may be sent to this node. Both need no token and bypass the load limits. They can also have their own
//! listener, because an orchestrator has no client certificate.
//!
//! The Ethereum port serves them with Besu's names and formats, as `/liveness` and `/readiness`.

use crate::ApiError;
use crate::handlers::{Api, Ready};
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Json, Router};
use serde_json::json;

/// Returns whether this is the path of a probe. `is_service` says that the request came to the Ethereum port, which this
/// file calls the *service* port.
pub(crate) fn is_probe(path: &str, is_service: bool) -> bool {
    if is_service { matches!(path, "/liveness" | "/readiness") } else { matches!(path, "/livez" | "/readyz") }
}

/// Returns the reason why the node does not meet the conditions in a probe's query, or `None` if it does.
fn not_ready(api: &Api, query: Result<Query<Ready>, QueryRejection>) -> Result<Option<String>, ApiError> {
    let Query(wanted) = query.map_err(|error| ApiError::BadParameters(error.body_text()))?;
    Ok(api.not_ready(wanted))
}

pub(crate) fn routes() -> Router<Api> {
    Router::new().route("/livez", get(async || "ok\n")).route("/readyz", get(ready))
}

async fn ready(
    State(api): State<Api>,
    query: Result<Query<Ready>, QueryRejection>,
) -> Result<Response, ApiError> {
    Ok(match not_ready(&api, query)? {
        None => "ok\n".into_response(),
        Some(why) => {
            (StatusCode::SERVICE_UNAVAILABLE, [(header::RETRY_AFTER, "1")], why + "\n").into_response()
        }
    })
}

pub(crate) fn service_routes() -> Router<Api> {
    let live = get(async || Json(json!({ "status": "UP" })));
    Router::new().route("/liveness", live).route("/readiness", get(service_ready))
}

async fn service_ready(
    State(api): State<Api>,
    query: Result<Query<Ready>, QueryRejection>,
) -> Result<Response, ApiError> {
    Ok(match not_ready(&api, query)? {
        None => Json(json!({ "status": "UP" })).into_response(),
        Some(why) => (StatusCode::SERVICE_UNAVAILABLE, Json(json!({ "status": "DOWN", "reason": why })))
            .into_response(),
    })
}
