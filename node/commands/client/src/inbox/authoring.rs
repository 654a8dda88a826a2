//! Creates, withdraws and cancels payment requests, which wait on a *board* until the paying account's keys approve them.
//!
//! Each payment has a *reference*, an idempotency key that the chain pays at most once. References that differ only in case or
//! Unicode form are *spellings* of each other, and `folded` makes them equal. A request's author can *withdraw* it alone. A
//! *cancellation* is another request, which uses up the references without paying.

use super::board::Board;
use super::handle::Inbox;
use super::reviewed::Reviewed;
use crate::error::{Error, reject};
use crate::links::name;
use crate::references::{check_spellings, folded};
use crate::sdk::{explain_refusal, run, signers};
use crate::session::Session;
use quorate_keys::OpenKey;
use quorate_platform::clock::now;
use quorate_rpc_client::types::state;
use quorate_sdk::Account;
use quorate_sdk::requests::{Payment, PaymentRequest, PaymentState, RequestReview};
use quorate_types::state::AccountKey;
use quorate_types::{AccountId, PublicKey};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// Returns the account of the first key, which is the author of new requests.
pub(super) fn author(session: &Session, keys: &Arc<[OpenKey]>) -> Result<Account, Error> {
    let Some(signer) = signers(keys).into_iter().next() else {
        return reject("the author's key is missing. Pass --key FILE");
    };
    session.chain_id(None, "the request")?;
    Ok(session.sdk()?.account(signer))
}

impl Inbox {
    /// Posts a request for payments, with the approvals of those `keys` that are the payer's. The first key is the author.
    /// If one of the keys has already requested the same payments, and that request expires no later than a new one would, it is
    /// used instead. Nothing is submitted.
    pub fn request(
        &self,
        keys: &Arc<[OpenKey]>,
        payer: AccountId,
        payments: Vec<Payment>,
        lifetime: Duration,
    ) -> Result<Reviewed, Error> {
        check_spellings(&self.session, payer, payments.iter().map(|payment| &payment.reference))?;
        let references = payments.iter().map(|payment| folded(&payment.reference)).collect();
        let exact: BTreeSet<_> = payments.iter().map(|payment| payment.reference.as_str()).collect();
        let shared = |other: &PaymentRequest| shared_reference(other, &references);
        let latest_ms = u128::from(now().0) + lifetime.as_millis();
        let mut earlier = None;
        let mut respelled = None;
        self.each_pending(payer, &|other| shared(other).is_some(), &mut |other| {
            // The keys approve an earlier request without asking the user, so one of them must have written it.
            let is_same = other.request.payments() == payments
                && is_author(keys, &other.request)
                && u128::from(other.review.expires_ms.0) <= latest_ms;
            if is_same && other.review.state.is_open() && earlier.is_none() {
                earlier = Some(other);
            } else if let Some(reference) = shared(&other.request) {
                // The chain would pay both spellings of a reference, so that is refused. It pays only one of two equal references,
                // so that is a warning. A request that the payer's keys have not approved may be a stranger's, and only causes a
                // warning too.
                let is_own = is_author(keys, &other.request) || other.review.weight > 0;
                let mut used = other.request.payments().iter().map(|payment| &payment.reference);
                match used.find(|used| !exact.contains(used.as_str()) && references.contains(&folded(used))) {
                    Some(used) if is_own => respelled = Some(shared_reference_warning(&other, used.as_str())),
                    _ => self.session.user.warn(&shared_reference_warning(&other, &reference)),
                }
            }
        })?;
        if let Some(rival) = respelled {
            return reject(format!(
                "nothing was requested, because a reference could be paid in two spellings. {rival}"
            ));
        }
        self.reuse_or_create(earlier, keys, |author| run(author.request_payments(payer, payments, lifetime)))
    }

    /// Posts a request that cancels the unused references of another, with the approvals of those `keys` that are the
    /// payer's. If the board has such a cancellation, that one is used instead. Nothing is submitted.
    pub fn request_cancellation(&self, keys: &Arc<[OpenKey]>, target: &Reviewed) -> Result<Reviewed, Error> {
        let unused = target.review.payments.iter();
        let unused =
            unused.filter(|payment| matches!(payment.state, PaymentState::Waiting | PaymentState::Unpaid));
        let references: BTreeSet<_> = unused.map(|payment| payment.reference.to_string()).collect();
        // On the chain's board, a stranger could post the cancellation, and withdraw it before it has its approvals.
        let is_public = matches!(self.board, Some(Board::Public));
        let is_same = |other: &PaymentRequest| {
            other.is_cancellation()
                && other.id() != target.review.id
                && other.expires_ms() >= target.review.expires_ms
                && (!is_public || is_author(keys, other))
                && references_of(other) == references
        };
        let mut earlier = None;
        self.each_pending(target.review.payer, &is_same, &mut |other| {
            if other.review.state.is_open() {
                earlier.get_or_insert(other);
            }
        })?;
        self.reuse_or_create(earlier, keys, |author| run(author.request_cancellation(&target.request)))
    }

    /// Makes a request void with the key of its author. Check the result, because a submission may have come first.
    pub fn withdraw(&self, keys: &Arc<[OpenKey]>, reviewed: Reviewed) -> Result<Reviewed, Error> {
        let review = run(author(&self.session, keys)?.withdraw_request(&reviewed.request))
            .map_err(explain_unconfirmed)?;
        Ok(Reviewed { review, ..reviewed })
    }

    /// Adds a warning to the review of an open request for each other request of the board that shares a reference.
    pub fn warn_of_shared_references(&self, reviewed: &mut Reviewed) -> Result<(), Error> {
        if !reviewed.review.state.is_open() {
            return Ok(());
        }
        let id = reviewed.review.id;
        let payer = reviewed.review.payer;
        let references = reviewed.request.references().into_iter().map(folded).collect();
        let shared =
            |other: &PaymentRequest| shared_reference(other, &references).filter(|_| other.id() != id);
        self.each_pending(payer, &|other| shared(other).is_some(), &mut |other| {
            reviewed
                .review
                .warnings
                .extend(shared(&other.request).map(|reference| shared_reference_warning(&other, &reference)));
        })
    }

    /// Approves the `earlier` request if there is one, and otherwise creates, approves and posts a new one.
    fn reuse_or_create(
        &self,
        earlier: Option<Reviewed>,
        keys: &Arc<[OpenKey]>,
        create: impl FnOnce(&Account) -> Result<PaymentRequest, Error>,
    ) -> Result<Reviewed, Error> {
        if let Some(earlier) = earlier {
            self.session.user.progress("the board already has this request, so no second one was created");
            return self.approve_if_possible(earlier, keys, false);
        }
        let author = author(&self.session, keys)?;
        check_sends_alone(&self.session, keys[0].public())?;
        let request = create(&author).map_err(explain_refusal)?;
        let posted =
            self.review(request.clone(), None).and_then(|new| self.approve_if_possible(new, keys, true));
        // A post that has failed may still have arrived, so the request is withdrawn. That also frees it from counting against the
        // author's limit on open requests.
        posted.map_err(|error| {
            let outcome = match run(author.withdraw_request(&request)) {
                Ok(review) if is_stopped(&review) => "The new request was withdrawn",
                _ => "The new request could not be withdrawn, so it may still be paid. Repeat the command, or run `quorate \
                      inbox cancel --all`",
            };
            Error::Usage(format!("{}. {outcome}", error.as_clause()))
        })
    }

    /// Adds the approvals of those `keys` that are the payer's, and saves the request if it has changed or is new.
    fn approve_if_possible(
        &self,
        reviewed: Reviewed,
        keys: &Arc<[OpenKey]>,
        is_new: bool,
    ) -> Result<Reviewed, Error> {
        let mut approvers = signers(keys);
        approvers.retain(|signer| reviewed.review.missing.contains(&signer.public_key()));
        for key in keys.iter().skip(1).filter(|key| !reviewed.is_approver(key.public())) {
            let key = name(key.public().into());
            self.session
                .user
                .warn(&format!("{key} did not approve, because it is not a key of the paying account"));
        }
        match approvers[..] {
            [] if is_new => self.save(reviewed, keys.first()),
            [] => Ok(reviewed),
            _ => self.approve(reviewed, &approvers, keys.first()),
        }
    }
}

/// Fails if a key has no account, or one that needs other keys, as it does once its owner has turned it into a multisig account.
fn check_sends_alone(session: &Session, key: PublicKey) -> Result<(), Error> {
    let Some(account) = session.find(state::Account::new(key.into()))? else {
        return reject(format!(
            "a new request or cancellation must be created by a key with an account of its own, but {} has none. Ask an admin \
             to register it, or ask a colleague who has an account. An existing request can be withdrawn by its author",
            name(key.into())
        ));
    };
    let is_enough =
        |listed: &AccountKey| listed.key == key && u32::from(listed.weight) >= u32::from(account.threshold);
    if account.keys.is_empty() || account.keys.iter().any(is_enough) {
        return Ok(());
    }
    reject(format!(
        "the first --key is the author, but it cannot send alone from its own account {}. Put a key with an ordinary account \
         first, and repeat --key for the keys that approve",
        name(key.into())
    ))
}

/// Replaces the advice in the error about an unknown outcome, because a withdrawal is safe to repeat, unlike a payment.
pub(super) fn explain_unconfirmed(error: Error) -> Error {
    match error {
        Error::Unknown { source, .. } => Error::Usage(format!(
            "the withdrawal is not confirmed, so the payments may still be made: {}. Repeat the command, with another node if \
             necessary",
            source.as_clause()
        )),
        error => error,
    }
}

fn shared_reference(request: &PaymentRequest, folded_references: &BTreeSet<String>) -> Option<String> {
    let shared = request.references().into_iter().find(|one| folded_references.contains(&folded(one)));
    shared.map(ToString::to_string)
}

fn shared_reference_warning(other: &Reviewed, reference: &str) -> String {
    let action = if other.review.is_cancellation { "cancel" } else { "pay" };
    format!(
        "Another request would {action} the reference \"{reference}\". Compare it: quorate inbox show {}",
        other.short_id()
    )
}

fn is_author(keys: &[OpenKey], request: &PaymentRequest) -> bool {
    keys.iter().any(|key| key.public() == request.author())
}

/// Checks that nothing of a request has taken effect or still can.
fn is_stopped(review: &RequestReview) -> bool {
    review.payments.iter().all(|payment| payment.state == PaymentState::Unpaid)
}

fn references_of(request: &PaymentRequest) -> BTreeSet<String> {
    request.references().into_iter().map(ToString::to_string).collect()
}
