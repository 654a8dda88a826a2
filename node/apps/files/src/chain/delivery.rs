//! Submits a shared folder's transactions with the SDK's retry logic (`quorate_sdk::delivery`), and verifies their
//! outcomes.
//!
//! Every change has conditions, so none takes effect twice even if no node can prove what became of it.

use super::nodes::{Nodes, failed_everywhere, log_invalid_response};
use crate::error::{FileError, Result};
use crate::threads::spawn_on_pool;
use quorate_rpc_client::ClientError;
use quorate_rpc_types::Call;
use quorate_rpc_types::block::TransactionAnswer;
use quorate_rpc_types::submit::BroadcastTxCommit;
use quorate_sdk::block_on;
use quorate_sdk::delivery::{
    Delivery, Origin, Status, Transport, UndeliveredReason, Wait, is_nonce_conflict, status,
};
use quorate_types::Transaction;
use quorate_types::codec::encode;
use quorate_types::proof::Proof;
use std::collections::BTreeMap;
use std::sync::mpsc;
use std::time::{Duration, Instant};

/// The time after which a write that is still uncommitted is logged as a warning.
const WARN_AFTER: Duration = Duration::from_secs(2);
/// The size of the transactions in one request, in bytes. It keeps the request below a node's default limit of 1 MiB.
const BATCH_BYTES: usize = 720 * 1024;

impl Nodes {
    /// Submits transactions with consecutive nonces, and returns the receipt of the last one, or `None` if another
    /// transaction has taken its nonce. `may_exist` says whether a node may have any of them.
    pub(super) fn deliver(
        &self,
        transactions: &[Transaction],
        deadline: Instant,
        may_exist: bool,
    ) -> Result<Option<Box<TransactionAnswer>>> {
        let Some((last, earlier)) = transactions.split_last() else { return Ok(None) };
        let _waiting = warn_if_slow(last);
        let timeout = deadline.saturating_duration_since(Instant::now());
        // `Guarded` means that executing the change twice does no harm. `AtNode` lets the node itself wait for the commit.
        let delivery = Delivery::new(Origin::Guarded, Wait::AtNode, timeout).may_exist(may_exist);
        let mut route = Route::new(self, earlier);
        let end = match block_on(delivery.run(&mut route, last)) {
            Ok(answer) => return Ok(answer),
            Err(end) => end,
        };
        match (end.reason, end.cause.reason()) {
            (UndeliveredReason::Overtaken, _) => Ok(None),
            (UndeliveredReason::Rejected, Some("unauthorised" | "no_role" | "unknown_account")) => {
                Err(FileError::NotWriter)
            }
            (UndeliveredReason::Rejected, Some("account_frozen")) => Err(FileError::Frozen),
            (UndeliveredReason::Rejected, _) => {
                route.failures.insert(route.last, self.all[route.last].describe(&end.cause));
                Err(failed_everywhere(&Vec::from_iter(route.failures.into_values())))
            }
            _ => Err(FileError::Unknown(last.id())),
        }
    }

    /// Returns the outcome of a transaction that was submitted before another whose outcome is already known.
    pub(super) fn find(
        &self,
        transaction: &Transaction,
        deadline: Instant,
    ) -> Result<Option<Box<TransactionAnswer>>> {
        match block_on(status(&mut Route::new(self, &[]), self.current(), transaction, Duration::ZERO)) {
            Ok(Status::Committed(found)) => Ok(Some(found)),
            _ => self.deliver(std::slice::from_ref(transaction), deadline, true),
        }
    }
}

/// The transport of one delivery.
struct Route<'a> {
    nodes: &'a Nodes,
    /// The transactions that are submitted before the delivered one, without waiting for them.
    earlier: &'a [Transaction],
    started: Instant,
    /// The node that received the last submission.
    last: usize,
    /// The last error of each node that has failed.
    failures: BTreeMap<usize, String>,
}

impl<'a> Route<'a> {
    fn new(nodes: &'a Nodes, earlier: &'a [Transaction]) -> Self {
        Self { nodes, earlier, started: Instant::now(), last: 0, failures: BTreeMap::new() }
    }
}

impl Transport for Route<'_> {
    type Error = ClientError;

    fn nodes(&self) -> (usize, usize) {
        (self.nodes.current(), self.nodes.all.len())
    }

    async fn call<C: Call + Send>(&mut self, node: usize, call: C) -> Result<C::Answer, ClientError> {
        let node = &self.nodes.all[node];
        let client = if C::METHOD == BroadcastTxCommit::METHOD { &node.for_commits } else { &node.client };
        client.ask(&call)
    }

    fn is_verifying(&self) -> bool {
        true
    }

    async fn verify(&mut self, node: usize, proof: &Proof) -> Result<(), ClientError> {
        self.nodes.verifying(&self.nodes.all[node], |client| client.check_proof(proof))?;
        self.nodes.prefer(node);
        Ok(())
    }

    async fn sleep(&mut self, time: Duration) {
        std::thread::sleep(time);
    }

    fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }

    /// Records why the delivery moves on from a node.
    fn leave(&mut self, node: usize, error: &ClientError) {
        log_invalid_response(&self.nodes.all[node], error);
        self.failures.insert(node, self.nodes.all[node].describe(error));
    }

    fn submit_earlier(&mut self, node: usize, may_exist: &mut bool) -> Result<(), ClientError> {
        self.last = node;
        let largest = self.earlier.iter().map(|one| one.bytes().len()).max().unwrap_or(1);
        for batch in self.earlier.chunks(BATCH_BYTES / largest) {
            let many = self.nodes.all[node].for_commits.broadcast_many(&encode(batch))?;
            // If a nonce is already taken, the delivered transaction can follow whichever transaction took it.
            let (filled, refused): (Vec<_>, Vec<_>) =
                many.refused.into_iter().map(|one| one.error).partition(is_nonce_conflict);
            *may_exist |= many.taken > 0 || !filled.is_empty();
            // A nonce conflict is no error here, but any other rejection is.
            refused.into_iter().next().map_or(Ok(()), Err)?;
        }
        Ok(())
    }
}

/// Logs a warning about an uncommitted transaction after `WARN_AFTER`, unless the returned guard is dropped
/// first.
fn warn_if_slow(transaction: &Transaction) -> mpsc::Sender<()> {
    let (done, waits) = mpsc::channel::<()>();
    let id = transaction.id();
    spawn_on_pool(move || {
        if waits.recv_timeout(WARN_AFTER) == Err(mpsc::RecvTimeoutError::Timeout) {
            tracing::warn!(
                transaction = %id,
                "a write is still waiting to be committed. Run `quorate why` to check that the chain is \
                 committing blocks"
            );
        }
    });
    done
}
