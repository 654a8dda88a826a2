//! Queries the status of a transaction, and checks every final status against its proof.

use crate::client::Client;
use crate::error::Error;
use crate::failover::Attempts;
use crate::reads::required;
use quorate_rpc_types::Call;
use quorate_rpc_types::block::{Outcome, TransactionAnswer};
use quorate_rpc_types::idempotency::{IdempotencyKey, fingerprint, is_same_payment};
use quorate_rpc_types::state::{Account, Data, StateCall};
use quorate_rpc_types::status::{PaymentStatus, SignedTxStatus, TxState, TxStatus, TxStatusView};
use quorate_types::proof::{Content, Proof, ProofError};
use quorate_types::{AccountId, Digest, Height, Transaction, TransactionId};
use serde_json::json;
use std::time::Duration;

/// A transaction's status, in which the final variants are derived from a proof. The proof is verified only
/// if the client has a genesis document.
pub(crate) enum Status {
    Committed(Box<TransactionAnswer>),
    /// The transaction has expired, or another has used its nonce.
    Never(Box<TxStatusView>),
    /// The transaction is pending or unknown, according to the node. In a `Payment`, it is committed, but the
    /// node has no receipt that can be verified.
    Open(Box<TxStatusView>),
}

impl From<Status> for TxStatusView {
    fn from(status: Status) -> Self {
        match status {
            Status::Committed(answer) => Self::committed(*answer),
            Status::Never(view) | Status::Open(view) => *view,
        }
    }
}

/// The successful payment with an idempotency key.
pub(crate) struct Payment {
    /// The hash of the payment's steps (instructions), which detects the reuse of its idempotency key for a
    /// different payment.
    pub(crate) fingerprint: Digest,
    pub(crate) status: Status,
}

const fn is_final(view: &TxStatusView) -> bool {
    matches!(view.status, TxState::Committed | TxState::Never)
}

/// Returns the transaction that a proof contains, with its receipt.
fn proven_transaction(proof: &Proof) -> Option<(&Transaction, Box<TransactionAnswer>)> {
    let Content::Transaction(one) = &proof.content else { return None };
    let answer = TransactionAnswer::new(
        &proof.block.header,
        one.transaction_path.index,
        &one.transaction.0,
        &one.receipt.0,
    );
    Some((&one.transaction.0, Box::new(answer)))
}

/// Derives a transaction's final status from a verified proof.
fn judge(transaction: &Transaction, proof: &Proof) -> Result<Status, Error> {
    let (body, height) = (transaction.body(), proof.block.header.height);
    match proven_transaction(proof) {
        Some((winner, answer)) if is_same_payment(winner, transaction) => Ok(Status::Committed(answer)),
        Some((winner, _)) if (winner.body().account, winner.body().nonce) == (body.account, body.nonce) => {
            let view = Box::new(TxStatusView::nonce_used(transaction, winner, height));
            Ok(if is_final(&view) { Status::Never(view) } else { Status::Open(view) })
        }
        Some(_) => Err(Error::unverified("its proof is about an unrelated transaction")),
        None => {
            let account = Account::new(body.account).replay(proof)?;
            let has_expired = body.valid_until != Height::ZERO && body.valid_until <= height;
            if has_expired && account.is_none_or(|account| account.nonce <= body.nonce) {
                Ok(Status::Never(Box::new(TxStatusView::expired(transaction, height))))
            } else {
                Err(Error::unverified("its proof does not show that the transaction has expired"))
            }
        }
    }
}

impl Client {
    /// Returns the status of the transaction with this id. A status of `committed` or `never` is verified if
    /// the client has a genesis document.
    ///
    /// # Errors
    /// Fails if no node gives a valid response.
    pub async fn status(&self, id: TransactionId) -> Result<TxStatusView, Error> {
        let (mut attempts, mut unknown) = (Attempts::new(self), None);
        for asked in 1.. {
            match self.status_of_id(attempts.node, id).await {
                Ok(view) if view.status != TxState::Unknown => return Ok(view),
                // Another node may know the transaction.
                Ok(view) => (unknown, attempts.node) = (Some(view), self.node_after(attempts.node)),
                Err(_) if unknown.is_some() => attempts.node = self.node_after(attempts.node),
                Err(error) => attempts.failed(error).await?,
            }
            if unknown.is_some() && asked >= self.0.urls.len() {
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
        let proof = required(view.proof)?;
        let given = view.tx.and_then(|digits| Transaction::from_bytes(&hex::decode(digits).ok()?).ok());
        let transaction =
            given.or_else(|| Some(proven_transaction(&proof)?.0.clone())).filter(|one| one.id() == id);
        let transaction = transaction.ok_or_else(|| Error::unverified("it is about another transaction"))?;
        self.verify(node, &proof).await?;
        judge(&transaction, &proof).map(Into::into)
    }

    /// Reports the status of a signed transaction, as [`Self::status`] does. This also works if no node remembers it.
    ///
    /// # Errors
    /// Fails if no node gives a valid response.
    pub async fn status_of(&self, transaction: &Transaction) -> Result<TxStatusView, Error> {
        let mut attempts = Attempts::new(self);
        loop {
            let error = match self.status_at_node(attempts.node, transaction, Duration::ZERO).await {
                Ok(status) => return Ok(status.into()),
                Err(error) => error,
            };
            attempts.failed(error).await?;
        }
    }

    /// Asks one node, which waits up to `wait` for a final status.
    pub(crate) async fn status_at_node(
        &self,
        node: usize,
        transaction: &Transaction,
        wait: Duration,
    ) -> Result<Status, Error> {
        let wait_ms = u64::try_from(wait.as_millis()).unwrap_or(u64::MAX);
        let call = SignedTxStatus { tx: hex::encode(transaction.bytes()), wait_ms, prove: true };
        let view: TxStatusView = self.call_node(node, SignedTxStatus::METHOD, &json!(call)).await?;
        if !is_final(&view) {
            return Ok(Status::Open(Box::new(view)));
        }
        let proof = required(view.proof)?;
        self.verify(node, &proof).await?;
        judge(transaction, &proof)
    }

    /// Reports the status of the payment that `sender` made with an idempotency key. A status of `committed` is verified if
    /// the client has a genesis document.
    ///
    /// # Errors
    /// Fails if no node gives a valid response.
    pub async fn payment_status(
        &self,
        sender: AccountId,
        key: &IdempotencyKey,
    ) -> Result<TxStatusView, Error> {
        Ok(self.payment(sender, key).await?.map_or_else(|open| *open, |payment| payment.status.into()))
    }

    /// Returns the successful payment with this key, or else the node's report on it.
    pub(crate) async fn payment(
        &self,
        sender: AccountId,
        key: &IdempotencyKey,
    ) -> Result<Result<Payment, Box<TxStatusView>>, Error> {
        let (mut attempts, mut pruned) = (Attempts::new(self), 0);
        loop {
            match self.payment_at_node(attempts.node, sender, key).await {
                // Another node may still have the receipt.
                Ok(Ok(Payment { status: Status::Open(_), .. })) if pruned + 1 < self.0.urls.len() => {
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
        let view: TxStatusView = self.call_node(node, PaymentStatus::METHOD, &json!(call)).await?;
        if !is_final(&view) {
            return Ok(Err(Box::new(view)));
        }
        let unrelated = || Error::unverified("it does not prove a payment with this idempotency key");
        // A block before the trusted checkpoint cannot be verified, but the key's entry in the current state can.
        let precedes_checkpoint = |proof: &Proof| {
            self.light_client().is_some_and(|light| {
                proof.block.header.epoch < light.epoch()
                    && matches!(light.verify(&proof.block), Err(ProofError::BeforePin { .. }))
            })
        };
        let Some(proof) = view.proof.as_ref().filter(|proof| !precedes_checkpoint(proof)) else {
            let entry = self.state(Data::new(sender, key.entry_key())).await?.value.ok_or_else(unrelated)?;
            let message = format!(
                "The payment was made at height {}, but no node has a receipt that can be verified.",
                entry.written
            );
            let view = TxStatusView::new(
                TxState::Committed,
                quorate_rpc_types::status::StatusReason::Success,
                message,
                entry.written,
            );
            let fingerprint = Digest(entry.value[..].try_into().unwrap_or_default());
            return Ok(Ok(Payment { fingerprint, status: Status::Open(Box::new(view)) }));
        };
        self.verify(node, proof).await?;
        let (transaction, answer) = proven_transaction(proof).ok_or_else(unrelated)?;
        let is_payment =
            transaction.body().account == sender && answer.committed.receipt.status == Outcome::Success;
        let (_, steps) = IdempotencyKey::of(transaction.body())
            .filter(|(own, _)| is_payment && own == key)
            .ok_or_else(unrelated)?;
        Ok(Ok(Payment { fingerprint: fingerprint(sender, steps), status: Status::Committed(answer) }))
    }
}
