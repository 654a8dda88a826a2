//! Submits one signed transaction until its outcome is known.
//!
//! Repeating the same bytes is always safe. A caller may sign a payment without an idempotency key again only
//! after [`Outcome::Never`], which rests on a proof. A lost response therefore cannot make it pay twice. Nor
//! can a dishonest node, if the client has a genesis document with which to verify the proof.

use crate::account::Account;
use crate::client::Client;
use crate::error::{Error, ErrorKind};
use crate::failover::PAUSE;
use crate::nonces::Reserved;
use crate::receipt::Receipt;
use crate::status::Status;
use quorate_rpc_types::Call;
use quorate_rpc_types::block::TransactionAnswer;
use quorate_rpc_types::idempotency::IdempotencyKey;
use quorate_rpc_types::status::{StatusReason, TxStatusView};
use quorate_rpc_types::submit::{BroadcastTxSync, SubmittedView};
use quorate_types::{Nonce, Transaction};
use serde_json::json;
use std::time::Duration;

/// The time for which one node waits for the commit, before the transaction is sent to the next one.
const PATIENCE: Duration = Duration::from_secs(1);

pub(crate) enum Outcome {
    Committed(Box<TransactionAnswer>),
    /// The transaction has expired, or another has used its nonce.
    Never(Box<TxStatusView>),
    /// The nonce is used, but no node can tell by which transaction.
    Untraceable(Box<TxStatusView>),
}

/// The delivery of one transaction.
pub(crate) struct Delivery<'a> {
    pub(crate) client: &'a Client,
    pub(crate) transaction: &'a Transaction,
    /// The account that fills the gaps below the transaction's nonce, if its keys are at hand.
    pub(crate) account: Option<&'a Account>,
    /// Whether repeating the caller's call is safe even if this transaction is committed.
    pub(crate) is_idempotent: bool,
    /// Whether a node may already have the transaction.
    pub(crate) may_exist: bool,
    pub(crate) deadline: Duration,
}

impl Delivery<'_> {
    /// Returns the outcome. After any error but `OutcomeUnknown`, no node claims to have accepted the transaction.
    pub(crate) async fn run(mut self) -> Result<Outcome, Error> {
        let (client, nodes) = (self.client, self.client.0.urls.len());
        let (mut node, mut refusals, mut without_history) = (client.preferred_node(), 0, 0);
        for attempt in 1_usize.. {
            let began = client.0.host.elapsed();
            let (last, mut pause) = match self.attempt(node).await {
                Ok(Status::Committed(answer)) => return Ok(Outcome::Committed(answer)),
                Ok(Status::Never(view)) => return Ok(Outcome::Never(view)),
                Ok(Status::Open(view)) => {
                    without_history += usize::from(matches!(
                        view.reason,
                        StatusReason::NoHistory | StatusReason::SameContent
                    ));
                    if without_history > nodes {
                        return Ok(Outcome::Untraceable(view));
                    }
                    if let (Some(account), Some(_)) = (self.account, view.stuck_nonce) {
                        account.fill_gaps(node, self.transaction.body().nonce).await;
                    }
                    node = client.node_after(node);
                    (Error::new(ErrorKind::Unavailable, view.message), PAUSE)
                }
                Err(error) => {
                    refusals = if error.is_temporary() { 0 } else { refusals + 1 };
                    let is_hopeless =
                        if error.is_of_node() { refusals >= nodes } else { !error.is_temporary() };
                    let wait = error.retry_after().unwrap_or(PAUSE);
                    if !self.may_exist && (is_hopeless || wait >= client.time_left(self.deadline)) {
                        return Err(error.refusal_of(self.transaction, self.is_idempotent));
                    }
                    if error.is_of_node() {
                        node = client.leave(node);
                    }
                    let is_round_over = !error.is_of_node() || attempt.is_multiple_of(nodes);
                    (error, if is_round_over { wait } else { Duration::ZERO })
                }
            };
            pause = pause.saturating_sub(client.0.host.elapsed().saturating_sub(began));
            if self.may_exist && pause >= client.time_left(self.deadline) {
                return Err(Error::outcome_unknown(self.transaction, self.is_idempotent, last));
            }
            if !pause.is_zero() {
                client.0.host.sleep(pause).await;
            }
        }
        Err(Error::outcome_unknown(self.transaction, self.is_idempotent, "too many attempts"))
    }

    /// Submits the transaction to one node, and lets that node wait for its outcome.
    async fn attempt(&mut self, node: usize) -> Result<Status, Error> {
        let refusal = match self.client.broadcast(node, self.transaction).await {
            Ok(()) => None,
            // A node that reports a nonce conflict could still keep the bytes, so only the status decides.
            Err(error) if error.is_nonce_conflict() => None,
            Err(error) => {
                self.may_exist |= error.may_have_arrived();
                if !self.may_exist || error.is_of_node() {
                    return Err(error);
                }
                Some(error)
            }
        };
        self.may_exist = true;
        let wait = PATIENCE.min(self.client.time_left(self.deadline));
        match (self.client.status_at_node(node, self.transaction, wait).await?, refusal) {
            (Status::Open(_), Some(refusal)) => Err(refusal),
            (status, _) => Ok(status),
        }
    }
}

impl Account {
    /// Delivers a signed transaction. Returns `None` if it is safe and useful to sign it again with another nonce.
    pub(crate) async fn deliver(
        &self,
        reserved: Reserved,
        transaction: &Transaction,
        may_exist: bool,
        deadline: Duration,
    ) -> Result<Option<Receipt>, Error> {
        let (client, is_idempotent) = (&self.client, IdempotencyKey::of(transaction.body()).is_some());
        match (Delivery { client, transaction, account: Some(self), is_idempotent, may_exist, deadline })
            .run()
            .await?
        {
            Outcome::Committed(answer) => {
                reserved.committed(Some(client.0.host.elapsed()));
                client.conclude(transaction.body(), *answer).await.map(Some)
            }
            Outcome::Never(view) if view.reason == StatusReason::Expired => {
                Err(Error::new(ErrorKind::NeverCommitted, view.message).about(transaction))
            }
            Outcome::Untraceable(view) if !is_idempotent => {
                reserved.committed(None);
                Err(Error::outcome_unknown(transaction, false, view.message))
            }
            Outcome::Never(_) | Outcome::Untraceable(_) => {
                reserved.committed(None);
                Ok(None)
            }
        }
    }

    /// Uses up a nonce with an empty transaction, so that no other transaction with that nonce can be committed afterwards.
    /// Returns `false` if another transaction used it first.
    ///
    /// Use it to cancel a transaction whose outcome is unknown. A valid transaction that is pending cannot be cancelled.
    ///
    /// # Errors
    /// Fails as [`Self::send`] does, for example if an earlier nonce is unused.
    pub async fn skip_nonce(&self, nonce: Nonce) -> Result<bool, Error> {
        let (client, transaction) = (&self.client, &self.empty_transaction(nonce).await?);
        let delivery = Delivery {
            client,
            transaction,
            account: None,
            is_idempotent: true,
            may_exist: false,
            deadline: client.deadline(),
        };
        Ok(matches!(delivery.run().await?, Outcome::Committed(_)))
    }
}

impl Client {
    /// Submits a transaction to one node, and returns once it is in that node's mempool.
    pub(crate) async fn broadcast(&self, node: usize, transaction: &Transaction) -> Result<(), Error> {
        let call = BroadcastTxSync { tx: hex::encode(transaction.bytes()) };
        self.call_node::<SubmittedView>(node, BroadcastTxSync::METHOD, &json!(call)).await.map(drop)
    }
}
