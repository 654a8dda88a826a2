//! Finds and lists payment requests, in files and on the *board* where they wait for approvals. A request's *review* is the SDK's
//! description of it, with its approvals and its state on the chain.

use super::board::{Search, keys_source};
use super::handle::Inbox;
use super::reviewed::{Reviewed, SHORT_ID_DIGITS, is_finished, short_id};
use crate::error::{Error, reject};
use crate::sdk::run;
use quorate_inbox::{BoardSection, REQUEST_FILE, merge_copy};
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_bytes, write_output};
use quorate_sdk::ErrorKind;
use quorate_sdk::requests::{PaymentRequest, RequestReview, RequestState};
use quorate_types::{AccountId, PublicKey};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::str::FromStr;

/// A request as the user names it.
#[derive(Clone, Debug)]
pub enum RequestName {
    /// The start of the id, with at least [`SHORT_ID_DIGITS`] lower-case hex digits.
    Id(String),
    /// A request file.
    File(PathBuf),
}

impl FromStr for RequestName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if !text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Ok(Self::File(text.into()));
        }
        if (SHORT_ID_DIGITS..=64).contains(&text.len()) {
            return Ok(Self::Id(text.to_ascii_lowercase()));
        }
        Err(format!(
            "an id has {SHORT_ID_DIGITS} to 64 digits. Copy the whole id from `quorate inbox list`. If you meant a file, put \
             ./ before its name"
        ))
    }
}

/// The requests to list.
#[derive(Clone, Copy, Debug, Default)]
pub struct Selection {
    /// Only the requests that await this key. With `all`, those that it has created or can sign.
    pub key: Option<PublicKey>,
    /// Whether finished requests are included.
    pub all: bool,
}

impl Selection {
    fn includes(&self, review: &RequestReview) -> bool {
        let Some(key) = self.key else { return self.all || is_pending(review) };
        let has_signed = review.signed.contains(&key);
        let is_approver = has_signed || review.missing.contains(&key);
        if self.all {
            return is_approver || review.author == key;
        }
        let has_declined = review.declined.iter().any(|decline| decline.key == key);
        // A request with enough approvals still waits for somebody to submit it.
        let needs_action = review.state == RequestState::Approved || (review.state.is_open() && !has_signed);
        is_approver && !has_declined && needs_action && is_pending(review)
    }
}

fn is_pending(review: &RequestReview) -> bool {
    !is_finished(review) && !review.is_overdue
}

/// The selected requests of a board.
#[derive(Debug, Default)]
pub struct Listing {
    /// The requests, starting with the one that expires first. A request with several payments has only its summary.
    pub requests: Vec<RequestReview>,
    /// The number of unfinished requests that were not selected.
    pub others: usize,
}

impl Inbox {
    /// Lists the board's requests, and moves those aside that are proven to be finished.
    pub fn list(&self, selection: Selection) -> Result<Listing, Error> {
        let mut listing = Listing::default();
        let mut seen = BTreeSet::new();
        let Some(board) = &self.board else { return Ok(listing) };
        self.session.chain_id(None, "the request")?;
        let sections: &[_] =
            if selection.all { &[BoardSection::Open, BoardSection::Finished] } else { &[BoardSection::Open] };
        for &section in sections {
            let search = Search { section, prefix: "", payer: self.payer };
            board.each(&self.session, &search, &mut |request| {
                if !seen.insert(request.id()) {
                    return Ok(());
                }
                let Some(mut review) = self.review_or_warn(&request)? else { return Ok(()) };
                if section == BoardSection::Open {
                    board.archive(&review);
                }
                if selection.includes(&review) {
                    if review.payments.len() > 1 {
                        review.payments = Vec::new();
                    }
                    listing.requests.push(review);
                } else if is_pending(&review) {
                    listing.others += 1;
                }
                Ok(())
            })?;
        }
        listing.requests.sort_by_key(|review| (review.expires_ms, review.id));
        Ok(listing)
    }

    /// Reviews those of a payer's unfinished requests that `is_wanted` selects, and passes them to `visit`. It skips overdue ones.
    pub(crate) fn each_pending(
        &self,
        payer: AccountId,
        is_wanted: &dyn Fn(&PaymentRequest) -> bool,
        visit: &mut dyn FnMut(Reviewed),
    ) -> Result<(), Error> {
        let Some(board) = &self.board else { return Ok(()) };
        let search = Search { section: BoardSection::Open, prefix: "", payer: Some(payer) };
        board.each(&self.session, &search, &mut |request| {
            if !is_wanted(&request) {
                return Ok(());
            }
            match self.review_or_warn(&request)? {
                Some(review) if is_pending(&review) => visit(Reviewed { request, review, file: None }),
                Some(review) => board.archive(&review),
                None => {}
            }
            Ok(())
        })
    }

    /// Returns a request with its review, or `None` if the board has none with the id. A file's request also gets the
    /// signatures that the board has.
    pub fn find(&self, wanted: &RequestName) -> Result<Option<Reviewed>, Error> {
        match wanted {
            RequestName::File(path) => self.refresh(read_file(path)?, Some(path.clone())).map(Some),
            RequestName::Id(prefix) => {
                self.search(prefix)?.map(|request| self.review(request, None)).transpose()
            }
        }
    }

    /// Adds the signatures that the board has to a request, and reviews it.
    pub fn refresh(&self, mut request: PaymentRequest, file: Option<PathBuf>) -> Result<Reviewed, Error> {
        if let Some(board) = &self.board {
            let prefix = &request.id().to_string();
            let search = Search { section: BoardSection::Open, prefix, payer: Some(request.payer()) };
            let keys = keys_source(&self.session);
            board.each(&self.session, &search, &mut |copy| Ok(merge_copy(&mut request, &copy, &*keys)?))?;
        }
        self.review(request, file)
    }

    pub(super) fn review(&self, request: PaymentRequest, file: Option<PathBuf>) -> Result<Reviewed, Error> {
        let review = run(self.session.sdk()?.review_request(&request))?;
        Ok(Reviewed { request, review, file })
    }

    /// Reviews a request of the board. One that does not fit the chain only causes a warning, so that it hides no other.
    fn review_or_warn(&self, request: &PaymentRequest) -> Result<Option<RequestReview>, Error> {
        match run(self.session.sdk()?.review_request(request)) {
            Err(Error::Sdk(error))
                if matches!(error.kind(), ErrorKind::InvalidInput | ErrorKind::NotFound) =>
            {
                self.session
                    .user
                    .warn(&format!("the request {} was ignored: {error}", short_id(request.id())));
                Ok(None)
            }
            review => review.map(Some),
        }
    }

    fn search(&self, prefix: &str) -> Result<Option<PaymentRequest>, Error> {
        let Some(board) = &self.board else { return Ok(None) };
        let mut found = BTreeMap::new();
        for section in [BoardSection::Open, BoardSection::Finished] {
            if found.is_empty() {
                let search = Search { section, prefix, payer: self.payer };
                board.each(&self.session, &search, &mut |request| {
                    found.insert(request.id(), request);
                    Ok(())
                })?;
            }
        }
        if found.len() > 1 {
            let ids: Vec<_> = found.keys().map(ToString::to_string).collect();
            return reject(format!(
                "several requests start with {prefix}. Give one of these ids: {}",
                ids.join(", ")
            ));
        }
        Ok(found.into_values().next())
    }
}

fn read_file(path: &Path) -> Result<PaymentRequest, Error> {
    PaymentRequest::from_json(&read_bytes(path, REQUEST_FILE)?).map_err(|error| Error::in_file(path, error))
}

/// Writes a request. An existing file must have the same request, and keeps its signatures unless they would be too many.
pub(super) fn write_file(path: &Path, mut request: PaymentRequest) -> Result<(), Error> {
    let earlier = path.is_file().then(|| read_file(path).ok()).flatten();
    let same = earlier.filter(|earlier| earlier.id() == request.id());
    // The error is ignored, because a file that is full of strangers' signatures must not keep an approval from being saved.
    let _ = same.as_ref().map(|same| request.merge(same));
    Ok(write_output(path, request.to_json().as_bytes(), |_| same.is_some())?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_id_is_never_shorter_than_the_one_that_is_shown() {
        let id = "AB".repeat(32);
        assert!(matches!(id[..32].parse(), Ok(RequestName::Id(prefix)) if prefix == "ab".repeat(16)));
        assert!(matches!(id.parse(), Ok(RequestName::Id(_))));
        for invalid in ["", &id[..31], &format!("{id}0")] {
            assert!(invalid.parse::<RequestName>().is_err(), "{invalid}");
        }
        assert!(matches!("./abcd".parse(), Ok(RequestName::File(_))));
    }
}
