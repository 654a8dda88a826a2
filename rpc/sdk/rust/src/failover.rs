//! Sends JSON-RPC requests, and moves on to the next node when one fails.

use crate::causes::{InvalidResponse, RequestError};
use crate::client::Client;
use crate::delivery::PAUSE;
use crate::error::{Error, ErrorKind};
use crate::holds::claiming_steps;
use crate::host::{BoxFuture, Request, Response};
use crate::lock::lock;
use quorate_rpc_types::node::StatusOf;
use quorate_rpc_types::statement::StatementOf;
use quorate_rpc_types::{Call, RpcError, fits};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;
use serde_json::{Value, json};
use std::sync::atomic::Ordering;
use std::time::Duration;

/// The number of times that a read tries each node if the errors are temporary.
const ROUNDS: usize = 3;
/// The longest pause between two rounds of a read.
pub(crate) const LONGEST_PAUSE: Duration = Duration::from_secs(2);
/// The time for which a node collects the proof of a statement before it says where to split the period.
const STATEMENT_PROOF_TIME: Duration = Duration::from_secs(15);
/// The JSON-RPC code of an internal error.
const INTERNAL_ERROR: i32 = -32603;

/// A JSON-RPC response.
#[derive(Deserialize)]
pub(crate) struct Envelope<T> {
    result: Option<T>,
    error: Option<RpcError>,
}

/// Returns the result or the error in a response, or `None` if it has neither.
pub(crate) fn result_of<T>(envelope: Envelope<T>) -> Option<Result<T, Error>> {
    envelope.error.map(|error| Err(error.into())).or(envelope.result.map(Ok))
}

/// Checks whether a server has declined a request, as opposed to failing to answer it.
fn is_refusal(response: &Response, error: &Error) -> bool {
    match response.status {
        200 => !error.is_temporary() && error.rpc().is_some_and(|rpc| rpc.code != INTERNAL_ERROR),
        status => (400..=405).contains(&status),
    }
}

impl Client {
    /// Calls a method and returns the node's response without verifying it. [`Self::state`] and [`Self::block`] verify.
    ///
    /// # Errors
    /// Fails if the request is rejected, or if no node responds. Private calls fail too, because only a
    /// [`Vault`](crate::private::Vault) sends them. So does a request with a claim that [`Self::check_claims`] refuses.
    pub async fn ask<C: Call>(&self, call: &C) -> Result<C::Answer, Error> {
        self.ask_json(C::METHOD, &json!(call)).await
    }

    /// Calls a method by name, as [`Self::ask`] does.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::ask`].
    pub async fn ask_json<T: DeserializeOwned>(&self, method: &str, params: &Value) -> Result<T, Error> {
        // A claim releases an amount in escrow with a secret preimage, and reveals that even if it is only simulated.
        if let Some(steps) = claiming_steps(method, params) {
            Box::pin(self.check_claims(&steps)).await?;
        }
        self.on_any_node(|node| self.call_node(node, method, params)).await
    }

    /// Runs a read on the nodes in turn, until one succeeds or a further attempt is useless.
    pub(crate) async fn on_any_node<T, F: Future<Output = Result<T, Error>>>(
        &self,
        read: impl Fn(usize) -> F,
    ) -> Result<T, Error> {
        let mut attempts = Attempts::new(self);
        loop {
            let error = match read(attempts.node).await {
                Ok(answer) => return Ok(answer),
                Err(error) => error,
            };
            attempts.failed(error).await?;
        }
    }

    /// Calls a method on one node, as [`Self::call_node`] does. The decoder is the one that is compiled with the call's type.
    pub(crate) async fn ask_node<C: Call>(&self, node: usize, call: &C) -> Result<C::Answer, Error> {
        let result = self.raw_result(node, C::METHOD, json!(call)).await?;
        C::decode_answer(result.get().as_bytes())
            .map_err(|error| self.invalid_response(node, 200, &error.to_string()))
    }

    fn raw_result(
        &self,
        node: usize,
        method: &'static str,
        params: Value,
    ) -> BoxFuture<'_, Result<Box<RawValue>, Error>> {
        Box::pin(async move { self.call_node(node, method, &params).await })
    }

    /// Calls a method on one node. With a genesis document, it first checks once that the node reports that chain.
    /// This detects a wrong URL, but not a dishonest node.
    pub(crate) async fn call_node<T: DeserializeOwned>(
        &self,
        node: usize,
        method: &str,
        params: &Value,
    ) -> Result<T, Error> {
        if method.starts_with("private_") {
            return Err(Error::invalid(format_args!(
                "a client does not send {method}, because its nodes may belong to other organisations. Use client.vault"
            )));
        }
        // An unusable trust file must be noticed before a transaction is submitted.
        self.open_trust_file().await?;
        // A token that may only submit cannot read the status, and a node rejects a transaction of another chain.
        let needs_check = lock(&self.0.unchecked).contains(&node) && !method.starts_with("broadcast_");
        if needs_check {
            self.check_chain_id(node).await?;
        }
        let wait = if method == StatementOf::METHOD && params["prove"] == true {
            STATEMENT_PROOF_TIME
        } else {
            Duration::from_millis(params["wait_ms"].as_u64().unwrap_or(0))
        };
        let timeout = self.0.settings.request_timeout.saturating_add(wait);
        let response = self.post_call(node, method, params, timeout).await?;
        let result = self.decode_result(node, &response)?;
        if needs_check {
            // A gateway that allows this method but has refused the status would refuse it again.
            lock(&self.0.unchecked).remove(&node);
        }
        Ok(result)
    }

    /// Checks that a node reports the chain id of the genesis document. A refusal of the request is no error, because a
    /// gateway may allow only the methods that its applications call.
    async fn check_chain_id(&self, node: usize) -> Result<(), Error> {
        let response =
            self.post_call(node, StatusOf::METHOD, &json!({}), self.0.settings.request_timeout).await?;
        match self.decode_result::<Value>(node, &response) {
            Ok(status) if status["chain_id"] == json!(self.0.chain.get()) => {
                lock(&self.0.unchecked).remove(&node);
                Ok(())
            }
            Ok(_) => Err(Error::wrong_chain(&self.0.settings.urls[node])),
            Err(error) if is_refusal(&response, &error) => Ok(()),
            Err(error) if error.is_node_specific() => Err(error),
            // The caller's own request was not sent, so another node may still answer it.
            Err(error) => Err(self.unavailable(node, format_args!("its status failed: {error}"))),
        }
    }

    fn decode_result<T: DeserializeOwned>(&self, node: usize, response: &Response) -> Result<T, Error> {
        result_of(self.decode(node, response)?).unwrap_or_else(|| {
            Err(self.invalid_response(node, response.status, "it has neither a result nor an error"))
        })
    }

    /// Sends a JSON-RPC request to one node.
    pub(crate) async fn post_call(
        &self,
        node: usize,
        method: &str,
        params: &Value,
        timeout: Duration,
    ) -> Result<Response, Error> {
        let body = format!(r#"{{"jsonrpc":"2.0","id":1,"method":{},"params":{params}}}"#, json!(method))
            .into_bytes();
        self.post(Request { node, path: "/", content_type: "application/json", body, timeout }).await
    }

    pub(crate) async fn post(&self, request: Request) -> Result<Response, Error> {
        let node = request.node;
        self.0
            .host
            .request(request)
            .await
            .map_err(|error| Error::no_response(&self.0.settings.urls[node], error))
    }

    pub(crate) fn decode<T: DeserializeOwned>(&self, node: usize, response: &Response) -> Result<T, Error> {
        let status = response.status;
        if !fits(&response.body) {
            return Err(self.invalid_response(node, status, "it has too many JSON values"));
        }
        serde_json::from_slice(&response.body)
            .map_err(|error| self.invalid_response(node, status, &error.to_string()))
    }

    /// Creates the error for an HTTP response that is not the API's response to the request.
    pub(crate) fn invalid_response(&self, node: usize, status: u16, problem: &str) -> Error {
        let url = &self.0.settings.urls[node];
        let cause = InvalidResponse { url: url.clone(), status, problem: problem.to_owned() };
        Error::no_response(url, RequestError::new(cause, true))
    }

    pub(crate) fn preferred_node(&self) -> usize {
        self.0.preferred.load(Ordering::Relaxed)
    }

    pub(crate) fn node_after(&self, node: usize) -> usize {
        (node + 1) % self.0.settings.urls.len()
    }

    /// Stops preferring a node, and returns the next one. Concurrent failures of the same node advance only once.
    pub(crate) fn leave(&self, node: usize) -> usize {
        let next = self.node_after(node);
        let _ = self.0.preferred.compare_exchange(node, next, Ordering::Relaxed, Ordering::Relaxed);
        next
    }
}

/// The attempts of one read, which visit the nodes in turn.
pub(crate) struct Attempts<'a> {
    client: &'a Client,
    /// The node to try next.
    pub(crate) node: usize,
    failures: usize,
    /// The most informative error of the current round.
    error: Option<Error>,
}

impl<'a> Attempts<'a> {
    pub(crate) fn new(client: &'a Client) -> Self {
        Self { client, node: client.preferred_node(), failures: 0, error: None }
    }

    /// Records a failure and prepares the next attempt. Returns an error if there is to be none.
    pub(crate) async fn failed(&mut self, error: Error) -> Result<(), Error> {
        if !error.is_node_specific() {
            return Err(error);
        }
        let client = self.client;
        self.node = if error.kind() == ErrorKind::NotFound {
            client.node_after(self.node)
        } else {
            client.leave(self.node)
        };
        self.failures += 1;
        // Keep the error that says most. A wrong URL says least, then an unavailable node. Otherwise a temporary error wins.
        let rank = |error: &Error| {
            (!error.is_wrong_url(), error.kind() != ErrorKind::Unavailable, error.is_temporary())
        };
        let error = self.error.take().filter(|earlier| rank(earlier) >= rank(&error)).unwrap_or(error);
        if !self.failures.is_multiple_of(client.0.settings.urls.len()) {
            self.error = Some(error);
            return Ok(());
        }
        // `behind` means that a node lacks the requested height. It is temporary, but gets no further round.
        if !error.is_temporary()
            || error.reason() == Some("behind")
            || self.failures == ROUNDS * client.0.settings.urls.len()
        {
            return Err(error);
        }
        client.0.host.sleep(error.retry_after().unwrap_or(PAUSE).min(LONGEST_PAUSE)).await;
        Ok(())
    }
}
