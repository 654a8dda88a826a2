//! Evidence of equivocation (double signing).
//!
//! A validator equivocates when it signs two different messages where the protocol allows only one. The two signed
//! messages form an [`Evidence`], which anyone who knows the epoch's validator set can check with [`Evidence::verify`].
//! A replica reports the evidence that it finds as an [`Effect::Evidence`](crate::Effect::Evidence) (R37). Rules such
//! as R37 are in `docs/internals/protocol.md`.

use crate::message::{EpochContext, Invalid, NewView, ProposalClaim, Signed, SignedViewChange};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::crypto::Domain;
use quorate_types::{Epoch, ValidatorIndex};
use std::sync::Arc;

/// Two conflicting messages that were signed by the same validator.
///
/// The discriminants are part of the encoding and never change their meaning.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum Evidence {
    /// Proposals of two different blocks for the same view and height.
    Proposals(Signed<ProposalClaim>, Signed<ProposalClaim>) = 1,
    /// Two different Prepare votes for the same view and height.
    Prepares(Signed<PrepareVote>, Signed<PrepareVote>) = 2,
    /// Two Commit votes for the same view and height that differ in their block or execution result.
    Commits(Signed<CommitVote>, Signed<CommitVote>) = 3,
    /// Two different ViewChange messages for the same target view.
    ViewChanges(Box<(SignedViewChange, SignedViewChange)>) = 4,
    /// The index of a primary, and two different NewView messages that it signed for the same view.
    NewViews(ValidatorIndex, Arc<NewView>, Arc<NewView>) = 5,
}

/// The kind of message that a validator signed twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum EvidenceKind {
    /// The validator signed two conflicting proposals.
    Proposal,
    /// The validator signed two conflicting Prepare votes.
    Prepare,
    /// The validator signed two conflicting Commit votes.
    Commit,
    /// The validator signed two conflicting ViewChange messages.
    ViewChange,
    /// The validator signed two conflicting NewView messages.
    NewView,
}

impl Evidence {
    /// Returns the kind of message that was signed twice.
    #[must_use]
    pub const fn kind(&self) -> EvidenceKind {
        match self {
            Self::Proposals(..) => EvidenceKind::Proposal,
            Self::Prepares(..) => EvidenceKind::Prepare,
            Self::Commits(..) => EvidenceKind::Commit,
            Self::ViewChanges(_) => EvidenceKind::ViewChange,
            Self::NewViews(..) => EvidenceKind::NewView,
        }
    }

    /// Returns the validator that the evidence accuses. This does not verify the signatures.
    #[must_use]
    pub fn accused(&self) -> ValidatorIndex {
        match self {
            Self::Proposals(first, _) => first.signer,
            Self::Prepares(first, _) => first.signer,
            Self::Commits(first, _) => first.signer,
            Self::ViewChanges(pair) => pair.0.signer,
            Self::NewViews(primary, ..) => *primary,
        }
    }

    /// Returns the epoch of the messages. Verify the evidence against the validator set of this epoch.
    #[must_use]
    pub fn epoch(&self) -> Epoch {
        match self {
            Self::Proposals(first, _) => first.payload.epoch,
            Self::Prepares(first, _) => first.payload.epoch,
            Self::Commits(first, _) => first.payload.epoch,
            Self::ViewChanges(pair) => pair.0.payload.epoch,
            Self::NewViews(_, first, _) => first.contents.epoch,
        }
    }

    /// Verifies that one validator signed both messages and that they conflict. Returns the index of that
    /// validator.
    ///
    /// # Errors
    /// Returns [`Invalid::Epoch`] if a message is not from the epoch of `context`, [`Invalid::Signature`] if a
    /// signature is invalid, and [`Invalid::Contradiction`] if the messages do not conflict.
    pub fn verify(&self, context: &EpochContext) -> Result<ValidatorIndex, Invalid> {
        let context = context.verifier();
        let contradict = match self {
            Self::Proposals(a, b) => {
                context.message(Domain::Proposal, a.payload.epoch, a)?;
                context.message(Domain::Proposal, b.payload.epoch, b)?;
                let slot = |s: &Signed<ProposalClaim>| (s.signer, s.payload.view, s.payload.height);
                slot(a) == slot(b) && a.payload != b.payload
            }
            Self::Prepares(a, b) => {
                context.message(Domain::Prepare, a.payload.epoch, a)?;
                context.message(Domain::Prepare, b.payload.epoch, b)?;
                let slot = |s: &Signed<PrepareVote>| (s.signer, s.payload.view, s.payload.height);
                slot(a) == slot(b) && a.payload != b.payload
            }
            Self::Commits(a, b) => {
                context.message(Domain::Commit, a.payload.epoch, a)?;
                context.message(Domain::Commit, b.payload.epoch, b)?;
                let slot = |s: &Signed<CommitVote>| (s.signer, s.payload.view, s.payload.height);
                slot(a) == slot(b) && a.payload != b.payload
            }
            Self::ViewChanges(pair) => {
                let (a, b) = pair.as_ref();
                context.message(Domain::ViewChange, a.payload.epoch, a)?;
                context.message(Domain::ViewChange, b.payload.epoch, b)?;
                (a.signer, a.payload.target) == (b.signer, b.payload.target) && a.payload != b.payload
            }
            Self::NewViews(primary, a, b) => {
                for new_view in [a, b] {
                    context.in_epoch(new_view.contents.epoch)?;
                    context.signed(Domain::NewView, *primary, &new_view.contents, &new_view.signature)?;
                }
                a.contents.view == b.contents.view && a.contents != b.contents
            }
        };
        if contradict {
            Ok(self.accused())
        } else {
            Err(Invalid::Contradiction(
                "the evidence does not prove double signing, because its two messages do not conflict",
            ))
        }
    }
}
