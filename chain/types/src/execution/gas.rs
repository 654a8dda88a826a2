//! The conversion between gas and work units (the measure of cost for quotas), and the limits on gas (C26,
//! C27, C31).

use super::invalid_transaction::InvalidTransaction;
use crate::contracts::{
    BASE_GAS, ContractRejection, EthereumTransaction, GAS_PER_WORK, INIT_CODE_BYTES_MAX, SERVICE,
};
use crate::ids::{Address, Word};
use crate::instruction::Instruction;
use crate::state::{StateReader, code_bytes_max};
use crate::transaction::Transaction;

/// The cost in work units of a contract call that uses only the base gas. It covers loading a cold contract
/// of 24,576 bytes.
const STEP_WORK: u64 = 80;
/// The divisor for a contract call's minimum quota charge, as a fraction of the cost of its whole gas limit.
const RESERVATION_DIVISOR: u64 = 16;

/// Returns the quota cost, in work units, of a contract call with this much gas.
#[must_use]
pub const fn gas_work(gas: u64) -> u64 {
    STEP_WORK + gas.saturating_sub(BASE_GAS).div_ceil(GAS_PER_WORK)
}

/// Returns the quota cost, in work units, that a contract call with this gas limit pays even if it never
/// runs.
pub(super) fn minimum_work(gas_limit: u64) -> u64 {
    gas_work(gas_limit).div_ceil(RESERVATION_DIVISOR).max(STEP_WORK)
}

/// Returns the part of a transaction's maximum quota cost, in work units, that is charged only if its
/// contract calls spend their gas.
pub(super) fn refundable_work(transaction: &Transaction) -> u64 {
    let limits = transaction.body().instructions.iter().filter_map(|step| step.instruction.gas_limit());
    limits.map(|gas| gas_work(gas) - minimum_work(gas)).sum()
}

/// Returns the lowest gas limit with which the EVM starts a call, or a contract creation if `creates` is true. It
/// includes the floor of EIP-7623.
#[must_use]
pub fn intrinsic_gas(input: &[u8], creates: bool, access_list: &[(Address, Vec<Word>)]) -> u64 {
    let tokens: u64 = input.iter().map(|byte| if *byte == 0 { 1 } else { 4 }).sum();
    let creation = if creates { 32_000 + 2 * (input.len() as u64).div_ceil(32) } else { 0 };
    let accesses: u64 = access_list.iter().map(|(_, slots)| 2_400 + 1_900 * slots.len() as u64).sum();
    BASE_GAS + (4 * tokens + creation + accesses).max(10 * tokens)
}

/// Rejects a contract instruction that the EVM would refuse to start, for example because its gas limit is
/// below the intrinsic gas.
pub(super) fn check_intrinsic_gas<R: StateReader>(
    state: &R,
    instruction: &Instruction,
) -> Result<(), InvalidTransaction> {
    let (gas, needed) = match instruction {
        // The service charges no gas for its input (S5).
        Instruction::CallContract { address: SERVICE, gas, .. } => (*gas, BASE_GAS),
        Instruction::CallContract { gas, input, .. } => (*gas, intrinsic_gas(input, false, &[])),
        Instruction::Ethereum { gas, raw } => {
            // Verifying the witness rejects bytes that do not decode.
            let Ok(inner) = EthereumTransaction::decode(raw) else { return Ok(()) };
            if inner.to.is_none() {
                check_init_code(state, inner.input.len())?;
            }
            (*gas, intrinsic_gas(inner.input, inner.to.is_none(), &inner.access_list))
        }
        _ => return Ok(()),
    };
    if gas < needed { Err(ContractRejection::IntrinsicGas { gas, needed }.into()) } else { Ok(()) }
}

/// Rejects init code of this size if it exceeds the chain's limit. It reads the state only for code that Ethereum would reject.
fn check_init_code<R: StateReader>(state: &R, bytes: usize) -> Result<(), InvalidTransaction> {
    if bytes <= INIT_CODE_BYTES_MAX {
        return Ok(());
    }
    match 2 * code_bytes_max(state)? {
        INIT_CODE_BYTES_MAX => Err(ContractRejection::InitCode { bytes }.into()),
        max if bytes > max => Err(ContractRejection::InitCodeAboveSetting { bytes, max }.into()),
        _ => Ok(()),
    }
}
