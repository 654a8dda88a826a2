//! Methods that report what became of a transaction, and which nonce an account should use next.

use crate::block::{CommittedView, Outcome, TransactionAnswer, TransactionView};
use crate::call::call;
use crate::idempotency::IdempotencyKey;
use crate::node::Trust;
use quorate_types::proof::Proof;
use quorate_types::{AccountId, Height, Nonce, TimestampMs, Transaction, TransactionId};
use serde::{Deserialize, Serialize};

/// The maximum number of missing nonces in one response of `pending_nonce`.
pub const MISSING_NONCES_MAX: usize = 100;

call! {
    /// Reports whether a transaction is committed, is pending, can never be committed, or is unknown to this node.
    TxStatus = "tx_status" -> TxStatusView {
        /// The id of the transaction.
        id: TransactionId,
        /// Whether to include a proof if the status is `committed` or `never`.
        prove: bool = false,
    }
}

call! {
    /// Reports the status of a signed transaction without submitting it. Unlike `tx_status`, this method can tell that a
    /// transaction that the node has never seen can never be committed.
    SignedTxStatus = "signed_tx_status" -> TxStatusView {
        /// The binary encoding of the signed transaction, in hexadecimal.
        tx: String,
        /// The maximum time to wait for the status `committed` or `never`, in milliseconds and at most 10,000.
        #[serde(default)]
        wait_ms: u64,
        /// Whether to include a proof if the status is `committed` or `never`.
        prove: bool = false,
    }
}

call! {
    /// Reports the status of the payment that an account made with an idempotency key. Only a successful transaction
    /// counts as committed, because a failed one leaves the key unused. A cancelled key gives the error `bad_parameters`.
    PaymentStatus = "payment_status" -> TxStatusView {
        /// The address of the paying account.
        address: AccountId,
        /// The payment's idempotency key.
        idempotency_key: IdempotencyKey,
        /// The height that the node must have committed before it responds.
        min_height: Option<Height> = None,
        /// Whether to include a proof of the committed transaction.
        prove: bool = false,
    }
}

call! {
    /// Returns the nonce for an account's next transaction, counting those in this node's mempool, and the nonces that
    /// hold up its pending transactions.
    PendingNonce = "pending_nonce" -> PendingNonceView {
        /// The address of the account.
        address: AccountId,
    }
}

/// The status of a transaction. Only `committed` and `never` are final.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum TxState {
    /// The transaction is in a block. Its receipt states whether it succeeded.
    Committed,
    /// The transaction is in this node's mempool.
    Pending,
    /// The transaction can never be committed. It is safe to make the payment with a new one, unless `replaced_by` has made
    /// or cancelled it.
    Never,
    /// This node cannot tell. Another node may have the transaction, and it may still be committed.
    Unknown,
}

/// The cause of a transaction's status. Later releases may add causes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum StatusReason {
    /// The transaction is committed, and all its steps took effect.
    Success,
    /// The transaction is committed, but one of its steps failed, so none took effect.
    Failed,
    /// The transaction is pending, and nothing is known to delay it.
    Queued,
    /// The transaction is pending, because an earlier nonce of its account has not been submitted.
    MissingNonce,
    /// The transaction is pending, because the account's next transaction waits for its work quota.
    Quota,
    /// The transaction is pending, because the account's next transaction is not valid in the current state.
    Blocked,
    /// The transaction is pending, and the node has no quorum or is not up to date.
    NoProgress,
    /// The transaction can never be committed, because the chain has passed its `valid_until` height.
    Expired,
    /// The transaction can never be committed, because another transaction has used its nonce.
    NonceUsed,
    /// The status is unknown, because the transaction is neither in this node's ledger nor in its mempool.
    NotSeen,
    /// The status is unknown. The nonce is used, but this node lacks the block or the index to tell by which
    /// transaction.
    NoHistory,
    /// The status is unknown. A transaction with the same content and other signatures has used the nonce,
    /// and it may be the same payment.
    SameContent,
    /// The transaction can never be committed, because its sender has used the nonce for a replacement or a cancellation.
    Replaced = 13,
    /// A cause that this release does not know.
    // Serde needs this variant last, and it keeps the discriminant that it was released with.
    #[serde(other)]
    Other = 12,
}

/// The status of a transaction, as returned by `tx_status`, `signed_tx_status` and `payment_status`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TxStatusView {
    /// Whether the transaction is committed, is pending, can never be committed, or is unknown.
    pub status: TxState,
    /// The cause of the status.
    pub reason: StatusReason,
    /// An explanation with the next step, for people. Do not match on it, because it may change.
    pub message: String,
    /// The height of the latest block that the response takes into account.
    pub height: Height,
    /// The decoded transaction, if the node has it.
    pub transaction: Option<TransactionView>,
    /// The position and receipt of a committed transaction. For `payment_status`, it is `null` if the block is pruned.
    pub committed: Option<CommittedView>,
    /// The missing or blocked nonce that must be used before this transaction can be committed.
    pub stuck_nonce: Option<Nonce>,
    /// The id of the transaction that used the nonce instead.
    pub replaced_by: Option<TransactionId>,
    /// The time by the sender's clock at which it made the replacement, if the reason is `replaced`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaced_at_ms: Option<TimestampMs>,
    /// The binary encoding of the transaction in hexadecimal, if `proof` is about another transaction or the account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tx: Option<String>,
    /// The proof of the transaction that used the nonce or, after an expiry, of the sender's account. It is present only
    /// if the request set `prove`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<Box<Proof>>,
}

impl TxStatusView {
    /// Creates a status without details.
    #[must_use]
    pub const fn new(status: TxState, reason: StatusReason, message: String, height: Height) -> Self {
        Self {
            status,
            reason,
            message,
            height,
            transaction: None,
            committed: None,
            stuck_nonce: None,
            replaced_by: None,
            replaced_at_ms: None,
            tx: None,
            proof: None,
        }
    }

    /// Adds the decoded transaction.
    #[must_use]
    pub fn about(self, transaction: &Transaction) -> Self {
        Self { transaction: Some(transaction.into()), ..self }
    }

    /// Creates the status of a committed transaction.
    #[must_use]
    pub fn committed(answer: TransactionAnswer) -> Self {
        let height = answer.committed.height;
        let receipt = &answer.committed.receipt;
        let (reason, outcome) = match (receipt.status, receipt.error) {
            (Outcome::Success, _) => (StatusReason::Success, "and succeeded".to_owned()),
            (Outcome::Failed, error) => {
                let cause = error.map_or_else(String::new, |error| format!(": {error}"));
                (StatusReason::Failed, format!("but failed and had no effect{cause}"))
            }
        };
        let message = format!("The transaction was committed at height {height}, {outcome}.");
        let transaction = Some(answer.transaction);
        let committed = Some(answer.committed);
        Self { transaction, committed, ..Self::new(TxState::Committed, reason, message, height) }
    }

    /// Creates the status of a transaction whose nonce `winner` used at the given height.
    #[must_use]
    pub fn nonce_used(transaction: &Transaction, winner: &Transaction, height: Height) -> Self {
        let is_same_content = winner.body() == transaction.body();
        let replaced_at_ms = winner.body().replacement_time().filter(|_| !is_same_content);
        let (state, reason, advice) = if is_same_content {
            let advice = "It has the same content with other signatures, so it may be this payment. Check it before you pay again.";
            (TxState::Unknown, StatusReason::SameContent, advice)
        } else if replaced_at_ms.is_some() {
            let advice =
                "The sender made it as a replacement or a cancellation. Check it before you pay again.";
            (TxState::Never, StatusReason::Replaced, advice)
        } else {
            let advice =
                "Unless that transaction has made the same payment, it is safe to make the payment again.";
            (TxState::Never, StatusReason::NonceUsed, advice)
        };
        let message = format!(
            "The transaction can never be committed, because transaction {} used its nonce {} at height {height}. {advice}",
            winner.id(),
            winner.body().nonce
        );
        let status = Self::new(state, reason, message, height);
        Self { replaced_by: Some(winner.id()), replaced_at_ms, ..status.about(transaction) }
    }

    /// Creates the status of a transaction that had expired at the given height, with its nonce still unused.
    #[must_use]
    pub fn expired(transaction: &Transaction, height: Height) -> Self {
        let message = format!(
            "The transaction can never be committed, because it expired after height {}. It is safe to make the payment again.",
            transaction.body().valid_until
        );
        Self::new(TxState::Never, StatusReason::Expired, message, height).about(transaction)
    }
}

/// An account's nonces, as returned by `pending_nonce`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PendingNonceView {
    /// The account's next nonce after the latest committed block.
    pub nonce: Nonce,
    /// The lowest nonce that is neither committed nor in this node's mempool. Use it for the next transaction.
    pub pending_nonce: Nonce,
    /// The number of the account's transactions in this node's mempool.
    pub pending: u32,
    /// The first 100 unused nonces below the account's highest pending one. Later transactions wait for them.
    pub missing: Vec<Nonce>,
    /// The reason why the pending transaction with `nonce` is not valid in the current state, or `null`. Another
    /// transaction with that nonce can replace it.
    pub blocked: Option<String>,
    /// The height of the latest committed block.
    pub height: Height,
    /// Always `node`, because nothing proves the contents of a mempool.
    pub trust: Trust,
}

impl PendingNonceView {
    /// Creates the response from the account's committed nonce and its pending nonces in ascending order.
    #[must_use]
    pub fn new(nonce: Nonce, pending: &[Nonce], blocked: Option<String>, height: Height) -> Self {
        let mut missing = Vec::new();
        let mut next = nonce;
        let pending = &pending[pending.partition_point(|one| *one < nonce)..];
        for taken in pending {
            missing.extend((next.0..taken.0).map(Nonce).take(MISSING_NONCES_MAX - missing.len()));
            next = taken.next();
        }
        let pending_nonce = missing.first().copied().unwrap_or(next);
        let pending = u32::try_from(pending.len()).unwrap_or(u32::MAX);
        Self { nonce, pending_nonce, pending, missing, blocked, height, trust: Trust::Node }
    }

    /// Returns the nonces that hold up pending transactions, in ascending order.
    #[must_use]
    pub fn stuck(&self) -> Vec<Nonce> {
        self.blocked.as_ref().map(|_| self.nonce).into_iter().chain(self.missing.iter().copied()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn view(nonce: u64, pending: &[u64]) -> PendingNonceView {
        let pending: Vec<_> = pending.iter().copied().map(Nonce).collect();
        PendingNonceView::new(Nonce(nonce), &pending, None, Height(1))
    }

    #[test]
    fn the_pending_nonce_is_the_first_gap_and_the_list_of_gaps_is_limited() {
        assert_eq!(view(5, &[]).pending_nonce, Nonce(5));
        assert_eq!((view(5, &[4, 5, 6]).pending_nonce, view(5, &[4, 5, 6]).pending), (Nonce(7), 2));
        let gapped = view(5, &[5, 7, 10]);
        assert_eq!((gapped.pending_nonce, gapped.missing), (Nonce(6), [6, 8, 9].map(Nonce).to_vec()));
        assert_eq!(view(0, &[60, 4_000]).missing.len(), MISSING_NONCES_MAX);
    }
}
