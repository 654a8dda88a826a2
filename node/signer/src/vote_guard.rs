//! Keeps a consensus key from signing two messages for one slot (R37), whatever its node requests.
//! A *slot* is a message kind with its epoch, view and, for proposals and votes, height. A *lease* is a log record that
//! lets a primary propose up to some height in one view.
//!
//! The vote log is the guard's only durable state. An honest node writes each record before it requests the signature that
//! depends on it (R10–R12), so the guard adds no disk sync. It does two things:
//!
//! - It drops each record that would replace or erase what the log says about a slot.
//! - It signs a message only if the log covers it.
//!
//! | Message | Covered by |
//! | --- | --- |
//! | Prepare, Commit | the same vote, in a view that the key has not left |
//! | Proposal | the lease of such a view, at a height above every earlier proposal |
//! | ViewChange | the same claims, as the log's latest ViewChange |
//! | NewView | the record that enters its view, which the guard writes itself |
//!
//! The other messages have no slot, and are signed on request. Rules such as R37 are in `docs/internals/protocol.md`.

#[cfg(test)]
mod honest_tests;
#[cfg(test)]
mod hostile_tests;
mod old_votes;

use crate::error::SignerError;
use crate::vote_log_store::VoteJournal;
use borsh::BorshDeserialize;
use quorate_consensus::disaster_recovery::SEAL_VIEW;
use quorate_consensus::message::{NewView, NewViewContents, ProposalClaim, Signable, ViewChangeClaims};
use quorate_consensus::{DurableState, Record};
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::codec::decode;
use quorate_types::crypto::Domain;
use quorate_types::{ChainId, Epoch, Height, Signature, View};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A vote log that admits only consistent records, and that stands between a node and its key.
pub(crate) struct VoteGuard {
    journal: VoteJournal,
    chain: ChainId,
    /// The view and the height up to which the key may have proposed, for each of the log's two epochs. The durable lease is
    /// never lower, so it takes this value's place after a restart (R10).
    proposed: BTreeMap<Epoch, (View, Height)>,
    /// The latest proposal, which may be signed again.
    last_proposal: Option<ProposalClaim>,
    /// Whether a violation has been logged. Only the first one is, so that a node cannot flood the log.
    has_warned: bool,
}

/// Returns the states of the current epoch and, while the log keeps it, of the previous one.
fn epochs(log: &DurableState) -> impl Iterator<Item = &DurableState> {
    std::iter::once(log).chain(log.previous.as_deref())
}

fn of_epoch(log: &DurableState, epoch: Epoch) -> Option<&DurableState> {
    epochs(log).find(|state| state.epoch == epoch)
}

fn view_change_target(state: &DurableState) -> Option<View> {
    state.view_change.as_ref().map(|record| record.claims.target)
}

/// Returns the epoch's state if the key is in this view, and has recorded no ViewChange that leaves it (R13).
fn voting_in(log: &DurableState, epoch: Epoch, view: View) -> Option<&DurableState> {
    of_epoch(log, epoch).filter(|state| state.view == view && view_change_target(state) <= Some(view))
}

/// Returns whether `votes` has never had a vote other than `vote` at this height. A missing entry shows that only at a
/// height whose votes the log is certain not to have discarded.
fn is_only<T: PartialEq>(
    state: &DurableState,
    votes: &BTreeMap<Height, T>,
    height: Height,
    vote: &T,
) -> bool {
    votes.get(&height).map_or_else(|| old_votes::remembers(state, height), |known| known == vote)
}

/// Decodes the payload of a message, or returns `None` if the message is of another domain.
fn payload<T: BorshDeserialize>(message: &[u8], domain: Domain) -> Result<Option<T>, SignerError> {
    let Some(rest) = message.strip_prefix(domain.tag()) else { return Ok(None) };
    let decoded = decode(rest).map(|(_, payload): (ChainId, T)| Some(payload));
    decoded.map_err(|error| SignerError::Invalid(format!("refused to sign a malformed message: {error}")))
}

impl VoteGuard {
    pub(crate) fn new(mut journal: VoteJournal, chain: ChainId) -> Self {
        journal.forget_with(old_votes::forget_all_but_anchor);
        let leases =
            epochs(journal.remembered()).filter_map(|state| Some((state.epoch, (state.view, state.lease?))));
        let proposed = leases.collect();
        Self { journal, chain, proposed, last_proposal: None, has_warned: false }
    }

    /// Returns the state from which a node starts. It lacks the old votes, which the node would otherwise send again.
    pub(crate) fn state(&self) -> DurableState {
        let mut state = self.journal.remembered().clone();
        old_votes::forget_all(&mut state);
        state
    }

    /// Makes the admissible records durable with one sync, and drops the others. Without records, it checks a part of the log.
    pub(crate) fn write(&mut self, records: Vec<Record>) -> Result<(), SignerError> {
        if records.is_empty() {
            return Ok(self.journal.check_part()?);
        }
        let mut has_appended = false;
        for record in records {
            if self.admits(&record) {
                self.journal.append(record)?;
                has_appended = true;
            } else if !matches!(record, Record::Entered(_)) {
                // An honest node may enter a view that the log has reached already, such as one that it starts itself.
                self.warn("ignored vote log records that contradict earlier ones");
            }
        }
        if has_appended {
            self.journal.sync()?;
        }
        Ok(())
    }

    /// Checks the whole log, and repairs any damage.
    pub(crate) fn check_log(&mut self) -> Result<(), SignerError> {
        Ok(self.journal.check_all()?)
    }

    fn admits(&self, record: &Record) -> bool {
        let log = self.journal.remembered();
        match record {
            Record::Prepare(vote) => voting_in(log, vote.epoch, vote.view)
                .is_some_and(|state| is_only(state, &state.prepares, vote.height, vote)),
            Record::Commit(vote, _) => voting_in(log, vote.epoch, vote.view).is_some_and(|state| {
                // Old votes are discarded relative to the highest Prepare, so Commits above it would accumulate.
                let is_prepared = state.prepares.range(vote.height..).next().is_some();
                is_prepared && is_only(state, &state.commits, vote.height, vote)
            }),
            Record::ViewChange(new) => of_epoch(log, new.claims.epoch)
                .is_some_and(|state| view_change_target(state) < Some(new.claims.target)),
            Record::Entered(new_view) => of_epoch(log, new_view.contents.epoch)
                .is_some_and(|state| state.view < new_view.contents.view),
            Record::Lease(epoch, view, height) => *height >= self.proposed_up_to(*epoch, *view),
            Record::Snapshot(_) => false,
            // These can only stop the key from signing, or begin an epoch in which it has signed nothing.
            Record::Start(_) | Record::Epoch(_) | Record::Lost | Record::Released => true,
        }
    }

    fn proposed_up_to(&self, epoch: Epoch, view: View) -> Height {
        let proposed = self.proposed.get(&epoch).filter(|(proposed_in, _)| *proposed_in == view);
        proposed.map_or(Height::ZERO, |(_, height)| *height)
    }

    /// Signs a message with `key`, unless the key may have signed another one for the same slot.
    ///
    /// # Errors
    /// After [`SignerError::VoteLog`], the guard must not be used again.
    pub(crate) fn sign(
        &mut self,
        what: &Signable,
        key: impl FnOnce(&[u8]) -> Result<Signature, SignerError>,
    ) -> Result<Signature, SignerError> {
        let message = what.signed_bytes(self.chain);
        let log = self.journal.remembered();
        if let Some(vote) = payload::<PrepareVote>(&message, Domain::Prepare)? {
            let logged =
                voting_in(log, vote.epoch, vote.view).and_then(|state| state.prepares.get(&vote.height));
            let is_covered = logged == Some(&vote);
            self.require(is_covered, "Prepare", vote.epoch, vote.view)?;
        } else if let Some(vote) = payload::<CommitVote>(&message, Domain::Commit)? {
            let logged =
                voting_in(log, vote.epoch, vote.view).and_then(|state| state.commits.get(&vote.height));
            let is_covered = logged == Some(&vote);
            self.require(is_covered, "Commit", vote.epoch, vote.view)?;
        } else if let Some(claims) = payload::<ViewChangeClaims>(&message, Domain::ViewChange)? {
            let logged = of_epoch(log, claims.epoch).and_then(|state| state.view_change.as_ref());
            // Only `quorate validator seal` may sign the final statement for a disaster recovery (R49).
            let is_covered =
                logged.is_some_and(|record| record.claims == claims) && claims.target < SEAL_VIEW;
            self.require(is_covered, "ViewChange", claims.epoch, claims.target)?;
        } else if let Some(claim) = payload(&message, Domain::Proposal)? {
            self.note_proposal(claim)?;
        } else if let Some(contents) = payload(&message, Domain::NewView)? {
            return self.sign_new_view(contents, || key(&message));
        }
        key(&message)
    }

    fn note_proposal(&mut self, claim: ProposalClaim) -> Result<(), SignerError> {
        let ProposalClaim { epoch, view, height, .. } = claim;
        let lease = voting_in(self.journal.remembered(), epoch, view).and_then(|state| state.lease);
        let is_free = height > self.proposed_up_to(epoch, view) || self.last_proposal == Some(claim);
        self.require(is_free && Some(height) <= lease, "Proposal", epoch, view)?;
        let log = self.journal.remembered();
        self.proposed.retain(|kept, _| of_epoch(log, *kept).is_some());
        self.proposed.insert(epoch, (view, height));
        self.last_proposal = Some(claim);
        Ok(())
    }

    /// Signs a NewView and enters its view. A node records its NewView only after it has the signature, so after a crash in
    /// between, it would otherwise request a different one for the same view.
    fn sign_new_view(
        &mut self,
        contents: NewViewContents,
        sign: impl FnOnce() -> Result<Signature, SignerError>,
    ) -> Result<Signature, SignerError> {
        let state = of_epoch(self.journal.remembered(), contents.epoch);
        let entered = state.and_then(|state| state.new_view.as_ref());
        let is_repeated = entered.is_some_and(|entered| entered.contents == contents);
        let is_new = state.is_some_and(|state| state.view < contents.view);
        self.require(is_new || is_repeated, "NewView", contents.epoch, contents.view)?;
        let signature = sign()?;
        if is_new {
            self.journal.write([Record::Entered(Arc::new(NewView { contents, signature }))])?;
        }
        Ok(signature)
    }

    fn require(&mut self, is_covered: bool, kind: &str, epoch: Epoch, view: View) -> Result<(), SignerError> {
        if is_covered && !self.journal.remembered().lost {
            return Ok(());
        }
        let why = format!(
            "refused to sign a {kind} for view {view} of epoch {epoch}, because the vote log does not rule out a \
             conflict with an earlier signature"
        );
        self.warn(&why);
        Err(SignerError::Invalid(why))
    }

    fn warn(&mut self, what: &str) {
        if !std::mem::replace(&mut self.has_warned, true) {
            tracing::error!("{what}. The node may be compromised. See docs/operating/remote-signer.md");
        }
    }
}
