//! The readiness check before a validator set change.
//!
//! If the new validator set cannot commit blocks, it cannot commit a change that restores the old set either. So before
//! you submit a change, find out which validators of the new set are running, and pass their observed states to
//! [`check_readiness()`] (R46b). Rules such as R46 are in `docs/internals/protocol.md`.

use quorate_types::validator::Validator;
use quorate_types::{ValidatorIndex, ValidatorSet};

/// The observed state of one validator of the new set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValidatorState {
    /// The validator is running and, if a validator is joining, receives that validator's messages.
    Up,
    /// The validator may be running, but is not known to receive the messages of the joining validator.
    Deaf,
    /// The validator is assumed to be offline, and does not count towards the quorum.
    Down,
}

/// The reason why a validator set change must wait. The indices refer to the new validator set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotReady {
    /// These validators do not receive the messages of the joining validator.
    ///
    /// Reaching only a quorum is not enough, because Byzantine members of that quorum may stop voting later.
    Deaf(Vec<ValidatorIndex>),
    /// These validators are offline, and the remaining ones do not form a quorum.
    Quorum(Vec<ValidatorIndex>),
}

/// Checks that a quorum of the new validator set `next` is running, and that all running validators receive the
/// messages of the joining validator.
///
/// `state_of` returns the observed state of each validator.
///
/// # Errors
/// Returns the validators that prevent the change.
pub fn check_readiness(
    next: &ValidatorSet,
    state_of: impl Fn(&Validator) -> ValidatorState,
) -> Result<(), NotReady> {
    let in_state = |wanted: ValidatorState| -> Vec<_> {
        let matching = next.enumerate().filter(|(_, validator)| state_of(validator) == wanted);
        matching.map(|(index, _)| index).collect()
    };
    let deaf = in_state(ValidatorState::Deaf);
    let down = in_state(ValidatorState::Down);
    if !deaf.is_empty() {
        return Err(NotReady::Deaf(deaf));
    }
    if next.quorum().n() - down.len() < next.quorum().q() {
        return Err(NotReady::Quorum(down));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::ValidatorState::{Deaf, Down, Up};
    use super::*;
    use quorate_types::validator::fixture::validator_set;

    #[test]
    fn r46b_a_quorum_of_the_next_set_is_up_and_all_who_are_hear_the_newcomer() {
        let next = validator_set(5);
        let call = |replies: [ValidatorState; 5]| {
            check_readiness(&next, |validator| {
                replies[usize::from(next.index_of(validator.consensus).unwrap().0)]
            })
        };
        assert_eq!(call([Up, Down, Up, Up, Up]), Ok(()));
        assert_eq!(call([Up, Deaf, Up, Up, Up]), Err(NotReady::Deaf(vec![ValidatorIndex(1)])));
        let down = vec![ValidatorIndex(0), ValidatorIndex(1)];
        assert_eq!(call([Down, Down, Up, Up, Up]), Err(NotReady::Quorum(down)), "four of five are a quorum");
    }
}
