//! What a block does to the state: the check that it may be executed at all (R6), and its execution.
//!
//! | file | what |
//! | --- | --- |
//! | `admission.rs` | may this transaction execute at this height: chain, nonce, expiry, authority |
//! | `validity.rs` | R6 for a whole block, against its parent's state |
//! | `policy.rs` | the limits that mempools and primaries add to the consensus rules for governance proposals |
//! | `rules.rs` | the versions of the rules: costs, limits, instructions |
//! | `switches.rs` | the named differences in behaviour between protocol versions |
//! | `quota.rs` | the buckets that pay for what a transaction costs |
//! | `writes.rs` | how much a transaction makes every node write |
//! | `draft.rs` | the entries that a block is changing, transaction by transaction |
//! | `fixture.rs` | what must hold in every state, for tests |
//! | `permission.rs` `admins.rs` | who may do what; the chain's last admin |
//! | `instructions.rs` | the dispatch from each instruction to its function |
//! | `accounts.rs` `assets.rs` `data.rs` | the instructions, one function each |
//! | `decisions.rs` | those that the validators decide on |
//!
//! A transaction of a valid block always consumes its nonce. If one of its instructions fails, none of them
//! takes effect and the receipt says which and why.

mod accounts;
mod admins;
mod admission;
mod assets;
mod data;
mod decisions;
mod draft;
pub mod fixture;
mod instructions;
mod permission;
mod policy;
mod quota;
mod rules;
mod switches;
#[cfg(feature = "random")]
mod validity;
mod writes;

pub use admission::{Admission, InvalidTransaction, check_form};
pub use permission::{Act, RIGHTS, Right, Who};
pub use policy::{check_policy, earliest_block_time};
pub use quota::{TRANSACTION_WORK, TRANSACTION_WORK_MAX, WITNESS_WORK, instruction_work, work, work_left};
pub use rules::{Costs, RULES_LATEST, Rules, check_parameters};
#[cfg(feature = "random")]
pub use validity::{BlockError, Parent, validate_block};
pub use writes::{EXCESS_MAX, WRITTEN_PER_BYTE, excess};

use crate::block::Block;
use crate::codec::List;
use crate::ids::AccountId;
use crate::parameters::Parameters;
use crate::receipt::{ExecutionError, Receipt, ReceiptStatus};
use crate::state::{Changes, StateError, StateReader};
use crate::transaction::Transaction;
use draft::{Draft, Outcome, Stop};
use instructions::execute_step;

/// What execution of a block gave.
#[derive(Debug)]
pub struct Executed {
    /// Every entry that it changed.
    pub changes: Changes,
    /// One a transaction, in order.
    pub receipts: Vec<Receipt>,
}

/// Executes a valid block on its parent's state. Deterministic: equal inputs give equal outputs everywhere.
///
/// # Errors
/// When the state cannot be read, or this program does not know the version of the block's rules; never because of what
/// else the block holds.
pub fn execute_block<R: StateReader>(
    parent_state: &R,
    parameters: &Parameters,
    block: &Block,
) -> Result<Executed, StateError> {
    let (header, count) = (&block.header, block.transactions.len());
    let rules = Rules::known(header.version)?;
    let mut draft = Draft::new(parent_state, rules, parameters, header.height, header.timestamp_ms, count);
    let mut receipts = Vec::with_capacity(count);
    for transaction in block.transactions.iter() {
        receipts.push(execute_transaction(&mut draft, transaction)?);
    }
    Ok(Executed { changes: draft.into_changes(), receipts })
}

fn execute_transaction<R: StateReader>(
    draft: &mut Draft<'_, R>,
    transaction: &Transaction,
) -> Result<Receipt, StateError> {
    let body = transaction.body();
    if let Some(account) = draft.account_mut(body.account)? {
        account.nonce = body.nonce.next();
    }
    draft.charge_work(payer(draft, transaction)?, draft.rules.work(transaction))?;
    draft.begin();
    let status = match execute_steps(draft, transaction)? {
        Ok(()) => ReceiptStatus::Success,
        Err((position, error)) => {
            draft.roll_back();
            ReceiptStatus::Failed { instruction: u8::try_from(position).unwrap_or(u8::MAX), error }
        }
    };
    let events = List::new(draft.finish()).map_err(|error| StateError::Store(error.0))?;
    Ok(Receipt { transaction: transaction.id(), status, events })
}

/// Returns the account whose quota pays. With `recheck_sponsor`, a sponsor that has lost its authority in this block does not.
fn payer<R: StateReader>(draft: &Draft<'_, R>, transaction: &Transaction) -> Result<AccountId, StateError> {
    let body = transaction.body();
    let Some(sponsor) = body.sponsor else { return Ok(body.account) };
    let looks = draft.rules.switches().recheck_sponsor && draft.authority_changed;
    let pays = !looks || admission::may_still_act(draft, transaction, sponsor)?;
    Ok(if pays { sponsor } else { body.account })
}

/// Which step is to blame if the block has taken from one of those who act, or pay, what they need for it.
fn lost_authority<R: StateReader>(
    draft: &Draft<'_, R>,
    transaction: &Transaction,
) -> Result<Option<usize>, StateError> {
    if !draft.authority_changed {
        return Ok(None);
    }
    let body = transaction.body();
    let switches = draft.rules.switches();
    let sponsor = body.sponsor.filter(|_| switches.recheck_sponsor);
    for id in [body.account].into_iter().chain(body.parties()).chain(sponsor) {
        if !admission::may_still_act(draft, transaction, id)? {
            let first = body.instructions.iter().position(|step| body.actor(step) == id);
            return Ok(Some(first.filter(|_| switches.blame_unauthorised_step).unwrap_or(0)));
        }
    }
    Ok(None)
}

/// All steps; the inner error is the first one that failed.
fn execute_steps<R: StateReader>(
    draft: &mut Draft<'_, R>,
    transaction: &Transaction,
) -> Result<Result<(), (usize, ExecutionError)>, StateError> {
    if let Some(position) = lost_authority(draft, transaction)? {
        return Ok(Err((position, ExecutionError::Unauthorised)));
    }
    let body = transaction.body();
    for (position, step) in body.instructions.iter().enumerate() {
        match begin_step(draft, body.actor(step), body.account)
            .and_then(|()| execute_step(draft, body.actor(step), &step.instruction, transaction))
        {
            Ok(()) => {}
            Err(Stop::Failed(error)) => return Ok(Err((position, error))),
            Err(Stop::State(error)) => return Err(error),
        }
    }
    Ok(Ok(()))
}

/// Checks that no earlier step has closed or frozen the actor. Also records the actor's consent to its organisation, which
/// it gives by acting in another account's transaction.
fn begin_step<R: StateReader>(draft: &mut Draft<'_, R>, actor: AccountId, account: AccountId) -> Outcome {
    let switches = draft.rules.switches();
    if switches.recheck_actor_before_each_step
        && draft.authority_changed
        && !admission::is_active(draft, actor)?
    {
        return Err(ExecutionError::Unauthorised.into());
    }
    let new = switches.organisation_consent
        && actor != account
        && draft.account(actor)?.is_some_and(|found| found.nonce.0 == 0 && found.organisation.is_some());
    if new { accounts::agree(draft, actor) } else { Ok(()) }
}

fn ensure(holds: bool, error: ExecutionError) -> Outcome {
    if holds { Ok(()) } else { Err(error.into()) }
}

#[cfg(test)]
mod tests;
