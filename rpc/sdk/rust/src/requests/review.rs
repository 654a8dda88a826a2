//! Describes a payment request and its state in words. Every word comes from the signed terms or from the chain's state. A
//! request's transactions are its *parts*, and a payment's *reference* is its idempotency key.

use super::file::{Decline, PaymentRequest};
use super::payment::ReferenceState;
use super::standing::{RequestState, Standing, TOO_MANY_KEYS, fewest_keys};
use super::terms::totals;
use super::wording::{Labels, PaymentReview, PaymentState, Total, counted, rows, summary};
use crate::client::Client;
use crate::consent_policy::Consent;
use crate::error::{Error, cause_of};
use quorate_rpc_types::At;
use quorate_rpc_types::block::{Outcome, ReceiptView, Tx};
use quorate_rpc_types::similar_payments::Spelling;
use quorate_rpc_types::status::TxState;
use quorate_types::state::AccountStatus;
use quorate_types::{AccountId, AssetId, Digest, Height, PublicKey, TimestampMs};
use serde::Serialize;

/// A payment request in words, with its approvals and its state on the chain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct RequestReview {
    /// The request's id.
    pub id: Digest,
    /// The request's state.
    pub state: RequestState,
    /// Whether the request cancels its references instead of paying them.
    pub is_cancellation: bool,
    /// The account that pays.
    pub payer: AccountId,
    /// The key that created the request.
    pub author: PublicKey,
    /// The block time from which the request can no longer take effect, in Unix milliseconds.
    pub expires_ms: TimestampMs,
    /// Whether an open request has expired by this machine's clock. Only a later block can prove that.
    pub is_overdue: bool,
    /// Sentences with the number of payments, the total of each asset, the author, the expiry and the outcome.
    pub summary: Vec<String>,
    /// The total of each asset. A cancellation has none.
    pub totals: Vec<Total>,
    /// The payments, or the references to cancel, in order.
    pub payments: Vec<PaymentReview>,
    /// The total weight of the keys in `signed`.
    pub weight: u32,
    /// The weight that the payer needs.
    pub threshold: u16,
    /// The payer's keys that have approved.
    pub signed: Vec<PublicKey>,
    /// The payer's other keys, including those that have declined.
    pub missing: Vec<PublicKey>,
    /// The declines by keys in `missing`.
    pub declined: Vec<Decline>,
    /// The number of signatures that an approval takes. A passkey or a wallet asks for each one.
    pub signatures_per_approval: usize,
    /// Obstacles, risks and causes of failure, each with the next step.
    pub warnings: Vec<String>,
    /// Whether the state was verified against the genesis document.
    pub verified: bool,
    /// The height of the block that the state refers to.
    pub height: Height,
    /// The timestamp of the block that the state refers to, in Unix milliseconds. A node can hide later blocks.
    pub timestamp_ms: TimestampMs,
}

impl RequestReview {
    fn count(&self, state: PaymentState) -> usize {
        self.payments.iter().filter(|payment| payment.state == state).count()
    }

    /// Adds the numbers of payments in each state, unless all are waiting, and says what to do about them.
    fn add_outcome(&mut self) {
        let waiting = self.count(PaymentState::Waiting);
        let unpaid = self.count(PaymentState::Unpaid);
        if waiting == self.payments.len() {
            return;
        }
        let counts = [
            (self.count(PaymentState::Paid), "paid"),
            (self.count(PaymentState::Cancelled), "cancelled"),
            (self.count(PaymentState::Conflict), "with a reference that another payment has used"),
            (unpaid, if self.is_cancellation { "not cancelled" } else { "not paid" }),
            (waiting, "waiting"),
        ];
        let counts: Vec<_> = counts
            .iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, words)| format!("{count} {words}"))
            .collect();
        self.summary.push(format!("Outcome: {}.", counts.join(", ")));
        if unpaid > 0 && !matches!(self.state, RequestState::Withdrawn | RequestState::Expired) {
            let verb = if self.is_cancellation { "cancel" } else { "pay" };
            self.warnings.push(format!(
                "This request can no longer {verb} {}. Create a new request with the same references for the rest.",
                counted(unpaid, "unused reference")
            ));
        }
        if waiting > 0 && !self.state.is_open() {
            self.warnings.push(format!(
                "Anybody with a fully approved copy can still make {}. Withdraw this request, and request them again if they \
                 are still due.",
                counted(waiting, "payment")
            ));
        }
    }
}

/// Names the payment and the cause in the receipt of a part that has failed.
pub(super) fn failure(request: &PaymentRequest, part: usize, receipt: &ReceiptView) -> String {
    let cause = cause_of(&request.parts[part].body.instructions, receipt);
    match receipt.instruction.and_then(|step| request.terms.reference_at(part, step.into())) {
        Some(reference) => format!("{cause} (reference \"{reference}\")"),
        None => cause,
    }
}

impl RequestReview {
    /// Checks that the request has taken effect completely.
    ///
    /// # Errors
    /// Fails with the reason `not_carried_out`.
    pub fn check_done(&self) -> Result<(), Error> {
        let wanted = if self.is_cancellation { RequestState::Cancelled } else { RequestState::Paid };
        if self.state == wanted {
            return Ok(());
        }
        let message = format!(
            "the request did not take effect completely. Its state is: {}. Its review shows the state of each payment",
            self.state
        );
        Err(Error::refused("not_carried_out", message))
    }
}

impl Client {
    /// Describes a payment request for its approvers, and reports its state.
    ///
    /// The payments come from the same bytes that [`Self::approve_request`] signs. Symbols, decimals, keys and states come
    /// from the chain, and are verified if the client has a genesis document.
    ///
    /// # Errors
    /// Fails if the request is for another chain, if the payer does not exist, or if no node gives a valid response.
    pub async fn review_request(&self, request: &PaymentRequest) -> Result<RequestReview, Error> {
        let standing = self.standing(request).await?;
        Box::pin(self.review_with(request, &standing)).await
    }

    pub(super) async fn review_with(
        &self,
        request: &PaymentRequest,
        standing: &Standing,
    ) -> Result<RequestReview, Error> {
        let labels = self.labels_of(request).await?;
        let missing: Vec<_> = standing.missing.iter().map(|listed| listed.key).collect();
        let mut review = RequestReview {
            id: request.id(),
            state: standing.state,
            is_cancellation: request.is_cancellation(),
            payer: request.payer(),
            author: request.author(),
            expires_ms: request.expires_ms(),
            is_overdue: standing.state.is_open() && self.is_overdue(request),
            summary: summary(request, standing, &labels)?,
            totals: totals(request.payments())?
                .into_iter()
                .map(|(asset, total)| labels.total(asset, total))
                .collect(),
            payments: rows(request, standing, &labels),
            weight: standing.signed.iter().map(|listed| u32::from(listed.weight)).sum(),
            threshold: standing.payer.threshold,
            signed: standing.signed.iter().map(|listed| listed.key).collect(),
            declined: missing.iter().filter_map(|key| request.decline_of(*key)).collect(),
            missing,
            signatures_per_approval: request.parts.len() - standing.progress.used_parts,
            warnings: Vec::new(),
            verified: self.is_verifying(),
            height: standing.height,
            timestamp_ms: standing.timestamp_ms,
        };
        if review.state.is_open() {
            review.warnings = self.approver_warnings(request, standing, &labels).await?;
        }
        self.explain_used_nonce(request, standing, &mut review).await;
        review.add_outcome();
        Ok(review)
    }

    pub(super) fn is_overdue(&self, request: &PaymentRequest) -> bool {
        self.0.host.unix_ms() >= request.expires_ms().0
    }

    pub(super) async fn labels_of(&self, request: &PaymentRequest) -> Result<Labels, Error> {
        let issued = totals(request.payments())?.into_keys().filter(|asset| *asset != AssetId::NATIVE);
        Ok(Labels(
            self.labels(issued.collect()).await?.into_iter().map(|label| (label.id(), label)).collect(),
        ))
    }

    /// Returns the warnings for the approvers of an open request.
    async fn approver_warnings(
        &self,
        request: &PaymentRequest,
        standing: &Standing,
        labels: &Labels,
    ) -> Result<Vec<String>, Error> {
        let payer = &standing.payer;
        let mut warnings = Vec::new();
        if self.is_overdue(request) {
            warnings.push(
                "By this machine's clock, the request has expired. The next block will confirm that."
                    .to_owned(),
            );
        }
        if payer.status != AccountStatus::Active || !payer.roles.transact() {
            warnings
                .push("The paying account cannot send transactions at present. Ask its admin.".to_owned());
        }
        if !standing.is_sendable {
            warnings.push(
                "The request cannot be submitted in this node's state. If the node is up to date, ask the author for a new \
                 request."
                    .to_owned(),
            );
        }
        if fewest_keys([&standing.signed[..], &standing.missing[..]].concat(), payer.threshold).is_none() {
            warnings.push(format!("The request cannot be submitted, because {TOO_MANY_KEYS}."));
        }
        for (asset, amount) in standing.shortfalls(request)? {
            let amount = labels.with_issuer(asset, amount);
            warnings
                .push(format!("The payer lacks {amount}. Fund the account before the request is submitted."));
        }
        for asset in totals(request.payments())?.into_keys() {
            match labels.0.get(&asset) {
                Some(label) => warnings.extend(self.look_alike_warning(label).await?),
                None if asset == AssetId::NATIVE => {}
                None => warnings.push(format!("The symbol and issuer of the asset {asset} are unknown.")),
            }
        }
        let remaining = request.terms.payments_from(standing.progress.used_parts);
        let references: Vec<_> = remaining.iter().map(|payment| payment.reference.clone()).collect();
        match self.used_spellings(payer.address, &references).await {
            Ok(spellings) => warnings.extend(spellings.first().map(|Spelling { used, .. }| {
                format!("A reference of this request was already used as \"{used}\". Check that the payment is not made twice.")
            })),
            Err(error) => warnings.push(format!("Other spellings of the references cannot be checked: {error}.")),
        }
        if let Some(organisation) = self.awaiting_consent(payer, At::Latest).await? {
            warnings.push(Consent::describe(payer.address, organisation));
        }
        Ok(warnings)
    }

    /// Finds the first part whose nonce is used although its references are not, and reports whether it failed, expired or
    /// was withdrawn. The review stays as it is if no node can tell.
    async fn explain_used_nonce(
        &self,
        request: &PaymentRequest,
        standing: &Standing,
        review: &mut RequestReview,
    ) {
        // `standing` compares the request with the chain's state. `used_parts` counts the first parts, whose nonces are used.
        let progress = &standing.progress;
        let used = &progress.references[..progress.used_parts];
        let Some(part) = used.iter().position(|states| states.contains(&ReferenceState::Unused)) else {
            return;
        };
        let Ok(transaction) = request.transaction(part, &[]) else { return };
        let Ok(status) = self.status_of(&transaction).await else { return };
        let winner = status.replaced_by.filter(|_| status.status == TxState::Never);
        let own = status.committed.filter(|_| status.status == TxState::Committed);
        let Some(id) = own.as_ref().map(|own| own.id).or(winner) else { return };
        let is_late = progress.is_expired
            && self
                .block(Tx { id, prove: true })
                .await
                .is_ok_and(|found| found.timestamp_ms >= request.expires_ms());
        let has_no_effect = review.count(PaymentState::Unpaid) == review.payments.len();
        match own {
            _ if is_late && has_no_effect => review.state = RequestState::Expired,
            Some(own) if own.receipt.status == Outcome::Failed => {
                review
                    .warnings
                    .push(format!("Transaction {id} failed: {}.", failure(request, part, &own.receipt)));
            }
            None if has_no_effect => review.state = RequestState::Withdrawn,
            _ => {}
        }
    }
}
