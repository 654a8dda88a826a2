//! Queries the status of a transaction, and checks every final status against its proof.

use crate::client::Client;
use crate::delivery::{Status, is_final, proven_transaction, require_proof, status, status_from_proof};
use crate::error::{Error, ErrorKind};
use crate::failover::Attempts;
use quorate_rpc_types::Call;
use quorate_rpc_types::block::Outcome;
use quorate_rpc_types::idempotency::{CANCELLED, IdempotencyKey, keyed_payments};
use quorate_rpc_types::state::Data;
use quorate_rpc_types::status::{PaymentStatus, StatusReason, TxState, TxStatus, TxStatusView};
use quorate_types::proof::{Proof, ProofError};
use quorate_types::{AccountId, Digest, Transaction, TransactionId};
use serde_json::json;
use std::time::Duration;

/// The successful payment with an idempotency key.
pub(crate) struct Payment {
    /// The hash of the payment's steps (instructions), which detects the reuse of its idempotency key for a
    /// different payment.
    pub(crate) fingerprint: Digest,
    /// The status, which is [`Status::Open`] if no node has a receipt that can be verified.
    pub(crate) status: Status,
}

impl Client {
    /// Returns the status of the transaction with this id. A status of `committed` or `never` is verified if
    /// the client has a genesis document.
    ///
    /// # Errors
    /// Fails if no node gives a valid response.
    pub async fn status(&self, id: TransactionId) -> Result<TxStatusView, Error> {
        let mut attempts = Attempts::new(self);
        let mut unknown = None;
        for asked in 1.. {
            match self.status_of_id(attempts.node, id).await {
                Ok(view) if view.status != TxState::Unknown => return Ok(view),
                // Another node may know the transaction.
                Ok(view) => (unknown, attempts.node) = (Some(view), self.node_after(attempts.node)),
                Err(_) if unknown.is_some() => attempts.node = self.node_after(attempts.node),
                Err(error) => attempts.failed(error).await?,
            }
            if unknown.is_some() && asked >= self.0.settings.urls.len() {
                break;
            }
        }
        unknown.ok_or_else(|| self.unavailable(attempts.node, "it did not report a status"))
    }

    async fn status_of_id(&self, node: usize, id: TransactionId) -> Result<TxStatusView, Error> {
        let view: TxStatusView =
            self.call_node(node, TxStatus::METHOD, &json!(TxStatus { id, prove: true })).await?;
        if !is_final(&view) {
            return Ok(view);
        }
        let proof = require_proof(view.proof)?;
        let given = view.tx.and_then(|digits| Transaction::from_bytes(&hex::decode(digits).ok()?).ok());
        let transaction =
            given.or_else(|| Some(proven_transaction(&proof)?.0.clone())).filter(|one| one.id() == id);
        let transaction = transaction.ok_or_else(|| Error::unverified("it is about another transaction"))?;
        status_from_proof(&mut self.route(None), node, &transaction, &proof).await.map(Into::into)
    }

    /// Reports the status of a signed transaction, as [`Self::status`] does. This also works if no node remembers it.
    ///
    /// # Errors
    /// Fails if no node gives a valid response.
    pub async fn status_of(&self, transaction: &Transaction) -> Result<TxStatusView, Error> {
        let ask =
            |node| async move { status(&mut self.route(None), node, transaction, Duration::ZERO).await };
        self.on_any_node(ask).await.map(Into::into)
    }

    /// Reports the status of the payment that `sender` made with an idempotency key. A status of `committed` is verified if
    /// the client has a genesis document. The payment can also be one of a [payment request](crate::requests).
    ///
    /// # Errors
    /// Fails with [`ErrorKind::IdempotencyConflict`] and the reason `cancelled` if the account has cancelled the key. Also
    /// fails if no node gives a valid response.
    pub async fn payment_status(
        &self,
        sender: AccountId,
        key: &IdempotencyKey,
    ) -> Result<TxStatusView, Error> {
        Ok(self.payment(sender, key).await?.map_or_else(|open| *open, |payment| payment.status.into()))
    }

    /// Looks up the payment with this idempotency key. The inner `Err` is no failure, but the node's status if no such
    /// payment has succeeded.
    pub(crate) async fn payment(
        &self,
        sender: AccountId,
        key: &IdempotencyKey,
    ) -> Result<Result<Payment, Box<TxStatusView>>, Error> {
        let mut attempts = Attempts::new(self);
        let mut pruned = 0;
        loop {
            match self.payment_at_node(attempts.node, sender, key).await {
                // Another node may still have the receipt.
                Ok(Ok(Payment { status: Status::Open(_), .. }))
                    if pruned + 1 < self.0.settings.urls.len() =>
                {
                    (pruned, attempts.node) = (pruned + 1, self.node_after(attempts.node));
                }
                Ok(found) => return Ok(found),
                Err(error) => attempts.failed(error).await?,
            }
        }
    }

    async fn payment_at_node(
        &self,
        node: usize,
        sender: AccountId,
        key: &IdempotencyKey,
    ) -> Result<Result<Payment, Box<TxStatusView>>, Error> {
        let call = PaymentStatus {
            address: sender,
            idempotency_key: key.clone(),
            min_height: Some(self.seen_height()),
            prove: true,
        };
        let view: TxStatusView = match self.call_node(node, PaymentStatus::METHOD, &json!(call)).await {
            // A node returns this error if the key was cancelled, or if its data entry was written without a payment. That
            // claim is checked against the state.
            Err(error) if error.kind() == ErrorKind::InvalidInput => {
                return self.recorded_payment(sender, key, false).await?.map(Ok).ok_or(error);
            }
            view => view?,
        };
        if !is_final(&view) {
            return Ok(Err(Box::new(view)));
        }
        let unrelated = || Error::unverified("it does not prove a payment with this idempotency key");
        // A block before the trusted checkpoint cannot be verified, but the key's entry in the current state can.
        let light = self.light_client().await?;
        let precedes_checkpoint = |proof: &Proof| {
            light.as_ref().is_some_and(|light| {
                proof.block.header.epoch < light.epoch()
                    && matches!(light.verify(&proof.block), Err(ProofError::BeforePin { .. }))
            })
        };
        let Some(proof) = view.proof.filter(|proof| !precedes_checkpoint(proof)) else {
            return self.recorded_payment(sender, key, true).await?.map(Ok).ok_or_else(unrelated);
        };
        self.verify(node, &proof, None).await?;
        let (transaction, answer) = proven_transaction(&proof).ok_or_else(unrelated)?;
        let is_success = answer.committed.receipt.status == Outcome::Success;
        let mut payments = keyed_payments(transaction.body()).into_iter();
        let payment = payments.find(|one| {
            is_success && one.payer == sender && one.key == *key && one.has_effect(transaction.body())
        });
        let fingerprint = payment.ok_or_else(unrelated)?.fingerprint;
        Ok(Ok(Payment { fingerprint, status: Status::Committed(answer) }))
    }

    /// Returns the payment that the state records under this key, without its receipt. It fails if the key is cancelled.
    /// Unless the node has `reported` a payment, the status is unknown, because any transaction can write the key's entry.
    async fn recorded_payment(
        &self,
        sender: AccountId,
        key: &IdempotencyKey,
        reported: bool,
    ) -> Result<Option<Payment>, Error> {
        let Some(entry) = self.possibly_stale(Data::new(sender, key.entry_key())).await?.value else {
            return Ok(None);
        };
        if entry.value[..] == *CANCELLED {
            return Err(Error::cancelled(key.cancellation_message(entry.written)));
        }
        let height = entry.written;
        let Ok(fingerprint) = entry.value[..].try_into().map(Digest) else {
            return Err(Error::new(ErrorKind::IdempotencyConflict, key.misuse_message(height)));
        };
        let view = if reported {
            let message = format!(
                "The payment was made at height {height}, but no node has a receipt that can be verified."
            );
            TxStatusView::new(TxState::Committed, StatusReason::Success, message, height)
        } else {
            let message = format!("According to the node, {}.", key.misuse_message(height));
            TxStatusView::new(TxState::Unknown, StatusReason::NoHistory, message, height)
        };
        Ok(Some(Payment { fingerprint, status: Status::Open(Box::new(view)) }))
    }
}
