//! The method `contract_read` of Quorate's own API. It runs a read-only contract call on the tracer's threads
//! so that it needs no Ethereum port.

use super::replay::Replayer;
use crate::calls::{Overlay, revert_reason};
use crate::chain::StateView;
use crate::error::{Error, Result};
use crate::params::BlockId;
use crate::workers::Deadline;
use quorate_chain::{Call, ContractEngine, Environment, RunResult};
use quorate_rpc::ApiError;
use quorate_rpc_types::contracts::{ContractRead, ContractReadView};
use quorate_types::Word;
use quorate_types::codec::Bytes;
use quorate_types::contracts::{ContractMode, ContractRejection, SERVICE, TRANSACTION_GAS_MAX};
use quorate_types::rejection::Rejection;
use quorate_types::state::ContractReader;

pub(super) fn read(
    replayer: &Replayer,
    request: &ContractRead,
    deadline: Deadline,
) -> Result<ContractReadView> {
    let head = replayer.chain.head()?;
    let block = match request.height.height() {
        Some(wanted) if wanted > head.height => {
            let behind = ApiError::Behind { wanted, height: head.height };
            return Err(Error::rejected("the block does not exist yet").or_native(behind));
        }
        Some(height) => BlockId::Number(head.number_of(height)),
        None => BlockId::Latest,
    };
    replayer.chain.with_state(block, |view| run(replayer, view, request, deadline))
}

fn run(
    replayer: &Replayer,
    view: &StateView<'_>,
    request: &ContractRead,
    deadline: Deadline,
) -> Result<ContractReadView> {
    let entry = view.state.contracts_entry()?;
    if !entry.settings.is_enabled() {
        return Err(Error::contracts_off().or_native(Rejection::Contract(ContractRejection::Disabled).into()));
    }
    let parent_result = replayer.chain.parent_result(view)?;
    let mut environment =
        Environment::new(&entry, &view.state.parameters()?, view.height, view.timestamp_ms, parent_result)
            .under(view.state.rules_entry()?.version, view.state)?;
    // Nothing is deployed, so running init code needs no role.
    if request.address.is_none() {
        environment.mode = ContractMode::Open;
    }
    let sender = request.from.unwrap_or_default();
    let value = Word::from(request.value.0);
    let gas = request.gas.unwrap_or(TRANSACTION_GAS_MAX).min(TRANSACTION_GAS_MAX);
    let call = Call::new(sender, request.address, value, gas, &request.input);
    let run = replayer.evm.run(&Overlay::new(view.state, deadline), &environment, &call);
    let run = run.or_else(|error| deadline.check().and_then(|()| Err(error.into())))?;
    let (error, output) = match run.result {
        RunResult::Success(effects) => (None, effects.output),
        RunResult::Reverted(data) => {
            let reason = revert_reason::decode(&data).map(|reason| format!(": {reason}")).unwrap_or_default();
            (Some(format!("execution reverted{reason}")), data)
        }
        RunResult::Halted(reason) => (Some(reason), Vec::new()),
        RunResult::Refused(error) => (Some(error.to_string()), Vec::new()),
        RunResult::InsufficientBalance => {
            (Some("the caller's balance is less than the value".to_owned()), Vec::new())
        }
        RunResult::Fault if request.address == Some(SERVICE) => {
            (Some("the service panicked".to_owned()), Vec::new())
        }
        _ => return Err(Error::internal("the EVM crashed during a call")),
    };
    let mut result = ContractReadView::default();
    (result.height, result.gas_used, result.success) = (view.height, run.gas_used, error.is_none());
    (result.error, result.output) = (error, Bytes::new(output).map_err(Error::internal)?);
    Ok(result)
}
