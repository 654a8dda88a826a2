//! Governance proposals and their approvals.
//!
//! This module is public as `decision`, whose documentation has the rules. In names, a *seat* is a validator's place in
//! the validator set.

// Protocol rules R52, R53 in `docs/internals/protocol.md`.

use crate::codec::List;
use crate::contracts::ContractSettings;
use crate::crypto::{Domain, SecretKey, signed_bytes, strict};
use crate::ids::{AccountId, ChainId, Signature, TimestampMs, ValidatorIndex};
use crate::injected_bugs::InjectedBug;
use crate::parameters::{ParameterError, Parameters};
use crate::validator::{SetChangeError, VALIDATORS_MAX, ValidatorSet, ValidatorSetChange};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// The time for which an approval is valid, in milliseconds (30 days).
pub const APPROVAL_MS: u64 = 30 * 24 * 3_600_000;
/// Maximum time by which an approval can be dated ahead of its block, in milliseconds. It allows for clock
/// skew.
pub const APPROVAL_AHEAD_MS: u64 = 60_000;

/// One validator's signature on a governance proposal.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Approval {
    /// The index of the validator whose identity key signed.
    pub seat: ValidatorIndex,
    /// The time of signing, in Unix milliseconds.
    pub time_ms: TimestampMs,
    /// The signature on the proposal and the time.
    pub signature: Signature,
}

impl Default for Approval {
    /// Returns a placeholder that is never valid, for use until real approvals have been collected.
    fn default() -> Self {
        Self {
            seat: ValidatorIndex::default(),
            time_ms: TimestampMs::default(),
            signature: Signature([0; 64]),
        }
    }
}

impl Approval {
    /// Returns whether the approval's time is valid in a block with the time `at`. The approval must be later
    /// than `last` (the time of the last change that invalidates older approvals), younger than
    /// [`APPROVAL_MS`], and at most [`APPROVAL_AHEAD_MS`] ahead of the block.
    // Protocol rule R53.
    #[must_use]
    pub const fn counts(&self, last: TimestampMs, at: TimestampMs) -> bool {
        let time = self.time_ms.0;
        time > last.0
            && time <= at.0.saturating_add(APPROVAL_AHEAD_MS)
            && at.0 < time.saturating_add(APPROVAL_MS)
    }
}

/// The approvals of a governance proposal, in ascending order of validator index.
pub type Approvals = List<Approval, 1, VALIDATORS_MAX>;

/// A governance proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GovernanceProposal<'a> {
    /// A proposal to set the chain parameters and the protocol version.
    Parameters(&'a Parameters, u16),
    /// A proposal to make an account a chain admin, who manages all accounts and organisations.
    Admin(AccountId),
    /// A proposal to add, remove or replace a validator, or to rotate its keys.
    Seat(ValidatorSetChange<'a>),
    /// A proposal to set the contract mode (whether contracts run and who may create them) and the EVM chain
    /// id.
    Contracts(ContractSettings),
}

/// The reason why a governance proposal is rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProposalError {
    /// The proposal is not the only step of its transaction, or the transaction is not alone in its block.
    #[error("a governance proposal must be the only step of its transaction, and alone in its block")]
    NotAlone,
    /// The approvals are out of order, or one is from an unknown or repeated validator.
    #[error("the approvals are out of order, or one is from a repeated or unknown validator")]
    Seats,
    /// An approval has expired, is dated in the future, or predates a change that invalidates it.
    #[error(
        "the approval of validator {seat} is not valid at this time: it is over 30 days old, was superseded \
         by a later change, or is dated in the future. Ask that validator for a new approval"
    )]
    Time {
        /// The index of the approving validator.
        seat: ValidatorIndex,
    },
    /// An approval was signed with another key or for another proposal.
    #[error("the approval of validator {seat} is not signed by its identity key, or is for another proposal")]
    Signature {
        /// The index of the approving validator.
        seat: ValidatorIndex,
    },
    /// A key rotation has an approval from a validator other than the one whose keys change.
    #[error("a key rotation must be approved only by the identity key of the validator whose keys change")]
    NotOwn,
    /// The validator set change is invalid.
    #[error("{0}")]
    Seat(#[from] SetChangeError),
    /// The proposal has too few approvals.
    #[error("the governance proposal has {found} approvals, but needs {needed}")]
    TooFew {
        /// The number of approvals that were given.
        found: usize,
        /// The number of approvals that are required.
        needed: usize,
    },
    /// A proposed parameter is outside its allowed range.
    #[error("{0}")]
    Parameter(#[from] ParameterError),
    /// The proposed protocol version is older than the chain's, or this release does not support it.
    #[error(
        "cannot change the protocol version from {now} to {wanted}: that version is older, or this release \
         does not support it"
    )]
    Rules {
        /// The chain's current protocol version.
        now: u16,
        /// The proposed protocol version.
        wanted: u16,
    },
}

impl GovernanceProposal<'_> {
    /// Signs an approval of the proposal with the identity key of the validator at index `seat`.
    #[must_use]
    pub fn approve(
        &self,
        chain: ChainId,
        seat: ValidatorIndex,
        time_ms: TimestampMs,
        identity: &SecretKey,
    ) -> Approval {
        Approval { seat, time_ms, signature: identity.sign_bytes(&self.signed_bytes(chain, time_ms)) }
    }

    /// Returns the message that an approval with this time signs.
    fn signed_bytes(&self, chain: ChainId, time_ms: TimestampMs) -> Vec<u8> {
        match self {
            Self::Parameters(parameters, rules) => {
                signed_bytes(Domain::Parameters, chain, &(parameters, rules, time_ms))
            }
            Self::Admin(account) => signed_bytes(Domain::Admin, chain, &(account, time_ms)),
            Self::Contracts(settings) => signed_bytes(Domain::Contracts, chain, &(settings, time_ms)),
            Self::Seat(change) => signed_bytes(Domain::Seat, chain, &change.payload(time_ms)),
        }
    }

    /// Returns the number of approvals that the proposal needs: one for a key rotation, and otherwise a
    /// quorum of `set`.
    #[must_use]
    pub fn approvers(&self, set: &ValidatorSet) -> usize {
        approvers(set, self.own_seat(set))
    }

    /// Returns the index of the validator whose keys the proposal rotates, or `None` if it is not a key
    /// rotation. Only that validator can approve a key rotation.
    #[must_use]
    pub fn own_seat(&self, set: &ValidatorSet) -> Option<ValidatorIndex> {
        let Self::Seat(change) = self else { return None };
        let identity = change.leaves.filter(|_| change.is_key_rotation(set))?;
        set.find_by_identity(identity).map(|(index, _)| index)
    }

    /// Returns whether `approval` has a valid signature on this proposal by the validator that it names. It
    /// does not check the approval's time.
    #[must_use]
    pub fn is_approved_by(&self, approval: &Approval, chain: ChainId, set: &ValidatorSet) -> bool {
        let Some(validator) = set.get(approval.seat) else { return false };
        strict(validator.identity, &self.signed_bytes(chain, approval.time_ms), &approval.signature)
    }

    /// Checks that the proposal has the required approvals from `set` in a block with the time `at`. Each
    /// approval must be later than `last`, which is the time of the last change that invalidates older
    /// approvals.
    ///
    /// # Errors
    /// Fails if approvals are missing or out of order, or if one has an invalid signer, time or signature.
    pub fn check(
        &self,
        approvals: &[Approval],
        chain: ChainId,
        set: &ValidatorSet,
        last: TimestampMs,
        at: TimestampMs,
    ) -> Result<(), ProposalError> {
        let is_signed = |approval: &Approval| self.is_approved_by(approval, chain, set);
        check_approvals(approvals, set, self.own_seat(set), last, at, is_signed)
    }
}

fn approvers(set: &ValidatorSet, own_seat: Option<ValidatorIndex>) -> usize {
    match own_seat {
        Some(_) => 1,
        None if InjectedBug::FewApprovals.is_injected() => set.quorum().one_honest(),
        None => set.quorum().q(),
    }
}

/// Checks approvals as [`GovernanceProposal::check`] does, for any kind of signature. `own_seat` is the validator of a key rotation.
pub fn check_approvals(
    approvals: &[Approval],
    set: &ValidatorSet,
    own_seat: Option<ValidatorIndex>,
    last: TimestampMs,
    at: TimestampMs,
    is_signed: impl Fn(&Approval) -> bool,
) -> Result<(), ProposalError> {
    let known = approvals.iter().all(|approval| set.get(approval.seat).is_some());
    if !known || !approvals.is_sorted_by(|one, other| one.seat < other.seat) {
        return Err(ProposalError::Seats);
    }
    if own_seat.is_some_and(|own| approvals.iter().any(|approval| approval.seat != own)) {
        return Err(ProposalError::NotOwn);
    }
    let needed = approvers(set, own_seat);
    if approvals.len() < needed {
        return Err(ProposalError::TooFew { found: approvals.len(), needed });
    }
    // Do the cheap checks before verifying signatures.
    if let Some(approval) = approvals.iter().find(|approval| !approval.counts(last, at)) {
        return Err(ProposalError::Time { seat: approval.seat });
    }
    match approvals.iter().find(|approval| !is_signed(approval)) {
        Some(approval) => Err(ProposalError::Signature { seat: approval.seat }),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validator::fixture::{identity_key, validator_set};

    const CHAIN: ChainId = ChainId([7; 32]);
    const DAY: u64 = 24 * 3_600_000;

    fn approve(decision: &GovernanceProposal<'_>, validator: u16, at: u64) -> Approval {
        decision.approve(CHAIN, ValidatorIndex(validator), TimestampMs(at), &identity_key(validator))
    }

    fn check(
        decision: &GovernanceProposal<'_>,
        approvals: &[Approval],
        at: u64,
    ) -> Result<(), ProposalError> {
        decision.check(approvals, CHAIN, &validator_set(4), TimestampMs(DAY), TimestampMs(at))
    }

    #[test]
    fn r52_a_quorum_of_identity_keys_decides() {
        let parameters = Parameters::default();
        let decision = GovernanceProposal::Parameters(&parameters, 2);
        let approvals: Vec<_> = (0..4).map(|validator| approve(&decision, validator, 2 * DAY)).collect();
        assert_eq!(check(&decision, &approvals, 3 * DAY), Ok(()));
        assert_eq!(check(&decision, &approvals[1..], 3 * DAY), Ok(()));
        let few = Err(ProposalError::TooFew { found: 2, needed: 3 });
        assert_eq!(check(&decision, &approvals[2..], 3 * DAY), few);
        let twice = [approvals[0].clone(), approvals[0].clone(), approvals[1].clone()];
        assert_eq!(check(&decision, &twice, 3 * DAY), Err(ProposalError::Seats));
        let stranger = [approvals[1].clone(), approvals[2].clone(), approve(&decision, 4, 2 * DAY)];
        assert_eq!(check(&decision, &stranger, 3 * DAY), Err(ProposalError::Seats));
        // An approval is invalid for other parameters, versions or chains, or if a consensus key signed it.
        let other = Parameters { window: 9, ..parameters.clone() };
        let refused = |validator| Err(ProposalError::Signature { seat: ValidatorIndex(validator) });
        assert_eq!(check(&GovernanceProposal::Parameters(&other, 2), &approvals, 3 * DAY), refused(0));
        assert_eq!(check(&GovernanceProposal::Parameters(&parameters, 3), &approvals, 3 * DAY), refused(0));
        let mut elsewhere = approvals;
        elsewhere[2] =
            decision.approve(ChainId([8; 32]), ValidatorIndex(2), TimestampMs(2 * DAY), &identity_key(2));
        assert_eq!(check(&decision, &elsewhere, 3 * DAY), refused(2));
    }

    #[test]
    fn r53_a_signature_counts_for_thirty_days_and_until_the_next_decision() {
        let decision = GovernanceProposal::Admin(AccountId([1; 32]));
        let at = |time: u64| (0..3).map(|validator| approve(&decision, validator, time)).collect::<Vec<_>>();
        let late = Err(ProposalError::Time { seat: ValidatorIndex(0) });
        assert_eq!(check(&decision, &at(2 * DAY), 32 * DAY - 1), Ok(()));
        assert_eq!(check(&decision, &at(2 * DAY), 32 * DAY), late);
        assert_eq!(check(&decision, &at(DAY + 1), 2 * DAY), Ok(()));
        assert_eq!(check(&decision, &at(DAY), 2 * DAY), late, "the last decision is as late");
        assert_eq!(check(&decision, &at(2 * DAY + APPROVAL_AHEAD_MS), 2 * DAY), Ok(()));
        assert_eq!(check(&decision, &at(2 * DAY + APPROVAL_AHEAD_MS + 1), 2 * DAY), late);
    }
}
