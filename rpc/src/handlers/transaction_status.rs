//! Reports what became of a transaction: committed, pending, never to be committed, or unknown.
//!
//! The status `never` tells a client that it can pay again. It is therefore given only on positive evidence, which is
//! another committed transaction with the same nonce, or an expiry while the nonce is still unused.

use super::blocks::find_block;
use super::bulk::OUTCOME_WAIT_MAX;
use super::mempool::nonces;
use super::state::answer;
use super::submission::from_hex;
use super::sync::pruned_below;
use super::transactions::{show_transaction, user_of_nonce};
use super::{Api, stopped};
use crate::errors::ApiError;
use crate::mempool_access::AccountQueue;
use quorate_ledger::{Reader, TransactionRecord};
use quorate_rpc_types::At;
use quorate_rpc_types::idempotency::{
    CANCELLED, IdempotencyKey, KeyedPayment, is_same_payment, keyed_payments,
};
use quorate_rpc_types::node::HealthStatus;
use quorate_rpc_types::state::{Account, Data, StateCall};
use quorate_rpc_types::status::{
    PaymentStatus, SignedTxStatus, StatusReason, TxState, TxStatus, TxStatusView,
};
use quorate_types::receipt::ReceiptStatus;
use quorate_types::rejection::Rejection;
use quorate_types::rules::check_form;
use quorate_types::{AccountId, Digest, Height, Nonce, Transaction, TransactionBody, TransactionId};
use std::time::Duration;
use tokio::time::{Instant, sleep_until};

const MAY_COMMIT: &str = "Another node may have it, so do not make the payment with a new transaction yet.";

impl Api {
    /// Returns the status of a transaction.
    ///
    /// # Errors
    /// Fails if the node is busy or stopping.
    pub async fn tx_status(self, call: TxStatus) -> Result<TxStatusView, ApiError> {
        let TxStatus { id, prove } = call;
        if let Ok(Some(status)) = self.status_in_ledger(id, prove).await {
            return Ok(status);
        }
        let known = self.ask_mempool(|mempool| mempool.find(id)).await?.flatten();
        if let Some(transaction) = known.or_else(|| self.recent_submissions.get(id)) {
            return self.status_of(transaction, prove).await;
        }
        // The transaction may have moved from the mempool to the ledger between the two lookups.
        if let Some(status) = self.status_in_ledger(id, prove).await? {
            return Ok(status);
        }
        let ledger = pruned_below(&self.view.reader)
            .map_or_else(|| "its ledger".to_owned(), |first| format!("its blocks from height {first} on"));
        let message =
            format!("This node has the transaction neither in {ledger} nor in its mempool. {MAY_COMMIT}");
        Ok(TxStatusView::new(TxState::Unknown, StatusReason::NotSeen, message, self.height()))
    }

    pub(crate) async fn signed_tx_status(self, call: SignedTxStatus) -> Result<TxStatusView, ApiError> {
        let transaction = from_hex(&call.tx)?;
        // No transaction has expired at height 0, so this checks only that it is for this chain.
        check_form(&transaction, self.view.reader.chain(), Height::ZERO).map_err(Rejection::from)?;
        self.wait_until_final(transaction.body(), Duration::from_millis(call.wait_ms)).await?;
        self.status_of(transaction, call.prove).await
    }

    pub(crate) async fn payment_status(self, call: PaymentStatus) -> Result<TxStatusView, ApiError> {
        let PaymentStatus { address, idempotency_key: key, min_height, prove } = call;
        self.wait_for_height(min_height.unwrap_or_default()).await?;
        // A transaction moves from the mempool to the ledger, so reading them in this order cannot miss it.
        let queue = self.queue_of(address).await?;
        let pending = queue.transactions.iter().find(|one| has_key(one.body(), address, &key)).cloned();
        let recorded = self.reads.run(move |reader| recorded_payment(reader, address, &key, prove)).await?;
        let (height, next) = self.committed_nonce(address)?;
        Ok(match (recorded, pending) {
            (Some(status), _) => status,
            (None, Some(transaction)) => {
                self.pending_status(&transaction, &queue, next.unwrap_or_default(), height)
            }
            (None, None) => {
                let message = "This node knows no successful or pending payment with this idempotency key. It is safe to \
                               send the payment again with the same key.";
                TxStatusView::new(TxState::Unknown, StatusReason::NotSeen, message.to_owned(), height)
            }
        })
    }

    async fn status_in_ledger(
        &self,
        id: TransactionId,
        prove: bool,
    ) -> Result<Option<TxStatusView>, ApiError> {
        let read = move |reader: &Reader| {
            reader.transaction(id)?.map(|found| committed(reader, &found, prove)).transpose()
        };
        self.reads.run(read).await
    }

    /// Waits until the transaction's nonce is used or the transaction has expired, or until `wait` is over.
    async fn wait_until_final(&self, body: &TransactionBody, wait: Duration) -> Result<(), ApiError> {
        // If too many calls are waiting, the client still gets the current status.
        let Some(_waiting) = self.waiting.try_acquire().ok().filter(|_| !wait.is_zero()) else {
            return Ok(());
        };
        let deadline = Instant::now() + wait.min(OUTCOME_WAIT_MAX);
        let mut committed = self.view.committed.clone();
        let mut stopping = self.stopping.clone();
        loop {
            committed.mark_unchanged();
            let (height, next) = self.committed_nonce(body.account)?;
            if next > Some(body.nonce) || has_expired(body, height) {
                return Ok(());
            }
            tokio::select! {
                changed = committed.changed() => changed.map_err(|_| ApiError::Stopping)?,
                () = sleep_until(deadline) => return Ok(()),
                () = stopped(&mut stopping) => return Err(ApiError::Stopping),
            }
        }
    }

    async fn status_of(&self, transaction: Transaction, prove: bool) -> Result<TxStatusView, ApiError> {
        let body = transaction.body();
        let is_final = |(height, next)| next > Some(body.nonce) || has_expired(body, height);
        let mut queue = AccountQueue::default();
        if !is_final(self.committed_nonce(body.account)?) {
            queue = self.queue_of(body.account).await?;
        }
        let (height, next) = self.committed_nonce(body.account)?;
        if is_final((height, next)) {
            return self.reads.run(move |reader| final_status(reader, &transaction, prove)).await;
        }
        let next = next.unwrap_or_default();
        if queue.transactions.iter().any(|one| is_same_payment(one, &transaction)) {
            return Ok(self.pending_status(&transaction, &queue, next, height));
        }
        let is_replacement = |one: &&Transaction| {
            one.body().nonce == body.nonce && one.body().replacement_time() > body.replacement_time()
        };
        let advice = match queue.transactions.iter().find(is_replacement) {
            Some(replacement) => {
                format!("Its sender has replaced it with transaction {}, which is pending.", replacement.id())
            }
            None => format!(
                "Submit the same signed transaction again, or cancel it with `quorate tx cancel --nonce {}`.",
                body.nonce
            ),
        };
        let message = format!(
            "The transaction is not in this node's mempool, but its nonce {} is still unused. {MAY_COMMIT} {advice}",
            body.nonce
        );
        let mut status =
            TxStatusView::new(TxState::Unknown, StatusReason::NotSeen, message, height).about(&transaction);
        status.stuck_nonce =
            nonces(&queue, next, height).stuck().first().copied().filter(|stuck| *stuck < body.nonce);
        Ok(status)
    }

    fn pending_status(
        &self,
        transaction: &Transaction,
        queue: &AccountQueue,
        next: Nonce,
        height: Height,
    ) -> TxStatusView {
        let nonce = transaction.body().nonce;
        let view = nonces(queue, next, height);
        let health = self.health().status;
        let head = if nonce == next {
            "it".to_owned()
        } else {
            format!("the account's transaction with nonce {next}")
        };
        let has_no_progress =
            matches!(health, HealthStatus::NoQuorum | HealthStatus::CatchingUp | HealthStatus::Halted);
        let mut stuck_nonce = None;
        let (reason, cause) = if let Some(why) = &view.blocked {
            stuck_nonce = Some(next);
            let advice = "`quorate tx skip-nonce` replaces that transaction";
            (StatusReason::Blocked, format!("{head} is not valid in the current state: {why}. {advice}"))
        } else if let Some(&missing) = view.missing.first().filter(|missing| **missing < nonce) {
            stuck_nonce = Some(missing);
            let advice = "Submit a transaction with that nonce, or fill the gap with `quorate tx skip-nonce`";
            (StatusReason::MissingNonce, format!("the account's nonce {missing} is missing. {advice}"))
        } else if let Some(Rejection::QuotaSpent { retry_ms: Some(ms), .. }) = &queue.obstacle {
            (StatusReason::Quota, format!("{head} must wait another {ms} ms for its work quota"))
        } else if has_no_progress {
            let cause = format!("this node's health is {}. `quorate why` shows the cause", health.name());
            (StatusReason::NoProgress, cause)
        } else {
            (StatusReason::Queued, "it waits for a block".to_owned())
        };
        let message = format!(
            "The transaction is pending in the mempool, because {cause}. It can still be committed, so do not make the \
             payment with a new transaction."
        );
        let mut status = TxStatusView::new(TxState::Pending, reason, message, height).about(transaction);
        status.stuck_nonce = stuck_nonce;
        status
    }
}

fn has_expired(body: &TransactionBody, height: Height) -> bool {
    body.valid_until != Height::ZERO && body.valid_until <= height
}

fn has_key(body: &TransactionBody, payer: AccountId, key: &IdempotencyKey) -> bool {
    let is_match =
        |payment: &KeyedPayment| payment.payer == payer && payment.key == *key && payment.has_effect(body);
    body.instructions.iter().any(|step| body.actor(step) == payer)
        && keyed_payments(body).iter().any(is_match)
}

fn committed(reader: &Reader, found: &TransactionRecord, prove: bool) -> Result<TxStatusView, ApiError> {
    let answer = show_transaction(reader, found, prove)?;
    let mut status = TxStatusView::committed(answer.value);
    status.height = reader.tip().height;
    status.proof = answer.proof;
    Ok(status)
}

/// Returns the status of a transaction that has expired or whose nonce is used.
fn final_status(reader: &Reader, transaction: &Transaction, prove: bool) -> Result<TxStatusView, ApiError> {
    let body = transaction.body();
    let mut status = match user_of_nonce(reader, transaction)? {
        Some(found) if found.transaction == *transaction => return committed(reader, &found, prove),
        Some(found) if is_same_payment(&found.transaction, transaction) => committed(reader, &found, prove)?,
        Some(found) => {
            let mut status = TxStatusView::nonce_used(transaction, &found.transaction, found.height);
            status.height = reader.tip().height;
            status.proof = show_transaction(reader, &found, prove)?.proof;
            status
        }
        None => {
            let call = Account { prove, ..Account::new(body.account) };
            let (height, next, proof) = match answer(reader, &call, call.options()) {
                Ok(account) => (account.height, account.value.nonce, account.proof),
                Err(ApiError::NotFound { height, proof, .. }) => (height, Nonce::ZERO, proof),
                Err(error) => return Err(error),
            };
            if next > body.nonce {
                let message = format!(
                    "The account has used nonce {}, but this node lacks the block or the index to tell whether this \
                     transaction used it. Ask an archive node before you make the payment again.",
                    body.nonce
                );
                return Ok(TxStatusView::new(TxState::Unknown, StatusReason::NoHistory, message, height)
                    .about(transaction));
            }
            let mut status = TxStatusView::expired(transaction, height);
            status.proof = proof;
            status
        }
    };
    status.tx = prove.then(|| hex::encode(transaction.bytes()));
    Ok(status)
}

/// Returns the status of the payment whose idempotency key the state records, if there is such a record.
fn recorded_payment(
    reader: &Reader,
    sender: AccountId,
    key: &IdempotencyKey,
    prove: bool,
) -> Result<Option<TxStatusView>, ApiError> {
    let call = Data::new(sender, key.entry_key());
    let unpaid = |height| ApiError::BadParameters(key.misuse_message(height));
    let written = match answer(reader, &call, call.options()) {
        // A cancelled key is an error, because a client would take any status to mean "paid" or "pay again".
        Ok(entry) if entry.value.value[..] == *CANCELLED => {
            return Err(ApiError::BadParameters(key.cancellation_message(entry.value.written)));
        }
        // A payment stores a hash under its key, so something else wrote this entry.
        Ok(entry) if entry.value.value.len() != size_of::<Digest>() => {
            return Err(unpaid(entry.value.written));
        }
        Ok(entry) => entry.value.written,
        Err(ApiError::NotFound { .. }) => return Ok(None),
        Err(error) => return Err(error),
    };
    let found = match find_block(reader, At::Height(written)) {
        Ok(block) => {
            let mut outcomes = block.block.transactions.iter().zip(&block.receipts).zip(0..);
            let payment = outcomes.find(|((one, receipt), _)| {
                receipt.status == ReceiptStatus::Success && has_key(one.body(), sender, key)
            });
            block.transaction(payment.ok_or_else(|| unpaid(written))?.1)
        }
        Err(ApiError::Pruned { .. } | ApiError::NotFound { .. }) => None,
        Err(error) => return Err(error),
    };
    let Some(found) = found else {
        let message = format!(
            "The idempotency key was recorded at height {written}, but this node does not have the transaction. An archive \
             node has its receipt."
        );
        let height = reader.tip().height;
        return Ok(Some(TxStatusView::new(TxState::Committed, StatusReason::Success, message, height)));
    };
    committed(reader, &found, prove).map(Some)
}
