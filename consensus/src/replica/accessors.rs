//! Read-only access to the state of a replica. Rules such as R47 are in `docs/internals/protocol.md`.

use super::{CommittedTip, Halt, Phase, Replica};
use crate::message::Anchor;
use crate::time::Time;
use quorate_types::{BlockHash, Epoch, Height, ValidatorIndex, View};

/// The voting progress of a block that is not committed yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InFlight {
    /// The height of the block.
    pub height: Height,
    /// The hash of the block that the replica has accepted or prepared at this height.
    pub block: BlockHash,
    /// The validators whose Prepare votes for the block the replica has received.
    pub prepared: Vec<ValidatorIndex>,
    /// The validators whose Commit votes for the block the replica has received.
    pub committed: Vec<ValidatorIndex>,
}

impl Replica {
    /// Returns the time at which the driver must send the next [`crate::Input::Tick`], or `None` if no timer is
    /// running.
    #[must_use]
    pub fn deadline(&self) -> Option<Time> {
        self.epoch.timers.earliest(&self.view.timer)
    }

    /// Returns the highest committed block.
    #[must_use]
    pub const fn tip(&self) -> &CommittedTip {
        &self.epoch.tip
    }

    /// Returns the view that the replica entered most recently.
    #[must_use]
    pub const fn view(&self) -> View {
        self.view.number
    }

    /// Returns whether the replica is operating normally in its view or changing to a later view.
    #[must_use]
    pub const fn phase(&self) -> Phase {
        self.view.phase
    }

    /// Returns the current epoch.
    #[must_use]
    pub const fn epoch(&self) -> Epoch {
        self.epoch.context.epoch
    }

    /// Returns the replica's index in the validator set.
    ///
    /// Returns `None` for an observer, and for a validator whose vote log does not allow it to vote in this epoch.
    #[must_use]
    pub const fn own_index(&self) -> Option<ValidatorIndex> {
        self.epoch.me
    }

    /// Checks whether the vote log was found to be incomplete, in which case the current key never votes
    /// again (R47).
    #[must_use]
    pub const fn has_lost_record(&self) -> bool {
        self.has_lost_record
    }

    /// Returns the reason why the replica has halted, or `None` if it has not.
    #[must_use]
    pub const fn halted(&self) -> Option<Halt> {
        self.halted
    }

    /// Returns the primary of the current view.
    #[must_use]
    pub fn primary(&self) -> ValidatorIndex {
        self.epoch.primary(self.view.number)
    }

    /// Returns the voting progress of the uncommitted blocks that the replica has accepted in its view, lowest
    /// first.
    ///
    /// There is at most one window of such blocks. If the replica's highest prepared block is higher still, it is
    /// listed last, because other validators may have committed it in an earlier view.
    #[must_use]
    pub fn in_flight(&self) -> Vec<InFlight> {
        let one = |view: View, height: Height, block: BlockHash| {
            let (mut prepared, committed) = self.epoch.votes.cast(view, height, block);
            // Count the unverified late Prepares too, because they are for the block that has a quorum.
            if prepared.len() >= self.q() {
                prepared.extend(self.epoch.late.prepares(view, height));
                prepared.sort_unstable();
                prepared.dedup();
            }
            InFlight { height, block, prepared, committed }
        };
        let above = self.view.chain.range(self.epoch.tip.height.next()..);
        let mut all: Vec<_> = above.map(|(height, block)| one(self.view.number, *height, *block)).collect();
        let highest = all.last().map_or(self.epoch.tip.height, |last| last.height);
        let earlier = self.epoch.highest_prepared.iter().map(|p| p.vote).filter(|vote| vote.height > highest);
        all.extend(earlier.map(|vote| one(vote.view, vote.height, vote.block)));
        all
    }

    /// Returns whether the replica is still checking its vote log against its peers. Until then, it may have forgotten votes that
    /// [`Self::in_flight`] should show (R47).
    #[must_use]
    pub const fn is_checking_vote_log(&self) -> bool {
        self.epoch.recalling.is_some()
    }

    /// Returns the block from which the current view started.
    #[must_use]
    pub const fn anchor(&self) -> Anchor {
        self.view.anchor
    }

    /// Returns a description of the replica's state for debugging. The format may change in any release.
    #[must_use]
    pub fn summary(&self) -> String {
        format!(
            "epoch {}\nvalidator index {:?}\nview {}, primary is validator {}\nphase {:?}\n\
             view started from block {:?}\nhighest committed block {:?}\nview timeout {} ms\n\
             next timer deadline {:?}\nvote log incomplete {:?}\npending vote log check {:?}\nhalted {:?}\n\
             timers {:#?}\n{:#?}\nvotes for uncommitted blocks {:#?}\n",
            self.epoch(),
            self.own_index(),
            self.view.number,
            self.primary(),
            self.view.phase,
            self.view.anchor,
            self.epoch.tip,
            self.timeout_ms(),
            self.deadline(),
            self.has_lost_record,
            self.epoch.recalling,
            self.halted,
            self.view.timer,
            self.epoch.timers,
            self.epoch.votes,
        )
    }

    /// Returns the latency of the latest commit in milliseconds, from accepting the proposal to committing the
    /// block.
    ///
    /// Blocks that were only downloaded do not count. The value is 0 until the first such commit of an epoch.
    #[must_use]
    pub fn commit_ms(&self) -> u64 {
        self.epoch.timeout.latency_ms()
    }

    /// Returns the current view timeout, in milliseconds.
    #[must_use]
    pub const fn timeout_ms(&self) -> u64 {
        self.epoch.timeout.ms()
    }
}
