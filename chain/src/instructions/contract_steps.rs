//! Executes the instructions that enable contracts and call them.
//!
//! Calls to two addresses run native code instead of the EVM: the *registry* (memberships and chain settings) and the
//! *service* (an application that is compiled into the node). The numbered rules are in `docs/internals/`:
//! `contracts.md` (C18) and `services.md` (S2).

use super::links::put_link;
use super::write_back::write_back;
use super::{registry_calls, service_calls};
use crate::engine::{Call, ContractEngine, Effects, Environment, Run, RunResult, call_of};
use crate::pending_state::{Abort, Draft, Outcome};
use quorate_types::block::Header;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{
    CREATE2_FACTORY, ContractSettings, ContractsEntry, REGISTRY, REVERT_BYTES_MAX, SERVICE, account_address,
};
use quorate_types::ids::{AccountId, Digest, Height, TimestampMs};
use quorate_types::installation::{preinstalled_entries, system_contract_entries};
use quorate_types::instruction::Instruction;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::rules::{ProtocolVersion, gas_work, minimum_work};
use quorate_types::service::Services;
use quorate_types::state::{ContractReader, StateError, StateKey, StateReader, StateValue};
use quorate_types::transaction::Transaction;

/// Prepares the block's EVM environment and records the parent block's hash, if contracts are enabled (C18). The first
/// block of protocol version 4 also installs the system contracts. Fails if this program lacks the chain's service (S2).
pub(crate) fn begin_block(draft: &mut Draft<'_>, header: &Header) -> Result<(), StateError> {
    if !draft.rules.contracts {
        return Ok(());
    }
    if draft.rules.system_contracts {
        if draft.code_hash(REGISTRY)?.is_none() {
            draft.put_all(system_contract_entries(|id| draft.account_entry(id))?)?;
        }
        let services = draft.contracts.engine.map_or(Services::none(), ContractEngine::services);
        draft.contracts.service = services.of_chain(&*draft)?;
    }
    let entry = draft.contracts_entry()?;
    if !entry.settings.is_enabled() {
        return Ok(());
    }
    let Header { height, timestamp_ms, parent, parent_result, .. } = *header;
    let environment = Environment::new(&entry, draft.parameters, height, timestamp_ms, parent_result);
    draft.contracts.environment = Some(environment.under(header.version, &*draft)?);
    let number = entry.number(height.previous());
    // The low byte of the number is the key, so the state keeps the 256 hashes that `BLOCKHASH` can return.
    draft.put(StateKey::RecentBlock(number.to_le_bytes()[0]), Some(StateValue::RecentBlock(number, parent)))
}

/// Charges the payer's work quota for the gas that the transaction spent, and returns the events for its
/// receipt (C25, C26).
pub(crate) fn end_transaction(
    draft: &mut Draft<'_>,
    payer: AccountId,
    events: Vec<Event>,
) -> Result<Vec<Event>, StateError> {
    let work = std::mem::take(&mut draft.contracts.extra_work);
    if work > 0 {
        draft.charge_work(payer, work)?;
    }
    Ok(draft.contracts.failure.take().map_or(events, |failure| vec![failure]))
}

/// Applies an approved governance proposal that sets who may use contracts and the EVM chain id (C2, C3).
pub(super) fn set_contracts(draft: &mut Draft<'_>, settings: ContractSettings) -> Outcome {
    let entry = ContractsEntry::new(settings, draft.contracts_entry()?.number_offset);
    draft.put(StateKey::Contracts, Some(StateValue::Contracts(entry)))?;
    if settings.is_enabled() && draft.code_hash(CREATE2_FACTORY)?.is_none() {
        draft.put_all(preinstalled_entries(|id| draft.account_entry(id))?)?;
    }
    draft.put_decided()?;
    draft.emit(Event::ContractsSet { settings });
    Ok(())
}

/// Executes a transaction step that runs the EVM, which is an `ethereum` or `call_contract` instruction (C15,
/// C25).
pub(super) fn run(
    draft: &mut Draft<'_>,
    actor: AccountId,
    instruction: &Instruction,
    transaction: &Transaction,
) -> Outcome {
    let mut gas_used = 0;
    let mut revert_data = Vec::new();
    let outcome = start(draft, actor, instruction, transaction).and_then(|run| {
        let limit = instruction.gas_limit().unwrap_or_default();
        draft.contracts.extra_work += gas_work(run.gas_spent.min(limit)).saturating_sub(minimum_work(limit));
        gas_used = run.gas_used;
        Err(Abort::Failed(match run.result {
            RunResult::Success(effects) => return succeed(draft, actor, gas_used, effects),
            RunResult::Reverted(data) => {
                revert_data = data[..data.len().min(REVERT_BYTES_MAX)].to_vec();
                ExecutionError::Reverted
            }
            RunResult::Halted(_) => ExecutionError::Halted,
            RunResult::InsufficientBalance => ExecutionError::InsufficientBalance,
            RunResult::NotPermitted => ExecutionError::NotPermitted,
            RunResult::Refused(error) => error,
            RunResult::Fault => ExecutionError::EngineFault,
        }))
    });
    if matches!(outcome, Err(Abort::Failed(_))) {
        let revert_data = Bytes::new(revert_data).unwrap_or_default();
        draft.contracts.failure = Some(Event::ContractFailed { gas_used, revert_data });
    }
    outcome
}

/// Runs a contract instruction in the registry, in the service or on the EVM. For the EVM, an acting account without an
/// Ethereum address of its own is first linked to its reserved one.
fn start(
    draft: &mut Draft<'_>,
    actor: AccountId,
    instruction: &Instruction,
    transaction: &Transaction,
) -> Outcome<Run> {
    let sender = account_address(actor);
    let call = call_of(sender, instruction).ok_or(ExecutionError::Halted)?;
    let call = Call { transaction: Some(transaction.id()), ..call };
    if matches!(call.to, Some(REGISTRY | SERVICE)) && draft.rules.system_contracts {
        let run = if call.to == Some(REGISTRY) {
            registry_calls::run(draft, actor, &call, &callers(transaction, call.input))?
        } else {
            service_calls::run(draft, actor, &call, service_calls::payment(transaction.body(), instruction))?
        };
        if let Some(engine) = draft.contracts.engine {
            engine.note_native_call(&call, &run);
        }
        return Ok(run);
    }
    let Some(engine) = draft.contracts.engine else {
        let problem =
            "the block calls a contract, but its executor has no EVM. Use the executor of quorate-evm";
        return Err(StateError::Store(problem.into()).into());
    };
    if actor.wallet_address().is_none() {
        put_link(draft, actor, sender, Digest(actor.0))?;
    }
    // Only a simulation gets here while contracts are off, because such a block is invalid.
    let environment = draft.contracts.environment.as_ref().ok_or(ExecutionError::NotPermitted)?;
    Ok(engine.run(draft, environment, &call)?)
}

/// Returns the actors of a transaction's steps that call the registry with this input.
fn callers(transaction: &Transaction, wanted: &[u8]) -> Vec<AccountId> {
    let body = transaction.body();
    let steps = body.instructions.iter().filter(|step| match &step.instruction {
        Instruction::CallContract { address: REGISTRY, input, .. } => input[..] == *wanted,
        // An Ethereum transaction has only the step that is running.
        other => matches!(other, Instruction::Ethereum { .. }),
    });
    steps.map(|step| body.actor(step)).collect()
}

fn succeed(draft: &mut Draft<'_>, actor: AccountId, gas_used: u64, effects: Effects) -> Outcome {
    let balances = write_back(draft, actor, &effects.accounts)?;
    let with_code = effects.accounts.iter().filter(|change| change.code.is_some());
    let mut contracts: Vec<_> = with_code.map(|change| change.address).collect();
    contracts.sort_unstable();
    let (Ok(contracts), Ok(logs), Ok(balances)) =
        (List::new(contracts), List::new(effects.logs), List::new(balances))
    else {
        return Err(ExecutionError::EngineFault.into());
    };
    draft.emit(Event::ContractRan { gas_used, created: effects.created, contracts, logs, balances });
    Ok(())
}

/// Returns the error with which a contract call by `actor` would fail after the EVM has succeeded, such as
/// [`ExecutionError::StateQuota`]. Gas estimates use it. The state does not change.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn check_effects<R: StateReader>(
    state: &R,
    parameters: &Parameters,
    actor: AccountId,
    effects: &Effects,
) -> Result<Option<ExecutionError>, StateError> {
    let rules = ProtocolVersion::after(state)?;
    let mut draft = Draft::new(state, rules, parameters, Height::ZERO, TimestampMs::ZERO, 1)?;
    match write_back(&mut draft, actor, &effects.accounts) {
        Ok(_) => Ok(None),
        Err(Abort::Failed(error)) => Ok(Some(error)),
        Err(Abort::State(error)) => Err(error),
    }
}
