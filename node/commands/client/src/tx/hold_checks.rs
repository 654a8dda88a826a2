//! Checks and finds the *holds* in a transaction's steps (instructions).
//!
//! A hold is an amount in the escrow contract. It is first *decided*, by a claim with the preimage of its hash, by its *arbiter*
//! or by a refund, and then paid. Even a failed claim publishes the preimage, so claims are checked before they leave this
//! machine.

use super::control_failures::transfer_obstacle;
use crate::error::Error;
use crate::sdk::{explain_refusal, run};
use crate::session::Session;
use crate::system_state::party_name;
use quorate_abi::Abi;
use quorate_rpc_client::types::operations::{HashLock, hold_id};
use quorate_rpc_client::types::system_state::HoldOf;
use quorate_types::contracts::ESCROW;
use quorate_types::state::HoldState;
use quorate_types::{Instruction, Step, TransactionBody, Word};

/// Runs the SDK's checks of holds, and asks before a claim that an arbiter or the issuer's controls can thwart.
pub(super) fn check_holds(session: &Session, body: &TransactionBody) -> Result<(), Error> {
    run(session.sdk()?.check_holds(body)).map_err(explain_refusal)?;
    let Some(id) = claimed_hold(body) else { return Ok(()) };
    let Some(hold) = session.find(HoldOf::new(id))?.filter(|hold| hold.state == HoldState::Open) else {
        return Ok(());
    };
    let arbiter = hold.arbiter.filter(|arbiter| *arbiter != hold.beneficiary).map(party_name);
    let contested = arbiter
        .map(|arbiter| format!("the arbiter {arbiter} can refund the hold before this claim is committed"));
    let delayed = transfer_obstacle(&session.node, hold.asset, hold.beneficiary.account)
        .map(|obstacle| format!("the hold cannot be paid at present. {obstacle}"));
    for warning in contested.into_iter().chain(delayed) {
        session.user.confirm_risk(&warning, "Publish the preimage anyway?")?;
    }
    Ok(())
}

/// Returns the id of the hold whose preimage is in a transaction.
pub(super) fn claimed_hold(body: &TransactionBody) -> Option<Word> {
    body.instructions.iter().find_map(|step| match HashLock::of(&step.instruction)? {
        HashLock::Claim { hold, .. } => Some(hold),
        _ => None,
    })
}

/// Returns the ids of the holds that a transaction's steps create if they succeed.
pub(super) fn created_holds(body: &TransactionBody) -> Vec<Word> {
    body.instructions.iter().filter_map(|step| hold_id(step, body.account)).collect()
}

/// Returns the rows that name each hold which a transaction creates, or which it decides without paying it.
pub(super) fn hold_rows(body: &TransactionBody) -> Vec<(&'static str, String)> {
    let holds_of = |functions: &[&str]| -> Vec<Word> {
        body.instructions.iter().filter_map(|step| called_hold(step, functions)).collect()
    };
    let paid = holds_of(&["pay"]);
    let unpaid = holds_of(&["claim", "release", "refund"]).into_iter().filter(|id| !paid.contains(id));
    let reminder = |id| format!("a decided hold must still be paid: quorate tx pay-hold {id} --key FILE");
    let created = created_holds(body).into_iter().map(|id| ("hold", id.to_string()));
    created.chain(unpaid.map(|id| ("next", reminder(id)))).collect()
}

/// Returns the hold's id if a step calls one of these functions of the escrow. The id follows the four-byte selector.
fn called_hold(step: &Step, functions: &[&str]) -> Option<Word> {
    let Instruction::CallContract { address: ESCROW, input, .. } = &step.instruction else { return None };
    let call = Abi::built_in(ESCROW)?.decode_call(input)?;
    functions.contains(&call.name.as_str()).then_some(Word(*input.get(4..)?.first_chunk()?))
}
