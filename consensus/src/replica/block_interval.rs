//! Enforces a minimum interval between blocks that are not full, and extends the view timer by that interval, so that
//! backups do not replace a primary for observing it (R76). Rules such as R76 are in `docs/internals/protocol.md`.

use super::Replica;
use super::retransmission::WaitReason;
use crate::time::Time;

impl Replica {
    /// Returns the earliest time at which this primary may propose a block that is not full.
    pub(super) fn interval_ends_at(&self) -> Time {
        // `inherited` covers the heights from before a restart, so this asks whether it has proposed since.
        let has_proposed = self.view.proposing.proposed_up_to > self.view.proposing.inherited;
        if has_proposed { self.epoch.proposed_at + self.block_interval_ms } else { self.now.time }
    }

    /// Defers a view timer that runs only for transactions, so that it starts when the primary's interval has certainly ended.
    /// A backup still relays its transactions after half the usual timeout (`timer.half`), because the primary must
    /// have them when the interval ends (R33).
    pub(super) fn allow_for_interval(&mut self, waits_for: Option<WaitReason>) {
        let now = self.now.time;
        let timeout_ms = self.epoch.timeout.ms();
        // The tip was proposed before this replica committed it, and before this replica started.
        let ends_at = self.epoch.tip_at + self.block_interval_ms;
        // The anchor is the block from which the view started. A primary does not wait with its first block above it.
        let may_wait = self.epoch.tip.height > self.view.anchor.height && ends_at > now;
        let timer = &mut self.view.timer;
        match waits_for {
            Some(WaitReason::Transactions) if may_wait => {
                timer.progress = Some(ends_at + timeout_ms);
                timer.is_deferred = true;
            }
            // The interval does not excuse a block that fails to commit.
            Some(WaitReason::Block) if timer.is_deferred => {
                timer.progress = timer.progress.min(Some(now + timeout_ms));
                timer.half = Some(now + timeout_ms / 2);
                timer.is_deferred = false;
            }
            _ => {}
        }
    }
}
