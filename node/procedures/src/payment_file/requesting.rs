//! Sends the unpaid rows for approval as one payment request, and follows the requests of earlier runs.

use super::cells::excerpt;
use super::{Outcome, PaymentFile, Problem};
use crate::error::Error;
use crate::inbox::{Board, Inbox, Reviewed, Selection, Wanted};
use crate::session::Session;
use quorate_keys::OpenKey;
use quorate_sdk::requests::{Payment, PaymentState, REQUEST_PAYMENTS_MAX, RequestState};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

/// A board, and its requests that have rows of one payment file.
pub struct Requests<'a> {
    session: &'a Session,
    inbox: Inbox<'a>,
    /// Each request, and whether the file has all its payments. Only then may this file's run submit it.
    found: Vec<(Reviewed, bool)>,
}

impl Requests<'_> {
    /// Returns the requests with their latest known states.
    pub fn iter(&self) -> impl Iterator<Item = &Reviewed> {
        self.found.iter().map(|(reviewed, _)| reviewed)
    }

    /// Checks whether a request has its approvals, so that [`PaymentFile::request`] would submit it.
    pub fn has_approved(&self) -> bool {
        self.found.iter().any(is_ready)
    }
}

fn is_ready((reviewed, is_whole): &(Reviewed, bool)) -> bool {
    *is_whole && reviewed.review.state == RequestState::Approved
}

impl PaymentFile {
    /// Finds the rows that already wait in a request. A row that differs from its request is a problem. Call this before
    /// [`Self::check`].
    pub fn find_requests<'a>(
        &mut self,
        session: &'a Session,
        board: Board,
        keys: &[OpenKey],
    ) -> Result<Requests<'a>, Error> {
        let is_public = matches!(board, Board::Public);
        let (inbox, mut found) = (Inbox::new(session, Some(board), Some(self.payer)), Vec::new());
        for review in inbox.list(Selection::default())?.requests {
            let mut known =
                review.signed.iter().chain(&review.missing).copied().chain(keys.iter().map(OpenKey::public));
            // Anybody can post on the chain's board, and a stranger's request must not hold up the file.
            if review.is_cancellation || (is_public && !known.any(|key| key == review.author)) {
                continue;
            }
            let Some(reviewed) = inbox.find(&Wanted::Id(review.id.to_string()))? else { continue };
            let (shared, all) = (self.follow(&reviewed), reviewed.request.payments().len());
            if (1..all).contains(&shared) {
                let (id, others) = (reviewed.short_id(), all - shared);
                self.warnings
                    .push(format!("the request {id} also has {others} payments that this file lacks"));
            }
            if shared > 0 {
                found.push((reviewed, shared == all));
            }
        }
        Ok(Requests { session, inbox, found })
    }

    /// Updates the open rows from a request's state, and returns the number of references that the two share.
    fn follow(&mut self, reviewed: &Reviewed) -> usize {
        let (id, states) =
            (reviewed.short_id(), reviewed.review.payments.iter().map(|payment| payment.state));
        let payments = reviewed.request.payments().iter().zip(states);
        let payments: BTreeMap<_, _> =
            payments.map(|(payment, state)| (&payment.reference, (payment, state))).collect();
        let mut shared = 0;
        for row in &mut self.rows {
            let Some((payment, state)) = payments.get(&row.payment.reference) else { continue };
            shared += 1;
            match state {
                PaymentState::Waiting if **payment == row.payment => {
                    row.outcome = Outcome::Requested(id.clone())
                }
                PaymentState::Waiting => self.problems.push(Problem::new(row.number, changed(payment, &id))),
                PaymentState::Unpaid if row.outcome == Outcome::Requested(id.clone()) => {
                    row.outcome = Outcome::Unpaid
                }
                _ => {}
            }
        }
        shared
    }

    /// Posts a request for the due rows, and submits the file's requests that have enough approvals. It first writes a `result`
    /// file as [`Self::pay`] does. The outcomes are kept if it fails.
    pub fn request(
        &mut self,
        requests: &mut Requests<'_>,
        keys: &Arc<[OpenKey]>,
        lifetime: Duration,
        result: &Path,
    ) -> Result<(), Error> {
        self.check_payable()?;
        self.write_result_before_sending(result)?;
        let due = self.rows.iter().filter(|row| row.is_due());
        let payments: Vec<_> = due.map(|row| row.payment.clone()).collect();
        if !payments.is_empty() {
            let reviewed = requests.inbox.request(keys, self.payer, payments, lifetime)?;
            self.follow(&reviewed);
            requests.found.push((reviewed, true));
        }
        for (reviewed, _) in requests.found.iter_mut().filter(|request| is_ready(request)) {
            requests.session.user.progress(&format!("submitting the request {}", reviewed.short_id()));
            *reviewed = requests.inbox.submit(reviewed.clone())?;
            self.follow(reviewed);
            self.read_history(requests.session)?;
        }
        Ok(())
    }

    /// Adds a problem if the due rows do not fit into one request.
    pub(super) fn check_request_size(&mut self) {
        if self.due() > REQUEST_PAYMENTS_MAX {
            let message =
                format!("a payment request has at most {REQUEST_PAYMENTS_MAX} payments. Split the file");
            self.problems.push(Problem::of_file(message));
        }
    }
}

fn changed(payment: &Payment, id: &str) -> String {
    format!(
        "the reference {} waits for approval with another address, amount, asset or memo. Restore the row, or first run: \
         quorate inbox cancel {id}",
        excerpt(&payment.reference.to_string())
    )
}
