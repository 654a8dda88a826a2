//! The conversion between gas and work units (the measure of cost for quotas), and the limits on gas (rules C26, C27,
//! C31 in `docs/internals/contracts.md`).

use crate::contracts::{BASE_GAS, GAS_PER_WORK};
use crate::ids::{Address, Word};
use crate::transaction::Transaction;

/// The cost in work units of a contract call that uses only the base gas. It covers loading a cold contract
/// of 24,576 bytes.
const STEP_WORK: u64 = 80;
/// A contract call pays at least the cost of its gas limit divided by this number, so that reserving block space is
/// never free.
const RESERVATION_DIVISOR: u64 = 16;

/// Returns the quota cost, in work units, of a contract call with this much gas.
#[must_use]
pub const fn gas_work(gas: u64) -> u64 {
    STEP_WORK + gas.saturating_sub(BASE_GAS).div_ceil(GAS_PER_WORK)
}

/// Returns the quota cost, in work units, that a contract call with this gas limit pays even if it never
/// runs.
pub fn minimum_work(gas_limit: u64) -> u64 {
    gas_work(gas_limit).div_ceil(RESERVATION_DIVISOR).max(STEP_WORK)
}

/// Returns the part of a transaction's maximum quota cost, in work units, that is charged only if its
/// contract calls spend their gas.
pub fn refundable_work(transaction: &Transaction) -> u64 {
    let limits = transaction.body().instructions.iter().filter_map(|step| step.instruction.gas_limit());
    limits.map(|gas| gas_work(gas) - minimum_work(gas)).sum()
}

/// Returns the lowest gas limit with which the EVM starts a call, or a contract creation if `creates` is true. It
/// includes the floor of EIP-7623.
#[must_use]
pub fn intrinsic_gas(input: &[u8], creates: bool, access_list: &[(Address, Vec<Word>)]) -> u64 {
    // The prices are Ethereum's: tokens of data (EIP-7623), creation and init code (EIP-3860), and access lists (EIP-2930).
    let tokens: u64 = input.iter().map(|byte| if *byte == 0 { 1 } else { 4 }).sum();
    let creation = if creates { 32_000 + 2 * (input.len() as u64).div_ceil(32) } else { 0 };
    let accesses: u64 = access_list.iter().map(|(_, slots)| 2_400 + 1_900 * slots.len() as u64).sum();
    BASE_GAS + (4 * tokens + creation + accesses).max(10 * tokens)
}
