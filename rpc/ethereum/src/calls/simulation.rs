//! Simulates one call request on one state, as often as a method such as `eth_estimateGas` needs.
//! Numbers such as C34 name the rules in `docs/internals/contracts.md`.

use super::overlay::Overlay;
use super::request::CallRequest;
use super::revert_reason;
use crate::chain::StateView;
use crate::context::Context;
use crate::error::{Error, Result};
use crate::params::BlockId;
use crate::submission::{check_input, check_value, insufficient_funds, not_a_deployer, wrong_chain};
use crate::workers::Deadline;
use quorate_chain::{Call, ContractEngine, Effects, Environment, Run, RunResult, check_effects};
use quorate_evm::{EvmExecutor, Frame, OpcodeLog, OpcodeOptions};
use quorate_ledger::Reader;
use quorate_rpc_types::operations::explain_system_error;
use quorate_types::contracts::{
    AccessList, BASE_GAS, CREATE2_FACTORY, ContractMode, GAS_PER_WORK, SERVICE, TRANSACTION_GAS_MAX,
    system_abi,
};
use quorate_types::parameters::Parameters;
use quorate_types::receipt::ExecutionError;
use quorate_types::state::{ContractReader, Roles, evm_account};
use quorate_types::{Address, Word};

/// An upper bound on the work units (the measure of cost for quotas) that an Ethereum transaction costs for
/// its signature, size and base gas.
const FIXED_WORK: u64 = 320;

pub(crate) struct Simulation<'a> {
    /// The requested call, with the highest gas limit that it may have.
    pub(super) call: Call<'a>,
    evm: &'a EvmExecutor,
    reader: &'a Reader,
    state: Overlay<'a>,
    environment: Environment,
    parameters: Parameters,
    has_overrides: bool,
    /// The timestamp of the latest block, if the call runs in the next block at the current time.
    latest_second: Option<u64>,
    deadline: Deadline,
}

impl<'a> Simulation<'a> {
    pub(super) fn new(
        context: &'a Context,
        view: &StateView<'a>,
        request: &'a CallRequest,
        deadline: Deadline,
    ) -> Result<Self> {
        let parameters = view.state.parameters()?;
        let mut state = Overlay::new(view.state, deadline);
        let mut environment = environment(context, view, request, &parameters, &mut state)?;
        if let Some(limit) = &request.limit {
            state.hide_other_balances(limit, &context.chain.reader);
        }
        for (address, changes) in &request.state_overrides {
            state.apply(*address, changes)?;
        }
        let configured = context.call_gas.filter(|_| !request.is_for_transaction);
        let cap = configured.unwrap_or_else(|| transaction_gas(&parameters));
        environment.call_gas_limit = cap;
        let gas = request.transaction.gas.filter(|gas| gas.0 > 0).map_or(cap, |gas| gas.0.min(cap));
        let call = request.transaction.call(gas);
        check_input(view.state, gas, call.to, call.input, &call.access_list)?;
        check_value(view.state, call.to, call.value)?;
        let has_overrides = !request.state_overrides.is_empty();
        let runs_now = request.block == BlockId::Pending && request.block_overrides.time.is_none();
        let latest_second = runs_now.then_some(view.timestamp_ms.0 / 1_000);
        Ok(Self {
            call,
            evm: &context.evm,
            reader: &context.chain.reader,
            state,
            environment,
            parameters,
            has_overrides,
            latest_second,
            deadline,
        })
    }

    /// Advances the simulated block's timestamp by a second if it equals that of the latest block, and
    /// returns whether it did.
    /// A gas estimate then runs again, because a contract that keys its storage by the time needs more gas in a new second.
    pub(super) fn leave_latest_second(&mut self) -> bool {
        let is_equal = self.latest_second == Some(self.environment.timestamp);
        self.environment.timestamp += u64::from(is_equal);
        is_equal
    }

    /// Lets a call to an asset's ERC-20 address see the links from addresses to assets and accounts that were
    /// made after the requested block. The API shows an asset's `Transfer` logs from before it was linked to
    /// its address too (C34), and indexers call `balanceOf` at the block of each log.
    pub(super) fn show_later_links(&mut self) {
        if self.call.to.is_some_and(|to| to.is_asset()) {
            self.state.links = Some(self.reader);
        }
    }

    /// Converts the result of reading the simulated state. Such reads fail once the call's deadline has
    /// passed.
    fn in_time<T>(&self, result: Result<T, impl Into<Error>>) -> Result<T> {
        result.or_else(|error| self.deadline.check().and_then(|()| Err(error.into())))
    }

    pub(super) fn run(&self, gas: u64) -> Result<Run> {
        let mut call = self.call.clone();
        call.gas = gas;
        self.in_time(self.evm.run(&self.state, &self.environment, &call))
    }

    pub(super) fn run_with_accesses(&self, access_list: AccessList) -> Result<(Run, AccessList)> {
        let mut call = self.call.clone();
        call.access_list = access_list;
        self.in_time(self.evm.run_with_accesses(&self.state, &self.environment, &call))
    }

    /// Returns the frames of the call, its opcodes if `opcodes` is set, and the cause if it succeeds in the EVM but its
    /// transaction would fail.
    pub(crate) fn trace(
        &self,
        opcodes: Option<OpcodeOptions>,
    ) -> Result<(Vec<Frame>, OpcodeLog, Option<String>)> {
        let traced = self.evm.trace_call(&self.state, &self.environment, &self.call, opcodes);
        let (run, frames, log) = self.in_time(traced)?;
        let failure = match run.result {
            RunResult::Reverted(_) | RunResult::Halted(_) => None,
            RunResult::Success(effects) => self.late_failure(&effects)?,
            refused => self.outcome(refused).map(|_| None)?,
        };
        Ok((frames, log, failure))
    }

    /// Explains revert data if it stems from the token of a ledger asset or a system address. This runs the call
    /// again.
    fn system_refusal(&self, data: &[u8]) -> Option<String> {
        let explanation = explain_system_error(data)?;
        let (_, frames, _) = self.evm.trace_call(&self.state, &self.environment, &self.call, None).ok()?;
        let source = frames.iter().rfind(|frame| frame.error.is_some() && frame.output == data)?;
        system_abi(source.to?).map(|_| explanation)
    }

    /// Returns the effects of a run, or the error with which its transaction would fail.
    pub(super) fn outcome(&self, result: RunResult) -> Result<Effects> {
        let sender = self.call.sender;
        Err(match result {
            RunResult::Success(effects) => match self.late_failure(&effects)? {
                Some(cause) => Error::rejected(cause),
                None => return Ok(effects),
            },
            RunResult::Reverted(data) if data.is_empty() => Error::reverted(self.refusal()?, &data),
            RunResult::Reverted(data) => {
                Error::reverted(revert_reason::decode(&data).or_else(|| self.system_refusal(&data)), &data)
            }
            RunResult::Halted(reason) => Error::rejected(self.exception(reason)),
            RunResult::InsufficientBalance => insufficient_funds(
                sender,
                self.in_time(evm_account(&self.state, sender))?.balance,
                self.call.value,
            ),
            RunResult::Refused(error) => Error::reverted(Some(error.to_string()), &[]),
            RunResult::NotPermitted => not_a_deployer(sender),
            RunResult::Fault if self.call.to == Some(SERVICE) => Error::rejected("the service panicked"),
            // No transaction has the gas for a log that is too large for a receipt, but a call with more gas can emit
            // one.
            RunResult::Fault if self.call.gas > TRANSACTION_GAS_MAX => Error::rejected(
                "the call emits a log that is too large for a transaction, or the EVM crashed",
            ),
            _ => Error::internal("the EVM crashed during a call"),
        })
    }

    /// Rewords the exceptions of the EVM that hide their cause.
    fn exception(&self, reason: String) -> String {
        match self.call.to {
            // The outermost call is static only if its contract is frozen (C19).
            Some(to) if reason.contains("static call") => format!("{reason}: {}", frozen(to)),
            None if reason == "create contract size limit" => {
                let limit = self.environment.code_bytes_limit;
                format!("max code size exceeded: the constructor returned more than {limit} bytes")
            }
            _ => reason,
        }
    }

    /// Returns a contract that the call accesses and whose account is frozen. This runs the call again, and
    /// finds nothing if its time runs out.
    fn frozen_contract(&self, to: Address) -> Option<Address> {
        let (_, accessed) = self.run_with_accesses(self.call.access_list.clone()).ok()?;
        let mut addresses = [to].into_iter().chain(accessed.into_iter().map(|(address, _)| address));
        addresses.find(|address| {
            evm_account(&self.state, *address).is_ok_and(|account| account.is_frozen_contract())
        })
    }

    /// Explains a revert that Quorate's own rules caused and not the contract's code. Such a revert has no
    /// data (C14, C19, C20).
    fn refusal(&self) -> Result<Option<String>> {
        let Some(to) = self.call.to else { return Ok(None) };
        let account = |address| self.in_time(evm_account(&self.state, address));
        let may_deploy = self.environment.mode == ContractMode::Open
            || account(self.call.sender)?.roles.has(Roles::DEPLOYER);
        if to == CREATE2_FACTORY && !may_deploy {
            return Ok(Some(not_a_deployer(self.call.sender).message));
        }
        let target = account(to)?;
        let cannot_receive = target.rejects_value() || (!self.environment.open && target.status.is_none());
        if self.call.value == Word::ZERO || !cannot_receive {
            return Ok(self.frozen_contract(to).map(frozen));
        }
        let cause = match to {
            _ if to.is_asset() => "it is reserved for a native asset",
            _ if target.owner.is_none() => {
                "it is reserved for a native account and is not linked. Link it with `quorate tx link-address`"
            }
            _ => "it has no open account",
        };
        Ok(Some(format!("the address {} cannot receive value, because {cause}", to.checksummed())))
    }

    /// Returns the cause if the call's state changes cannot be applied, such as an exceeded storage quota
    /// (C22). The check is skipped for an unknown sender, and if the state is overridden.
    fn late_failure(&self, effects: &Effects) -> Result<Option<String>> {
        if effects.accounts.is_empty() || self.has_overrides {
            return Ok(None);
        }
        let sender = self.in_time(evm_account(&self.state, self.call.sender))?;
        let Some(actor) = sender.owner.filter(|_| sender.status.is_some()) else { return Ok(None) };
        Ok(self.in_time(check_effects(&self.state, &self.parameters, actor, effects))?.map(|error| match error {
            ExecutionError::StateQuota => format!(
                "{error}. Clear storage that the sender paid for, or ask the validators to raise the quota"
            ),
            error => error.to_string(),
        }))
    }
}

/// Returns the highest gas limit that a block and the quotas allow one transaction.
fn transaction_gas(parameters: &Parameters) -> u64 {
    let work =
        parameters.block_work_max.min(parameters.account_work_max).min(parameters.organisation_work_max);
    (BASE_GAS + work.saturating_sub(FIXED_WORK) * GAS_PER_WORK).min(TRANSACTION_GAS_MAX)
}

fn frozen(contract: Address) -> String {
    format!("the contract {} is frozen, so it can only be read", contract.checksummed())
}

/// Returns the environment of the requested block. For `pending`, that is the next block at the current time.
fn environment(
    context: &Context,
    view: &StateView<'_>,
    request: &CallRequest,
    parameters: &Parameters,
    state: &mut Overlay<'_>,
) -> Result<Environment> {
    let entry = view.state.contracts_entry()?;
    if !entry.settings.is_enabled() {
        return Err(Error::contracts_off());
    }
    if let Some(found) = request.transaction.chain_id.filter(|found| found.0 != entry.settings.evm_chain_id) {
        return Err(wrong_chain(found.0, entry.settings.evm_chain_id));
    }
    let mut environment = if request.block == BlockId::Pending {
        let parent = context.chain.reader.at(view.height)?;
        state.record_block(entry.number(view.height), parent.tip().block);
        let time = quorate_system::now().max(view.timestamp_ms);
        Environment::new(&entry, parameters, view.height.next(), time, parent.tip().result.hash())
    } else {
        let parent_result = context.chain.parent_result(view)?;
        Environment::new(&entry, parameters, view.height, view.timestamp_ms, parent_result)
    };
    // Libraries run temporary contracts in calls without a sender, for example to verify signatures (ERC-6492).
    // Some of them send the zero address instead.
    if request.transaction.from.unwrap_or_default() == Address::default() {
        environment.mode = ContractMode::Open;
    }
    let overrides = &request.block_overrides;
    environment.number = overrides.number.map_or(environment.number, |number| number.0);
    environment.timestamp = overrides.time.map_or(environment.timestamp, |time| time.0);
    environment.gas_limit = overrides.gas_limit.map_or(environment.gas_limit, |gas| gas.0);
    environment.prevrandao = overrides.prev_randao.map_or(environment.prevrandao, |word| word.0);
    Ok(environment.under(view.state.rules_entry()?.version, view.state)?)
}
