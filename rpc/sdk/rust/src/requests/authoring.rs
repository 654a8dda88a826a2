//! The calls with which an author creates, cancels and withdraws payment requests.
//!
//! A request's transactions are its *parts*. Their sender is a *carrier*, an auxiliary account that supplies only the
//! nonces. A payment's *reference* is its idempotency key. Using up the carrier's nonces withdraws the request.

use super::file::PaymentRequest;
use super::payment::{Payment, ReferenceState};
use super::review::RequestReview;
use super::standing::{TOO_MANY_KEYS, fewest_keys};
use super::terms::{Terms, totals};
use crate::account::Account;
use crate::approvals::{keys_of, signer_name};
use crate::error::{Error, ErrorKind};
use quorate_rpc_types::state;
use quorate_rpc_types::version_3::check_version_3;
use quorate_types::codec::List;
use quorate_types::{AccountId, Nonce, TimestampMs};
use std::time::Duration;

const DAY: Duration = Duration::from_secs(24 * 60 * 60);
/// The longest time for which a new request stays valid, in days.
const LIFETIME_DAYS_MAX: u32 = 366;

pub(super) fn checked_lifetime_ms(lifetime: Duration) -> Result<u64, Error> {
    if lifetime.as_millis() == 0 || lifetime > DAY * LIFETIME_DAYS_MAX {
        return Err(Error::invalid(format_args!(
            "the lifetime of a payment request must be positive and at most {LIFETIME_DAYS_MAX} days"
        )));
    }
    Ok(lifetime.as_millis() as u64)
}

impl Account {
    /// Creates a request for payments from the account `payer`, which expires after `lifetime`.
    ///
    /// This account's first key is the author. It need not be one of the payer's keys, and it does not approve the request by
    /// creating it. The call sends one or two small transactions, which reveal nothing about the payments.
    ///
    /// # Errors
    /// Fails with [`ErrorKind::IdempotencyConflict`] if a reference is already paid or cancelled. Also fails if there are no
    /// payments, more than 21,000 or more than 64 assets, if the lifetime exceeds 366 days, if the author's signatures are not deterministic,
    /// or if the chain's protocol version is below 3. It checks the payees with [`Client::check_payees`](crate::Client::check_payees).
    pub async fn request_payments(
        &self,
        payer: AccountId,
        payments: Vec<Payment>,
        lifetime: Duration,
    ) -> Result<PaymentRequest, Error> {
        let terms = Terms { payments, ..self.draft(payer, lifetime).await? };
        terms.check_content()?;
        for asset in totals(&terms.payments)?.into_keys() {
            self.client.asset_by_id(asset).await?;
        }
        let steps: Vec<_> = terms.payments.iter().map(Payment::step).collect();
        self.client.check_payees(&Vec::from_iter(&steps)).await?;
        let states = self.client.reference_states(payer, &terms.payments).await?;
        for (payment, state) in terms.payments.iter().zip(states) {
            let cause = match state {
                ReferenceState::Unused => continue,
                ReferenceState::Paid { height } => {
                    format!("was paid at height {height}. Leave that payment out")
                }
                ReferenceState::Cancelled => {
                    "was cancelled. Use a new reference for a new payment".to_owned()
                }
                ReferenceState::Conflict => "was used for another payment. Use a new reference".to_owned(),
            };
            let message =
                format!("no request was created, because the reference \"{}\" {cause}", payment.reference);
            return Err(Error::new(ErrorKind::IdempotencyConflict, message));
        }
        Box::pin(self.issue(terms)).await
    }

    /// Creates a request that cancels the unused references of another, so that no request or transaction can ever pay them.
    ///
    /// Nothing is cancelled until the payer's keys have approved the new request and it has been submitted. It expires
    /// together with the other request, but not within a day.
    ///
    /// # Errors
    /// Fails as [`Self::request_payments`] does, and if all references are already paid or cancelled.
    pub async fn request_cancellation(&self, request: &PaymentRequest) -> Result<PaymentRequest, Error> {
        if request.is_cancellation() {
            return Err(Error::invalid("a cancellation cannot be cancelled. Its author can withdraw it"));
        }
        let standing = self.client.standing(request).await?;
        let mut terms = self.draft(request.payer(), DAY).await?;
        terms.expires_ms = terms.expires_ms.max(request.expires_ms());
        // Each part of the cancellation covers one part of the original. If that part is paid meanwhile, the others can
        // still be cancelled.
        for (references, states) in request.terms.references().into_iter().zip(&standing.progress.references)
        {
            let unused =
                references.into_iter().zip(states).filter(|(_, state)| **state == ReferenceState::Unused);
            terms.cancels.extend(List::new(unused.map(|(reference, _)| reference.clone()).collect()).ok());
        }
        if terms.cancels.is_empty() {
            let message = "there is nothing to cancel, because all references are already paid or cancelled";
            return Err(Error::refused("request_closed", message.to_owned()));
        }
        Box::pin(self.issue(terms)).await
    }

    /// Makes a request of this author void, without any approval. Its references stay free for a new request.
    ///
    /// Check the state in the result, because payments that were submitted first are still made.
    ///
    /// # Errors
    /// Fails if this account's first key is not the request's author, or as [`Self::send`] does. It is safe to repeat the call.
    pub async fn withdraw_request(&self, request: &PaymentRequest) -> Result<RequestReview, Error> {
        self.client.check_chain(request).await?;
        let terms = &request.terms;
        let is_author = self.author()?.public_key() == terms.author;
        let key = if is_author { self.carriers().await?.find(terms.carrier) } else { None };
        let Some(key) = key else {
            return Err(Error::invalid(format_args!(
                "only the request's author {} can withdraw it. The payer's keys can cancel it instead",
                signer_name(terms.author)
            )));
        };
        let Some(carrier) = self.client.state(state::Account::new(terms.carrier)).await?.value else {
            return Err(Error::new(ErrorKind::Unavailable, "the node's state is older than the request"));
        };
        // Earlier and later nonces belong to other requests.
        let nonces = carrier.nonce.max(terms.nonce).0..terms.nonce.0 + request.parts.len() as u64;
        Box::pin(self.use_up(&key, &carrier, nonces)).await?;
        self.client.review_request(request).await
    }

    /// Checks that a request is possible, and returns terms that still lack their content and their carrier.
    async fn draft(&self, payer: AccountId, lifetime: Duration) -> Result<Terms, Error> {
        let client = &self.client;
        let lifetime_ms = checked_lifetime_ms(lifetime)?;
        check_version_3("a payment request", client.proven_version().await?).map_err(Error::invalid)?;
        let found = client.payer(payer).await?;
        if fewest_keys(keys_of(payer, Some(&found.value)), found.value.threshold).is_none() {
            return Err(Error::invalid(TOO_MANY_KEYS));
        }
        let now_ms = client.0.host.unix_ms().max(found.timestamp_ms.0);
        let chain_id = client.chain_id().await?;
        Ok(Terms {
            chain_id,
            payer,
            author: self.author()?.public_key(),
            expires_ms: TimestampMs(now_ms.saturating_add(lifetime_ms)),
            carrier: AccountId::default(),
            nonce: Nonce::ZERO,
            payments: Vec::new(),
            cancels: Vec::new(),
        })
    }

    async fn issue(&self, terms: Terms) -> Result<PaymentRequest, Error> {
        let parts = terms.references().len();
        let (key, nonce) = self.reserve_carrier(parts, terms.expires_ms).await?;
        let terms = Terms { carrier: key.public().into(), nonce, ..terms };
        PaymentRequest::sign(terms, self.author()?, &key).await
    }
}
