//! The look before a seat changes (R46b). A change cannot be taken back by validators that commit nothing, so whoever sends one
//! first finds out whether the next set will.

use quorate_types::validator::Validator;
use quorate_types::{ValidatorIndex, ValidatorSet};

/// What is known of a validator of the next set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reply {
    /// It runs, and hears the newcomer if there is one.
    Up,
    /// It may run, and does not hear the newcomer.
    Deaf,
    /// Nobody counts on it.
    Down,
}

/// Why a change must wait; seats are those of the next set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Missing {
    /// These do not hear the newcomer. That a quorum does is not enough: liars among it may fall silent.
    Deaf(Vec<ValidatorIndex>),
    /// Without these, which are down, there is no quorum.
    Quorum(Vec<ValidatorIndex>),
}

/// Whether a quorum of the next set is up, and all who are up hear the newcomer.
///
/// # Errors
/// Says who is missing.
pub fn roll_call(next: &ValidatorSet, reply: impl Fn(&Validator) -> Reply) -> Result<(), Missing> {
    let those = |wanted: Reply| -> Vec<_> {
        next.seats().filter(|(_, seat)| reply(seat) == wanted).map(|(index, _)| index).collect()
    };
    let (deaf, down) = (those(Reply::Deaf), those(Reply::Down));
    if !deaf.is_empty() {
        return Err(Missing::Deaf(deaf));
    }
    if next.quorum().n() - down.len() < next.quorum().q() {
        return Err(Missing::Quorum(down));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::Reply::{Deaf, Down, Up};
    use super::*;
    use quorate_types::validator::fixture::validator_set;

    #[test]
    fn r46b_a_quorum_of_the_next_set_is_up_and_all_who_are_hear_the_newcomer() {
        let next = validator_set(5);
        let call = |replies: [Reply; 5]| {
            roll_call(&next, |seat| replies[usize::from(next.index_of(seat.consensus).unwrap().0)])
        };
        assert_eq!(call([Up, Down, Up, Up, Up]), Ok(()));
        assert_eq!(call([Up, Deaf, Up, Up, Up]), Err(Missing::Deaf(vec![ValidatorIndex(1)])));
        let down = vec![ValidatorIndex(0), ValidatorIndex(1)];
        assert_eq!(call([Down, Down, Up, Up, Up]), Err(Missing::Quorum(down)), "four of five are a quorum");
    }
}
