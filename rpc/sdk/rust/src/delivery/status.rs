//! Determines a transaction's status. A node's claim that it is committed, or never will be, needs a proof.

use super::transport::Transport;
use quorate_rpc_types::block::TransactionAnswer;
use quorate_rpc_types::idempotency::is_same_payment;
use quorate_rpc_types::state::{Account, StateCall};
use quorate_rpc_types::status::{SignedTxStatus, StatusReason, TxState, TxStatusView};
use quorate_types::proof::{Content, Proof, ProofError};
use quorate_types::{Height, Transaction};
use std::time::Duration;

/// A transaction's status, in which the final variants are derived from a proof.
#[derive(Debug)]
pub enum Status {
    /// The transaction is in a block.
    Committed(Box<TransactionAnswer>),
    /// The transaction has expired, or another has used its nonce.
    Never(Box<TxStatusView>),
    /// The transaction is pending or unknown, according to the node. Only the reason `same_content` is proven. It means that
    /// a transaction with the same body and other signatures has used the nonce, and may or may not be the same payment.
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

/// Checks whether a node claims that a transaction is committed, or never will be.
#[must_use]
pub(crate) const fn is_final(view: &TxStatusView) -> bool {
    matches!(view.status, TxState::Committed | TxState::Never)
}

/// Returns the proof in a response, and fails if there is none.
pub(crate) fn require_proof(proof: Option<Box<Proof>>) -> Result<Box<Proof>, ProofError> {
    proof.ok_or_else(|| ProofError::Other("nothing, because the response contains no proof".into()))
}

/// Returns the transaction that a proof contains, with its receipt.
#[must_use]
pub(crate) fn proven_transaction(proof: &Proof) -> Option<(&Transaction, Box<TransactionAnswer>)> {
    let Content::Transaction(one) = &proof.content else { return None };
    let transaction = &one.transaction.0;
    let index = one.transaction_path.index;
    let answer = TransactionAnswer::new(&proof.block.header, index, transaction, &one.receipt.0);
    Some((transaction, Box::new(answer)))
}

/// Verifies a proof from `node`, and derives a transaction's status from it. Fails if the proof shows no status.
pub(crate) async fn status_from_proof<T: Transport>(
    transport: &mut T,
    node: usize,
    transaction: &Transaction,
    proof: &Proof,
) -> Result<Status, T::Error> {
    transport.verify(node, proof).await?;
    let body = transaction.body();
    let height = proof.block.header.height;
    match proven_transaction(proof) {
        Some((winner, answer)) if is_same_payment(winner, transaction) => Ok(Status::Committed(answer)),
        Some((winner, _)) if (winner.body().account, winner.body().nonce) == (body.account, body.nonce) => {
            let view = Box::new(TxStatusView::nonce_used(transaction, winner, height));
            Ok(if is_final(&view) { Status::Never(view) } else { Status::Open(view) })
        }
        Some(_) => Err(ProofError::Other("an unrelated transaction".into()).into()),
        None => {
            let account = Account::new(body.account).replay(proof)?;
            if has_expired(transaction, height) && account.is_none_or(|account| account.nonce <= body.nonce) {
                Ok(Status::Never(Box::new(TxStatusView::expired(transaction, height))))
            } else {
                Err(ProofError::Other("a state that does not show the transaction's expiry".into()).into())
            }
        }
    }
}

fn has_expired(transaction: &Transaction, height: Height) -> bool {
    let valid_until = transaction.body().valid_until;
    valid_until != Height::ZERO && valid_until <= height
}

/// Asks one node for a transaction's status. The node waits up to `wait` for a final one.
pub async fn status<T: Transport>(
    transport: &mut T,
    node: usize,
    transaction: &Transaction,
    wait: Duration,
) -> Result<Status, T::Error> {
    let wait_ms = u64::try_from(wait.as_millis()).unwrap_or(u64::MAX);
    let call = SignedTxStatus { tx: hex::encode(transaction.bytes()), wait_ms, prove: true };
    let view = transport.call(node, call).await?;
    if is_final(&view) || view.reason == StatusReason::SameContent {
        status_from_proof(transport, node, transaction, &*require_proof(view.proof)?).await
    } else {
        Ok(Status::Open(Box::new(view)))
    }
}
