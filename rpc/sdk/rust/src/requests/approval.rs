//! Approves, declines and submits a payment request. Its transactions are called *parts*, and a payment's *reference* is
//! its idempotency key.

use super::file::PaymentRequest;
use super::review::{RequestReview, failure};
use super::standing::{Standing, fewest_keys};
use crate::approvals::signer_name;
use crate::client::Client;
use crate::error::Error;
use crate::host::Signer;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::block::Outcome;
use quorate_rpc_types::submit::SimulateTx;
use quorate_types::receipt::ExecutionError;
use quorate_types::{PublicKey, Transaction};

impl Client {
    /// Adds a key's approval to a payment request, and removes the signatures of keys that are not the payer's.
    ///
    /// The signer signs one message for every 21 payments. An approval cannot be taken back, because any copy of the file
    /// keeps it. Nothing is submitted.
    ///
    /// # Errors
    /// Fails, and changes nothing, if the key is not one of the payer's, or if the signer fails. If the request is no
    /// longer open, the reason is `request_closed`.
    pub async fn approve_request(
        &self,
        request: &mut PaymentRequest,
        signer: &dyn Signer,
    ) -> Result<(), Error> {
        let standing = self.standing_for_signer(request, signer.public_key()).await?;
        // An account's first signature can give its organisation control over it, which the client's settings may forbid.
        self.check_first_signature(request.payer(), &[signer.public_key()]).await?;
        request.sign_parts(standing.progress.used_parts, signer).await?;
        request.retain_signers(&standing.keys());
        Ok(())
    }

    /// Adds a key's decline to a payment request, with a reason of at most 280 bytes. The other keys can still approve it.
    ///
    /// # Errors
    /// Fails as [`Self::approve_request`] does, and if the key has approved the request.
    pub async fn decline_request(
        &self,
        request: &mut PaymentRequest,
        signer: &dyn Signer,
        reason: &str,
    ) -> Result<(), Error> {
        let key = signer.public_key();
        let standing = self.standing_for_signer(request, key).await?;
        if standing.signed.iter().any(|listed| listed.key == key) {
            return Err(Error::invalid(
                "this key has approved the request, and an approval cannot be taken back. Withdraw or cancel the request",
            ));
        }
        request.sign_decline(signer, reason).await?;
        request.retain_signers(&standing.keys());
        Ok(())
    }

    /// Returns the request's *standing*: its state on the chain, and which of the payer's keys have signed it. Fails unless
    /// the request is open and `key` is one of the payer's.
    async fn standing_for_signer(&self, request: &PaymentRequest, key: PublicKey) -> Result<Standing, Error> {
        let standing = Box::pin(self.standing(request)).await?;
        let closed = |state: &str| {
            Error::refused(
                "request_closed",
                format!("nothing was signed, because the payment request is {state}"),
            )
        };
        if !standing.state.is_open() {
            return Err(closed(&Box::pin(self.review_with(request, &standing)).await?.state.to_string()));
        }
        if self.is_overdue(request) {
            return Err(closed("expired by this machine's clock"));
        }
        if !standing.keys().contains(&key) {
            return Err(Error::invalid(format_args!(
                "nothing was signed, because {} is not a key of the paying account {}. Use another key",
                signer_name(key),
                visible(request.payer())
            )));
        }
        Ok(standing)
    }

    /// Submits an approved payment request, waits for its transactions, and returns its review once it has taken effect completely.
    ///
    /// Anybody can make this call, any number of times. It continues an interrupted submission.
    ///
    /// # Errors
    /// Fails with the reason `not_approved` if approvals are missing, and with `would_fail` if the payer lacks the funds or a
    /// simulation fails. The approvals stay valid then. Fails with `not_carried_out` if the request has ended in another state, for
    /// example because one of its transactions failed while the others paid. Otherwise it fails as [`Self::submit`] does.
    pub async fn submit_request(&self, request: &PaymentRequest) -> Result<RequestReview, Error> {
        let review = Box::pin(self.carry_out(request)).await?;
        review.check_done().map(|()| review)
    }

    async fn carry_out(&self, request: &PaymentRequest) -> Result<RequestReview, Error> {
        let standing = Box::pin(self.standing(request)).await?;
        if !standing.state.is_open() {
            return Box::pin(self.review_with(request, &standing)).await;
        }
        let Some(keys) = fewest_keys(standing.signed.clone(), standing.payer.threshold) else {
            let missing: Vec<_> = standing.missing.iter().map(|listed| signer_name(listed.key)).collect();
            let message = format!(
                "nothing was submitted, because the request needs more approvals. These keys have not approved it: {}",
                missing.join(", ")
            );
            return Err(Error::refused("not_approved", message));
        };
        self.check_first_signature(request.payer(), &standing.keys()).await?;
        let remaining = standing.progress.used_parts..request.parts.len();
        let transactions: Vec<_> =
            remaining.map(|part| request.transaction(part, &keys)).collect::<Result<_, _>>()?;
        if let Some(cause) = Box::pin(self.foreseen_failure(request, &standing, &transactions)).await? {
            let message = format!(
                "nothing was submitted, because {cause}. The approvals stay valid until the request expires"
            );
            return Err(Error::refused("would_fail", message));
        }
        Box::pin(self.deliver_in_order(&transactions)).await?;
        self.review_request(request).await
    }

    /// Returns the reason why a remaining part would fail. A failure uses up the part's nonce, and thereby its approvals.
    async fn foreseen_failure(
        &self,
        request: &PaymentRequest,
        standing: &Standing,
        transactions: &[Transaction],
    ) -> Result<Option<String>, Error> {
        if !standing.is_sendable {
            return Ok(Some("the request cannot be sent in this node's state".to_owned()));
        }
        if let Some(&(asset, amount)) = standing.shortfalls(request)?.first() {
            let labels = self.labels_of(request).await?;
            return Ok(Some(format!("the payer lacks {}", labels.with_issuer(asset, amount))));
        }
        for (transaction, part) in transactions.iter().zip(standing.progress.used_parts..) {
            // A simulation is only advice, so a node that runs none does not prevent the submission.
            let Ok(simulated) = self.ask(&SimulateTx { tx: hex::encode(transaction.bytes()) }).await else {
                break;
            };
            let receipt = simulated.receipt;
            // Step 0 checks the deadline, and `ConditionData` means that a concurrent submission has used a reference.
            // Both failures are permanent, so holding the request back would not help.
            let is_final =
                receipt.instruction == Some(0) || receipt.error == Some(ExecutionError::ConditionData);
            if receipt.status == Outcome::Failed && !is_final {
                return Ok(Some(format!(
                    "a payment fails in a simulation: {}",
                    failure(request, part, &receipt)
                )));
            }
        }
        Ok(None)
    }
}
