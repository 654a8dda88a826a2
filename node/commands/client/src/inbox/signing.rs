//! Approves, declines, saves and submits a payment request. It is saved to its file and to the *board* where approvers find it.

use super::handle::Inbox;
use super::reading::write_file;
use super::reviewed::Reviewed;
use crate::error::{Error, reject};
use crate::references::check_spellings;
use crate::sdk::{run, signers};
use quorate_keys::OpenKey;
use quorate_sdk::Signer;
use quorate_types::PublicKey;
use std::sync::Arc;

impl Reviewed {
    /// Checks whether a key is one of the payer's.
    pub fn is_approver(&self, key: PublicKey) -> bool {
        self.review.signed.contains(&key) || self.review.missing.contains(&key)
    }

    /// Fails unless the request has taken effect completely.
    pub fn check_done(&self) -> Result<(), Error> {
        let advice = |error| Error::Usage(format!("{error}: quorate inbox show {}", self.short_id()));
        self.review.check_done().map_err(advice)
    }
}

impl Inbox {
    /// Adds the approvals of `signers` to the reviewed request, and passes it to [`Self::save`]. Nothing is submitted.
    pub(super) fn approve(
        &self,
        mut reviewed: Reviewed,
        signers: &[Arc<dyn Signer>],
        poster: Option<&OpenKey>,
    ) -> Result<Reviewed, Error> {
        self.check_spellings(&reviewed)?;
        for signer in signers {
            run(self.session.sdk()?.approve_request(&mut reviewed.request, &**signer))?;
        }
        self.save(reviewed, poster)
    }

    /// Fails if a reference (idempotency key) of an open request has meanwhile been paid in another letter case or Unicode form.
    pub fn check_spellings(&self, reviewed: &Reviewed) -> Result<(), Error> {
        let payments = reviewed.request.payments().iter().filter(|_| reviewed.review.state.is_open());
        check_spellings(&self.session, reviewed.request.payer(), payments.map(|payment| &payment.reference))
    }

    /// Adds the declines of `keys` to the reviewed request and saves them.
    pub fn decline(
        &self,
        mut reviewed: Reviewed,
        keys: &Arc<[OpenKey]>,
        reason: &str,
    ) -> Result<Reviewed, Error> {
        for signer in signers(keys) {
            run(self.session.sdk()?.decline_request(&mut reviewed.request, &*signer, reason))?;
        }
        self.save(reviewed, keys.first())
    }

    /// Writes a request to its file and to the board, and returns it with the signatures that others have added meanwhile.
    /// Only the chain's board needs a `poster`.
    pub fn save(&self, reviewed: Reviewed, poster: Option<&OpenKey>) -> Result<Reviewed, Error> {
        let Reviewed { request, file, .. } = reviewed;
        if let Some(path) = &file {
            write_file(path, request.clone())?;
        }
        if let Some(board) = &self.board {
            board.post(&self.session, &request, poster)?;
        }
        // Of two approvers who sign at the same time, at least one sees both signatures here, and can submit.
        self.refresh(request, file)
    }

    /// Submits an approved request, and returns its new state, which `Reviewed::check_done` checks. It is safe to repeat.
    pub fn submit(&self, reviewed: Reviewed) -> Result<Reviewed, Error> {
        self.check_spellings(&reviewed)?;
        match run(self.session.sdk()?.submit_request(&reviewed.request)) {
            Ok(review) => Ok(Reviewed { review, ..reviewed }),
            Err(Error::Sdk(error)) if error.reason() == Some("not_carried_out") => {
                self.review(reviewed.request, reviewed.file)
            }
            // The usual advice, not to repeat the command, does not apply to a request.
            Err(Error::Unknown { source, .. }) => reject(format!(
                "cannot tell whether the request was carried out: {}. It is safe to repeat: quorate inbox submit {}",
                source.as_clause(),
                reviewed.short_id()
            )),
            Err(error) => Err(error),
        }
    }
}
