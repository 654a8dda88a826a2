//! Computes how many failures of validators and relays it takes until no quorum is mutually connected.
//!
//! That is a search for cliques, whose cost can be exponential. It is cheap for the shapes that firewalls produce. A search
//! that exceeds its budget gives too low a tolerance, but never reports a lost quorum.

use crate::messages::ValidatorKeys;
use quorate_p2p::NetworkKey;
use quorate_types::ValidatorIndex;
use quorate_types::quorum::Quorum;
use quorate_types::validator::VALIDATORS_MAX;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of steps of one search, each of which looks at every validator once.
const STEPS_MAX: usize = 2_000;

/// A set of validators, with one bit for each index.
pub(super) type ValidatorMask = u128;
pub(super) type Pair = [ValidatorIndex; 2];
pub(super) type Relays = BTreeSet<NetworkKey>;

const _: () = assert!(VALIDATORS_MAX <= ValidatorMask::BITS as usize);

/// Returns the set with only this validator. It is empty for an impossible index.
pub(super) fn bit(index: ValidatorIndex) -> ValidatorMask {
    1_u128.checked_shl(index.0.into()).unwrap_or(0)
}

/// The effect of missing and relayed connections. The default is none.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Verdict {
    /// Whether a quorum votes, but no quorum is mutually connected.
    pub(super) is_split: bool,
    /// How many fewer failures the network tolerates than it would with direct connections.
    pub(super) lost_tolerance: usize,
    /// The relays among the fewest failures that stop the chain.
    pub(super) critical_relays: Relays,
}

/// The voting validators, and their connections that are not direct.
pub(super) struct Graph<'a> {
    validators: &'a ValidatorKeys,
    voting: ValidatorMask,
    /// The pairs that are disconnected once all of these relays have failed.
    pairs: BTreeMap<Relays, Vec<Pair>>,
    steps: usize,
}

impl<'a> Graph<'a> {
    pub(super) fn new(validators: &'a ValidatorKeys, voting: impl Iterator<Item = ValidatorIndex>) -> Self {
        let voting = voting.fold(0, |voting, index| voting | bit(index));
        Self { validators, voting, pairs: BTreeMap::new(), steps: 0 }
    }

    /// Records that two voting validators need one of these relays. Without any, they are not connected.
    pub(super) fn depend(&mut self, pair: Pair, relays: Relays) {
        self.pairs.entry(relays).or_default().push(pair);
    }

    pub(super) fn assess(mut self) -> Verdict {
        let quorum = Quorum::of(self.validators.keys().len().max(1)).q();
        // The number of failures that stop the chain if all connections are direct.
        let at_best = (self.voting.count_ones() as usize + 1).saturating_sub(quorum);
        let mut fewest = at_best;
        let mut critical_relays = Relays::new();
        // The sets of failed relays that disconnect some pair are examined in the order of their size.
        let mut queue = BTreeSet::from([(0, Relays::new())]);
        while let Some((size, failed)) = queue.pop_first().filter(|(size, _)| *size < fewest) {
            if self.steps >= STEPS_MAX {
                (fewest, critical_relays) = (size, Relays::new());
                break;
            }
            let failures = size + (self.connected_without(&failed) + 1).saturating_sub(quorum);
            for relays in self.pairs.keys().take(STEPS_MAX) {
                let more: Relays = failed.union(relays).copied().collect();
                queue.extend((more.len() > size).then_some((more.len(), more)));
            }
            self.steps += self.pairs.len();
            if failures < fewest {
                (fewest, critical_relays) = (failures, failed);
            }
        }
        let is_split = at_best > 0 && fewest == 0 && self.steps < STEPS_MAX;
        Verdict { is_split, lost_tolerance: at_best.saturating_sub(fewest.max(1)), critical_relays }
    }

    /// Returns the size of the largest mutually connected group after these relays have failed.
    fn connected_without(&mut self, failed: &Relays) -> usize {
        let mut unconnected = [0; ValidatorMask::BITS as usize];
        let broken = self.pairs.iter().filter(|(relays, _)| relays.is_subset(failed));
        for [one, other] in broken.flat_map(|(_, pairs)| pairs) {
            unconnected[usize::from(one.0)] |= bit(*other);
            unconnected[usize::from(other.0)] |= bit(*one);
        }
        let gone = failed.iter().filter_map(|relay| self.validators.index_of(*relay));
        let remaining = gone.fold(self.voting, |voting, index| voting & !bit(index));
        self.largest_group(&unconnected, remaining) as usize
    }

    /// Returns the size of the largest clique in `among`. `unconnected[i]` has the validators that validator i cannot reach.
    /// The search picks the validator that lacks the most connections, and tries the groups without it and with it.
    fn largest_group(&mut self, unconnected: &[ValidatorMask], among: ValidatorMask) -> u32 {
        self.steps += 1;
        let members = unconnected.iter().enumerate().filter(|(index, _)| (among >> index) & 1 == 1);
        let lacking = members.map(|(index, others)| ((others & among).count_ones(), index));
        let Some((most @ 1.., worst)) = lacking.max() else { return among.count_ones() };
        let without = self.largest_group(unconnected, among & !(1 << worst));
        let with = among & !unconnected[worst];
        // If each validator lacks at most one connection, it does not matter which end is left out.
        if most == 1 || with.count_ones() <= without || self.steps >= STEPS_MAX {
            return without;
        }
        without.max(self.largest_group(unconnected, with))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Judges a network whose validators all vote. Relay numbers below `size` are validators.
    fn assess(size: u8, pairs: impl IntoIterator<Item = ([u16; 2], Vec<u8>)>) -> (bool, usize) {
        let key = |number: u8| NetworkKey([number; 32]);
        let validators: ValidatorKeys = (0..size).map(key).collect();
        let mut graph = Graph::new(&validators, (0..u16::from(size)).map(ValidatorIndex));
        for (pair, relays) in pairs {
            graph.depend(pair.map(ValidatorIndex), relays.into_iter().map(key).collect());
        }
        let verdict = graph.assess();
        (verdict.is_split, verdict.lost_tolerance)
    }

    /// Returns all pairs of these validators, each with the same relays.
    fn all_pairs(validators: std::ops::Range<u16>, relays: &[u8]) -> Vec<([u16; 2], Vec<u8>)> {
        let pairs =
            validators.clone().flat_map(|one| (one + 1..validators.end).map(move |other| [one, other]));
        pairs.map(|pair| (pair, relays.to_vec())).collect()
    }

    #[test]
    fn members_that_only_dial_out_need_more_relays_than_failures_are_tolerated() {
        assert_eq!(assess(4, []), (false, 0));
        assert_eq!(assess(4, all_pairs(2..4, &[])), (false, 1));
        assert_eq!(assess(4, all_pairs(2..4, &[0, 1])), (false, 0));
        assert_eq!(assess(4, all_pairs(1..4, &[])), (true, 1));
        assert_eq!(assess(4, all_pairs(1..4, &[0])), (false, 1));
        assert_eq!(assess(4, all_pairs(1..4, &[0, 200])), (false, 0));
        assert_eq!(assess(7, all_pairs(0..7, &[200, 201])), (false, 1));
        assert_eq!(assess(7, all_pairs(0..7, &[200, 201, 202])), (false, 0));
        assert_eq!(assess(128, all_pairs(0..128, &[200, 201])), (false, 41));
    }

    #[test]
    fn the_failures_of_different_relays_add_up() {
        // Each of these relays costs only one validator, as the failure of a validator does.
        let pairs = [([0, 1], vec![200]), ([0, 2], vec![200]), ([3, 4], vec![201])];
        assert_eq!(assess(7, pairs), (false, 0));
        let groups = [all_pairs(0..4, &[200]), all_pairs(4..8, &[201])];
        assert_eq!(assess(13, groups.concat()), (false, 3));
    }

    #[test]
    fn a_search_that_exceeds_its_budget_ends_and_reports_no_split() {
        // In each triangle, only one validator can stay, and every choice is as good as any other.
        let triangles = (0..42).flat_map(|triangle| all_pairs(3 * triangle..3 * triangle + 3, &[]));
        assert_eq!(assess(128, triangles), (false, 42));
    }
}
