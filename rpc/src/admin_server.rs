//! The admin API for the node's operator. It has its own listener and its own token.
//!
//! | Route | Purpose |
//! | --- | --- |
//! | `GET /v1/dump_consensus_state` | Returns the complete state of the consensus core as text |
//! | `GET /v1/peers` | Lists the peers, each with its last status message |
//! | `POST /v1/log` | Sets the log filter to the request body, such as `info,quorate=debug` |

use crate::errors::ApiError;
use crate::handlers::Api;
use crate::permission::{Allowed, Scope};
use crate::view::Question;
use axum::extract::State;
use axum::http::Uri;
use axum::routing::{get, post};
use axum::{Extension, Json, Router};
use quorate_rpc_types::node::NetInfoView;

pub(crate) fn routes() -> Router<Api> {
    Router::new()
        .route("/v1/dump_consensus_state", get(dump))
        .route("/v1/peers", get(peers))
        .route("/v1/log", post(log))
        .fallback(|uri: Uri| async move { ApiError::UnknownMethod(format!("API path {}", uri.path())) })
}

async fn dump(State(api): State<Api>, Extension(allowed): Extension<Allowed>) -> Result<String, ApiError> {
    allowed.check(Scope::Read)?;
    api.ask(|answer| Question::Dump { answer }).await
}

async fn peers(
    State(api): State<Api>,
    Extension(allowed): Extension<Allowed>,
) -> Result<Json<NetInfoView>, ApiError> {
    allowed.check(Scope::Read)?;
    Ok(Json(api.net_info()))
}

async fn log(
    State(api): State<Api>,
    Extension(allowed): Extension<Allowed>,
    filter: String,
) -> Result<String, ApiError> {
    allowed.check(Scope::Submit)?;
    let said = format!("the log filter is now {filter}\n");
    let changed = api.ask(|answer| Question::Log { filter, answer }).await?;
    changed.map(|()| said).map_err(ApiError::BadParameters)
}
