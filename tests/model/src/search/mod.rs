//! A breadth-first search of all behaviours of four validators, one of them Byzantine, within given [`Bounds`].
//!
//! | File | Contents |
//! | --- | --- |
//! | `bounds.rs` | The bounds of each search, and the situations that it must reach |
//! | `state.rs` | States and moves, with the reductions that keep their number small |
//! | `progress.rs` | The check that a new block is committed once the faults end |
//! | `counterexample.rs` | The run that leads to a violation |

mod bounds;
mod counterexample;
mod progress;
mod state;
#[cfg(test)]
mod tests;

pub use bounds::{Bounds, Goal, LARGE, QUICK};
pub use counterexample::{Counterexample, Property};
pub use state::BYZANTINE;

use crate::network::Bug;
use progress::Progress;
use state::State;
use std::collections::hash_map::Entry;
use std::collections::{HashMap, VecDeque};

/// The result of a search that has found no violation.
#[derive(Clone, Debug)]
pub struct Report {
    /// The number of distinct states.
    pub states: usize,
    /// The goals of the bounds that no state has reached.
    pub missed: Vec<Goal>,
}

/// Checks the given properties in every state within the bounds, optionally with a bug in the rules.
///
/// # Errors
/// Returns a shortest run that violates a property.
pub fn search(
    bounds: &Bounds,
    properties: &[Property],
    bug: Option<Bug>,
) -> Result<Report, Box<Counterexample>> {
    let first = State::new(bounds.network(bug));
    // The fingerprint of each known state, with that of the state from which it was first reached.
    let mut known = HashMap::from([(first.fingerprint(), None)]);
    let mut queue = VecDeque::from([(first.fingerprint(), first.clone())]);
    let mut progress = Progress::default();
    let mut missed = bounds.goals.to_vec();
    while let Some((fingerprint, state)) = queue.pop_front() {
        let violated = properties.iter().find(|property| match property {
            Property::Agreement => state.fork().is_some(),
            Property::Progress => !progress.holds(&state),
        });
        if let Some(property) = violated {
            let path: Vec<_> = std::iter::successors(Some(fingerprint), |later| known[later]).collect();
            return Err(Box::new(retrace(bounds, *property, &first, &path)));
        }
        missed.retain(|goal| !goal.is_reached(&state));
        for (_, next) in state.successors(bounds) {
            if let Entry::Vacant(entry) = known.entry(next.fingerprint()) {
                queue.push_back((*entry.key(), next));
                entry.insert(Some(fingerprint));
            }
        }
    }
    Ok(Report { states: known.len(), missed })
}

/// Finds the moves again that lead through the states with the given fingerprints, which are in reverse order.
fn retrace(bounds: &Bounds, property: Property, first: &State, path: &[u64]) -> Counterexample {
    let mut state = first.clone();
    let mut moves = Vec::new();
    for fingerprint in path.iter().rev().skip(1) {
        let found = state.successors(bounds).into_iter().find(|(_, next)| next.fingerprint() == *fingerprint);
        let Some((one, next)) = found else { unreachable!("the search has made this move") };
        moves.push(one);
        state = next;
    }
    Counterexample::new(property, first, moves, &state)
}
