//! The table of Prepare and Commit votes by height and validator. It keeps only each validator's latest view, which
//! bounds the memory that a peer can fill. Rules such as R2 are in `docs/internals/protocol.md`.

use crate::evidence::Evidence;
use crate::message::{Message, Signed};
use quorate_types::certificate::{CommitVote, PrepareVote, Signatures, ValidatorSignature};
use quorate_types::codec::List;
use quorate_types::quorum::Quorum;
use quorate_types::{
    BlockHash, CommitCertificate, Height, PreparedCertificate, ResultHash, ValidatorIndex, View,
};
use std::collections::BTreeMap;

/// One validator's latest votes at one height.
#[derive(Clone, Debug, Default)]
struct Slot {
    prepare: Option<Signed<PrepareVote>>,
    commit: Option<Signed<CommitVote>>,
}

/// The received Prepare and Commit votes. It holds at most two per validator for each height for which the
/// replica accepts votes.
#[derive(Clone, Debug, Default)]
pub(super) struct Votes {
    /// The votes, indexed by height and then by validator index.
    slots: BTreeMap<Height, Vec<Slot>>,
    /// An injected bug: votes of different views add up to a certificate.
    pub(super) mixes_views: bool,
    /// An injected bug: the first vote counts twice.
    pub(super) counts_signer_twice: bool,
}

/// The outcome of adding a received vote to the table.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum VoteOutcome {
    /// The vote is new and has been stored.
    New,
    /// The vote is a duplicate, or the table has the validator's vote from a later view.
    Old,
    /// The validator has signed a different vote for the same view and height.
    Conflict(Box<Evidence>),
}

impl Votes {
    fn slot(&mut self, height: Height, signer: ValidatorIndex) -> &mut Slot {
        let slots = self.slots.entry(height).or_default();
        let index = usize::from(signer.0);
        if slots.len() <= index {
            slots.resize_with(index + 1, Slot::default);
        }
        &mut slots[index]
    }

    pub(super) fn prepare(&mut self, vote: &Signed<PrepareVote>) -> VoteOutcome {
        let slot = self.slot(vote.payload.height, vote.signer);
        match &slot.prepare {
            Some(known) if known.payload == vote.payload || known.payload.view > vote.payload.view => {
                VoteOutcome::Old
            }
            Some(known) if known.payload.view == vote.payload.view => {
                VoteOutcome::Conflict(Box::new(Evidence::Prepares(known.clone(), vote.clone())))
            }
            _ => {
                slot.prepare = Some(vote.clone());
                VoteOutcome::New
            }
        }
    }

    pub(super) fn commit(&mut self, vote: &Signed<CommitVote>) -> VoteOutcome {
        let slot = self.slot(vote.payload.height, vote.signer);
        match &slot.commit {
            Some(known) if known.payload == vote.payload || known.payload.view > vote.payload.view => {
                VoteOutcome::Old
            }
            Some(known) if known.payload.view == vote.payload.view => {
                VoteOutcome::Conflict(Box::new(Evidence::Commits(known.clone(), vote.clone())))
            }
            _ => {
                slot.commit = Some(vote.clone());
                VoteOutcome::New
            }
        }
    }

    /// Returns a prepared certificate for exactly this vote, if a quorum has cast it (R2).
    pub(super) fn prepared(&self, vote: &PrepareVote, quorum: usize) -> Option<PreparedCertificate> {
        let votes = self.slots.get(&vote.height)?.iter().filter_map(|slot| slot.prepare.as_ref());
        let mixes_views = cfg!(debug_assertions) && self.mixes_views;
        let counts = |v: &&Signed<PrepareVote>| {
            v.payload == *vote || mixes_views && PrepareVote { view: vote.view, ..v.payload } == *vote
        };
        let signatures = self.signatures(votes.filter(counts), quorum)?;
        Some(PreparedCertificate { vote: *vote, signatures })
    }

    /// Returns a commit certificate for exactly this vote, if a quorum has cast it (R2).
    pub(super) fn committed(&self, vote: &CommitVote, quorum: usize) -> Option<CommitCertificate> {
        let votes = self.slots.get(&vote.height)?.iter().filter_map(|slot| slot.commit.as_ref());
        let mixes_views = cfg!(debug_assertions) && self.mixes_views;
        let counts = |v: &&Signed<CommitVote>| {
            v.payload == *vote || mixes_views && CommitVote { view: vote.view, ..v.payload } == *vote
        };
        let signatures = self.signatures(votes.filter(counts), quorum)?;
        Some(CommitCertificate::new(*vote, signatures))
    }

    /// Returns whether a vote is surplus: `quorum` identical votes are stored, and none of its kind
    /// and height is from its signer (R59).
    pub(super) fn has_enough_of(&self, vote: &Message, quorum: usize) -> bool {
        match vote {
            Message::Prepare(vote) => {
                self.has_enough(vote.payload.height, vote, |slot| &slot.prepare, quorum)
            }
            Message::Commit(vote) => self.has_enough(vote.payload.height, vote, |slot| &slot.commit, quorum),
            _ => false,
        }
    }

    fn has_enough<T: PartialEq>(
        &self,
        height: Height,
        vote: &Signed<T>,
        of_kind: fn(&Slot) -> &Option<Signed<T>>,
        quorum: usize,
    ) -> bool {
        let mut cast =
            self.slots.get(&height).into_iter().flatten().filter_map(|slot| of_kind(slot).as_ref());
        cast.clone().filter(|one| one.payload == vote.payload).count() >= quorum
            && cast.all(|one| one.signer != vote.signer)
    }

    /// Returns the Commit votes for one block and view, if their execution results differ so much
    /// that none can reach a quorum (R37).
    pub(super) fn results_differ(
        &self,
        vote: &CommitVote,
        quorum: Quorum,
    ) -> Option<Vec<Signed<CommitVote>>> {
        let of_block = |v: &&Signed<CommitVote>| CommitVote { result: vote.result, ..v.payload } == *vote;
        let votes = self.slots.get(&vote.height)?.iter().filter_map(|slot| slot.commit.as_ref());
        let votes: Vec<_> = votes.filter(of_block).cloned().collect();
        let mut results = BTreeMap::<ResultHash, usize>::new();
        for vote in &votes {
            *results.entry(vote.payload.result).or_default() += 1;
        }
        let most = results.into_values().max().unwrap_or(0);
        (most + (quorum.n() - votes.len()) < quorum.q()).then_some(votes)
    }

    /// Returns the validators that have sent a Prepare, and those that have sent a Commit, for a
    /// block in a view.
    pub(super) fn cast(
        &self,
        view: View,
        height: Height,
        block: BlockHash,
    ) -> (Vec<ValidatorIndex>, Vec<ValidatorIndex>) {
        let slots = self.slots.get(&height).map(Vec::as_slice).unwrap_or_default();
        let prepares = slots.iter().filter_map(|slot| slot.prepare.as_ref());
        let commits = slots.iter().filter_map(|slot| slot.commit.as_ref());
        let prepares = prepares.filter(|vote| (vote.payload.view, vote.payload.block) == (view, block));
        let commits = commits.filter(|vote| (vote.payload.view, vote.payload.block) == (view, block));
        (prepares.map(|vote| vote.signer).collect(), commits.map(|vote| vote.signer).collect())
    }

    /// Collects the signatures of the given votes for a certificate. Returns `None` if there are too few.
    fn signatures<'a, T: 'a>(
        &self,
        votes: impl Iterator<Item = &'a Signed<T>> + Clone,
        quorum: usize,
    ) -> Option<Signatures> {
        let twice =
            if cfg!(debug_assertions) && self.counts_signer_twice { votes.clone().next() } else { None };
        if votes.clone().count() + usize::from(twice.is_some()) < quorum {
            return None;
        }
        let one = |vote: &Signed<T>| ValidatorSignature { validator: vote.signer, signature: vote.signature };
        List::new(twice.into_iter().chain(votes).map(one).collect()).ok()
    }

    /// Returns the number of heights for which votes are stored.
    #[cfg(test)]
    pub(super) fn heights(&self) -> usize {
        self.slots.len()
    }

    /// Discards the Prepare votes of earlier views when `view` is entered (R44). Commit votes are
    /// kept, because late ones may still form a certificate (R35).
    pub(super) fn enter(&mut self, view: View) {
        for slot in self.slots.values_mut().flatten() {
            if slot.prepare.as_ref().is_some_and(|vote| vote.payload.view < view) {
                slot.prepare = None;
            }
        }
    }

    /// Discards the votes at heights up to `tip`, except at the height where the view's starting block
    /// (anchor) is voted on again (R42).
    pub(super) fn forget(&mut self, tip: Height, anchor: Height) {
        self.slots.retain(|height, _| *height > tip || *height == anchor);
    }
}
