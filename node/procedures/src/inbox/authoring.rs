//! Creates, withdraws and cancels requests.

use super::board::{Board, Search};
use super::{Inbox, Reviewed, short_id};
use crate::error::{Error, reject};
use crate::links::name;
use crate::sdk::{run, signers};
use crate::session::Session;
use crate::tx::check_consent;
use quorate_inbox::Shelf;
use quorate_keys::OpenKey;
use quorate_rpc_client::types::state;
use quorate_sdk::Account;
use quorate_sdk::requests::{Payment, PaymentRequest, PaymentState};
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

impl Inbox<'_> {
    /// Posts a request for payments, with the approvals of those `keys` that are the payer's. The first key is the author.
    /// If the board has an open request for the same payments, that one is used instead. Nothing is submitted.
    pub fn request(
        &self,
        keys: &Arc<[OpenKey]>,
        payer: AccountId,
        payments: Vec<Payment>,
        lifetime: Duration,
    ) -> Result<Reviewed, Error> {
        let references = payments.iter().map(|payment| payment.reference.to_string()).collect();
        let earlier = self.earlier(keys, payer, &references, &|other| other.payments() == payments)?;
        self.reuse_or_create(earlier, keys, |author| run(author.request_payments(payer, payments, lifetime)))
    }

    /// Posts a request that cancels the unused references of another, in the way of [`Self::request`].
    pub fn request_cancellation(&self, keys: &Arc<[OpenKey]>, target: &Reviewed) -> Result<Reviewed, Error> {
        let unused = target.review.payments.iter();
        let unused =
            unused.filter(|payment| matches!(payment.state, PaymentState::Waiting | PaymentState::Unpaid));
        let references: BTreeSet<_> = unused.map(|payment| payment.reference.to_string()).collect();
        let is_same = |other: &PaymentRequest| {
            other.id() != target.review.id && other.is_cancellation() && references_of(other) == references
        };
        // The target itself shares the references, so nothing is reported as an overlap.
        let earlier = self.earlier(keys, target.review.payer, &BTreeSet::new(), &is_same)?;
        self.reuse_or_create(earlier, keys, |author| run(author.request_cancellation(&target.request)))
    }

    /// Makes a request void with the key of its author. Check the result, because a submission may have come first.
    pub fn withdraw(&self, keys: &Arc<[OpenKey]>, reviewed: Reviewed) -> Result<Reviewed, Error> {
        let review = run(author(self.session, keys)?.withdraw_request(&reviewed.request))?;
        Ok(Reviewed { review, ..reviewed })
    }

    /// Returns an open request of the board that `is_same` accepts. It warns of other open requests with one of `references`.
    fn earlier(
        &self,
        keys: &[OpenKey],
        payer: AccountId,
        references: &BTreeSet<String>,
        is_same: &dyn Fn(&PaymentRequest) -> bool,
    ) -> Result<Option<Reviewed>, Error> {
        let Some(board) = &self.board else { return Ok(None) };
        let mut found = None;
        board.each(self.session, &Search { shelf: Shelf::Open, prefix: "", payer: Some(payer) }, &mut |request| {
            let (is_same, shared) = (is_same(&request), references_of(&request).intersection(references).next().cloned());
            if found.is_some() || (!is_same && shared.is_none()) {
                return Ok(());
            }
            let review = self.review_or_warn(&request)?;
            let Some(review) = review.filter(|review| review.state.is_open() && !review.is_overdue) else {
                return Ok(());
            };
            let other = Reviewed { request, review, file: None };
            // A stranger could copy the payments to the chain's board, and withdraw the copy once it has its approvals.
            let is_known = other.is_approver(other.review.author) || keys.iter().any(|key| key.public() == other.review.author);
            if is_same && (is_known || !matches!(board, Board::Public)) {
                found = Some(other);
            } else if let Some(reference) = shared {
                self.session.user.warn(&format!(
                    "the open request {} also has the reference \"{reference}\". Only the first to be submitted can use it",
                    short_id(other.review.id)
                ));
            }
            Ok(())
        })?;
        Ok(found)
    }

    fn reuse_or_create(
        &self,
        earlier: Option<Reviewed>,
        keys: &Arc<[OpenKey]>,
        create: impl FnOnce(&Account) -> Result<PaymentRequest, Error>,
    ) -> Result<Reviewed, Error> {
        let is_new = earlier.is_none();
        let reviewed = if let Some(earlier) = earlier {
            self.session.user.progress("the board already has this request, so no second one was created");
            earlier
        } else {
            let author = author(self.session, keys)?;
            check_sends_alone(self.session, keys[0].public())?;
            check_consent(self.session, [author.address()], &[keys[0].public()])?;
            self.review(create(&author)?, None)?
        };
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
            _ => self.approve_with(reviewed, &approvers, keys.first()),
        }
    }
}

/// Fails if a key's own account needs other keys, as it does once its owner has turned it into a multisig account.
fn check_sends_alone(session: &Session, key: PublicKey) -> Result<(), Error> {
    let Some(account) = session.find(state::Account::new(key.into()))? else { return Ok(()) };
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

fn references_of(request: &PaymentRequest) -> BTreeSet<String> {
    request.references().into_iter().map(ToString::to_string).collect()
}
