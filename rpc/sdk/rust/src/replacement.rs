//! Replaces or cancels a pending transaction.
//!
//! These calls never fill a nonce gap. Doing so would unblock the very transaction that is to be cancelled, on any node
//! that still has it, and also later ones that the sender has yet to cancel.

use crate::account::{Account, SendOptions};
use crate::error::{Error, ErrorKind};
use crate::receipt::Receipt;
use crate::sending::{Sending, Sent};
use quorate_types::transaction::replacement_marker;
use quorate_types::{Nonce, Step, TimestampMs};

impl Account {
    /// Sends a transaction in place of the pending one with this nonce, and returns its receipt. The receipt proves that
    /// the other transaction can never be committed. The call never uses another nonce.
    ///
    /// If the other transaction has already made the same payment with the same idempotency key, the call returns its receipt
    /// as [`Receipt::repeated`].
    ///
    /// # Errors
    /// Fails as [`Self::send`] does, and with [`ErrorKind::NeverCommitted`] if another transaction was committed first.
    /// That can be the pending one or an earlier attempt of this call, so find out which it was before you pay again. If an
    /// earlier nonce is missing, it fails with [`ErrorKind::OutcomeUnknown`] as soon as a node has accepted the replacement,
    /// which then waits for that nonce.
    pub async fn replace(
        &self,
        nonce: Nonce,
        mut steps: Vec<Step>,
        mut options: SendOptions,
    ) -> Result<Receipt, Error> {
        let client = &self.client;
        // A repeated call signs a different transaction. If this attempt is committed instead of it, only an idempotency
        // key can show that the payment was made. A cancellation pays nothing, so it is always safe to repeat.
        let is_idempotent = steps.is_empty() || options.idempotency_key.is_some();
        // A cancellation must record the idempotency key as cancelled. `plan` would record it as paid.
        if let Some(key) = options.idempotency_key.take_if(|_| steps.is_empty()) {
            steps.extend(key.cancellation(self.address()));
        }
        steps.push(replacement_marker(TimestampMs(client.0.host.unix_ms())));
        let plan = self.plan(steps, options).await?;
        if let Some(receipt) = client.made_before(&plan.body, Some(nonce)).await? {
            return Ok(receipt);
        }
        let body = plan.with_nonce(nonce);
        let body = client.with_gas::<Error>(&body, |_| Ok(())).await?;
        let transaction = self.sign_one(body, &plan.options.co_signers).await?;
        let missing = self.pending_nonces().await?.pending_nonce;
        let sending = Sending { no_wait: missing < nonce, ..Sending::default() };
        match client.send_fixed(&transaction, sending, is_idempotent).await? {
            Sent::Committed(receipt) => Ok(*receipt),
            Sent::Accepted(_) => {
                let cause = format!("a node has accepted it, but it waits for the missing nonce {missing}");
                let cause = Error::new(ErrorKind::Unavailable, cause);
                Err(Error::outcome_unknown(&transaction, is_idempotent, cause))
            }
        }
    }

    /// Cancels the pending transaction with this nonce, by replacing it with one that pays nothing.
    ///
    /// An idempotency key in `options` is cancelled too, for good. No client can then make that payment with another nonce.
    ///
    /// # Errors
    /// Fails as [`Self::replace`] does, and with [`ErrorKind::Failed`] if the key was already used or cancelled. After any
    /// error, the payment may have been made, or may still be.
    pub async fn cancel(&self, nonce: Nonce, options: SendOptions) -> Result<Receipt, Error> {
        self.replace(nonce, Vec::new(), options).await
    }
}
