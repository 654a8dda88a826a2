//! What others may see of a replica.

use super::{CommittedTip, Halt, Phase, Replica};
use crate::message::Anchor;
use crate::time::Time;
use quorate_types::{BlockHash, Epoch, Height, ValidatorIndex, View};

/// A height that is being decided on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InFlight {
    /// Which.
    pub height: Height,
    /// The block that the replica has accepted there in its view.
    pub block: BlockHash,
    /// Whose Prepares for it the replica holds.
    pub prepared: Vec<ValidatorIndex>,
    /// Whose Commits for it the replica holds.
    pub committed: Vec<ValidatorIndex>,
}

impl Replica {
    /// When the next [`crate::Input::Tick`] is due.
    #[must_use]
    pub fn deadline(&self) -> Option<Time> {
        self.epoch.timers.earliest(&self.view.timer)
    }

    /// The committed tip.
    #[must_use]
    pub const fn tip(&self) -> &CommittedTip {
        &self.epoch.tip
    }

    /// The view entered last.
    #[must_use]
    pub const fn view(&self) -> View {
        self.view.number
    }

    /// Whether it votes in its view or is changing to another.
    #[must_use]
    pub const fn phase(&self) -> Phase {
        self.view.phase
    }

    /// Its epoch.
    #[must_use]
    pub const fn epoch(&self) -> Epoch {
        self.epoch.context.epoch
    }

    /// Its seat, if it may vote with it.
    #[must_use]
    pub const fn seat(&self) -> Option<ValidatorIndex> {
        self.epoch.me
    }

    /// Whether others have shown that its vote record is not whole (R47).
    #[must_use]
    pub const fn has_lost_record(&self) -> bool {
        self.has_lost_record
    }

    /// Why it has stopped voting, if it has.
    #[must_use]
    pub const fn halted(&self) -> Option<Halt> {
        self.halted
    }

    /// The primary of the current view.
    #[must_use]
    pub fn primary(&self) -> ValidatorIndex {
        self.epoch.primary(self.view.number)
    }

    /// The blocks above the tip that it has accepted in its view, lowest first; at most a window of them. If the one that it
    /// has prepared last is higher still, that follows: others may have committed it in an earlier view.
    #[must_use]
    pub fn in_flight(&self) -> Vec<InFlight> {
        let one = |view: View, height: Height, block: BlockHash| {
            let (mut prepared, committed) = self.epoch.votes.cast(view, height, block);
            // They are for the block that has a quorum.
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

    /// The block on which its view started.
    #[must_use]
    pub const fn anchor(&self) -> Anchor {
        self.view.anchor
    }

    /// What it does, as text for developers: it may look otherwise in any version.
    #[must_use]
    pub fn summary(&self) -> String {
        format!(
            "epoch {}\nseat {:?}\nview {}, led by {}\nphase {:?}\nanchor {:?}\ntip {:?}\ntime-out {} ms\n\
             next deadline {:?}\nrecord lost {:?}\nrecalling {:?}\nhalted {:?}\ntimers {:#?}\n{:#?}\nvotes in flight {:#?}\n",
            self.epoch(),
            self.seat(),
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

    /// What the last block that it voted on took from its acceptance to its commit, milliseconds; 0 before an epoch's first.
    #[must_use]
    pub fn commit_ms(&self) -> u64 {
        self.epoch.timeout.latency_ms()
    }

    /// The present time-out of a view, milliseconds.
    #[must_use]
    pub const fn timeout_ms(&self) -> u64 {
        self.epoch.timeout.ms()
    }
}
