//! Serves the table of calls as REST resources under `/v1`, together with the routes that exist only over
//! HTTP.

use crate::body::{is_json, read_error};
use crate::connections::Connection;
use crate::errors::ApiError;
use crate::events;
use crate::handlers::Api;
use crate::narrow::rules::OTHERS;
use crate::openapi::Documents;
use crate::route_table::{Cacheability, CallEntry, Calls, Params};
use axum::body::Bytes;
use axum::extract::rejection::{BytesRejection, QueryRejection, RawPathParamsRejection};
use axum::extract::{Query, RawPathParams, RawQuery, State};
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Extension, Json, Router};
use quorate_access::{Allowed, Grant, Scope};
use quorate_rpc_types::schemas::typed_value;
use quorate_types::Height;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Map, Value};
use std::sync::Arc;
use std::time::Duration;

/// The `Cache-Control` value for immutable responses, which are addressed by a hash or an id.
const IMMUTABLE: HeaderValue = HeaderValue::from_static("public, max-age=31536000, immutable");
/// The `Cache-Control` value for immutable responses on a node that restricts reading. Shared caches must not
/// store them.
const IMMUTABLE_PRIVATE: HeaderValue = HeaderValue::from_static("private, max-age=31536000, immutable");
/// The `Cache-Control` value for responses that are immutable only within one chain, such as the block at a
/// height. Clients must revalidate them, because the same URL may later serve another chain.
const REVALIDATE: HeaderValue = HeaderValue::from_static("private, no-cache");

/// The suffix of the paths whose last parameter is a key, which may be empty.
const NAMED_BY_KEY: &str = "/{key}";

pub(crate) fn routes(calls: &Calls, documents: Arc<Documents>, body_bytes_max: usize) -> Router<Api> {
    let open_api = async move |Extension(allowed): Extension<Allowed>| {
        allowed.check_narrowed(Scope::Read)?;
        Ok::<_, ApiError>(json(documents.open_api.get().to_owned()))
    };
    let submit_many = move |api: State<Api>, grant, body| submit_many(api, grant, body, body_bytes_max);
    let mut routes = Router::new()
        .route("/transactions/batch", post(submit_many))
        .route("/outcomes", get(outcomes))
        .route("/events", get(events::stream))
        .route("/openapi.json", get(open_api))
        .merge(crate::statement_download::routes());
    for entry in calls.entries.values() {
        let called = Arc::clone(entry);
        let answer = async move |State(api): State<Api>,
                                 Extension(grant): Extension<Grant>,
                                 connection: Extension<Arc<Connection>>,
                                 path,
                                 query,
                                 headers,
                                 body| {
            let request = RestRequest { path, query, headers, body, body_bytes_max };
            answer(api.granted(&grant).for_client(connection.address), &called, grant.allowed, request).await
        };
        // A data entry's key may be empty, so the path without it is a route too.
        if let Some(unnamed) = entry.path.strip_suffix(NAMED_BY_KEY) {
            routes = routes.route(&format!("{unnamed}/"), get(answer.clone()));
        }
        routes = routes.route(entry.path, if entry.posted { post(answer) } else { get(answer) });
    }
    routes
}

/// The parts of a REST request from which a call's parameters are parsed.
struct RestRequest {
    path: Result<RawPathParams, RawPathParamsRejection>,
    query: RawQuery,
    headers: HeaderMap,
    body: Result<Bytes, BytesRejection>,
    body_bytes_max: usize,
}

async fn answer(
    api: Api,
    entry: &CallEntry,
    allowed: Allowed,
    request: RestRequest,
) -> Result<Response, ApiError> {
    entry.authorise(&api, allowed)?;
    let known = request.headers.get(header::IF_NONE_MATCH).cloned();
    let query = request.query.0.as_deref().unwrap_or("");
    let (answer, caching) = if entry.posted {
        if !query.is_empty() {
            return Err(ApiError::BadParameters(
                "the parameters of a POST request must be in its body, not in the URL's query string"
                    .to_owned(),
            ));
        }
        let body = request.body.map_err(|rejection| read_error(&rejection, request.body_bytes_max))?;
        (entry.run(api, posted(entry, &request.headers, &body)?).await?, None)
    } else {
        let path = request.path.map_err(|error| ApiError::BadParameters(error.body_text()))?;
        let of_path = path.iter().map(|(name, value)| (name.to_owned(), value.to_owned()));
        let is_unnamed = entry.path.ends_with(NAMED_BY_KEY) && !path.iter().any(|(name, _)| name == "key");
        let of_path = of_path.chain(is_unnamed.then(|| ("key".to_owned(), String::new())));
        let named = named(entry, of_path, query)?;
        let caching = match entry.cacheability {
            Cacheability::Never => None,
            // Unlike a transaction id, an Ethereum hash can recur on another chain at the same URL.
            Cacheability::Always if path.iter().any(|(name, id)| name == "id" && id.starts_with("0x")) => {
                Some(REVALIDATE)
            }
            Cacheability::Always if api.private => Some(IMMUTABLE_PRIVATE),
            Cacheability::Always => Some(IMMUTABLE),
            Cacheability::OnChain => {
                (named.get("height").is_none_or(|height| height != "latest")).then_some(REVALIDATE)
            }
        };
        (entry.run(api, Params::Named(named)).await?, caching)
    };
    Ok(match caching {
        Some(caching) => cacheable_response(&answer, caching, known.as_ref()),
        None => json(answer.get().to_owned()),
    })
}

/// Extracts the parameters of a POST request. The body is either JSON, or the raw bytes of the call's first
/// parameter.
fn posted<'a>(entry: &CallEntry, headers: &HeaderMap, body: &'a Bytes) -> Result<Params<'a>, ApiError> {
    if is_json(headers) {
        let text = std::str::from_utf8(body).map_err(|_| ApiError::Parse)?;
        serde_json::from_str::<&RawValue>(text).map_err(|_| ApiError::Parse)?;
        return Ok(Params::Text(text));
    }
    let name = entry.parameters().next().map(|(name, _)| name.clone()).unwrap_or_default();
    Ok(Params::Named(Map::from_iter([(name, Value::String(hex::encode(body)))])))
}

/// Collects the parameters in the URL path and query string, converted to the types in the call's schema.
pub(crate) fn named(
    entry: &CallEntry,
    of_path: impl Iterator<Item = (String, String)>,
    query: &str,
) -> Result<Map<String, Value>, ApiError> {
    let query: Vec<(String, String)> = serde_urlencoded::from_str(query)
        .map_err(|error| ApiError::BadParameters(format!("cannot parse the URL's query string: {error}")))?;
    let mut named = Map::new();
    for (name, text) in of_path.chain(query) {
        let schema = entry.parameters().find(|(known, _)| **known == name).map(|(_, schema)| schema);
        let value = typed_value(schema, text);
        if named.insert(name.clone(), value).is_some() {
            return Err(ApiError::BadParameters(format!("the parameter {name} is given twice")));
        }
    }
    Ok(named)
}

fn json(text: String) -> Response {
    ([(header::CONTENT_TYPE, "application/json")], text).into_response()
}

/// Builds a cacheable response with an `ETag`. It is 304 Not Modified if `known`, the request's
/// `If-None-Match`, matches.
fn cacheable_response(answer: &RawValue, caching: HeaderValue, known: Option<&HeaderValue>) -> Response {
    let tag = format!("\"{}\"", blake3::hash(answer.get().as_bytes()).to_hex().split_at(32).0);
    let is_known = known.and_then(|known| known.to_str().ok()).is_some_and(|known| {
        known.split(',').any(|one| one.trim().trim_start_matches("W/") == tag || one.trim() == "*")
    });
    let tag = HeaderValue::from_str(&tag).unwrap_or(HeaderValue::from_static("\"\""));
    let headers = [(header::ETAG, tag), (header::CACHE_CONTROL, caching)];
    if is_known {
        return (StatusCode::NOT_MODIFIED, headers).into_response();
    }
    (headers, json(answer.get().to_owned())).into_response()
}

/// Serves `POST /v1/transactions/batch`, whose body is a Borsh list of encoded transactions.
async fn submit_many(
    State(api): State<Api>,
    Extension(grant): Extension<Grant>,
    body: Result<Bytes, BytesRejection>,
    body_bytes_max: usize,
) -> Result<Response, ApiError> {
    let api = api.granted(&grant);
    api.authorise(grant.allowed, Scope::Submit)?;
    let bytes = body.map_err(|rejection| read_error(&rejection, body_bytes_max))?;
    Ok((StatusCode::ACCEPTED, Json(api.broadcast_many(&bytes).await?)).into_response())
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct OutcomesQuery {
    from: Height,
    #[serde(default)]
    wait_ms: u64,
}

async fn outcomes(
    State(api): State<Api>,
    Extension(grant): Extension<Grant>,
    query: Result<Query<OutcomesQuery>, QueryRejection>,
) -> Result<Response, ApiError> {
    api.granted(&grant).refuse_narrow(OTHERS)?;
    grant.allowed.check(Scope::Read)?;
    let Query(query) = query.map_err(|error| ApiError::BadParameters(error.body_text()))?;
    let bytes = api.outcomes(query.from, Duration::from_millis(query.wait_ms)).await?;
    Ok(([(header::CONTENT_TYPE, "application/octet-stream")], bytes).into_response())
}
