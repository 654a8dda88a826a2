//! What the members of the validators decide together: who has a seat, the chain's parameters and rules, and who is an admin.
//!
//! No account has a say in it: a quorum of the validators' identity keys signs, and for new keys of a seat its own (R52). Each
//! signature names the whole decision and a time, from which it counts for 30 days, and only until the next decision, or that
//! of a seat until its next change (R53).

use crate::codec::List;
use crate::crypto::{Domain, SecretKey, verify_strict};
use crate::ids::{AccountId, ChainId, Signature, TimestampMs, ValidatorIndex};
use crate::mistakes::Mistake;
use crate::parameters::{ParameterError, Parameters};
use crate::validator::{SeatChange, SeatError, VALIDATORS_MAX, ValidatorSet};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// How long a signature counts, milliseconds.
pub const APPROVAL_MS: u64 = 30 * 24 * 3_600_000;
/// How far its time may be ahead of a block's, milliseconds: clocks differ.
pub const APPROVAL_AHEAD_MS: u64 = 60_000;

/// One validator's signature under a decision.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Approval {
    /// The seat whose identity key signed.
    pub seat: ValidatorIndex,
    /// When.
    pub time_ms: TimestampMs,
    /// Over the decision and the time.
    pub signature: Signature,
}

impl Default for Approval {
    /// One that counts nothing, in the place of those to come.
    fn default() -> Self {
        let (seat, time_ms) = (ValidatorIndex::default(), TimestampMs::default());
        Self { seat, time_ms, signature: Signature([0; 64]) }
    }
}

impl Approval {
    /// Whether its time is right for a block of time `at` on a chain whose last decision was at `last` (R53).
    #[must_use]
    pub const fn counts(&self, last: TimestampMs, at: TimestampMs) -> bool {
        let time = self.time_ms.0;
        time > last.0
            && time <= at.0.saturating_add(APPROVAL_AHEAD_MS)
            && at.0 < time.saturating_add(APPROVAL_MS)
    }
}

/// Those of a decision, ascending by seat.
pub type Approvals = List<Approval, 1, VALIDATORS_MAX>;

/// What is decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision<'a> {
    /// The chain's parameters, and the version of its rules.
    Parameters(&'a Parameters, u16),
    /// An admin of the chain.
    Admin(AccountId),
    /// A seat of the validators.
    Seat(SeatChange<'a>),
}

/// Why approvals do not carry a decision.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DecisionError {
    /// It is not the only step of its transaction.
    #[error("what validators decide must be the only step of its transaction")]
    NotAlone,
    /// A seat that there is not, or that has signed before.
    #[error("the approvals are out of order, or of a seat that there is not")]
    Seats,
    /// Too old, too early, or from before the last decision.
    #[error(
        "the approval of validator {seat} does not count: it is older than 30 days or than the last decision or change of the \
         seat, or dated ahead of the chain; ask for a new one"
    )]
    Time {
        /// Whose.
        seat: ValidatorIndex,
    },
    /// It was signed by another key, or for another decision.
    #[error("the approval of validator {seat} is not signed by its identity key, or is for something else")]
    Signature {
        /// Whose.
        seat: ValidatorIndex,
    },
    /// New keys are for the seat itself to decide.
    #[error("new keys of a seat are approved by its own identity key, and by no other")]
    NotOwn,
    /// The validators cannot change so.
    #[error("{0}")]
    Seat(#[from] SeatError),
    /// Fewer than a quorum.
    #[error("{found} validators have approved, {needed} must")]
    TooFew {
        /// How many have.
        found: usize,
        /// How many must.
        needed: usize,
    },
    /// A parameter out of its range.
    #[error("{0}")]
    Parameter(#[from] ParameterError),
    /// Rules that are older than the chain's, or that this program does not know.
    #[error("the chain goes by rules {now}; this program knows of no way from there to rules {wanted}")]
    Rules {
        /// The chain's.
        now: u16,
        /// Those that were decided on.
        wanted: u16,
    },
}

impl Decision<'_> {
    /// Signs it with the identity key of a seat.
    #[must_use]
    pub fn approve(
        &self,
        chain: ChainId,
        seat: ValidatorIndex,
        time_ms: TimestampMs,
        identity: &SecretKey,
    ) -> Approval {
        let signature = match self {
            Self::Parameters(parameters, rules) => {
                identity.sign(Domain::Parameters, chain, &(parameters, rules, time_ms))
            }
            Self::Admin(account) => identity.sign(Domain::Admin, chain, &(account, time_ms)),
            Self::Seat(change) => identity.sign(Domain::Seat, chain, &change.payload(time_ms)),
        };
        Approval { seat, time_ms, signature }
    }

    /// How many of these validators must approve it.
    #[must_use]
    pub fn approvers(&self, set: &ValidatorSet) -> usize {
        match self.own_seat(set) {
            Some(_) => 1,
            None if Mistake::FewApprovals.is_made() => set.quorum().one_honest(),
            None => set.quorum().q(),
        }
    }

    /// The only seat that has a say in it, if it is about that one's keys.
    #[must_use]
    pub fn own_seat(&self, set: &ValidatorSet) -> Option<ValidatorIndex> {
        let Self::Seat(change) = self else { return None };
        let identity = change.leaves.filter(|_| change.is_renewal(set))?;
        set.seat_of(identity).map(|(index, _)| index)
    }

    /// Whether the identity key of a seat signed this.
    #[must_use]
    pub fn is_approved_by(&self, approval: &Approval, chain: ChainId, set: &ValidatorSet) -> bool {
        let Approval { seat, time_ms, signature } = approval;
        let Some(key) = set.get(*seat).map(|validator| validator.identity) else { return false };
        match self {
            Self::Parameters(parameters, rules) => {
                verify_strict(key, Domain::Parameters, chain, &(parameters, rules, time_ms), signature)
            }
            Self::Admin(account) => verify_strict(key, Domain::Admin, chain, &(account, time_ms), signature),
            Self::Seat(change) => {
                verify_strict(key, Domain::Seat, chain, &change.payload(*time_ms), signature)
            }
        }
    }

    /// Whether those of `set` who must have approved it for a block of time `at`, after `last`: the last decision, or change of
    /// the seat.
    ///
    /// # Errors
    /// Says whose approval does not count, or how many are missing.
    pub fn check(
        &self,
        approvals: &[Approval],
        chain: ChainId,
        set: &ValidatorSet,
        last: TimestampMs,
        at: TimestampMs,
    ) -> Result<(), DecisionError> {
        let known = approvals.iter().all(|approval| set.get(approval.seat).is_some());
        if !known || !approvals.is_sorted_by(|one, other| one.seat < other.seat) {
            return Err(DecisionError::Seats);
        }
        if self.own_seat(set).is_some_and(|own| approvals.iter().any(|approval| approval.seat != own)) {
            return Err(DecisionError::NotOwn);
        }
        let needed = self.approvers(set);
        if approvals.len() < needed {
            return Err(DecisionError::TooFew { found: approvals.len(), needed });
        }
        // What costs nothing comes first.
        if let Some(approval) = approvals.iter().find(|approval| !approval.counts(last, at)) {
            return Err(DecisionError::Time { seat: approval.seat });
        }
        match approvals.iter().find(|approval| !self.is_approved_by(approval, chain, set)) {
            Some(approval) => Err(DecisionError::Signature { seat: approval.seat }),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validator::fixture::{identity_key, validator_set};

    const CHAIN: ChainId = ChainId([7; 32]);
    const DAY: u64 = 24 * 3_600_000;

    fn approve(decision: &Decision<'_>, seat: u16, at: u64) -> Approval {
        decision.approve(CHAIN, ValidatorIndex(seat), TimestampMs(at), &identity_key(seat))
    }

    fn check(decision: &Decision<'_>, approvals: &[Approval], at: u64) -> Result<(), DecisionError> {
        decision.check(approvals, CHAIN, &validator_set(4), TimestampMs(DAY), TimestampMs(at))
    }

    #[test]
    fn r52_a_quorum_of_identity_keys_decides() {
        let parameters = Parameters::default();
        let decision = Decision::Parameters(&parameters, 2);
        let approvals: Vec<_> = (0..4).map(|seat| approve(&decision, seat, 2 * DAY)).collect();
        assert_eq!(check(&decision, &approvals, 3 * DAY), Ok(()));
        assert_eq!(check(&decision, &approvals[1..], 3 * DAY), Ok(()));
        let few = Err(DecisionError::TooFew { found: 2, needed: 3 });
        assert_eq!(check(&decision, &approvals[2..], 3 * DAY), few);
        let twice = [approvals[0].clone(), approvals[0].clone(), approvals[1].clone()];
        assert_eq!(check(&decision, &twice, 3 * DAY), Err(DecisionError::Seats));
        let stranger = [approvals[1].clone(), approvals[2].clone(), approve(&decision, 4, 2 * DAY)];
        assert_eq!(check(&decision, &stranger, 3 * DAY), Err(DecisionError::Seats));
        // For other parameters, other rules, another chain, or by a consensus key, it is worth nothing.
        let other = Parameters { window: 9, ..parameters.clone() };
        let refused = |seat| Err(DecisionError::Signature { seat: ValidatorIndex(seat) });
        assert_eq!(check(&Decision::Parameters(&other, 2), &approvals, 3 * DAY), refused(0));
        assert_eq!(check(&Decision::Parameters(&parameters, 3), &approvals, 3 * DAY), refused(0));
        let mut elsewhere = approvals;
        elsewhere[2] =
            decision.approve(ChainId([8; 32]), ValidatorIndex(2), TimestampMs(2 * DAY), &identity_key(2));
        assert_eq!(check(&decision, &elsewhere, 3 * DAY), refused(2));
    }

    #[test]
    fn r53_a_signature_counts_for_thirty_days_and_until_the_next_decision() {
        let decision = Decision::Admin(AccountId([1; 32]));
        let at = |time: u64| (0..3).map(|seat| approve(&decision, seat, time)).collect::<Vec<_>>();
        let late = Err(DecisionError::Time { seat: ValidatorIndex(0) });
        assert_eq!(check(&decision, &at(2 * DAY), 32 * DAY - 1), Ok(()));
        assert_eq!(check(&decision, &at(2 * DAY), 32 * DAY), late);
        assert_eq!(check(&decision, &at(DAY + 1), 2 * DAY), Ok(()));
        assert_eq!(check(&decision, &at(DAY), 2 * DAY), late, "the last decision is as late");
        assert_eq!(check(&decision, &at(2 * DAY + APPROVAL_AHEAD_MS), 2 * DAY), Ok(()));
        assert_eq!(check(&decision, &at(2 * DAY + APPROVAL_AHEAD_MS + 1), 2 * DAY), late);
    }
}
