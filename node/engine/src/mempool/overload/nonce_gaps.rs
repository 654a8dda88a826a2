//! Remembers the nonces that an overloaded node has rejected.
//!
//! A later transaction of the same account would be accepted as soon as there is room, and would then wait until its client
//! sends the rejected one again, or expire. So it is rejected too. The signatures are not verified yet, but a forged transaction
//! only makes the node insist that the account's nonces arrive in order, and only while a flood competes with its payer.

use hashbrown::HashMap;
use quorate_types::{AccountId, Nonce, Transaction};

/// The number of senders at which all gaps are forgotten.
const SENDERS_MAX: usize = 50_000;

/// An account and its sponsor. The sponsor's organisation decides about a rejection, so a flooder could otherwise open
/// gaps for anybody by naming itself.
type Sender = (AccountId, Option<AccountId>);

pub(super) fn sender_of(transaction: &Transaction) -> Sender {
    (transaction.body().account, transaction.body().sponsor)
}

/// The lowest and the highest rejected nonce of each sender.
#[derive(Default)]
pub(super) struct NonceGaps(HashMap<Sender, (Nonce, Nonce)>);

impl NonceGaps {
    /// Returns whether a gap precedes `nonce`. The nonces before `next` are committed.
    pub(super) fn precedes(&self, sender: Sender, next: Nonce, nonce: Nonce) -> bool {
        self.0.get(&sender).is_some_and(|(first, last)| *last >= next && nonce > next.max(*first))
    }

    /// Notes a rejected nonce.
    pub(super) fn open(&mut self, sender: Sender, nonce: Nonce) {
        if self.0.len() >= SENDERS_MAX {
            self.0.clear();
        }
        let (first, last) = self.0.entry(sender).or_insert((nonce, nonce));
        (*first, *last) = (nonce.min(*first), nonce.max(*last));
    }

    /// Notes an accepted nonce. Lower ones count as accepted too, because they may have gone through another node.
    pub(super) fn fill(&mut self, sender: Sender, nonce: Nonce) {
        match self.0.get_mut(&sender) {
            Some((_, last)) if nonce >= *last => drop(self.0.remove(&sender)),
            Some((first, _)) => *first = nonce.next().max(*first),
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
        let first_behind = |gaps: &NonceGaps, next| {
            (next..9).find(|nonce| gaps.precedes(SENDER, Nonce(next), Nonce(*nonce)))
        };
        let mut gaps = NonceGaps::default();
        [3, 5, 4].into_iter().for_each(|nonce| gaps.open(SENDER, Nonce(nonce)));
        assert_eq!([0, 3, 5, 6].map(|next| first_behind(&gaps, next)), [Some(4), Some(4), Some(6), None]);
        assert!(!gaps.precedes((SENDER.0, Some(AccountId([2; 32]))), Nonce(0), Nonce(8)));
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
            gaps.open((AccountId(*blake3::hash(&number.to_le_bytes()).as_bytes()), None), Nonce(0));
        }
        assert_eq!(gaps.0.len(), 1);
    }
}
