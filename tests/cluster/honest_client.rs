//! An honest client, which submits one payment at a time and retries it until it is committed.

use super::endpoints::Endpoints;
use super::members;
use super::settings::patience;
use quorate_rpc::{NodeView, Submission};
use quorate_types::codec::Bytes;
use quorate_types::instruction::Instruction;
use quorate_types::transaction::TransactionBody;
use quorate_types::{Amount, AssetId, ChainId, Height, Nonce, Rejection, Transaction, TransactionId};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

/// How long a client waits for one node before it turns to the next.
const TURN_AFTER: Duration = Duration::from_millis(600);
/// The maximum number of rejections that are reported when a payment fails.
const TOLD_MAX: usize = 8;

/// A payment that a client has seen in a block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Paid {
    pub(super) id: TransactionId,
    pub(super) height: Height,
}

/// A client with an account that nobody else uses.
pub(super) struct Payer {
    pub(super) doors: Endpoints,
    pub(super) chain: ChainId,
    /// The number of the client's test account, from which its key is derived.
    pub(super) number: u8,
    pub(super) seed: u64,
}

impl Payer {
    fn payment(&self, nonce: u64) -> Transaction {
        let pay = Instruction::Transfer {
            to: members::client(1).public().into(),
            asset: AssetId::NATIVE,
            amount: Amount(1),
            memo: Bytes::default(),
        };
        let key = members::client(self.number);
        let body = TransactionBody::new(self.chain, key.public().into(), Nonce(nonce), vec![pay]).unwrap();
        Transaction::sign(body, self.chain, &[&key]).unwrap()
    }

    /// Makes `count` payments. The error describes the first payment that was not committed.
    pub(super) async fn pay(self, count: u64) -> Result<Vec<Paid>, String> {
        let mut random = StdRng::seed_from_u64(self.seed ^ u64::from(self.number));
        let mut all = Vec::new();
        for nonce in 0..count {
            let first = random.random_range(0..self.doors.count());
            all.push(self.see_through(self.payment(nonce), first).await?);
            sleep(Duration::from_millis(random.random_range(0..100))).await;
        }
        Ok(all)
    }

    /// Turns to one node after the other until one takes the payment, and waits until it is in a block.
    async fn see_through(&self, payment: Transaction, mut node: usize) -> Result<Paid, String> {
        let begun = Instant::now();
        let mut refusals = Vec::new();
        while begun.elapsed() < patience() {
            if let Some(view) = self.doors.get(node) {
                let taken = timeout(TURN_AFTER, submit(&view, &payment)).await;
                match taken.unwrap_or_else(|_| Err("no answer in time".to_owned())) {
                    Ok(()) => match timeout(patience(), committed(&view, payment.id())).await {
                        Ok(Some(paid)) => return Ok(paid),
                        // The node has stopped, so a payment that was only in its mempool is lost.
                        Ok(None) => {}
                        Err(_) => return Err(format!("node {node} took {} and forgot it", payment.id())),
                    },
                    Err(refused) => refusals.push((node, refused)),
                }
            }
            node = (node + 1) % self.doors.count();
            sleep(Duration::from_millis(5)).await;
        }
        let last = refusals.len().saturating_sub(TOLD_MAX);
        let nonce = payment.body().nonce;
        Err(format!("nobody took payment {nonce} of client {}: {:?}", self.number, &refusals[last..]))
    }
}

/// Submits a payment to a node. The error is the node's reason for rejecting it.
pub(super) async fn submit(node: &NodeView, payment: &Transaction) -> Result<(), String> {
    let (answer, answered) = oneshot::channel();
    let submission = Submission { transaction: payment.clone(), answer };
    node.submit.try_send(submission).map_err(|error| error.to_string())?;
    match answered.await.map_err(|_| "the node ended".to_owned())? {
        Ok(()) | Err(Rejection::Duplicate) => Ok(()),
        // An earlier submission to another node may already have been committed.
        Err(_) if node.reader.transaction(payment.id()).is_ok_and(|found| found.is_some()) => Ok(()),
        Err(refused) => Err(refused.to_string()),
    }
}

/// Waits until a node has committed the payment. Returns `None` if the node stops first.
async fn committed(node: &NodeView, id: TransactionId) -> Option<Paid> {
    let mut committed = node.committed.clone();
    let mut status = node.status.clone();
    loop {
        if let Some(found) = node.reader.transaction(id).ok()? {
            return Some(Paid { id, height: found.height });
        }
        // The tasks of a node end first, the thread that commits only when no client is left.
        tokio::select! {
            changed = committed.changed() => changed.ok()?,
            changed = status.changed() => changed.ok()?,
        }
    }
}
