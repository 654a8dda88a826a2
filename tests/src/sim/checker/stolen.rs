//! Checks the certificates that could be assembled in any epoch from existing signatures and stolen keys.
//! Running nodes would ignore such certificates, but a node that syncs from genesis or a light client would
//! accept them.

use super::{Checker, Violation, violation};
use crate::sim::fault::Nodes;
use quorate_types::certificate::CommitVote;
use quorate_types::{BlockHash, Height, PublicKey, ValidatorSet};

impl Checker {
    /// Records that an attacker can sign anything with this key from now on.
    pub(in super::super) fn steal(&mut self, key: PublicKey) {
        self.stolen.insert(key);
    }

    /// Returns whether these signers and the holders of stolen keys together form a quorum.
    fn are_enough(&self, set: &ValidatorSet, signers: Nodes) -> bool {
        let seats = set
            .enumerate()
            .filter(|(index, seat)| signers >> index.0 & 1 == 1 || self.stolen.contains(&seat.consensus));
        seats.count() >= set.quorum().q()
    }

    fn certifiable(&self) -> impl Iterator<Item = &CommitVote> {
        let votes = self.commits.iter();
        votes
            .filter(|(vote, signers)| self.are_enough(&self.sets[vote.epoch.0 as usize], **signers))
            .map(|(vote, _)| vote)
    }

    /// Returns the largest number of validators that signed the same Commit at this height.
    pub(in super::super) fn commits_at(&self, height: Height) -> usize {
        let votes = self.commits.iter().filter(|(vote, _)| vote.height == height);
        votes.map(|(_, signers)| signers.count_ones() as usize).max().unwrap_or(0)
    }

    /// Checks that stolen keys cannot complete a certificate for a block outside the committed chain (S1).
    pub(in super::super) fn has_no_fork(&self) -> Result<(), Violation> {
        let is_off = |vote: &&CommitVote| {
            self.committed.get(&vote.height).is_some_and(|own| *own != (vote.block, vote.result))
        };
        if let Some(CommitVote { epoch, height, .. }) = self.certifiable().find(is_off) {
            return violation(format!(
                "S1: stolen keys complete a C of a dropped block, at {height} in epoch {epoch}"
            ));
        }
        match self.sets.iter().position(|set| self.are_enough(set, 0)) {
            Some(epoch) => violation(format!("S1: a quorum of the keys of epoch {epoch} is stolen")),
            None => Ok(()),
        }
    }

    /// Checks that at most f keys of each epoch are stolen, as the schedule of proactive recovery promises
    /// (R55) and the safety proof assumes.
    pub(in super::super) fn has_few_stolen(&self) -> Result<(), Violation> {
        let stolen = |set: &ValidatorSet| {
            set.validators().iter().filter(|seat| self.stolen.contains(&seat.consensus)).count()
        };
        match self.sets.iter().position(|set| stolen(set) > set.quorum().f()) {
            Some(epoch) => violation(format!("R55: more than f keys of epoch {epoch} are stolen")),
            None => Ok(()),
        }
    }

    /// Checks that a new chain that disaster recovery starts after this block includes every block for which
    /// a commit certificate could be assembled (S3, R49).
    pub(in super::super) fn may_end_at(&self, height: Height, block: BlockHash) -> Result<(), Violation> {
        match self.certifiable().max_by_key(|vote| vote.height) {
            Some(vote) if !self.extends(height, block, vote.height, vote.block) => violation(format!(
                "S3: a successor after height {height} lacks the certified block at {}",
                vote.height
            )),
            _ => Ok(()),
        }
    }
}
