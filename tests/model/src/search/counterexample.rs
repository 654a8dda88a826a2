//! Turns the moves that lead to a violation into a sequence of the model's actions.

use super::state::{BYZANTINE, HONEST, Move, State};
use crate::message::{Block, Seat};
use crate::network::Network;
use crate::replica::{Action, Replica};
use std::fmt;

/// A property that the search checks in every state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Property {
    /// All blocks for which a commit certificate can be assembled lie on one chain.
    Agreement,
    /// If the faults end, every honest replica commits a new block.
    Progress,
}

/// A run that violates a property. No run with fewer signatures and view entries does so.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The property that is violated.
    pub property: Property,
    /// The blocks and messages at the end of the run.
    pub network: Network,
    /// The actions of the honest replicas, in order. If agreement is violated, two replicas commit the fork at the end.
    pub steps: Vec<(Seat, Action)>,
}

impl Counterexample {
    /// Builds the run for `moves`, which lead from `first` to `last`.
    pub(super) fn new(property: Property, first: &State, moves: Vec<Move>, last: &State) -> Self {
        let mut run = Self { property, network: first.network.clone(), steps: Vec::new() };
        let mut replicas: Vec<_> = HONEST.map(|seat| first.replica(seat)).collect();
        for Move { seat, tip, action } in moves {
            let replica = &mut replicas[seat - HONEST.start];
            run.move_tip(replica, tip);
            run.take(replica, action);
        }
        for (replica, certificate) in replicas.iter_mut().zip(last.fork().into_iter().flatten()) {
            run.move_tip(replica, certificate.block);
        }
        run
    }

    /// Brings a replica's tip to a committed block, through a restart if that block does not extend the tip.
    fn move_tip(&mut self, replica: &mut Replica, tip: Block) {
        if !self.network.extends(tip, replica.tip) {
            self.take(replica, Action::Restart { tip: replica.log.start });
        }
        let Some(certificate) = self.network.proof(replica.log.epoch, tip) else { return };
        for action in replica.catch_up(&self.network, tip, certificate) {
            self.take(replica, action);
        }
    }

    fn take(&mut self, replica: &mut Replica, action: Action) {
        assert_eq!(replica.step(&self.network, &action), Ok(()), "a reduction is wrong: {action}");
        if let Some(message) = action.message() {
            self.network.send(replica.seat, message);
        }
        self.steps.push((replica.seat, action));
    }
}

impl fmt::Display for Counterexample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{:?} is violated. Validator {BYZANTINE} is Byzantine.", self.property)?;
        for block in self.network.blocks() {
            self.network
                .parent(block)
                .into_iter()
                .try_for_each(|parent| writeln!(f, "    {block} extends {parent}"))?;
        }
        for (number, (seat, action)) in (1..).zip(&self.steps) {
            writeln!(f, "{number:>2}. validator {seat} {action}")?;
        }
        Ok(())
    }
}
