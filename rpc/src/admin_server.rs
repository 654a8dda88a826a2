//! The admin API for the node's operator. It has its own listener and its own token, and the audit log records
//! each use.
//!
//! | Route | Purpose |
//! | --- | --- |
//! | `GET /v1/dump_consensus_state` | Returns the complete state of the consensus core as text |
//! | `GET /v1/peers` | Lists the peers, each with its last status message |
//! | `POST /v1/log` | Sets the log filter to the request body, such as `info,quorate=debug` |

use crate::errors::ApiError;
use crate::handlers::Api;
use crate::view::NodeQuery;
use axum::extract::State;
use axum::http::Uri;
use axum::routing::{get, post};
use axum::{Extension, Json, Router};
use quorate_access::audit::Event;
use quorate_access::{Grant, Scope};
use quorate_rpc_types::node::NetInfoView;

pub(crate) fn routes() -> Router<Api> {
    Router::new()
        .route("/v1/dump_consensus_state", get(dump))
        .route("/v1/peers", get(peers))
        .route("/v1/log", post(log))
        .fallback(|uri: Uri| async move { ApiError::UnknownMethod(format!("API path {}", uri.path())) })
}

/// Checks and records a request that changes nothing. It does not wait for the audit log, so that the operator can
/// still examine a node whose disk is failing.
fn admit_read(api: &Api, grant: &Grant, event: &'static str) -> Result<(), ApiError> {
    grant.allowed.check(Scope::Read)?;
    api.monitor.note(Event::new(event).by(&grant.actor));
    Ok(())
}

async fn dump(State(api): State<Api>, Extension(grant): Extension<Grant>) -> Result<String, ApiError> {
    admit_read(&api, &grant, "admin_dump_consensus_state")?;
    api.ask(|answer| NodeQuery::Dump { answer }).await
}

async fn peers(
    State(api): State<Api>,
    Extension(grant): Extension<Grant>,
) -> Result<Json<NetInfoView>, ApiError> {
    admit_read(&api, &grant, "admin_peers")?;
    Ok(Json(api.net_info()))
}

async fn log(
    State(api): State<Api>,
    Extension(grant): Extension<Grant>,
    filter: String,
) -> Result<String, ApiError> {
    grant.allowed.check(Scope::Submit)?;
    let event = Event::new("admin_log_filter").by(&grant.actor).with("filter", &filter);
    api.monitor.record(event).await.map_err(|_| ApiError::Internal)?;
    let confirmation = format!("the log filter is now {filter}\n");
    let changed = api.ask(|answer| NodeQuery::Log { filter, answer }).await?;
    changed.map(|()| confirmation).map_err(ApiError::BadParameters)
}
