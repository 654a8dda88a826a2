//! Posts the approvals of governance proposals on the chain's board.

use super::approval::{Approved, Signed, read};
use super::board::Poster;
use super::decided::Decided;
use super::posted::{as_file, read_board};
use crate::error::{Error, reject};
use crate::session::Session;
use quorate_governance::{ChainState, Reachability};
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_rpc_client::types::board::{Listing, Topic};
use quorate_rpc_client::types::proposals::{Subject, encode_post};
use quorate_types::TimestampMs;
use quorate_types::decision::{APPROVAL_MS, Approval, Decision};
use std::path::Path;

/// An account that posts approvals.
pub struct Posting<'a> {
    session: &'a Session,
    chain: &'a ChainState,
    key: &'a OpenKey,
    without: &'a [String],
}

impl<'a> Posting<'a> {
    /// Prepares to post from the account of `key`. The validators named in `without` may be outdated or not connected.
    pub const fn new(
        session: &'a Session,
        chain: &'a ChainState,
        key: &'a OpenKey,
        without: &'a [String],
    ) -> Self {
        Self { session, chain, key, without }
    }

    /// Posts an approval that has just been signed.
    pub fn signed(&self, signed: &mut Signed) -> Result<(), Error> {
        self.post_all(Path::new("your approval"), &signed.approved)?;
        signed.approved.is_posted = true;
        Ok(())
    }

    /// Posts the approval in a file. If its proposal adds a validator, the node in `home` starts to accept that one's
    /// connections.
    pub fn file(&self, path: &Path, home: Option<&Path>) -> Result<Signed, Error> {
        let file = read(path, self.chain).map_err(|error| {
            Error::Usage(format!(
                "`post` needs an approval file (NAME.yes) from `approve` or `sign`: {error}"
            ))
        })?;
        let approved = Approved { is_posted: true, ..file };
        self.post_all(path, &approved)?;
        let mut signed = Signed::new(approved, Vec::new());
        signed.admit(self.chain, home).map(|()| signed)
    }

    fn post_all(&self, path: &Path, file: &Approved) -> Result<(), Error> {
        let subject =
            Subject::of(&file.instruction).ok_or_else(|| Error::in_file(path, "this is not an approval"))?;
        self.check_quorum(subject, path, file)?;
        file.approvals(self.chain, path)?.iter().try_for_each(|approval| self.post(subject, approval))
    }

    /// Fails if the board may have the proposal's quorum after this post, although the proposal must not be submitted now.
    fn check_quorum(&self, subject: Subject<'_>, path: &Path, file: &Approved) -> Result<(), Error> {
        let (proposals, is_whole_board) = read_board(self.session)?;
        let posted = proposals.into_iter().find(|one| Subject::of(&one.instruction) == Some(subject));
        let mut files = vec![(path.to_owned(), file.clone())];
        files.extend(posted.map(|proposal| as_file(self.chain, proposal)));
        let decided = Decided::of(self.chain, &files)?;
        let completion = match decided.complete() {
            Ok(_) => "it completes a quorum",
            Err(_) if is_whole_board => return Ok(()),
            Err(_) => "the board is too full to tell whether it completes a quorum",
        };
        let obstacle = match subject {
            // Only the new validator can submit its admission, and `join` checks it.
            Subject::Decision(Decision::Seat(change)) if change.card.is_some() => None,
            Subject::Decision(Decision::Seat(change)) => {
                self.chain.governance().missing_quorum(change, &Reachability::ask(self.chain)?.reports)?
            }
            _ => decided.release_obstacle(self.chain, self.without)?,
        };
        obstacle.map_or(Ok(()), |why| {
            reject(format!(
                "the approval was not posted, because {completion}, which any account could submit, and {why}"
            ))
        })
    }

    /// Posts one approval, and deletes the account's earlier posts that are no longer valid.
    fn post(&self, subject: Subject<'_>, approval: &Approval) -> Result<(), Error> {
        let Some(validator) = self.chain.set.get(approval.seat) else {
            return reject("the approval is not by a current validator");
        };
        let bytes = encode_post(validator.identity, subject, approval);
        let governance = self.chain.governance();
        if !governance.is_valid_post(&bytes, now())? {
            return reject(format!(
                "the approval of {} was not posted, because it is not valid now. It is over 30 days old or dated in the \
                 future, or a proposal has been applied since. That member must approve again",
                &*validator.name
            ));
        }
        let keys = std::slice::from_ref(self.key);
        let poster = Poster::new(self.session, self.key.public().into(), keys, Topic::governance());
        let is_obsolete = |listing: &Listing| match poster.read(listing)? {
            Some(post) => Ok(!governance.is_valid_post(&post, now())?),
            None => Ok(true),
        };
        poster.post(&bytes, TimestampMs(approval.time_ms.0.saturating_add(APPROVAL_MS)), &is_obsolete)
    }
}
