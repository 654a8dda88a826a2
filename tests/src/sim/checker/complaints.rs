//! Tracks which validators have asked for a view change or suspect a primary, to decide whether a view may
//! have to end (R26, R39).

use super::Term;
use quorate_consensus::Message;
use quorate_types::{Epoch, ValidatorIndex, View};
use std::collections::{BTreeMap, BTreeSet};

/// The view change requests and suspicions of all validators, including faulty ones.
#[derive(Default)]
pub(in super::super) struct Complaints {
    /// The highest target view of each validator's view change requests (`Ask`) and ViewChanges.
    asked: BTreeMap<(Epoch, ValidatorIndex), View>,
    suspected: BTreeMap<Term, BTreeSet<ValidatorIndex>>,
}

impl Complaints {
    pub(super) fn note(&mut self, seat: ValidatorIndex, message: &Message) {
        let target = match message {
            Message::Ask(ask) => ask.payload.target,
            Message::ViewChange(change) => change.claims.payload.target,
            Message::Suspect(suspect) => {
                let term = (message.epoch(), suspect.payload.view);
                self.suspected.entry(term).or_default().insert(seat);
                return;
            }
            _ => return,
        };
        let asked = self.asked.entry((message.epoch(), seat)).or_default();
        *asked = target.max(*asked);
    }

    /// Returns the number of validators that have ever asked for this view or a higher one.
    pub(in super::super) fn asks_for(&self, (epoch, target): Term) -> usize {
        self.asked.iter().filter(|((of, _), highest)| *of == epoch && **highest >= target).count()
    }

    /// Returns the number of validators that suspect the primary of a view. A suspicion never expires (R39).
    pub(in super::super) fn suspects_of(&self, term: Term) -> usize {
        self.suspected.get(&term).map_or(0, BTreeSet::len)
    }
}
