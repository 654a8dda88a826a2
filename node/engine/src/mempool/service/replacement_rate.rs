//! Limits the rate at which clients replace pending transactions.
//!
//! A replacement costs neither quota nor room in the mempool, but every node receives and verifies it. Peers' replacements
//! are not limited here, so that all mempools end with the same transaction.

use crate::mempool::limits::LONG_ABOVE;
use hashbrown::HashMap;
use quorate_types::{AccountId, OrganisationId, Rejection};
use std::time::{Duration, Instant};

/// The time for which one byte of a replacement counts against its sender. That allows 62,500 bytes per second.
const TIME_PER_BYTE: Duration = Duration::from_micros(16);
/// The time by which a sender may be ahead of the rate.
const BURST: Duration = Duration::from_secs(1);

/// The key under which replacements share one rate limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Sender {
    /// The replacements above [`LONG_ABOVE`] bytes of all of an organisation's accounts.
    Organisation(OrganisationId),
    /// All other replacements count for their account, so that nobody else can keep it from cancelling a payment.
    Account(AccountId),
}

impl Sender {
    pub(super) fn new(organisation: Option<OrganisationId>, account: AccountId, bytes: usize) -> Self {
        organisation.filter(|_| bytes > LONG_ABOVE).map_or(Self::Account(account), Self::Organisation)
    }
}

/// The time until which each sender's recent replacements count.
#[derive(Debug, Default)]
pub(super) struct ReplacementRate(HashMap<Sender, Instant>);

impl ReplacementRate {
    pub(super) fn check(&self, sender: Sender, now: Instant) -> Result<(), Rejection> {
        if self.0.get(&sender).is_some_and(|until| *until > now + BURST) {
            Err(Rejection::Busy)
        } else {
            Ok(())
        }
    }

    pub(super) fn charge(&mut self, sender: Sender, bytes: usize, now: Instant) {
        self.0.retain(|_, until| *until > now);
        *self.0.entry(sender).or_insert(now) += TIME_PER_BYTE * bytes as u32;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sender_beyond_its_rate_waits_alone_and_is_then_forgotten() {
        let mut rate = ReplacementRate::default();
        let now = Instant::now();
        let [greedy, other] = [1, 2].map(|byte| Sender::new(None, AccountId([byte; 32]), 60_000));
        for _ in 0..2 {
            assert_eq!(rate.check(greedy, now), Ok(()));
            rate.charge(greedy, 60_000, now);
        }
        assert_eq!([greedy, other].map(|sender| rate.check(sender, now)), [Err(Rejection::Busy), Ok(())]);
        assert_eq!(rate.check(greedy, now + BURST), Ok(()));
        rate.charge(other, 200, now + 2 * BURST);
        assert_eq!(rate.0.len(), 1);
    }
}
