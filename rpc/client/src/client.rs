//! The calls.

use crate::access::Access;
use crate::error::ClientError;
use crate::resolver::Remembering;
use quorate_rpc_types::block::{Block, BlockAnswer, BlockView, CommittedView, TransactionAnswer, Tx};
use quorate_rpc_types::node::{Health, HealthOf, Status, StatusOf};
use quorate_rpc_types::state::{Account, AccountView};
use quorate_rpc_types::submit::SubmittedView;
use quorate_rpc_types::{RpcError, VALUES_MAX, fits};
use quorate_types::{AccountId, Height, Transaction, TransactionId};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::io::{BufReader, Read};
use std::time::Duration;
use ureq::http::Response;
use ureq::unversioned::transport::DefaultConnector;
use ureq::{Agent, Body, RequestBuilder};
use url::Url;

/// How long a call may take: more than a node waits for a commit.
pub const TIMEOUT: Duration = Duration::from_secs(60);
/// How long an event stream may take to connect, including the TLS handshake.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// Longest answer that is read, bytes.
pub const ANSWER_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// Idle connections that are kept, so that one after the other call needs no new one.
const IDLE_CONNECTIONS_MAX: usize = 4;

/// Calls one node; blocks until it has answered. A clone shares the connections.
#[derive(Clone, Debug)]
pub struct Client {
    pub(crate) agent: Agent,
    /// With a slash at its end.
    pub(crate) url: String,
    access: Access,
}

#[derive(Deserialize)]
struct Answer<T> {
    result: Option<T>,
    error: Option<RpcError>,
}

/// A refusal of a REST call.
#[derive(Deserialize)]
pub(crate) struct Failed {
    pub(crate) error: RpcError,
}

/// The address with a slash at its end. A secret goes to the place that it names or nowhere: what is no port, or stands
/// behind the path, is refused.
fn parse_url(text: &str) -> Option<String> {
    // The library mends slips as browsers do.
    let is_plain = !text.contains(char::is_whitespace) && !text.split_once("://")?.1.starts_with(['/', '\\']);
    let url = Url::parse(text).ok().filter(|_| is_plain)?;
    let plain = url.username().is_empty()
        && url.password().is_none()
        && url.query().is_none()
        && url.fragment().is_none();
    let is_node = matches!(url.scheme(), "http" | "https") && url.has_host() && plain;
    is_node.then(|| url.as_str().trim_end_matches('/').to_owned() + "/")
}

impl Client {
    /// Of the node at `url`, as in `http://127.0.0.1:26600`. Nothing is sent yet.
    ///
    /// # Errors
    /// When it is not an `http` or `https` address.
    pub fn new(url: &str) -> Result<Self, ClientError> {
        Self::with_timeout(url, TIMEOUT)
    }

    /// Of a node that does not serve everybody.
    ///
    /// # Errors
    /// As [`Self::new`]; when a certificate is none.
    pub fn with_access(url: &str, access: Access) -> Result<Self, ClientError> {
        Self::open(url, access, Some(TIMEOUT), None)
    }

    /// As [`Self::new`], but with another limit on the time that a call takes.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn with_timeout(url: &str, timeout: Duration) -> Result<Self, ClientError> {
        Self::open(url, Access::default(), Some(timeout), None)
    }

    /// The same node, with another limit on the time that a call takes.
    ///
    /// # Errors
    /// As [`Self::with_access`].
    pub fn within(&self, timeout: Duration) -> Result<Self, ClientError> {
        Self::open(&self.url, self.access.clone(), Some(timeout), None)
    }

    /// Limits on the time of a whole call, and on that between two pieces of an answer.
    fn open(
        url: &str,
        access: Access,
        whole: Option<Duration>,
        between: Option<Duration>,
    ) -> Result<Self, ClientError> {
        let url = parse_url(url).ok_or_else(|| ClientError::Url(url.to_owned()))?;
        let config = Agent::config_builder()
            .timeout_global(whole)
            // Without a limit on the whole call, each step needs its own. Connecting includes the TLS handshake.
            .timeout_resolve(between)
            .timeout_connect(between.map(|limit| limit.min(CONNECT_TIMEOUT)))
            .timeout_send_request(between)
            .timeout_recv_response(between)
            .timeout_recv_body(between)
            .http_status_as_error(false)
            .max_redirects(0)
            .max_idle_connections_per_host(IDLE_CONNECTIONS_MAX)
            // A proxy of the environment is for the web; a node is asked directly.
            .proxy(None)
            .tls_config(access.tls()?)
            .build();
        let agent = Agent::with_parts(config, DefaultConnector::default(), Remembering::default());
        Ok(Self { agent, url, access })
    }

    /// The same node, for answers that do not end by themselves.
    pub(crate) fn with_connections_of(&self, most: Duration) -> Result<Self, ClientError> {
        Self::open(&self.url, self.access.clone(), None, Some(most))
    }

    pub(crate) fn authorised<B>(&self, request: RequestBuilder<B>) -> RequestBuilder<B> {
        match &self.access.token {
            Some(token) => request.header("authorization", format!("Bearer {token}")),
            None => request,
        }
    }

    /// Calls any method; `params` is an object of parameters by name.
    ///
    /// # Errors
    /// When the node cannot be reached, refuses, or answers something else than a `T`.
    pub fn call<T: DeserializeOwned>(&self, method: &str, params: &Value) -> Result<T, ClientError> {
        let request = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params });
        let (status, body) = self.read(self.authorised(self.agent.post(&self.url)).send_json(&request))?;
        let answer: Answer<T> =
            serde_json::from_slice(&body).map_err(|error| self.not_a_node(status, error.to_string()))?;
        match (answer.result, answer.error) {
            (_, Some(error)) => Err(error.into()),
            (Some(result), None) => Ok(result),
            (None, None) => Err(self.not_a_node(status, "neither result nor error".to_owned())),
        }
    }

    /// An answer's HTTP status and its whole body.
    pub(crate) fn read(
        &self,
        answer: Result<Response<Body>, ureq::Error>,
    ) -> Result<(u16, Vec<u8>), ClientError> {
        let unreachable =
            |source| ClientError::Unreachable { url: self.url.clone(), source: Box::new(source) };
        let mut response = answer.map_err(unreachable)?;
        let status = response.status().as_u16();
        // ureq refuses an answer as long as its limit.
        let body = response.body_mut().with_config().limit(ANSWER_BYTES_MAX + 1).read_to_vec();
        let body = body.map_err(|error| match error {
            ureq::Error::BodyExceedsLimit(_) => {
                self.not_a_node(status, format!("an answer of more than {ANSWER_BYTES_MAX} bytes"))
            }
            error => unreachable(error),
        })?;
        if !fits(&body) {
            return Err(self.not_a_node(status, format!("an answer of more than {VALUES_MAX} values")));
        }
        Ok((status, body))
    }

    /// The body of a good answer, as it comes.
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

    /// Whether the node answers at all, which it does without a token.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn live(&self) -> Result<(), ClientError> {
        self.text(self.agent.get(format!("{}livez", self.url)).call()).map(drop)
    }

    /// The node's metrics, in the text format of OpenMetrics.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn metrics(&self) -> Result<String, ClientError> {
        self.text(self.authorised(self.agent.get(format!("{}metrics", self.url))).call())
    }

    fn text(&self, answer: Result<Response<Body>, ureq::Error>) -> Result<String, ClientError> {
        let (status, body) = self.read(answer)?;
        let text = String::from_utf8_lossy(&body).into_owned();
        if status == 200 { Ok(text) } else { Err(self.not_a_node(status, text)) }
    }

    /// Whether the node does its work.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn health(&self) -> Result<Health, ClientError> {
        self.ask(&HealthOf {})
    }

    /// Where the node is.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn status(&self) -> Result<Status, ClientError> {
        self.ask(&StatusOf {})
    }

    /// The genesis document.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn genesis(&self) -> Result<Value, ClientError> {
        self.call("genesis", &json!({}))
    }

    /// The block at a height; `None` is the latest.
    ///
    /// # Errors
    /// As [`Self::call`]; `not_found` above the node's tip.
    pub fn block(&self, height: Option<Height>) -> Result<BlockView, ClientError> {
        Ok(self.ask(&Block { height: height.into(), prove: false })?.value)
    }

    /// A committed transaction.
    ///
    /// # Errors
    /// As [`Self::call`]; `not_found` where it is not committed.
    pub fn tx(&self, id: TransactionId) -> Result<TransactionAnswer, ClientError> {
        let BlockAnswer { value, .. } = self.ask(&Tx { id, prove: false })?;
        Ok(value)
    }

    /// An account.
    ///
    /// # Errors
    /// As [`Self::call`]; `not_found` where there is none.
    pub fn account(&self, address: AccountId) -> Result<AccountView, ClientError> {
        Ok(self.ask(&Account::new(address))?.value)
    }

    /// Hands over a transaction without waiting for any check.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn broadcast_tx_async(&self, transaction: &Transaction) -> Result<SubmittedView, ClientError> {
        self.call("broadcast_tx_async", &bytes_of(transaction))
    }

    /// Hands over a transaction; answers once it has been checked and waits for a block.
    ///
    /// # Errors
    /// As [`Self::call`]; the node's reason says why a transaction is refused.
    pub fn broadcast_tx_sync(&self, transaction: &Transaction) -> Result<SubmittedView, ClientError> {
        self.call("broadcast_tx_sync", &bytes_of(transaction))
    }

    /// Hands over a transaction; answers once it has been committed.
    ///
    /// # Errors
    /// As [`Self::broadcast_tx_sync`]; `commit_timeout` leaves open whether it will be committed.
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
