//! A JSON-RPC client for the source chain's node.

use super::bounded::Piece;
use crate::error::{ImportError, Result};
use quorate_system::http;
use quorate_system::tls::TlsSettings;
use quorate_types::text::shown;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::io::{BufReader, Read};
use std::time::Duration;

/// Maximum size of the response to a batch, in bytes. A single call has a higher limit, and only the needed fields of its result
/// are kept.
pub(crate) const RESPONSE_BYTES_MAX: u64 = 64 * 1024 * 1024;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The time that one request may take. A node needs minutes to dump a large contract.
const REQUEST_TIMEOUT: Duration = Duration::from_mins(30);

type Transport = Box<dyn Fn(&Value) -> Result<Box<dyn Read>>>;

/// An Ethereum node. Errors never show its URL, which may contain a password.
pub(crate) struct Node(pub(crate) Transport);

/// The result of a call, or the node's error message.
pub(crate) type Reply<T = Value> = Result<T, String>;

#[derive(Deserialize)]
struct Response<T> {
    result: Option<T>,
    error: Option<Value>,
}

fn request(id: usize, method: &str, params: &Value) -> Value {
    json!({ "jsonrpc": "2.0", "id": id, "method": method, "params": params })
}

/// Returns the message of a JSON-RPC error object.
pub(super) fn message_of(error: &Value) -> String {
    let message = error["message"].as_str().map_or_else(|| error.to_string(), str::to_owned);
    shown(message.trim_end_matches('.')).chars().take(500).collect()
}

fn unexpected(error: serde_json::Error) -> String {
    message_of(&json!({ "message": format!("unexpected result: {error}") }))
}

fn typed<T: DeserializeOwned>(result: Value) -> Reply<T> {
    serde_json::from_value(result).map_err(unexpected)
}

/// Returns the result of a call. `advice` is the next step if the call has failed.
pub(super) fn accept<T>(reply: Reply<T>, method: &'static str, advice: &'static str) -> Result<T> {
    reply.map_err(|message| ImportError::Refused { method, message, advice })
}

/// Decodes the result of a call in a batch of several methods, and fails like [`accept`].
pub(super) fn decode<T: DeserializeOwned>(
    reply: Reply,
    method: &'static str,
    advice: &'static str,
) -> Result<T> {
    accept(reply.and_then(typed), method, advice)
}

fn request_failure(error: &ureq::Error) -> ImportError {
    ImportError::Node(match (http::rejected_certificate(error), error) {
        (Some(rejected), _) => format!("{rejected}. An import trusts only the public authorities"),
        // The message of this error can quote the URL.
        (None, ureq::Error::BadUri(_)) => "the URL is invalid".to_owned(),
        (None, error) => error.to_string(),
    })
}

impl Node {
    pub(super) fn at(url: &str) -> Self {
        let agent = TlsSettings::default().client_config().map(|tls| {
            http::agent(tls, |config| {
                config.timeout_connect(Some(CONNECT_TIMEOUT)).timeout_global(Some(REQUEST_TIMEOUT))
            })
        });
        let url = url.to_owned();
        Self(Box::new(move |request| {
            if !url.starts_with("http://") && !url.starts_with("https://") {
                return Err(ImportError::Node("the URL must start with http:// or https://".to_owned()));
            }
            let agent = agent.as_ref().map_err(|error| ImportError::Node(error.to_string()))?;
            let sent = agent.post(&url).content_type("application/json").send(request.to_string());
            let response = sent.map_err(|error| request_failure(&error))?;
            // Besu sends some JSON-RPC errors with the status 400.
            if !response.status().is_success() && response.status() != 400 {
                return Err(ImportError::Node(format!("it responded with HTTP {}", response.status())));
            }
            Ok(Box::new(response.into_body().into_reader()))
        }))
    }

    /// Sends a call, and returns the whole JSON-RPC response as a stream.
    pub(super) fn stream(&self, method: &str, params: &Value) -> Result<Box<dyn Read>> {
        (self.0)(&request(0, method, params))
    }

    fn reply<T: DeserializeOwned>(&self, method: &str, params: &Value) -> Result<Reply<T>> {
        // `Piece` counts the bytes that are read, and makes the read fail above the size limit of one response.
        let piece = Piece::default();
        let response = BufReader::new(piece.limit(self.stream(method, params)?));
        match serde_json::from_reader::<_, Response<T>>(response) {
            Ok(Response { result: Some(result), .. }) => Ok(Ok(result)),
            Ok(Response { error: Some(error), .. }) => Ok(Err(message_of(&error))),
            Ok(_) => Ok(typed(Value::Null)),
            Err(error) if error.is_data() => Ok(Err(unexpected(error))),
            Err(error) => Err(ImportError::Node(format!("a response is not complete JSON ({error})"))),
        }
    }

    pub(super) fn call<T: DeserializeOwned>(
        &self,
        method: &'static str,
        params: Value,
        advice: &'static str,
    ) -> Result<T> {
        accept(self.reply(method, &params)?, method, advice)
    }

    /// Returns the responses to a batch in any order, or `None` if the batch has failed.
    fn try_batch(&self, calls: &[(&str, Value)]) -> Option<Vec<Value>> {
        let requests = calls.iter().enumerate().map(|(id, (method, params))| request(id, method, params));
        let body = (self.0)(&requests.collect()).ok()?;
        serde_json::from_reader(BufReader::new(body.take(RESPONSE_BYTES_MAX))).ok()
    }

    /// Sends calls as one batch, and returns their replies in order. Nodes limit the size of batches and of their responses, so
    /// a call that fails is repeated alone.
    pub(crate) fn batch<T: DeserializeOwned>(&self, calls: &[(&str, Value)]) -> Result<Vec<Reply<T>>> {
        let mut results = vec![None; calls.len()];
        for mut response in self.try_batch(calls).unwrap_or_default() {
            let id = response["id"].as_u64().and_then(|id| usize::try_from(id).ok());
            if let Some(result) = id.and_then(|id| results.get_mut(id)) {
                *result = response.get_mut("result").map(Value::take);
            }
        }
        let complete = |(result, (method, params)): (Option<Value>, &(&str, Value))| match result {
            Some(result) => Ok(typed::<T>(result)),
            None => self.reply::<T>(method, params),
        };
        results.into_iter().zip(calls).map(complete).collect()
    }
}
