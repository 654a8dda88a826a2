//! Calls the chain's replicated service, an application's own state machine that every node runs. An operation is sent as a
//! transaction, and a query to a quorum of the validators (rule S8 in `docs/internals/services.md`).

mod tally;

use crate::account::{Account, SendOptions};
use crate::client::Client;
use crate::error::{Error, ErrorKind};
use crate::host::BoxFuture;
use crate::steps;
use crate::trust::Trust;
use quorate_rpc_types::service::{ServiceQuery, ServiceQueryView};
use quorate_rpc_types::{At, Call};
use quorate_types::Digest;
use quorate_types::codec::Bytes;
use serde_json::json;
use std::future::poll_fn;
use std::sync::Mutex;
use std::sync::atomic::Ordering;
use std::task::Poll;
use std::time::Duration;
use tally::{Next, Tally, Vote};

/// The number of times that a query is put to the validators. They may be changing, or may have dropped the state that was read.
const ATTEMPTS: usize = 3;
const PAUSE: Duration = Duration::from_millis(200);

impl Account {
    /// Sends an operation to the chain's service, and returns the reply once the operation has been executed, exactly once. The
    /// reply is proven if the client has a genesis document.
    ///
    /// For a receipt, a payment or another gas limit, pass [`steps::call_service`] to [`Self::send`].
    ///
    /// # Errors
    /// Fails as [`Self::send`] does. If the service refuses the operation in a block, the kind is [`ErrorKind::Failed`].
    pub async fn call_service(
        &self,
        operation: impl AsRef<[u8]>,
        options: SendOptions,
    ) -> Result<Vec<u8>, Error> {
        let receipt = self.send(vec![steps::call_service(operation, None)?], options).await?;
        let reply = receipt.replies().next().map(<[u8]>::to_vec);
        reply.ok_or_else(|| Error::new(ErrorKind::AlreadyExecuted, "the operation's receipt has no reply"))
    }
}

impl Client {
    /// Runs a read-only query of the chain's service, and returns the reply.
    ///
    /// With a genesis document, the client needs the URLs of a quorum of the validators, and checks their signatures on the
    /// result. That result reflects every operation that was committed before the call. Without one, it trusts one node, and the
    /// result reflects at least this client's own operations.
    ///
    /// # Errors
    /// Fails with the reason `query_failed` if the service refuses the query, and with [`ErrorKind::Unavailable`] if too few
    /// validators agree.
    pub async fn query_service(&self, query: impl AsRef<[u8]>) -> Result<Vec<u8>, Error> {
        let query = Bytes::new(query.as_ref().to_vec());
        let mut call =
            ServiceQuery::new(query.map_err(|error| Error::invalid(format_args!("invalid query: {error}")))?);
        let result = if let Some(trust) = &self.0.trust {
            self.query_quorum(trust, call).await?
        } else {
            call.min_height = Some(self.seen_height());
            let result = self.ask(&call).await?;
            self.note_height(result.height);
            result
        };
        result.error.map_or_else(|| Ok(result.reply.to_vec()), |cause| Err(Error::query_failed(&cause)))
    }

    async fn query_quorum(
        &self,
        trust: &Mutex<Trust>,
        mut call: ServiceQuery,
    ) -> Result<ServiceQueryView, Error> {
        let random: [u64; 4] = std::array::from_fn(|_| self.0.host.random());
        call.challenge = Some(Digest(std::array::from_fn(|at| random[at / 8].to_le_bytes()[at % 8])));
        let deadline = self.deadline();
        for _ in 1..ATTEMPTS {
            match self.query_once(trust, &call).await {
                Err(error) if error.is_temporary() && self.time_left(deadline) > PAUSE => {
                    self.0.host.sleep(PAUSE).await
                }
                ended => return ended,
            }
        }
        self.query_once(trust, &call).await
    }

    /// Asks all nodes for their latest result, and again for that of one height if they differ.
    async fn query_once(&self, trust: &Mutex<Trust>, call: &ServiceQuery) -> Result<ServiceQueryView, Error> {
        let first = self.preferred_node();
        let count = self.0.settings.urls.len();
        let ask_all = |height| {
            let mut call = call.clone();
            call.height = height;
            (first..first + count).map(move |node| -> (At, BoxFuture<'_, _>) {
                (height, Box::pin(self.vote(trust, node % count, call.clone())))
            })
        };
        let mut requests: Vec<_> = ask_all(At::Latest).collect();
        let mut tally = Tally::default();
        let mut failure = None;
        while let Some(response) = self.next_of(&mut requests).await {
            match response.map(|vote| tally.add(vote)) {
                Ok(Next::Accept(result)) => return Ok(*result),
                Ok(Next::AskAt(height)) => {
                    // Drop the requests for a height that was chosen before. A faulty validator may have invented it, and
                    // honest nodes would wait for it in vain.
                    requests.retain(|(asked, _)| *asked == At::Latest);
                    requests.extend(ask_all(At::Height(height)));
                }
                Ok(Next::Wait) => {}
                Err(error) if failure.is_some() && error.is_wrong_url() => {}
                Err(error) => failure = Some(error),
            }
        }
        let unavailable = |shortfall| Error::new(ErrorKind::Unavailable, shortfall);
        Err(match (tally.shortfall(), failure) {
            (None, Some(error)) if error.reason() == Some("behind") => {
                error.with_note("The validators wait for a block that they have voted on. Check that a quorum of them is running")
            }
            (None, Some(error)) => error,
            (Some(shortfall), Some(last)) => {
                unavailable(shortfall).with_note(format_args!("One node failed: {last}"))
            }
            (shortfall, None) => unavailable(shortfall.unwrap_or_default()),
        })
    }

    /// Removes the first request that completes, and returns its result. Unless the host is concurrent, they run in order.
    async fn next_of<T>(&self, requests: &mut Vec<(At, BoxFuture<'_, T>)>) -> Option<T> {
        let running = if self.0.host.is_concurrent() { requests.len() } else { 1 };
        poll_fn(|context| {
            for at in 0..running.min(requests.len()) {
                if let Poll::Ready(result) = requests[at].1.as_mut().poll(context) {
                    drop(requests.remove(at));
                    return Poll::Ready(Some(result));
                }
            }
            if requests.is_empty() { Poll::Ready(None) } else { Poll::Pending }
        })
        .await
    }

    /// Returns one node's result, if a validator of the latest known epoch has signed it.
    async fn vote(&self, trust: &Mutex<Trust>, node: usize, call: ServiceQuery) -> Result<Vote, Error> {
        let response = self.call_node(node, ServiceQuery::METHOD, &json!(call)).await;
        let result: ServiceQueryView = response.inspect_err(|_| {
            // A host that asks the nodes in turn will then come to this one last.
            self.0.preferred.store(self.node_after(node), Ordering::Relaxed);
        })?;
        let signed = result.attestation.ok_or_else(|| Error::unverified("the result is not signed"))?;
        let epoch = signed.attestation.epoch;
        let light = self.learn(trust, node, epoch).await?;
        // A trusted checkpoint (pin) for a later epoch also shows that this validator set is outdated.
        if epoch != light.epoch() || light.pin_ahead().is_some() {
            return Err(self.unavailable(node, "it did not sign for the latest known validator set"));
        }
        let set = light.validators(epoch)?;
        signed.verify(call.result_challenge(&result), set, light.chain()).map_err(Error::unverified)?;
        Ok(Vote { epoch, quorum: set.quorum(), validator: signed.validator, asked: call.height, result })
    }
}
