//! The true state of the test network, as the script's actions have left it.

use super::script::Action;
use crate::cluster::plan::VALIDATORS;
use std::collections::BTreeSet;

pub(super) const QUORUM: usize = 3;
/// A clock that is this far ahead keeps its validator from voting, in milliseconds.
pub(super) const FAR_AHEAD_MS: i64 = 3 * 3_600_000;
/// A clock that is this far behind only delays its validator's votes, in milliseconds.
pub(super) const BEHIND_MS: i64 = -30_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Model {
    /// The index of the Byzantine validator, which runs an ordinary node except while it attacks.
    pub(super) byzantine: usize,
    pub(super) is_attacking: bool,
    /// The nodes that are not running. The Byzantine validator's is among them while it attacks.
    pub(super) stopped: BTreeSet<usize>,
    /// The node whose clock is wrong, and by how many milliseconds.
    pub(super) wrong_clock: Option<(usize, i64)>,
    /// The validator that runs from an old copy of its disk, and has no new keys yet.
    pub(super) restored: Option<usize>,
    /// Whether a stopped node has missed a key rotation. After too many missed rotations, it would need
    /// `--peer` to return.
    has_missed_rotation: bool,
}

pub(super) fn validators() -> impl Iterator<Item = usize> {
    0..usize::from(VALIDATORS)
}

impl Model {
    pub(super) fn new(byzantine: usize) -> Self {
        Self { byzantine, ..Self::default() }
    }

    /// Returns the validators that are running and able to vote.
    pub(super) fn voters(&self) -> Vec<usize> {
        let can_vote = |node: &usize| {
            !self.stopped.contains(node)
                && self.restored != Some(*node)
                && self.wrong_clock != Some((*node, FAR_AHEAD_MS))
        };
        validators().filter(can_vote).collect()
    }

    pub(super) fn has_quorum(&self) -> bool {
        self.voters().len() >= QUORUM
    }

    /// Checks whether the injected faults leave it unclear if this validator votes, so that a node may report
    /// either.
    pub(super) fn is_doubtful(&self, validator: usize) -> bool {
        let running = validators().filter(|node| !self.stopped.contains(node)).count();
        // Two clocks that disagree do not show which of them is wrong.
        let is_unclear = |(node, offset)| node == validator && (offset == BEHIND_MS || running < QUORUM);
        self.is_attacking && validator == self.byzantine || self.wrong_clock.is_some_and(is_unclear)
    }

    fn is_healthy(&self) -> bool {
        self.stopped.is_empty() && self.wrong_clock.is_none() && self.restored.is_none()
    }

    /// Checks whether a script action makes sense in the test network's current state.
    pub(super) fn allows(&self, action: &Action) -> bool {
        match action {
            Action::Pay(_) | Action::Vote { .. } => self.has_quorum(),
            Action::Stop { node, .. } => !self.stopped.contains(node) && self.stopped.len() < 2,
            Action::StartAll => !self.stopped.is_empty(),
            Action::SetClock { .. } => self.wrong_clock.is_none(),
            Action::FixClock => self.wrong_clock.is_some(),
            Action::Rotate(node) => {
                self.has_quorum() && !self.stopped.contains(node) && !self.has_missed_rotation
            }
            Action::RestoreDisk(_) | Action::LongOutage { .. } => self.is_healthy(),
            Action::Attack { .. } => !self.stopped.contains(&self.byzantine) && self.stopped.len() < 2,
            // A primary whose clock is behind would rightly commit the rotation, to keys that no node has.
            Action::ExpiringRotation => {
                self.has_quorum() && self.wrong_clock.is_none_or(|(_, offset)| offset > 0)
            }
        }
    }

    pub(super) fn apply(&mut self, action: &Action) {
        match *action {
            Action::Stop { node, .. } => drop(self.stopped.insert(node)),
            Action::StartAll => {
                (self.stopped, self.is_attacking, self.has_missed_rotation) = Default::default()
            }
            Action::SetClock { node, offset_ms } => self.wrong_clock = Some((node, offset_ms)),
            Action::FixClock => self.wrong_clock = None,
            Action::Rotate(node) => {
                self.restored.take_if(|restored| *restored == node);
                self.has_missed_rotation = !self.stopped.is_empty();
            }
            Action::RestoreDisk(node) => self.restored = Some(node),
            Action::Attack { .. } => {
                self.stopped.insert(self.byzantine);
                self.is_attacking = true;
            }
            Action::Pay(_) | Action::Vote { .. } | Action::ExpiringRotation | Action::LongOutage { .. } => {}
        }
    }

    /// Returns the script actions that end every injected fault.
    pub(super) fn repairs(&self) -> Vec<Action> {
        let repairs = [Action::StartAll, Action::FixClock].into_iter().filter(|action| self.allows(action));
        repairs.chain(self.restored.map(Action::Rotate)).collect()
    }
}
