//! Limits the long transactions (above [`LONG_ABOVE`] bytes) that each peer may gossip while this node is above its
//! memory budget.
//!
//! A peer with more memory goes on accepting submissions at full speed, and would fill this node's queues and
//! mempool. Only gossip is ignored. The node still requests the transactions that a proposal or an announcement
//! names, so it keeps voting, and as the primary it gets those that the backups wait for.

use crate::mempool::limits::LONG_ABOVE;
use hashbrown::HashMap;
use quorate_p2p::NetworkKey;
use quorate_types::Transaction;

/// The bytes of a peer's long transactions that pass between two measurements of the memory. It is four times what a
/// peer that is above its own budget accepts from one organisation.
const ALLOWANCE_BYTES: usize = 256 * 1024;

#[derive(Debug, Default)]
pub(super) struct GossipAllowance {
    /// The bytes that have passed since the last measurement, by peer, or `None` within the budget.
    passed: Option<HashMap<NetworkKey, usize>>,
}

impl GossipAllowance {
    /// Starts a new period after a measurement of the memory.
    pub(super) fn renew(&mut self, is_above_budget: bool) {
        self.passed = is_above_budget.then(HashMap::new);
    }

    /// Charges a gossiped batch to its sender. If its long transactions do not fit, removes them and returns `false`.
    pub(super) fn admit(&mut self, from: NetworkKey, batch: &mut Vec<Transaction>) -> bool {
        let Some(passed) = &mut self.passed else { return true };
        let long: usize = batch.iter().map(|one| one.bytes().len()).filter(|bytes| *bytes > LONG_ABOVE).sum();
        let passed = passed.entry(from).or_default();
        let fits = *passed + long <= ALLOWANCE_BYTES;
        if fits {
            *passed += long;
        } else {
            batch.retain(|one| one.bytes().len() <= LONG_ABOVE);
        }
        fits
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::transactions;

    #[test]
    fn above_the_budget_a_peer_uses_up_only_its_own_allowance_of_long_transactions() {
        let flooder = NetworkKey([1; 32]);
        let other = NetworkKey([2; 32]);
        let long = transactions(0..1, ALLOWANCE_BYTES / 16);
        let short = transactions(0..1, LONG_ABOVE);
        let mut allowance = GossipAllowance::default();
        for (is_above_budget, admitted) in [(true, 16), (true, 16), (false, 99)] {
            allowance.renew(is_above_budget);
            assert_eq!((0..99).filter(|_| allowance.admit(flooder, &mut long.clone())).count(), admitted);
            let mut mixed = [long.clone(), short.clone()].concat();
            assert_eq!(allowance.admit(flooder, &mut mixed), !is_above_budget);
            assert_eq!(mixed.contains(&long[0]), !is_above_budget);
            assert!(mixed.contains(&short[0]), "a payment passes beside a flood");
            assert!(allowance.admit(other, &mut long.clone()));
        }
    }
}
