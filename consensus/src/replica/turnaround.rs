//! Detects a primary that takes far longer to propose a transaction than the backups take to vote (R60).
//!
//! The rule follows Prime (Amir et al., IEEE TDSC 8(4), 2011). A backup times only *probes*, which are transactions
//! that it has itself announced to the primary. Nobody can therefore make a primary look slow by withholding a
//! transaction from it. Rules such as R60 are in `docs/internals/protocol.md`.

use super::Replica;
use crate::message::SealedBlock;
use crate::time::{Now, Time};
use quorate_types::TransactionId;
use std::collections::VecDeque;

/// Maximum number of transactions (probes) that a backup times at once to measure how fast the primary
/// proposes. Beyond it, the oldest is dropped.
pub(super) const PROBES_MAX: usize = 128;
/// The number of transactions (probes) that a backup may start to time within one base view timeout, to
/// measure the primary's speed.
const PROBES_PER_TIMEOUT: u64 = 10;
/// The number of latest timed transactions (probes) that are evaluated. The primary is suspected if more than
/// half of them were proposed slowly.
pub(super) const SAMPLES: u32 = 40;
/// A timed transaction (probe) counts as slow if the primary's proposal of it takes more than this many times
/// as long as voting does.
const VOTING_FACTOR: u64 = 3;
/// A replica forgets how often it has suspected primaries of proposing late after this many base view
/// timeouts without a new suspicion.
const FORGOTTEN_AFTER_TIMEOUTS: u64 = 600;

/// The probes of one view, which are transactions that a backup times to measure how fast the
/// primary proposes.
#[derive(Clone, Debug, Default)]
pub(super) struct Probes {
    /// The timed transactions (probes) that no accepted block contains, with their start times.
    pub(super) waiting: VecDeque<(TransactionId, Time)>,
    next_at: Time,
    /// One bit for each timed transaction (probe) that has been proposed, which is set if the primary was
    /// slow to propose it. The lowest bit is the latest probe.
    slow: u64,
}

/// How often a replica has recently suspected a primary of taking too long to propose transactions.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Suspicions {
    count: usize,
    last_at: Time,
}

impl Replica {
    /// Offers a transaction as a probe, which this replica times until the primary proposes it. If the result
    /// is `true`, send it to the primary now.
    ///
    /// Offer only a transaction that has just become ready for the next block, and only while recent blocks have had ample
    /// room. Call [`Self::withdraw_probe`] if it stops being ready. Probes are optional. Without them, this replica does not
    /// suspect a primary that is slow but within the timeout (R60).
    pub fn probe(&mut self, now: Now, transaction: TransactionId) -> bool {
        let is_useful = self.votes_now()
            && !self.is_primary()
            && !self.pending.is_full()
            && self.view.own_suspect.is_none();
        let probes = &mut self.view.probes;
        if !is_useful || now.time < probes.next_at {
            return false;
        }
        if probes.waiting.len() == PROBES_MAX {
            probes.waiting.pop_front();
        }
        probes.waiting.push_back((transaction, now.time));
        probes.next_at = now.time + self.settings.timeout_base_ms / PROBES_PER_TIMEOUT;
        true
    }

    /// Stops timing how long the primary takes to propose this transaction (a probe), because a correct
    /// primary could no longer include it (R60).
    pub fn withdraw_probe(&mut self, transaction: TransactionId) {
        self.view.probes.waiting.retain(|(probe, _)| *probe != transaction);
    }

    /// Stops the clock for the timed transactions (probes) that an accepted block contains, and suspects the
    /// primary if most recent probes were slow (R60).
    pub(super) fn time_probes(&mut self, block: &SealedBlock) {
        // While the mempool holds a full block, a correct primary may have no room for a probe, so none is timed.
        if self.pending.is_full() {
            return self.view.probes.waiting.clear();
        }
        if self.view.probes.waiting.is_empty() {
            return;
        }
        let now = self.now.time;
        let allowed_ms = self.allowed_turnaround_ms();
        let mut last = None;
        let Probes { waiting, slow, .. } = &mut self.view.probes;
        for transaction in block.block().transactions.iter() {
            let place = waiting.iter().position(|(probe, _)| *probe == transaction.id());
            if let Some((probe, since)) = place.and_then(|place| waiting.remove(place)) {
                // Shift in this probe's result, and keep the latest `SAMPLES` bits.
                *slow = (*slow << 1 | u64::from(now > since + allowed_ms)) % (1 << SAMPLES);
                last = Some(probe);
            }
        }
        let slow = slow.count_ones();
        let needed = SAMPLES / 2 + 1;
        #[cfg(debug_assertions)]
        let needed = self.slow_probes_needed.unwrap_or(needed);
        if let Some(probe) = last.filter(|_| slow >= needed)
            && self.suspect_naming(probe)
        {
            self.epoch.suspicions = Suspicions { count: self.recent_suspicions() + 1, last_at: now };
        }
    }

    fn recent_suspicions(&self) -> usize {
        let Suspicions { count, last_at } = self.epoch.suspicions;
        if self.now.time < last_at + FORGOTTEN_AFTER_TIMEOUTS * self.settings.timeout_base_ms {
            count
        } else {
            0
        }
    }

    /// Returns the longest time that the primary may take to propose a probe (a transaction that this backup
    /// times) without counting as slow.
    ///
    /// It is based on the Prepare and Commit phases, which take one round trip within a quorum,
    /// plus the time to execute and to sync. It doubles after every f + 1 suspicions, because one
    /// of those primaries was correct. It is at least 3/8 of the base timeout. The minimum
    /// block interval comes on top (R76).
    fn allowed_turnaround_ms(&self) -> u64 {
        let usual_ms =
            (VOTING_FACTOR * self.epoch.timeout.slowest_ms()).max(3 * self.settings.timeout_base_ms / 8);
        let doublings = self.recent_suspicions() / self.epoch.quorum().one_honest();
        usual_ms.saturating_mul(1 << doublings.min(16)).saturating_add(self.block_interval_ms)
    }
}
