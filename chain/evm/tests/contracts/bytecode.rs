//! Builds small EVM programs.

use quorate_types::{Address, Word};
pub(crate) use revm::bytecode::opcode::*;

pub(crate) fn push(value: impl Into<Word>) -> Vec<u8> {
    [&[PUSH32][..], &value.into().0].concat()
}

/// Stores the top of the stack in a slot.
pub(crate) fn store(slot: u128) -> Vec<u8> {
    [push(slot), vec![SSTORE]].concat()
}

/// Calls an address with all gas and no input, and leaves the success flag on the stack.
pub(crate) fn call(opcode: u8, to: Address, value: u128) -> Vec<u8> {
    let value = if matches!(opcode, CALL | CALLCODE) { push(value) } else { Vec::new() };
    [vec![PUSH0; 4], value, push(to), vec![GAS, opcode]].concat()
}

/// Copies bytes to the start of the memory.
pub(crate) fn into_memory(bytes: &[u8]) -> Vec<u8> {
    let word = |(chunk, at): (&[u8], u128)| {
        let mut word = Word::ZERO;
        word.0[..chunk.len()].copy_from_slice(chunk);
        [push(word), push(32 * at), vec![MSTORE]].concat()
    };
    bytes.chunks(32).zip(0..).flat_map(word).collect()
}

/// Returns init code that deploys `runtime`.
pub(crate) fn deploying(runtime: &[u8]) -> Vec<u8> {
    let [high, low] = u16::try_from(runtime.len()).unwrap().to_be_bytes();
    [&[PUSH2, high, low, DUP1, PUSH1, 10, PUSH0, CODECOPY, PUSH0, RETURN], runtime].concat()
}

/// Creates a contract, and leaves its address on the stack.
pub(crate) fn create(init: &[u8], value: u128) -> Vec<u8> {
    [into_memory(init), push(init.len() as u128), vec![PUSH0], push(value), vec![CREATE]].concat()
}

/// A contract that stores the second word of its input in the slot that the first word names.
pub(crate) const SETTER: [u8; 6] = [PUSH1, 32, CALLDATALOAD, PUSH0, CALLDATALOAD, SSTORE];

/// Returns the input for [`SETTER`].
pub(crate) fn set(slot: u128, value: u128) -> Vec<u8> {
    [Word::from(slot).0, Word::from(value).0].concat()
}
