//! Defers the signature verification of votes that can no longer affect the outcome (R59).
//!
//! Of the n − 1 votes that a replica receives in each phase, n − q arrive after it has formed the certificate. They
//! matter only as the newest message that their signer has signed (R42), or as half of the evidence of double signing
//! (R37). Rules such as R59 are in `docs/internals/protocol.md`.

use super::Replica;
use crate::message::Message;
use quorate_types::{Height, ValidatorIndex, View};
use std::collections::BTreeMap;

/// The kind, view and height of a vote. An honest validator casts at most one vote for each slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Slot {
    is_commit: bool,
    view: View,
    height: Height,
}

impl Slot {
    /// Returns the signer and the slot of a vote, or `None` if the message is not a vote.
    const fn of(message: &Message) -> Option<(ValidatorIndex, Self)> {
        let (signer, is_commit, view, height) = match message {
            Message::Prepare(vote) => (vote.signer, false, vote.payload.view, vote.payload.height),
            Message::Commit(vote) => (vote.signer, true, vote.payload.view, vote.payload.height),
            _ => return None,
        };
        Some((signer, Self { is_commit, view, height }))
    }
}

/// The unverified votes that arrived after a quorum was reached, by signer. There are at most validators × 2
/// × (window + 1) of them.
#[derive(Debug, Default)]
pub(super) struct LateVotes(BTreeMap<ValidatorIndex, BTreeMap<Slot, Message>>);

impl LateVotes {
    /// Stores an unverified vote. Of its signer's votes, keeps only those of the current view above
    /// the tip, and the newest of each kind.
    fn keep(&mut self, signer: ValidatorIndex, slot: Slot, vote: Message, view: View, tip: Height) {
        let kept = self.0.entry(signer).or_default();
        kept.insert(slot, vote);
        let newest = [false, true].map(|is_commit| kept.keys().rfind(|s| s.is_commit == is_commit).copied());
        kept.retain(|slot, _| slot.view == view && slot.height > tip || newest.contains(&Some(*slot)));
    }

    /// Returns the validators whose Prepare votes for this view and height are stored unverified.
    pub(super) fn prepares(&self, view: View, height: Height) -> impl Iterator<Item = ValidatorIndex> {
        let slot = Slot { is_commit: false, view, height };
        self.0.iter().filter(move |(_, kept)| kept.contains_key(&slot)).map(|(signer, _)| *signer)
    }

    #[cfg(test)]
    pub(super) fn len(&self) -> usize {
        self.0.values().map(BTreeMap::len).sum()
    }
}

impl Replica {
    /// Stores an unverified vote if it can no longer affect the outcome, which saves a signature check.
    ///
    /// Returns `true` if the vote was stored. Otherwise, verify it and pass it to [`Self::step`] as usual. `sender`
    /// is the validator that the transport has authenticated. Only the sender's own votes are stored, so a forged
    /// vote can displace only another vote of the forger.
    ///
    /// This optimisation is optional. A driver that uses it must call [`Self::needs_first`] for every other
    /// message (R59).
    pub fn set_aside(&mut self, sender: ValidatorIndex, vote: &Message) -> bool {
        let Some((signer, slot)) = Slot::of(vote) else { return false };
        let view = self.view.number;
        let tip = self.epoch.tip.height;
        let is_usual = signer == sender
            && self.epoch.context.set.get(signer).is_some()
            && (vote.epoch(), slot.view) == (self.epoch(), view)
            // R17: the anchor is the block from which the view started. A vote at its height counts even if that height
            // is committed.
            && slot.height != self.view.anchor.height
            && slot.height.0 <= tip.0 + self.settings.window;
        let quorum = self.q() - usize::from(has_bug!(self, SetsNeededVoteAside));
        let is_late = is_usual && (slot.height <= tip || self.epoch.votes.has_enough_of(vote, quorum));
        if is_late {
            self.epoch.late.keep(signer, slot, vote.clone(), view, tip);
        }
        is_late
    }

    /// Removes and returns the votes stored by [`Self::set_aside`] that must be processed before the verified
    /// `message`.
    ///
    /// Verify these votes and pass them to [`Self::step`] first. For a Recall, they are all stored votes of its
    /// signer. For a vote, the result is the stored vote that it might conflict with (R37, R47, R59).
    pub fn needs_first(&mut self, message: &Message) -> Vec<Message> {
        let late = &mut self.epoch.late.0;
        if let Message::Recall(recall) = message {
            return late.remove(&recall.signer).into_iter().flat_map(BTreeMap::into_values).collect();
        }
        Slot::of(message)
            .and_then(|(signer, slot)| late.get_mut(&signer)?.remove(&slot))
            .into_iter()
            .collect()
    }
}
