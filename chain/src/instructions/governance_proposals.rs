//! Validates governance proposals (rules R51, R52, R53 in `docs/internals/protocol.md`), and applies validator set
//! changes.
//!
//! In stored names, a *seat* is a validator's place in the set, and a *card* is its signed descriptor. `Seated` records
//! that a consensus key has been used, and `presence` is the new consensus key's signature on the change.

use crate::pending_state::{Draft, Outcome};
use quorate_types::decision::{GovernanceProposal, ProposalError};
use quorate_types::execution::InvalidTransaction;
use quorate_types::ids::{ChainId, TimestampMs};
use quorate_types::injected_bugs::InjectedBug;
use quorate_types::instruction::Instruction;
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::rules::{ProtocolVersion, check_parameters};
use quorate_types::state::{StateKey, StateReader, StateValue, ValidatorEntry};
use quorate_types::transaction::Transaction;
use quorate_types::validator::{KEYS_KEPT_MS, SetChangeError, ValidatorSet, ValidatorSetChange};

/// Fails if a transaction contains a governance proposal that is invalid or lacks the validators'
/// approvals. If `chain` is `None`, every proposal is rejected, because approvals sign the chain
/// id.
pub(crate) fn check<R: StateReader>(
    state: &R,
    chain: Option<ChainId>,
    at: TimestampMs,
    transaction: &Transaction,
) -> Result<(), InvalidTransaction> {
    let steps = &transaction.body().instructions;
    let found = steps.iter().find_map(|step| Some((&step.instruction, step.instruction.decision()?)));
    let Some((instruction, (decision, approvals))) = found else { return Ok(()) };
    if steps.len() > 1 {
        return Err(ProposalError::NotAlone.into());
    }
    let chain = chain.ok_or(ProposalError::NotAlone)?;
    let now = state.rules_entry()?;
    let (_, set) = state.validators_entry()?;
    if let GovernanceProposal::Parameters(parameters, wanted) = decision {
        let Some(rules) = ProtocolVersion::of(wanted).filter(|_| wanted >= now.version) else {
            return Err(ProposalError::Rules { now: now.version, wanted }.into());
        };
        check_parameters(wanted, parameters).map_err(ProposalError::from)?;
        if rules.parameter_bounds {
            parameters.check_change(&state.parameters()?).map_err(ProposalError::from)?;
        }
    }
    // Approvals count only if they were signed after `last`. `decided` is the time of the last block that set the
    // parameters or the contract settings, or appointed an admin.
    let last = match decision {
        GovernanceProposal::Seat(change) => check_set_change(state, change, &set)?,
        GovernanceProposal::Parameters(..) | GovernanceProposal::Admin(_) => now.decided,
        GovernanceProposal::Contracts(settings) => {
            settings.check().map(|()| now.decided).map_err(ProposalError::from)?
        }
    };
    decision.check(approvals, chain, &set, last, at)?;
    if let (GovernanceProposal::Seat(change), Instruction::ChangeSeat { presence, .. }) =
        (decision, instruction)
    {
        change.check_descriptor(presence.as_ref(), chain, at).map_err(ProposalError::from)?;
    }
    Ok(())
}

/// Checks that a validator set change is possible, without looking at its approvals. Returns the
/// time after which the approvals must have been signed (R53).
fn check_set_change<R: StateReader>(
    state: &R,
    change: ValidatorSetChange<'_>,
    present: &ValidatorSet,
) -> Result<TimestampMs, InvalidTransaction> {
    change.apply(present).map_err(ProposalError::from)?;
    if let Some(consensus) = change.card.map(|descriptor| descriptor.validator.consensus)
        && state.get(&StateKey::Seated(consensus))?.is_some()
    {
        return Err(ProposalError::from(SetChangeError::KeyUsed(consensus)).into());
    }
    let Some(identity) = change.leaves else { return Ok(TimestampMs::default()) };
    let Some(entry) = state.validator_entry(identity)? else { return Ok(TimestampMs::default()) };
    // Tests inject these bugs to show that the suite detects them.
    let bug =
        if change.keeps_identity() { InjectedBug::OlderRenewalCounts } else { InjectedBug::OldRemovalCounts };
    if bug.is_injected() {
        return Ok(TimestampMs::default());
    }
    // A key rotation must be approved at least `KEYS_KEPT_MS` after the last one, and a removal after the admission.
    let keys_until = entry.changed_ms.0.saturating_add(KEYS_KEPT_MS).saturating_sub(1);
    Ok(if change.keeps_identity() { TimestampMs(keys_until) } else { entry.taken_ms })
}

/// Applies a validator set change. Block validation has already checked that the change is possible.
pub(super) fn change_validator_set(draft: &mut Draft<'_>, change: ValidatorSetChange<'_>) -> Outcome {
    let (epoch, present) = draft.validators_entry()?;
    let next = change.apply(&present).map_err(|_| ExecutionError::NotPermitted)?;
    let epoch = epoch.next();
    let now = draft.timestamp_ms;
    let before = change.leaves.map(|identity| draft.validator_entry(identity)).transpose()?.flatten();
    draft.put(StateKey::Validators, Some(StateValue::Validators(epoch, next)))?;
    if let Some(identity) = change.leaves.filter(|_| !change.keeps_identity()) {
        draft.put(StateKey::Seat(identity), None)?;
    }
    if let Some(descriptor) = change.card {
        let taken_ms = match before {
            _ if !change.keeps_identity() => now,
            Some(before) => before.taken_ms,
            None => TimestampMs::default(),
        };
        let entry = ValidatorEntry { address: descriptor.address.clone(), taken_ms, changed_ms: now };
        draft.put(StateKey::Seat(descriptor.validator.identity), Some(StateValue::Seat(entry)))?;
        draft.put(StateKey::Seated(descriptor.validator.consensus), Some(StateValue::Seated(epoch)))?;
    }
    let joined = change.card.map(|descriptor| descriptor.validator.identity);
    draft.emit(Event::SeatChanged { left: change.leaves, joined });
    Ok(())
}
