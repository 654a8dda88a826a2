//! Validates and executes the blocks of a Quorate chain. `quorate-types` defines the data that this crate works on.
//!
//! [`Admission`] checks whether transactions can be included in a block, and [`validate_block`] checks a whole block
//! against the state after its parent. [`execute_block`] applies a valid block and returns the state changes and the
//! receipts. Every node must compute the same result, so the crate does not read the clock or the disk.
//!
//! Every transaction in a valid block uses up its nonce and its work units. If one of its instructions fails,
//! none of them takes effect, and the receipt names the failed instruction and the reason.
//!
//! The modules in `instructions/` apply each instruction to the draft of the next state in
//! `pending_state.rs`. [`ProtocolVersion`] holds the costs and switches of each protocol version, and [`RIGHTS`] lists the permissions.

// Protocol rule R6 in `docs/internals/protocol.md`.

mod block_gas;
mod block_validation;
mod engine;
pub mod fixture;
mod instructions;
mod pending_state;
mod policy;
mod transaction_validation;
mod write_accounting;

pub use block_validation::validate_block;
pub use engine::{AccountChange, Call, ContractEngine, Effects, Environment, Run, RunResult};
pub use instructions::contract_steps::check_effects;
pub use instructions::native_calls::simulate_native_call;
pub use instructions::permission::{Action, RIGHTS, Relationship, Right};
pub use instructions::service_calls::check_operations;
pub use policy::{check_policy, earliest_block_time};
pub use transaction_validation::Admission;
pub use write_accounting::{EXCESS_MAX, WRITTEN_PER_BYTE, excess};

use instructions::dispatch::execute_step;
use instructions::{consent, contract_steps, registry_calls};
use pending_state::{Abort, Draft, Outcome};
use quorate_types::block::Block;
use quorate_types::codec::List;
use quorate_types::execution::Executed;
use quorate_types::ids::AccountId;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::{Event, ExecutionError, Receipt, ReceiptStatus, debited_by_others};
use quorate_types::rules::{ProtocolVersion, refundable_work};
use quorate_types::state::{ContractReader, StateError, StateKey, StateReader, StateValue};
use quorate_types::transaction::Transaction;

/// Executes a valid block on the state after its parent. The same inputs give the same output on every
/// machine.
///
/// # Errors
/// Fails if the state cannot be read, or if this release does not support the block's protocol version. A
/// failed transaction is not an error, and is reported in its receipt. This function has no EVM, so it also fails
/// for a block that calls a contract, and on a chain with a service. Use `execute_block_with` for those. Steps for private data and settings need a state that
/// implements [`StateReader::chain_id`].
pub fn execute_block<R: StateReader>(
    parent_state: &R,
    parameters: &Parameters,
    block: &Block,
) -> Result<Executed, StateError> {
    execute(None, parent_state, parameters, block)
}

/// Executes a valid block as [`execute_block`] does, and runs its contract calls on `engine`.
///
/// # Errors
/// Fails if the state cannot be read, if this release does not support the block's protocol version, or if the engine lacks the
/// chain's service.
pub fn execute_block_with<R: StateReader>(
    engine: &dyn ContractEngine,
    parent_state: &R,
    parameters: &Parameters,
    block: &Block,
) -> Result<Executed, StateError> {
    execute(Some(engine), parent_state, parameters, block)
}

fn execute(
    engine: Option<&dyn ContractEngine>,
    parent_state: &dyn StateReader,
    parameters: &Parameters,
    block: &Block,
) -> Result<Executed, StateError> {
    let header = &block.header;
    let count = block.transactions.len();
    let rules = ProtocolVersion::known(header.version)?;
    let mut draft = Draft::new(parent_state, rules, parameters, header.height, header.timestamp_ms, count)?;
    draft.contracts.engine = engine;
    contract_steps::begin_block(&mut draft, header)?;
    let mut receipts = Vec::with_capacity(block.transactions.len());
    for transaction in block.transactions.iter() {
        receipts.push(execute_transaction(&mut draft, transaction)?);
    }
    registry_calls::end_block(&mut draft)?;
    Ok(Executed { changes: draft.into_changes(), receipts })
}

fn execute_transaction(draft: &mut Draft<'_>, transaction: &Transaction) -> Result<Receipt, StateError> {
    let body = transaction.body();
    // A nonce above 0 counts as an account's consent to being managed by its organisation. If this first transaction gives
    // no such consent, a mark in the state records that.
    if body.nonce.0 == 0 && !consent::is_implied(draft, body.account, transaction) {
        consent::mark(draft, body.account)?;
    }
    if let Some(account) = draft.account_mut(body.account)? {
        account.nonce = body.nonce.next();
    }
    let payer = payer(draft, transaction)?;
    draft.charge_work(payer, draft.rules.work(transaction) - refundable_work(transaction))?;
    draft.begin();
    let status = execute_steps(draft, transaction)?;
    if status != ReceiptStatus::Success {
        draft.roll_back();
    }
    let events = draft.finish();
    count_debits(draft, body.account, &events)?;
    let events = contract_steps::end_transaction(draft, payer, events)?;
    let events = List::new(events).map_err(|error| StateError::Store(error.0))?;
    Ok(Receipt { transaction: transaction.id(), status, events })
}

/// Counts the transaction for each account that it debited, other than its sender (its statement can then be proven
/// complete). No storage quota is charged for the counter, because an account has at most one.
fn count_debits(draft: &mut Draft<'_>, sender: AccountId, events: &[Event]) -> Result<(), StateError> {
    if draft.rules.count_debits_by_others {
        for account in debited_by_others(sender, events) {
            let count = draft.debits_by_others(account)?.saturating_add(1);
            draft.put(StateKey::DebitsByOthers(account), Some(StateValue::DebitsByOthers(count)))?;
        }
    }
    Ok(())
}

/// Returns the account whose quota pays for a transaction. If the protocol version has the switch
/// `recheck_sponsor`, the sender pays instead of a sponsor (another account that agreed to pay) that has lost
/// its authority in this block, for example by being frozen.
fn payer(draft: &Draft<'_>, transaction: &Transaction) -> Result<AccountId, StateError> {
    let body = transaction.body();
    let Some(sponsor) = body.sponsor else { return Ok(body.account) };
    let rechecks_sponsor = draft.rules.recheck_sponsor && draft.authority_changed;
    let pays = !rechecks_sponsor || transaction_validation::may_still_act(draft, transaction, sponsor)?;
    Ok(if pays { sponsor } else { body.account })
}

/// Checks whether an earlier transaction in the block has revoked the authority of the sender, another
/// account that a step acts for, or the sponsor that pays for the transaction. If so, returns the position of
/// the step that the receipt reports as failed.
fn lost_authority(draft: &Draft<'_>, transaction: &Transaction) -> Result<Option<usize>, StateError> {
    if !draft.authority_changed {
        return Ok(None);
    }
    let body = transaction.body();
    let rules = draft.rules;
    let sponsor = body.sponsor.filter(|_| rules.recheck_sponsor);
    for id in [body.account].into_iter().chain(body.parties()).chain(sponsor) {
        if !transaction_validation::may_still_act(draft, transaction, id)? {
            let first = body.instructions.iter().position(|step| body.actor(step) == id);
            return Ok(Some(first.filter(|_| rules.blame_unauthorised_step).unwrap_or(0)));
        }
    }
    Ok(None)
}

/// Executes the steps of a transaction, up to the first that fails.
fn execute_steps(draft: &mut Draft<'_>, transaction: &Transaction) -> Result<ReceiptStatus, StateError> {
    let failed = |position: usize, error| ReceiptStatus::Failed {
        instruction: position.try_into().unwrap_or(u8::MAX),
        error,
    };
    if let Some(position) = lost_authority(draft, transaction)? {
        return Ok(failed(position, ExecutionError::Unauthorised));
    }
    let body = transaction.body();
    for (position, step) in body.instructions.iter().enumerate() {
        match begin_step(draft, body.actor(step), transaction)
            .and_then(|()| execute_step(draft, body.actor(step), &step.instruction, transaction))
        {
            Ok(()) => {}
            Err(Abort::Failed(error)) => return Ok(failed(position, error)),
            Err(Abort::State(error)) => return Err(error),
        }
    }
    Ok(ReceiptStatus::Success)
}

/// Checks that no earlier instruction of the transaction has closed or frozen the acting account. Also
/// records that account's consent to being managed by its organisation, which it gives by acting in another
/// account's transaction unless the chain requires explicit consent.
fn begin_step(draft: &mut Draft<'_>, actor: AccountId, transaction: &Transaction) -> Outcome {
    let rules = draft.rules;
    if rules.recheck_actor_before_each_step
        && draft.authority_changed
        && transaction_validation::active_account(draft, actor)?.is_none()
    {
        return Err(ExecutionError::Unauthorised.into());
    }
    let new = rules.organisation_consent
        && actor != transaction.body().account
        && draft.account(actor)?.is_some_and(|found| found.nonce.0 == 0 && found.organisation.is_some());
    if new { consent::note_first_step(draft, actor, transaction) } else { Ok(()) }
}

#[cfg(test)]
mod tests;
