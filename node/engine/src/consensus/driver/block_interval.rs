//! Gives the consensus core the chain's minimum block interval, which the mempool reads from the committed state (R76).

use super::Core;
use quorate_consensus::{Hint, Input, Pending};

impl Core {
    /// Updates the core's interval before an input that depends on it, and returns the input to pass to the core.
    ///
    /// The mempool's usual report of a full block counts transactions that are already proposed, and ignores work and gas. A
    /// primary under an interval is told instead whether a block is due. A backup does not, because it would stop timing a slow
    /// primary as soon as a transaction had waited for an interval (R60).
    pub(super) fn apply_block_interval(&mut self, input: Input) -> Input {
        if !matches!(input, Input::Pending(_) | Input::Tick) {
            return input;
        }
        let pacing = self.mempool_status.borrow().pacing;
        self.hint(Hint::BlockIntervalMs(pacing.interval_ms));
        let is_paced = pacing.interval_ms > 0 && self.replica.own_index() == Some(self.replica.primary());
        match input {
            Input::Pending(Pending::Some { oldest, .. }) if is_paced => {
                Input::Pending(Pending::Some { oldest, full: pacing.is_block_due })
            }
            other => other,
        }
    }
}
