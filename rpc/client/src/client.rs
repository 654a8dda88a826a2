//! The HTTP client and its most common API methods.

use crate::access::Access;
use crate::error::ClientError;
use quorate_rpc_types::block::{Block, BlockAnswer, BlockView, CommittedView, TransactionAnswer, Tx};
use quorate_rpc_types::node::{Health, HealthOf, Status, StatusOf};
use quorate_rpc_types::node_url::NodeUrl;
use quorate_rpc_types::state::{Account, AccountView};
use quorate_rpc_types::submit::SubmittedView;
use quorate_rpc_types::{Call, RpcError, VALUES_MAX, fits};
use quorate_types::{AccountId, Height, Transaction, TransactionId};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;
use serde_json::{Value, json};
use std::io::{BufReader, Read};
use std::sync::Arc;
use std::time::Duration;
use ureq::http::Response;
use ureq::{Agent, Body, RequestBuilder};

/// The default time limit of a request. It is longer than a node waits for a transaction to be committed.
pub const TIMEOUT: Duration = Duration::from_secs(60);
/// How long an event stream may take to connect, including the TLS handshake.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The maximum size of a response that the client reads, in bytes (64 MiB).
pub const ANSWER_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// The maximum number of idle connections that are kept open for later calls.
const IDLE_CONNECTIONS_MAX: usize = 4;

/// A blocking client of one node's API.
///
/// It trusts the node's responses. Use [`VerifyingClient`](crate::VerifyingClient) to verify them. Clones share one
/// connection pool. The client follows no redirects and ignores proxy settings in the environment.
#[derive(Clone, Debug)]
pub struct Client {
    pub(crate) agent: Agent,
    /// The node's base URL, which always ends with a slash.
    pub(crate) url: String,
    access: Access,
}

#[derive(Deserialize)]
struct Answer {
    result: Option<Box<RawValue>>,
    error: Option<RpcError>,
}

/// The body of a REST error response.
#[derive(Deserialize)]
pub(crate) struct Failed {
    pub(crate) error: RpcError,
}

/// Validates a node's URL and returns it with a trailing slash. It rejects an invalid port, credentials, a
/// query and a fragment, so that an API token is never sent to an unintended place.
fn parse_url(text: &str) -> Option<String> {
    Some(NodeUrl::parse(text)?.uri().to_string().trim_end_matches('/').to_owned() + "/")
}

impl Client {
    /// Creates a client for the node at `url`, such as `http://127.0.0.1:26600`. It connects on the first request.
    ///
    /// # Errors
    /// Returns [`ClientError::Url`] if `url` is not an `http` or `https` URL, or if it has a user name, password, query
    /// or fragment.
    pub fn new(url: &str) -> Result<Self, ClientError> {
        Self::with_timeout(url, TIMEOUT)
    }

    /// Creates a client for a node that requires an API token, a client certificate or a private CA.
    ///
    /// # Errors
    /// Returns [`ClientError::Url`] if the URL is invalid, [`ClientError::ExposedToken`] if the network could read the
    /// token, and [`ClientError::Certificate`] if a certificate or key cannot be read.
    pub fn with_access(url: &str, access: Access) -> Result<Self, ClientError> {
        Self::open(url, access, Some(TIMEOUT), None)
    }

    /// Creates a client like [`Self::new`], with `timeout` instead of [`TIMEOUT`] as the time limit of each request.
    ///
    /// # Errors
    /// Returns [`ClientError::Url`] if the URL is invalid.
    pub fn with_timeout(url: &str, timeout: Duration) -> Result<Self, ClientError> {
        Self::open(url, Access::default(), Some(timeout), None)
    }

    /// Creates a client with the same node and credentials as this one, and with `timeout` as the time limit of each
    /// request.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::with_access`].
    pub fn within(&self, timeout: Duration) -> Result<Self, ClientError> {
        Self::open(&self.url, self.access.clone(), Some(timeout), None)
    }

    /// Creates a client. `whole` limits the duration of an entire call, and `between` that of each step, such
    /// as connecting or receiving the body.
    fn open(
        url: &str,
        access: Access,
        whole: Option<Duration>,
        between: Option<Duration>,
    ) -> Result<Self, ClientError> {
        let url = parse_url(url).ok_or_else(|| ClientError::Url(url.to_owned()))?;
        if access.token.is_some() {
            quorate_sdk::check_token_url(&url, access.allow_http_token)
                .map_err(|error| ClientError::ExposedToken(error.to_string()))?;
        }
        let tls = access.tls().map_err(|error| ClientError::Certificate(error.to_string()))?;
        let agent = quorate_system::http::agent(tls, |config| {
            config
                .timeout_global(whole)
                // Without a limit on the whole call, each step needs its own. Connecting includes the TLS handshake.
                .timeout_resolve(between)
                .timeout_connect(between.map(|limit| limit.min(CONNECT_TIMEOUT)))
                .timeout_send_request(between)
                .timeout_recv_response(between)
                .timeout_recv_body(between)
                .max_idle_connections_per_host(IDLE_CONNECTIONS_MAX)
        });
        Ok(Self { agent, url, access })
    }

    /// Creates a client of the same node for event streams. It has no overall time limit, but limits each
    /// step of a request to `most`.
    pub(crate) fn with_connections_of(&self, most: Duration) -> Result<Self, ClientError> {
        Self::open(&self.url, self.access.clone(), None, Some(most))
    }

    /// Returns the node's URL, which ends with a slash.
    #[must_use]
    pub fn url(&self) -> &str {
        &self.url
    }

    /// Returns the client's [`Access::allow_http_token`].
    #[must_use]
    pub const fn allows_http_token(&self) -> bool {
        self.access.allow_http_token
    }

    pub(crate) fn authorised<B>(&self, request: RequestBuilder<B>) -> RequestBuilder<B> {
        match &self.access.token {
            Some(token) => request.header("authorization", format!("Bearer {token}")),
            None => request,
        }
    }

    /// Calls a JSON-RPC method by name. `params` is a JSON object with the named parameters.
    ///
    /// Prefer [`Self::ask`], which checks the types of the parameters and the response at compile time.
    ///
    /// # Errors
    /// Returns [`ClientError::Unreachable`] if the connection fails or times out, [`ClientError::Rpc`] if the node
    /// returns an error, and [`ClientError::NotANode`] if the response cannot be decoded as a `T`.
    pub fn call<T: DeserializeOwned>(&self, method: &str, params: &Value) -> Result<T, ClientError> {
        let (status, result) = self.send(method, params)?;
        serde_json::from_slice(result.get().as_bytes())
            .map_err(|error| self.malformed(method, status, &error))
    }

    /// Calls the API method that belongs to the request's type, and returns its typed response without verifying it.
    ///
    /// The request types are in the [`types`](crate::types) module.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`].
    pub fn ask<C: Call>(&self, call: &C) -> Result<C::Answer, ClientError> {
        let (status, result) = self.send(C::METHOD, &json!(call))?;
        C::decode_answer(result.get().as_bytes()).map_err(|error| self.malformed(C::METHOD, status, &error))
    }

    fn malformed(&self, method: &str, status: u16, error: &serde_json::Error) -> ClientError {
        // Serde's messages repeat the input, which may be the contents of a private record.
        let is_private = method.starts_with("private_") && error.is_data();
        let what =
            if is_private { "the response has an unexpected form".to_owned() } else { error.to_string() };
        self.not_a_node(status, what)
    }

    /// Sends a JSON-RPC request, and returns the HTTP status and the unparsed result.
    fn send(&self, method: &str, params: &Value) -> Result<(u16, Box<RawValue>), ClientError> {
        let request = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params });
        let (status, body) = self.read(self.authorised(self.agent.post(&self.url)).send_json(&request))?;
        let answer: Answer =
            serde_json::from_slice(&body).map_err(|error| self.malformed(method, status, &error))?;
        match (answer.result, answer.error) {
            (_, Some(error)) => Err(error.into()),
            (Some(result), None) => Ok((status, result)),
            (None, None) => {
                Err(self
                    .not_a_node(status, "the JSON-RPC response has neither a result nor an error".to_owned()))
            }
        }
    }

    /// Reads a response's HTTP status and its whole body, within the size limits.
    pub(crate) fn read(
        &self,
        answer: Result<Response<Body>, ureq::Error>,
    ) -> Result<(u16, Vec<u8>), ClientError> {
        let unreachable =
            |source| ClientError::Unreachable { url: self.url.clone(), source: Arc::new(source) };
        let mut response = answer.map_err(unreachable)?;
        let status = response.status().as_u16();
        let body = response.body_mut().with_config().limit(ANSWER_BYTES_MAX).read_to_vec();
        let body = body.map_err(|error| match error {
            ureq::Error::BodyExceedsLimit(_) => {
                self.not_a_node(status, format!("the response is larger than {ANSWER_BYTES_MAX} bytes"))
            }
            error => unreachable(error),
        })?;
        if !fits(&body) {
            return Err(
                self.not_a_node(status, format!("the response has more than {VALUES_MAX} JSON values"))
            );
        }
        Ok((status, body))
    }

    /// Returns a reader that streams the body of a successful response, or else the node's error.
    pub(crate) fn stream(
        &self,
        answer: Result<Response<Body>, ureq::Error>,
    ) -> Result<BufReader<Box<dyn Read + Send>>, ClientError> {
        match answer {
            Ok(response) if response.status() == 200 => {
                Ok(BufReader::new(Box::new(response.into_body().into_reader())))
            }
            answer => {
                let (status, body) = self.read(answer)?;
                let failed: Result<Failed, _> = serde_json::from_slice(&body);
                Err(failed
                    .map_or_else(|error| self.not_a_node(status, error.to_string()), |f| f.error.into()))
            }
        }
    }

    pub(crate) fn not_a_node(&self, status: u16, what: String) -> ClientError {
        ClientError::NotANode { url: self.url.clone(), status, what }
    }

    /// Checks that the node responds to its liveness probe (`/livez`), which needs no API token.
    ///
    /// # Errors
    /// Returns [`ClientError::Unreachable`] if the connection fails, and [`ClientError::NotANode`] if the HTTP status
    /// is not 200.
    pub fn live(&self) -> Result<(), ClientError> {
        self.text(self.agent.get(format!("{}livez", self.url)).call()).map(drop)
    }

    /// Returns the node's metrics in the OpenMetrics text format.
    ///
    /// # Errors
    /// Returns [`ClientError::Unreachable`] if the connection fails, and [`ClientError::NotANode`] if the HTTP status
    /// is not 200.
    pub fn metrics(&self) -> Result<String, ClientError> {
        self.text(self.authorised(self.agent.get(format!("{}metrics", self.url))).call())
    }

    fn text(&self, answer: Result<Response<Body>, ureq::Error>) -> Result<String, ClientError> {
        let (status, body) = self.read(answer)?;
        let text = String::from_utf8_lossy(&body).into_owned();
        if status == 200 { Ok(text) } else { Err(self.not_a_node(status, text)) }
    }

    /// Returns the node's health report, which explains why blocks cannot be committed if that is the case.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`].
    pub fn health(&self) -> Result<Health, ClientError> {
        self.ask(&HealthOf {})
    }

    /// Returns the node's chain id, latest block and consensus status.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`].
    pub fn status(&self) -> Result<Status, ClientError> {
        self.ask(&StatusOf {})
    }

    /// Returns the node's copy of the genesis document, as JSON.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`].
    pub fn genesis(&self) -> Result<Value, ClientError> {
        self.call("genesis", &json!({}))
    }

    /// Returns the block at a height, or the latest block if `height` is `None`.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`]. The reason is `not_found` if the node has not committed the block
    /// yet, and `pruned` if it no longer stores it.
    pub fn block(&self, height: Option<Height>) -> Result<BlockView, ClientError> {
        Ok(self.ask(&Block { height: height.into(), prove: false })?.value)
    }

    /// Returns a committed transaction and its receipt.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`]. The reason is `not_found` if the node has no committed transaction
    /// with this id.
    pub fn tx(&self, id: TransactionId) -> Result<TransactionAnswer, ClientError> {
        let BlockAnswer { value, .. } = self.ask(&Tx { id, prove: false })?;
        Ok(value)
    }

    /// Returns the internal calls of a committed transaction, by its id or Keccak-256 hash. They have no proof.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::tx`]. The reason is `pruned` or `not_indexed` if the node no longer has the
    /// state before the transaction's block.
    pub fn trace_tx(&self, id: TransactionId) -> Result<quorate_rpc_types::traces::TraceView, ClientError> {
        self.ask(&quorate_rpc_types::traces::TraceTx::new(id))
    }

    /// Returns an account's current balances, nonce, keys, roles and quota.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`]. The reason is `not_found` if the account does not exist.
    pub fn account(&self, address: AccountId) -> Result<AccountView, ClientError> {
        Ok(self.ask(&Account::new(address))?.value)
    }

    /// Submits a transaction and returns immediately. You are not told if the node then rejects it.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`].
    pub fn broadcast_tx_async(&self, transaction: &Transaction) -> Result<SubmittedView, ClientError> {
        self.call("broadcast_tx_async", &bytes_of(transaction))
    }

    /// Submits a transaction, and returns once it has passed its checks and is in the node's mempool.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`]. If the node rejects the transaction, [`ClientError::reason`] gives
    /// the cause.
    pub fn broadcast_tx_sync(&self, transaction: &Transaction) -> Result<SubmittedView, ClientError> {
        self.call("broadcast_tx_sync", &bytes_of(transaction))
    }

    /// Submits a transaction, and returns its receipt once it is committed.
    ///
    /// Check the receipt's status, because a committed transaction may have failed. Submitting the same signed
    /// transaction again is safe, because it is committed at most once.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::broadcast_tx_sync`], and with the reason `commit_timeout` if the transaction
    /// is not committed in time. Check [`ClientError::may_be_done`] before you sign a replacement, because the
    /// transaction may still be committed.
    pub fn broadcast_tx_commit(&self, transaction: &Transaction) -> Result<CommittedView, ClientError> {
        self.call("broadcast_tx_commit", &bytes_of(transaction))
    }
}

fn bytes_of(transaction: &Transaction) -> Value {
    json!({ "tx": hex::encode(transaction.bytes()) })
}

#[cfg(test)]
#[path = "client_tests.rs"]
mod tests;
