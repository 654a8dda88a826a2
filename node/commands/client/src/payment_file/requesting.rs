//! Sends the unpaid rows of a payment file for approval as one payment request, and follows the requests of earlier runs.
//!
//! Requests wait on a *board*, which is a shared directory, a server or the chain. A row is matched with a request by its
//! *reference* (idempotency key), which is `folded` so that letter case and Unicode form do not matter.

use super::file::{Outcome, PaymentFile, Problem};
use super::text::excerpt;
use crate::error::Error;
use crate::inbox::{Board, Inbox, Reviewed};
use crate::links::name;
use crate::references::folded;
use crate::session::Session;
use quorate_keys::OpenKey;
use quorate_sdk::requests::{Payment, PaymentRequest, PaymentState, REQUEST_PAYMENTS_MAX, RequestState};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

/// A board, and its requests that have rows of one payment file.
pub(crate) struct Requests {
    inbox: Inbox,
    /// Each request, and whether the file has all its payments. Only then may this file's run submit it.
    found: Vec<(Reviewed, bool)>,
}

impl Requests {
    /// Returns the requests with their latest known states.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Reviewed> {
        self.found.iter().map(|(reviewed, _)| reviewed)
    }

    /// Checks whether a request has its approvals, so that [`PaymentFile::request`] would submit it.
    pub(crate) fn has_approved(&self) -> bool {
        self.found.iter().any(is_ready)
    }
}

fn is_ready((reviewed, is_whole): &(Reviewed, bool)) -> bool {
    *is_whole && reviewed.review.state == RequestState::Approved
}

impl PaymentFile {
    /// Finds the rows that already wait in a request. A row that differs from its request is a problem. Call this before
    /// [`Self::check`].
    pub(crate) fn find_requests(
        &mut self,
        session: &Session,
        board: Board,
        keys: &[OpenKey],
    ) -> Result<Requests, Error> {
        let is_public = matches!(board, Board::Public);
        let inbox = Inbox::new(session.clone(), Some(board), Some(self.payer));
        let mut found = Vec::new();
        let references: BTreeSet<_> = self.rows.iter().map(|row| row.payment.reference.clone()).collect();
        let folded_references: BTreeSet<_> = references.iter().map(folded).collect();
        let shares_a_row = |request: &PaymentRequest| {
            request.payments().iter().any(|payment| folded_references.contains(&folded(&payment.reference)))
        };
        inbox.each_pending(self.payer, &shares_a_row, &mut |reviewed| {
            let author = reviewed.review.author;
            // Anybody can post on the chain's board, and a stranger's request must not hold up the file.
            if is_public && !reviewed.is_approver(author) && keys.iter().all(|key| key.public() != author) {
                return;
            }
            let payments = reviewed.request.payments().iter();
            let others = payments.filter(|payment| !references.contains(&payment.reference)).count();
            if others > 0 {
                self.warnings.push(format!(
                    "the request {} also has {others} payments that this file lacks, so this command does not submit it",
                    reviewed.short_id()
                ));
            }
            let request = (reviewed, others == 0);
            self.follow(&request.0, is_ready(&request));
            found.push(request);
        })?;
        found.sort_by_key(|(reviewed, _)| (reviewed.review.expires_ms, reviewed.review.id));
        Ok(Requests { inbox, found })
    }

    /// Updates the open rows from a request's state. `is_ready` says that this run is going to submit the request.
    fn follow(&mut self, reviewed: &Reviewed, is_ready: bool) {
        let id = reviewed.short_id();
        let review = &reviewed.review;
        let payments = reviewed.request.payments().iter().zip(&review.payments);
        let payments: BTreeMap<_, _> =
            payments.map(|(payment, shown)| (folded(&payment.reference), (payment, shown.state))).collect();
        for row in &mut self.rows {
            let Some((payment, state)) = payments.get(&folded(&row.payment.reference)) else { continue };
            // The row was assigned to this same request earlier.
            let is_held =
                matches!(&row.outcome, Outcome::Requested(own) | Outcome::Approved(own) if *own == id);
            match state {
                // Even a request that is no longer open may have a fully approved copy.
                PaymentState::Waiting if **payment != row.payment => {
                    self.problems.push(Problem::new(row.number, changed(payment, reviewed)));
                }
                PaymentState::Waiting if is_ready => row.outcome = Outcome::Approved(id.clone()),
                PaymentState::Waiting if review.state.is_open() && (row.is_due() || is_held) => {
                    row.outcome = Outcome::Requested(id.clone());
                }
                PaymentState::Waiting | PaymentState::Unpaid if is_held => row.outcome = Outcome::Unpaid,
                _ => {}
            }
        }
    }

    /// Posts a request for the due rows, and submits the file's requests that have enough approvals. It first writes a `result`
    /// file as [`Self::pay`] does. The outcomes are kept if it fails.
    pub(crate) fn request(
        &mut self,
        requests: &mut Requests,
        keys: &Arc<[OpenKey]>,
        lifetime: Duration,
        result: &Path,
    ) -> Result<(), Error> {
        self.check_payable()?;
        self.write_result_before_sending(result)?;
        let due = self.rows.iter().filter(|row| row.is_due());
        let payments: Vec<_> = due.map(|row| row.payment.clone()).collect();
        if !payments.is_empty() {
            let sdk = requests.inbox.session.sdk()?;
            // `Self::check` has already checked the payees, so the SDK must not refuse new accounts again.
            payments.iter().for_each(|payment| sdk.trust_payee(payment.to));
            let reviewed = requests.inbox.request(keys, self.payer, payments, lifetime)?;
            self.follow(&reviewed, reviewed.review.state == RequestState::Approved);
            requests.found.push((reviewed, true));
        }
        for (reviewed, _) in requests.found.iter_mut().filter(|request| is_ready(request)) {
            requests.inbox.session.user.progress(&format!("submitting the request {}", reviewed.short_id()));
            *reviewed = requests.inbox.submit(reviewed.clone())?;
            self.follow(reviewed, false);
            self.read_history(&requests.inbox.session)?;
        }
        Ok(())
    }

    /// Adds a problem if the due rows do not fit into one request. Call this after [`Self::check`].
    pub(crate) fn check_request_size(&mut self) {
        if self.due() > REQUEST_PAYMENTS_MAX {
            let message =
                format!("a payment request has at most {REQUEST_PAYMENTS_MAX} payments. Split the file");
            self.problems.push(Problem::of_file(message));
        }
    }
}

fn changed(payment: &Payment, reviewed: &Reviewed) -> String {
    format!(
        "the reference {} is in the request {id} with another spelling, address, amount, asset or memo. Restore the row, or let the \
         request's author {} withdraw it with: quorate inbox cancel {id}. With any other key, that command proposes to block \
         the references for ever",
        excerpt(&payment.reference.to_string()),
        name(reviewed.review.author.into()),
        id = reviewed.short_id(),
    )
}
