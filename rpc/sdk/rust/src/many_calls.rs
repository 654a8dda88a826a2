//! Makes many calls of one method with few requests.

use crate::client::Client;
use crate::error::{Error, ErrorKind};
use crate::failover::{Envelope, result_of};
use crate::host::Request;
use quorate_rpc_types::Call;
use serde::Deserialize;
use serde_json::json;
use std::collections::BTreeMap;

/// The number of calls in one JSON-RPC batch, which is the node's limit.
const BATCH_CALLS: usize = 100;

/// The unverified responses to the calls of [`Client::ask_many`], in their order.
pub struct Answers<'a, C: Call> {
    client: &'a Client,
    calls: Vec<C>,
    position: usize,
    /// The responses of the current batch, by the position of their call.
    received: BTreeMap<usize, Result<C::Answer, Error>>,
}

#[derive(Deserialize)]
struct Reply<T> {
    id: usize,
    #[serde(flatten)]
    envelope: Envelope<T>,
}

impl Client {
    /// Makes calls as [`Self::ask`] does, but in JSON-RPC batches.
    pub const fn ask_many<C: Call>(&self, calls: Vec<C>) -> Answers<'_, C> {
        Answers { client: self, calls, position: 0, received: BTreeMap::new() }
    }
}

impl<C: Call> Answers<'_, C> {
    /// Returns the response to the next call. A call that has failed in its batch is repeated alone, on any node.
    pub async fn next(&mut self) -> Option<Result<C::Answer, Error>> {
        let position = self.position;
        if position.is_multiple_of(BATCH_CALLS) && position + 1 < self.calls.len() {
            self.received = self.ask_batch().await.unwrap_or_default();
        }
        let call = self.calls.get(position)?;
        self.position += 1;
        Some(match self.received.remove(&position) {
            Some(Ok(answer)) => Ok(answer),
            Some(Err(error)) if error.kind() == ErrorKind::NotFound => Err(error),
            _ => self.client.ask(call).await,
        })
    }

    async fn ask_batch(&self) -> Result<BTreeMap<usize, Result<C::Answer, Error>>, Error> {
        let client = self.client;
        let calls = self.calls.iter().enumerate().skip(self.position).take(BATCH_CALLS);
        let calls = calls
            .map(|(id, call)| json!({ "jsonrpc": "2.0", "id": id, "method": C::METHOD, "params": call }));
        let body = json!(Vec::from_iter(calls)).to_string().into_bytes();
        let node = client.preferred_node();
        let timeout = client.0.settings.request_timeout;
        let response =
            client.post(Request { node, path: "/", content_type: "application/json", body, timeout }).await?;
        let replies: Vec<Reply<C::Answer>> = client.decode(node, &response)?;
        Ok(replies.into_iter().filter_map(|reply| Some((reply.id, result_of(reply.envelope)?))).collect())
    }
}
