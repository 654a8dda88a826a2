//! Remembers the nonces that an overloaded node has rejected.
//!
//! A later transaction of the same account would be accepted as soon as there is room, and would then wait behind the
//! gap until its client sends the rejected one again, or until it expires. So it is rejected too.
//!
//! Signatures are not verified yet at this point, so a forged transaction can open a gap for another account. That only
//! forces the account's nonces to arrive in order, and only while the node is overloaded.

use hashbrown::HashMap;
use quorate_types::{AccountId, Nonce, Transaction};
use std::time::{Duration, Instant};

/// The number of senders at which all gaps are forgotten.
const SENDERS_MAX: usize = 50_000;
/// A gap is forgotten this long after the last rejection for lack of room, by which time the client has retried.
/// Otherwise a client that sends steadily would have each new transaction rejected once, forever.
pub(super) const KEPT_FOR: Duration = Duration::from_secs(2);

/// An account and its sponsor, which is another account that pays for the transaction. The load from the sponsor's organisation
/// decides about a rejection, so a flooding client could otherwise open a gap for any account by naming itself as the sponsor.
type Sender = (AccountId, Option<AccountId>);

pub(super) fn sender_of(transaction: &Transaction) -> Sender {
    (transaction.body().account, transaction.body().sponsor)
}

/// The lowest and the highest rejected nonce of a sender.
struct Gap {
    first: Nonce,
    last: Nonce,
    until: Instant,
}

#[derive(Default)]
pub(super) struct NonceGaps(HashMap<Sender, Gap>);

impl NonceGaps {
    /// Returns whether a gap precedes `nonce`. The nonces before `next` are committed.
    pub(super) fn precedes(&self, sender: Sender, next: Nonce, nonce: Nonce, now: Instant) -> bool {
        self.0
            .get(&sender)
            .is_some_and(|gap| now < gap.until && gap.last >= next && nonce > next.max(gap.first))
    }

    /// Notes a nonce that was rejected for lack of room.
    pub(super) fn open(&mut self, sender: Sender, nonce: Nonce, now: Instant) {
        if self.0.len() >= SENDERS_MAX {
            self.0.clear();
        }
        let old = self.0.get(&sender).filter(|gap| now < gap.until);
        let (first, last) = old.map_or((nonce, nonce), |gap| (nonce.min(gap.first), nonce.max(gap.last)));
        self.0.insert(sender, Gap { first, last, until: now + KEPT_FOR });
    }

    /// Notes a nonce that was rejected only because of the gap.
    pub(super) fn widen(&mut self, sender: Sender, nonce: Nonce) {
        if let Some(gap) = self.0.get_mut(&sender) {
            gap.last = nonce.max(gap.last);
        }
    }

    /// Notes an accepted nonce. Lower ones count as accepted too, because they may have gone through another node.
    pub(super) fn fill(&mut self, sender: Sender, nonce: Nonce) {
        match self.0.get_mut(&sender) {
            Some(gap) if nonce >= gap.last => drop(self.0.remove(&sender)),
            Some(gap) => gap.first = nonce.next().max(gap.first),
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SENDER: Sender = (AccountId([1; 32]), None);

    #[test]
    fn a_gap_closes_as_its_nonces_are_accepted_or_committed() {
        let now = Instant::now();
        let first_behind = |gaps: &NonceGaps, next| {
            (next..9).find(|nonce| gaps.precedes(SENDER, Nonce(next), Nonce(*nonce), now))
        };
        let mut gaps = NonceGaps::default();
        [3, 5, 4].into_iter().for_each(|nonce| gaps.open(SENDER, Nonce(nonce), now));
        assert_eq!([0, 3, 5, 6].map(|next| first_behind(&gaps, next)), [Some(4), Some(4), Some(6), None]);
        assert!(!gaps.precedes((SENDER.0, Some(AccountId([2; 32]))), Nonce(0), Nonce(8), now));
        let after_filling = [1, 3, 4, 5].map(|nonce| {
            gaps.fill(SENDER, Nonce(nonce));
            first_behind(&gaps, 0)
        });
        assert_eq!(after_filling, [Some(4), Some(5), Some(6), None]);
    }

    #[test]
    fn the_number_of_senders_is_bounded() {
        let mut gaps = NonceGaps::default();
        for number in 0..=SENDERS_MAX {
            gaps.open(
                (AccountId(*blake3::hash(&number.to_le_bytes()).as_bytes()), None),
                Nonce(0),
                Instant::now(),
            );
        }
        assert_eq!(gaps.0.len(), 1);
    }
}
