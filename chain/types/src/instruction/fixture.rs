//! Validator set changes for tests, based on the keys of [`crate::validator::fixture`].

use super::{GovernanceProposal, Instruction, List, ValidatorSetChange};
use crate::crypto::SecretKey;
use crate::ids::{ChainId, TimestampMs};
use crate::validator::fixture::{card, consensus_key, identity_key};
use crate::validator::{Validator, ValidatorSet};

/// Creates an approved validator set change that is signed at the time `at`.
///
/// `leaves` is the number of the test validator to remove. `joins` contains the numbers of the identity key
/// and the consensus and network keys of the validator to add.
///
/// # Panics
/// Panics if an approver in `present` is not a test validator.
#[must_use]
#[allow(clippy::expect_used)]
pub fn change_seat(
    chain: ChainId,
    present: &ValidatorSet,
    leaves: Option<u16>,
    joins: Option<(u16, u16)>,
    at: TimestampMs,
) -> Instruction {
    let descriptor = joins.map(|(identity, keys)| card(identity, keys));
    let change = ValidatorSetChange {
        leaves: leaves.map(|number| identity_key(number).public()),
        card: descriptor.as_ref(),
    };
    let identity = |validator: &Validator| {
        let number = validator.name.strip_prefix("validator-").and_then(|number| number.parse().ok());
        identity_key(number.expect("a member of the fixture"))
    };
    agreed(chain, present, change, at, identity, joins.map(|(_, keys)| consensus_key(keys)).as_ref())
}

/// Creates the instruction for the validator set change `change` with the required approvals, signed with the
/// keys that `identity` returns. If `consensus` is given, it signs as the new consensus key. `present` is the current
/// validator set.
///
/// # Panics
/// Panics if `present` is empty.
#[must_use]
#[allow(clippy::expect_used)]
pub fn agreed(
    chain: ChainId,
    present: &ValidatorSet,
    change: ValidatorSetChange<'_>,
    at: TimestampMs,
    identity: impl Fn(&Validator) -> SecretKey,
    consensus: Option<&SecretKey>,
) -> Instruction {
    let decision = GovernanceProposal::Seat(change);
    // A key rotation is approved only by the validator whose keys it rotates.
    let own = decision.own_seat(present);
    let approvers = present.enumerate().filter(|(index, _)| own.is_none_or(|own| own == *index));
    let approvers = approvers.take(decision.approvers(present));
    let approvals =
        approvers.map(|(index, validator)| decision.approve(chain, index, at, &identity(validator)));
    Instruction::ChangeSeat {
        leaves: change.leaves,
        card: change.card.cloned().map(Box::new),
        approvals: List::new(approvals.collect()).expect("one at least"),
        presence: consensus.map(|key| change.attend(chain, at, key)),
    }
}
