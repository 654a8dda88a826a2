//! The checks before a validator votes for a proposal: no conflicting vote, the right parent and proposer, and a timestamp
//! near its own clock.

use super::Replica;
use super::prepare_and_commit::Parent;
use crate::message::SealedBlock;
use quorate_types::{BlockHash, Height};

/// R6: an honest validator's clock may be wrong by an hour, so two may be two hours apart, milliseconds. A fresh block's time is
/// no more than that, and the longest time-out, behind the own clock.
const BEHIND_MS: u64 = 2 * 3_600_000;
/// The first version of the rules that says so.
const BOUNDED_BELOW_SINCE: u16 = 2;

impl Replica {
    /// R8: a second vote for a (v, h) already voted is never signed. A record forgets what is far below its last
    /// Commit, and a replica comes by that again if its chain is lost; so what may be forgotten counts as voted.
    pub(super) fn has_voted_otherwise(&self, height: Height, block: BlockHash) -> bool {
        match self.view.own_prepares.get(&height) {
            Some(cast) => cast.vote.block != block,
            None => height <= self.view.forgotten_up_to && !mistaken!(self, VotesWhereForgotten),
        }
    }

    /// R6, as far as it concerns the order of blocks; the driver checks the rest (`Effect::Validate`).
    pub(super) fn follows(&mut self, parent: &Parent, block: &SealedBlock) -> bool {
        let header = block.header();
        let on_parent = (header.parent, header.parent_result) == (parent.block, parent.result);
        if !on_parent || header.proposer != self.primary() || header.timestamp_ms <= parent.timestamp_ms {
            return false;
        }
        if header.version >= BOUNDED_BELOW_SINCE && !mistaken!(self, NoOldestTime) {
            // A proposal that is so old is nobody's who leads now.
            let apart =
                if mistaken!(self, OldestTimeTooLate) { self.settings.max_ahead_ms } else { BEHIND_MS };
            let oldest = self.now.clock.0.saturating_sub(apart + self.settings.timeout_max_ms);
            if header.timestamp_ms.0 < oldest {
                return false;
            }
        }
        let by_clock = self.now.clock.0.saturating_add(self.settings.max_ahead_ms);
        let follows_parent = !mistaken!(self, NoParentPlusOne);
        let latest = by_clock.max(if follows_parent { parent.timestamp_ms.next().0 } else { 0 });
        let early_ms = header.timestamp_ms.0.saturating_sub(latest);
        if early_ms > 0 {
            // A proposal ahead of its time waits. The two clocks may drift, so this looks again at least
            // as often as things are sent again.
            self.epoch.timers.early_proposal = Some(self.now.time + early_ms.min(self.settings.status_ms));
        }
        early_ms == 0
    }
}
