//! Validates governance proposals (R51, R52, R53), and applies validator set changes.

use super::pending_state::{Draft, Outcome};
use quorate_types::decision::{Decision, DecisionError};
use quorate_types::execution::InvalidTransaction;
use quorate_types::ids::{ChainId, TimestampMs};
use quorate_types::instruction::Instruction;
use quorate_types::mistakes::Mistake;
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::rules::{Rules, check_parameters};
use quorate_types::state::{SeatEntry, StateKey, StateReader, StateValue};
use quorate_types::transaction::Transaction;
use quorate_types::validator::{KEYS_KEPT_MS, SeatChange, SeatError, ValidatorSet};

/// Fails if a transaction contains a governance proposal that is invalid or lacks the validators'
/// approvals. If `chain` is `None`, every proposal is rejected, because approvals sign the chain
/// id.
pub(super) fn check<R: StateReader>(
    state: &R,
    chain: Option<ChainId>,
    at: TimestampMs,
    transaction: &Transaction,
) -> Result<(), InvalidTransaction> {
    let steps = &transaction.body().instructions;
    let decisions = steps.iter().filter_map(|step| Some((&step.instruction, step.instruction.decision()?)));
    let Some((instruction, (decision, approvals))) = decisions.into_iter().next() else { return Ok(()) };
    if steps.len() > 1 {
        return Err(DecisionError::NotAlone.into());
    }
    let chain = chain.ok_or(DecisionError::NotAlone)?;
    let now = state.rules_entry()?;
    let (_, set) = state.validators_entry()?;
    if let Decision::Parameters(parameters, wanted) = decision {
        let Some(rules) = Rules::of(wanted).filter(|_| wanted >= now.version) else {
            return Err(DecisionError::Rules { now: now.version, wanted }.into());
        };
        check_parameters(wanted, parameters).map_err(DecisionError::from)?;
        if rules.parameter_bounds {
            parameters.check_change(&state.parameters()?).map_err(DecisionError::from)?;
        }
    }
    let last = match decision {
        Decision::Seat(change) => check_seat(state, change, &set)?,
        Decision::Parameters(..) | Decision::Admin(_) => now.decided,
        Decision::Contracts(settings) => {
            settings.check().map(|()| now.decided).map_err(DecisionError::from)?
        }
    };
    decision.check(approvals, chain, &set, last, at)?;
    if let (Decision::Seat(change), Instruction::ChangeSeat { presence, .. }) = (decision, instruction) {
        change.check_card(presence.as_ref(), chain, at).map_err(DecisionError::from)?;
    }
    Ok(())
}

/// Checks that a validator set change is possible, without looking at its approvals. Returns the
/// time after which the approvals must have been signed (R53).
fn check_seat<R: StateReader>(
    state: &R,
    change: SeatChange<'_>,
    present: &ValidatorSet,
) -> Result<TimestampMs, InvalidTransaction> {
    change.apply(present).map_err(DecisionError::from)?;
    if let Some(consensus) = change.card.map(|card| card.validator.consensus)
        && state.get(&StateKey::Seated(consensus))?.is_some()
    {
        return Err(DecisionError::from(SeatError::KeyUsed(consensus)).into());
    }
    let Some(identity) = change.leaves else { return Ok(TimestampMs::default()) };
    let Some(seat) = state.seat_entry(identity)? else { return Ok(TimestampMs::default()) };
    let forgets = if change.keeps_seat() { Mistake::OlderRenewalCounts } else { Mistake::OldRemovalCounts };
    if forgets.is_made() {
        return Ok(TimestampMs::default());
    }
    let keys_until = seat.changed_ms.0.saturating_add(KEYS_KEPT_MS).saturating_sub(1);
    Ok(if change.keeps_seat() { TimestampMs(keys_until) } else { seat.taken_ms })
}

/// Applies a validator set change. Block validation has already checked that the change is possible.
pub(super) fn change_seat<R: StateReader>(draft: &mut Draft<'_, R>, change: SeatChange<'_>) -> Outcome {
    let (epoch, present) = draft.validators_entry()?;
    let next = change.apply(&present).map_err(|_| ExecutionError::NotPermitted)?;
    let epoch = epoch.next();
    let now = draft.timestamp_ms;
    let before = change.leaves.map(|identity| draft.seat_entry(identity)).transpose()?.flatten();
    draft.put(StateKey::Validators, Some(StateValue::Validators(epoch, next)))?;
    if let Some(identity) = change.leaves.filter(|_| !change.keeps_seat()) {
        draft.put(StateKey::Seat(identity), None)?;
    }
    if let Some(card) = change.card {
        let taken_ms = match before {
            _ if !change.keeps_seat() => now,
            Some(before) => before.taken_ms,
            None => TimestampMs::default(),
        };
        let seat = SeatEntry { address: card.address.clone(), taken_ms, changed_ms: now };
        draft.put(StateKey::Seat(card.validator.identity), Some(StateValue::Seat(seat)))?;
        draft.put(StateKey::Seated(card.validator.consensus), Some(StateValue::Seated(epoch)))?;
    }
    let joined = change.card.map(|card| card.validator.identity);
    draft.emit(Event::SeatChanged { left: change.leaves, joined });
    Ok(())
}
