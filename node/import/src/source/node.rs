//! A JSON-RPC client for the source chain's node.

use crate::error::{ImportError, Result};
use quorate_types::text::shown;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::io::{BufReader, Read};
use std::time::Duration;

/// Maximum size of a response that is held in memory, in bytes. A page of a dump is streamed, and has no limit.
pub(crate) const RESPONSE_BYTES_MAX: u64 = 64 * 1024 * 1024;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The time that one request may take. A node needs minutes to dump a large contract.
const REQUEST_TIMEOUT: Duration = Duration::from_mins(30);

type Transport = Box<dyn Fn(&Value) -> Result<Box<dyn Read>>>;

/// An Ethereum node. Errors never show its URL, which may contain a password.
pub(crate) struct Node(pub(crate) Transport);

/// The result of a call, or the node's error message.
pub(crate) type Reply = Result<Value, String>;

fn request(id: usize, method: &str, params: &Value) -> Value {
    json!({ "jsonrpc": "2.0", "id": id, "method": method, "params": params })
}

/// Returns the message of a JSON-RPC error object.
pub(super) fn message_of(error: &Value) -> String {
    let message = error["message"].as_str().map_or_else(|| error.to_string(), str::to_owned);
    shown(message.trim_end_matches('.')).chars().take(500).collect()
}

fn reply_of(response: &mut Value) -> Reply {
    match response.get_mut("result") {
        Some(result) => Ok(result.take()),
        None => Err(message_of(&response["error"])),
    }
}

/// Decodes the result of a call. `advice` is the next step if the call has failed.
pub(super) fn decode<T: DeserializeOwned>(
    reply: Reply,
    method: &'static str,
    advice: &'static str,
) -> Result<T> {
    let unexpected =
        |error: serde_json::Error| message_of(&json!({ "message": format!("unexpected result: {error}") }));
    let decoded = reply.and_then(|result| serde_json::from_value(result).map_err(unexpected));
    decoded.map_err(|message| ImportError::Refused { method, message, advice })
}

impl Node {
    pub(super) fn at(url: &str) -> Self {
        let config = ureq::Agent::config_builder()
            .timeout_connect(Some(CONNECT_TIMEOUT))
            .timeout_global(Some(REQUEST_TIMEOUT))
            .http_status_as_error(false)
            .max_redirects(0)
            .proxy(None);
        let (agent, url) = (ureq::Agent::from(config.build()), url.to_owned());
        Self(Box::new(move |request| {
            if !url.starts_with("http://") && !url.starts_with("https://") {
                return Err(ImportError::Node("the URL must start with http:// or https://".to_owned()));
            }
            let sent = agent.post(&url).content_type("application/json").send(request.to_string());
            let response = sent.map_err(|error| ImportError::Node(error.to_string().replace(&url, "URL")))?;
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

    fn exchange(&self, request: &Value) -> Result<Value> {
        let mut body = (self.0)(request)?.take(RESPONSE_BYTES_MAX);
        serde_json::from_reader(BufReader::new(&mut body)).map_err(|error| {
            ImportError::Node(match body.limit() {
                0 => format!("a response is longer than {RESPONSE_BYTES_MAX} bytes"),
                _ => format!("a response is not complete JSON ({error})"),
            })
        })
    }

    fn reply(&self, method: &str, params: &Value) -> Result<Reply> {
        Ok(reply_of(&mut self.exchange(&request(0, method, params))?))
    }

    pub(crate) fn call<T: DeserializeOwned>(
        &self,
        method: &'static str,
        params: Value,
        advice: &'static str,
    ) -> Result<T> {
        decode(self.reply(method, &params)?, method, advice)
    }

    /// Sends calls as one batch, and returns their replies in order. Nodes limit the size of batches and of their responses, so
    /// a call that fails is repeated alone.
    pub(super) fn batch(&self, calls: &[(&str, Value)]) -> Result<Vec<Reply>> {
        let mut results = vec![None; calls.len()];
        let requests = calls.iter().enumerate().map(|(id, (method, params))| request(id, method, params));
        if !calls.is_empty()
            && let Ok(Value::Array(responses)) = self.exchange(&requests.collect())
        {
            for mut response in responses {
                let id = response["id"].as_u64().and_then(|id| usize::try_from(id).ok());
                if let Some(result) = id.and_then(|id| results.get_mut(id)) {
                    *result = reply_of(&mut response).ok();
                }
            }
        }
        let complete = |(result, (method, params)): (Option<Value>, &(&str, Value))| match result {
            Some(result) => Ok(Ok(result)),
            None => self.reply(method, params),
        };
        results.into_iter().zip(calls).map(complete).collect()
    }
}
