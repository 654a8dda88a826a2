//! Tracks which nodes are validators in each epoch, and with which keys.

use quorate_types::validator::fixture::{card, consensus_key, identity_key, validator_set};
use quorate_types::validator::{VALIDATORS_MAX, Validator, ValidatorSet, ValidatorSetChange};
use quorate_types::{Epoch, PublicKey, ValidatorIndex};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, OnceLock};

/// A planned validator set change, which rotates a validator's keys, or removes, adds or replaces a
/// validator.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SetChangePlan {
    /// The validator set change is submitted when the next block has this height and the previous change is
    /// complete.
    pub height: u64,
    /// The node that gets new keys.
    pub rotated: Option<usize>,
    /// The node that is removed from the validator set.
    pub removed: Option<usize>,
    /// The node that is added to the validator set.
    pub added: Option<usize>,
}

/// A validator, as its node index and the number from which its test consensus key is derived.
type Seat = (usize, u16);

/// A validator set change: the node that leaves, and the node that joins with its key number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Change {
    pub(super) leaves: Option<usize>,
    pub(super) joins: Option<Seat>,
}

impl Change {
    /// Returns the node whose keys are rotated, if the change is only a key rotation.
    pub(super) fn renewed(self) -> Option<usize> {
        self.leaves.filter(|node| self.joins.is_some_and(|(other, _)| other == *node))
    }

    /// Calls `function` with this validator set change as the `ValidatorSetChange` that the chain's code uses.
    pub(super) fn with<T>(self, function: impl FnOnce(ValidatorSetChange<'_>) -> T) -> T {
        let card = self.joins.map(|(node, key)| card(node as u16, key));
        let leaves = self.leaves.map(|node| identity_key(node as u16).public());
        function(ValidatorSetChange { leaves, card: card.as_ref() })
    }
}

/// The validator set of each epoch that some node has entered.
pub(super) struct Roster {
    epochs: Vec<(Vec<Seat>, Arc<ValidatorSet>)>,
}

/// Returns the validator set entries of all nodes that a simulation can have, which are validated only once
/// per process.
fn candidates() -> &'static [Validator] {
    static ALL: OnceLock<ValidatorSet> = OnceLock::new();
    ALL.get_or_init(|| validator_set(VALIDATORS_MAX as u16)).validators()
}

/// Returns the public key for a key number. Keys are derived once per process.
pub(super) fn public_key(number: u16) -> PublicKey {
    static ALL: [OnceLock<PublicKey>; 1 << u16::BITS] = [const { OnceLock::new() }; _];
    *ALL[usize::from(number)].get_or_init(|| consensus_key(number).public())
}

impl Roster {
    /// Creates the roster of `replicas` genesis validators, whose key numbers equal their node indices.
    pub(super) fn new(replicas: usize) -> Self {
        let set = ValidatorSet::new(candidates()[..replicas].to_vec())
            .unwrap_or_else(|_| validator_set(replicas as u16));
        Self { epochs: vec![((0..replicas).map(|node| (node, node as u16)).collect(), Arc::new(set))] }
    }

    /// Returns the validators that result from applying a change to the latest set, computed independently of
    /// the chain's code.
    pub(super) fn after(&self, change: Change) -> Vec<Seat> {
        let seats = self.seats(self.last()).iter();
        let changed =
            seats.filter_map(|seat| if Some(seat.0) == change.leaves { change.joins } else { Some(*seat) });
        changed.chain(change.joins.filter(|_| change.leaves.is_none())).collect()
    }

    /// Adds an epoch if `set` is the expected result of the validator set change, and returns whether it is.
    pub(super) fn enter(&mut self, change: Change, set: &Arc<ValidatorSet>) -> bool {
        let seats = self.after(change);
        let wanted = seats.iter().map(|(node, key)| (candidates()[*node].identity, public_key(*key)));
        let fits = wanted.eq(set.validators().iter().map(|seat| (seat.identity, seat.consensus)));
        if fits {
            self.epochs.push((seats, Arc::clone(set)));
        }
        fits
    }

    /// Returns all epochs so far, in ascending order.
    pub(super) fn epochs(&self) -> impl DoubleEndedIterator<Item = Epoch> + use<> {
        (0..=self.last().0).map(Epoch)
    }

    pub(super) fn seats(&self, epoch: Epoch) -> &[Seat] {
        self.epochs.get(epoch.0 as usize).map_or(&[], |(seats, _)| seats)
    }

    pub(super) fn set(&self, epoch: Epoch) -> &Arc<ValidatorSet> {
        &self.epochs[(epoch.0 as usize).min(self.epochs.len() - 1)].1
    }

    pub(super) fn last(&self) -> Epoch {
        Epoch(self.epochs.len() as u64 - 1)
    }

    /// Returns a node's validator index and key number in an epoch, if it is a validator then.
    pub(super) fn seat(&self, epoch: Epoch, node: usize) -> Option<(ValidatorIndex, u16)> {
        let seats = self.seats(epoch);
        let index = seats.iter().position(|(other, _)| *other == node)?;
        Some((ValidatorIndex(index as u16), seats[index].1))
    }

    pub(super) fn node(&self, epoch: Epoch, seat: ValidatorIndex) -> Option<usize> {
        self.seats(epoch).get(usize::from(seat.0)).map(|(node, _)| *node)
    }

    /// Returns the nodes that are validators in an epoch.
    pub(super) fn nodes(&self, epoch: Epoch) -> impl Iterator<Item = usize> {
        self.seats(epoch).iter().map(|(node, _)| *node)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_epoch_is_entered_only_with_the_set_that_its_change_makes() {
        let mut roster = Roster::new(4);
        for (leaves, joins) in [(None, Some((4, 128))), (Some(0), None), (Some(2), Some((0, 129)))] {
            let change = Change { leaves, joins };
            let set = Arc::new(change.with(|change| change.apply(roster.set(roster.last()))).unwrap());
            assert!(!roster.enter(Change { joins: Some((4, 200)), ..change }, &set));
            assert!(roster.enter(change, &set));
        }
        assert_eq!(roster.seats(Epoch(3)), [(1, 1), (0, 129), (3, 3), (4, 128)]);
        assert_eq!(
            (roster.seat(Epoch(2), 0), roster.seat(Epoch(2), 2)),
            (None, Some((ValidatorIndex(1), 2)))
        );
    }
}
