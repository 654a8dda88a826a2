//! Rejects the submissions that an overloaded network would leave waiting, before their signatures are verified (rule
//! R75 in `docs/internals/protocol.md`).
//!
//! While the mempool has a backlog, the rate of commits equals the network's capacity. The backlog may then hold as
//! many transactions as the network commits within the allowed wait (Little's law). Above it, a transaction is rejected
//! only if it would wait behind at least half of the backlog, or behind a rejected nonce. Blocks are shared fairly, so
//! a flood does not shut out other organisations.

mod nonce_gaps;

#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::messages::Progress;
use nonce_gaps::{NonceGaps, sender_of};
use quorate_mempool::{Backlog, Claim};
use quorate_types::execution::InvalidTransaction;
use quorate_types::{Nonce, Transaction};
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The backlog that is allowed at any rate of commits. It keeps blocks large, and lets a modest burst pass.
const ALWAYS_ALLOWED: usize = 2_048;
/// The smallest backlog at which the rate of commits counts as the capacity.
const SATURATED_BACKLOG_MIN: usize = ALWAYS_ALLOWED / 4;
/// The shortest time over which the capacity is measured.
const MEASURED_OVER: Duration = Duration::from_secs(1);
/// A measurement of the capacity is forgotten after this time.
const REMEMBERED_FOR: Duration = Duration::from_secs(10);

/// Watches the mempool's backlog and the rate of commits.
pub(crate) struct Overload {
    progress: watch::Receiver<Progress>,
    /// The longest wait that the backlog may cause. Zero allows any.
    allowed_wait: Duration,
    /// The number of committed transactions at the last call of [`Self::limit`].
    committed: u64,
    /// When the current measurement began, and the number of committed transactions then.
    measuring: Option<(Instant, u64)>,
    /// When the capacity was last measured, and its value in transactions per second.
    capacity: Option<(Instant, f64)>,
    gaps: NonceGaps,
}

/// A backlog that is at its limit, or near it.
pub(super) struct Limit<'a> {
    backlog: Backlog,
    gaps: &'a mut NonceGaps,
    /// The number of transactions that may be added now.
    room: usize,
    now: Instant,
}

impl Overload {
    pub(crate) fn new(progress: watch::Receiver<Progress>, allowed_wait: Duration) -> Self {
        Self {
            progress,
            allowed_wait,
            committed: 0,
            measuring: None,
            capacity: None,
            gaps: NonceGaps::default(),
        }
    }

    /// Returns the limit for the next submissions, if the capacity is known. `unverified` transactions from peers are
    /// on their way to the mempool, and a commit spends `in_transit` on the network.
    pub(super) fn limit(
        &mut self,
        unverified: usize,
        in_transit: Duration,
        now: Instant,
    ) -> Option<Limit<'_>> {
        let progress = self.progress.borrow();
        let backlog = progress.backlog.clone();
        let committed = progress.committed_transactions;
        let pacing = progress.pacing;
        drop(progress);
        let total = backlog.total();
        if std::mem::replace(&mut self.committed, committed) != committed {
            self.measure(total, now);
        }
        let Some(per_second) = self.capacity_at(now).filter(|_| !self.allowed_wait.is_zero()) else {
            self.gaps = NonceGaps::default();
            return None;
        };
        // A minimum block interval lowers the measured rate, but a full block is proposed without waiting for it (rule
        // R76 in `docs/internals/protocol.md`). So the backlog may always exceed one block by a quarter.
        let wait = self.allowed_wait + in_transit + Duration::from_millis(pacing.interval_ms);
        let allowed = ((wait.as_secs_f64() * per_second) as usize).max(pacing.block_transactions * 5 / 4);
        // A peer can send any number of useless transactions, so they count for no more than the backlog itself.
        let room = allowed.max(ALWAYS_ALLOWED).saturating_sub(total + unverified.min(total));
        Some(Limit { backlog, gaps: &mut self.gaps, room, now })
    }

    fn capacity_at(&self, now: Instant) -> Option<f64> {
        self.capacity.filter(|(at, _)| now < *at + REMEMBERED_FOR).map(|(_, per_second)| per_second)
    }

    /// Notes a commit that has left a backlog of `total` transactions.
    fn measure(&mut self, total: usize, now: Instant) {
        if total < SATURATED_BACKLOG_MIN {
            self.measuring = None;
            return;
        }
        let (since, before) = *self.measuring.get_or_insert((now, self.committed));
        if now >= since + MEASURED_OVER {
            let rate = (self.committed - before) as f64 / (now - since).as_secs_f64();
            let last = self.capacity_at(now).unwrap_or(rate);
            (self.capacity, self.measuring) = (Some((now, last.midpoint(rate))), Some((now, self.committed)));
        }
    }
}

impl Limit<'_> {
    /// Decides whether a client's transaction is accepted. Its account has the nonce `next`. `claim` returns the
    /// transaction's demand on its payer's fair share of a block, or `None` if it is exempt. It is called only when the
    /// transaction may be rejected. An admin's freeze of an account is always accepted.
    pub(super) fn accepts(
        &mut self,
        transaction: &Transaction,
        next: Nonce,
        claim: impl FnOnce() -> Result<Option<Claim>, InvalidTransaction>,
    ) -> Result<bool, InvalidTransaction> {
        let sender = sender_of(transaction);
        let nonce = transaction.body().nonce;
        let is_behind_gap = self.gaps.precedes(sender, next, nonce, self.now);
        if (is_behind_gap || self.room == 0)
            && let Some(claim) = claim()?.filter(|claim| !claim.is_freeze())
        {
            if self.room == 0 && !self.would_overtake(&claim, (nonce.0 - next.0) as usize) {
                self.gaps.open(sender, nonce, self.now);
                return Ok(false);
            }
            if is_behind_gap {
                self.gaps.widen(sender, nonce);
                return Ok(false);
            }
        }
        self.room = self.room.saturating_sub(1);
        self.gaps.fill(sender, nonce);
        Ok(true)
    }

    /// Notes a transaction that a peer has accepted.
    pub(super) fn accepted_by_peer(&mut self, transaction: &Transaction) {
        self.gaps.fill(sender_of(transaction), transaction.body().nonce);
    }

    /// Returns whether a transaction would overtake most of the backlog. It follows `earlier` pending ones of its account.
    fn would_overtake(&self, claim: &Claim, earlier: usize) -> bool {
        #[cfg(test)]
        if is_injected(InjectedBug::ShedsEverybody) {
            return false;
        }
        2 * self.backlog.ahead_of(claim, earlier) < self.backlog.total()
    }
}

#[cfg(test)]
pub(crate) mod tests;
