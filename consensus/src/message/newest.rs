//! The messages with which a restarted validator checks that its vote log is complete (R42, R47). Rules such as R42 are
//! in `docs/internals/protocol.md`.

use super::{NewView, ProposalClaim, Signed, SignedViewChange};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::{Epoch, TimestampMs, ValidatorIndex};
use std::sync::Arc;

/// A validator's request for the newest messages that its peers have seen it sign.
///
/// A validator sends a Recall after every start and at the beginning of every epoch, and does not vote until
/// a quorum, including itself, has responded. The responses reveal an outdated vote log, such as one restored
/// from a backup, if a responder still holds a message that the log lacks. A message that no responder holds
/// goes undetected (R47).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Recall {
    /// The epoch whose messages are requested.
    pub epoch: Epoch,
    /// The number of times that the requesting validator has started, according to its vote log.
    pub start: u64,
    /// The requester's wall clock time when it made the request.
    ///
    /// A validator with an outdated vote log (its record of own votes) reuses values of its start counter, so
    /// `start` alone would not distinguish an old response from a new one.
    pub clock: TimestampMs,
}

/// The newest message of each kind that one validator is known to have signed in an epoch.
///
/// Each message carries that validator's signature, so a peer cannot fabricate one (R42).
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct NewestSigned {
    /// The validator's proposal with the highest view, and the highest height within that view.
    pub proposal: Option<Signed<ProposalClaim>>,
    /// The validator's Prepare vote with the highest view, and the highest height within that view.
    pub prepare: Option<Signed<PrepareVote>>,
    /// The validator's Commit vote with the highest view, and the highest height within that view.
    pub commit: Option<Signed<CommitVote>>,
    /// The validator's ViewChange with the highest target view.
    pub view_change: Option<SignedViewChange>,
    /// The validator's NewView with the highest view.
    pub new_view: Option<Arc<NewView>>,
}

/// The response to a [`Recall`], which shows a restarted validator the newest messages that a peer has seen
/// it sign.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Newest {
    /// The validator that sent the request.
    pub asker: ValidatorIndex,
    /// The request that this message responds to.
    pub recall: Recall,
    /// The newest messages that the responder has seen the requester sign.
    pub seen: NewestSigned,
}

/// Replaces `known` with `new` if `known` is empty or `new` has a higher sort key.
fn raise<T: Clone, K: Ord>(known: &mut Option<T>, new: &T, key: impl Fn(&T) -> K) {
    if known.as_ref().is_none_or(|known| key(known) < key(new)) {
        *known = Some(new.clone());
    }
}

// Each method records a message of its kind, unless a newer one is already known.
impl NewestSigned {
    pub(crate) fn proposal(&mut self, claim: &Signed<ProposalClaim>) {
        raise(&mut self.proposal, claim, |c| (c.payload.view, c.payload.height));
    }

    pub(crate) fn prepare(&mut self, vote: &Signed<PrepareVote>) {
        raise(&mut self.prepare, vote, |v| (v.payload.view, v.payload.height));
    }

    pub(crate) fn commit(&mut self, vote: &Signed<CommitVote>) {
        raise(&mut self.commit, vote, |v| (v.payload.view, v.payload.height));
    }

    pub(crate) fn view_change(&mut self, claims: &SignedViewChange) {
        raise(&mut self.view_change, claims, |c| c.payload.target);
    }

    pub(crate) fn new_view(&mut self, new_view: &Arc<NewView>) {
        raise(&mut self.new_view, new_view, |n| n.contents.view);
    }
}
