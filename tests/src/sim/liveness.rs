//! The liveness deadlines after the simulated faults have ended (healing): one for the first commit, and one
//! for committing all transactions.

use super::checker::Violation;
use super::clients::transactions;
use super::node::{SimNode, Standing};
use super::settings::{RESUMED_TIMEOUTS, TIMEOUT_MAX_MS};
use super::world::World;

/// Largest clock skew in milliseconds that cannot cause an honest primary's blocks to be rejected.
pub(super) const SKEW_MAX_MS: i64 = 1_000;
/// Number of sequential message delays in a view change and the commit that follows it.
pub(super) const ROUNDS: u64 = 8;
/// Number of base timeouts in which the network must commit every submitted transaction in one epoch once the
/// faults have ended, not counting the views that are bound to fail.
const LIVENESS_TIMEOUTS: u64 = 20;

impl World {
    /// Returns the time in milliseconds within which a healed network must commit everything.
    ///
    /// The current view may fail, and so may one view for each unusable primary. After the first f, each
    /// takes twice as long as the one before, and so do up to three of those if they start (R31). Faulty primaries are
    /// unusable. With a wrong clock, all but one may be: if f are silent, every vote is needed, so no
    /// timestamp may be ahead of the slowest clock (R6).
    ///
    /// With both a wrong clock and Byzantine validators, more than f may fail a primary, and a Byzantine
    /// validator whose vote is needed may delay it until just before each timeout. A primary that barely
    /// meets the timeout keeps its view until its term ends (R41).
    fn liveness_bound_ms(&self) -> u64 {
        let faulty = |n: &&SimNode| self.silent.contains(&n.index) || n.standing != Standing::Honest;
        let unfit = if self.skewed { self.nodes.len() - 1 } else { self.nodes.iter().filter(faulty).count() };
        let sets = self.roster.epochs().map(|epoch| self.roster.set(epoch));
        let f = sets.map(|set| set.quorum().f()).min().unwrap_or(0);
        let doublings = |i: usize| i.saturating_sub(f).min(32) + i.min(f).saturating_sub(1).min(3);
        let doubled = |i: usize| self.timeout_ms << doublings(i);
        let lost = (0..=unfit).map(|i| doubled(i).min(TIMEOUT_MAX_MS));
        let epochs = 1 + self.members.changes as u64;
        let slow = self.slow_primary || self.skewed && !self.coalition.is_empty();
        let blocks = if slow { transactions().len() as u64 } else { 0 };
        let stalled_ms = blocks * self.timeout_ms + self.delay_bound_ms();
        epochs * LIVENESS_TIMEOUTS * self.base_ms + lost.sum::<u64>() + stalled_ms
    }

    /// Extends the liveness deadline when a node's timeout grows after the faults have ended (healing). A
    /// block that was accepted before healing and committed after it raises the timeout by its slowness
    /// (R31).
    pub(super) fn watch_timeout(&mut self, timeout_ms: u64) {
        if let Some((healed, deadline)) = self.healed {
            self.timeout_ms = self.timeout_ms.max(timeout_ms);
            self.healed = Some((healed, deadline.max(healed + self.liveness_bound_ms())));
        }
    }

    /// Checks how soon after the end of the faults (healing) the first block is committed (invariant L). The
    /// bound uses the timeouts in force at healing, which earlier slow commits may have raised (R31), and any
    /// increase caused by older blocks that commit only afterwards. Runs with a permanently wrong clock are
    /// exempt.
    pub(super) fn watch_resumption(&mut self) {
        let Some((healed, _)) = self.healed else { return };
        let Some(first) = self.outcome.commits_ms.iter().find(|at| **at > healed) else { return };
        let resumed_ms = first - healed;
        self.outcome.resumed_ms = resumed_ms;
        let bound_ms = RESUMED_TIMEOUTS * self.base_ms.max(self.healed_timeout_ms);
        if resumed_ms > bound_ms && !self.skewed && self.outcome.violation.is_none() {
            let text =
                format!("L: nothing is committed within {bound_ms} ms after healing, then at {first} ms");
            self.outcome.violation = Some(Violation(text));
        }
    }
}
