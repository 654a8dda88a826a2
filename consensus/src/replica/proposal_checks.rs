//! The checks before a validator votes for a proposal: no conflicting vote, the right parent and proposer, and a
//! timestamp near its own clock. Rules such as R6 are in `docs/internals/protocol.md`.

use super::Replica;
use super::prepare_and_commit::Parent;
use crate::message::SealedBlock;
use quorate_types::{BlockHash, Height};

/// Maximum assumed difference between the clocks of two honest validators, in milliseconds. Each
/// may be wrong by an hour. A new block's time may lag the local clock by this much plus the
/// maximum view timeout (R6).
const BEHIND_MS: u64 = 2 * 3_600_000;
/// The first protocol version that rejects a proposal whose timestamp is too old.
const BOUNDED_BELOW_SINCE: u16 = 2;

impl Replica {
    /// Returns whether voting for this block could contradict an earlier vote at the same view and
    /// height (R8). The vote log discards votes far below its last Commit, and a replica that lost
    /// its ledger passes those heights again, so they count as already voted.
    pub(super) fn has_voted_otherwise(&self, height: Height, block: BlockHash) -> bool {
        match self.view.own_prepares.get(&height) {
            Some(cast) => cast.vote.block != block,
            None => height <= self.view.forgotten_up_to && !has_bug!(self, VotesWhereForgotten),
        }
    }

    /// Checks a proposal's parent, proposer and timestamp (R6). The driver checks everything else
    /// in `Effect::Validate`.
    pub(super) fn follows(&mut self, parent: &Parent, block: &SealedBlock) -> bool {
        let header = block.header();
        let on_parent = (header.parent, header.parent_result) == (parent.block, parent.result);
        if !on_parent || header.proposer != self.primary() || header.timestamp_ms <= parent.timestamp_ms {
            return false;
        }
        if header.version >= BOUNDED_BELOW_SINCE && !has_bug!(self, NoOldestTime) {
            // An honest current primary cannot have sent a proposal this old.
            let skew = if has_bug!(self, OldestTimeTooLate) { self.settings.max_ahead_ms } else { BEHIND_MS };
            let oldest = self.now.clock.0.saturating_sub(skew + self.settings.timeout_max_ms);
            if header.timestamp_ms.0 < oldest {
                return false;
            }
        }
        let by_clock = self.now.clock.0.saturating_add(self.settings.max_ahead_ms);
        let follows_parent = !has_bug!(self, NoParentPlusOne);
        let latest = by_clock.max(if follows_parent { parent.timestamp_ms.next().0 } else { 0 });
        let early_ms = header.timestamp_ms.0.saturating_sub(latest);
        if early_ms > 0 {
            // A proposal dated in the future waits. The two clocks may drift, so check again at
            // least every `status_ms`.
            self.epoch.timers.early_proposal = Some(self.now.time + early_ms.min(self.settings.status_ms));
        }
        early_ms == 0
    }
}
