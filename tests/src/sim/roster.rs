//! Who sits where in which epoch, and with which key.

use quorate_types::validator::fixture::{card, consensus_key, identity_key, validator_set};
use quorate_types::validator::{SeatChange, VALIDATORS_MAX, Validator, ValidatorSet};
use quorate_types::{Epoch, PublicKey, ValidatorIndex};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, OnceLock};

/// A change of one seat: it gets new keys, or is taken away, given, or both.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SetChangePlan {
    /// It is sent when the next block has this height, and the change before it is done.
    pub height: u64,
    /// The node that gets new keys.
    pub rotated: Option<usize>,
    /// The node that loses its seat.
    pub removed: Option<usize>,
    /// The node that gets a seat.
    pub added: Option<usize>,
}

/// A node's seat: the node, and the number of its keys.
type Seat = (usize, u16);

/// Who loses a seat, and who gets one with which keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Change {
    pub(super) leaves: Option<usize>,
    pub(super) joins: Option<Seat>,
}

impl Change {
    /// The node that only gets new keys.
    pub(super) fn renewed(self) -> Option<usize> {
        self.leaves.filter(|node| self.joins.is_some_and(|(other, _)| other == *node))
    }

    /// Gives it to a function as the chain knows it.
    pub(super) fn with<T>(self, function: impl FnOnce(SeatChange<'_>) -> T) -> T {
        let card = self.joins.map(|(node, key)| card(node as u16, key));
        let leaves = self.leaves.map(|node| identity_key(node as u16).public());
        function(SeatChange { leaves, card: card.as_ref() })
    }
}

/// The sets of the epochs that somebody has entered.
pub(super) struct Roster {
    epochs: Vec<(Vec<Seat>, Arc<ValidatorSet>)>,
}

/// The seats of all nodes that there can be, checked once.
fn candidates() -> &'static [Validator] {
    static ALL: OnceLock<ValidatorSet> = OnceLock::new();
    ALL.get_or_init(|| validator_set(VALIDATORS_MAX as u16)).validators()
}

/// The public key of a number, made once for all runs of a process.
pub(super) fn public_key(number: u16) -> PublicKey {
    static ALL: [OnceLock<PublicKey>; 1 << u16::BITS] = [const { OnceLock::new() }; _];
    *ALL[usize::from(number)].get_or_init(|| consensus_key(number).public())
}

impl Roster {
    /// So many validators, each with the keys of its own number.
    pub(super) fn new(replicas: usize) -> Self {
        let set = ValidatorSet::new(candidates()[..replicas].to_vec())
            .unwrap_or_else(|_| validator_set(replicas as u16));
        Self { epochs: vec![((0..replicas).map(|node| (node, node as u16)).collect(), Arc::new(set))] }
    }

    /// The seats after a change of the last ones; reckoned apart from the chain's own way.
    pub(super) fn after(&self, change: Change) -> Vec<Seat> {
        let seats = self.seats(self.last()).iter();
        let changed =
            seats.filter_map(|seat| if Some(seat.0) == change.leaves { change.joins } else { Some(*seat) });
        changed.chain(change.joins.filter(|_| change.leaves.is_none())).collect()
    }

    /// Adds an epoch, if its set is what the change makes.
    pub(super) fn enter(&mut self, change: Change, set: &Arc<ValidatorSet>) -> bool {
        let seats = self.after(change);
        let wanted = seats.iter().map(|(node, key)| (candidates()[*node].identity, public_key(*key)));
        let fits = wanted.eq(set.validators().iter().map(|seat| (seat.identity, seat.consensus)));
        if fits {
            self.epochs.push((seats, Arc::clone(set)));
        }
        fits
    }

    /// From the first to the last.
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

    /// The node's seat and the number of its key.
    pub(super) fn seat(&self, epoch: Epoch, node: usize) -> Option<(ValidatorIndex, u16)> {
        let seats = self.seats(epoch);
        let index = seats.iter().position(|(other, _)| *other == node)?;
        Some((ValidatorIndex(index as u16), seats[index].1))
    }

    pub(super) fn node(&self, epoch: Epoch, seat: ValidatorIndex) -> Option<usize> {
        self.seats(epoch).get(usize::from(seat.0)).map(|(node, _)| *node)
    }

    /// The nodes with a seat.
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
