//! Executes the operations of the chain's service, and checks them for mempools (rules S3 to S7 in
//! `docs/internals/services.md`).
//!
//! A *service* is a deterministic application that is compiled into the node. An *operation* is a contract call to the
//! address [`SERVICE`], which runs that application instead of the EVM.

use super::data::put_for_service;
use crate::engine::{Call, Effects, Run, RunResult, call_of};
use crate::pending_state::{Abort, Draft};
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{BASE_GAS, ContractRejection, Log, SERVICE, encode_call};
use quorate_types::execution::InvalidTransaction;
use quorate_types::ids::{AccountId, Address, Word};
use quorate_types::instruction::Instruction;
use quorate_types::receipt::ExecutionError;
use quorate_types::rules::{ProtocolVersion, intrinsic_gas};
use quorate_types::service::invocation::{self, Invoked};
use quorate_types::service::{Error, Operation, Payment, Services};
use quorate_types::state::{StateError, StateReader};
use quorate_types::transaction::{Transaction, TransactionBody};

const WITH_VALUE: &str = "an operation cannot send a value. Put a transfer before it instead";

/// Returns the transfer that an operation's caller makes in the step before it. `operation` must point into `body`, because two
/// steps can be equal.
pub(super) fn payment(body: &TransactionBody, operation: &Instruction) -> Option<Payment> {
    let mut pairs = body.instructions.iter().zip(body.instructions.iter().skip(1));
    let (before, step) = pairs.find(|(_, step)| std::ptr::eq(&step.instruction, operation))?;
    let Instruction::Transfer { to, asset, amount, .. } = before.instruction else { return None };
    (body.actor(before) == body.actor(step)).then_some(Payment::new(to, asset, amount))
}

/// Executes an operation, and stores its writes if it succeeds.
pub(super) fn run(
    draft: &mut Draft<'_>,
    caller: AccountId,
    call: &Call<'_>,
    payment: Option<Payment>,
) -> Result<Run, StateError> {
    let ended = |gas, result| Ok(Run::new(gas, gas, result));
    let Some(gas) = call.gas.checked_sub(BASE_GAS) else { return ended(call.gas, failure(&Error::OutOfGas)) };
    let Some(service) = draft.contracts.service else {
        return ended(BASE_GAS, RunResult::Refused(ExecutionError::NotPermitted));
    };
    if call.value != Word::ZERO {
        return ended(BASE_GAS, failure(&WITH_VALUE.into()));
    }
    let mut operation = Operation::new(caller, call.input);
    operation.payment = payment;
    let Invoked { reply, gas_used, writes } =
        invocation::execute(service, &*draft, draft.timestamp_ms, gas, &operation)?;
    let result = match put_for_service(draft, caller, writes) {
        Ok(()) => reply.map_or_else(|error| failure(&error), success),
        Err(Abort::Failed(error)) => RunResult::Refused(error),
        Err(Abort::State(error)) => return Err(error),
    };
    ended(BASE_GAS + gas_used, result)
}

fn success(reply: Vec<u8>) -> RunResult {
    // The gas limit keeps a reply within the bound of a log.
    let Ok(data) = Bytes::new(reply.clone()) else { return RunResult::Fault };
    let logs = vec![Log::new(SERVICE, List::default(), data)];
    RunResult::Success(Effects { output: reply, logs, ..Effects::default() })
}

fn failure(error: &Error) -> RunResult {
    match error {
        Error::Refused(message) => {
            RunResult::Reverted(encode_call("Error(string)", &[], Some(message.as_bytes())))
        }
        Error::OutOfGas => RunResult::Halted("out of gas".into()),
        // The only other error is a panic.
        _ => RunResult::Fault,
    }
}

/// Rejects a transaction with an operation that the chain's service refuses in every state. Only mempools apply this check.
/// `rules` are those of the block after `state`.
///
/// # Errors
/// Returns the service's reason. Also fails if a chain of protocol version 4 has no service, or if the state cannot be read.
pub fn check_operations<R: StateReader>(
    services: &Services,
    state: &R,
    rules: &ProtocolVersion,
    transaction: &Transaction,
) -> Result<(), InvalidTransaction> {
    let body = transaction.body();
    for step in body.instructions.iter() {
        let call = call_of(Address::default(), &step.instruction);
        let Some(call) = call.filter(|call| call.to == Some(SERVICE)) else { continue };
        if !rules.system_contracts {
            // Nodes of earlier releases must accept the same calls, or a node would suspect a primary of censoring a
            // call that only it has accepted.
            let needed = intrinsic_gas(call.input, false, &call.access_list);
            if call.gas < needed {
                return Err(ContractRejection::IntrinsicGas { gas: call.gas, needed }.into());
            }
            continue;
        }
        let service = services.of_chain(state)?.ok_or(ContractRejection::NoService)?;
        if call.value != Word::ZERO {
            return Err(ContractRejection::Operation(WITH_VALUE).into());
        }
        let mut operation = Operation::new(body.actor(step), call.input);
        operation.payment = payment(body, &step.instruction);
        invocation::check(service, &operation).map_err(ContractRejection::Operation)?;
    }
    Ok(())
}
