//! Rejects the submissions that an overloaded network would leave waiting, before their signatures are verified (R75).
//!
//! While a backlog stands, the rate of commits is the network's capacity. The backlog may then hold as many transactions as
//! that commits in the allowed wait (Little's law). Above it, a transaction is rejected only if it would wait behind at least half
//! of the backlog. Blocks are shared fairly, so a flood does not shut out other organisations.

#[cfg(test)]
use crate::injected_bugs::{Mistake, makes};
use crate::messages::Progress;
use quorate_mempool::{Backlog, Claim};
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The backlog that is allowed at any rate of commits. It keeps blocks large, and lets a modest burst pass.
const ALWAYS_ALLOWED: usize = 2_048;
/// The smallest backlog at which the rate of commits counts as the capacity.
const STANDING_FROM: usize = ALWAYS_ALLOWED / 4;
/// The shortest time over which the capacity is measured.
const MEASURED_OVER: Duration = Duration::from_secs(1);
/// A measurement of the capacity is forgotten after this time.
const REMEMBERED_FOR: Duration = Duration::from_secs(10);

/// Watches the mempool's backlog and the rate of commits.
#[derive(Clone)]
pub(crate) struct Overload {
    progress: watch::Receiver<Progress>,
    /// The longest wait that the backlog may cause. Zero allows any.
    allowed_wait: Duration,
    /// The number of committed transactions at the last look.
    committed: u64,
    /// When the current measurement began, and the number of committed transactions then.
    measuring: Option<(Instant, u64)>,
    /// When the capacity was last measured, and its value in transactions per second.
    capacity: Option<(Instant, f64)>,
}

/// A backlog that is at its limit, or near it.
pub(super) struct Limit {
    backlog: Backlog,
    /// The number of transactions that may be added now.
    room: usize,
}

impl Overload {
    pub(crate) const fn new(progress: watch::Receiver<Progress>, allowed_wait: Duration) -> Self {
        Self { progress, allowed_wait, committed: 0, measuring: None, capacity: None }
    }

    /// Returns the limit for the next submissions, if the capacity is known. `unverified` transactions from peers are
    /// on their way to the mempool, and a commit spends `in_transit` on the network.
    pub(super) fn limit(&mut self, unverified: usize, in_transit: Duration, now: Instant) -> Option<Limit> {
        let (backlog, committed) = {
            let progress = self.progress.borrow();
            (progress.backlog.clone(), progress.committed_transactions)
        };
        let total = backlog.total();
        if std::mem::replace(&mut self.committed, committed) != committed {
            self.measure(total, now);
        }
        let (_, per_second) =
            self.capacity.filter(|(at, _)| now < *at + REMEMBERED_FOR && !self.allowed_wait.is_zero())?;
        let allowed = ((self.allowed_wait + in_transit).as_secs_f64() * per_second) as usize;
        // A peer can send any number of useless transactions, so they count for no more than the backlog itself.
        let room = allowed.max(ALWAYS_ALLOWED).saturating_sub(total + unverified.min(total));
        Some(Limit { backlog, room })
    }

    /// Notes a commit that has left a backlog of `total` transactions.
    fn measure(&mut self, total: usize, now: Instant) {
        if total < STANDING_FROM {
            self.measuring = None;
            return;
        }
        let (since, before) = *self.measuring.get_or_insert((now, self.committed));
        if now >= since + MEASURED_OVER {
            let rate = (self.committed - before) as f64 / (now - since).as_secs_f64();
            let last =
                self.capacity.filter(|(at, _)| now < *at + REMEMBERED_FOR).map_or(rate, |(_, last)| last);
            (self.capacity, self.measuring) = (Some((now, last.midpoint(rate))), Some((now, self.committed)));
        }
    }
}

impl Limit {
    /// Takes room for one transaction, and returns whether there was any.
    pub(super) fn take_room(&mut self) -> bool {
        self.room.checked_sub(1).inspect(|left| self.room = *left).is_some()
    }

    /// Returns whether a transaction would overtake most of the backlog. It follows `earlier` pending ones of its account.
    pub(super) fn would_overtake(&self, claim: &Claim, earlier: usize) -> bool {
        #[cfg(test)]
        if makes(Mistake::ShedsEverybody) {
            return false;
        }
        claim.is_freeze() || 2 * self.backlog.ahead_of(claim, earlier) < self.backlog.total()
    }
}

#[cfg(test)]
pub(super) mod tests;
