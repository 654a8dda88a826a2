//! Charges gas for the code that a call loads beyond its allowance (rule V17 in `docs/internals/version-4.md`).
//!
//! The allowance is one byte for each unit of the call's gas limit, plus 24,576 bytes. Within it, the instructions are
//! Ethereum's own, so that every call of protocol version 3 that succeeds has the same result in version 4.

use crate::database::{Context, ReadFailed};
use quorate_types::contracts::CODE_BYTES_MAX;
use revm::Database as _;
use revm::bytecode::opcode::{CALL, CALLCODE, DELEGATECALL, EXTCODECOPY, EXTCODESIZE, STATICCALL};
use revm::handler::instructions::EthInstructions;
use revm::interpreter::instructions::{contract, host};
use revm::interpreter::interpreter::EthInterpreter;
use revm::interpreter::{Host, Instruction, InstructionContext, InstructionExecResult, InstructionResult};
use revm::primitives::Address;

type Running<'a, 'b> = InstructionContext<'b, Context<'a>, EthInterpreter>;

/// Replaces the instructions that load code with ones that pay for it first.
pub(crate) fn install(instructions: &mut EthInstructions<EthInterpreter, Context<'_>>) {
    let table = instructions.instruction_table_mut();
    table[usize::from(EXTCODESIZE)] = Instruction::new(|running| host::extcodesize(charge(running, 0)?));
    table[usize::from(EXTCODECOPY)] = Instruction::new(|running| host::extcodecopy(charge(running, 0)?));
    table[usize::from(CALL)] = Instruction::new(call::<CALL>);
    table[usize::from(CALLCODE)] = Instruction::new(call::<CALLCODE>);
    table[usize::from(DELEGATECALL)] = Instruction::new(call::<DELEGATECALL>);
    table[usize::from(STATICCALL)] = Instruction::new(call::<STATICCALL>);
}

fn call<const KIND: u8>(running: Running<'_, '_>) -> InstructionExecResult {
    contract::call::<KIND, _, _>(charge(running, 1)?)
}

/// Charges the running frame for the code of the address at this depth of its stack.
fn charge<'a, 'b>(running: Running<'a, 'b>, depth: usize) -> Result<Running<'a, 'b>, InstructionResult> {
    let free = running.host.journaled_state.database.free_code_bytes();
    // `largest_code_bytes` is the chain's limit on the size of code, so in this case any contract is free to load.
    if free >= running.host.journaled_state.database.largest_code_bytes {
        return Ok(running);
    }
    let address = Address::from_word(running.interpreter.stack.peek(depth)?.into());
    let gas = &mut running.interpreter.gas;
    if gas.remaining() < running.host.gas_params().cold_account_additional_cost() {
        // The flags mean: load no code, and fail if the account is cold (EIP-2929). The frame cannot pay for a cold
        // read, so it must fail before one is made.
        running.host.load_account_info_skip_cold_load(address, false, true)?;
    }
    let database = &mut running.host.journaled_state.database;
    let fatal = |ReadFailed| InstructionResult::FatalExternalError;
    let Some(hash) = database.unloaded_code(address).map_err(fatal)? else { return Ok(running) };
    // Each byte beyond the free ones costs one gas. The size is checked first, so that unpaid code is never loaded.
    let affordable = free.saturating_add(gas.remaining());
    // The frame must be able to afford both the code's real size and `CODE_BYTES_MAX`, the 24,576 bytes of EIP-170.
    if affordable < CODE_BYTES_MAX as u64 || !database.can_load(address, affordable).map_err(fatal)? {
        return Err(InstructionResult::OutOfGas);
    }
    let bytes = database.code_by_hash(hash).map_err(fatal)?.original_byte_slice().len();
    let cost = (bytes as u64).saturating_sub(free);
    if gas.record_regular_cost(cost) { Ok(running) } else { Err(InstructionResult::OutOfGas) }
}
