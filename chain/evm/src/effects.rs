//! Converts revm's output into the ledger's types.

use crate::conversions::{log, native_address, word};
use crate::transact::{EvmOutput, FORK};
use quorate_chain::{AccountChange, Call, Effects, Run, RunResult};
use quorate_types::contracts::AccessList;
use quorate_types::state::EvmAccount;
use quorate_types::{Address, Amount, Word};
use revm::context::result::ExecutionResult;
use revm::handler::EthPrecompiles;
use revm::state::Account;

pub(crate) fn run_of(transacted: EvmOutput) -> Run {
    let gas = *transacted.result.gas();
    let accounts = if transacted.result.is_success() { changes(&transacted) } else { Vec::new() };
    let result = match transacted.result {
        ExecutionResult::Success { logs, output, .. } => {
            let created = output.address().copied().map(native_address);
            let output = output.into_data().into();
            let logs = logs.into_iter().map(log).collect::<Option<_>>();
            logs.map_or(RunResult::Fault, |logs| {
                RunResult::Success(Effects { accounts, created, output, logs })
            })
        }
        ExecutionResult::Revert { output, .. } => RunResult::Reverted(output.into()),
        ExecutionResult::Halt { reason, .. } => RunResult::Halted(reason.to_string()),
    };
    Run::new(gas.tx_gas_used(), gas.total_gas_spent().max(gas.floor_gas()), result)
}

/// Returns the accounts that the transaction changed, in ascending order of address.
pub(crate) fn changes(transacted: &EvmOutput) -> Vec<AccountChange> {
    let touched = transacted.after.iter().filter(|(_, account)| account.is_touched());
    let changes = touched
        .filter_map(|(address, after)| change(native_address(*address), &transacted.before[address], after));
    let mut changes: Vec<_> = changes.collect();
    changes.sort_unstable_by_key(|change| change.address);
    changes
}

fn change(address: Address, before: &EvmAccount, after: &Account) -> Option<AccountChange> {
    let mut change = AccountChange { address, nonce: before.nonce, ..AccountChange::default() };
    // A contract that destroyed itself was created in this transaction (EIP-6780), so only its balance is lost.
    if !after.is_selfdestructed() {
        // The balances add up to at most the native supply, so only a simulation with overrides can saturate.
        change.balance = Amount(after.info.balance.saturating_to());
        if after.is_created() {
            let code = after.info.code.as_ref().map(|code| code.original_byte_slice().to_vec());
            change.code = Some((Word(after.info.code_hash.0), code.unwrap_or_default()));
        }
        if after.is_created() || before.code_hash.is_some() {
            change.nonce = after.info.nonce;
        }
        let slots = after.changed_storage_slots();
        change.slots = slots.map(|(slot, value)| (word(*slot), word(value.present_value))).collect();
        change.slots.sort_unstable();
    }
    let is_same = (change.balance, change.nonce) == (before.balance, before.nonce) && change.slots.is_empty();
    (!is_same).then_some(change)
}

/// Returns the access list of the addresses and slots that the transaction loaded. It omits precompiles, and
/// an address that is always warm unless its storage was accessed.
pub(crate) fn accesses(transacted: &EvmOutput, call: &Call<'_>) -> AccessList {
    let precompiles = EthPrecompiles::new(FORK);
    let created = transacted.result.created_address().map(native_address);
    let always_warm = [Some(call.sender), call.to, created, Some(Address::default())];
    let mut list = AccessList::new();
    for (address, account) in transacted.after.iter().filter(|(address, _)| !precompiles.contains(address)) {
        let mut slots: Vec<_> = account.storage.keys().copied().map(word).collect();
        slots.sort_unstable();
        if !slots.is_empty() || !always_warm.contains(&Some(native_address(*address))) {
            list.push((native_address(*address), slots));
        }
    }
    list.sort_unstable();
    list
}
