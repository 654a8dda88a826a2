//! Gives the consensus core the chain's minimum block interval, which the mempool reads from the committed state (rule
//! R76 in `docs/internals/protocol.md`).

use super::Core;
use quorate_consensus::{Hint, Input, Pending};

impl Core {
    /// Updates the core's interval before an input that depends on it, and returns the input to pass to the core.
    ///
    /// The core proposes at once when `Pending::Some` has `full` set. The mempool sets that flag by the count and the size of
    /// all its transactions, including those that are already proposed, and ignores the limits on work and gas. If the chain
    /// has an interval, the primary therefore gets the mempool's exact decision `is_block_due` in its place.
    ///
    /// A backup keeps the original flag, because `full` makes it stop measuring how fast the primary proposes (rule R60
    /// in `docs/internals/protocol.md`). A block is due as soon as a transaction has waited for one interval, so a slow
    /// primary would never be detected.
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
