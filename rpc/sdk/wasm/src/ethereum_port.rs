//! Sends JSON-RPC requests to a node's Ethereum API. Its responses have no proofs.

use crate::tasks::post;
use quorate_sdk::{Error, ErrorKind, check_token_url};
use serde_json::{Value, json};
use std::cell::Cell;
use std::time::Duration;

/// The `result` or the `error` object of a JSON-RPC response.
pub(crate) type Reply = Result<Value, Value>;

#[derive(Clone, Copy)]
struct Port {
    /// The index of the Ethereum API in the host language's list of node URLs, where it follows those of the
    /// native API.
    node: usize,
    /// The path to append to the URL. It is empty if the URL has a path of its own, which may carry a token
    /// and must be used unchanged.
    path: &'static str,
    timeout: Duration,
}

thread_local!(static PORT: Cell<Option<Port>> = const { Cell::new(None) });

/// Sets the Ethereum API of this instance's client. No error shows the URL, because it can contain a token.
pub(crate) fn connect(
    url: &str,
    node: usize,
    timeout: Duration,
    allow_http_token: bool,
) -> Result<(), Error> {
    let rest = url.strip_prefix("http://").or_else(|| url.strip_prefix("https://"));
    let is_plain =
        |rest: &&str| !rest.is_empty() && !rest.contains(|one: char| one <= ' ' || "?#@".contains(one));
    let rest = rest.filter(is_plain).ok_or_else(|| {
        Error::invalid("the option `ethereum` must be an HTTP URL such as http://127.0.0.1:8545")
    })?;
    let path = if rest.trim_end_matches('/').contains('/') { "" } else { "/" };
    if path.is_empty() {
        check_token_url(url, allow_http_token)?;
    }
    PORT.set(Some(Port { node, path, timeout }));
    Ok(())
}

/// Sends one request. It is not repeated, because `eth_getFilterChanges` would lose logs.
pub(crate) async fn request(method: &str, params: &Value) -> Result<Reply, Error> {
    let port = PORT.get().ok_or_else(|| {
        Error::invalid(
            "this call needs a node's Ethereum API. Create the client with the option `ethereum`, such as \
             http://127.0.0.1:8545",
        )
    })?;
    let unavailable = |cause: String| {
        Error::new(
            ErrorKind::Unavailable,
            format_args!("no valid response from the Ethereum API: {cause}. Check the option `ethereum`"),
        )
    };
    let body = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params }).to_string();
    let response = post(port.node, port.path, "application/json", body.into_bytes(), port.timeout).await;
    let response = response.map_err(unavailable)?;
    let mut reply = serde_json::from_slice::<serde_json::Map<_, _>>(&response.body).unwrap_or_default();
    match (reply.remove("result"), reply.remove("error")) {
        (_, Some(error)) if error["code"].is_i64() => Ok(Err(error)),
        (Some(result), None) => Ok(Ok(result)),
        _ => Err(unavailable(format!("HTTP status {} without a JSON-RPC result", response.status))),
    }
}

/// Reads a quantity such as `"0x1f"`.
pub(crate) fn quantity(value: &Value) -> Option<u128> {
    let digits = value.as_str()?.strip_prefix("0x").filter(|digits| !digits.starts_with('+'))?;
    u128::from_str_radix(digits, 16).ok()
}

/// Reads bytes such as `"0x12ab"`.
pub(crate) fn data(value: &Value) -> Option<Vec<u8>> {
    hex::decode(value.as_str()?).ok()
}
