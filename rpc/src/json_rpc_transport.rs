//! Processes JSON-RPC 2.0 requests and batches, for both HTTP and WebSocket.

use crate::body::{is_json, read_error};
use crate::call_rate::CallRate;
use crate::connections::{Connection, ResponseReservation};
use crate::errors::ApiError;
use crate::handlers::Api;
use crate::openapi::Documents;
use crate::route_table::{Calls, Params};
use crate::service::{JsonRpcService, ServiceResult};
use crate::time_limit::TimeLimit;
use axum::Extension;
use axum::body::Bytes;
use axum::extract::State;
use axum::extract::rejection::BytesRejection;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use futures::future::join_all;
use quorate_access::{Allowed, Grant, Scope, ServerConfig};
use serde::de::IgnoredAny;
use serde::{Deserialize, Deserializer};
use serde_json::json;
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Maximum number of submissions of one batch that are in progress together.
const PIPELINED_MAX: usize = 256;

/// The method that returns the OpenRPC document.
const DISCOVER: &str = "rpc.discover";

/// The methods that a port serves.
#[derive(Clone, Debug)]
pub(crate) enum Methods {
    Native(Arc<Calls>, Arc<Documents>),
    Service(Arc<dyn JsonRpcService>),
}

/// The JSON-RPC dispatcher with its methods and limits. Clones share the methods and the rate limit.
#[derive(Clone, Debug)]
pub(crate) struct JsonRpc {
    pub(crate) api: Api,
    pub(crate) methods: Methods,
    pub(crate) rate: Option<Arc<CallRate>>,
    pub(crate) body_bytes_max: usize,
    /// The time limit for a WebSocket client to read a message, which is also the ping interval. A client that is
    /// silent for three intervals is disconnected.
    pub(crate) write_timeout: Duration,
    batch_max: usize,
    response_bytes_max: usize,
}

/// A JSON-RPC request object. The response echoes the id, which may be any number, string or `null`. A
/// notification has no id.
#[derive(Deserialize)]
pub(crate) struct Request<'a> {
    #[serde(borrow)]
    jsonrpc: Cow<'a, str>,
    #[serde(borrow, default, deserialize_with = "present")]
    pub(crate) id: Option<&'a RawValue>,
    #[serde(borrow)]
    pub(crate) method: Cow<'a, str>,
    #[serde(borrow, default)]
    params: Option<&'a RawValue>,
}

/// Deserializes a field that is present as `Some`, even if its value is `null`.
fn present<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<&'de RawValue>, D::Error> {
    <&RawValue>::deserialize(deserializer).map(Some)
}

/// Parses a JSON object. Serde alone would also fill the struct from a list, by position.
fn from_object<'a, T: Deserialize<'a>>(text: &'a str) -> Option<T> {
    text.trim_start().starts_with('{').then(|| serde_json::from_str(text).ok())?
}

/// The id of a response to a request whose own id could not be read.
const NO_ID: &str = "null";

/// Returns the raw JSON if it is a valid request id, which is a number, a string or `null`.
fn id(raw: &RawValue) -> Option<&str> {
    // These characters start an object, an array, `true` and `false`.
    Some(raw.get()).filter(|id| !id.starts_with(['{', '[', 't', 'f']))
}

impl<'a> Request<'a> {
    /// Parses a JSON-RPC 2.0 request object, or returns `None` if the text is not one.
    pub(crate) fn read(text: &'a str) -> Option<Self> {
        let request: Self = from_object(text)?;
        let is_valid = request.jsonrpc == "2.0" && request.id.is_none_or(|raw| id(raw).is_some());
        is_valid.then_some(request)
    }

    pub(crate) fn params(&self) -> &'a str {
        self.params.map_or("{}", RawValue::get)
    }

    /// Builds the response for a call's result, or returns `None` if the request is a notification.
    pub(crate) fn reply(&self, result: &ServiceResult) -> Option<Reply> {
        Some(Reply { json: response(self.id?.get(), result), status: StatusCode::OK })
    }
}

/// A JSON-RPC response.
pub(crate) struct Reply {
    pub(crate) json: String,
    /// The HTTP status if the response is not part of a batch. It is 200 unless the request could not be parsed.
    status: StatusCode,
}

/// Builds an error response with the id `null`, for input that has no usable request id.
pub(crate) fn error_without_id(error: &ApiError) -> String {
    response(NO_ID, &Err(error.object()))
}

fn response(id: &str, result: &ServiceResult) -> String {
    match result {
        Ok(result) => format!(r#"{{"jsonrpc":"2.0","id":{id},"result":{}}}"#, result.get()),
        Err(error) => format!(r#"{{"jsonrpc":"2.0","id":{id},"error":{}}}"#, json!(error)),
    }
}

impl JsonRpc {
    pub(crate) fn new(config: &ServerConfig, api: Api, methods: Methods) -> Self {
        let rate = NonZeroU32::new(config.requests_per_second)
            .map(|rate| Arc::new(CallRate::new(rate, Arc::clone(&api.delayed_calls))));
        Self {
            api,
            methods,
            rate,
            body_bytes_max: config.body_bytes_max,
            write_timeout: config.write_timeout,
            batch_max: config.batch_max,
            response_bytes_max: config.response_bytes_max,
        }
    }

    /// Executes one request, and returns its response unless it is a notification.
    pub(crate) async fn one(&self, text: &str, allowed: Allowed, client: IpAddr) -> Option<Reply> {
        let started = Instant::now();
        let Some(request) = Request::read(text) else {
            let (id, error) = unreadable(text);
            let result = Err(error.object());
            self.record(None, started, &result);
            return Some(Reply { json: response(id, &result), status: StatusCode::BAD_REQUEST });
        };
        let mut result = match &self.methods {
            Methods::Native(calls, documents) => self.call(calls, documents, &request, allowed, client).await,
            Methods::Service(service) => self.call_service(service.as_ref(), &request, allowed, client).await,
        };
        if result.as_ref().is_ok_and(|answer| answer.get().len() > self.response_bytes_max) {
            result = Err(ApiError::ResponseTooLarge(self.response_bytes_max).object());
        }
        self.record(self.method_label(&request.method), started, &result);
        request.reply(&result)
    }

    /// Returns the label of a method in the metrics, or `None` if the port has no such method.
    fn method_label(&self, method: &str) -> Option<&'static str> {
        match &self.methods {
            Methods::Native(..) if method == DISCOVER => Some(DISCOVER),
            Methods::Native(calls, _) => calls.entries.get(method).map(|entry| entry.method),
            Methods::Service(service) => service.method_name(method),
        }
    }

    /// Reports a finished call to the metrics and the audit log. `method` is `None` if the port has no such method.
    pub(crate) fn record(&self, method: Option<&'static str>, started: Instant, result: &ServiceResult) {
        let error_code = result.as_ref().err().map(|error| error.code());
        self.api.monitor.call(method, started, error_code, &self.api.actor);
    }

    async fn call_service(
        &self,
        service: &dyn JsonRpcService,
        request: &Request<'_>,
        allowed: Allowed,
        client: IpAddr,
    ) -> ServiceResult {
        let scope = if service.is_submission(&request.method) { Scope::Submit } else { Scope::Read };
        self.api.authorise(allowed, scope)?;
        service.call(self.api.limit.as_deref(), client, &request.method, request.params()).await
    }

    /// Returns how many of the first calls of a batch may run together. That is one, unless they are
    /// transaction submissions to an added service, such as Ethereum's.
    fn pipelined(&self, calls: &[&RawValue]) -> usize {
        let Methods::Service(service) = &self.methods else { return 1 };
        let submits = |call: &&&RawValue| {
            Request::read(call.get()).is_some_and(|request| service.is_submission(&request.method))
        };
        calls.iter().take(PIPELINED_MAX).take_while(submits).count().max(1)
    }

    async fn call(
        &self,
        calls: &Calls,
        documents: &Documents,
        request: &Request<'_>,
        allowed: Allowed,
        client: IpAddr,
    ) -> ServiceResult {
        if request.method == DISCOVER {
            // Unlike the usual check, this one also admits a credential that is limited to some accounts.
            allowed.check_narrowed(Scope::Read).map_err(ApiError::from)?;
            return Ok(documents.open_rpc.clone());
        }
        let Some(entry) = calls.entries.get(&*request.method) else {
            let method: String = request.method.chars().take(64).collect();
            let hint = if subscription_method(&method).is_some() {
                " on this endpoint. Subscriptions need a WebSocket connection to /websocket"
            } else {
                ""
            };
            return Err(ApiError::UnknownMethod(format!("method {method:?}{hint}")).into());
        };
        entry.authorise(&self.api, allowed)?;
        Ok(entry.run(self.api.for_client(client), Params::Text(request.params())).await?)
    }

    /// Splits a batch into its request objects. Fails if it is malformed, empty or too large.
    pub(crate) fn calls<'a>(&self, batch: &'a str) -> Result<Vec<&'a RawValue>, ApiError> {
        let calls = serde_json::from_str::<Vec<&RawValue>>(batch).map_err(|_| ApiError::Parse)?;
        match calls.len() {
            0 => Err(ApiError::InvalidRequest),
            count if count > self.batch_max => Err(ApiError::BatchTooLarge(self.batch_max)),
            _ => Ok(calls),
        }
    }

    /// Returns the number of calls for which a request or batch counts towards the rate limit.
    pub(crate) fn count_calls(&self, text: &str) -> usize {
        if is_batch(text) { self.calls(text).map_or(1, |calls| calls.len()) } else { 1 }
    }

    /// Executes the calls of a batch in order and joins their responses. Calls that already have a response
    /// in `answered` are not executed again.
    pub(crate) async fn batch(
        &self,
        text: &str,
        allowed: Allowed,
        connection: &Arc<Connection>,
        mut answered: BTreeMap<usize, Option<Reply>>,
    ) -> Result<Option<(String, ResponseReservation)>, ApiError> {
        let mut answers = String::new();
        let mut held = connection.hold(0)?;
        let calls = self.calls(text)?;
        let mut index = 0;
        while index < calls.len() {
            let group = &calls[index..index + self.pipelined(&calls[index..])];
            let replies = match (answered.remove(&index), group) {
                (Some(reply), _) => vec![reply],
                (None, [call]) => vec![self.one(call.get(), allowed, connection.address).await],
                (None, _) => {
                    join_all(group.iter().map(|call| self.one(call.get(), allowed, connection.address))).await
                }
            };
            index += replies.len();
            for answer in replies.into_iter().flatten() {
                if answers.len() + answer.json.len() > self.response_bytes_max {
                    return Err(ApiError::ResponseTooLarge(self.response_bytes_max));
                }
                held.grow(answer.json.len() + 2)?;
                answers.push(if answers.is_empty() { '[' } else { ',' });
                answers.push_str(&answer.json);
            }
        }
        let has_answers = !answers.is_empty();
        answers.push(']');
        Ok(has_answers.then_some((answers, held)))
    }
}

/// Returns the id to echo and the error for text that is not a valid request. It distinguishes invalid JSON.
fn unreadable(text: &str) -> (&str, ApiError) {
    #[derive(Deserialize)]
    struct Named<'a> {
        #[serde(borrow)]
        id: &'a RawValue,
    }
    if serde_json::from_str::<IgnoredAny>(text).is_err() {
        return (NO_ID, ApiError::Parse);
    }
    let named = from_object::<Named<'_>>(text);
    (named.and_then(|named| id(named.id)).unwrap_or(NO_ID), ApiError::InvalidRequest)
}

/// Returns the name of a method that starts or ends subscriptions, which need a WebSocket connection.
pub(crate) fn subscription_method(method: &str) -> Option<&'static str> {
    ["subscribe", "unsubscribe", "unsubscribe_all"].into_iter().find(|name| *name == method)
}

/// Returns whether the text is a JSON array, and therefore a batch.
pub(crate) fn is_batch(text: &str) -> bool {
    text.trim_ascii_start().starts_with('[')
}

/// Serves a JSON-RPC request or batch that is sent with `POST /`.
pub(crate) async fn handle(
    State(mut json_rpc): State<JsonRpc>,
    Extension(grant): Extension<Grant>,
    Extension(connection): Extension<Arc<Connection>>,
    Extension(time_limit): Extension<TimeLimit>,
    headers: HeaderMap,
    body: Result<Bytes, BytesRejection>,
) -> Response {
    if !is_json(&headers) {
        return refuse(&ApiError::UnsupportedMediaType);
    }
    let body = match body {
        Ok(body) => body,
        Err(rejection) => return refuse(&read_error(&rejection, json_rpc.body_bytes_max)),
    };
    let Ok(text) = std::str::from_utf8(&body) else {
        return refuse(&ApiError::Parse);
    };
    // Only a token that may write private records gets this far with a longer body.
    if text.len() > json_rpc.body_bytes_max
        && !Request::read(text).is_some_and(|call| crate::private_requests::carries_records(&call.method))
    {
        return refuse(&ApiError::BodyTooLarge(json_rpc.body_bytes_max));
    }
    let allowed = grant.allowed;
    json_rpc.api = json_rpc.api.granted(&grant);
    if is_batch(text) {
        if let Some(rate) = &json_rpc.rate {
            let delay = rate.delay_batch(connection.address, json_rpc.count_calls(text));
            let delayed = tokio::select! {
                delayed = time_limit.suspend_during(delay) => delayed,
                () = grant.withdrawn() => Err(ApiError::Unauthenticated),
            };
            if let Err(error) = delayed {
                return refuse(&error);
            }
        }
        return match json_rpc.batch(text, allowed, &connection, BTreeMap::new()).await {
            Ok(Some((answers, held))) => {
                let mut answer = answer(StatusCode::OK, answers);
                answer.extensions_mut().insert(Arc::new(held));
                answer
            }
            Ok(None) => StatusCode::NO_CONTENT.into_response(),
            Err(error) => refuse(&error),
        };
    }
    match json_rpc.one(text, allowed, connection.address).await {
        Some(reply) => answer(reply.status, reply.json),
        None => StatusCode::NO_CONTENT.into_response(),
    }
}

/// Rejects a whole HTTP request with a single JSON-RPC error.
pub(crate) fn refuse(error: &ApiError) -> Response {
    error.answer(([(header::CONTENT_TYPE, "application/json")], error_without_id(error)))
}

fn answer(status: StatusCode, json: String) -> Response {
    (status, [(header::CONTENT_TYPE, "application/json")], json).into_response()
}
